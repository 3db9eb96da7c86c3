# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# Note that this module util is **PRIVATE** to the collection. It can have breaking changes at any time.
# Do not use this from other collections or standalone plugins/modules!
"""Health concerns to report to an operator, each with a stable code."""

from __future__ import annotations

import typing as t
from dataclasses import dataclass

from ..refusals.advice import MODULE, wording
from ..refusals.duplicates import check_endpoints_distinct
from ..refusals.refusal import Refusal
from ..state.model import Cluster, hex_id
from ..state.quorum import ALARMED, LAG_LIMIT, alarms_of, diagnosis, has_unreachable_live_voters, lag_of, quorum_of
from ..state.version_skew import describe_skew, minor_text
from ..state.versions import CRITICAL_BUGS, affected
from ..tls.expiry import Expiring, expiry_lines

# Quota usage at which the operator must act. etcd rejects writes at 100%.
QUOTA_LIMIT_PERCENT = 90
# A smaller database is not worth defragmenting, however much of it is free.
FRAGMENTED_BYTES = 100 * 1024 * 1024


@dataclass(frozen=True)
class Concern:
    code: str
    message: str


def concerns(cluster: Cluster, expiring: t.Iterable[Expiring] = ()) -> tuple[Concern, ...]:
    """All concerns, most severe first, followed by expiring certificates."""
    found = tuple(concern for find in _FINDERS for concern in find(cluster))
    return (*found, *(Concern("certificate_expires", line) for line in expiry_lines(expiring)))


def split_concern(refusal: Refusal, context: str = MODULE) -> Concern:
    return Concern(refusal.code, f"The cluster is split: {refusal.message}. {wording(refusal.next_step, context)}")


def known_faults(versions: t.Sequence[str]) -> t.Iterator[Concern]:
    """The faults for which an upgrade to these versions would be refused."""
    for rule in CRITICAL_BUGS:
        found = ", ".join(affected(rule, versions))
        if found:
            yield Concern("version_bug", f"On etcd {found} {rule.summary}. Upgrade to {rule.fixed_versions} or newer.")


def _identity(cluster: Cluster) -> t.Iterator[Concern]:
    if cluster.foreign_cluster_ids:
        ids = ", ".join(hex_id(number) for number in cluster.foreign_cluster_ids)
        yield Concern(
            "cluster_id_mismatch",
            f"Some endpoints belong to other clusters ({ids}), not to {hex_id(cluster.cluster_id)}.",
        )
    if cluster.rival_leader_ids:
        ids = ", ".join(hex_id(number) for number in cluster.rival_leader_ids)
        yield Concern("split_brain", f"The cluster is split; both halves accept writes. Their leaders are {ids}.")
    duplicated = check_endpoints_distinct(cluster)
    if duplicated:
        yield split_concern(duplicated)
    for number in cluster.removed_ids:
        yield Concern(
            "removed_member_answers",
            f"The removed member {hex_id(number)} still responds. Stop it and delete its data directory.",
        )


def _quorum(cluster: Cluster) -> t.Iterator[Concern]:
    quorum = quorum_of(cluster)
    if not cluster.has_quorum or not cluster.leader_id:
        yield Concern("no_quorum", "The cluster has no quorum: writes fail, and the member list may be stale.")
    elif not quorum.holds:
        hint = (
            "; the members that cannot be reached from here may still form the quorum"
            if has_unreachable_live_voters(cluster)
            else ""
        )
        yield Concern("too_few_healthy", f"Only {quorum}{hint}.")
    elif quorum.fault_tolerance == 0 and quorum.voters > 2:
        yield Concern("no_fault_tolerance", f"One more failure stops all writes: {quorum}.")
    if quorum.voters % 2 == 0:
        yield Concern("even_size", f"{quorum.voters} voters tolerate no more failures than {quorum.voters - 1} would.")


def _members(cluster: Cluster) -> t.Iterator[Concern]:
    for member in cluster.members:
        found = diagnosis(cluster, member)
        if not member.is_started:
            yield Concern(
                "member_unstarted", f"The {member.label} is registered, but has not started. Start it or remove it."
            )
        elif found and found.kind != ALARMED:
            yield Concern("member_unhealthy", f"{member.label} {found.description}.")
        elif member.is_learner:
            yield Concern(
                "learner_waiting",
                f"{member.label} is a learner, which does not count towards quorum until it is promoted.",
            )
    names = [member.name for member in cluster.members if member.is_started]
    for name in sorted({name for name in names if names.count(name) > 1}):
        yield Concern(
            "duplicate_name",
            f"{names.count(name)} members are named {name}; etcd allows that, but they cannot be selected by name.",
        )


def _alarms(cluster: Cluster) -> t.Iterator[Concern]:
    alarms = alarms_of(cluster)
    for kind in sorted({alarm.kind for alarm in alarms}):
        members = ((cluster.member(alarm.member_id), alarm) for alarm in alarms if alarm.kind == kind)
        names = ", ".join(sorted(member.label if member else hex_id(alarm.member_id) for member, alarm in members))
        yield Concern(
            "alarm",
            f"The {kind} alarm is active on {names} and blocks writes. Run quorum.etcd.maintain.",
        )


def _versions(cluster: Cluster) -> t.Iterator[Concern]:
    skew = describe_skew(cluster)
    if skew:
        yield Concern("version_skew", f"The members run different etcd versions: {skew}.")
    if cluster.downgrade_target:
        yield Concern(
            "downgrade",
            f"A downgrade to {minor_text(cluster.downgrade_target)} is in progress. No member can join until it ends.",
        )


def _databases(cluster: Cluster) -> t.Iterator[Concern]:
    for status in cluster.statuses:
        member = cluster.member(status.member_id)
        label = member.label if member else hex_id(status.member_id)
        if status.db_size_quota > 0 and 100 * status.db_size >= QUOTA_LIMIT_PERCENT * status.db_size_quota:
            yield Concern(
                "quota", f"{label} uses {100 * status.db_size // status.db_size_quota}% of its database quota."
            )
        if status.db_size >= FRAGMENTED_BYTES and status.db_size_in_use < status.db_size // 2:
            yield Concern(
                "fragmented",
                f"{label}'s database is {status.db_size} bytes, of which {status.db_size_in_use} are in use.",
            )
        if LAG_LIMIT // 5 < lag_of(cluster, status) <= LAG_LIMIT:
            yield Concern("lag", f"{label} is {lag_of(cluster, status)} raft entries behind the leader.")


_FINDERS: tuple[t.Callable[[Cluster], t.Iterator[Concern]], ...] = (
    _identity,
    _quorum,
    _alarms,
    _members,
    _versions,
    _databases,
)
