# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""etcd_role: manages an etcd role and its permissions."""

from __future__ import annotations

import typing as t

from .._core.access.permissions import HEX, READWRITE, TEXT, InvalidPermission, parse_permission, permission_data
from .._core.access.plan import ROOT
from .._core.access.roles import RoleGoal, role_text
from .._operations.admin.roles import ensure_role
from .._operations.cluster.endpoint_pool import EndpointPool
from .access import ACCESS_OPTIONS, plan_data
from .connection import connection_of
from .etcd_module import EXACT
from .results import Result

ARGUMENTS: dict[str, dict[str, t.Any]] = {
    "name": {"type": "str", "required": True},
    "permissions": {
        "type": "list",
        "elements": "dict",
        "options": {
            "key": {"type": "str", "no_log": False, **EXACT},
            "prefix": {"type": "str", **EXACT},
            "range_end": {"type": "str", **EXACT},
            "encoding": {"type": "str", "choices": [TEXT, HEX], "default": TEXT},
            "access": {"type": "str", "choices": ["read", "write", READWRITE], "required": True},
        },
    },
    **ACCESS_OPTIONS,
}


def option_problem(params: t.Mapping[str, t.Any]) -> str:
    """Returns the first problem with the options that the argument specification cannot express; empty if none."""
    if params["name"] == ROOT and params["permissions"] is not None:
        return "permissions cannot be set for the role root, which permits everything: omit them, or use another role"
    for index, entry in enumerate(params["permissions"] or ()):
        try:
            parse_permission(entry)
        except InvalidPermission as problem:
            return f"permissions[{index}] {problem}"
    return ""


def manage_role(params: t.Mapping[str, t.Any], check_mode: bool) -> Result:
    """Creates, updates or deletes an etcd role. Raises ApplyFailed, Refused, EtcdError, InvalidEndpoint."""
    name = params["name"]
    entries = params["permissions"]
    permissions = None if entries is None else tuple(map(parse_permission, entries))
    goal = RoleGoal(name, params["state"] == "present", permissions, params["append"])
    with EndpointPool(connection_of(params)) as pool:
        outcome = ensure_role(pool, goal, params["wait_timeout"], check_mode)
    return {
        "name": name,
        "permissions": [permission_data(permission) for permission in outcome.after.permissions],
        **plan_data(outcome.plan, role_text(name, outcome.before), role_text(name, outcome.after), check_mode),
    }
