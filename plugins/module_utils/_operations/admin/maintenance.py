# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Runs maintenance: observe, plan, execute one step, and repeat until no step remains.

If a run is killed, the next run continues.
"""

from __future__ import annotations

import time
import typing as t

from ..._client import errors
from ..._client.errors import EtcdError
from ..._core.health.alarms import KIND_OF
from ..._core.health.compaction import HELD_BACK, HELD_BACK_CAUSE
from ..._core.health.space import failed_defragmentation_step
from ..._core.member.plan import Plan, Verdict
from ..._core.refusals import terms
from ..._core.refusals.advice import Text, advise
from ..._core.refusals.refusal import Refusal
from ..._core.state import steps
from ..._core.state.model import Alarm, Cluster
from ..._core.state.sizes import SLOWEST_BYTES_PER_SECOND
from ..._core.state.steps import Step
from ..cluster.changeable import observe_with_retry
from ..cluster.endpoint_pool import EndpointPool
from ..cluster.exceptions import ApplyFailed, DefragResult, Refused, Wait
from ..cluster.lock import MembershipLock
from ..cluster.observe import observe
from ..cluster.safe_revision import find_safe_revision
from ..cluster.waiting import Clock, Waiter
from ..member.request import endpoint_for, request, wait_for_propagation

if t.TYPE_CHECKING:
    from ..._client.endpoint import Endpoint

# The time allowed for a busy member to start defragmenting.
DEFRAG_START_SECONDS = 30.0
# Compaction pauses between batches (etcd server/storage/mvcc/kvstore_compaction.go: 10 ms per 1000 keys). Two size
# samples this far apart show whether it is still in progress.
SIZE_POLL_SECONDS = 0.5
COMPACTION_TIMEOUT_SECONDS = 300.0
MAX_ATTEMPTS = 3
RETRY_DELAY_SECONDS = 0.2


class Outcome(t.NamedTuple):
    """The result of a maintenance run. `plan` is the initial plan. In check mode, `after` shows no changes."""

    before: Cluster
    after: Cluster
    plan: Plan
    done: tuple[Step, ...]
    freed: tuple[DefragResult, ...]
    waits: tuple[Wait, ...]
    warnings: tuple[Text, ...]
    compacted_revision: int | None = None


def maintain(
    pool: EndpointPool,
    plan: t.Callable[[Cluster, t.Sequence[Step]], Verdict],
    wait_timeout: float,
    check_mode: bool,
    observer: t.Callable[[EndpointPool], Cluster] = observe,
    clock: Clock = time,
) -> Outcome:
    """Runs maintenance steps, such as compaction and defragmentation, one at a time until none remains.

    `plan` derives the remaining steps from the cluster and the completed steps. `wait_timeout` is in seconds. Raises
    ApplyFailed.
    """
    return _Run(pool, plan, Waiter(clock, wait_timeout, wait_timeout), check_mode, observer, clock).run()


class _Run:
    """The state of one maintenance run, which may compact, defragment, move leadership and disarm alarms."""

    def __init__(
        self,
        pool: EndpointPool,
        plan: t.Callable[[Cluster, t.Sequence[Step]], Verdict],
        waiter: Waiter,
        check_mode: bool,
        observer: t.Callable[[EndpointPool], Cluster],
        clock: Clock,
    ) -> None:
        self._pool = pool
        self._plan = plan
        self._waiter = waiter
        self._check_mode = check_mode
        self._observer = observer
        self._clock = clock
        self._lock: MembershipLock | None = None
        self._latest: Cluster | None = None
        self._done: list[Step] = []
        self._freed: list[DefragResult] = []
        self._failures = 0
        self._compacted: int | None = None
        self._is_held_back = False

    def run(self) -> Outcome:
        """Runs the maintenance, and then releases the membership lock. Raises ApplyFailed with the progress so far."""
        try:
            return self._converge()
        except (Refused, EtcdError) as cause:
            waits = tuple(self._waiter.waits)
            raise ApplyFailed(cause, tuple(self._done), waits, self._latest, tuple(self._freed)) from cause
        finally:
            if self._lock is not None and self._latest is not None:
                self._lock.release(self._pool.voter_endpoint(self._latest))

    def _converge(self) -> Outcome:
        """Observes the cluster, plans and executes the first step, until no step remains. Check mode only plans."""
        before = None
        first_plan = None
        warnings: dict[Text, None] = {}
        while True:
            cluster = self._observe_with_retry()
            self._latest = cluster
            before = before or cluster
            done = tuple(self._done)
            verdict = self._plan(cluster, (*done, HELD_BACK) if self._is_held_back else done)
            if isinstance(verdict, Refusal):
                self._waiter.wait_out(verdict, cluster)
                continue
            first_plan = first_plan or verdict
            warnings.update(dict.fromkeys(verdict.warnings))
            if not verdict.steps or self._check_mode:
                waits = tuple(self._waiter.waits)
                if self._is_held_back:
                    warnings[f"{HELD_BACK_CAUSE}."] = None
                freed = tuple(self._freed)
                return Outcome(before, cluster, first_plan, done, freed, waits, tuple(warnings), self._compacted)
            if self._ensure_lock(cluster):
                self._execute(verdict.steps[0], cluster)

    def _observe_with_retry(self) -> Cluster:
        return observe_with_retry(lambda: self._observer(self._pool), self._waiter, self._latest)

    def _ensure_lock(self, cluster: Cluster) -> bool:
        """Returns whether the membership lock was already held, and otherwise tries to acquire it.

        After False, the caller must observe the cluster again. The lock is needed because the cluster can lose quorum
        if two members are defragmented at once.
        """
        if self._lock is None:
            largest_db_size = max(status.db_size for status in cluster.statuses)
            self._lock = MembershipLock(
                self._clock.monotonic, self._pool.connection.request_timeout, largest_db_size / SLOWEST_BYTES_PER_SECOND
            )
        return self._lock.ensure(self._voter(cluster), cluster, self._waiter)

    def _voter(self, cluster: Cluster) -> Endpoint:
        """Returns the endpoint of the leader or another voting member. With quorum, at least one responds."""
        return t.cast("Endpoint", self._pool.voter_endpoint(cluster))

    # -- steps ---------------------------------------------------------------------------------------------------------

    def _execute(self, step: Step, cluster: Cluster) -> None:
        """Executes one maintenance step, and records it as done if etcd acknowledges it."""
        began = self._clock.monotonic()
        if step.action == steps.DEFRAGMENT:
            # Never retried: an operator must inspect a member whose defragmentation failed.
            self._defragment(step, cluster)
        elif not self._request(step, cluster):
            return
        self._waiter.record_progress(began)
        was_omitted = step.action == steps.COMPACT and self._is_held_back and not self._compacted
        if step not in self._done and not was_omitted:
            self._done.append(step)
        if step.action == steps.DEFRAGMENT and self._lock is not None:
            # The remaining TTL may be too short for the next member.
            self._lock.release(self._pool.voter_endpoint(cluster))

    def _request(self, step: Step, cluster: Cluster) -> bool:
        """Sends a step's request, and returns whether etcd acknowledged it.

        After False, the caller must plan again. Raises EtcdError for a definite failure, or after too many attempts.
        """
        try:
            _REQUESTS[step.action](self, step, cluster)
        except EtcdError as error:
            self._failures += 1
            if error.code not in errors.UNCERTAIN or self._failures >= MAX_ATTEMPTS:
                raise
            self._pool.record_result(error.endpoint, error)
            self._clock.sleep(RETRY_DELAY_SECONDS)
            return False
        return True

    def _defragment(self, step: Step, cluster: Cluster) -> None:
        """Defragments the step's member, and records the duration and its database size before and after."""
        size_before = next(status.db_size for status in cluster.statuses if status.member_id == step.member_id)
        endpoint = t.cast("Endpoint", self._pool.member(step.member_id))
        if endpoint.status().member_id != step.member_id:
            message = f"a member other than {step.name} now responds at {endpoint.url}, which may be a load balancer"
            raise EtcdError(
                errors.SERVER_ERROR,
                message,
                endpoint.url,
                next_step=advise("Use the members' own client URLs in {}.", terms.option("endpoints")),
            )
        began = self._clock.monotonic()
        try:
            endpoint.defragment(timeout=DEFRAG_START_SECONDS + size_before / SLOWEST_BYTES_PER_SECOND)
        except EtcdError as error:
            if error.code in (errors.SERVER_ERROR, *errors.UNCERTAIN):
                error.next_step = failed_defragmentation_step(cluster, step, error.server_message)
            raise
        seconds = round(self._clock.monotonic() - began, 3)
        self._freed.append(DefragResult(step.member_id, step.name, size_before, endpoint.status().db_size, seconds))

    def _move_leader(self, step: Step, cluster: Cluster) -> None:
        request(t.cast("Endpoint", endpoint_for(self._pool, cluster, step)), step)
        wait_for_propagation(self._pool, cluster, step, self._clock)

    def _compact(self, _step: Step, cluster: Cluster) -> None:
        """Compacts the keyspace to the newest safe revision, if any, and waits until every member has finished."""
        newest = max(status.revision for status in cluster.statuses)
        began = self._clock.monotonic()
        try:
            revision = find_safe_revision(self._voter(cluster), cluster, newest)
            deadline = self._clock.monotonic() + COMPACTION_TIMEOUT_SECONDS
            if revision is not None:
                self._compact_at(revision, cluster)
        finally:
            # The compaction time must not shorten a later wait for unresponsive members.
            self._waiter.record_progress(began)
        self._is_held_back = revision != newest
        # Members compact independently, so wait until the size in use is stable on all of them.
        previous_sizes: dict[int, int] = {}
        while self._clock.monotonic() < deadline:
            sizes = {status.member_id: status.db_size_in_use for status in self._observe_with_retry().statuses}
            if previous_sizes == sizes:
                return
            previous_sizes = sizes
            self._clock.sleep(SIZE_POLL_SECONDS)

    def _compact_at(self, revision: int, cluster: Cluster) -> None:
        """Requests a compaction, and records its revision unless that was already compacted."""
        earlier = self._compacted
        # If the response is lost, the next attempt finds the revision compacted.
        self._compacted = revision
        try:
            self._voter(cluster).compact(revision, timeout=COMPACTION_TIMEOUT_SECONDS)
        except EtcdError as error:
            if error.code != errors.COMPACTED_REVISION:
                raise
            self._compacted = earlier

    def _disarm(self, step: Step, cluster: Cluster) -> None:
        self._voter(cluster).alarm_disarm(Alarm(step.member_id, KIND_OF[step.action]))


_REQUESTS: t.Mapping[str, t.Callable[[_Run, Step, Cluster], None]] = {
    steps.MOVE_LEADER: _Run._move_leader,
    steps.COMPACT: _Run._compact,
    steps.DISARM_NOSPACE: _Run._disarm,
    steps.DISARM_CORRUPT: _Run._disarm,
}
