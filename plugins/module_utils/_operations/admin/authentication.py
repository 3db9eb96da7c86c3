# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# Note that this module util is **PRIVATE** to the collection. It can have breaking changes at any time.
# Do not use this from other collections or standalone plugins/modules!
"""Enables authentication: observe, plan, execute the steps, and verify.

If a run is killed between steps, the next run finishes. Concurrent runs converge, because a run replans after a
conflict.
"""

from __future__ import annotations

import time
import typing as t
from dataclasses import dataclass

from ..._client import errors
from ..._client.errors import EtcdError
from ..._core.deploy import authentication
from ..._core.deploy.authentication import Authentication, AuthenticationPlan, plan_authentication
from ..._core.refusals.preconditions import check_changeable
from ..._core.refusals.refusal import Refusal
from ..._core.state.model import Cluster
from ..._core.state.steps import Step
from ..cluster.endpoint_pool import EndpointPool
from ..cluster.exceptions import ApplyFailed, Refused
from ..cluster.observe import observe
from ..cluster.waiting import UNKNOWN_CLUSTER, Clock, Waiter

if t.TYPE_CHECKING:
    from ..._client.endpoint import Endpoint

# After a concurrent change or a lost response, the state must be read again.
_RETRYABLE = errors.UNCERTAIN | {
    errors.USER_EXISTS,
    errors.ROLE_EXISTS,
    errors.ROLE_NOT_FOUND,
    errors.AUTH_REQUIRED,
}
MAX_ATTEMPTS = 3
RETRY_DELAY_SECONDS = 0.2


@dataclass(frozen=True)
class AuthenticationResult:
    """The authentication state before and after (predicted in check mode), and the plan."""

    before: Authentication
    after: Authentication
    plan: AuthenticationPlan


def enable_authentication(
    pool: EndpointPool, accept: t.Container[str], wait_timeout: float, check_mode: bool, clock: Clock = time
) -> AuthenticationResult:
    """Enables authentication, using the connection's password for root.

    Raises Refused or EtcdError if no step was completed, and ApplyFailed otherwise.
    """
    return _Run(pool, accept, Waiter(clock, wait_timeout, wait_timeout), clock).run(check_mode)


class _Run:
    def __init__(self, pool: EndpointPool, accept: t.Container[str], waiter: Waiter, clock: Clock) -> None:
        self._pool = pool
        self._accept = accept
        self._waiter = waiter
        self._clock = clock
        self._done: list[Step] = []
        self._cluster: Cluster | None = None

    def run(self, check_mode: bool) -> AuthenticationResult:
        try:
            return self._run(check_mode)
        except (Refused, EtcdError) as cause:
            if not self._done:
                raise
            raise ApplyFailed(cause, tuple(self._done), tuple(self._waiter.waits), self._cluster) from cause

    def _run(self, check_mode: bool) -> AuthenticationResult:
        before, plan, endpoint = self._plan()
        if check_mode or not plan.steps:
            return AuthenticationResult(before, authentication.enabled(before), plan)
        first = plan
        for attempt in range(1, MAX_ATTEMPTS + 1):
            try:
                self._execute(endpoint, plan)
            except EtcdError as error:
                if error.code not in _RETRYABLE or attempt == MAX_ATTEMPTS:
                    raise
                self._clock.sleep(RETRY_DELAY_SECONDS * attempt)
            after, plan, endpoint = self._plan()
            if not plan.steps:
                return AuthenticationResult(before, after, first)
        raise EtcdError(
            errors.SERVER_ERROR,
            f"tried {MAX_ATTEMPTS} times to enable authentication, but these steps remain: {', '.join(plan.steps)}",
            next_step="Check whether another run or an administrator is changing users and roles, then retry.",
        )

    def _plan(self) -> tuple[Authentication, AuthenticationPlan, Endpoint]:
        """The current state, the plan and the endpoint to send it to. Raises Refused, EtcdError."""
        endpoint = self._voter()
        state = _read_state(endpoint, self._revision())
        verdict = plan_authentication(state, self._accept)
        if isinstance(verdict, Refusal):
            raise Refused(verdict)
        return state, verdict, endpoint

    def _voter(self) -> Endpoint:
        while True:
            try:
                self._cluster = cluster = observe(self._pool)
            except Refused as refused:
                self._waiter.wait_out(refused.refusal, self._cluster or UNKNOWN_CLUSTER)
                continue
            refusal = check_changeable(cluster)
            if refusal is None:
                return t.cast("Endpoint", self._pool.voter_of(cluster))  # with quorum, a voting member responds
            self._waiter.wait_out(refusal, cluster)

    def _revision(self) -> int:
        statuses = self._cluster.statuses if self._cluster else ()
        return max((status.revision for status in statuses), default=authentication.FIRST_REVISION)

    def _execute(self, endpoint: Endpoint, plan: AuthenticationPlan) -> None:
        password = self._pool.connection.password or ""
        for step in plan.steps:
            _REQUESTS[step](endpoint, password)
            self._done.append(Step(step))


def _read_state(endpoint: Endpoint, revision: int) -> Authentication:
    is_enabled = endpoint.requires_users()
    users = endpoint.user_list()
    root_roles = endpoint.user_roles(authentication.ROOT) if authentication.ROOT in users else ()
    return Authentication(is_enabled, users, endpoint.role_list(), root_roles, revision)


_REQUESTS: t.Mapping[str, t.Callable[[Endpoint, str], None]] = {
    authentication.MARK_UNFINISHED: lambda endpoint, _password: endpoint.role_add(authentication.UNFINISHED_ROLE),
    authentication.ADD_ROOT: lambda endpoint, password: endpoint.user_add(authentication.ROOT, password),
    authentication.SET_ROOT_PASSWORD: lambda endpoint, password: endpoint.user_change_password(
        authentication.ROOT, password
    ),
    authentication.GRANT_ROLE_ROOT: lambda endpoint, _password: endpoint.user_grant_role(
        authentication.ROOT, authentication.ROOT
    ),
    authentication.ENABLE: lambda endpoint, _password: endpoint.auth_enable(),
    authentication.UNMARK: lambda endpoint, _password: endpoint.role_delete(authentication.UNFINISHED_ROLE),
}
