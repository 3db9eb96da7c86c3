# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Plans the steps that create, change or delete a role."""

from __future__ import annotations

import json
import typing as t

from .permissions import READWRITE, merge_permissions, permission_data
from .plan import ROOT, AccessPlan, AccessStep, lockout

if t.TYPE_CHECKING:
    from ..refusals.refusal import Refusal
    from ..state.model import Permission

ADD_ROLE = "add_role"
DELETE_ROLE = "delete_role"
GRANT_PERMISSION = "grant_permission"
REVOKE_PERMISSION = "revoke_permission"


class RoleGoal(t.NamedTuple):
    """The desired state of an etcd role. `permissions` is None to leave them unchanged."""

    name: str
    is_present: bool = True
    permissions: tuple[Permission, ...] | None = None
    append: bool = False


class Role(t.NamedTuple):
    """A role's state. `permissions` are etcd's entries, which may repeat a range."""

    exists: bool
    permissions: tuple[Permission, ...] = ()
    is_auth_enabled: bool = False


def plan_role(state: Role, goal: RoleGoal) -> AccessPlan | Refusal:
    """Returns the steps that bring an etcd role to its desired state, or a refusal to delete the role root."""
    if not goal.is_present:
        if goal.name == ROOT and state.is_auth_enabled:
            return lockout(
                "cannot delete the role root: every administrator needs it while authentication is enabled",
                "Revoke it from individual users with quorum.etcd.etcd_user instead.",
            )
        if not state.exists:
            return AccessPlan()
        return AccessPlan((AccessStep(DELETE_ROLE),))
    steps = _permission_steps(state, goal)
    if not state.exists:
        steps.insert(0, AccessStep(ADD_ROLE))
    return AccessPlan(tuple(steps))


def _permission_steps(state: Role, goal: RoleGoal) -> list[AccessStep]:
    """Returns the grants and revocations that give a role its desired permissions."""
    current = {permission.span: permission for permission in merge_permissions(state.permissions)}
    wanted = {permission.span: permission for permission in expected_role(state, goal).permissions}
    added = [wanted[span] for span in wanted if span not in current]
    changed = [wanted[span] for span in wanted if span in current and current[span] != wanted[span]]
    removed = [current[span] for span in current if span not in wanted]

    # Grants come before revocations, so that a client keeps the keys that both the old and the new list cover.
    steps = [AccessStep(GRANT_PERMISSION, permission=permission) for permission in added]
    start_keys = [permission.key for permission in (*state.permissions, *added)]
    for permission in changed:
        # etcd updates only the first entry with a key. For another, it adds a duplicate, and the old access remains
        # (server/auth/store.go, RoleGrantPermission).
        if permission.access != READWRITE and start_keys.count(permission.key) > 1:
            steps.append(AccessStep(REVOKE_PERMISSION, permission=permission))
        steps.append(AccessStep(GRANT_PERMISSION, permission=permission))
    steps += [AccessStep(REVOKE_PERMISSION, permission=permission) for permission in removed]
    return steps


def expected_role(state: Role, goal: RoleGoal) -> Role:
    """Returns the state that a role will have once `goal` is applied."""
    if not goal.is_present:
        return state._replace(exists=False, permissions=())
    kept = state.permissions if goal.append or goal.permissions is None else ()
    return state._replace(exists=True, permissions=merge_permissions((*kept, *(goal.permissions or ()))))


def role_text(name: str, state: Role) -> str:
    """Returns a role and its permissions as one side of a diff; empty if the role does not exist."""
    if not state.exists:
        return ""
    entries = (
        json.dumps(permission_data(permission), ensure_ascii=False)
        for permission in merge_permissions(state.permissions)
    )
    return f"role: {name}\n" + "".join(f"permission: {entry}\n" for entry in entries)
