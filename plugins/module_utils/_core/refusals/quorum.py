# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Refusals and advice for unhealthy voting members, and for changes that would lose quorum."""

from __future__ import annotations

import re
import typing as t

from ..state.model import Cluster, Member
from ..state.peer_urls import are_loopback
from ..state.quorum import (
    ALARMED,
    FOREIGN,
    LAGGING,
    NOT_FOLLOWING,
    UNRESPONSIVE,
    UNSTARTED,
    VOTE_LOST,
    Diagnosis,
    Quorum,
    diagnosis,
    has_lost_vote,
    has_unreachable_live_voters,
    quorum_of,
    unhealthy_reason,
)
from ..state.steps import REMOVE, Step
from . import terms
from .advice import Advice, Text, advise, either, in_order
from .refusal import NOT_A_VOTER, WOULD_LOSE_QUORUM, Refusal

_WILDCARD = re.compile(r"://(0\.0\.0\.0|\[[0:]+\])?:")


def would_lose_quorum(cluster: Cluster, step: Step, after: Quorum, why: str = "", otherwise: Text = "") -> Refusal:
    """Returns the refusal of a step that would leave too few healthy voting members, as counted in `after`.

    `why` is added to the message. `otherwise` is the next step if no unhealthy member or broken link is the cause.
    """
    before = quorum_of(cluster)
    unhealthy = unhealthy_voters(cluster)
    to_repair = [(voter, fault) for voter, fault in unhealthy if not _is_being_removed(step, voter)]
    lagging = [voter for voter, fault in unhealthy if fault.kind == LAGGING]
    after_catching_up = Quorum(after.voters, after.healthy + len(lagging))
    message = f"cannot {step}: {after.healthy} of {after.voters} voters would be healthy and {after.size} are needed"
    return Refusal(
        WOULD_LOSE_QUORUM,
        "; ".join(part for part in (message, why, describe_unhealthy(cluster)) if part),
        _unhealthy_voters_remedy(cluster, to_repair) or links_remedy(cluster) or otherwise,
        before=before,
        after=after,
        passing=after_catching_up.holds,
    )


def _is_being_removed(step: Step, voter: Member) -> bool:
    return step.action == REMOVE and step.member_id == voter.member_id


def _unhealthy_voters_remedy(cluster: Cluster, unhealthy: t.Sequence[tuple[Member, Diagnosis]]) -> Text:
    """Returns one next step for each kind of fault among the unhealthy voting members; empty if there are none."""
    if not unhealthy:
        return ""
    voters_by_kind: dict[str, list[Member]] = {}
    for voter, fault in unhealthy:
        voters_by_kind.setdefault(fault.kind, []).append(voter)
    return in_order(*(_fault_remedy(cluster, kind, voters) for kind, voters in voters_by_kind.items()))


def _fault_remedy(cluster: Cluster, kind: str, voters: t.Sequence[Member]) -> Text:
    """Returns the next step for voting members that all have the same kind of fault."""
    names = join_labels(voters)
    removal = terms.removal(voters[0])
    endpoints_step = endpoints_remedy(cluster, voters)
    if endpoints_step:
        return endpoints_step
    if kind == UNRESPONSIVE and has_unreachable_live_voters(cluster):
        return advise(
            "Do not remove {}: etcd has quorum, so at least one unreachable member is still voting. Open the client "
            "port to {}.",
            names,
            Advice("this host, or run the task on a host that can reach all members", "the other members' hosts"),
        )
    remedies: dict[str, Text] = {
        UNSTARTED: either(f"Start the {names}.", advise("Remove it ({}).", removal)),
        UNRESPONSIVE: either(
            advise("Start {} again ({}).", names, terms.START), advise("Remove it first ({}).", removal)
        ),
        FOREIGN: either(advise("Remove {} first ({}).", names, removal), "Correct the client URLs that it advertises."),
        NOT_FOLLOWING: f"Check the disks of {names} and the leader, and the network between them.",
        ALARMED: alarm_remedy(cluster, voters),
        LAGGING: f"Wait until {names} has caught up.",
        VOTE_LOST: vote_remedy(voters[0]),
    }
    return remedies[kind]


def alarm_remedy(cluster: Cluster, members: t.Sequence[Member]) -> Text:
    """Returns the next step if some of the members are unhealthy only because of an alarm; otherwise empty."""
    faults = ((member, diagnosis(cluster, member)) for member in members)
    alarmed = [member for member, fault in faults if fault and fault.kind == ALARMED]
    if not alarmed:
        return ""
    return advise("Fix the cause of the alarm on {} first, then disarm it ({}).", join_labels(alarmed), terms.DISARM)


def snapshot_remedy(cluster: Cluster, members: t.Sequence[Member]) -> Text:
    """Returns the advice to wait longer if some of the members are receiving a snapshot; otherwise empty."""
    receiving = [member for member in members if cluster.is_receiving_snapshot(member.member_id)]
    if not receiving:
        return ""
    return advise(
        "The transfer continues. Run this again, or raise {}. Do not restart {}, or the transfer starts over.",
        terms.option("wait_timeout"),
        join_labels(receiving),
    )


