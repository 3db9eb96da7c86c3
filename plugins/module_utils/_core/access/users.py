# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Plans the steps that create, change or delete a user.

etcd reveals whether a password matches, and whether a user has one, only through a login, and only while authentication
is enabled. A user gains or loses its password only by being deleted and added again.
"""

from __future__ import annotations

import typing as t
from dataclasses import dataclass, field

from ..refusals import refusal as codes
from ..refusals.refusal import Refusal
from .plan import ROOT, AccessPlan, AccessStep, lockout

ADD_USER = "add_user"
DELETE_USER = "delete_user"
GRANT_ROLE = "grant_role"
REVOKE_ROLE = "revoke_role"
SET_PASSWORD = "set_password"
# Sets a password that cannot be compared. This is not reported as a change: until authentication is enabled, the
# password has no effect.
REFRESH_PASSWORD = "refresh_password"

# The stored password, compared with the goal's.
UNKNOWN = "unknown"
MATCHES = "matches"
DIFFERS = "differs"
NONE = "none"


@dataclass(frozen=True)
class UserGoal:
    """The desired state of an etcd user.

    `roles` is None to leave them unchanged. Without `updates_password`, an existing user keeps its login method.
    """

    name: str
    is_present: bool = True
    password: str | None = field(default=None, repr=False)
    no_password: bool = False
    updates_password: bool = True
    roles: tuple[str, ...] | None = None
    append: bool = False

    @property
    def manages_password(self) -> bool:
        """Whether the task sets or removes the password of a user that already exists."""
        return self.is_present and self.updates_password and (self.no_password or self.password is not None)


class User(t.NamedTuple):
    """A user's state, and the facts about the cluster that its plan needs.

    `is_in_use`: the connection authenticates as this user. `supports_no_password`: all members run 3.4 or newer.
    """

    exists: bool
    roles: tuple[str, ...] = ()
    password: str = UNKNOWN
    defined_roles: tuple[str, ...] = ()
    is_auth_enabled: bool = False
    is_in_use: bool = False
    supports_no_password: bool = True


def plan_user(state: User, goal: UserGoal, check_mode: bool = False) -> AccessPlan | Refusal:
    """Returns the steps that bring an etcd user to its desired state, or a refusal.

    In check mode, a missing user or role is only a warning, because an earlier task may create it.
    """
    refusal = _check_lockout(state, goal)
    if refusal is not None:
        return refusal
    if not goal.is_present:
        if not state.exists:
            return AccessPlan()
        return AccessPlan((AccessStep(DELETE_USER),))
    existence_results = (_check_user_exists(state, goal), _check_roles_exist(state, goal))
    not_found = [result for result in existence_results if result is not None]
    refusal = _check_version(state, goal) or _check_roles_survive(state, goal)
    if refusal is not None:
        return refusal
    if not_found and not check_mode:
        return not_found[0]
    warnings = (
        f"A real run is refused ({problem.code}) unless an earlier task fixes this: {problem.message}."
        for problem in not_found
    )
    return AccessPlan(_user_steps(state, goal), tuple(warnings))


def _user_steps(state: User, goal: UserGoal) -> tuple[AccessStep, ...]:
    """Returns the requests that create or recreate a user, or that change its roles and password."""
    wanted_roles = expected_user(state, goal).roles
    grants = [AccessStep(GRANT_ROLE, role) for role in wanted_roles]
    if not state.exists:
        return (AccessStep(ADD_USER), *grants)
    if _must_recreate(state, goal):
        return (AccessStep(DELETE_USER), AccessStep(ADD_USER), *grants)
    steps = [step for step in grants if step.role not in state.roles]
    steps += [AccessStep(REVOKE_ROLE, role) for role in state.roles if role not in wanted_roles]
    # The password comes last, because changing that of the account in use ends its login.
    if goal.manages_password and not goal.no_password and state.password != MATCHES:
        action = SET_PASSWORD if state.password == DIFFERS else REFRESH_PASSWORD
        steps.append(AccessStep(action))
    return tuple(steps)


def _must_recreate(state: User, goal: UserGoal) -> bool:
    """Returns whether a user gains or loses its password, for which it must be deleted and added again."""
    if not goal.manages_password or state.password == UNKNOWN:
        return False
    has_no_password = state.password == NONE
    return goal.no_password != has_no_password


def _check_lockout(state: User, goal: UserGoal) -> Refusal | None:
    """Refuses to delete, recreate or demote root or the logged-in user while authentication is enabled."""
    if not (state.is_auth_enabled and (state.is_in_use or goal.name == ROOT)):
        return None
    if not goal.is_present:
        attempt = f"delete the user {goal.name}"
    elif _must_recreate(state, goal):
        preposition = "without" if goal.no_password else "with"
        attempt = f"recreate the user {goal.name} {preposition} a password"
    elif ROOT in state.roles and ROOT not in expected_user(state, goal).roles:
        attempt = f"revoke the role root from the user {goal.name}"
    else:
        return None
    if goal.name == ROOT:
        return lockout(
            f"cannot {attempt}: etcd needs this user and its role root while authentication is enabled",
            "Change the task so that it keeps the user, its login method and the role root.",
        )
    return lockout(
        f"cannot {attempt}: this task is logged in as that user and would lock itself out",
        "Log in as another user that has the role root.",
    )


def _check_user_exists(state: User, goal: UserGoal) -> Refusal | None:
    """Refuses to create a user if the task gives neither a password nor `no_password`."""
    if state.exists or goal.no_password or goal.password is not None:
        return None
    return Refusal(
        codes.USER_NOT_FOUND,
        f"the user {goal.name} does not exist, and the task does not say how it logs in",
        "To create it, set user_password or no_password: true. The option password belongs to the connection.",
    )


def _check_roles_exist(state: User, goal: UserGoal) -> Refusal | None:
    """Refuses to grant roles that do not exist. The role root needs no definition."""
    missing = sorted(set(goal.roles or ()) - {ROOT, *state.defined_roles})
    if not missing:
        return None
    return Refusal(
        codes.ROLE_NOT_FOUND,
        f"cannot grant roles that do not exist to the user {goal.name}: {', '.join(map(repr, missing))}",
        "Create them with quorum.etcd.etcd_role first, or correct the names.",
    )


def _check_version(state: User, goal: UserGoal) -> Refusal | None:
    """Refuses a user without a password if any member runs etcd 3.3."""
    if state.supports_no_password or not goal.no_password:
        return None
    return Refusal(
        codes.VERSION_UNSUPPORTED,
        f"cannot manage {goal.name} as a user without a password: etcd 3.3 would accept an empty password for it",
        "Upgrade to etcd 3.4 or newer, or set user_password.",
    )


def _check_roles_survive(state: User, goal: UserGoal) -> Refusal | None:
    """Refuses to recreate a user that keeps roles that the task does not list.

    After an interruption between the deletion and the grants, only the task knows the roles.
    """
    unlisted = [role for role in expected_user(state, goal).roles if role not in (goal.roles or ())]
    if not (unlisted and _must_recreate(state, goal)):
        return None
    attempt = "remove the password of" if goal.no_password else "add a password to"
    return lockout(
        f"cannot {attempt} the user {goal.name}: it must be recreated, and an interruption would lose the roles that "
        f"the task does not list ({', '.join(unlisted)})",
        "List all of the user's roles in roles.",
    )


def expected_user(state: User, goal: UserGoal) -> User:
    """Returns the state that a user will have once `goal` is applied."""
    if not goal.is_present:
        return state._replace(exists=False, roles=(), password=UNKNOWN)
    kept = state.roles if goal.append or goal.roles is None else ()
    password = state.password
    if not state.exists or password != UNKNOWN:
        password = NONE if goal.no_password else MATCHES
    return state._replace(exists=True, roles=tuple(sorted({*kept, *(goal.roles or ())})), password=password)


def user_text(name: str, state: User) -> str:
    """Returns a user, its password status and its roles as one side of a diff; empty if the user does not exist."""
    if not state.exists:
        return ""
    password = {MATCHES: "password: as specified\n", DIFFERS: "password: another\n", NONE: "password: none\n"}
    return f"user: {name}\n{password.get(state.password, '')}" + "".join(f"role: {role}\n" for role in state.roles)
