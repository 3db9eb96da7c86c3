# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Member health and quorum arithmetic."""

from __future__ import annotations

import itertools
import re
import typing as t

from .model import TIMEOUTS, Alarm, Cluster, Member, Status

# A member that lags by more entries does not count towards quorum. etcd itself rejects requests at this gap
# (server/etcdserver/v3_server.go maxGapBetweenApplyAndCommitIndex).
LAG_LIMIT = 5000

# A learner that lags by more entries is not promoted, because its vote is useless until it has caught up. etcd's own
# rule (server.go isLearnerReady: 90% of the leader's index) accepts a learner that lacks most of a small log.
READY_LAG = 1000

# etcd omits the ID 0, which it uses if it cannot tell which member is corrupt.
_ALARM = re.compile(r"(?:memberID:(\d+)\s+)?alarm:(NOSPACE|CORRUPT)")


class Quorum(t.NamedTuple):
    """The number of voting members, and how many of them are healthy.

    `link_tolerance` is set if members that cannot reach each other lower the fault tolerance.
    """

    voters: int
    healthy: int
    link_tolerance: int | None = None

    @property
    def size(self) -> int:
        """The number of votes in a majority."""
        return self.voters // 2 + 1

    @property
    def fault_tolerance(self) -> int:
        """How many more voting members can fail before writes stop; 0 if quorum is already lost."""
        return max(self.healthy - self.size, 0) if self.link_tolerance is None else self.link_tolerance

    @property
    def holds(self) -> bool:
        return self.healthy >= self.size

    def __str__(self) -> str:
        return f"{self.healthy} of {self.voters} voters healthy, quorum {self.size}, tolerates {self.fault_tolerance}"


def quorum_of(cluster: Cluster, stopped_id: int | None = None) -> Quorum:
    """The quorum now, or once a member has stopped.

    The leader needs a majority that can reach it. Without it, only members that can all reach each other are sure to
    elect another: one with more connections may have a shorter log.

    A member that has lost its vote does not count while it works. Otherwise it counts as a voting member that is down,
    because the members that have not restarted since may still need its vote.
    """
    healthy = [one.member_id for one in cluster.voters if is_healthy(cluster, one) and one.member_id != stopped_id]
    voters = len(cluster.voters) - sum(member.member_id != stopped_id for member in without_vote(cluster))
    if not cluster.disconnected_pairs:
        return Quorum(voters, len(healthy))
    if cluster.leader_id in healthy:
        unreached = {voter.member_id for voter in cluster.disconnected_from(cluster.leader_id)}
        count = len(set(healthy) - unreached)
    else:
        count = max(size for size in range(len(healthy) + 1) if _has_connected_group(cluster, healthy, size))
    quorum = Quorum(voters, count)
    for failures in range(1, quorum.fault_tolerance + 1):
        survivors = itertools.combinations(healthy, len(healthy) - failures)
        if not all(_has_connected_group(cluster, some, quorum.size) for some in survivors):
            return quorum._replace(link_tolerance=failures - 1)
    return quorum


def _has_connected_group(cluster: Cluster, member_ids: t.Sequence[int], size: int) -> bool:
    """Whether so many of the members can all reach each other."""
    return any(
        not any(one in group and other in group for one, other in cluster.disconnected_pairs)
        for group in itertools.combinations(member_ids, size)
    )


def is_healthy(cluster: Cluster, member: Member) -> bool:
    return diagnosis(cluster, member) is None


def without_vote(cluster: Cluster) -> list[Member]:
    """Returns the members whose only fault is that they have lost their vote."""
    return [voter for voter in cluster.voters if has_lost_vote(cluster, voter)]


def has_lost_vote(cluster: Cluster, member: Member) -> bool:
    """Whether that is the member's only fault."""
    found = diagnosis(cluster, member) if member.member_id in cluster.lost_vote_ids else None
    return found is not None and found.kind == VOTE_LOST


def is_healthy_cluster(cluster: Cluster) -> bool:
    """Whether the cluster has quorum, is not split, and every member, including learners, is healthy.

    Any alarm blocks writes, even one that outlives its member.
    """
    return (
        cluster.has_quorum
        and not cluster.is_split
        and not alarms_of(cluster)
        and quorum_of(cluster).holds
        and all(is_healthy(cluster, member) for member in cluster.members)
    )


