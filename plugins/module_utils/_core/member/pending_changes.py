# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Safety checks for a join or a downgrade in progress. Each returns a Refusal, or None if it passes."""

from __future__ import annotations

from ..refusals import refusal as codes
from ..refusals import terms
from ..refusals.advice import Advice, Text, advise
from ..refusals.refusal import Check, Refusal, Stall
from ..state.model import Cluster, Member
from ..state.quorum import is_catching_up, quorum_of
from ..state.registrations import is_joining
from ..state.steps import ADD_LEARNER, ADD_VOTER, REMOVE, Step

# A promotion takes up to 11 s to test the connections to the learner (link_evidence.PROBE_SECONDS).
STALLED_JOIN_SECONDS = 15.0


def pending_join_checks(cluster: Cluster, step: Step, target: Member | None = None) -> tuple[Check, ...]:
    """Returns the checks that no member is joining; none if the change is to a joining member.

    They are separate so that accepting one refusal does not accept the other.
    """
    if target is not None and is_joining(target):
        return ()
    return (lambda: no_learner(cluster, step), lambda: no_unstarted_voter(cluster, step))


def no_learner(cluster: Cluster, step: Step) -> Refusal | None:
    """Refuses a change while a learner has not been promoted."""
    if not cluster.learners:
        return None
    learner = cluster.learners[0]
    return Refusal(
        codes.ANOTHER_LEARNER,
        f"cannot {step}: {learner.label} is a learner that has not been promoted yet",
        _join_remedy(cluster, step, learner),
        before=quorum_of(cluster),
        stall=_join_stall(cluster, step, learner),
    )


def no_unstarted_voter(cluster: Cluster, step: Step) -> Refusal | None:
    """Refuses a change while a voting member has been added but has never started."""
    for voter in cluster.voters:
        if not voter.is_started:
            return Refusal(
                codes.MEMBER_UNSTARTED,
                f"cannot {step}: the {voter.label} has not started yet",
                _join_remedy(cluster, step, voter),
                before=quorum_of(cluster),
                stall=_join_stall(cluster, step, voter),
            )
    return None


def _join_remedy(cluster: Cluster, step: Step, joiner: Member) -> Text:
    """Returns the next step for a change that another member's join blocks."""
    next_step = terms.or_removal(terms.join_completion(cluster, joiner), joiner)
    if step.action not in (ADD_LEARNER, ADD_VOTER):
        return next_step
    # Without serial, the tasks that complete that join wait for this one.
    serial = "If this play also adds that member, set serial: 1, so that the hosts join one at a time. Otherwise: "
    return Advice(serial, "") + next_step


def _join_stall(cluster: Cluster, step: Step, joiner: Member) -> Stall | None:
    """Limits the wait for a join that makes no progress, if its member has stopped or it delays a repair.

    Other changes wait for `wait_timeout`, because an abandoned join looks like one whose play is between two tasks.
    """
    is_running = cluster.is_running(joiner.member_id)
    transfer = cluster.transfer_to(joiner.member_id)
    # A learner that loads its database serves no clients. Only the leader's metrics tell it from a stopped one.
    is_loading = not is_running and transfer is not None and transfer.is_connected
    if is_loading or is_catching_up(cluster, joiner):
        return None
    has_stopped = joiner.is_started and not is_running and transfer is not None
    is_repair = step.action == REMOVE and not cluster.is_running(step.member_id)
    if not has_stopped and not is_repair:
        return None
    return Stall(STALLED_JOIN_SECONDS, (joiner.member_id, is_running))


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
