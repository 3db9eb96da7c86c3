# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# Note that this module util is **PRIVATE** to the collection. It can have breaking changes at any time.
# Do not use this from other collections or standalone plugins/modules!
"""Enables authentication."""

from __future__ import annotations

import time
import typing as t

from ..._core.deploy import authentication
from ..._core.deploy.authentication import Authentication, AuthenticationPlan, plan_authentication
from .auth_store import AuthChange, Outcome

if t.TYPE_CHECKING:
    from ..._client.endpoint import Endpoint
    from ..._core.refusals.refusal import Refusal
    from ..cluster.endpoint_pool import EndpointPool
    from ..cluster.waiting import Clock


def enable_authentication(
    pool: EndpointPool, accept: t.Container[str], wait_timeout: float, check_mode: bool, clock: Clock = time
) -> Outcome[Authentication, AuthenticationPlan]:
    """Enables authentication, using the connection's password for root. Raises Refused, EtcdError, ApplyFailed."""
    return _Enabling(pool, accept, wait_timeout, clock).run(check_mode)


class _Enabling(AuthChange[Authentication, AuthenticationPlan]):
    def __init__(self, pool: EndpointPool, accept: t.Container[str], wait_timeout: float, clock: Clock) -> None:
        super().__init__(pool, "enable authentication", wait_timeout, clock)
        self._accept = accept

    def _read(self, endpoint: Endpoint) -> Authentication:
        is_enabled = endpoint.requires_users()
        users = endpoint.user_list()
        root_roles = endpoint.user_roles(authentication.ROOT) if authentication.ROOT in users else ()
        revision = max((status.revision for status in self._statuses), default=authentication.FIRST_REVISION)
        return Authentication(is_enabled, users, endpoint.role_list(), root_roles, revision)

    def _plan(self, state: Authentication) -> AuthenticationPlan | Refusal:
        return plan_authentication(state, self._accept)

    def _expected(self, state: Authentication) -> Authentication:
        return authentication.enabled(state)

    def _send(self, endpoint: Endpoint, step: str) -> None:
        _REQUESTS[step](endpoint, self._pool.connection.password or "")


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
