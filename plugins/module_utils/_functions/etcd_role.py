# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""etcd_role: manages an etcd role and its permissions."""

from __future__ import annotations

import typing as t

from .._core.access.permissions import InvalidPermission, parse_permission, permission_data
from .._core.access.plan import ROOT
from .._core.access.roles import RoleGoal, role_text
from .._operations.admin.roles import ensure_role
from .._operations.cluster.endpoint_pool import EndpointPool
from .access import AccessChange, plan_data
from .connection import connection_of
from .results import Failed

if t.TYPE_CHECKING:
    from .._core.records.connection import ConnectionOptions
    from .._core.state.model import Permission


class _Keys(t.TypedDict, total=False):
    key: str | None
    prefix: str | None
    range_end: str | None
    # `text`, which is the default, or `hex`.
    encoding: str


class PermissionOption(_Keys):
    """The access to a `key`, to a `prefix`, or to the keys from `key` up to `range_end`."""

    access: str


class RoleResult(AccessChange):
    """The result of etcd_role."""

    name: str
    permissions: list[dict[str, str]]


def manage_role(
    *,
    connection: ConnectionOptions,
    name: str,
    state: str = "present",
    permissions: t.Sequence[PermissionOption] | None = None,
    append: bool = False,
    wait_timeout: float = 120.0,
    check_mode: bool = False,
) -> RoleResult:
    """Creates, updates or deletes an etcd role. Raises Failed, ApplyFailed, Refused, EtcdError, InvalidEndpoint.

    permissions: None keeps what the role has.
    """
    desired = None if permissions is None else _parse_permissions(name, permissions)
    goal = RoleGoal(name, state == "present", desired, append)
    with EndpointPool(connection_of(connection)) as pool:
        outcome = ensure_role(pool, goal, wait_timeout, check_mode)
    return {
        "name": name,
        "permissions": [permission_data(permission) for permission in outcome.after.permissions],
        **plan_data(outcome.plan, role_text(name, outcome.before), role_text(name, outcome.after), check_mode),
    }


def _parse_permissions(name: str, entries: t.Sequence[PermissionOption]) -> tuple[Permission, ...]:
    """Returns the permissions for the role `name`. Raises Failed for the role root, or for the first invalid entry."""
    if name == ROOT:
        raise Failed(
            "permissions cannot be set for the role root, which permits everything: omit them, or use another role",
            changed=False,
            done=[],
        )
    permissions = []
    for index, entry in enumerate(entries):
        try:
            permissions.append(parse_permission(entry))
        except InvalidPermission as problem:
            raise Failed(f"permissions[{index}] {problem}", changed=False, done=[]) from None
    return tuple(permissions)
