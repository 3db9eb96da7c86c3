# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The files and commands of other tools that deploy etcd, as far as etcd's own settings do not name them."""

from __future__ import annotations

import typing as t

# The data directories of kubeadm, Kubespray and autobase; of Debian; and of Pigsty.
DATA_DIRS = ("/var/lib/etcd", "/var/lib/etcd/default", "/data/etcd")
MANIFEST_DIRS = ("/etc/kubernetes/manifests",)
KUBELET_CONFIG = "/var/lib/kubelet/config.yaml"
# Patterns for client certificates, in the directory of the server certificate: kubeadm, k3s and RKE2, Kubespray.
CLIENT_CERTIFICATES = ("healthcheck-client.crt", "client.crt", "admin-*.pem")
# Those of Kubespray's API servers, which the playbooks do not connect with.
NODE_CERTIFICATES = "node-*.pem"
# The root password, in the directory of the configuration file: Pigsty.
PASSWORD_FILE = "etcd.pass"
# The suffix of the copy that `adopt` keeps of an expired certificate.
BEFORE_RENEWAL = ".before-renewal"
_KUBEADM_RENEWAL = "With kubeadm, run kubeadm certs renew all on each control plane node, and restart its static pods."
# By the start of the default path of the server certificate.
_RENEWALS = {
    "/etc/kubernetes/pki/etcd/server.crt": _KUBEADM_RENEWAL,
    "/etc/ssl/etcd/ssl/member-": "With Kubespray, run cluster.yml --tags etcd -e force_etcd_cert_refresh=true.",
    "/etc/etcd/tls/server.crt": "With autobase, run vitabaks.autobase.etcd_cluster -e etcd_tls_cert_regenerate=true.",
    "/etc/etcd/server.crt": "With Pigsty, run ./etcd.yml -t etcd_cert.",
}


class Distribution(t.NamedTuple):
    """A Kubernetes distribution that manages the processes and the membership of its etcd itself."""

    name: str
    command: str
    unit: str

    @property
    def data_dir(self) -> str:
        return f"/var/lib/rancher/{self.command}/server/db/etcd"

    @property
    def config_file(self) -> str:
        return f"{self.data_dir}/config"

    def renewal(self, of_ca: bool = False) -> str:
        """Returns advice on renewing the certificates, or with `of_ca` the CAs, with the distribution's command."""
        if of_ca:
            return f"Replace the CAs with {self.command} certificate rotate-ca, as the {self.name} manual describes."
        return f"On one server at a time, stop {self.unit}, run {self.command} certificate rotate, and start it again."

    def alternative(self, entry_point: str) -> str:
        """Returns advice on how to do with the distribution's own commands what an entry point of the role does."""
        restore = f"Run {self.command} server --cluster-reset"
        return {
            "restart": f"Run systemctl restart {self.unit} on one server at a time.",
            "remove": "Run kubectl delete node NAME, which also removes the member.",
            "replace": f"Run kubectl delete node NAME. To use the same host again, stop {self.unit} first, and delete "
            f"{self.data_dir}. Then join the host with {self.command} server --server URL, without --cluster-init.",
            "restore": f"{restore} --cluster-reset-restore-path=SNAPSHOT.",
            "recover": f"{restore} on the server whose data you want to keep.",
            "rotate_certificates": self.renewal(),
            "monitor": f"Start {self.command} server with --etcd-expose-metrics, and scrape port 2381.",
        }.get(entry_point, f"Change or upgrade {self.name} instead, and run systemctl restart {self.unit}.")


DISTRIBUTIONS = {
    distribution.name: distribution
    for distribution in (Distribution("k3s", "k3s", "k3s"), Distribution("RKE2", "rke2", "rke2-server"))
}


def renewal_command(server_certificate: str, is_static_pod: bool) -> str:
    """Returns how to renew the certificates, but not their CA, with the tool that deployed the member.

    The tool is recognized by the path of the server certificate. The result is empty for an unknown tool.
    """
    if is_static_pod:
        return _KUBEADM_RENEWAL
    for prefix, advice in _RENEWALS.items():
        if server_certificate.startswith(prefix):
            return advice
    return ""


def key_paths(certificate: str) -> tuple[str, ...]:
    """Returns the customary paths of a certificate's key: those of OpenSSL and of cfssl."""
    stem, _dot, suffix = certificate.rpartition(".")
    return f"{stem}.key", f"{stem}-key.{suffix}"
