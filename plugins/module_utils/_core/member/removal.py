# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Safety checks for a removal. Each returns a Refusal, or None if it passes."""

from __future__ import annotations

from ..refusals import refusal as codes
from ..refusals import terms
from ..refusals.advice import advise, in_order
from ..refusals.quorum import would_lose_quorum
from ..refusals.refusal import Refusal
from ..state.model import Cluster, Member
from ..state.projection import project, without_nospace
from ..state.quorum import Quorum, is_healthy, members_without_vote, quorum_of
from ..state.steps import Step


def not_last_voter(cluster: Cluster, target: Member) -> Refusal | None:
    """Refuses to remove the only member that can vote."""
    remaining = set(cluster.voters) - {target, *members_without_vote(cluster)}
    if target.is_learner or remaining:
        return None
    return Refusal(
        codes.LAST_MEMBER,
        f"cannot remove {target.label}: it is the only voting member, so removing it would destroy the cluster",
        in_order(
            advise("Add another member first ({}).", terms.ADD_MEMBER),
            "To decommission the cluster, stop etcd and delete its data directory.",
        ),
        before=quorum_of(cluster),
        after=Quorum(0, 0),
    )


def removal_keeps_quorum(cluster: Cluster, step: Step, target: Member) -> Refusal | None:
    """Refuses a removal after which the healthy members would not be a quorum.

    NOSPACE is ignored when the target is down: a member with that alarm still applies membership changes, and space
    cannot be freed until dead members are removed.
    """
    if target.is_learner:
        return None
    remaining = project(cluster, step)
    if cluster.status_of(target.member_id) is None:
        remaining = project(without_nospace(cluster), step)
    after = quorum_of(remaining)
    if after.holds:
        return None
    return would_lose_quorum(cluster, step, after)


def removal_keeps_tolerance(cluster: Cluster, step: Step, target: Member, minimum: int) -> Refusal | None:
    """Refuses a removal after which the cluster would tolerate fewer than `minimum` failures.

    Applies only to healthy voting members: removing a dead one never reduces fault tolerance.
    """
    before = quorum_of(cluster)
    after = quorum_of(project(cluster, step))
    if target.is_learner or not is_healthy(cluster, target) or after.fault_tolerance >= minimum:
        return None
    return Refusal(
        codes.BELOW_MIN_FAULT_TOLERANCE,
        f"cannot {step}: {after.healthy} healthy of {after.voters} voters would tolerate {after.fault_tolerance} "
        f"failures, and min_fault_tolerance is {minimum}",
        "Add a member first, or lower min_fault_tolerance.",
        before=before,
        after=after,
    )
