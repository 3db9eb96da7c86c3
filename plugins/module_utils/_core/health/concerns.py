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
from ..state.model import BROKEN, NOSPACE, REJECTIONS, UNKNOWN, Cluster, Link, Member, Status, hex_id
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
from ..tls.expiry import ExpiringCertificate, expiry_lines

# Quota usage at which the operator must act. etcd rejects writes at 100%.
QUOTA_LIMIT_PERCENT = 90
# A smaller database is not worth defragmenting, however much of it is free.
FRAGMENTED_BYTES = 100 * 1024 * 1024
# A member that lags by more entries gets a warning, long before it counts as unhealthy.
_LAG_WARNING = LAG_LIMIT // 5

_REPAIR_MEMBERS = "Repair the unhealthy members before you stop any other."
_REPAIR_LINKS = "Repair the connections between the members before you stop the leader."
_AWAIT_SNAPSHOT = "Wait for the transfer to finish. Do not restart the member, because the transfer would start over."
_CATCH_UP = "Wait for it to catch up. If it does not, check its disk and its network."
_COMPARE = "Compare the members' hashes ({}). That keeps the alarm, and names the member to remove."
_RENEW = "Renew it, or run quorum.etcd.rotate_certificates if the role has issued it."


def find_concerns(cluster: Cluster, expiring: t.Iterable[ExpiringCertificate] = ()) -> tuple[Finding, ...]:
    """Returns the cluster's health problems, the most severe first, followed by expiring certificates."""
    findings: list[Finding] = []
    for find in _FINDERS:
        findings += find(cluster)
    renew = Advice(_RENEW, foreign="Renew it with the tool that manages the cluster.")
    findings += (Finding("certificate_expires", line, renew) for line in expiry_lines(expiring))
    return tuple(findings)


def split_concern(refusal: Refusal) -> Finding:
    """Converts a refusal about a split cluster into a finding."""
    return Finding(refusal.code, f"The cluster is split: {refusal.message}.", refusal.next_step)


def unverified_links(cluster: Cluster) -> t.Iterator[Finding]:
    """Yields a warning if the fault tolerance rests on connections between followers that could not be verified."""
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
    """Returns a member's name, or its hexadecimal ID if it has no name yet or has been removed."""
    member = cluster.member(member_id)
    if member and member.name:
        return member.name
    return hex_id(member_id)


def _identity_findings(cluster: Cluster) -> t.Iterator[Finding]:
    """Yields findings for endpoints of other clusters, a split brain, and removed members that still respond."""
    if cluster.foreign_cluster_ids:
        ids = ", ".join(map(hex_id, cluster.foreign_cluster_ids))
        yield Finding(
            "cluster_id_mismatch",
            f"Some endpoints belong to other clusters ({ids}), not to {hex_id(cluster.cluster_id)}.",
            advise("List only the members of one cluster in {}.", Advice("endpoints", "the inventory group")),
        )
    if cluster.rival_leader_ids:
        ids = ", ".join(map(hex_id, cluster.rival_leader_ids))
        yield Finding(
            "split_brain",
            f"The cluster is split; both halves accept writes. Their leaders are {ids}.",
            "Back up both halves, and stop the one whose writes you can give up. Its members can join the other with "
            "empty data directories.",
        )
    duplicated = check_endpoints_distinct(cluster)
    if duplicated:
        yield split_concern(duplicated)
    for member_id in map(hex_id, cluster.removed_ids):
        yield Finding(
            "removed_member_answers",
            f"The removed member {member_id} still responds.",
            "Stop it and delete its data directory.",
            member_id,
        )


def _quorum_findings(cluster: Cluster) -> t.Iterator[Finding]:
    """Yields findings if the quorum is lost or at risk, and if the number of voting members is even."""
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
        repair = _REPAIR_LINKS if cluster.disconnected_pairs else _REPAIR_MEMBERS
        yield Finding("no_fault_tolerance", message, repair, evidence=evidence)
    if quorum.voters % 2 == 0 and quorum.voters == len(cluster.voters):
        yield Finding(
            "even_size",
            f"{quorum.voters} voters tolerate no more failures than {quorum.voters - 1} would.",
            advise("Add a member ({}).", terms.ADD_MEMBER),
        )