def vote_remedy(member: Member) -> Text:
    """Returns the advice to rebuild a voting member that Raft treats as a learner: etcd refuses to promote it again."""
    return advise("Rebuild {} from the other members ({}).", member.label, terms.rebuild(member.name))


def check_vote_not_lost(cluster: Cluster, member: Member, attempt: str = "") -> Refusal | None:
    """Refuses if Raft treats this listed voting member as a learner. `attempt` is a prefix for the message."""
    if not has_lost_vote(cluster, member):
        return None
    message = f"{attempt}{member.label} {unhealthy_reason(cluster, member)}"
    return Refusal(NOT_A_VOTER, message, vote_remedy(member), before=quorum_of(cluster))


def awaited_voters(cluster: Cluster) -> tuple[Member, ...]:
    """Returns the unstarted voting members whose first start safely restores a lost quorum.

    Such an outage can follow `etcdctl member add`.
    """
    silent = [voter for voter in cluster.voters if not cluster.status_of(voter.member_id)]
    # No quorum confirms the member list. It is trusted only if exactly half of the voting members respond: the others
    # cannot have committed anything without them, and one more vote is enough. If more are silent, the new member may
    # have started and acknowledged writes that the responding members lack.
    if cluster.has_quorum or 2 * len(silent) != len(cluster.voters):
        return ()
    if cluster.removed_ids:
        # A response from an unlisted member shows that the list is stale.
        return ()
    # A silent member is running if another member follows it, or if it has rejected the request.
    leader_ids = {status.leader_id for status in cluster.statuses}
    if any(voter.member_id in leader_ids or cluster.is_running(voter.member_id) for voter in silent):
        return ()
    return tuple(voter for voter in silent if not voter.is_started)


def no_quorum_remedy(cluster: Cluster) -> Text:
    """Returns the next step for a cluster in which too few voting members respond."""
    unstarted = awaited_voters(cluster)
    if not unstarted:
        return terms.RESTORE_QUORUM
    voter = unstarted[0]
    start = advise(
        "The {} counts towards the quorum, and its first start ends the outage. {}{}.",
        voter.label,
        terms.FIRST_START,
        Advice(f" for peer_urls: [{', '.join(voter.peer_urls)}]", ""),
    )
    return in_order(start, Advice("", advise("If it cannot be started, run {}.", terms.playbook("status"))))


def endpoints_remedy(cluster: Cluster, members: t.Sequence[Member]) -> Text:
    """Returns the next step if no endpoint or advertised client URL leads to some of the members; otherwise empty."""
    unaddressable = [
        member
        for member in members
        if not cluster.status_of(member.member_id) and _advertises_only_unusable_urls(member)
    ]
    # Each endpoint that does not respond may be one of them, which is then down.
    if len(unaddressable) <= len(cluster.unclaimed_endpoints):
        return ""
    return advise(
        "{} may be running, but other hosts cannot use the advertised client URL {}. List all members in {}, or "
        "correct advertise-client-urls.",
        join_labels(unaddressable),
        unaddressable[0].client_urls[0],
        terms.option("endpoints"),
    )


def links_remedy(cluster: Cluster) -> Text:
    """Returns the next step if some members cannot reach each other; otherwise empty."""
    disconnected_ids: set[int] = set()
    for pair in cluster.disconnected_pairs:
        disconnected_ids.update(pair)
    members = [member for member in cluster.members if member.member_id in disconnected_ids]
    members.sort(key=lambda member: member.label)
    if not members:
        return ""
    return advise(
        "First correct the peer URLs of {}, or the network between them. {} shows what responds at each URL.",
        " and ".join(f"{member.label} ({', '.join(member.peer_urls)})" for member in members),
        Advice("etcd_cluster_info", terms.playbook("status")),
    )


def _advertises_only_unusable_urls(member: Member) -> bool:
    """Returns whether the member advertises only wildcard or loopback client URLs, which other hosts cannot use."""
    specific_urls = [url for url in member.client_urls if not _WILDCARD.search(url)]
    if not specific_urls:
        return bool(member.client_urls)
    # A loopback URL is usable if the whole cluster runs on one host.
    return are_loopback(specific_urls) and not are_loopback(member.peer_urls)


def unhealthy_voters(cluster: Cluster) -> list[tuple[Member, Diagnosis]]:
    unhealthy = []
    for voter in cluster.voters:
        fault = diagnosis(cluster, voter)
        if fault:
            unhealthy.append((voter, fault))
    return unhealthy


def describe_unhealthy(cluster: Cluster) -> str:
    """Returns text that lists the fault of each unhealthy voting member, and the pairs that cannot connect."""
    unhealthy = (f"{voter.label} {fault.description}" for voter, fault in unhealthy_voters(cluster))
    return "; ".join((*unhealthy, *describe_disconnected(cluster)))


def describe_disconnected(cluster: Cluster) -> list[str]:
    """Returns a phrase for each pair of voting members that cannot reach each other."""
    phrases = []
    for pair in cluster.disconnected_pairs:
        voters = [voter for voter in cluster.voters if voter.member_id in pair]
        if len(voters) == 2:
            phrases.append(f"{join_labels(voters)} cannot reach each other")
    return sorted(phrases)


def join_labels(members: t.Sequence[Member]) -> str:
    return " and ".join(sorted(member.label for member in members))
