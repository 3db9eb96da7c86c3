# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The loop that changes etcd's users, roles and authentication state: observe, plan, send the steps, and verify.

If a run is killed between steps, the next run finishes. Concurrent runs converge, because a run replans after a
conflict.
"""

from __future__ import annotations

import abc
import typing as t
from dataclasses import dataclass

from ..._client import errors
from ..._client.errors import EtcdError
from ..._core.refusals.refusal import Refusal
from ..._core.state.model import Cluster, Status
from ..._core.state.steps import Step
from ..cluster.changeable import observe_changeable
from ..cluster.endpoint_pool import EndpointPool
from ..cluster.exceptions import ApplyFailed, Refused
from ..cluster.waiting import Clock, Waiter

if t.TYPE_CHECKING:
    from ..._client.endpoint import Endpoint

# After a concurrent change or a lost response, the state must be read again. AUTH_FAILED also means a deleted user.
_RETRYABLE = errors.UNCERTAIN | {
    errors.USER_EXISTS,
    errors.ROLE_EXISTS,
    errors.ROLE_NOT_FOUND,
    errors.NOT_GRANTED,
    errors.AUTH_REQUIRED,
    errors.AUTH_FAILED,
    errors.INVALID_TOKEN,
}
MAX_ATTEMPTS = 3
RETRY_DELAY_SECONDS = 0.2


class HasSteps(t.Protocol):
    """A plan for a change of users, roles or authentication. `str(step)` gives the action of each step."""

    @property
    def steps(self) -> t.Sequence[t.Any]: ...


State = t.TypeVar("State")
Plan = t.TypeVar("Plan", bound=HasSteps)


@dataclass(frozen=True)
class Outcome(t.Generic[State, Plan]):
    """The result of a change of users, roles or authentication: the old state, the new state and the first plan."""

    before: State
    after: State
    plan: Plan


class AuthChange(abc.ABC, t.Generic[State, Plan]):
    """The base class for a change of etcd's users, roles or authentication state.

    `purpose` names the change in error messages, where it follows `tried to`.
    """

    def __init__(self, pool: EndpointPool, purpose: str, wait_timeout: float, clock: Clock) -> None:
        self._pool = pool
        self._purpose = purpose
        self._waiter = Waiter(clock, wait_timeout, wait_timeout)
        self._clock = clock
        self._done: list[Step] = []
        self._cluster: Cluster | None = None
        self._check_mode = False

    @property
    def _statuses(self) -> tuple[Status, ...]:
        return self._cluster.statuses if self._cluster else ()

    @abc.abstractmethod
    def _read_state(self, endpoint: Endpoint) -> State:
        """Reads the current state of the user, role or authentication from etcd."""

    @abc.abstractmethod
    def _plan(self, state: State) -> Plan | Refusal:
        """Returns the steps that lead from `state` to the desired state, or a refusal."""

    @abc.abstractmethod
    def _expected_state(self, state: State) -> State:
        """Returns what `state` becomes once all planned steps have succeeded."""

    @abc.abstractmethod
    def _send(self, endpoint: Endpoint, step: t.Any) -> None:
        """Sends the etcd request for one step of the plan."""

    def run(self, check_mode: bool) -> Outcome[State, Plan]:
        """Applies the change, or only plans it in check mode, and returns the outcome.

        A failure raises Refused or EtcdError if no step was completed, and ApplyFailed otherwise.
        """
        self._check_mode = check_mode
        try:
            return self._converge()
        except (Refused, EtcdError) as cause:
            if not self._done:
                raise
            raise ApplyFailed(cause, tuple(self._done), tuple(self._waiter.waits), self._cluster) from cause

    def _converge(self) -> Outcome[State, Plan]:
        """Sends the planned steps and plans again until none remains, at most MAX_ATTEMPTS times."""
        before, plan, endpoint = self._replan()
        outcome = Outcome(before, self._expected_state(before), plan)
        if self._check_mode or not plan.steps:
            return outcome
        for attempt in range(1, MAX_ATTEMPTS + 1):
            failure = None
            try:
                for step in plan.steps:
                    self._send(endpoint, step)
                    self._done.append(Step(str(step)))
            except EtcdError as error:
                if error.code not in _RETRYABLE:
                    raise
                failure = error
                self._clock.sleep(RETRY_DELAY_SECONDS * attempt)
            _state, plan, endpoint = self._replan()
            if not plan.steps:
                return outcome
        raise failure or EtcdError(
            errors.SERVER_ERROR,
            f"tried {MAX_ATTEMPTS} times to {self._purpose}, but these steps remain: {', '.join(map(str, plan.steps))}",
            next_step="Check whether another run or an administrator is changing users and roles, then retry.",
        )

    def _replan(self) -> tuple[State, Plan, Endpoint]:
        """Returns the current state, the plan and the endpoint to send it to. Raises Refused, EtcdError."""
        cluster = observe_changeable(self._pool, self._waiter, self._remember_cluster)
        endpoint = t.cast("Endpoint", self._pool.voter_endpoint(cluster))  # with quorum, a voting member responds
        state = self._read_state(endpoint)
        verdict = self._plan(state)
        if isinstance(verdict, Refusal):
            raise Refused(verdict)
        return state, verdict, endpoint

    def _remember_cluster(self, cluster: Cluster) -> None:
        self._cluster = cluster
