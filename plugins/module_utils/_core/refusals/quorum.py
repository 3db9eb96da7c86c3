# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Builds the would_lose_quorum refusal, which lists the unhealthy voting members and how to fix each."""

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
    """`otherwise` is the next step to suggest when no unhealthy voting member is the cause."""
    before = quorum_of(cluster)
    unhealthy = unhealthy_voters(cluster)
    lagging = sum(1 for _voter, found in unhealthy if found.kind == LAGGING)
    message = f"cannot {step}: {after.healthy} of {after.voters} voters would be healthy and {after.size} are needed"
    return Refusal(
        WOULD_LOSE_QUORUM,
        "; ".join(part for part in (message, why, describe_unhealthy(cluster)) if part),
        _remedies(cluster, [one for one in unhealthy if not _is_being_removed(step, one[0])])
        or links_remedy(cluster)
        or otherwise,
        before=before,
        after=after,
        passing=Quorum(after.voters, after.healthy + lagging).holds,
    )


def _is_being_removed(step: Step, voter: Member) -> bool:
    return step.action == REMOVE and step.member_id == voter.member_id


def _remedies(cluster: Cluster, unhealthy: t.Sequence[tuple[Member, Diagnosis]]) -> Text:
    by_kind: dict[str, list[Member]] = {}
    for voter, found in unhealthy:
        by_kind.setdefault(found.kind, []).append(voter)
    return in_order(*(_remedy(cluster, kind, voters) for kind, voters in by_kind.items())) if by_kind else ""


def _remedy(cluster: Cluster, kind: str, voters: t.Sequence[Member]) -> Text:
    names, removal = labels(voters), terms.removal(voters[0])
    unlisted = endpoints_remedy(cluster, voters)
    if unlisted:
        return unlisted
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
        ALARMED: advise("Fix the cause of the alarm on {} first, then disarm it ({}).", names, terms.DISARM),
        LAGGING: f"Wait until {names} has caught up.",
        VOTE_LOST: vote_remedy(voters[0]),
    }
    return remedies[kind]


def snapshot_remedy(cluster: Cluster, members: t.Sequence[Member]) -> Text:
    """The next step after a wait, if some of the members are receiving a snapshot; otherwise empty."""
    receiving = [member for member in members if cluster.is_receiving_snapshot(member.member_id)]
    if not receiving:
        return ""
    return advise(
        "The transfer continues. Run this again, or raise {}. Do not restart {}, or the transfer starts over.",
        terms.option("wait_timeout"),
        labels(receiving),
    )


def vote_remedy(member: Member) -> Text:
    """The next step for a member that has lost its vote. etcd refuses to promote it again."""
    return advise("Rebuild {} from the other members ({}).", member.label, terms.rebuild(member.name))


def vote_lost(cluster: Cluster, member: Member, attempt: str = "") -> Refusal | None:
    """Refuses if the member has lost its vote. `attempt` begins the message."""
    if not has_lost_vote(cluster, member):
        return None
    message = f"{attempt}{member.label} {unhealthy_reason(cluster, member)}"
    return Refusal(NOT_A_VOTER, message, vote_remedy(member), before=quorum_of(cluster))


def awaited_voters(cluster: Cluster) -> tuple[Member, ...]:
    """The unstarted voting members whose first start safely restores a lost quorum, as after `etcdctl member add`.

    No quorum confirms the member list. It is trusted only if exactly half of the voting members respond: the others
    cannot have committed anything without them, and one more vote is enough. If more are silent, the member may have
    started and acknowledged writes that the responding ones lack.
    """
    silent = [voter for voter in cluster.voters if not cluster.status_of(voter.member_id)]
    if cluster.has_quorum or 2 * len(silent) != len(cluster.voters):
        return ()
    # A leader or a rejection from a silent member shows that it runs. An unlisted member shows that the list is stale.
    leader_ids = {status.leader_id for status in cluster.statuses}
    if cluster.removed_ids or any(
        voter.member_id in leader_ids or cluster.is_running(voter.member_id) for voter in silent
    ):
        return ()
    return tuple(voter for voter in silent if not voter.is_started)


def no_quorum_remedy(cluster: Cluster) -> Text:
    """The next step if too few voting members respond."""
    for voter in awaited_voters(cluster):
        start = advise(
            "The {} counts towards the quorum, and its first start ends the outage. {}{}.",
            voter.label,
            terms.FIRST_START,
            Advice(f" for peer_urls: [{', '.join(voter.peer_urls)}]", ""),
        )
        return in_order(start, Advice("", advise("If it cannot be started, run {}.", terms.playbook("status"))))
    return terms.RESTORE_QUORUM


def endpoints_remedy(cluster: Cluster, members: t.Sequence[Member]) -> Text:
    """The next step if neither an endpoint nor an advertised URL leads to some of the members; otherwise empty."""
    hidden = [one for one in members if not cluster.status_of(one.member_id) and _advertises_no_address(one)]
    # Each endpoint that does not respond may be one of them, which is then down.
    if len(hidden) <= len(cluster.unclaimed_endpoints):
        return ""
    return advise(
        "{} may be running, but other hosts cannot use the advertised client URL {}. List all members in {}, or "
        "correct advertise-client-urls.",
        labels(hidden),
        hidden[0].client_urls[0],
        terms.option("endpoints"),
    )


def links_remedy(cluster: Cluster) -> Text:
    """The next step if some members cannot reach each other; otherwise empty."""
    ids = {one for pair in cluster.disconnected_pairs for one in pair}
    members = sorted((one for one in cluster.members if one.member_id in ids), key=lambda one: one.label)
    if not members:
        return ""
    return advise(
        "First correct the peer URLs of {}, or the network between them. {} shows what responds at each URL.",
        " and ".join(f"{one.label} ({', '.join(one.peer_urls)})" for one in members),
        Advice("etcd_cluster_info", terms.playbook("status")),
    )


def _advertises_no_address(member: Member) -> bool:
    """A loopback URL is usable if the whole cluster runs on one host."""
    specific = [url for url in member.client_urls if not _WILDCARD.search(url)]
    return are_loopback(specific) and not are_loopback(member.peer_urls) if specific else bool(member.client_urls)


def unhealthy_voters(cluster: Cluster) -> list[tuple[Member, Diagnosis]]:
    found = ((voter, diagnosis(cluster, voter)) for voter in cluster.voters)
    return [(voter, one) for voter, one in found if one]


def describe_unhealthy(cluster: Cluster) -> str:
    unhealthy = (f"{voter.label} {found.description}" for voter, found in unhealthy_voters(cluster))
    return "; ".join((*unhealthy, *describe_disconnected(cluster)))


def describe_disconnected(cluster: Cluster) -> list[str]:
    pairs = ([one for one in cluster.voters if one.member_id in pair] for pair in cluster.disconnected_pairs)
    return sorted(f"{labels(pair)} cannot reach each other" for pair in pairs if len(pair) == 2)


def labels(members: t.Sequence[Member]) -> str:
    return " and ".join(sorted(member.label for member in members))
