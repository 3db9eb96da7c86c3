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
from .access import ACCESS_OPTIONS, plan_data
from .connection import connection_of
from .etcd_module import KEEP_EMPTY
from .results import Result

_WHICH_PASSWORD = "The option password belongs to the connection; the password of the managed user is user_password"

ARGUMENTS: dict[str, dict[str, t.Any]] = {
    "name": {"type": "str", "required": True},
    "user_password": {"type": "str", "no_log": True, **KEEP_EMPTY},
    "no_password": {"type": "bool", "default": False, "no_log": False},
    "update_password": {"type": "str", "choices": ["always", "on_create"], "default": "always", "no_log": False},
    "no_password_changes": {"type": "bool", "default": False, "no_log": False},
    "roles": {"type": "list", "elements": "str"},
    **ACCESS_OPTIONS,
}


def option_problem(params: t.Mapping[str, t.Any]) -> str:
    """Returns the first problem with the options that the argument specification cannot express; empty if none."""
    password = params["user_password"]
    if params["password"] and params["username"] is None:
        return f"password is set without username. {_WHICH_PASSWORD}"
    if password is None:
        return ""
    if params["no_password"]:
        return "user_password and no_password: true are mutually exclusive: remove one"
    if not password:
        return "user_password is empty: set a password, or use no_password: true instead"
    if len(password.encode("utf-8", "replace")) > MAX_PASSWORD_BYTES:
        return f"user_password is longer than etcd's limit of {MAX_PASSWORD_BYTES} bytes: use a shorter one"
    return ""


def manage_user(params: t.Mapping[str, t.Any], check_mode: bool) -> Result:
    """Creates, updates or deletes an etcd user. Raises ApplyFailed, Refused, EtcdError, InvalidEndpoint."""
    name = params["name"]
    roles = None if params["roles"] is None else tuple(params["roles"])
    goal = UserGoal(
        name,
        is_present=params["state"] == "present",
        password=params["user_password"],
        no_password=params["no_password"],
        updates_password=params["update_password"] == "always" and not params["no_password_changes"],
        roles=roles,
        append=params["append"],
    )
    with EndpointPool(connection_of(params)) as pool:
        try:
            outcome = ensure_user(pool, goal, params["wait_timeout"], check_mode)
        except EtcdError as error:
            if error.code == AUTH_FAILED and params["password"] and goal.password is None:
                error.next_step = f"Check username and password. {_WHICH_PASSWORD}."
            raise
    return {
        "name": name,
        "roles": list(outcome.after.roles),
        **plan_data(outcome.plan, user_text(name, outcome.before), user_text(name, outcome.after), check_mode),
    }
