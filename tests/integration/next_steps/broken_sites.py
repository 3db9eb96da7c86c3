# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Builds a state of the exhaustive check of the next steps on hosts with systemd."""

from __future__ import annotations

import re
from contextlib import contextmanager

from tests.integration.existing.cluster import origin
from tests.integration.existing.handmade import TLS, Handmade
from tests.integration.playbooks.deployment import prepared
from tests.integration.playbooks.incidents import until
from tests.small_scope.advice.states import DAMAGED, EMPTIED, HEALTHY, LEARNER, LOST, STOPPED, UNSTARTED, VOTER
from tests.support.site import CLOSED_PORT


def can_build(state):
    """etcd accepts no second unstarted voter in a small cluster. Without a reachable host, there is no diagnosis."""
    unstarted = [node for node in state.nodes if (node.condition, node.role) == (UNSTARTED, VOTER)]
    return len(unstarted) < 2 and any(not node.is_blank for node in state.inspected.values())


class BrokenSite:
    """`nodes` has the initial state of each host. The key `before` is in the backup, and `after` is not."""

    def __init__(self, site, state):
        self.site = site
        self.state = state
        self.nodes = {f"node{number}": node for number, node in state.numbered.items()}
        self.members = [host for host, node in self.nodes.items() if node.is_member]
        self.group = list(self.members)
        self.host_variables = {host: {} for host in self.nodes}
        self._voter = next(
            host for host in self.members if self.nodes[host].role == VOTER and self.nodes[host].condition != UNSTARTED
        )

    def run(self, playbook, *options):
        self.write_inventory()
        return self.site.run(playbook, *options)

    def etcdctl(self, host, arguments):
        """Retries, because etcd rejects membership changes for five seconds after a member has connected."""
        return self.site.shell(host, until(f"{self.etcdctl_command} {arguments} 2>/dev/null"))

    def hosts_that_are(self, *conditions):
        return [host for host in self.members if self.nodes[host].condition in conditions]

    def build(self):
        self.etcdctl(self._voter, "put before 1")
        self.site.play("backup", backup_dir=str(self.site.folder / "saved"))
        (self.backup,) = (self.site.folder / "saved").rglob("*.db")
        # The learner comes first, because an unstarted voter may cost the quorum.
        for host in self.members:
            if self.nodes[host].role == LEARNER:
                self._register_again(host, "--learner")
        self.etcdctl(self._voter, "put after 1")
        for host in self.hosts_that_are(UNSTARTED):
            if self.nodes[host].role == VOTER:
                self._register_again(host, "")
        self._inject_faults()
        self.group = [host for host, node in self.nodes.items() if node.is_listed]

    def _register_again(self, host, flag):
        url = f"https://{self.site.address(host)}:2380"
        listed = self.etcdctl(self._voter, "member list")
        member_id = next(line.split(",")[0] for line in listed.splitlines() if url in line)
        self.etcdctl(self._voter, f"member remove {member_id} || ! {self.etcdctl_command} member list | grep {url}")
        self.site.shell(host, f"systemctl stop {self.unit}; rm -rf {self.member_dir} {self.wal_dir}")
        added = self.etcdctl(self._voter, f"member add {self.member_name(host)} --peer-urls={url} {flag}")
        self.prepare_join(host, "\n".join(re.findall(r"ETCD_INITIAL_CLUSTER.*", added)))
        if self.nodes[host].condition != UNSTARTED:
            self.site.shell(host, f"timeout 60 systemctl start {self.unit}")

    def _inject_faults(self):
        for host in self.hosts_that_are(STOPPED, DAMAGED, EMPTIED, LOST):
            self.site.shell(host, f"systemctl stop {self.unit}")
        for host in self.hosts_that_are(DAMAGED):
            self._damage(host)
        for host in self.hosts_that_are(EMPTIED):
            self.site.shell(host, f"rm -rf {self.member_dir} {self.wal_dir}")
        for host in self.hosts_that_are(LOST):
            self.site.containers[host].kill()
            self.host_variables[host].update(CLOSED_PORT)
        for host in self.members:
            node = self.nodes[host]
            if node.is_blank:
                units = f"/etc/systemd/system/{self.unit}.service* /run/systemd/system/{self.unit}.service*"
                self.site.shell(
                    host, f"systemctl disable {self.unit}; rm -rf {units} {self.files}; systemctl daemon-reload"
                )
            if node.is_renamed:
                self.host_variables[host]["etcd_cluster_member_name"] = f"other-{host}"
            if node.condition == HEALTHY and self.state.is_mute:
                self.site.shell(host, f"systemctl stop {self.unit}; systemctl start --no-block {self.unit}")

    def _damage(self, host):
        self.site.shell(host, f"printf damaged | dd of=$(ls {self.wal_dir}/*.wal) bs=1 seek=150 conv=notrunc")
        if not self.state.is_salvageable:
            self.site.shell(host, f"dd if=/dev/zero of={self.member_dir}/snap/db bs=4096 count=8 conv=notrunc")
        self.site.shell(host, f"timeout 10 systemctl start {self.unit} || true")


