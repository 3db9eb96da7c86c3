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
from ..._core.deploy.authentication import Authentication, AuthenticationPlan, plan_authentication, plan_password_reset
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
    return _EnableAuthentication(pool, accept, wait_timeout, clock).run(check_mode)


def reset_root_password(
    pool: EndpointPool, password: str, cluster_id: str, wait_timeout: float, check_mode: bool
) -> Outcome[Authentication, AuthenticationPlan]:
    """Sets root's password without knowing the old one, if the cluster has the ID `cluster_id`.

    The connection has root's certificate instead of a login. Raises Refused, EtcdError, ApplyFailed.
    """
    return _ResetRootPassword(pool, password, cluster_id, wait_timeout).run(check_mode)


class _EnableAuthentication(AuthChange[Authentication, AuthenticationPlan]):
    """The change that gives the user root its password and role, and enables authentication."""

    def __init__(self, pool: EndpointPool, accept: t.Container[str], wait_timeout: float, clock: Clock) -> None:
        super().__init__(pool, "enable authentication", wait_timeout, clock)
        self._accept = accept

    def _read_state(self, endpoint: Endpoint) -> Authentication:
        """Reads whether authentication is enabled, the users and roles, and whether root has the desired password."""
        is_enabled = endpoint.requires_users()
        users = endpoint.user_list()
        root_roles = endpoint.user_roles(authentication.ROOT) if authentication.ROOT in users else ()
        revision = max((status.revision for status in self._statuses), default=authentication.FIRST_REVISION)
        connection = self._pool.connection
        # Without a previous password, the login has verified the desired one.
        has_other_password = bool(connection.previous_password) and _rejects_root_password(
            endpoint, connection.password or ""
        )
        return Authentication(is_enabled, users, endpoint.role_list(), root_roles, revision, has_other_password)

    def _plan(self, state: Authentication) -> AuthenticationPlan | Refusal:
        return plan_authentication(state, self._pool.connection.password or "", self._accept)

    def _expected_state(self, state: Authentication) -> Authentication:
        return authentication.state_after_enabling(state)

    def _send(self, endpoint: Endpoint, step: str) -> None:
        _REQUESTS[step](endpoint, self._pool.connection.password or "")


class _ResetRootPassword(AuthChange[Authentication, AuthenticationPlan]):
    def __init__(self, pool: EndpointPool, password: str, cluster_id: str, wait_timeout: float) -> None:
        super().__init__(pool, "reset the root password", wait_timeout, time)
        self._password = password
        self._cluster_id = cluster_id

    def _read_state(self, endpoint: Endpoint) -> Authentication:
        return Authentication(
            endpoint.requires_users(),
            endpoint.user_list(),
            has_other_password=_rejects_root_password(endpoint, self._password),
        )

    def _plan(self, state: Authentication) -> AuthenticationPlan | Refusal:
        return plan_password_reset(state, hex_id(self._statuses[0].cluster_id), self._cluster_id)

    def _expected_state(self, state: Authentication) -> Authentication:
        return replace(state, has_other_password=False)

    def _send(self, endpoint: Endpoint, step: str) -> None:
        _REQUESTS[step](endpoint, self._password)


def _rejects_root_password(endpoint: Endpoint, password: str) -> bool:
    """Returns whether authentication is enabled and root has another password. Raises EtcdError if root has none."""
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
