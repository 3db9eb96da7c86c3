# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Patroni as a systemd service that merges its own file with the role's `etcd3.yml`."""

from __future__ import annotations

import json
import shlex
import urllib.request
from collections.abc import Iterator, Sequence
from contextlib import contextmanager

import yaml

from etcd_testbed import waiting
from tests.integration.existing.host import Host

UNIT = "patroni.service"
DIRECTORY = "/etc/patroni"
SERVICE = f"""
[Service]
User=postgres
ExecStart=/usr/local/bin/patroni {DIRECTORY}
ExecReload=/bin/kill -HUP $MAINPID
KillMode=process
"""


def install(host: Host) -> None:
    """The timeouts are Patroni's defaults, and `failsafe_mode` is off, so an etcd outage demotes the primary."""
    config = {
        "scope": "demo",
        "name": host.name,
        "restapi": {"listen": f"{host.address}:8008", "connect_address": f"{host.address}:8008"},
        "bootstrap": {"dcs": {"ttl": 30, "loop_wait": 10, "retry_timeout": 10}, "initdb": ["no-sync"]},
        "watchdog": {"mode": "off"},
        "postgresql": {
            "listen": f"{host.address}:5432",
            "connect_address": f"{host.address}:5432",
            "data_dir": "/var/lib/postgresql/data",
            "bin_dir": "/usr/local/lib/postgresql-bin",
            "authentication": {"superuser": {"username": "postgres"}, "replication": {"username": "replicator"}},
            "parameters": {"unix_socket_directories": "/tmp", "shared_buffers": "16MB", "fsync": "off"},
            "pg_hba": ["local all all trust", "host all all samenet trust", "host replication all samenet trust"],
        },
    }
    host.file(f"{DIRECTORY}/patroni.yml", yaml.safe_dump(config))
    host.file(f"/etc/systemd/system/{UNIT}", SERVICE)
    host.queue("systemctl daemon-reload")
    host.apply()


def start(hosts: Sequence[Host]) -> None:
    """Starts the first host as the primary, and the others as its replicas."""
    for host in hosts:
        host.shell(f"systemctl start {UNIT}")
        path = "primary" if host is hosts[0] else "replica"
        waiting.for_answer(f"the {path} on {host.name}", lambda: _get(host, path), 120)  # noqa: B023


def restart(hosts: Sequence[Host]) -> None:
    """Restarts Patroni but not PostgreSQL, as the role's refusal advises."""
    hosts[0].shell(f"timeout 120 patronictl -c {DIRECTORY} pause --wait")
    for host in hosts:
        host.shell(f"systemctl restart {UNIT}")
        waiting.for_answer(f"Patroni on {host.name}", lambda: _get(host, "patroni"), 120)  # noqa: B023
    hosts[0].shell(f"timeout 120 patronictl -c {DIRECTORY} resume --wait")


def primary_history(host: Host) -> tuple[str, int, str]:
    """A value that changes with every demotion, failover and PostgreSQL restart."""
    status = _get(host, "patroni")
    return status["role"], status["timeline"], status["postmaster_start_time"]


def etcd_servers(host: Host) -> set[str]:
    """The URLs in `etcd3.yml`. A running Patroni takes them from the member list instead."""
    section = yaml.safe_load(host.shell(f"cat {DIRECTORY}/etcd3.yml"))["etcd3"]
    hosts = section["hosts"].split(",") if isinstance(section["hosts"], str) else section["hosts"]
    return {f"{section['protocol']}://{address}" for address in hosts}


def wait_for_etcd_contact(host: Host) -> None:
    """Waits until Patroni has reached etcd again, which it otherwise does only every `loop_wait` seconds."""
    before = _get(host, "patroni")["dcs_last_seen"]
    waiting.until(
        f"Patroni on {host.name} to reach etcd",
        lambda: None if _get(host, "patroni")["dcs_last_seen"] > before else "no new contact",
    )


def configure(hosts: Sequence[Host], **settings: object) -> None:
    """Changes the configuration in etcd, and waits until every node has read it."""
    changes = " ".join(f"--set {name}={json.dumps(value)}" for name, value in settings.items())
    hosts[0].shell(f"patronictl -c {DIRECTORY} edit-config --force {changes}")
    for host in (*hosts, *hosts):
        wait_for_etcd_contact(host)


def leader_of(hosts: Sequence[Host]) -> Host:
    """Waits for a node that holds the leader key and runs as the primary."""

    def leaders() -> list[Host]:
        code = "curl --silent --output /dev/null --write-out '%{http_code}'"
        return [host for host in hosts if host.shell(f"{code} {host.url(8008, 'http')}/primary") == "200"]

    waiting.until("a primary", lambda: None if leaders() else "none", 120)
    return leaders()[0]


def switch_over(former: Host, primary: Host) -> None:
    # A replica that is behind would fork the history, and the former primary could not follow it.
    wait_for_replication(primary, former)
    output = former.shell(f"timeout 120 patronictl -c {DIRECTORY} switchover --force --candidate {primary.name}")
    assert "Successfully switched over" in output, output
    wait_for_replication(former, primary)


def wait_for_replication(replica: Host, primary: Host) -> None:
    def check() -> str | None:
        addresses = query(primary, "SELECT client_addr FROM pg_stat_replication WHERE replay_lsn >= sent_lsn")
        return None if replica.address in addresses.split() else "it does not"

    waiting.until(f"{replica.name} to replicate", check, 120)


@contextmanager
def replication_stalled(replica: Host, primary: Host) -> Iterator[None]:
    """Keeps the replica from the primary's PostgreSQL during the block. Patroni's own port stays open."""
    rule = f"INPUT -p tcp -s {replica.address} --dport 5432 -j REJECT --reject-with tcp-reset"
    primary.shell(f"iptables --insert {rule}")
    try:
        query(primary, "SELECT pg_terminate_backend(pid, 10000) FROM pg_stat_replication")
        yield
    finally:
        primary.shell(f"iptables --delete {rule}")


def query(host: Host, statement: str) -> str:
    return host.shell(f"timeout 60 psql -h /tmp -U postgres --no-align --tuples-only -c {shlex.quote(statement)}")


def _get(host: Host, path: str) -> dict:
    opener = urllib.request.build_opener(urllib.request.ProxyHandler({}))
    with opener.open(f"{host.url(8008, 'http')}/{path}", timeout=10) as response:
        return json.load(response)
