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
        if self.link_tolerance is not None:
            return self.link_tolerance
        return max(self.healthy - self.size, 0)

    @property
    def holds(self) -> bool:
        return self.healthy >= self.size

    def __str__(self) -> str:
        return f"{self.healthy} of {self.voters} voters healthy, quorum {self.size}, tolerates {self.fault_tolerance}"


def quorum_of(cluster: Cluster, stopped_id: int | None = None) -> Quorum:
    """Counts the voting and the healthy members: now, or as if the member `stopped_id` had stopped."""
    healthy_ids = [
        voter.member_id for voter in cluster.voters if is_healthy(cluster, voter) and voter.member_id != stopped_id
    ]
    # A member that has lost its vote does not count while it works. Otherwise it counts as a voting member that is
    # down, because the members that have not restarted since may still need its vote.
    uncounted = [member for member in members_without_vote(cluster) if member.member_id != stopped_id]
    voter_count = len(cluster.voters) - len(uncounted)
    if not cluster.disconnected_pairs:
        return Quorum(voter_count, len(healthy_ids))
    quorum = Quorum(voter_count, _count_connected(cluster, healthy_ids))
    for failures in range(1, quorum.fault_tolerance + 1):
        for survivor_ids in itertools.combinations(healthy_ids, len(healthy_ids) - failures):
            if not _has_connected_group(cluster, survivor_ids, quorum.size):
                return quorum._replace(link_tolerance=failures - 1)
    return quorum


def _count_connected(cluster: Cluster, healthy_ids: t.Sequence[int]) -> int:
    """Returns how many of the healthy voting members count toward quorum when some cannot reach each other."""
    if cluster.leader_id in healthy_ids:
        # The leader needs a majority that can reach it.
        unreachable_ids = {voter.member_id for voter in cluster.disconnected_from(cluster.leader_id)}
        return len(set(healthy_ids) - unreachable_ids)
    # Only members that can all reach each other are sure to elect a new leader: a member with more connections may
    # have a shorter log.
    return max(size for size in range(len(healthy_ids) + 1) if _has_connected_group(cluster, healthy_ids, size))


def _has_connected_group(cluster: Cluster, member_ids: t.Sequence[int], size: int) -> bool:
    """Returns whether these members include a group of `size` members that can all reach each other."""
    for group in itertools.combinations(member_ids, size):
        if not any(first in group and second in group for first, second in cluster.disconnected_pairs):
            return True
    return False


def is_healthy(cluster: Cluster, member: Member) -> bool:
    return diagnosis(cluster, member) is None


def members_without_vote(cluster: Cluster) -> list[Member]:
    """Returns the listed voting members whose only fault is that Raft treats them as learners."""
    return [voter for voter in cluster.voters if has_lost_vote(cluster, voter)]


def has_lost_vote(cluster: Cluster, member: Member) -> bool:
    """Returns whether the member's only fault is that Raft treats it as a learner although it is listed as voting."""
    if member.member_id not in cluster.lost_vote_ids:
        return False
    fault = diagnosis(cluster, member)
    return fault is not None and fault.kind == VOTE_LOST


def is_healthy_cluster(cluster: Cluster) -> bool:
    """Returns whether the cluster has quorum, is not split, and every member, including learners, is healthy.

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
    """Returns whether some unresponsive voting members must be running: etcd has quorum, but no majority responds."""
    voter_ids = {voter.member_id for voter in cluster.voters}
    responding_ids = {status.member_id for status in cluster.statuses}
    # A status error without a code marks a member that is only treated as lost so that it gets replaced.
    responding_ids.update(error.member_id for error in cluster.status_errors if not error.code)
    return cluster.has_quorum and not Quorum(len(voter_ids), len(voter_ids & responding_ids)).holds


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
    """Returns why the member is unhealthy, or None if it is healthy.

    A healthy member has started, responds, follows the leader and can reach it, has no alarm and is within LAG_LIMIT.
    A member that is receiving a snapshot only lags, although it may serve no request until it has all of it.
    """
    symptom = _symptom(cluster, member)
    if symptom is None or not cluster.slow_disks or not may_wait_for_disk(cluster, member):
        return symptom
    slow_members = delaying_disks(cluster, member)
    if member in slow_members:
        return symptom._replace(description="is delayed by its slow disk")
    if slow_members:
        names = " and ".join(sorted(slow_member.label for slow_member in slow_members))
        return symptom._replace(description=f"is delayed by the slow disk of {names}")
    return symptom


def may_wait_for_disk(cluster: Cluster, member: Member) -> bool:
    """Returns whether the member is unhealthy in a way that a slow disk can cause.

    A member sends no raft message while it syncs its WAL, and its status waits for a commit of its database.
    """
    symptom = _symptom(cluster, member)
    if symptom is None or cluster.is_receiving_snapshot(member.member_id):
        return False
    error = cluster.status_error_of(member.member_id)
    return symptom.kind in (NOT_FOLLOWING, LAGGING) or (error is not None and error.code in TIMEOUTS)


def delaying_disks(cluster: Cluster, member: Member) -> list[Member]:
    """Returns the members whose stalling disks delay this member's requests, which may be the member itself."""
    if member in _members_with_stalling_disk(cluster):
        return [member]
    status = cluster.status_of(member.member_id)
    # A status request needs only the member's own disk, so no other disk explains a missing status.
    if status is None or (cluster.has_quorum and status.leader_id != cluster.leader_id):
        return []
    return disks_delaying_quorum(cluster)


