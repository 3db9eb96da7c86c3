# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Plans leadership transfers."""

from __future__ import annotations

from ...refusals import refusal as codes
from ...refusals import terms
from ...refusals.advice import advise, either
from ...refusals.quorum import (
    alarm_remedy,
    check_vote_not_lost,
    endpoints_remedy,
    join_labels,
    links_remedy,
    snapshot_remedy,
)
from ...refusals.refusal import Refusal
from ...state.model import Cluster, Member
from ...state.projection import without_nospace
from ...state.quorum import is_catching_up, lag_of, most_caught_up, quorum_of, unhealthy_reason
from ...state.steps import MOVE_LEADER, Step
from ..plan import Goal, Plan, Verdict
from . import gate


def plan_leader(cluster: Cluster, goal: Goal, target: Member | None) -> Verdict:
    """Plans a leadership transfer to the target."""
    if target is None:
        return gate.no_such_member(cluster, goal.identity)
    if target.member_id == cluster.leader_id:
        return Plan(target=target)
    refusal = _check_can_lead(without_nospace(cluster), target)
    return refusal or Plan((_move_to(target),), target)


def plan_follower(cluster: Cluster, goal: Goal, target: Member | None) -> Verdict:
    """Plans a leadership transfer away from the target."""
    if target is None:
        return gate.no_such_member(cluster, goal.identity)
    if target.member_id != cluster.leader_id:
        return Plan(target=target)
    if len(cluster.voters) == 1:
        return Refusal(
            codes.LAST_MEMBER,
            f"cannot move leadership away from {target.label}: it is the only voting member",
            advise("Add a second voting member first ({}).", terms.ADD_MEMBER),
            before=quorum_of(cluster),
        )
    successor = _pick_successor(without_nospace(cluster), target)
    if isinstance(successor, Refusal):
        return successor
    return Plan((_move_to(successor),), target)


def _pick_successor(cluster: Cluster, leader: Member) -> Member | Refusal:
    """Picks the next leader: the healthy, caught-up voting member with the highest applied index."""
    peers = tuple(voter for voter in cluster.voters if voter.member_id != leader.member_id)
    eligible = tuple(voter for voter in peers if _check_can_lead(cluster, voter) is None)
    successor = most_caught_up(cluster, eligible)
    if successor:
        return successor
    quorum = quorum_of(cluster)
    reasons = "; ".join(f"{voter.label} {not_ready_reason(cluster, voter)}" for voter in peers)
    return Refusal(
        codes.MEMBER_UNHEALTHY,
        f"cannot move leadership away from {leader.label}: none of the {len(peers)} other voters can lead: {reasons}; "
        f"{quorum}",
        endpoints_remedy(cluster, peers)
        or links_remedy(cluster)
        or alarm_remedy(cluster, peers)
        or "Bring one of them back first.",
        before=quorum,
    )


def _move_to(member: Member) -> Step:
    return Step(MOVE_LEADER, member.member_id, member.name, member.peer_urls)


def _check_can_lead(cluster: Cluster, member: Member) -> Refusal | None:
    """Refuses a member that cannot lead.

    etcd checks only that it is a connected voting member (3.5 and later: server/etcdserver/server.go MoveLeader). If
    the member has stopped responding, the call never returns.
    """
    attempt = f"cannot move leadership to {member.label}"
    before = quorum_of(cluster)
    if member.is_learner:
        return Refusal(
            codes.NOT_A_VOTER,
            f"{attempt}: it is a learner, and only one of the {before.voters} voters can lead",
            either(terms.join_completion(cluster, member), "Choose a voting member."),
            before=before,
        )
    reason = not_ready_reason(cluster, member)
    if not reason:
        return None
    return check_vote_not_lost(cluster, member, f"{attempt}: ") or Refusal(
        codes.MEMBER_UNHEALTHY,
        f"{attempt}: it {reason}; {before}",
        endpoints_remedy(cluster, [member])
        or links_remedy(cluster)
        or snapshot_remedy(cluster, [member])
        or alarm_remedy(cluster, [member])
        or f"Bring {member.label} back first, or choose a healthy voting member.",
        before=before,
        passing=is_catching_up(cluster, member),
    )


def not_ready_reason(cluster: Cluster, member: Member) -> str:
    """Describes an unhealthy, disconnected or lagging member in a phrase that follows its name; otherwise empty."""
    unreached = cluster.disconnected_from(member.member_id)
    if unreached:
        return f"cannot reach {join_labels(unreached)}"
    reason = unhealthy_reason(cluster, member)
    if reason:
        return reason
    status = cluster.status_of(member.member_id)
    if status is not None and is_catching_up(cluster, member):
        return f"is {lag_of(cluster, status)} raft entries behind the leader"
    return ""
