# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""An etcd cluster that the role deploys, with two API servers and two Patroni nodes under load.

    with stack(tmp_path, "3.6") as running:
        running.start()
        running.play("restart")
        assert running.report().harm == {}

Each client host runs one API server and one Patroni node, under two inventory names.
"""

from __future__ import annotations

import os
import re
from collections.abc import Iterator, Sequence
from contextlib import ExitStack, contextmanager
from pathlib import Path
from typing import Any
from unittest import mock

import trustme

from etcd_testbed import archives, releases
from etcd_testbed.images import recipe
from tests.integration.existing.cluster import hosts_without_etcd
from tests.integration.existing.host import Host
from tests.integration.real_clients import inventory, kube_apiserver, patroni
from tests.integration.real_clients.config_map_load import ConfigMapLoad
from tests.integration.real_clients.image import clients_image
from tests.integration.real_clients.insert_load import InsertLoad
from tests.integration.real_clients.report import Report
from tests.integration.real_clients.tls_errors import unexpected_tls_errors
from tests.support.site import Site

DEMOTION = re.compile(r"demot(ing|ed) self", re.IGNORECASE)


class ExampleSite(Site):
    """`groups` is the inventory; change it between runs as an operator would. `variables` have their prefix."""

    def __init__(self, folder: Path, machines: Sequence[Host], groups: dict[str, Any]) -> None:
        super().__init__(folder, {host.name: {"etcd_address": host.address} for host in machines})
        self.groups = groups
        self.variables = self.groups["etcd"]["vars"]
        # The members share one disk, on which they would wait for each other.
        self.variables["etcd_cluster_settings"] = {"unsafe-no-fsync": True}
        self.client_hosts = machines[:2]
        self.hosts = {f"etcd{number}": host for number, host in enumerate(machines[2:], 1)}
        for group in groups.keys() - {"etcd"}:
            self.hosts.update(zip(self.groups[group]["hosts"], self.client_hosts, strict=True))

    def use_release(self, version: str) -> str:
        """Points the inventory at an archive of this etcd version. Returns the full version."""
        version = releases.find(version).version
        archive = archives.pack(self.folder, version)
        self.variables.update(
            etcd_cluster_install_from="archive",
            etcd_cluster_archive=str(archive),
            etcd_cluster_archive_checksum=Path(f"{archive}.checksum").read_text(),
        )
        return version

    def inventory_content(self) -> dict[str, Any]:
        return inventory.connected(self.groups, self.hosts)


class Stack(ExampleSite):
    """The hosts of both example inventories, with their clients installed."""

    def __init__(self, folder: Path, machines: Sequence[Host], cleanup: ExitStack) -> None:
        super().__init__(folder, machines, inventory.merged_examples())
        self._machines = machines
        self._cleanup = cleanup
        ca = trustme.CA()
        self.api_servers = [kube_apiserver.install(host, ca) for host in self.client_hosts]
        for host in self.client_hosts:
            patroni.install(host)

    def start(self) -> None:
        """Deploys etcd, and starts Patroni and the load."""
        self.play("deploy")
        patroni.start(self.client_hosts)
        for server in self.api_servers:
            server.wait_ready()
        self._config_maps = ConfigMapLoad(self.api_servers)
        self._cleanup.callback(self._config_maps.close)
        self._inserts = InsertLoad(self.client_hosts)

    def swap(self, old: str, new: str) -> None:
        """Puts the host `new` in the place of `old` in the etcd group."""
        members = self.groups["etcd"]["hosts"]
        members[new] = members.pop(old)

    @property
    def members(self) -> dict[str, Host]:
        return {name: self.hosts[name] for name in self.groups["etcd"]["hosts"]}

    def report(self) -> Report:
        """What happened since the last report."""
        # A demotion follows an outage with a delay.
        patroni.wait_for_etcd_contact(self.client_hosts[0])
        kubernetes, postgres = self._config_maps.report(), self._inserts.report()
        units = f"-u etcd -u {kube_apiserver.UNIT} -u {patroni.UNIT}"
        command = f"journalctl --sync; journalctl --quiet --cursor-file=/run/reported {units}"
        journals = {host.address: host.shell(command).splitlines() for host in self._machines}
        lines = [line for journal in journals.values() for line in journal]
        with (self.folder / "journal.log").open("a") as log:
            log.writelines(f"{line}\n" for line in lines)
        tls_errors = unexpected_tls_errors(journals, [host.address for host in self.client_hosts])
        return Report(kubernetes, postgres, tuple(filter(DEMOTION.search, lines)), tuple(tls_errors))


@contextmanager
def stack(folder: Path, version: str, spares: int = 0) -> Iterator[Stack]:
    """The hosts before `Stack.start`. The spare hosts are `etcd4` and so on."""
    with ExitStack() as cleanup:
        with mock.patch.dict(os.environ, {recipe.OVERRIDE: clients_image()}):
            machines = cleanup.enter_context(hosts_without_etcd(folder, 5 + spares))
        made = Stack(folder, machines, cleanup)
        made.use_release(version)
        yield made