def disks_delaying_quorum(cluster: Cluster) -> list[Member]:
    """Returns the members whose disks delay every request: the leader, or those without which there is no majority."""
    stalling = [member for member in _members_with_stalling_disk(cluster) if member.is_voter]
    unaffected = [voter for voter in cluster.voters if cluster.status_of(voter.member_id) and voter not in stalling]
    if not Quorum(len(cluster.voters), len(stalling) + len(unaffected)).holds:
        return []
    if not Quorum(len(cluster.voters), len(unaffected)).holds:
        return stalling
    leader_ids = {cluster.leader_id or status.leader_id for status in cluster.statuses}
    return [member for member in stalling if member.member_id in leader_ids]


def _members_with_stalling_disk(cluster: Cluster) -> list[Member]:
    member_ids = {disk.member_id for disk in cluster.slow_disks if disk.is_stalling}
    return [member for member in cluster.members if member.member_id in member_ids]


def _symptom(cluster: Cluster, member: Member) -> Diagnosis | None:
    """Returns the first sign that the member is unhealthy, without looking for a cause; None if it is healthy."""
    if cluster.is_receiving_snapshot(member.member_id):
        return Diagnosis(LAGGING, "is receiving a snapshot from the leader")
    if not member.is_started:
        return Diagnosis(UNSTARTED, "never started")
    status = cluster.status_of(member.member_id)
    if status is None:
        error = cluster.status_error_of(member.member_id)
        reason = error.message if error else "was not queried"
        return Diagnosis(UNRESPONSIVE, reason)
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
    """Returns why the leader, or a member that is connected to it, is unhealthy; None if it is healthy."""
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
    """Returns why the member is unhealthy, as a phrase such as `sees no leader`; empty if it is healthy."""
    fault = diagnosis(cluster, member)
    return fault.description if fault else ""


def is_settled(cluster: Cluster) -> bool:
    """Returns whether all responding members follow the same leader.

    During an election they do not, and briefly appear unhealthy.
    """
    leaders = {status.leader_id for status in cluster.statuses}
    return len(leaders) <= 1 and 0 not in leaders


def alarms_of(cluster: Cluster) -> tuple[Alarm, ...]:
    """Returns the active alarms, sorted by member ID."""
    alarms = set(cluster.alarms)
    for status in cluster.statuses:
        # A status lists the alarms among its errors (etcd server/etcdserver/api/v3rpc/maintenance.go Status).
        for error in status.errors:
            alarms.update(Alarm(int(member_id or 0), kind) for member_id, kind in _ALARM.findall(error))
    return tuple(sorted(alarms, key=lambda alarm: (alarm.member_id, alarm.kind)))


def has_alarm(cluster: Cluster, kind: str) -> bool:
    return any(alarm.kind == kind for alarm in alarms_of(cluster))


def leader_raft_index(cluster: Cluster) -> int:
    """Returns the leader's raft index, or the highest reported one if the leader did not respond."""
    leader = cluster.status_of(cluster.leader_id)
    if leader:
        return leader.raft_index
    return max((status.raft_index for status in cluster.statuses if status.cluster_id == cluster.cluster_id), default=0)


def lag_of(cluster: Cluster, status: Status) -> int:
    """Returns how many Raft entries a member is behind the leader."""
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
    """How far a member has caught up with the leader. `raft_index` is None if the member does not respond."""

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
    """Returns the best connected and most up-to-date healthy voting member in `candidates`, or None if there is none.

    The number of voting members that it reaches counts first, and then its applied index. The lower ID wins a tie.
    """

    def rank(voter: Member) -> tuple[int, int, int]:
        return len(cluster.disconnected_from(voter.member_id)), -applied_index(cluster, voter), voter.member_id

    return min((voter for voter in candidates if voter.is_voter and is_healthy(cluster, voter)), key=rank, default=None)


def applied_index(cluster: Cluster, member: Member) -> int:
    """Returns the member's applied index, or its Raft index if it reports none; 0 if it did not respond."""
    status = cluster.status_of(member.member_id)
    if status is None:
        return 0
    return status.raft_applied_index or status.raft_index
