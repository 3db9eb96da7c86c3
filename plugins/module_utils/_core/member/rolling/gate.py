# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Checks between the steps of a rolling operation: whether a member can be stopped, and whether it has recovered."""

from __future__ import annotations

import typing as t
from dataclasses import replace

from ...refusals import refusal as codes
from ...refusals import terms
from ...refusals.advice import Advice, Text, advise, either, in_order
from ...refusals.quorum import (
    alarm_remedy,
    check_vote_not_lost,
    describe_unhealthy,
    endpoints_remedy,
    join_labels,
    links_remedy,
    snapshot_remedy,
    vote_remedy,
)
from ...refusals.refusal import Refusal
from ...state.model import Cluster, Member, hex_id
from ...state.quorum import has_lost_vote, is_catching_up, members_without_vote, quorum_of, unhealthy_reason
from ..identity import Identity
from ..suggestions import suggestion, unnamed_candidates


def runs_on_host(cluster: Cluster, member: Member, local_member_id: int) -> Refusal | None:
    """Refuses if the host is known to run a different member, which the restart would stop instead."""
    if local_member_id in (0, member.member_id):
        return None
    local_member = cluster.member(local_member_id)
    if local_member:
        local_label = local_member.label
    else:
        local_label = f"a member that is not in this cluster ({hex_id(local_member_id)})"
    return Refusal(
        codes.AMBIGUOUS_IDENTITY,
        f"cannot restart {member.label} on this host, which runs {local_label}",
        f"Run this on the host of {member.label}.",
        before=quorum_of(cluster),
    )


def may_stop(cluster: Cluster, member: Member) -> Refusal | None:
    """Refuses if stopping the member would lose quorum. The only voting member can always be stopped."""
    before = quorum_of(cluster)
    if member.is_learner or len(cluster.voters) == 1:
        return None
    after = quorum_of(cluster, stopped_id=member.member_id)
    if after.holds:
        return None
    message = (
        f"cannot stop {member.label}: {after.healthy} of {after.voters} voters would be healthy and {after.size} are "
        "needed"
    )
    if len(cluster.voters) == 2:
        return Refusal(
            codes.WOULD_LOSE_QUORUM,
            message,
            in_order(
                "Writes stop while one of two voting members is down.",
                either(
                    advise("Add a third member first ({}).", terms.ADD_MEMBER),
                    advise("Accept the interruption ({}).", terms.accept(codes.WOULD_LOSE_QUORUM)),
                ),
            ),
            before=before,
            after=after,
            final=True,
        )
    peers = tuple(peer for peer in cluster.members if peer.member_id != member.member_id)
    unhealthy = describe_unhealthy(replace(cluster, members=peers))
    peers_without_vote = [peer for peer in members_without_vote(cluster) if peer.member_id != member.member_id]
    if peers_without_vote and before.healthy == before.voters:
        return Refusal(
            codes.WOULD_LOSE_QUORUM,
            f"{message} ({unhealthy})",
            vote_remedy(peers_without_vote[0]),
            before=before,
            after=after,
            final=True,
            binding=True,
        )
    return Refusal(
        codes.WOULD_LOSE_QUORUM,
        f"{message} ({unhealthy})",
        snapshot_remedy(cluster, cluster.voters)
        or endpoints_remedy(cluster, cluster.voters)
        or links_remedy(cluster)
        or alarm_remedy(cluster, peers)
        or catch_up_remedy(cluster, [peer for peer in peers if peer.is_voter])
        or advise("Bring the other members back first ({}).", terms.START),
        before=before,
        after=after,
        passing=True,
        binding=True,
    )


def all_healthy(cluster: Cluster, members: tuple[Member, ...], as_voters: bool = True) -> Refusal | None:
    """Refuses unless the members are healthy and, with `as_voters`, promoted.

    The refusal is temporary, because a newly started member needs a moment.
    """
    for member in members:
        if has_lost_vote(cluster, member):
            if as_voters:
                return check_vote_not_lost(cluster, member)
            continue
        problem = unhealthy_reason(cluster, member)
        if problem:
            next_step = unhealthy_remedy(cluster, member)
        elif as_voters and member.is_learner:
            problem = "is a learner"
            next_step = terms.join_completion(cluster, member)
        else:
            continue
        return Refusal(codes.CLUSTER_UNSETTLED, f"{member.label} {problem}", next_step, before=quorum_of(cluster))
    return None


def unhealthy_remedy(cluster: Cluster, member: Member) -> Text:
    """Returns the next step for a member that has not become healthy."""
    members = [member]
    remedy = snapshot_remedy(cluster, members) or endpoints_remedy(cluster, members) or alarm_remedy(cluster, members)
    if remedy:
        return remedy
    check = "Check its log and the network between the peer URLs."
    if not member.is_started or cluster.is_running(member.member_id):
        return check
    rejoin = advise(
        "If its host has lost its data, stop etcd there, remove the old member first ({}), and join again with an "
        "empty data directory.",
        terms.removal(member),
    )
    # The playbooks inspect the host's data.
    return in_order(check, Advice(rejoin, ""))


def readiness_remedy(cluster: Cluster, unready: t.Sequence[Member]) -> Text:
    """Returns the next step for members that block an operation which needs every member."""
    # An alarm comes last, because disarming it also needs every member.
    for member in unready:
        if not is_catching_up(cluster, member) and not alarm_remedy(cluster, [member]):
            return terms.or_removal(advise("Bring {} back ({}).", member.label, terms.START), member)
    return catch_up_remedy(cluster, unready) or alarm_remedy(cluster, unready)


def catch_up_remedy(cluster: Cluster, members: t.Sequence[Member]) -> str:
    """Returns the advice to wait if some of the members are catching up; otherwise empty."""
    lagging = [member for member in members if is_catching_up(cluster, member)]
    if not lagging:
        return ""
    return f"Wait until {join_labels(lagging)} has caught up."


def no_such_member(cluster: Cluster, identity: Identity) -> Refusal:
    """Returns the refusal for an identity that matches no member."""
    names = ", ".join(member.label for member in cluster.members)
    next_step: Text = f"{suggestion(cluster, identity)}Use the name of an existing member: {names}."
    if unnamed_candidates(cluster, identity):
        next_step += Advice(
            " A member has no name until its first start. To wait for that, use etcd_member with state: promoted and "
            "peer_urls.",
            "",
        )
    return Refusal(
        codes.MEMBER_NOT_FOUND,
        f"{identity} is not a member",
        next_step,
        before=quorum_of(cluster),
    )
