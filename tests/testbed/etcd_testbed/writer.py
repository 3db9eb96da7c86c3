# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A constant-rate writer that measures how a membership change affects clients.

The load is open-loop: a stalled cluster does not slow the schedule, so queueing counts as latency. Each key is written
once, and a failed attempt is retried on another endpoint until its deadline. At the end, the acknowledged revisions
show without a search whether all writes are present and in order.
"""

from __future__ import annotations

import itertools
import queue
import threading
import time
from collections import Counter
from collections.abc import Sequence
from contextlib import suppress
from dataclasses import dataclass, field
from typing import TYPE_CHECKING, Any

from . import waiting
from .gateway import Gateway, GatewayError
from .revisions import Observation, Violation, violations

if TYPE_CHECKING:
    from types import TracebackType

    from .cluster import Cluster
    from .member import Member
    from .remote import RemoteCluster, RemoteMember

ATTEMPT_SECONDS = 0.5
DEADLINE_SECONDS = 5.0
READ_SECONDS = 10.0
READABLE_SECONDS = 20.0
"""Time allowed for elections and catching up on a busy machine."""
LIST_SECONDS = 1.0
PAUSE_AFTER_REFUSAL = 0.005
BACKOFF_FRACTION = 0.05
"""Retry delay as a fraction of the put's elapsed time, with PAUSE_AFTER_REFUSAL seconds as the minimum.

