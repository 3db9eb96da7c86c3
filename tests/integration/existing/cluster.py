# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Real etcd clusters as other tools leave them, built without the collection.

    with origin("kubespray", tmp_path, size=3, spare=1) as cluster, cluster.writing():
        assert cluster.failures("restart") == []

Hosts are named `node1`, `node2` and so on, whatever the inventory and etcd call them.
"""

from __future__ import annotations

from contextlib import contextmanager

from etcd_testbed import releases, waiting
from etcd_testbed.gateway import GatewayError
from etcd_testbed.writer import Writer
from tests.integration.existing.autobase import Autobase
from tests.integration.existing.debian import Debian
from tests.integration.existing.generated import Generated
from tests.integration.existing.githubixx import Githubixx
from tests.integration.existing.handmade import Handmade
from tests.integration.existing.host import Host
from tests.integration.existing.k3s import K3s
from tests.integration.existing.kubeadm import Kubeadm
from tests.integration.existing.kubespray import Kubespray
from tests.integration.existing.kubespray_docker import KubesprayDocker
from tests.integration.existing.layout import on_each
from tests.integration.existing.pigsty import Pigsty
from tests.support.site import Site, containers_of, hosts_with_systemd, prefixed

RUNTIME_CAPABILITIES = ("SYS_ADMIN", "SYS_PTRACE")
LAYOUTS = {
    "autobase": Autobase,
    "debian": Debian,
    "generated": Generated,
    "githubixx": Githubixx,
    "handmade": Handmade,
    "k3s": K3s,
    "kubeadm": Kubeadm,
    "kubespray": Kubespray,
    "kubespray_docker": KubesprayDocker,
    "pigsty": Pigsty,
}


class Cluster(Site):
    """`names` are the hosts that were installed as members; `spares` have neither etcd nor a place in the inventory."""

    def __init__(self, folder, layout, hosts):
        super().__init__(folder, {host.name: {"etcd_address": host.address} for host in hosts})
        self.layout = layout
        self.hosts = {host.name: host for host in hosts}
        self.names = [host.name for host in layout.hosts]
        self.spares = [name for name in self.hosts if name not in self.names]
        self.client = layout.client()
        self.inventory = folder / "inventory" / "hosts.yml"
        self.inventory.parent.mkdir(exist_ok=True)
        self.set_group(*self.names)

    def set_group(self, *names, **variables):
        """Rewrites the inventory with these hosts in the tool's group, and these variables of the role."""
        self.group, self.variables = list(names), variables
        hosts = {
            self.layout.inventory_name(host): {**host.connection, **self.layout.host_variables(host)}
            for host in self._select(names)
        }
        variables = {"ansible_become": False, **self.layout.group_variables(), **prefixed(**variables)}
        self._content = {self.layout.group: {"hosts": hosts, "vars": variables}}
        self.write_inventory()

    def inventory_content(self):
        return self._content

    def arguments(self, playbook, *options, **variables):
        """The group's name is the only variable that is always set."""
        named = {} if self.layout.group == "etcd" else {"group": self.layout.group}
        return super().arguments(playbook, *options, **{**named, **variables})

    def install_programs(self, name):
        """Gives a spare host the etcd binaries at the layout's path."""
        self.layout.install_programs(self.hosts[name])
        self.hosts[name].apply()

    def members(self):
        """Member IDs by member name."""
        return {member["name"]: member["ID"] for member in waiting.for_answer("members", self.client.member_list)}

    def cluster_id(self):
        return self._ask("the status", lambda member: member.status())["cluster_id"]

    def put(self, key, value):
        return self._ask("a write", lambda member: member.put(key, value))

    def delete_prefix(self, prefix):
        self._ask("a deletion", lambda member: member.delete_prefix(prefix))

    def get(self, key):
        """The value, or `None`."""
        _revision, found = self._ask("a read", lambda member: member.range(key))
        return found[key][0] if found else None

    def wait_healthy(self, count=None, client=None):
        """Waits until `count` voters serve linearizable reads; by default, all registered members."""
        client = client or self.client

        def problem():
            try:
                live = [member.name for member in client.live]
                return None if len(live) == (count or len(client.member_list())) else f"only {live} are healthy"
            except GatewayError as error:
                return str(error)

        waiting.until("healthy members", problem)

    @contextmanager
    def writing(self, rate=5):
        """Writes in the background, and fails at the end if an acknowledged write is lost."""
        with Writer(self.client, rate=rate, workers=6, deadline=waiting.DEADLINE_SECONDS) as writer:
            writer.wait_acknowledged()
            yield writer
            writer.wait_acknowledged()
            report = writer.stop()
        assert (report.lost, list(report.violations)) == (0, [])

    def starts(self, *names, unit=None):
        """A value for each host that changes whenever etcd starts; `unit` selects another than the layout's."""
        return on_each(self._select(names), lambda host: self.layout.last_start(host, unit))

    def configuration(self, *names):
        """For each host, the owner, mode and checksum or link target of each of the tool's files."""
        return on_each(self._select(names), self._files)

    def _files(self, host):
        units = [f"/etc/systemd/system/{unit}.service.d" for unit in self.layout.units()]
        links = [f"/etc/systemd/system/multi-user.target.wants/{unit}.service" for unit in self.layout.units()]
        paths = " ".join([*host.installed, *self.layout.configuration_dirs, *units, *links])
        listing = f"find {paths} -printf '%p %u:%g %m %l\\n'; find {paths} -type f -exec cksum {{}} +"
        return set(host.shell(f"exec 2>/dev/null; {listing}; true").splitlines())

    def _select(self, names):
        return [self.hosts[name] for name in names or self.names]

    def _ask(self, what, question):
        return waiting.for_answer(what, lambda: self.client.ask(question))


@contextmanager
def hosts_without_etcd(folder, count, runtime_image=None):
    names = tuple(f"node{number}" for number in range(1, count + 1))
    options = {"runtime_image": runtime_image, "capabilities": RUNTIME_CAPABILITIES if runtime_image else ()}
    with hosts_with_systemd(folder, *names, has_etcd=False, **options) as hosts:
        containers = containers_of(hosts)
        yield [Host(name, host.pop("etcd_address"), host, containers[name]) for name, host in hosts.items()]


@contextmanager
def origin(name, folder, size=3, spare=0, version=None, **options):
    """A healthy cluster in the layout `name`, with the newest etcd unless `version` selects one."""
    with hosts_without_etcd(folder, size + spare, LAYOUTS[name].runtime_image()) as hosts:
        layout = LAYOUTS[name](hosts[:size], releases.find(version), **options)
        layout.start()
        cluster = Cluster(folder, layout, hosts)
        cluster.wait_healthy(size)
        yield cluster
