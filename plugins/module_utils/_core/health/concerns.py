# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Health concerns to report to an operator, each with a stable code."""

from __future__ import annotations

import typing as t

from ..refusals import alarms, terms
from ..refusals.advice import Advice, Text, advise
from ..refusals.duplicates import check_endpoints_distinct
from ..refusals.peer_urls import describe_unreachable, unreachable_remedy
from ..refusals.quorum import describe_disconnected, no_quorum_remedy, vote_remedy
from ..refusals.refusal import Refusal
from ..state.finding import Finding
from ..state.model import BROKEN, NOSPACE, REJECTIONS, UNKNOWN, Cluster, Member, Status, hex_id
from ..state.quorum import (
    ALARMED,
    FOREIGN,
    LAG_LIMIT,
    LAGGING,
    NOT_FOLLOWING,
    VOTE_LOST,
    alarms_of,
    diagnosis,
    has_unreachable_live_voters,
    lag_of,
    quorum_of,
)
from ..state.version_skew import describe_skew, minor_text
from ..tls.expiry import Expiring, expiry_lines

# Quota usage at which the operator must act. etcd rejects writes at 100%.
QUOTA_LIMIT_PERCENT = 90
# A smaller database is not worth defragmenting, however much of it is free.
FRAGMENTED_BYTES = 100 * 1024 * 1024

_REPAIR_MEMBERS = "Repair the unhealthy members before you stop any other."
_REPAIR_LINKS = "Repair the connections between the members before you stop the leader."
_AWAIT_SNAPSHOT = "Wait for the transfer to finish. Do not restart the member, because the transfer would start over."
_CATCH_UP = "Wait for it to catch up. If it does not, check its disk and its network."
_COMPARE = "Compare the members' hashes ({}). That keeps the alarm, and names the member to remove."
_RENEW = "Renew it, or run quorum.etcd.rotate_certificates if the role has issued it."


def concerns(cluster: Cluster, expiring: t.Iterable[Expiring] = ()) -> tuple[Finding, ...]:
    """All concerns, most severe first, followed by expiring certificates."""
    found = tuple(concern for find in _FINDERS for concern in find(cluster))
    renew = Advice(_RENEW, foreign="Renew it with the tool that manages the cluster.")
    return (*found, *(Finding("certificate_expires", line, renew) for line in expiry_lines(expiring)))


def split_concern(refusal: Refusal) -> Finding:
    return Finding(refusal.code, f"The cluster is split: {refusal.message}.", refusal.next_step)


def unverified_links(cluster: Cluster) -> t.Iterator[Finding]:
    """Reports a fault tolerance that rests on the assumption that the followers can reach each other."""
    followers = {voter.member_id for voter in cluster.voters} - {cluster.leader_id}
    unknown = {(link.source_id, link.target_id) for link in cluster.links if link.state == UNKNOWN}
    member_ids = {source for source, target in unknown if (target, source) in unknown and {source, target} <= followers}
    if member_ids and quorum_of(cluster).fault_tolerance:
        names = " and ".join(sorted(name_of(cluster, member_id) for member_id in member_ids))
        yield Finding(
            "links_unverified",
            f"The connections between {names} are unverified, because /metrics at their client URLs does not show "
            "them. The cluster may tolerate fewer failures than reported.",
            advise("Test each peer URL from the other members' hosts ({}).", terms.playbook("status")),
        )


def name_of(cluster: Cluster, member_id: int) -> str:
    """The ID stands for a member that has no name yet, or has been removed."""
    member = cluster.member(member_id)
    return member.name if member and member.name else hex_id(member_id)


def _identity(cluster: Cluster) -> t.Iterator[Finding]:
    if cluster.foreign_cluster_ids:
        ids = ", ".join(hex_id(number) for number in cluster.foreign_cluster_ids)
        yield Finding(
            "cluster_id_mismatch",
            f"Some endpoints belong to other clusters ({ids}), not to {hex_id(cluster.cluster_id)}.",
            advise("List only the members of one cluster in {}.", Advice("endpoints", "the inventory group")),
        )
    if cluster.rival_leader_ids:
        ids = ", ".join(hex_id(number) for number in cluster.rival_leader_ids)
        yield Finding(
            "split_brain",
            f"The cluster is split; both halves accept writes. Their leaders are {ids}.",
            "Back up both halves, and stop the one whose writes you can give up. Its members can join the other with "
            "empty data directories.",
        )
    duplicated = check_endpoints_distinct(cluster)
    if duplicated:
        yield split_concern(duplicated)
    for number in map(hex_id, cluster.removed_ids):
        yield Finding(
            "removed_member_answers",
            f"The removed member {number} still responds.",
            "Stop it and delete its data directory.",
            number,
        )