def has_unreachable_live_voters(cluster: Cluster) -> bool:
    """Whether some unresponsive voting members must be running: etcd has quorum, but too few respond to form one.

    A status error without a code marks a member that is only treated as lost so that it gets replaced.
    """
    voters = {voter.member_id for voter in cluster.voters}
    answering = voters & {status.member_id for status in cluster.statuses}
    answering |= voters & {error.member_id for error in cluster.status_errors if not error.code}
    return cluster.has_quorum and not Quorum(len(voters), len(answering)).holds


# Diagnosis kinds.
UNSTARTED = "unstarted"
UNRESPONSIVE = "silent"
FOREIGN = "foreign"
NOT_FOLLOWING = "not_following"
ALARMED = "alarmed"
LAGGING = "lagging"
VOTE_LOST = "vote_lost"
# The kinds that suggest a member has no connection to its peers.
DISCONNECTED = frozenset((UNSTARTED, UNRESPONSIVE, FOREIGN, NOT_FOLLOWING))


class Diagnosis(t.NamedTuple):
    """The reason why a member is unhealthy. `description` follows the member's name in a sentence."""

    kind: str
    description: str


def diagnosis(cluster: Cluster, member: Member) -> Diagnosis | None:
    """Returns None for a healthy member.

    A healthy member has started, responds, follows the leader and can reach it, has no alarm and is within LAG_LIMIT.
    A member that is receiving a snapshot only lags, although it may serve no request until it has all of it.
    """
    found = _symptom(cluster, member)
    if found is None or not cluster.slow_disks or not may_wait_for_disk(cluster, member):
        return found
    owners = delaying_disks(cluster, member)
    if member in owners:
        return found._replace(description="is delayed by its slow disk")
    if owners:
        names = " and ".join(sorted(owner.label for owner in owners))
        return found._replace(description=f"is delayed by the slow disk of {names}")
    return found


def may_wait_for_disk(cluster: Cluster, member: Member) -> bool:
    """Whether the member is unhealthy in a way that a slow disk can cause.

    A member sends no raft message while it syncs its WAL, and its status waits for a commit of its database.
    """
    found = _symptom(cluster, member)
    if found is None or cluster.is_receiving_snapshot(member.member_id):
        return False
    error = cluster.status_error_of(member.member_id)
    return found.kind in (NOT_FOLLOWING, LAGGING) or (error is not None and error.code in TIMEOUTS)


def delaying_disks(cluster: Cluster, member: Member) -> list[Member]:
    """Returns the members for whose disks this member's requests wait. Its status needs only its own disk."""
    if member in _with_stalling_disk(cluster):
        return [member]
    status = cluster.status_of(member.member_id)
    if status is None or (cluster.has_quorum and status.leader_id != cluster.leader_id):
        return []
    return disks_delaying_quorum(cluster)


def disks_delaying_quorum(cluster: Cluster) -> list[Member]:
    """Returns the members whose disks delay every request: the leader, or those without which there is no majority."""
    stalling = [member for member in _with_stalling_disk(cluster) if member.is_voter]
    others = [voter for voter in cluster.voters if cluster.status_of(voter.member_id) and voter not in stalling]
    if not Quorum(len(cluster.voters), len(stalling) + len(others)).holds:
        return []
    if not Quorum(len(cluster.voters), len(others)).holds:
        return stalling
    leader_ids = {cluster.leader_id or status.leader_id for status in cluster.statuses}
    return [member for member in stalling if member.member_id in leader_ids]


def _with_stalling_disk(cluster: Cluster) -> list[Member]:
    member_ids = {disk.member_id for disk in cluster.slow_disks if disk.is_stalling}
    return [member for member in cluster.members if member.member_id in member_ids]


def _symptom(cluster: Cluster, member: Member) -> Diagnosis | None:
    if cluster.is_receiving_snapshot(member.member_id):
        return Diagnosis(LAGGING, "is receiving a snapshot from the leader")
    if not member.is_started:
        return Diagnosis(UNSTARTED, "never started")
    status = cluster.status_of(member.member_id)
    if status is None:
        error = cluster.status_error_of(member.member_id)
        return Diagnosis(UNRESPONSIVE, error.message if error else "was not queried")
    if status.cluster_id != cluster.cluster_id:
        return Diagnosis(FOREIGN, f"belongs to another cluster ({status.cluster_id:x})")
    if not status.leader_id:
        return Diagnosis(NOT_FOLLOWING, "sees no leader")
    if cluster.leader_id and status.leader_id != cluster.leader_id:
        return Diagnosis(NOT_FOLLOWING, f"follows another leader ({status.leader_id:x})")
    if member.member_id in cluster.one_way_partitioned_ids:
        return Diagnosis(NOT_FOLLOWING, "follows the leader but cannot send requests to it")
    return _diagnosis_if_connected(cluster, member, status)


