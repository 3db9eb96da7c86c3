# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Applies a membership goal: observe, plan, execute one step, and repeat until no step remains.

Check mode exits the same loop just before the first step, so it has the rules of a real run. If a run is killed at
any point, the next run finishes the change.

Most tasks change nothing, and each import slows down every task. What they do not need is imported where it is used.
"""

from __future__ import annotations

import time
import typing as t
from dataclasses import replace

from ..._client import errors
from ..._client.errors import EtcdError
from ..._core.member.decision import members_with_possible_records, needs_verification, plan, target_of
from ..._core.member.identity import Identity
from ..._core.member.plan import ABSENT, PRESENT, Goal, Plan
from ..._core.refusals import refusal as codes
from ..._core.refusals.advice import Text
from ..._core.refusals.preconditions import check_changeable
from ..._core.refusals.refusal import Refusal
from ..._core.state import steps
from ..._core.state.model import Cluster, Member
from ..._core.state.steps import Step
from ..cluster.endpoint_pool import EndpointPool
from ..cluster.exceptions import ApplyFailed, Refused, Wait
from ..cluster.observe import observe
from ..cluster.waiting import ELECTION_WAIT_SECONDS, UNKNOWN_CLUSTER, Clock, Waiter
from .registry import Registry

if t.TYPE_CHECKING:
    from ..._core.state.hosts import Host
    from .executor import Executor


class Outcome(t.NamedTuple):
    """The result of applying a goal."""

    before: Cluster
    after: Cluster
    plan: Plan
    done: tuple[Step, ...]
    waits: tuple[Wait, ...]
    warnings: tuple[Text, ...]
    target: Member | None
    host: Host | None = None


def apply(
    pool: EndpointPool,
    goal: Goal,
    *,
    wait_timeout: float,
    stall_timeout: float,
    check_mode: bool,
    clock: Clock = time,
    inspect_host: t.Callable[[], Host] | None = None,
) -> Outcome:
    """Converges the cluster to the goal. Timeouts are in seconds. Raises ApplyFailed.

    `inspect_host` returns the current state of the member's host, if the task runs there.
    """
    waiter = Waiter(clock, wait_timeout=wait_timeout, stall_timeout=stall_timeout)
    return _Loop(pool, goal, waiter, clock, inspect_host, check_mode=check_mode).run()


class _Progress:
    """The progress of a run. `plan` and `before` date from before the first step."""

    def __init__(self) -> None:
        self.before: Cluster | None = None
        self.plan: Plan | None = None
        self.latest: Cluster | None = None
        self.done: list[Step] = []
        self.warnings: dict[Text, None] = {}

    def record_plan(self, cluster: Cluster, new_plan: Plan) -> None:
        """Collects the plan's warnings, and keeps the plan and the cluster if no step is done yet."""
        if new_plan.steps or not self.done:
            self.warnings.update(dict.fromkeys(new_plan.warnings))
        if self.plan is None or not self.done:
            self.before = cluster
            self.plan = new_plan

    @property
    def is_complete(self) -> bool:
        return self.plan is not None and set(self.plan.steps) <= set(self.done)


