# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A cluster with private CAs and authentication, and the faults that the diagnosis must name."""

from __future__ import annotations

import ipaddress
import re
import shlex
from contextlib import contextmanager

from tests.integration.playbooks.deployment import NAMES, prepared
from tests.support import findings
from tests.support.next_steps import arguments_in, step_of
from tests.support.site import VARIABLES, codes

PASSWORD = "correct horse"
BINARY = "/opt/etcd/bin/etcd"
PKI = "/etc/etcd/pki"
MEMBER = "/var/lib/etcd/data/member"
KEYS = {f"key{number}": "x" * 500 for number in range(50)}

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


def change_addresses(site, names):
    """The members use secondary addresses, which can change while Ansible still reaches the hosts."""
    for name in names:
        host = site.hostvars[name]
        old = host.get("etcd_cluster_address")
        first, second = (str(ipaddress.ip_address(host["etcd_address"]) + offset) for offset in (4, 8))
        host["etcd_cluster_address"] = second if old == first else first
        site.shell(name, f"ip address add {site.address(name)}/32 dev eth0")
        if old:
            site.shell(name, f"ip address delete {old}/32 dev eth0")
    site.connect()


def cause_of(site, code, *members):
    return findings.cause_in(site.run("status"), code, *members)


def follow(site, finding):
    return findings.follow(finding, site.shell, site.failures)


def recover(site, cause):
    """The first run names the survivor. Returns its name."""
    arguments = arguments_in(cause["next_step"], "recover")
    refused = site.failures("recover", *arguments)
    assert codes(refused) == {"recovery_unconfirmed"}, refused
    confirmation = re.search(r"etcd_cluster_recover_from=(\w+)", step_of(refused[0]))
    assert site.failures("recover", *arguments, "-e", confirmation[0]) == []
    return confirmation[1]


def write_keys(site):
    site.ask(lambda gateway: [gateway.put(key, value) for key, value in KEYS.items()])


def assert_intact(site):
    # After a restore, etcd blocks a request with an old token until its log reaches that token's index.
    site.connect()
    site.wait_healthy()
    for member in site.cluster.live:
        assert {key: member.gateway.range(key)[1][key][0] for key in KEYS} == KEYS


@contextmanager
def site_with_keys(folder, **settings):
    settings = {**VARIABLES["etcd_cluster_settings"], **settings}
    variables = {"certificates": "private_ca", "root_password": PASSWORD, "settings": settings}
    with prepared(folder, tls=True, capabilities=("NET_ADMIN",), **variables) as site:
        change_addresses(site, NAMES)
        site.play("deploy")
        site.fetch_client_files()
        write_keys(site)
        yield site
