# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Enables authentication, and sets the root password."""

from __future__ import annotations

import time
import typing as t
from dataclasses import replace

from ..._client.errors import SERVER_ERROR, EtcdError
from ..._core.deploy import authentication
from ..._core.deploy.authentication import Authentication, AuthenticationPlan, plan_authentication, plan_reset
from ..._core.state.model import hex_id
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


def reset_root_password(
    pool: EndpointPool, password: str, cluster_id: str, wait_timeout: float, check_mode: bool
) -> Outcome[Authentication, AuthenticationPlan]:
    """The connection has root's certificate instead of a login. Raises Refused, EtcdError, ApplyFailed."""
    return _Reset(pool, password, cluster_id, wait_timeout).run(check_mode)


class _Enabling(AuthChange[Authentication, AuthenticationPlan]):
    def __init__(self, pool: EndpointPool, accept: t.Container[str], wait_timeout: float, clock: Clock) -> None:
        super().__init__(pool, "enable authentication", wait_timeout, clock)
        self._accept = accept

    def _read(self, endpoint: Endpoint) -> Authentication:
        is_enabled = endpoint.requires_users()
        users = endpoint.user_list()
        root_roles = endpoint.user_roles(authentication.ROOT) if authentication.ROOT in users else ()
        revision = max((status.revision for status in self._statuses), default=authentication.FIRST_REVISION)
        connection = self._pool.connection
        # Without a previous password, the login has verified the desired one.
        differs = bool(connection.previous_password) and _rejects(endpoint, connection.password or "")
        return Authentication(is_enabled, users, endpoint.role_list(), root_roles, revision, differs)

    def _plan(self, state: Authentication) -> AuthenticationPlan | Refusal:
        return plan_authentication(state, self._accept)

    def _expected(self, state: Authentication) -> Authentication:
        return authentication.enabled(state)

    def _send(self, endpoint: Endpoint, step: str) -> None:
        _REQUESTS[step](endpoint, self._pool.connection.password or "")


class _Reset(AuthChange[Authentication, AuthenticationPlan]):
    def __init__(self, pool: EndpointPool, password: str, cluster_id: str, wait_timeout: float) -> None:
        super().__init__(pool, "reset the root password", wait_timeout, time)
        self._password, self._cluster_id = password, cluster_id

    def _read(self, endpoint: Endpoint) -> Authentication:
        return Authentication(
            endpoint.requires_users(), endpoint.user_list(), has_other_password=_rejects(endpoint, self._password)
        )

    def _plan(self, state: Authentication) -> AuthenticationPlan | Refusal:
        return plan_reset(state, hex_id(self._statuses[0].cluster_id), self._cluster_id)

    def _expected(self, state: Authentication) -> Authentication:
        return replace(state, has_other_password=False)

    def _send(self, endpoint: Endpoint, step: str) -> None:
        _REQUESTS[step](endpoint, self._password)


def _rejects(endpoint: Endpoint, password: str) -> bool:
    check = endpoint.check_password(authentication.ROOT, password)
    if check.is_passwordless:
        raise EtcdError(
            SERVER_ERROR,
            "the user root was created with --no-password, so etcd cannot give it a password",
            next_step="With root's certificate, run etcdctl auth disable and etcdctl user delete root. Then run this "
            "again to enable authentication.",
        )
    return check.is_enabled and not check.matches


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