def _diagnosis_if_connected(cluster: Cluster, member: Member, status: Status) -> Diagnosis | None:
    """Diagnoses a member that is connected to the leader, or is the leader."""
    kinds = [alarm.kind for alarm in alarms_of(cluster) if alarm.member_id == member.member_id]
    if kinds:
        return Diagnosis(ALARMED, "raised the alarm {}".format(" and ".join(kinds)))
    lag = lag_of(cluster, status)
    if lag > LAG_LIMIT:
        return Diagnosis(LAGGING, f"is {lag} raft entries behind the leader")
    if member.member_id in cluster.lost_vote_ids:
        return Diagnosis(
            VOTE_LOST, "has lost its vote: etcd lists it as a voting member, but Raft treats it as a learner"
        )
    return None


def unhealthy_reason(cluster: Cluster, member: Member) -> str:
    """The diagnosis text; empty for a healthy member."""
    found = diagnosis(cluster, member)
    return found.description if found else ""


def is_settled(cluster: Cluster) -> bool:
    """Whether all responding members follow the same leader.

    During an election they do not, and briefly appear unhealthy.
    """
    leaders = {status.leader_id for status in cluster.statuses}
    return len(leaders) <= 1 and 0 not in leaders


def alarms_of(cluster: Cluster) -> tuple[Alarm, ...]:
    """The active alarms, including those in status errors (etcd server/etcdserver/api/v3rpc/maintenance.go Status)."""
    found = set(cluster.alarms)
    for status in cluster.statuses:
        for text in status.errors:
            found.update(Alarm(int(number or 0), kind) for number, kind in _ALARM.findall(text))
    return tuple(sorted(found, key=lambda alarm: (alarm.member_id, alarm.kind)))


def has_alarm(cluster: Cluster, kind: str) -> bool:
    return any(alarm.kind == kind for alarm in alarms_of(cluster))


def leader_raft_index(cluster: Cluster) -> int:
    """The leader's raft index, or the highest reported one if the leader did not respond."""
    leader = cluster.status_of(cluster.leader_id)
    if leader:
        return leader.raft_index
    return max((status.raft_index for status in cluster.statuses if status.cluster_id == cluster.cluster_id), default=0)


def lag_of(cluster: Cluster, status: Status) -> int:
    """How many raft entries a member is behind the leader."""
    return max(leader_raft_index(cluster) - status.raft_index, 0)


def is_catching_up(cluster: Cluster, member: Member) -> bool:
    """Returns whether the member is receiving a snapshot, or responds but lags by more than READY_LAG.

    Both are transient.
    """
    if cluster.is_receiving_snapshot(member.member_id):
        return True
    status = cluster.status_of(member.member_id)
    return status is not None and lag_of(cluster, status) > READY_LAG


class Progress(t.NamedTuple):
    """A member's raft index, which is None if it does not respond, and the leader's."""

    raft_index: int | None
    leader_raft_index: int
    is_receiving_snapshot: bool = False

    @property
    def percent(self) -> int | None:
        if self.raft_index is None:
            return None
        return 100 * self.raft_index // max(self.raft_index, self.leader_raft_index, 1)


def progress_of(cluster: Cluster, member: Member) -> Progress:
    status = cluster.status_of(member.member_id)
    raft_index = status.raft_index if status else None
    return Progress(raft_index, leader_raft_index(cluster), cluster.is_receiving_snapshot(member.member_id))


def most_caught_up(cluster: Cluster, candidates: tuple[Member, ...]) -> Member | None:
    """The healthy voting member in `candidates` that reaches most others, and then has the highest applied index.

    The lower ID wins a tie.
    """

    def rank(voter: Member) -> tuple[int, int, int]:
        return len(cluster.disconnected_from(voter.member_id)), -applied_index(cluster, voter), voter.member_id

    return min((voter for voter in candidates if voter.is_voter and is_healthy(cluster, voter)), key=rank, default=None)


def applied_index(cluster: Cluster, member: Member) -> int:
    """The member's applied index; 0 if it did not respond."""
    status = cluster.status_of(member.member_id)
    return status.raft_applied_index or status.raft_index if status else 0