def _quorum(cluster: Cluster) -> t.Iterator[Finding]:
    quorum = quorum_of(cluster)
    unhealthy = ", ".join(voter.label for voter in cluster.voters if diagnosis(cluster, voter))
    evidence = (f"unhealthy voters: {unhealthy or 'none'}", *describe_disconnected(cluster))
    if not cluster.has_quorum or not cluster.leader_id:
        message = "The cluster has no quorum: writes fail, and the member list may be stale."
        yield Finding("no_quorum", message, no_quorum_remedy(cluster), evidence=evidence)
    elif has_unreachable_live_voters(cluster):
        message = f"Only {quorum}; the members that cannot be reached from here may still form the quorum."
        yield Finding("too_few_healthy", message, "Check the network to their client URLs.", evidence=evidence)
    elif not quorum.holds:
        yield Finding("too_few_healthy", f"Only {quorum}.", _REPAIR_MEMBERS, evidence=evidence)
    elif quorum.fault_tolerance == 0 and len(cluster.voters) > 2:
        message = f"One more failure stops all writes: {quorum}."
        yield Finding(
            "no_fault_tolerance",
            message,
            _REPAIR_LINKS if cluster.disconnected_pairs else _REPAIR_MEMBERS,
            evidence=evidence,
        )
    if quorum.voters % 2 == 0 and quorum.voters == len(cluster.voters):
        yield Finding(
            "even_size",
            f"{quorum.voters} voters tolerate no more failures than {quorum.voters - 1} would.",
            advise("Add a member ({}).", terms.ADD_MEMBER),
        )


def _members(cluster: Cluster) -> t.Iterator[Finding]:
    for member in cluster.members:
        found = diagnosis(cluster, member)
        if found and cluster.is_receiving_snapshot(member.member_id):
            message = f"{member.label} {found.description}."
            yield Finding("receiving_snapshot", message, _AWAIT_SNAPSHOT, name_of(cluster, member.member_id))
        elif found and found.kind == VOTE_LOST:
            yield Finding("vote_lost", f"{member.label} {found.description}.", vote_remedy(member), member.name)
        elif not member.is_started:
            yield Finding(
                "member_unstarted",
                f"The {member.label} is registered, but has not started.",
                terms.or_removal(advise("Start it ({}).", terms.managed(terms.START)), member),
                hex_id(member.member_id),
            )
        elif found and found.kind != ALARMED:
            message, remedy = f"{member.label} {found.description}.", _remedy(cluster, member, found.kind)
            yield Finding("member_unhealthy", message, remedy, member.name, _position(cluster, member.member_id))
        elif member.is_learner:
            yield Finding(
                "learner_waiting",
                f"{member.label} is a learner, which does not count towards quorum until it is promoted.",
                terms.or_removal(advise("Promote it ({}).", terms.promotion(member)), member),
                member.name,
                _position(cluster, member.member_id),
            )
    names = [member.name for member in cluster.members if member.is_started]
    for name in sorted({name for name in names if names.count(name) > 1}):
        namesakes = (member for member in cluster.members if member.name == name)
        yield Finding(
            "duplicate_name",
            f"{names.count(name)} members are named {name}; etcd allows that, but they cannot be selected by name.",
            "Select them by ID, or restart each with a name of its own.",
            evidence=tuple(f"{hex_id(one.member_id)} at {', '.join(one.peer_urls)}" for one in namesakes),
        )


def _links(cluster: Cluster) -> t.Iterator[Finding]:
    broken = [one for one in cluster.links if one.state == BROKEN]
    closed = {(one.source_id, one.target_id) for one in broken if not one.loses_messages}
    # etcd also marks a peer as inactive when that peer's own connection ends, while the other direction may work.
    certain = [
        one
        for one in broken
        if not (one.loses_messages and one.has_connected and (one.target_id, one.source_id) in closed)
    ]
    for member in sorted(cluster.members, key=lambda one: one.name):
        sources = [one.source_id for one in certain if one.target_id == member.member_id]
        if sources:
            yield Finding(
                "peer_url_unreachable",
                f"{describe_unreachable(cluster, member, sources)}.",
                unreachable_remedy(cluster, member),
                name_of(cluster, member.member_id),
                tuple(
                    f"{member.label} and {one.label} cannot reach each other"
                    for one in cluster.disconnected_from(member.member_id)
                ),
            )