class OwnSite(BrokenSite):
    unit = "etcd"
    member_dir = "/var/lib/etcd/data/member"
    wal_dir = f"{member_dir}/wal"
    files = "/etc/etcd /var/lib/etcd /var/lib/quorum-etcd"
    etcdctl_command = "etcdctl --endpoints=https://127.0.0.1:2379 --cacert=/etc/etcd/pki/ca.crt"
    etcdctl_command += " --cert=/etc/etcd/pki/client.crt --key=/etc/etcd/pki/client.key"

    def member_name(self, host):
        return host

    def prepare_join(self, host, settings):
        self.site.shell(host, "touch /etc/etcd/unfinished")
        if self.nodes[host].condition != UNSTARTED:
            self.site.shell(host, f"echo '{settings}' > /etc/etcd/first_start.env")

    def write_inventory(self):
        self.site.group = self.group
        for host, variables in self.host_variables.items():
            self.site.hostvars[host].update(variables)


class ForeignSite(BrokenSite):
    unit = Handmade.unit
    member_dir = f"{Handmade.data_dir}/member"
    wal_dir = f"{Handmade.wal_dir}/wal"
    files = "/srv/kv /opt/kv"
    etcdctl_command = f"{Handmade.program_dir}/etcdctl --endpoints=https://127.0.0.1:2379 --cacert={TLS}/authority.pem"
    etcdctl_command += f" --cert={Handmade.client_cert} --key={Handmade.client_key}"

    def member_name(self, host):
        return self.site.layout.member_name(self.site.hosts[host])

    def prepare_join(self, host, _settings):
        """Its initial-cluster already lists all members."""
        edit = f"sed -i 's/--name /--initial-cluster-state existing &/' /etc/systemd/system/{self.unit}.service"
        self.site.shell(host, f"{edit}; systemctl daemon-reload")

    def write_inventory(self):
        for host, variables in self.host_variables.items():
            self.site.hosts[host].connection.update(variables)
        self.site.set_group(*self.group)


@contextmanager
def broken_site(folder, state):
    """The members come first, because the spare hosts of a layout do."""
    state = state._replace(nodes=tuple(sorted(state.nodes, key=lambda node: not node.is_member)))
    size = len(state.members)
    if state.is_foreign:
        hosts = origin("handmade", folder, size=size, spare=len(state.nodes) - size)
    else:
        hosts = prepared(
            folder, tls=True, names=[f"node{number}" for number in state.numbered], certificates="private_ca"
        )
    with hosts as site:
        broken = ForeignSite(site, state) if state.is_foreign else OwnSite(site, state)
        if not state.is_foreign:
            broken.write_inventory()
            site.play("deploy")
        broken.build()
        yield broken