Dead endpoints refuse immediately, so retries would otherwise use a full core. A gap is overestimated by at most this
delay.
"""
WORKERS = 24
MIN_REPORTED_GAP = 0.05

_runs = itertools.count(1)


@dataclass(frozen=True)
class Gap:
    """An interval without acknowledgements: its offset from the start and its duration, in seconds."""

    at: float
    seconds: float


@dataclass(frozen=True)
class Report:
    """The writer's results, with times in seconds. Latencies count from each put's scheduled time."""

    acknowledged: int
    failed: int
    """Puts for which no attempt that began before their deadline succeeded. They may still have been applied."""
    lost: int
    """Acknowledged writes that some voter does not have."""
    longest_gap: float
    gaps: tuple[Gap, ...]
    """All gaps longer than 0.05 s, in order of time."""
    p50: float
    p99: float
    duration: float
    rate: float
    refusals: dict[str, int]
    """Failed attempts by error message. The put may have succeeded on another endpoint."""
    violations: tuple[Violation, ...]
    """Linearizability violations, including lost writes."""
    failed_at: tuple[float, ...]
    """When the failed puts were due, in seconds since the start."""

    def __str__(self) -> str:
        return (
            f"{self.acknowledged} acknowledged, {self.failed} failed, {self.lost} lost, longest gap "
            f"{self.longest_gap * 1000:.0f} ms, "
            f"p50 {self.p50 * 1000:.1f} ms, p99 {self.p99 * 1000:.1f} ms, {len(self.violations)} violations"
        )


@dataclass
class _WorkerResults:
    """The results of one worker."""

    answers: list[Observation] = field(default_factory=list)
    latencies: list[float] = field(default_factory=list)
    failed_at: list[float] = field(default_factory=list)
    refusals: Counter[str] = field(default_factory=Counter)


class Writer:
    """A context manager that writes ``rate`` keys per second until :meth:`stop` or its exit.

    ``endpoints`` defaults to the cluster's current endpoints, because clients do not discover new members. ``deadline``
    is the number of seconds after which a put is no longer retried and counts as failed.
    """

    def __init__(
        self,
        cluster: Cluster | RemoteCluster,
        rate: float = 100,
        workers: int = WORKERS,
        endpoints: Sequence[str] | None = None,
        deadline: float = DEADLINE_SECONDS,
    ) -> None:
        self._deadline = deadline
        self._cluster = cluster
        self._rate = rate
        self._endpoints = list(endpoints or cluster.endpoints)
        self._prefix = f"writer-{next(_runs)}/"
        self._due: queue.SimpleQueue[tuple[str, float] | None] = queue.SimpleQueue()
        self._seen = [_WorkerResults() for _ in range(workers)]
        self._workers = [
            threading.Thread(target=self._work, args=(number,), name=f"writer {number}", daemon=True)
            for number in range(workers)
        ]
        self._clock = threading.Thread(target=self._schedule, name="the writer's clock", daemon=True)
        self._connected = threading.Barrier(workers + 1)
        self._stopping = threading.Event()
        self._began = 0.0
        self._report: Report | None = None

    def __enter__(self) -> Writer:
        for worker in self._workers:
            worker.start()
        self._connected.wait()
        self._began = time.monotonic()
        self._clock.start()
        return self

    def __exit__(
        self, kind: type[BaseException] | None, problem: BaseException | None, trace: TracebackType | None
    ) -> None:
        if self._report is None:
            self._end()

    @property
    def acknowledged(self) -> int:
        """How many puts were acknowledged so far."""
        return sum(len(results.answers) for results in self._seen)

    @property
    def revision(self) -> int:
        """The highest acknowledged revision."""
        return max((answer.revision or 0 for results in self._seen for answer in results.answers), default=0)

    def wait_acknowledged(self, count: int = 1, timeout: float = 60.0) -> None:
        """Waits for that many further acknowledgements."""
        goal = self.acknowledged + count
        waiting.until(
            f"{count} acknowledged writes",
            lambda: None if self.acknowledged >= goal else f"{self.acknowledged} of {goal}",
            timeout,
        )

    def stop(self) -> Report:
        """Stops writing, reads all keys back from every running voter, and returns the report. Idempotent.

        Raises ``NotInTime`` if a running voter does not become healthy, so heal or kill it first.
        """
        if self._report is None:
            self._report = self._build_report(self._end())
        return self._report

    def _end(self) -> float:
        """Stops scheduling puts, waits for the workers, and returns the time at which scheduling stopped."""
        self._stopping.set()
        self._clock.join()
        ended = time.monotonic()
        for _ in self._workers:
            self._due.put(None)
        for worker in self._workers:
            worker.join()
        return ended

    def _schedule(self) -> None:
        """Queues each key with its due time, at a constant rate, until the writer stops."""
        for number in itertools.count():
            due = self._began + number / self._rate
            if self._stopping.wait(max(0.0, due - time.monotonic())):
                return
            self._due.put((f"{self._prefix}{number}", due))

    def _work(self, number: int) -> None:
        """Runs one worker, which writes the queued keys until it receives ``None``."""
        results = self._seen[number]
        gateways = [self._cluster.gateway_of(url, keeps_alive=True) for url in self._endpoints]
        preferred = number
        with suppress(OSError, GatewayError):
            # Warm up, to exclude connection setup and login from the measurement.
            gateways[number % len(gateways)].range(self._prefix, serializable=True, timeout=ATTEMPT_SECONDS)
        self._connected.wait()
        while (task := self._due.get()) is not None:
            preferred = self._put(*task, gateways, preferred, results)
        for gateway in gateways:
            gateway.close()

    def _put(self, key: str, due: float, gateways: Sequence[Gateway], preferred: int, results: _WorkerResults) -> int:
        """Writes a key, retrying until its deadline. Returns the index of the endpoint to try first next time."""
        called = time.monotonic()
        for attempt in itertools.count(preferred):
            if time.monotonic() >= due + self._deadline:
                results.failed_at.append(due - self._began)
                return attempt
            try:
                # The deadline does not shorten an attempt. With a backlog, every put is close to its deadline, so all
                # attempts would time out.
                revision = gateways[attempt % len(gateways)].put(key, "1", ATTEMPT_SECONDS)
            except (OSError, GatewayError) as problem:
                results.refusals[problem.message if isinstance(problem, GatewayError) else type(problem).__name__] += 1
                time.sleep(max(PAUSE_AFTER_REFUSAL, BACKOFF_FRACTION * (time.monotonic() - called)))
                continue
            answered = time.monotonic()
            results.answers.append(
                Observation(key, revision, called, answered, revision, attempts=attempt - preferred + 1)
            )
            results.latencies.append(answered - due)
            return attempt
        return preferred

    def _build_report(self, ended: float) -> Report:
        answers = sorted(
            (answer for results in self._seen for answer in results.answers), key=lambda answer: answer.answered
        )
        latencies = sorted(latency for results in self._seen for latency in results.latencies)
        failed_at = sorted(offset for results in self._seen for offset in results.failed_at)
        # A put may be acknowledged after the stop, which extends the measured interval.
        times = [self._began, *(answer.answered for answer in answers)]
        times.append(max(ended, times[-1]))
        gaps = [Gap(earlier - self._began, later - earlier) for earlier, later in itertools.pairwise(times)]
        all_violations = [violation for store in self._stores() for violation in violations(answers, store)]
        return Report(
            acknowledged=len(answers),
            failed=len(failed_at),
            lost=len({violation.key for violation in all_violations if violation.rule == "lost"}),
            longest_gap=max(gap.seconds for gap in gaps),
            gaps=tuple(gap for gap in gaps if gap.seconds > MIN_REPORTED_GAP),
            p50=_quantile(latencies, 0.5),
            p99=_quantile(latencies, 0.99),
            duration=ended - self._began,
            rate=self._rate,
            refusals=dict(sum((results.refusals for results in self._seen), Counter[str]()).most_common()),
            violations=tuple(dict.fromkeys(all_violations)),
            failed_at=tuple(failed_at),
        )

    def _stores(self) -> list[dict[str, int]]:
        """Returns the writer's keys and their revisions, read linearizably through each running voter."""
        stores = []
        for member in readable_voters(self._cluster):
            _, entries = member.gateway.range(self._prefix, prefix=True, timeout=READ_SECONDS)
            stores.append({key: revision for key, (_, revision) in entries.items()})
        return stores


def readable_voters(cluster: Cluster | RemoteCluster, seconds: float = READABLE_SECONDS) -> list[Member | RemoteMember]:
    """Waits until all running voters serve reads, and returns them. Raises ``NotInTime`` on timeout."""
    deadline = time.monotonic() + seconds
    turns = itertools.count()

    def list_members() -> list[dict[str, Any]]:
        """Queries the members round-robin, so that a hung member delays only one attempt."""
        live = cluster.live
        if not live:
            raise ConnectionError("no member is running")
        return live[next(turns) % len(live)].gateway.member_list(timeout=LIST_SECONDS)

    records = waiting.for_answer("a quorum to return the member list", list_members, seconds)
    # Peer URLs may be changed while a member runs.
    urls = {url for record in records if not record["isLearner"] for url in record["clientURLs"]}
    voters = [member for member in cluster.live if member.client_url in urls]
    for voter in voters:
        seconds_left = max(0.0, deadline - time.monotonic())
        waiting.until(f"{voter.name} to be ready to be read", voter.not_ready_because, seconds_left)
    return voters


def _quantile(ordered: Sequence[float], share: float) -> float:
    return ordered[min(len(ordered) - 1, int(len(ordered) * share))] if ordered else 0.0
