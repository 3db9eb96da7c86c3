# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# Note that this module util is **PRIVATE** to the collection. It can have breaking changes at any time.
# Do not use this from other collections or standalone plugins/modules!
"""Safety checks for a join or a downgrade in progress. Each returns a Refusal, or None if it passes."""

from __future__ import annotations

from ..refusals import refusal as codes
from ..refusals import terms
from ..refusals.advice import advise
from ..refusals.refusal import Refusal
from ..state.model import Cluster, Member
from ..state.quorum import (
    quorum_of,
)
from ..state.steps import ADD_LEARNER, Step
from .patience import join_stall


def no_pending_join(cluster: Cluster, step: Step, target: Member | None) -> Refusal | None:
    """Refuses a change while a member is joining, unless the change is to a joining member."""
    if target is not None and (target.is_learner or not target.is_started) and step.action != ADD_LEARNER:
        return None
    if cluster.learners:
        learner = cluster.learners[0]
        return Refusal(
            codes.ANOTHER_LEARNER,
            f"cannot {step}: {learner.label} is a learner that has not been promoted yet",
            terms.or_removal(advise("Start and promote it ({}).", terms.promotion(learner)), learner),
            before=quorum_of(cluster),
            stall=join_stall(cluster, step, learner),
        )
    return no_unstarted_voter(cluster, step)


def no_unstarted_voter(cluster: Cluster, step: Step) -> Refusal | None:
    """Refuses a change while a voting member has been added but has never started."""
    for voter in cluster.voters:
        if not voter.is_started:
            return Refusal(
                codes.MEMBER_UNSTARTED,
                f"cannot {step}: the {voter.label} has not started yet",
                terms.or_removal(terms.FIRST_START + ".", voter),
                before=quorum_of(cluster),
                stall=join_stall(cluster, step, voter),
            )
    return None


def no_downgrade(cluster: Cluster, step: Step) -> Refusal | None:
    """Refuses the step during a downgrade, when no member can join.

    etcd rejects even a member of the target version (3.6.16 server/etcdserver/cluster_util.go allowedVersionRange), and
    a newer member has no storage to start on.
    """
    target_version = cluster.downgrade_target
    if not target_version:
        return None
    return Refusal(
        codes.DOWNGRADE_IN_PROGRESS,
        f"cannot {step}: a downgrade to {target_version} is in progress",
        advise(
            "Complete it first ({}), or cancel it ({}). Remove any member that is permanently down, because it "
            "prevents the downgrade from completing.",
            terms.COMPLETE_DOWNGRADE,
            terms.CANCEL_DOWNGRADE,
        ),
        before=quorum_of(cluster),
    )
