# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A cluster with private CAs and authentication, and the faults that the diagnosis must name."""

from __future__ import annotations

import inspect
import ipaddress
import shlex
from contextlib import contextmanager

import yaml

from etcd_testbed import clock, waiting
from etcd_testbed.remote import RemoteCluster
from tests.integration.playbooks.deployment import NAMES, PREPARE, Deployment, prefixed
from tests.support import findings
from tests.support.site import VARIABLES, hosts_with_systemd

PASSWORD = "correct horse"
BINARY = "/opt/etcd/bin/etcd"
PKI = "/etc/etcd/pki"
MEMBER = "/var/lib/etcd/data/member"
KEYS = {f"key{number}": "x" * 500 for number in range(50)}
CLIENT_FILES = {"ca_cert": "ca.crt", "client_cert": "client.crt", "client_key": "client.key"}

START = "systemctl start --no-block etcd"
STOP = "systemctl stop etcd"
DROP_INS = "/run/systemd/system/etcd.service.d"
REMOVE_DROP_INS = f"rm -r {DROP_INS}; systemctl daemon-reload"
DAMAGE_WAL = f"printf damaged | dd of=$(ls {MEMBER}/wal/*.wal | head -n 1) bs=1 seek=150 conv=notrunc"
ZERO_DATABASE = f"dd if=/dev/zero of={MEMBER}/snap/db bs=4096 count=8 conv=notrunc"
# The metadata stays readable.
ZERO_KEY_PAGES = "python3 -c " + shlex.quote(f"""
import re
with open("{MEMBER}/snap/db", "r+b") as file:
    for match in re.finditer(b"key25", file.read()):
        file.seek(match.start() // 4096 * 4096)
        file.write(bytes(512))
""")


def change_value(old, new):
    """The command that overwrites the start of a value in the database, also while etcd runs."""
    database = f"{MEMBER}/snap/db"
    write = f"printf {new} | dd of={database} bs=1 seek=$offset conv=notrunc"
    offsets = f"$(grep -abo {old} {database} | cut -d: -f1)"
    return f"{until(f'grep -q {old} {database}')}; for offset in {offsets}; do {write}; done"


def drop_in(*lines):
    text = "\n".join(("[Service]", *lines))
    return f"mkdir -p {DROP_INS}; echo '{text}' > {DROP_INS}/fault.conf; systemctl daemon-reload"


def until(condition):
    return f"timeout 120 sh -c {shlex.quote(f'until {condition}; do sleep 0.2; done')}"


def fails_after(command):
    """Runs the command while etcd is stopped, and waits until the next start has failed."""
    has_ended = "systemctl show --property=SubState etcd | grep -E 'auto-restart|dead|failed'"
    return f"set -e; {STOP}; {command}; timeout 20 systemctl start etcd || true; {until(has_ended)}"


class Site(Deployment):
    """The members use secondary addresses, which can change while Ansible still reaches the hosts."""

    def __init__(self, folder, hosts, **settings):
        super().__init__(folder, hosts, tls=True)
        self.settings = {**VARIABLES["etcd_cluster_settings"], **settings}
        self.hosts = hosts
        self.shell(PREPARE)
        self.change_addresses(NAMES)

    def address(self, name):
        return self.hosts[name].get("etcd_cluster_address")

    def change_addresses(self, names):
        for name in names:
            host, old = self.hosts[name], self.address(name)
            first, second = (str(ipaddress.ip_address(host["etcd_address"]) + offset) for offset in (4, 8))
            host["etcd_cluster_address"] = second if old == first else first
            self.shell(f"ip address add {self.address(name)}/32 dev eth0", [name])
            if old:
                self.shell(f"ip address delete {old}/32 dev eth0", [name])
        self.write_inventory()

    def write_inventory(self):
        own = prefixed(root_password=PASSWORD, program_dir="/opt/etcd/bin", backup_before_change=False)
        group = {"hosts": self.hosts, "vars": {**VARIABLES, **own, **prefixed(settings=self.settings)}}
        (self.folder / "hosts.yml").write_text(yaml.safe_dump({"etcd": group}))
        self.connect()

    def connect(self):
        files = {option: self.folder / file for option, file in CLIENT_FILES.items()}
        endpoints = [f"https://{self.address(name)}:2379" for name in NAMES]
        self.cluster = RemoteCluster({"endpoints": endpoints, "username": "root", "password": PASSWORD, **files})

    @contextmanager
    def firewall(self, name, rule):
        self.shell(f"iptables --insert {rule}", [name])
        try:
            yield
        finally:
            self.shell(f"iptables --delete {rule}", [name])

    def set_clock(self, name, ahead):
        """Only that of etcd, because containers share the system clock."""
        script = f"{inspect.getsource(clock)}\nraise SystemExit(not set_clock({self.pids[name]}, {ahead}))"
        signal = "systemctl kill etcd --signal"
        self.shell(until(f"{signal}=CONT; {signal}=STOP; python3 -c {shlex.quote(script)}"), [name])
        self.shell(f"{signal}=CONT", [name])

    def cause(self, code, *members):
        return findings.cause_in(self.run("status"), code, *members)

    def follow(self, finding):
        return findings.follow(finding, lambda host, command: self.shell(command, [host]), self.failures)

    def ask(self, question):
        return waiting.for_answer("an answer", lambda: question(self.cluster.live[0].gateway))

    def write_keys(self):
        self.ask(lambda gateway: [gateway.put(key, value) for key, value in KEYS.items()])

    def assert_intact(self):
        # After a restore, etcd blocks a request with an old token until its log reaches that token's index.
        self.connect()
        self.wait_healthy()
        for member in self.cluster.live:
            assert {key: member.gateway.range(key)[1][key][0] for key in KEYS} == KEYS


@contextmanager
def site_with_keys(folder, **settings):
    with hosts_with_systemd(folder, *NAMES, capabilities=("NET_ADMIN", "SYS_PTRACE")) as hosts:
        site = Site(folder, hosts, **settings)
        assert site.failures("deploy") == []
        for file in CLIENT_FILES.values():
            (folder / file).write_text(site.shell(f"cat {PKI}/{file}", ["n1"])["n1"] + "\n")
        site.write_keys()
        yield site
