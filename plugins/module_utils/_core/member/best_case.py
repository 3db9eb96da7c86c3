# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Predicts the cluster in the best case: after its joining or lagging members have started and caught up."""

from __future__ import annotations

from dataclasses import replace

from ..state.model import Cluster, Member, Status
from ..state.projection import project
from ..state.quorum import leader_raft_index, most_caught_up, quorum_of
from ..state.steps import PROMOTE, Step
from .join import initial_cluster_names


def after_waiting(cluster: Cluster, excluded: Member | None) -> Cluster:
    """Returns the best state that waiting can reach: every member except `excluded` has joined and caught up."""
    for member in cluster.members:
        if member == excluded:
            continue
        if member.is_learner or not member.is_started:
            cluster = project(assume_ready(cluster, member), Step(PROMOTE, member.member_id))
        else:
            cluster = assume_caught_up(cluster, member)
    return cluster


def assume_caught_up(cluster: Cluster, member: Member) -> Cluster:
    """Assumes that the member has every raft entry, and that the others can connect to it."""
    if cluster.is_receiving_snapshot(member.member_id):
        cluster = assume_started(cluster, member.member_id, _name_of(cluster, member))
    leader_index = leader_raft_index(cluster)
    statuses = []
    for status in cluster.statuses:
        if status.member_id == member.member_id:
            statuses.append(replace(status, raft_index=max(status.raft_index, leader_index)))
        else:
            statuses.append(status)
    return replace(
        cluster,
        statuses=tuple(statuses),
        live_learner_ids=(*cluster.live_learner_ids, member.member_id),
        # The run may still open a port or install a certificate. The promotion itself checks the links.
        links=tuple(link for link in cluster.links if link.target_id != member.member_id),
    )


def assume_started(cluster: Cluster, member_id: int, name: str) -> Cluster:
    """Assumes that the member runs and follows the leader. It gets the name if it has none."""
    if cluster.is_receiving_snapshot(member_id):
        # The transfer delays the member's reads, which looks like a one-way partition.
        cluster = replace(
            cluster,
            transfers=tuple(transfer for transfer in cluster.transfers if transfer.member_id != member_id),
            one_way_partitioned_ids=tuple(
                partitioned_id for partitioned_id in cluster.one_way_partitioned_ids if partitioned_id != member_id
            ),
        )
    leader_index = leader_raft_index(cluster)
    version = next((status.version for status in cluster.statuses if status.cluster_id == cluster.cluster_id), "")
    started_status = Status(
        cluster.cluster_id,
        member_id,
        version,
        leader_id=cluster.leader_id,
        raft_index=leader_index,
        raft_applied_index=leader_index,
    )
    other_statuses = [status for status in cluster.statuses if status.member_id != member_id]
    members = []
    for member in cluster.members:
        if member.member_id == member_id and not member.name:
            members.append(replace(member, name=name))
        else:
            members.append(member)
    running = replace(
        cluster,
        members=tuple(members),
        statuses=(*other_statuses, started_status),
        status_errors=tuple(error for error in cluster.status_errors if error.member_id != member_id),
    )
    if cluster.has_quorum and cluster.leader_id:
        return running
    return _assume_elected(running)


def assume_ready(cluster: Cluster, member: Member, name: str = "") -> Cluster:
    """Assumes that a joining member has started and caught up. Its default name is that of its first start."""
    started = assume_started(cluster, member.member_id, _name_of(cluster, member, name))
    return assume_caught_up(started, member)


def _name_of(cluster: Cluster, member: Member, name: str = "") -> str:
    return initial_cluster_names(cluster, member, name)[member.member_id]


def _assume_elected(cluster: Cluster) -> Cluster:
    """Assumes that the responding members elect a leader if they form a quorum."""
    # A member without a leader counts as unhealthy, so each follows a placeholder until the leader is chosen.
    electing = replace(
        cluster,
        has_quorum=True,
        leader_id=0,
        statuses=tuple(replace(status, leader_id=1) for status in cluster.statuses),
    )
    leader = most_caught_up(electing, electing.voters)
    if leader is None or not quorum_of(electing).holds:
        return cluster
    return replace(
        electing,
        leader_id=leader.member_id,
        statuses=tuple(replace(status, leader_id=leader.member_id) for status in electing.statuses),
    )
