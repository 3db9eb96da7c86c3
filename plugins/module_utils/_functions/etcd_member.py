# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""etcd_member: adds, promotes, updates or removes a member."""

from __future__ import annotations

import typing as t

from .._core.member.identity import Identity
from .._core.member.plan import PRESENT, PROMOTED, Goal, MemberCheck
from .._core.output.masking import join_settings_check
from .._core.output.report import joining_data
from .._operations.cluster.endpoint_pool import EndpointPool
from .._operations.member.apply import apply
from .advice_context import is_interim
from .connection import connection_of
from .identity_options import identity_of
from .outcome import outcome_data
from .results import Result


def ensure_member(params: t.Mapping[str, t.Any], check_mode: bool) -> Result:
    """Adds, promotes, updates or removes a member. Raises Refused, ApplyFailed, EtcdError, InvalidEndpoint."""
    goal = goal_of(params, check_mode)
    with EndpointPool(connection_of(params)) as pool:
        outcome = apply(
            pool,
            goal,
            wait_timeout=params["wait_timeout"],
            stall_timeout=params["stall_timeout"],
            check_mode=check_mode,
        )
    join_settings = joining_data(outcome.after, outcome.target, goal.identity.name)
    return {**outcome_data(outcome, check_mode), **join_settings}


def goal_of(params: t.Mapping[str, t.Any], check_mode: bool) -> Goal:
    """Returns the goal that a task's parameters describe. Raises Refused for invalid peer URLs and IDs."""
    identity = identity_of(params)
    return Goal(
        state=params["state"],
        identity=identity,
        learner=params["learner"],
        move_leader=params["move_leader"],
        min_fault_tolerance=params["min_fault_tolerance"],
        accept=frozenset(params["accept"]),
        release=params["release"] or "",
        assumes_join=check_mode and params["state"] == PROMOTED,
        check_result=_masking_check(params, identity),
        is_interim=is_interim(),
    )


def _masking_check(params: t.Mapping[str, t.Any], identity: Identity) -> MemberCheck | None:
    """Returns a check that a new member's join settings contain no password, which Ansible would mask in the result.

    Returns None unless the state is `present` and the task has a password.
    """
    passwords = [params[name] for name in ("password", "previous_password") if params.get(name)]
    if params["state"] != PRESENT or not passwords:
        return None
    return join_settings_check(identity, passwords)