def _remedy(cluster: Cluster, member: Member, kind: str) -> Text:
    """What can be said without evidence from the member's host."""
    if kind == LAGGING:
        return _CATCH_UP
    if kind == FOREIGN:
        return "Stop the other cluster's etcd at its client URL, and start the member with its own data."
    if kind == NOT_FOLLOWING:
        return "Check that the other members run, that no disk hangs, and that the peer URLs work in both directions."
    error = cluster.status_error_of(member.member_id)
    if error and error.code in REJECTIONS:
        return "Check its certificates, and the credentials that were sent to it."
    return advise("If it is stopped, start it ({}). Otherwise, check its log and the network to it.", terms.START)


def _position(cluster: Cluster, member_id: int) -> tuple[str, ...]:
    status = cluster.status_of(member_id)
    return (f"raft term {status.raft_term}, index {status.raft_index}",) if status else ()


def _sizes(cluster: Cluster, status: Status) -> str:
    name, quota = name_of(cluster, status.member_id), status.db_size_quota or "unknown"
    return f"{name}: database {status.db_size} bytes, in use {status.db_size_in_use}, quota {quota}"


def _alarms(cluster: Cluster) -> t.Iterator[Finding]:
    active = alarms_of(cluster)
    for kind in sorted({alarm.kind for alarm in active}):
        ids = {alarm.member_id for alarm in active if alarm.kind == kind}
        names = sorted(name_of(cluster, number) for number in ids if number)
        message = f"The {kind} alarm is active on {', '.join(names) or 'the cluster'} and blocks writes."
        member = names[0] if len(names) == 1 else ""
        if kind == NOSPACE:
            sizes = tuple(_sizes(cluster, status) for status in cluster.statuses if status.member_id in ids)
            yield Finding("alarm", message, alarms.disarm_step(kind), member, sizes)
        elif alarms.has_outlived_members(cluster):
            yield Finding(
                "alarm", message, alarms.disarm_step(kind), member, ("the cluster no longer lists the member",)
            )
        else:
            # The alarm is no proof against its member: a leader with the wrong data raises it for the others.
            yield Finding("alarm", message, advise(_COMPARE, terms.DISARM), member)


def _versions(cluster: Cluster) -> t.Iterator[Finding]:
    skew = describe_skew(cluster)
    finish = (
        advise("Complete the downgrade ({}), or cancel it ({}).", terms.COMPLETE_DOWNGRADE, terms.CANCEL_DOWNGRADE)
        if cluster.downgrade_target
        else advise("Upgrade the older members ({}).", terms.upgrade())
    )
    if skew:
        yield Finding("version_skew", f"The members run different etcd versions: {skew}.", finish)
    if cluster.downgrade_target:
        yield Finding(
            "downgrade",
            f"A downgrade to {minor_text(cluster.downgrade_target)} is in progress. No member can join until it ends.",
            finish,
        )


def _databases(cluster: Cluster) -> t.Iterator[Finding]:
    for status in cluster.statuses:
        name, lag = name_of(cluster, status.member_id), lag_of(cluster, status)
        if status.db_size_quota > 0 and 100 * status.db_size >= QUOTA_LIMIT_PERCENT * status.db_size_quota:
            message = f"{name} uses {100 * status.db_size // status.db_size_quota}% of its database quota."
            yield Finding(
                "quota", message, advise("Free space ({}).", alarms.FREE_SPACE), name, (_sizes(cluster, status),)
            )
        if status.db_size >= FRAGMENTED_BYTES and status.db_size_in_use < status.db_size // 2:
            yield Finding(
                "fragmented",
                f"{name}'s database is {status.db_size} bytes, of which {status.db_size_in_use} are in use.",
                advise("Defragment it ({}).", Advice("etcd_defrag", terms.playbook("maintain"))),
                name,
            )
        if LAG_LIMIT // 5 < lag <= LAG_LIMIT:
            message = f"{name} is {lag} raft entries behind the leader."
            yield Finding("lag", message, _CATCH_UP, name, _position(cluster, status.member_id))


_FINDERS: tuple[t.Callable[[Cluster], t.Iterator[Finding]], ...] = (
    _identity,
    _links,
    _quorum,
    _alarms,
    _members,
    _versions,
    _databases,
)
