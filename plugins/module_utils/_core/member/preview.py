# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Allows for the earlier tasks of a play, which in check mode have not registered, started or removed a member."""

from __future__ import annotations

import typing as t
from dataclasses import replace

from ..refusals import refusal as codes
from ..refusals.advice import Advice, advise
from ..refusals.preconditions import check_changeable
from ..refusals.quorum import awaited_voters
from ..refusals.refusal import Refusal
from ..state.model import Cluster, Member
from ..state.projection import project_all
from .best_case import assume_ready
from .identity import find
from .plan import PRESENT, Goal
from .planner import plan_change
from .suggestions import suggestion

# The refusals that a play can resolve by adding, starting, promoting or removing a member.
_RESOLVED_BY_EARLIER_TASKS = frozenset(
    (
        codes.ANOTHER_LEARNER,
        codes.BELOW_MIN_FAULT_TOLERANCE,
        codes.CLUSTER_UNSETTLED,
        codes.LAST_MEMBER,
        codes.LEARNER_NOT_LIVE,
        codes.MEMBER_NOT_FOUND,
        codes.MEMBER_UNHEALTHY,
        codes.MEMBER_UNSTARTED,
        codes.NOT_A_VOTER,
        codes.NO_QUORUM,
        codes.PEER_URL_IN_USE,
        codes.PEER_URL_UNREACHABLE,
        codes.REMOVE_UNHEALTHY_FIRST,
        codes.WOULD_LOSE_QUORUM,
    )
)


class AssumedJoin(t.NamedTuple):
    """The cluster after the member has started and caught up, and the warning that states this assumption."""

    cluster: Cluster
    warning: str


def assume_join(cluster: Cluster, goal: Goal, refusal: Refusal) -> AssumedJoin | Refusal:
    """Returns the state after the earlier tasks. Refuses if they would fail, or would not clear `refusal`."""
    target = find(cluster, goal.identity, updates_urls=False)
    if target is None and refusal.code == codes.MEMBER_NOT_FOUND:
        return _after_registration(cluster, goal, refusal)
    if not isinstance(target, Member) or target.is_started:
        return refusal
    if check_changeable(cluster) and target not in awaited_voters(cluster):
        return refusal
    return _after_start(cluster, goal, target, f"Check mode assumes that an earlier task starts the {target.label}")


def _after_registration(cluster: Cluster, goal: Goal, not_found: Refusal) -> AssumedJoin | Refusal:
    """Assumes that a missing member is registered and started, if the goal can describe a new member.

    Only peer URLs select a member before its first start. A near match is more likely a typo than a new member.
    """
    identity = goal.identity
    if not identity.peer_urls or identity.member_ids or suggestion(cluster, identity):
        return not_found
    registration = plan_change(cluster, replace(goal, state=PRESENT, release=""), None)
    if isinstance(registration, Refusal):
        # The task that registers the member has already waited.
        return registration._replace(final=True)
    registered = project_all(cluster, registration.steps)
    assumption = f"{identity} is not a member. Check mode assumes that earlier tasks register and start it"
    return _after_start(registered, goal, registered.members[-1], assumption)


def _after_start(cluster: Cluster, goal: Goal, joiner: Member, assumption: str) -> AssumedJoin:
    """Assumes that a registered member starts and catches up."""
    return AssumedJoin(
        cluster=assume_ready(cluster, joiner, goal.identity.name),
        warning=f"{assumption}, and that it catches up. Otherwise, a real run fails.",
    )


def with_check_mode_advice(cluster: Cluster, goal: Goal, refusal: Refusal) -> Refusal:
    """Returns the refusal with what a task lacks in check mode, because the play may already contain its next step.

    The playbooks plan a whole run at once, so only a module's advice changes.
    """
    if refusal.code not in _RESOLVED_BY_EARLIER_TASKS:
        return refusal
    next_step = advise("{} Otherwise: {}", _check_mode_remedy(cluster, goal, refusal), refusal.next_step)
    return refusal._replace(next_step=Advice(next_step, refusal.next_step))


def _check_mode_remedy(cluster: Cluster, goal: Goal, refusal: Refusal) -> Advice:
    """Returns the change to a module's task with which check mode gets past the refusal."""
    identity = goal.identity
    is_unregistered = cluster.has_quorum and find(cluster, identity, updates_urls=False) is None
    if goal.assumes_join and is_unregistered:
        if not identity.peer_urls or identity.member_ids:
            return Advice(
                "If an earlier task registers the member, select it by the same peer_urls, without member_id: check "
                "mode needs them to assume its registration and start.",
                "",
            )
        if refusal.code != codes.MEMBER_NOT_FOUND:
            return Advice(
                "Check mode repeats the checks of the registration. If an earlier task has passed them, give this "
                "task the same learner and accept.",
                "",
            )
    return Advice(
        "Check mode has not made the changes of earlier tasks. If they resolve this, add when: not ansible_check_mode "
        "to this task.",
        "",
    )
