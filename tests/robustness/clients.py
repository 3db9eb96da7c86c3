# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What clients do to a cluster while its members change: single keys through any voter, and traffic without a pause."""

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
"""Of each driver: the steps are to have most of the processor."""
SECONDS_FOR_A_WRITE = 2.0
"""Each driver writes so often, on average, on a very busy machine and with members that hang; four times a second else.
"""
SECONDS_OF_PROOF = 60.0
"""In so long there are enough writes for a judgement, once all faults have ended."""
SECONDS_TO_BEGIN = 5.0
"""For an election, and for a driver that logs in."""
NO_TRAFFIC = "no traffic/"
"""Where no key is."""
JUDGED = {LINEARIZABLE: "P1", SAME_DATA: "P20", WATCHES: "P30", LEASES: "P33"}
"""The properties of a run, by those of its traffic."""


class Clients:
    """`drivers` of them write and read without a pause, from `begin` on."""

    def __init__(self, cluster: Cluster, model: Model, drivers: int, properties: Properties, rng: Random) -> None:
        self._cluster = cluster
        self._model = model
        self._drivers = drivers
        self._properties = properties
        self._rng = rng
        self._written: dict[str, int] = {}
        """The keys whose writing was acknowledged, and the revision of it."""
        self._count = 0
        self._quorum_seconds = 0.0
        """So long clients could write, since the traffic began."""
        self._began = 0.0
        self.has_stood_still = False
        """Whether a member was paused, ever."""
        self._traffic: list[Traffic] = []
        self._running = ExitStack()

    def put(self, number: int) -> None:
        """New keys, each through any voter. What is not acknowledged may be there or not."""
        for _ in range(number):
            self._count += 1
            key = f"k/{self._count:06}"
            with suppress(OSError, GatewayError):
                self._written[key] = self.any_voter().gateway.put(key, key, REQUEST_SECONDS)

    def read(self, number: int) -> None:
        """Acknowledged keys, each through any voter."""
        for key in self._rng.sample(sorted(self._written), min(number, len(self._written))):
            with suppress(OSError, GatewayError):
                asked = self.any_voter()
                _revision, found = asked.gateway.range(key, timeout=REQUEST_SECONDS)
                self._require(asked, key, found.get(key))

    def require_all_at(self, member: Member) -> None:
        """All that was acknowledged is there, and as it was written."""
        found: dict[str, tuple[str, int]] = {}

        def look() -> str | None:
            try:
                found.update(member.gateway.range("k/", prefix=True, timeout=REQUEST_SECONDS)[1])
                return None
            except (OSError, GatewayError) as refusal:
                # Right after an election etcd turns reads down (`leader changed`).
                return str(refusal)

        waiting.until(f"{member.name} to answer a read", look, 3 * REQUEST_SECONDS)
        for key in self._written:
            self._require(member, key, found.get(key))

    def _require(self, asked: Member, key: str, found: tuple[str, int] | None) -> None:
        wanted = (key, self._written[key])
        self._properties.always("P1", found == wanted, f"{asked.name} has {found} under {key}, not {wanted}")

    def any_voter(self) -> Member:
        serving = [node for node in self._model.serving if node.is_voter]
        return self._rng.choice(serving or self._model.healthy_voters).member

    def begin(self) -> None:
        if self._drivers:
            self._quorum_seconds = 0.0
            self._began = time.monotonic()
            traffic = Traffic(self._cluster, self._drivers, self._rng.getrandbits(32), OPERATIONS_A_SECOND)
            self._traffic.append(self._running.enter_context(traffic))

    def end(self) -> list[Operation]:
        """All that clients asked for in this run."""
        self._running.close()
        return [operation for traffic in self._traffic for operation in traffic.operations]

    def count_seconds(self, seconds: float) -> None:
        """A step took so long, and the cluster had a quorum before and after it."""
        self._quorum_seconds += min(seconds, time.monotonic() - self._began)

    def judge(self) -> None:
        """Whether all voters have the same, and what clients saw fits it. Ends the traffic; every voter has to be up.

        To be done also before the store becomes another one. What was never used proves nothing: so it waits for some
        writes first.
        """
        if self._traffic:
            self._wait_for_writes(self._traffic[-1])
        history = (
            self._traffic[-1].stop() if self._traffic else History(NO_TRAFFIC, (), replicas=replicas_of(self._cluster))
        )
        violations = {JUDGED[one.property]: one.text for one in reversed(check(history, least_writes=0))}
        writes = len(history.acknowledged_writes)
        checked = {*violations, *(JUDGED.values() if self._traffic else ["P20"] if self._written else [])}
        if self.has_stood_still:
            # A leader that stood still longer than a lease lasts revokes what others kept alive (etcd issue 15247).
            checked -= {"P33"}
        for code in sorted(checked):
            self._properties.always(code, code not in violations, violations.get(code, ""))
        if self._traffic:
            details = f"{writes} writes were acknowledged in {self._quorum_seconds:.1f} s with a quorum"
            seconds = max(0.0, self._quorum_seconds - SECONDS_TO_BEGIN)
            self._properties.always("P34", writes >= int(self._drivers * seconds / SECONDS_FOR_A_WRITE), details)

    def _wait_for_writes(self, traffic: Traffic) -> None:
        def look() -> str | None:
            writes = sum(one.outcome == "acknowledged" and one.changed for one in traffic.operations)
            return None if writes >= LEAST_WRITES else str(writes)

        try:
            waiting.until(f"{LEAST_WRITES} acknowledged writes", look, SECONDS_OF_PROOF)
        except waiting.NotInTime as too_few:
            self._properties.always("P34", False, str(too_few))
