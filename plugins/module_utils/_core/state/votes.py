# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Finds members that etcd lists as voting members, but that Raft treats as learners.

That follows an update of a learner's peer URLs: see UPDATE_TURNS_LEARNER_INTO_VOTER and UPDATE_REPLAY_UNDOES_PROMOTION
in `versions`. Such a member serves clients and has a normal status, but the others need a majority without it.
"""

from __future__ import annotations

import typing as t

from .model import Cluster, RaftMetrics

# Before 3.6, `etcd_server_is_learner` ignores a promotion that arrives in a snapshot (etcd issue 17175).
_METRIC_VERSIONS = ("3.6.",)
# 3.7 takes the voters from the member list when it starts, and leaves `confState` in the database outdated.
DATABASE_VERSIONS = ("3.5.", "3.6.")


def metric_shows_votes(cluster: Cluster) -> bool:
    """Returns whether any member runs a version whose metrics reliably show that Raft treats it as a learner."""
    return any(version.startswith(_METRIC_VERSIONS) for version in cluster.versions)


def lost_votes(cluster: Cluster, metrics: t.Mapping[int, RaftMetrics], stored_ids: t.Iterable[int]) -> tuple[int, ...]:
    """Returns the IDs of the listed voting members that Raft treats as learners.

    `metrics` must have been read after the statuses. A member that has not applied its promotion yet is then a learner
    in both. `stored_ids` are the members that have lost their vote according to the files on the hosts.
    """
    suspects: set[int] = set()
    if any(version.startswith(DATABASE_VERSIONS) for version in cluster.versions):
        suspects.update(stored_ids)
    for status in cluster.statuses:
        is_raft_learner = metrics.get(status.member_id, RaftMetrics()).is_learner
        if is_raft_learner and not status.is_learner and status.version.startswith(_METRIC_VERSIONS):
            suspects.add(status.member_id)
    # A learner cannot be elected, so the leader has its vote.
    suspects.discard(cluster.leader_id)
    return tuple(voter.member_id for voter in cluster.voters if voter.member_id in suspects)
