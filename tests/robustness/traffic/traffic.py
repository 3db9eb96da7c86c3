# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Runs drivers and watchers in the background against a test bed cluster."""

from __future__ import annotations

import random
import secrets
import threading
import time
from types import TracebackType

from etcd_testbed import Cluster, waiting, writer
from etcd_testbed.gateway import GatewayError
from etcd_testbed.remote import RemoteCluster

from .driver import Driver
from .endpoints import live_members
from .history import History, Operation, Replica
from .watching import READ_SECONDS, Watcher, read_replica

OPERATIONS_A_SECOND = 50.0
END_SECONDS = 1.5
"""The time allowed for requests in flight to finish."""
READABLE_SECONDS = 20.0
"""The time allowed for every voter to serve reads after the traffic has stopped."""


class DriverFailed(Exception):
    """A driver exited early, which indicates a bug in the test code and not in etcd."""


class Traffic:
    """Background load from watchers and from ``drivers`` clients, each with up to ``rate`` operations per second.

    The clients use the running members, and continue through kills, pauses and partitions. The same seed gives the same
    choices if the responses are the same. Stop the traffic before restoring a snapshot, which replaces the store.
    """

    def __init__(
        self, cluster: Cluster, drivers: int = 3, seed: int = 7, rate: float = OPERATIONS_A_SECOND, watchers: int = 1
    ) -> None:
        self._cluster = cluster
        self._prefix = f"traffic-{secrets.token_hex(4)}/"
        self._stopping = threading.Event()
        self._operations: dict[tuple[str, int], Operation] = {}
        self._problems: list[Exception] = []
        self._begins = 1
        self._history: History | None = None
        endpoints = live_members(cluster)
        self._watchers = [
            Watcher(endpoints, cluster.gateway_of, random.Random(f"{seed} watcher {number}"))
            for number in range(watchers)
        ]
        self._threads = [
            threading.Thread(
                target=self._drive,
                args=(
                    Driver(
                        f"driver{number}",
                        self._prefix,
                        endpoints,
                        lambda url: cluster.gateway_of(url, keeps_alive=True),
                        random.Random(f"{seed} driver {number}"),
                        self._note,
                    ),
                    rate,
                ),
                name=f"driver {number} of the traffic",
                daemon=True,
            )
            for number in range(1, drivers + 1)
        ]

    def __enter__(self) -> Traffic:
        self.start()
        return self

    def __exit__(
        self, kind: type[BaseException] | None, problem: BaseException | None, trace: TracebackType | None
    ) -> None:
        self._stop_threads()

    def start(self) -> None:
        """Starts the clients without waiting for them. :attr:`acknowledged` shows their progress."""
        self._begins = self._initial_revision()
        for watcher in self._watchers:
            watcher.start(self._begins + 1)
        for thread in self._threads:
            thread.start()

    @property
    def acknowledged(self) -> int:
        """How many operations were acknowledged so far."""
        return sum(operation.outcome == "acknowledged" for operation in self.operations)

    @property
    def operations(self) -> tuple[Operation, ...]:
        """The operations so far, sorted by start time."""
        return tuple(sorted(self._operations.copy().values(), key=lambda operation: operation.called))

    def stop(self) -> History:
        """Stops the traffic and returns its history with each running voter's data. Later calls return the same.

        Raises ``NotInTime`` within half a minute if a running voter cannot be read, so heal or kill such a voter first.
        """
        if self._history is None:
            self._stop_threads()
            if self._problems:
                raise DriverFailed("a driver of the traffic ended early") from self._problems[0]
            self._history = History(
                self._prefix,
                self.operations,
                tuple(watch for watcher in self._watchers for watch in watcher.watches),
                replicas_of(self._cluster, READABLE_SECONDS),
                self._begins,
            )
        return self._history

    def _stop_threads(self) -> None:
        self._stopping.set()
        for watcher in self._watchers:
            watcher.stop()
        deadline = time.monotonic() + END_SECONDS
        running: list[threading.Thread | Watcher] = [*self._threads, *self._watchers]
        # A driver that still tries to log in, without a quorum, is left behind: it sends nothing more.
        for worker in running:
            worker.join(max(0.0, deadline - time.monotonic()))

    def _drive(self, driver: Driver, rate: float) -> None:
        try:
            driver.work(rate, self._stopping)
        except Exception as problem:  # noqa: BLE001 - stop() raises it, since it would go unnoticed in this thread
            self._problems.append(problem)

    def _note(self, operation: Operation) -> None:
        self._operations[operation.driver, operation.number] = operation

    def _initial_revision(self) -> int:
        """Returns the revision of any member. A stale one will do, because no member has a key of this traffic yet."""
        for member in self._cluster.live:
            try:
                return member.gateway.range("\0", serializable=True, timeout=1.0)[0]
            except (OSError, GatewayError):
                continue
        return 1


def replicas_of(cluster: Cluster | RemoteCluster, seconds: float = writer.READABLE_SECONDS) -> tuple[Replica, ...]:
    """Returns the data of each running voter up to a common revision. Waits up to ``seconds`` for them to serve."""
    voters = writer.readable_voters(cluster, seconds)

    def newest() -> int:
        return max(voter.gateway.range("\0", timeout=READ_SECONDS)[0] for voter in voters)

    last = waiting.for_answer("each voter to tell its revision", newest, READ_SECONDS)
    return tuple(read_replica(voter.name, voter.gateway, last) for voter in voters)