def _member_findings(cluster: Cluster) -> t.Iterator[Finding]:
    """Yields a finding for each member that is unhealthy, has not started, or is still a learner."""
    for member in cluster.members:
        problem = diagnosis(cluster, member)
        if problem and cluster.is_receiving_snapshot(member.member_id):
            message = f"{member.label} {problem.description}."
            yield Finding("receiving_snapshot", message, _AWAIT_SNAPSHOT, name_of(cluster, member.member_id))
        elif problem and problem.kind == VOTE_LOST:
            yield Finding("vote_lost", f"{member.label} {problem.description}.", vote_remedy(member), member.name)
        elif not member.is_started:
            yield Finding(
                "member_unstarted",
                f"The {member.label} is registered, but has not started.",
                terms.or_removal(advise("Start it ({}).", terms.unless_managed_elsewhere(terms.START)), member),
                hex_id(member.member_id),
            )
        elif problem and problem.kind != ALARMED:
            message = f"{member.label} {problem.description}."
            remedy = _unhealthy_remedy(cluster, member, problem.kind)
            yield Finding("member_unhealthy", message, remedy, member.name, _raft_position(cluster, member.member_id))
        elif member.is_learner:
            yield Finding(
                "learner_waiting",
                f"{member.label} is a learner, which does not count towards quorum until it is promoted.",
                terms.or_removal(advise("Promote it ({}).", terms.promotion(member)), member),
                member.name,
                _raft_position(cluster, member.member_id),
            )


def _duplicate_name_findings(cluster: Cluster) -> t.Iterator[Finding]:
    names = [member.name for member in cluster.members if member.is_started]
    for name in sorted({name for name in names if names.count(name) > 1}):
        namesakes = (member for member in cluster.members if member.name == name)
        yield Finding(
            "duplicate_name",
            f"{names.count(name)} members are named {name}; etcd allows that, but they cannot be selected by name.",
            "Select them by ID, or restart each with a name of its own.",
            evidence=tuple(
                f"{hex_id(namesake.member_id)} at {', '.join(namesake.peer_urls)}" for namesake in namesakes
            ),
        )


def _link_findings(cluster: Cluster) -> t.Iterator[Finding]:
    """Yields a finding for each member whose peer URL other members cannot reach."""
    broken = list(_certainly_broken_links(cluster))
    for member in sorted(cluster.members, key=lambda member: member.name):
        source_ids = [link.source_id for link in broken if link.target_id == member.member_id]
        if not source_ids:
            continue
        disconnected = cluster.disconnected_from(member.member_id)
        yield Finding(
            "peer_url_unreachable",
            f"{describe_unreachable(cluster, member, source_ids)}.",
            unreachable_remedy(cluster, member),
            name_of(cluster, member.member_id),
            tuple(f"{member.label} and {peer.label} cannot reach each other" for peer in disconnected),
        )


def _certainly_broken_links(cluster: Cluster) -> t.Iterator[Link]:
    """Yields the broken links between members, except those that a fault in the opposite direction can explain."""
    broken = [link for link in cluster.links if link.state == BROKEN]
    closed = {(link.source_id, link.target_id) for link in broken if not link.loses_messages}
    for link in broken:
        # etcd also marks a peer as inactive when that peer's own connection ends, while the other direction may work.
        may_work = link.loses_messages and link.has_connected and (link.target_id, link.source_id) in closed
        if not may_work:
            yield link


def _unhealthy_remedy(cluster: Cluster, member: Member, kind: str) -> Text:
    """Returns the next step for an unhealthy member, as far as it is known without evidence from its host."""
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


def _raft_position(cluster: Cluster, member_id: int) -> tuple[str, ...]:
    """Returns a line of evidence with the member's Raft term and index, or none if it did not respond."""
    status = cluster.status_of(member_id)
    if not status:
        return ()
    return (f"raft term {status.raft_term}, index {status.raft_index}",)