class _Loop:
    """One run of `apply`."""

    def __init__(
        self,
        pool: EndpointPool,
        goal: Goal,
        waiter: Waiter,
        clock: Clock,
        inspect_host: t.Callable[[], Host] | None,
        *,
        check_mode: bool,
    ) -> None:
        self._pool = pool
        self._goal = goal
        self._waiter = waiter
        self._check_mode = check_mode
        self._clock = clock
        self._inspect_host = inspect_host
        self._registry = Registry(pool)
        self._progress = _Progress()
        self._executor: Executor | None = None

    def run(self) -> Outcome:
        """Runs the loop and releases the lock. Raises ApplyFailed, with the steps that were done before the failure."""
        progress = self._progress
        try:
            outcome = self._run()
            self._update_records(outcome)
            return outcome
        except (Refused, EtcdError) as cause:
            error = cause
            if self._executor is not None:
                error = self._executor.final_error(cause)
                # Without a change, even an unconfirmed one, the announced addition has not happened.
                if error is cause and not progress.done and progress.latest is not None:
                    self._registry.prune(progress.latest)
            raise ApplyFailed(error, tuple(progress.done), tuple(self._waiter.waits), progress.latest) from cause
        finally:
            self._release_lock()

    def _run(self) -> Outcome:
        """Observes, plans and executes one step at a time, until the goal is reached or a refusal is final."""
        while True:
            cluster = self._observe()
            self._pin_target(cluster)
            verdict = plan(cluster, self._goal)
            if isinstance(verdict, Refusal):
                if verdict.code == codes.NO_QUORUM and self._quorum_loss_accepted():
                    return self._outcome(cluster)
                try:
                    self._wait_out(verdict, cluster)
                except Refused as refused:
                    raise Refused(self._explained(refused.refusal, cluster)) from refused
                continue
            cluster = verdict.assumed or cluster
            self._progress.record_plan(cluster, verdict)
            if not verdict.steps or self._check_mode:
                return self._outcome(cluster)
            executor = self._get_executor()
            if executor.ensure_lock(cluster):
                self._execute(executor, verdict.steps[0], cluster)

    def _update_records(self, outcome: Outcome) -> None:
        """Completes the record of a registration, and deletes those of the joins that have ended."""
        if self._check_mode:
            return
        if self._goal.state == PRESENT and outcome.target is not None:
            self._registry.confirm(outcome.after, outcome.target, self._goal.identity.name)
        self._registry.prune(outcome.after)

    def _explained(self, refusal: Refusal, cluster: Cluster) -> Refusal:
        """Returns a final refusal with its most likely cause, and records the cluster that shows it."""
        from .explanation import explain  # pylint: disable=import-outside-toplevel

        explanation = explain(self._pool, cluster, self._goal, refusal, check_mode=self._check_mode)
        self._progress.latest = explanation.cluster
        return explanation.refusal

    def _pin_target(self, cluster: Cluster) -> None:
        """Pins a removal to the member ID that was first observed.

        While this run waits, another may replace the member with one that has the same name and address.
        """
        if self._goal.state != ABSENT:
            return
        target = target_of(cluster, self._goal)
        if target is not None:
            self._goal = replace(self._goal, identity=Identity(member_ids=(target.member_id,)))

    def _quorum_loss_accepted(self) -> bool:
        """Returns whether the plan is complete and the user accepted losing quorum until the new member starts."""
        return codes.WOULD_LOSE_QUORUM in self._goal.accept and self._progress.is_complete

    # -- observation ---------------------------------------------------------------------------------------------------

    def _observe(self) -> Cluster:
        """Renews the lock and observes the cluster. Records a step that took effect without a response."""
        if self._executor is not None and self._progress.latest is not None:
            self._executor.renew_lock(self._progress.latest)
        cluster = self._observe_with_retry()
        cluster = self._registry.read(cluster, members_with_possible_records(cluster, self._goal))
        cluster = self._with_verification(cluster)
        if self._inspect_host is not None:
            # After the cluster, so that a member that is listed as started has already written its data.
            self._goal = replace(self._goal, host=self._inspect_host())
        self._progress.latest = cluster
        if self._executor is not None:
            applied_step = self._executor.find_applied(cluster)
            if applied_step is not None:
                self._record_done(applied_step)
        return cluster

    def _observe_with_retry(self) -> Cluster:
        """Observes the cluster. Allows time for an election if it stops responding or login is impossible."""
        renew_lock = self._executor.renew_lock if self._executor else None
        while True:
            try:
                return observe(self._pool, on_wait=renew_lock)
            except Refused as refused:
                self._wait_for_login(refused)
            except EtcdError as error:
                latest = self._progress.latest
                if latest is None or error.code not in errors.UNCERTAIN:
                    raise
                from ..._core.refusals.server import stopped_responding  # pylint: disable=import-outside-toplevel

                unreachable = stopped_responding(latest, error.message, error.next_step)
                try:
                    self._waiter.wait_out(unreachable, latest, limit=ELECTION_WAIT_SECONDS)
                except Refused:
                    raise error from None

    def _wait_for_login(self, refused: Refused) -> None:
        """Waits before the next attempt to log in. Raises Refused if waiting cannot help any more."""
        try:
            self._waiter.wait_out(refused.refusal, self._progress.latest or UNKNOWN_CLUSTER)
        except Refused as final:
            from ..cluster.disks import explain_login_refusal  # pylint: disable=import-outside-toplevel

            explained = explain_login_refusal(self._pool, Refused(final.refusal, refused.healths))
            raise Refused(explained.refusal) from final

    def _with_verification(self, cluster: Cluster) -> Cluster:
        """Adds peer URL probes and learner liveness if the goal depends on them."""
        if not needs_verification(cluster, self._goal):
            return cluster
        from .verification import with_verification  # pylint: disable=import-outside-toplevel

        return with_verification(self._pool, cluster, self._goal, target_of(cluster, self._goal), self._check_mode)

    # -- execution -----------------------------------------------------------------------------------------------------

    def _get_executor(self) -> Executor:
        from .executor import Executor  # pylint: disable=import-outside-toplevel

        if self._executor is None:
            self._executor = Executor(self._pool, self._waiter, self._clock, self._observe_with_retry, self._wait_out)
        return self._executor

    def _execute(self, executor: Executor, step: Step, cluster: Cluster) -> None:
        """Sends the step and, if etcd acknowledges it, waits until the members have applied it."""
        if step.action in (steps.ADD_LEARNER, steps.ADD_VOTER):
            self._registry.announce(cluster, step)
        if not executor.request(step, cluster):
            return
        self._record_done(step)
        self._waiter.record_progress()
        warning = executor.wait_for_propagation(step, cluster)
        if warning:
            self._progress.warnings[warning] = None

    def _release_lock(self) -> None:
        """Releases the lock. This write also makes etcd persist that a removal is committed.

        Without a further write, the last remaining member cannot recover from a crash (etcd 3.6.16
        server/storage/wal/wal.go Save: the commit index is not synced without a new entry).
        """
        if self._executor is not None and self._progress.latest is not None:
            self._executor.release_lock(self._progress.latest)

    def _record_done(self, step: Step) -> None:
        self._progress.done.append(step)
        if step.action == steps.REMOVE:
            self._pool.forget(step.member_id)

    def _wait_out(self, refusal: Refusal, cluster: Cluster, limit: float | None = None) -> None:
        """Waits before the next observation. Raises Refused if the refusal is final or has lasted too long."""
        target = target_of(cluster, self._goal)
        if refusal.code != codes.CLUSTER_UNSETTLED:
            self._release_lock()
        learner_id = 0
        if target is not None and target.is_learner:
            learner_id = target.member_id
        self._waiter.wait_out(refusal, cluster, learner_id, limit)
        if cluster.status_errors and not self._check_mode and check_changeable(cluster) is None:
            from ..cluster.liveness import advance_log  # pylint: disable=import-outside-toplevel

            advance_log(self._pool.voter_endpoint(cluster))

    # -- reporting -----------------------------------------------------------------------------------------------------

    def _outcome(self, cluster: Cluster) -> Outcome:
        """Returns the result of the run. In check mode, the cluster after the change is a prediction."""
        progress = self._progress
        initial_plan = progress.plan or Plan()
        after = cluster
        if self._check_mode and initial_plan.steps:
            after = self._predict(cluster, initial_plan)
        return Outcome(
            before=progress.before or cluster,
            after=after,
            plan=initial_plan,
            done=tuple(progress.done),
            waits=tuple(self._waiter.waits),
            warnings=tuple(progress.warnings),
            target=target_of(after, self._goal),
            host=self._goal.host,
        )

    @staticmethod
    def _predict(cluster: Cluster, initial_plan: Plan) -> Cluster:
        from ..._core.state.projection import project_all  # pylint: disable=import-outside-toplevel

        return project_all(cluster, initial_plan.steps)
