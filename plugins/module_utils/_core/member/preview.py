# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# Note that this module util is **PRIVATE** to the collection. It can have breaking changes at any time.
# Do not use this from other collections or standalone plugins/modules!
"""Simulates the earlier tasks of a join, which in check mode have not registered or started the member."""

from __future__ import annotations

import typing as t
from dataclasses import replace

from ..refusals import refusal as codes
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
