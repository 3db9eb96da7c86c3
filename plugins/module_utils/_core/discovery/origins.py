# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# Note that this module util is **PRIVATE** to the collection. It can have breaking changes at any time.
# Do not use this from other collections or standalone plugins/modules!
"""Where other tools keep the files that etcd's own settings do not name."""

from __future__ import annotations

import typing as t

# The data directories of kubeadm, Kubespray and autobase; of Debian; and of Pigsty.
DATA_DIRS = ("/var/lib/etcd", "/var/lib/etcd/default", "/data/etcd")
MANIFEST_DIRS = ("/etc/kubernetes/manifests",)
KUBELET_CONFIG = "/var/lib/kubelet/config.yaml"
# Patterns for client certificates, in the directory of the server certificate: kubeadm, k3s and RKE2, Kubespray.
CLIENT_CERTIFICATES = ("healthcheck-client.crt", "client.crt", "admin-*.pem")
# The root password, in the directory of the configuration file: Pigsty.
PASSWORD_FILE = "etcd.pass"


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

    def alternative(self, entry_point: str) -> str:
        """The distribution's own way to do what an entry point does."""
        restore = f"Run {self.command} server --cluster-reset"
        return {
            "restart": f"Run systemctl restart {self.unit} on one server at a time.",
            "remove": "Run kubectl delete node NAME, which also removes the member.",
            "replace": f"Run kubectl delete node NAME. To use the same host again, stop {self.unit} first, and delete "
            f"{self.data_dir}. Then join the host with {self.command} server --server URL, without --cluster-init.",
            "restore": f"{restore} --cluster-reset-restore-path=SNAPSHOT.",
            "recover": f"{restore} on the server whose data you want to keep.",
            "rotate_certificates": f"Run {self.command} certificate rotate --service etcd.",
            "monitor": f"Start {self.command} server with --etcd-expose-metrics, and scrape port 2381.",
        }.get(entry_point, f"Change or upgrade {self.name} instead, and run systemctl restart {self.unit}.")


DISTRIBUTIONS = {
    one.name: one for one in (Distribution("k3s", "k3s", "k3s"), Distribution("RKE2", "rke2", "rke2-server"))
}


def key_paths(certificate: str) -> tuple[str, ...]:
    """The customary names of a certificate's key: those of OpenSSL and of cfssl."""
    stem, _dot, suffix = certificate.rpartition(".")
    return f"{stem}.key", f"{stem}-key.{suffix}"
