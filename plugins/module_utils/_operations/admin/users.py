# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Creates, changes or deletes a user."""

from __future__ import annotations

import time
import typing as t

from ..._client import errors
from ..._client.errors import EtcdError
from ..._client.responses import release
from ..._core.access import users
from ..._core.access.plan import AccessPlan, AccessStep
from ..._core.access.users import User, UserGoal
from ..._formats.pki.x509 import InvalidCertificate, read_certificates
from .auth_store import AuthChange, Outcome

if t.TYPE_CHECKING:
    from ..._client.endpoint import Connection, Endpoint
    from ..._core.refusals.refusal import Refusal
    from ..cluster.endpoint_pool import EndpointPool
    from ..cluster.waiting import Clock


def ensure_user(
    pool: EndpointPool, goal: UserGoal, wait_timeout: float, check_mode: bool, clock: Clock = time
) -> Outcome[User, AccessPlan]:
    """Raises Refused, EtcdError, ApplyFailed."""
    return _UserChange(pool, goal, wait_timeout, clock).run(check_mode)


class _UserChange(AuthChange[User, AccessPlan]):
    def __init__(self, pool: EndpointPool, goal: UserGoal, wait_timeout: float, clock: Clock) -> None:
        super().__init__(pool, f"change the user {goal.name}", wait_timeout, clock)
        self._goal = goal
        self._has_sent_password = False

    def _replan(self) -> tuple[User, AccessPlan, Endpoint]:
        """An earlier run, or a request whose response was lost, may have changed the login password."""
        try:
            return super()._replan()
        except EtcdError as error:
            if error.code != errors.AUTH_FAILED or not self._switch_login():
                raise
        return super()._replan()

    def _switch_login(self) -> bool:
        """Uses the goal's password from now on, if the goal is about the login user. Returns whether that is new."""
        connection, password = self._pool.connection, self._goal.password
        if connection.username != self._goal.name or password is None or password == connection.password:
            return False
        self._pool.use_password(password)
        return True

    def _read(self, endpoint: Endpoint) -> User:
        name = self._goal.name
        exists = name in endpoint.user_list()
        is_enabled = endpoint.requires_users()
        return User(
            exists,
            roles=endpoint.user_roles(name) if exists else (),
            password=self._compare_password(endpoint, is_enabled) if exists else users.UNKNOWN,
            defined_roles=endpoint.role_list() if self._goal.roles else (),
            is_auth_enabled=is_enabled,
            is_in_use=is_enabled and name in _accounts(self._pool.connection),
            supports_no_password=all(release(status.version) != (3, 3) for status in self._statuses),
        )

    def _compare_password(self, endpoint: Endpoint, is_enabled: bool) -> str:
        if not self._goal.manages_password:
            return users.UNKNOWN
        check = endpoint.check_password(self._goal.name, self._goal.password or "") if is_enabled else None
        if check is None or not check.is_enabled:
            return users.MATCHES if self._has_sent_password else users.UNKNOWN
        if check.is_passwordless:
            return users.NONE
        return users.MATCHES if check.matches and not self._goal.no_password else users.DIFFERS

    def _plan(self, state: User) -> AccessPlan | Refusal:
        return users.plan_user(state, self._goal, self._check_mode)

    def _expected(self, state: User) -> User:
        return users.expected_user(state, self._goal)

    def _send(self, endpoint: Endpoint, step: AccessStep) -> None:
        name, password = self._goal.name, self._goal.password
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


def _accounts(connection: Connection) -> tuple[str, ...]:
    """The user name, or else the common names in the client certificate file, whose chain may be in any order."""
    if connection.username or not connection.client_cert:
        return (connection.username or "",)
    try:
        with open(connection.client_cert, "rb") as file:
            return tuple(certificate.common_name for certificate in read_certificates(file.read()))
    except (OSError, InvalidCertificate) as error:
        raise EtcdError(
            errors.TLS_ERROR, f"cannot read the user name from {connection.client_cert}: {error}", sent=False
        ) from error
