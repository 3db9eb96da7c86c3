# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Plans for roles."""

from __future__ import annotations

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._core.access.permissions import merge_permissions
from ansible_collections.quorum.etcd.plugins.module_utils._core.access.roles import (
    Role,
    RoleGoal,
    expected_role,
    plan_role,
    role_text,
)
from ansible_collections.quorum.etcd.plugins.module_utils._core.state.model import Permission
from hypothesis import given
from hypothesis import strategies as st

READ, FULL = Permission(b"a", b"b", "read"), Permission(b"a", b"b", "readwrite")
SAME_KEY, OTHER = Permission(b"a", b"", "read"), Permission(b"x", b"", "read")
GRANT, REVOKE = "grant_permission", "revoke_permission"
PERMISSIONS = st.lists(
    st.builds(Permission, *map(st.sampled_from, ((b"a", b"b"), (b"", b"c"), ("read", "write", "readwrite")))),
    max_size=5,
).map(tuple)


@pytest.mark.parametrize(
    ("state", "goal", "actions"),
    [
        (Role(False), {"permissions": (READ,)}, ["add_role", GRANT]),
        (Role(False), {"is_present": False}, []),
        (Role(True, (READ,), True), {"is_present": False}, ["delete_role"]),
        (Role(True, (READ,)), {}, []),
        (Role(True, (READ,)), {"permissions": ()}, [REVOKE]),
        (Role(True, (READ,)), {"permissions": (OTHER,)}, [GRANT, REVOKE]),
        (Role(True, (READ,)), {"permissions": (OTHER,), "append": True}, [GRANT]),
        (Role(True, (FULL,)), {"permissions": (READ,), "append": True}, []),
        (Role(True, (FULL,)), {"permissions": (READ,)}, [GRANT]),
        (Role(True, (SAME_KEY, FULL)), {"permissions": (SAME_KEY, READ)}, [REVOKE, GRANT]),
        (Role(True, (SAME_KEY, READ)), {"permissions": (SAME_KEY, FULL)}, [GRANT]),
    ],
)
def test_steps(state, goal, actions):
    goal = RoleGoal("app", **goal)
    assert [str(step) for step in plan_role(state, goal).steps] == actions
    assert (role_text("app", state) != role_text("app", expected_role(state, goal))) == bool(actions)


def test_role_root_is_kept_while_authentication_is_enabled():
    goal = RoleGoal("root", is_present=False)
    refusal = plan_role(Role(True, is_auth_enabled=True), goal)
    assert (refusal.code, refusal.binding) == ("would_lock_out_clients", True)
    assert plan_role(Role(True), goal).steps


@given(PERMISSIONS, PERMISSIONS, st.booleans(), st.randoms())
def test_one_plan_reaches_the_goal_in_any_stored_order(stored, wanted, append, random):
    state, goal = Role(True, stored), RoleGoal("app", permissions=wanted, append=append)
    entries = list(stored)
    for step in plan_role(state, goal).steps:
        random.shuffle(entries)
        first = next((one for one in entries if one.key == step.permission.key), None)
        if step.action == REVOKE:
            entries = [one for one in entries if one.span != step.permission.span]
        elif first and first.span == step.permission.span:
            entries[entries.index(first)] = step.permission
        else:
            entries.append(step.permission)
    assert merge_permissions(entries) == expected_role(state, goal).permissions
    assert plan_role(Role(True, tuple(entries)), goal).steps == ()
