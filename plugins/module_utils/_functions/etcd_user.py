# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""etcd_user: manages an etcd user, its password and its roles."""

from __future__ import annotations

import typing as t

from .._client.errors import AUTH_FAILED, EtcdError
from .._core.access.users import UserGoal, user_text
from .._core.deploy.authentication import MAX_PASSWORD_BYTES
from .._operations.admin.users import ensure_user
from .._operations.cluster.endpoint_pool import EndpointPool
from .access import AccessChange, plan_data
from .connection import connection_of
from .results import Failed

if t.TYPE_CHECKING:
    from .._core.records.connection import ConnectionOptions

_WHICH_PASSWORD = "The option password belongs to the connection; the password of the managed user is user_password"


class UserResult(AccessChange):
    """The result of etcd_user."""

    name: str
    roles: list[str]


def manage_user(
    *,
    connection: ConnectionOptions,
    name: str,
    state: str = "present",
    user_password: str | None = None,
    no_password: bool = False,
    update_password: str = "always",
    no_password_changes: bool = False,
    roles: t.Sequence[str] | None = None,
    append: bool = False,
    wait_timeout: float = 120.0,
    check_mode: bool = False,
) -> UserResult:
    """Creates, updates or deletes an etcd user. Raises Failed, ApplyFailed, Refused, EtcdError, InvalidEndpoint.

    user_password, roles: None keeps what the user has.
    """
    problem = _password_problem(connection, user_password, no_password)
    if problem:
        raise Failed(problem, changed=False, done=[])
    goal = UserGoal(
        name,
        is_present=state == "present",
        password=user_password,
        no_password=no_password,
        updates_password=update_password == "always" and not no_password_changes,
        roles=None if roles is None else tuple(roles),
        append=append,
    )
    with EndpointPool(connection_of(connection)) as pool:
        try:
            outcome = ensure_user(pool, goal, wait_timeout, check_mode)
        except EtcdError as error:
            if error.code == AUTH_FAILED and connection.get("password") and goal.password is None:
                error.next_step = f"Check username and password. {_WHICH_PASSWORD}."
            raise
    return {
        "name": name,
        "roles": list(outcome.after.roles),
        **plan_data(outcome.plan, user_text(name, outcome.before), user_text(name, outcome.after), check_mode),
    }


def _password_problem(connection: ConnectionOptions, password: str | None, no_password: bool) -> str:
    """Returns the first problem with the login's or the managed user's password, without quoting it; empty if none."""
    if connection.get("password") and connection.get("username") is None:
        return f"password is set without username. {_WHICH_PASSWORD}"
    if password is None:
        return ""
    if no_password:
        return "user_password and no_password: true are mutually exclusive: remove one"
    if not password:
        return "user_password is empty: set a password, or use no_password: true instead"
    if len(password.encode("utf-8", "replace")) > MAX_PASSWORD_BYTES:
        return f"user_password is longer than etcd's limit of {MAX_PASSWORD_BYTES} bytes: use a shorter one"
    return ""
