# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Plans for users."""

from __future__ import annotations

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._core.access.users import (
    DIFFERS,
    MATCHES,
    NONE,
    UNKNOWN,
    User,
    UserGoal,
    expected_user,
    plan_user,
    user_text,
)

SECRET = "s3cret"
MISSING = User(False, defined_roles=("a", "b"))
RECREATE = ["delete_user", "add_user", "grant_role"]


def user(password=UNKNOWN, roles=("a",), **facts):
    return User(True, roles, password, ("a", "b"), **facts)


@pytest.mark.parametrize(
    ("state", "options", "actions"),
    [
        (MISSING, {"password": SECRET, "roles": ("root", "a", "a")}, ["add_user", "grant_role", "grant_role"]),
        (MISSING, {"no_password": True, "updates_password": False}, ["add_user"]),
        (MISSING, {"is_present": False}, []),
        (user(), {"is_present": False, "roles": ("missing",)}, ["delete_user"]),
        (user(), {}, []),
        (user(), {"roles": ()}, ["revoke_role"]),
        (user(), {"roles": ("b",), "append": True}, ["grant_role"]),
        (user(), {"no_password": True}, []),
        (user(), {"password": SECRET}, ["refresh_password"]),
        (user(), {"password": SECRET, "updates_password": False}, []),
        (user(MATCHES), {"password": SECRET}, []),
        (user(NONE), {"no_password": True}, []),
        (user(DIFFERS), {"password": SECRET, "roles": ("b",)}, ["grant_role", "revoke_role", "set_password"]),
        (user(DIFFERS), {"no_password": True, "roles": ("b",)}, RECREATE),
        (user(NONE), {"password": SECRET, "roles": ("a",), "append": True}, RECREATE),
    ],
)
def test_steps(state, options, actions):
    goal = UserGoal("app", **options)
    assert [step.action for step in plan_user(state, goal).steps] == actions
    before, after = user_text("app", state), user_text("app", expected_user(state, goal))
    assert (before != after) == (actions not in ([], ["refresh_password"]))
    assert SECRET not in before + after + repr(goal)


@pytest.mark.parametrize(("name", "is_in_use"), [("root", False), ("admin", True)])
@pytest.mark.parametrize(
    ("password", "options"),
    [
        (UNKNOWN, {"is_present": False}),
        (UNKNOWN, {"roles": ("a",)}),
        (DIFFERS, {"no_password": True, "roles": ("root",)}),
        (NONE, {"password": SECRET, "roles": ("root",)}),
    ],
)
def test_lockouts(name, is_in_use, password, options):
    state = user(password, ("root",), is_auth_enabled=True, is_in_use=is_in_use)
    refusal = plan_user(state, UserGoal(name, **options), check_mode=True)
    assert (refusal.code, refusal.binding) == ("would_lock_out_clients", True)
    assert plan_user(state._replace(is_auth_enabled=False), UserGoal(name, **options)).steps
    assert plan_user(state._replace(is_in_use=False), UserGoal("other", **options)).steps


def test_the_account_in_use_may_change_its_password_and_other_roles():
    state = user(DIFFERS, ("a", "root"), is_auth_enabled=True, is_in_use=True)
    plan = plan_user(state, UserGoal("root", password=SECRET, roles=("root",)))
    assert [step.action for step in plan.steps] == ["revoke_role", "set_password"]


@pytest.mark.parametrize("options", [{}, {"roles": ("b",), "append": True}])
def test_a_user_with_unlisted_roles_is_not_recreated(options):
    assert plan_user(user(DIFFERS), UserGoal("app", no_password=True, **options)).code == "would_lock_out_clients"


@pytest.mark.parametrize(
    ("state", "options", "code"), [(MISSING, {}, "user_not_found"), (user(), {"roles": ("c",)}, "role_not_found")]
)
def test_a_missing_user_or_role_is_only_a_warning_in_check_mode(state, options, code):
    goal = UserGoal("app", **options)
    assert plan_user(state, goal).code == code
    (warning,) = plan_user(state, goal, check_mode=True).warnings
    assert code in warning


def test_a_user_without_a_password_needs_etcd_3_4():
    state = MISSING._replace(supports_no_password=False)
    assert plan_user(state, UserGoal("app", no_password=True)).code == "version_unsupported"
    assert plan_user(state, UserGoal("app", password=SECRET)).steps
