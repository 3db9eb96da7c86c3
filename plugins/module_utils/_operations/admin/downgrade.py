# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Enables or cancels a downgrade, or waits for its completion, and verifies the result on every member.

If a run is killed, the next run continues. An acknowledgement is not sufficient: etcd acknowledges failed
cancellations, and lowers the storage version several seconds after it responds.
"""

from __future__ import annotations

import time
import typing as t
from dataclasses import dataclass

from ..._client import errors
from ..._client.errors import EtcdError
from ..._core.deploy.storage_version import is_storage_downgraded
from ..._core.refusals.preconditions import check_changeable
from ..._core.refusals.refusal import Refusal
from ..._core.rollout import downgrade
from ..._core.rollout.downgrade_progress import has_downgrade_target, lowest_minor, reports_downgrade_status
from ..._core.state.model import Cluster
from ..._core.state.steps import CANCEL_DOWNGRADE, ENABLE_DOWNGRADE, Step
from ..._core.state.versions import Minor, format_minor
from ..cluster.changeable import observe_with_retry
from ..cluster.endpoint_pool import EndpointPool
from ..cluster.exceptions import ApplyFailed, Refused, Wait
from ..cluster.lock import MembershipLock
from ..cluster.observe import observe
from ..cluster.waiting import Clock, Waiter

if t.TYPE_CHECKING:
    from ..._client.endpoint import Endpoint

# Fail after this many lost responses or conflicts.
MAX_ATTEMPTS = 3
RETRY_DELAY_SECONDS = 0.2


@dataclass(frozen=True)
class Outcome:
    """The result of enabling, canceling or awaiting a downgrade.

    `steps` are the required steps, and `done` the completed ones. In check mode, `after` is a prediction.
    """

    before: Cluster
    after: Cluster
    steps: tuple[Step, ...]
    done: tuple[Step, ...]
    waits: tuple[Wait, ...]


def enable(
    pool: EndpointPool, minor: Minor, wait_timeout: float, check_mode: bool = False, clock: Clock = time
) -> Outcome:
    """Enables a downgrade to `minor` and waits until every member has lowered its storage version.

    Does nothing if they already have, or if all run that version. Check mode returns before changing anything or
    waiting for the storage version to drop. Raises ApplyFailed.
    """
    run = _Run(pool, wait_timeout, check_mode, clock)
    return run.run(lambda: run.enable(minor))


def cancel(pool: EndpointPool, wait_timeout: float, check_mode: bool = False, clock: Clock = time) -> Outcome:
    """Cancels the downgrade in progress and waits until no member reports it. Raises ApplyFailed."""
    run = _Run(pool, wait_timeout, check_mode, clock)
    return run.run(run.cancel)


def wait_for_end(pool: EndpointPool, minor: Minor, wait_timeout: float, clock: Clock = time) -> Outcome:
    """Waits until every member runs `minor` and etcd has completed the downgrade. Raises ApplyFailed."""
    run = _Run(pool, wait_timeout, check_mode=False, clock=clock)
    return run.run(lambda: run.wait_for_end(minor))


class _Run:
    """The state of one attempt to enable, cancel or await a downgrade."""

    def __init__(self, pool: EndpointPool, wait_timeout: float, check_mode: bool, clock: Clock) -> None:
        self._pool = pool
        self._check_mode = check_mode
        self._clock = clock
        self._waiter = Waiter(clock, wait_timeout, wait_timeout)
        self._lock = MembershipLock(clock.monotonic, pool.connection.request_timeout)
        self._before: Cluster | None = None
        self._latest: Cluster | None = None
        self._done: list[Step] = []
        self._has_requested = False
        self._failures = 0

    def run(self, operation: t.Callable[[], Outcome]) -> Outcome:
        """Calls `operation`, and then releases the membership lock. Raises ApplyFailed with the progress so far."""
        try:
            return operation()
        except (Refused, EtcdError) as cause:
            raise ApplyFailed(cause, tuple(self._done), tuple(self._waiter.waits), self._latest) from cause
        finally:
            self._lock.release(self._voter() if self._latest else None)

    # -- operations ----------------------------------------------------------------------------------------------------

    def enable(self, minor: Minor) -> Outcome:
        """Enables the downgrade under the membership lock, and waits until every storage version is lowered."""
        step = Step(ENABLE_DOWNGRADE)
        while True:
            cluster = self._observe_until(lambda observed: downgrade.check_preconditions(observed, minor))
            is_downgrading = has_downgrade_target(cluster, minor)
            if is_downgrading:
                self._record_if_requested(step)
            if self._done and not is_downgrading:
                raise Refused(downgrade.cancelled_by_another(cluster, minor))
            if is_storage_downgraded(cluster, minor) or (is_downgrading and self._check_mode):
                return self._outcome(cluster)
            if is_downgrading:
                refusal = downgrade.check_storage_downgraded(cluster, minor)
            else:
                refusal = downgrade.check_storage_upgraded(cluster, minor)
            if refusal:
                self._waiter.wait_out(refusal, cluster)
            elif self._validate_target(minor, cluster):
                if self._check_mode:
                    return self._outcome(downgrade.predict_enabled(cluster, minor), (step,))
                # A member that is added concurrently could not start.
                if self._lock.ensure(self._voter(), cluster, self._waiter):
                    self._request(step, lambda: self._voter().downgrade_enable(format_minor(minor)))

    def cancel(self) -> Outcome:
        """Requests the cancellation of the downgrade until the cluster no longer reports one."""
        step = Step(CANCEL_DOWNGRADE)
        while True:
            cluster = self._observe_until(check_changeable)
            if not self._is_downgrade_in_progress(cluster):
                self._record_if_requested(step)
                return self._outcome(cluster)
            if self._check_mode:
                return self._outcome(downgrade.predict_cancelled(cluster), (step,))
            self._request(step, lambda: self._voter().downgrade_cancel())
            if self._done:
                cluster = self._observe_until(check_changeable)
                if self._is_downgrade_in_progress(cluster):
                    self._waiter.wait_out(downgrade.cancellation_failed(cluster), cluster)

    def wait_for_end(self, minor: Minor) -> Outcome:
        """Waits until every member runs `minor` and etcd has completed the downgrade."""
        while True:
            cluster = self._observe_until(
                lambda observed: check_changeable(observed) or downgrade.check_complete(observed, minor)
            )
            reason = self._why_incomplete(minor)
            if not reason:
                return self._outcome(cluster)
            self._waiter.wait_out(downgrade.awaiting_completion(cluster, minor, reason), cluster)

    # -- requests ------------------------------------------------------------------------------------------------------

    def _validate_target(self, minor: Minor, cluster: Cluster) -> bool:
        """Asks etcd to validate a downgrade without enabling it. Raises Refused if etcd rejects the target.

        Returns True if the target is valid, and False if the caller must retry.
        """
        try:
            self._voter().downgrade_validate(format_minor(minor))
        except EtcdError as error:
            if error.code == errors.BAD_DOWNGRADE_TARGET:
                raise Refused(downgrade.refused_by_etcd(cluster, minor, error.server_message)) from error
            self._pause_or_raise(error)
            return False
        return True

    def _is_downgrade_in_progress(self, cluster: Cluster) -> bool:
        """Returns whether a downgrade is in progress."""
        if reports_downgrade_status(cluster):
            return has_downgrade_target(cluster)
        # Members report a downgrade from 3.6 on. If all are older, validating a further downgrade reveals it.
        error = self._validate_next_downgrade(lowest_minor(cluster))
        if error is None:
            return False
        if error.code not in (*_INCOMPLETE_REASONS, errors.UNIMPLEMENTED):
            raise error
        return error.code == errors.DOWNGRADE_IN_PROGRESS

    def _why_incomplete(self, minor: Minor) -> str:
        """Returns why the downgrade to `minor` is not complete; empty if it is. Raises EtcdError."""
        # A downgrade is complete when another could be enabled.
        error = self._validate_next_downgrade(minor)
        if error is None:
            return ""
        if error.code == errors.UNIMPLEMENTED:
            return ""  # etcd before 3.5 has no downgrade API
        if error.code not in (*_INCOMPLETE_REASONS, *errors.UNCERTAIN):
            raise error
        return _INCOMPLETE_REASONS.get(error.code, error.message)

    def _validate_next_downgrade(self, minor: Minor) -> EtcdError | None:
        """Validates a downgrade to the version before `minor`, a linearizable request. Returns the error, if any."""
        try:
            self._voter().downgrade_validate(format_minor((minor[0], minor[1] - 1)))
        except EtcdError as error:
            return error
        return None

    def _request(self, step: Step, request: t.Callable[[], None]) -> None:
        """Sends a request, and records `step` as done if etcd acknowledges it. Pauses after a retryable error."""
        self._has_requested = True
        try:
            request()
        except EtcdError as error:
            self._pause_or_raise(error)
            return
        if step not in self._done:
            self._done.append(step)

    def _record_if_requested(self, step: Step) -> None:
        """Records a step whose effect was observed as done, if this run sent its request but got no acknowledgment."""
        if self._has_requested and not self._done:
            self._done.append(step)

    def _pause_or_raise(self, error: EtcdError) -> None:
        """Pauses before a retry if the error is due to a concurrent change or a lost response.

        Raises the error if it has any other cause, or if MAX_ATTEMPTS requests have failed.
        """
        conflicts = (errors.DOWNGRADE_IN_PROGRESS, errors.NO_DOWNGRADE)
        self._failures += 1
        if error.code not in (*errors.UNCERTAIN, *conflicts) or self._failures >= MAX_ATTEMPTS:
            raise error
        self._pool.record_result(error.endpoint, error)
        self._clock.sleep(RETRY_DELAY_SECONDS)

    # -- observation ---------------------------------------------------------------------------------------------------

    def _observe_until(self, precondition: t.Callable[[Cluster], Refusal | None]) -> Cluster:
        """Observes the cluster until `precondition` returns no refusal. Raises Refused, EtcdError."""
        while True:
            cluster = observe_with_retry(lambda: observe(self._pool), self._waiter, self._latest)
            self._latest = cluster
            self._before = self._before or cluster
            refusal = precondition(cluster)
            if refusal is None:
                return cluster
            self._waiter.wait_out(refusal, cluster)

    def _voter(self) -> Endpoint:
        """Returns the endpoint of the leader or another voting member. With quorum, at least one responds."""
        return t.cast("Endpoint", self._pool.voter_endpoint(t.cast(Cluster, self._latest)))

    def _outcome(self, after: Cluster, steps: tuple[Step, ...] = ()) -> Outcome:
        """Returns the result of the run. In check mode, `steps` are those that it would have taken."""
        return Outcome(
            self._before or after, after, steps or tuple(self._done), tuple(self._done), tuple(self._waiter.waits)
        )


_INCOMPLETE_REASONS: t.Mapping[str, str] = {
    errors.DOWNGRADE_IN_PROGRESS: "it is still in progress",
    errors.BAD_DOWNGRADE_TARGET: "the cluster version differs from the target",
}
