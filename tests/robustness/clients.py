# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The client load during a run: individual keys through random voters, and continuous background traffic."""

from __future__ import annotations

import time
from contextlib import ExitStack, suppress
from random import Random

from etcd_testbed import Cluster, Member, waiting
from etcd_testbed.gateway import GatewayError

from .model import Model
from .properties import Properties
from .traffic import History, Operation, Traffic, check
from .traffic.judgement import LEASES, LEAST_WRITES, LINEARIZABLE, SAME_DATA, WATCHES
from .traffic.traffic import replicas_of

REQUEST_SECONDS = 3.0
OPERATIONS_A_SECOND = 10.0
"""The request rate of each driver, kept low to leave most of the CPU to the steps."""
SECONDS_FOR_A_WRITE = 2.0
"""A driver's average time per write on a very busy machine with hanging members. It is normally 0.25 s."""
SECONDS_OF_PROOF = 60.0
"""The time allowed for collecting enough writes to check, once all faults have ended."""
SECONDS_TO_BEGIN = 5.0
"""The startup allowance for an election and for the drivers' login."""
NO_TRAFFIC = "no traffic/"
"""A prefix under which no key exists."""
RUN_PROPERTY_CODES = {LINEARIZABLE: "P1", SAME_DATA: "P20", WATCHES: "P30", LEASES: "P33"}
"""The property code of the run for each property of the traffic checker."""


class Clients:
    """The clients of a run. After `begin`, `drivers` background clients write and read continuously."""

    def __init__(self, cluster: Cluster, model: Model, drivers: int, properties: Properties, rng: Random) -> None:
        self._cluster = cluster
        self._model = model
        self._drivers = drivers
        self._properties = properties
        self._rng = rng
        self._written: dict[str, int] = {}
        """The revision of each key whose write was acknowledged."""
        self._count = 0
        self._quorum_seconds = 0.0
        """The time for which the cluster has had a quorum since the traffic started."""
        self._began = 0.0
        self.has_stood_still = False
        """Whether any member was ever paused."""
        self._traffic: list[Traffic] = []
        self._running = ExitStack()

    def put(self, number: int) -> None:
        """Writes `number` new keys through random voters. Only acknowledged writes are checked later."""
        for _ in range(number):
            self._count += 1
            key = f"k/{self._count:06}"
            with suppress(OSError, GatewayError):
                self._written[key] = self.any_voter().gateway.put(key, key, REQUEST_SECONDS)

    def read(self, number: int) -> None:
        """Reads up to `number` acknowledged keys through random voters, and checks their values and revisions."""
        for key in self._rng.sample(sorted(self._written), min(number, len(self._written))):
            with suppress(OSError, GatewayError):
                voter = self.any_voter()
                _revision, entries = voter.gateway.range(key, timeout=REQUEST_SECONDS)
                self._require_as_written(voter, key, entries.get(key))

    def require_all_at(self, member: Member) -> None:
        """Checks that the member returns every acknowledged key with the right value and revision."""
        entries: dict[str, tuple[str, int]] = {}

        def poll() -> str | None:
            try:
                entries.update(member.gateway.range("k/", prefix=True, timeout=REQUEST_SECONDS)[1])
                return None
            except (OSError, GatewayError) as refusal:
                # etcd rejects reads right after an election (`leader changed`).
                return str(refusal)

        waiting.until(f"{member.name} to answer a read", poll, 3 * REQUEST_SECONDS)
        for key in self._written:
            self._require_as_written(member, key, entries.get(key))

    def _require_as_written(self, member: Member, key: str, actual: tuple[str, int] | None) -> None:
        expected = (key, self._written[key])
        self._properties.always("P1", actual == expected, f"{member.name} has {actual} under {key}, not {expected}")

    def any_voter(self) -> Member:
        serving = [node for node in self._model.serving if node.is_voter]
        return self._rng.choice(serving or self._model.healthy_voters).member

    def begin(self) -> None:
        """Starts the background traffic, if the run has drivers."""
        if self._drivers:
            self._quorum_seconds = 0.0
            self._began = time.monotonic()
            traffic = Traffic(self._cluster, self._drivers, self._rng.getrandbits(32), OPERATIONS_A_SECOND)
            self._traffic.append(self._running.enter_context(traffic))

    def end(self) -> list[Operation]:
        """Stops the background traffic and returns all of its operations in this run."""
        self._running.close()
        return [operation for traffic in self._traffic for operation in traffic.operations]

    def count_seconds(self, seconds: float) -> None:
        """Adds the duration of a step that began and ended with a quorum to the time in which writes are expected."""
        self._quorum_seconds += min(seconds, time.monotonic() - self._began)

    def judge(self) -> None:
        """Stops the traffic, and checks that all voters have the same data and that the responses match it.

        Every voter must be up. Also call this before the store is replaced. It first waits for a minimum number of
        writes, because an idle cluster proves nothing.
        """
        if self._traffic:
            self._wait_for_writes(self._traffic[-1])
        history = (
            self._traffic[-1].stop() if self._traffic else History(NO_TRAFFIC, (), replicas=replicas_of(self._cluster))
        )
        violations = {
            RUN_PROPERTY_CODES[violation.property]: violation.text
            for violation in reversed(check(history, least_writes=0))
        }
        writes = len(history.acknowledged_writes)
        checked = {*violations, *(RUN_PROPERTY_CODES.values() if self._traffic else ["P20"] if self._written else [])}
        if self.has_stood_still:
            # A leader paused for longer than a lease's TTL revokes it even if it was renewed (etcd issue 15247).
            checked -= {"P33"}
        for code in sorted(checked):
            self._properties.always(code, code not in violations, violations.get(code, ""))
        if self._traffic:
            details = f"{writes} writes were acknowledged in {self._quorum_seconds:.1f} s with a quorum"
            seconds = max(0.0, self._quorum_seconds - SECONDS_TO_BEGIN)
            self._properties.always("P34", writes >= int(self._drivers * seconds / SECONDS_FOR_A_WRITE), details)

    def _wait_for_writes(self, traffic: Traffic) -> None:
        def poll() -> str | None:
            writes = sum(operation.outcome == "acknowledged" and operation.changed for operation in traffic.operations)
            return None if writes >= LEAST_WRITES else str(writes)

        try:
            waiting.until(f"{LEAST_WRITES} acknowledged writes", poll, SECONDS_OF_PROOF)
        except waiting.NotInTime as too_few:
            self._properties.always("P34", False, str(too_few))
