# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Three etcd members that the role deploys, and a host with kube-apiserver and kube-controller-manager."""

from __future__ import annotations

import json
from collections.abc import Iterator, Sequence
from contextlib import contextmanager
from pathlib import Path
from typing import Any

import trustme
import yaml

from etcd_testbed import releases, waiting
from tests.integration.existing import kubernetes_downloads
from tests.integration.existing.cluster import hosts_without_etcd
from tests.integration.existing.host import Host
from tests.integration.real_clients import inventory, kube_apiserver
from tests.support.accidents.kubectl import ENCRYPTED_SECRETS, Kubectl
from tests.support.site import Site

MANAGER = "kube-controller-manager"
KUBECONFIG = "/etc/kubernetes/controller-manager.conf"
ENCRYPTION = "/etc/kubernetes/encryption.json"
START_MANAGER = (
    f"systemd-run --unit={MANAGER} /usr/local/bin/{MANAGER} --kubeconfig={KUBECONFIG} --secure-port=0 "
    f"--root-ca-file={kube_apiserver.PKI}/ca.crt --service-account-private-key-file={kube_apiserver.PKI}/apiserver.key"
)


class ControlPlane(Site):
    """The inventory is `kubernetes.yml`, with one API server. Secrets are encrypted at rest."""

    def __init__(self, folder: Path, machines: Sequence[Host]) -> None:
        self._hosts = dict(zip(("etcd1", "etcd2", "etcd3", "cp1"), machines, strict=True))
        super().__init__(folder, {name: {"etcd_address": host.address} for name, host in self._hosts.items()})
        self._groups = yaml.safe_load(Path(__file__).with_name("kubernetes.yml").read_text())
        del self._groups["control_plane"]["hosts"]["cp2"]
        variables = self._groups["etcd"]["vars"]
        variables["etcd_cluster_install_from"] = "present"
        variables["etcd_cluster_settings"] = {"unsafe-no-fsync": True}
        # The test bed's image has no curl.
        variables["etcd_cluster_clients"][0]["health_command"] = f"systemctl is-active {kube_apiserver.UNIT}"
        for name in self._groups["etcd"]["hosts"]:
            _install_etcd(self._hosts[name])
        ca = trustme.CA()
        _install_manager(self._hosts["cp1"], ca)
        self._hosts["cp1"].file(ENCRYPTION, json.dumps(ENCRYPTED_SECRETS))
        self._hosts["cp1"].file(
            "/etc/default/kube-apiserver", f"KUBE_API_ARGS=--encryption-provider-config={ENCRYPTION}\n"
        )
        self.api_server = kube_apiserver.install(self._hosts["cp1"], ca)
        (folder / "kubeconfig").write_text(kube_apiserver.kubeconfig(ca))
        self.kubectl = Kubectl(folder / "kubeconfig", f"https://{self._hosts['cp1'].address}:6443")

    def inventory_content(self) -> dict[str, Any]:
        return inventory.connected(self._groups, self._hosts)

    def compact(self) -> None:
        """Discards all history. The API server does that every five minutes."""
        answer = json.loads(self.shell("etcd1", "etcdctl.sh get compact_rev_key --write-out json"))
        self.shell("etcd1", f"etcdctl.sh compaction --physical {answer['header']['revision']}")

    def restart_manager(self) -> None:
        """Returns when the new process holds the lease."""
        query = f"-n kube-system get lease {MANAGER} --output jsonpath={{.spec.holderIdentity}}"
        holder = self.kubectl(query)
        self.shell("cp1", f"systemctl restart {MANAGER}")
        waiting.until("a new holder", lambda: holder if self.kubectl(query) in (holder, "") else None, 120)

    def processes(self) -> dict[str, str]:
        """A value for each host that changes if etcd or the API server stops."""
        return self.on_all(f"systemctl show --property=MainPID etcd {kube_apiserver.UNIT}")


def _install_etcd(host: Host) -> None:
    for program in releases.find(None).programs:
        host.copy(program, f"/usr/bin/{program.name}")
    host.apply()


def _install_manager(host: Host, ca: trustme.CA) -> None:
    host.copy(kubernetes_downloads.programs() / MANAGER, f"/usr/local/bin/{MANAGER}")
    host.file(KUBECONFIG, kube_apiserver.kubeconfig(ca), mode="0600")
    host.apply()


@contextmanager
def control_plane(folder: Path) -> Iterator[ControlPlane]:
    with hosts_without_etcd(folder, 4) as machines:
        site = ControlPlane(folder, machines)
        site.play("deploy")
        site.api_server.wait_ready()
        site.shell("cp1", START_MANAGER)
        yield site