def _describe_sizes(cluster: Cluster, status: Status) -> str:
    name = name_of(cluster, status.member_id)
    quota = status.db_size_quota or "unknown"
    return f"{name}: database {status.db_size} bytes, in use {status.db_size_in_use}, quota {quota}"


def _alarm_findings(cluster: Cluster) -> t.Iterator[Finding]:
    """Yields one finding for each kind of active alarm."""
    active = alarms_of(cluster)
    for kind in sorted({alarm.kind for alarm in active}):
        member_ids = {alarm.member_id for alarm in active if alarm.kind == kind}
        names = sorted(name_of(cluster, member_id) for member_id in member_ids if member_id)
        message = f"The {kind} alarm is active on {', '.join(names) or 'the cluster'} and blocks writes."
        member = names[0] if len(names) == 1 else ""
        if kind == NOSPACE:
            sizes = tuple(
                _describe_sizes(cluster, status) for status in cluster.statuses if status.member_id in member_ids
            )
            yield Finding("alarm", message, alarms.disarm_step(kind), member, sizes)
        elif alarms.are_corrupt_members_removed(cluster):
            yield Finding(
                "alarm", message, alarms.disarm_step(kind), member, ("the cluster no longer lists the member",)
            )
        else:
            # The alarm is no proof against its member: a leader with the wrong data raises it for the others.
            yield Finding("alarm", message, advise(_COMPARE, terms.DISARM), member)


def _version_findings(cluster: Cluster) -> t.Iterator[Finding]:
    """Yields findings if the members run different etcd versions, or a downgrade is in progress."""
    skew = describe_skew(cluster)
    if cluster.downgrade_target:
        finish = advise(
            "Complete the downgrade ({}), or cancel it ({}).", terms.COMPLETE_DOWNGRADE, terms.CANCEL_DOWNGRADE
        )
    else:
        finish = advise("Upgrade the older members ({}).", terms.upgrade())
    if skew:
        yield Finding("version_skew", f"The members run different etcd versions: {skew}.", finish)
    if cluster.downgrade_target:
        yield Finding(
            "downgrade",
            f"A downgrade to {minor_text(cluster.downgrade_target)} is in progress. No member can join until it ends.",
            finish,
        )


def _defragmentation_remedy(cluster: Cluster, status: Status) -> Advice:
    """Returns the next step for a fragmented database."""
    member = cluster.member(status.member_id)
    if member and member.is_learner:
        promotion = terms.join_completion(cluster, member)
        return advise("etcd defragments no learner. {} Then defragment it ({}).", promotion, terms.DEFRAGMENT)
    return advise("Defragment it ({}).", terms.DEFRAGMENT)


def _database_findings(cluster: Cluster) -> t.Iterator[Finding]:
    """Yields findings for members whose database is near its quota, is fragmented, or lags behind the leader."""
    for status in cluster.statuses:
        name = name_of(cluster, status.member_id)
        lag = lag_of(cluster, status)
        if status.db_size_quota > 0 and 100 * status.db_size >= QUOTA_LIMIT_PERCENT * status.db_size_quota:
            message = f"{name} uses {100 * status.db_size // status.db_size_quota}% of its database quota."
            yield Finding(
                "quota",
                message,
                advise("Free space ({}).", alarms.FREE_SPACE),
                name,
                (_describe_sizes(cluster, status),),
            )
        if status.db_size >= FRAGMENTED_BYTES and status.db_size_in_use < status.db_size // 2:
            yield Finding(
                "fragmented",
                f"{name}'s database is {status.db_size} bytes, of which {status.db_size_in_use} are in use.",
                _defragmentation_remedy(cluster, status),
                name,
            )
        if _LAG_WARNING < lag <= LAG_LIMIT:
            message = f"{name} is {lag} raft entries behind the leader."
            yield Finding("lag", message, _CATCH_UP, name, _raft_position(cluster, status.member_id))


_FINDERS: tuple[t.Callable[[Cluster], t.Iterator[Finding]], ...] = (
    _identity_findings,
    _link_findings,
    _quorum_findings,
    _alarm_findings,
    _member_findings,
    _duplicate_name_findings,
    _version_findings,
    _database_findings,
)
