# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Plans the steps that create, change or delete a role."""

from __future__ import annotations

import json
import typing as t

from .permissions import READWRITE, merged, permission_data
from .plan import ROOT, AccessPlan, AccessStep, lockout

if t.TYPE_CHECKING:
    from ..refusals.refusal import Refusal
    from ..state.model import Permission

ADD_ROLE = "add_role"
DELETE_ROLE = "delete_role"
GRANT_PERMISSION = "grant_permission"
REVOKE_PERMISSION = "revoke_permission"


class RoleGoal(t.NamedTuple):
    """`permissions` is None to leave them unchanged."""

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
    """Grants come before revocations, so that a client keeps the keys that both the old and the new list cover."""
    if not goal.is_present:
        if goal.name == ROOT and state.is_auth_enabled:
            return lockout(
                "cannot delete the role root: every administrator needs it while authentication is enabled",
                "Revoke it from individual users with quorum.etcd.etcd_user instead.",
            )
        return AccessPlan((AccessStep(DELETE_ROLE),) if state.exists else ())
    current = {one.span: one for one in merged(state.permissions)}
    wanted = {one.span: one for one in expected_role(state, goal).permissions}
    added = [one for span, one in wanted.items() if span not in current]
    steps = [] if state.exists else [AccessStep(ADD_ROLE)]
    steps += [AccessStep(GRANT_PERMISSION, permission=one) for one in added]
    keys = [one.key for one in (*state.permissions, *added)]
    for span, one in wanted.items():
        if current.get(span, one) == one:
            continue
        # etcd updates only the first entry with a key. For another, it adds a duplicate, and the old access remains
        # (server/auth/store.go, RoleGrantPermission).
        if one.access != READWRITE and keys.count(one.key) > 1:
            steps.append(AccessStep(REVOKE_PERMISSION, permission=one))
        steps.append(AccessStep(GRANT_PERMISSION, permission=one))
    steps += [AccessStep(REVOKE_PERMISSION, permission=one) for span, one in current.items() if span not in wanted]
    return AccessPlan(tuple(steps))


def expected_role(state: Role, goal: RoleGoal) -> Role:
    """The state after all steps."""
    if not goal.is_present:
        return state._replace(exists=False, permissions=())
    kept = state.permissions if goal.append or goal.permissions is None else ()
    return state._replace(exists=True, permissions=merged((*kept, *(goal.permissions or ()))))


def role_text(name: str, state: Role) -> str:
    """One side of a diff."""
    if not state.exists:
        return ""
    entries = (json.dumps(permission_data(one), ensure_ascii=False) for one in merged(state.permissions))
    return f"role: {name}\n" + "".join(f"permission: {entry}\n" for entry in entries)
