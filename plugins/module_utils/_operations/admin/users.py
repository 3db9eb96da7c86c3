# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Creates, changes or deletes a user."""

from __future__ import annotations

import time
import typing as t

from ..._client import errors
from ..._client.errors import EtcdError
from ..._client.responses import major_and_minor
from ..._core.access import users
from ..._core.access.plan import AccessPlan, AccessStep
from ..._core.access.users import User, UserGoal
from ..._formats.bounded import read_bytes
from ..._formats.pki.x509 import InvalidCertificate, read_certificates
from .auth_store import AuthChange, Outcome

if t.TYPE_CHECKING:
    from ..._client.endpoint import Connection, Endpoint
    from ..._core.refusals.refusal import Refusal
    from ..cluster.endpoint_pool import EndpointPool


def ensure_user(pool: EndpointPool, goal: UserGoal, wait_timeout: float, check_mode: bool) -> Outcome[User, AccessPlan]:
    """Creates, changes or deletes an etcd user to match `goal`. Raises Refused, EtcdError, ApplyFailed."""
    return _UserChange(pool, goal, wait_timeout).run(check_mode)


class _UserChange(AuthChange[User, AccessPlan]):
    def __init__(self, pool: EndpointPool, goal: UserGoal, wait_timeout: float) -> None:
        super().__init__(pool, f"change the user {goal.name}", wait_timeout, time)
        self._goal = goal
        self._has_sent_password = False

    def _replan(self) -> tuple[User, AccessPlan, Endpoint]:
        """Reads the user and plans its change. If the login fails, tries again with the user's new password."""
        try:
            return super()._replan()
        except EtcdError as error:
            # An earlier run, or a request whose response was lost, may have changed the login password.
            if error.code != errors.AUTH_FAILED or not self._switch_login():
                raise
        return super()._replan()

    def _switch_login(self) -> bool:
        """Switches the connection to the desired password if it logs in as the managed user.

        Returns whether the connection's password has changed.
        """
        connection = self._pool.connection
        password = self._goal.password
        if connection.username != self._goal.name or password is None or password == connection.password:
            return False
        self._pool.use_password(password)
        return True

    def _read_state(self, endpoint: Endpoint) -> User:
        name = self._goal.name
        exists = name in endpoint.user_list()
        is_enabled = endpoint.requires_users()
        granted_roles: tuple[str, ...] = ()
        password_state = users.UNKNOWN
        if exists:
            granted_roles = endpoint.user_roles(name)
            password_state = self._compare_password(endpoint, is_enabled)
        defined_roles = endpoint.role_list() if self._goal.roles else ()
        return User(
            exists,
            roles=granted_roles,
            password=password_state,
            defined_roles=defined_roles,
            is_auth_enabled=is_enabled,
            is_in_use=is_enabled and name in _login_names(self._pool.connection),
            supports_no_password=all(major_and_minor(status.version) != (3, 3) for status in self._statuses),
        )

    def _compare_password(self, endpoint: Endpoint, is_auth_enabled: bool) -> str:
        """Returns how the user's password compares with the desired one: MATCHES, DIFFERS, NONE or UNKNOWN.

        The comparison is a login, so it needs authentication to be enabled.
        """
        if not self._goal.manages_password:
            return users.UNKNOWN
        check = None
        if is_auth_enabled:
            check = endpoint.check_password(self._goal.name, self._goal.password or "")
        if check is None or not check.is_enabled:
            return users.MATCHES if self._has_sent_password else users.UNKNOWN
        if check.is_passwordless:
            return users.NONE
        if check.matches and not self._goal.no_password:
            return users.MATCHES
        return users.DIFFERS

    def _plan(self, state: User) -> AccessPlan | Refusal:
        return users.plan_user(state, self._goal, self._check_mode)

    def _expected_state(self, state: User) -> User:
        return users.expected_user(state, self._goal)

    def _send(self, endpoint: Endpoint, step: AccessStep) -> None:
        name = self._goal.name
        password = self._goal.password
        if step.action == users.GRANT_ROLE:
            endpoint.user_grant_role(name, step.role)
        elif step.action == users.REVOKE_ROLE:
            endpoint.user_revoke_role(name, step.role)
        elif step.action == users.DELETE_USER:
            endpoint.user_delete(name)
        elif step.action == users.ADD_USER:
            endpoint.user_add(name, password)
            self._has_sent_password = password is not None
        else:
            endpoint.user_change_password(name, t.cast(str, password))
            self._has_sent_password = True
            self._switch_login()


def _login_names(connection: Connection) -> tuple[str, ...]:
    """Returns the etcd users as which a connection may authenticate.

    That is its user name, or else all common names in its client certificate file, whose chain may be in any order.
    """
    if connection.username or not connection.client_cert:
        return (connection.username or "",)
    try:
        return tuple(certificate.common_name for certificate in read_certificates(read_bytes(connection.client_cert)))
    except (OSError, InvalidCertificate) as error:
        raise EtcdError(
            errors.TLS_ERROR, f"cannot read the user name from {connection.client_cert}: {error}", sent=False
        ) from error
