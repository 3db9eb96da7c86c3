# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Runs insert_rows.py against the Patroni cluster, and compares its log with the table."""

from __future__ import annotations

import json
import shlex
from collections.abc import Sequence
from pathlib import Path

from etcd_testbed import waiting
from tests.integration.existing.host import Host
from tests.integration.real_clients.report import Writes

PROGRAM = "/opt/insert_rows.py"
LOG = "/var/log/insert_rows.log"


class InsertLoad:
    """The load runs on the first host until that is destroyed."""

    def __init__(self, hosts: Sequence[Host]) -> None:
        self._host = hosts[0]
        self._reported = 0
        addresses = ",".join(host.address for host in hosts)
        self._dsn = shlex.quote(f"host={addresses} user=postgres target_session_attrs=read-write connect_timeout=2")
        self._query("CREATE TABLE load (number integer PRIMARY KEY)")
        self._host.copy(Path(__file__).with_name("insert_rows.py"), PROGRAM)
        self._host.queue(f"touch {LOG}; systemd-run -p StandardOutput=append:{LOG} python3 {PROGRAM} {self._dsn}")
        self._host.apply()

    def report(self) -> Writes:
        """The inserts since the last report. `lost` covers all inserts."""
        start = len(self._outcomes())
        waiting.until(
            "an acknowledged insert",
            lambda: None if any(error is None for _, error in self._outcomes()[start:]) else "none",
        )
        outcomes = self._outcomes()
        recent, self._reported = outcomes[self._reported :], len(outcomes)
        stored = set(map(int, self._query("SELECT number FROM load").split()))
        return Writes(
            requests=len(recent),
            failures=tuple(error for _, error in recent if error),
            lost=frozenset(number for number, error in outcomes if error is None) - stored,
        )

    def _outcomes(self) -> list[tuple[int, str | None]]:
        return [json.loads(line) for line in self._host.shell(f"cat {LOG}").splitlines()]

    def _query(self, statement: str) -> str:
        return self._host.shell(f"timeout 60 psql {self._dsn} --no-align --tuples-only -c {shlex.quote(statement)}")
