# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# Note that this module util is **PRIVATE** to the collection. It can have breaking changes at any time.
# Do not use this from other collections or standalone plugins/modules!
"""Predicts a promotion in check mode, where the earlier tasks of the join have not registered or started the member."""

from __future__ import annotations

from dataclasses import replace

from ..refusals import refusal as codes
from ..refusals.preconditions import check_changeable
from ..refusals.quorum import awaited_voters
from ..refusals.refusal import Refusal
from ..state.model import Cluster, Member
from ..state.projection import project_all
from .assumptions import assume_ready
from .decision import plan
from .identity import find
from .plan import PRESENT, Goal, Verdict
from .planner import plan_change
from .suggestions import suggestion


def predict_promotion(cluster: Cluster, goal: Goal, refusal: Refusal) -> Verdict:
    """The verdict after the earlier tasks, or `refusal` if they would not have cleared it."""
    target = find(cluster, goal.identity, updates_urls=False)
    if target is None and refusal.code == codes.MEMBER_NOT_FOUND:
        return _after_registration(cluster, goal, refusal)
    if not isinstance(target, Member) or target.is_started:
        return refusal
    if check_changeable(cluster) and target not in awaited_voters(cluster):
        return refusal
    return _after_start(cluster, goal, target, f"Check mode assumes that an earlier task starts the {target.label}")


def _after_registration(cluster: Cluster, goal: Goal, not_found: Refusal) -> Verdict:
    """Only peer URLs select a member before its first start. A near match is more likely a typo than a new member."""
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


def _after_start(cluster: Cluster, goal: Goal, joiner: Member, assumption: str) -> Verdict:
    assumed = assume_ready(cluster, joiner, goal.identity.name)
    verdict = plan(assumed, replace(goal, assumes_join=False))
    if isinstance(verdict, Refusal):
        return verdict
    warning = f"{assumption}, and that it catches up. Otherwise, a real run fails."
    return verdict._replace(warnings=(warning, *verdict.warnings), assumed=assumed)
