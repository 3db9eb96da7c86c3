# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Decides whether a learner that is not ready is still making progress."""

from __future__ import annotations

import typing as t

from ..refusals import refusal as codes
from ..refusals.refusal import Refusal
from ..state.model import Cluster
from ..state.sizes import SLOWEST_BYTES_PER_SECOND

# A failed transfer starts over, so after this many failures a transfer is no longer progress.
MAX_FAILED_TRANSFERS = 3


class Watch(t.NamedTuple):
    """What one wait has seen of a learner.

    progress_at: the time of the latest progress, in seconds.
    raft_index: the highest that it has reported; -1 until it responds.
    leader_id, earlier_failures: the leader, and its count of failed transfers when the wait first saw it.
    """

    progress_at: float
    raft_index: int = -1
    leader_id: int = 0
    earlier_failures: int = 0


def updated(watch: Watch, cluster: Cluster, learner_id: int, now: float) -> Watch:
    """Adds an observation. The learner makes progress if its Raft index advances, or if it is receiving a snapshot."""
    status = cluster.status_of(learner_id)
    if status is not None and status.raft_index > watch.raft_index:
        watch = watch._replace(raft_index=status.raft_index, progress_at=now)
    transfer = cluster.transfer_to(learner_id)
    if transfer is None:
        return watch
    if watch.leader_id != cluster.leader_id:
        watch = watch._replace(leader_id=cluster.leader_id, earlier_failures=transfer.failures)
    # The first probe takes up to 11 s, which may be longer than the timeout. If it fails, the link counts as broken.
    is_in_flight = transfer.is_receiving or transfer.is_unconfirmed
    if is_in_flight and not _keeps_failing(watch, cluster, learner_id):
        watch = watch._replace(progress_at=now)
    return watch


def is_stalled(watch: Watch, cluster: Cluster, learner_id: int, now: float, stall_timeout: float) -> bool:
    """Returns whether the learner has made no progress for too long. `watch` includes the observation of `now`."""
    idle_seconds = now - watch.progress_at
    return idle_seconds > 0 and idle_seconds >= stall_timeout + _unobserved_seconds(watch, cluster, learner_id)


def stalled_refusal(refusal: Refusal, watch: Watch, cluster: Cluster, learner_id: int, now: float) -> Refusal:
    """Returns the refusal for a learner that has stalled. One that is only silent keeps its refusal."""
    if _keeps_failing(watch, cluster, learner_id):
        evidence = "the transfer of the snapshot keeps failing and starting over"
    elif refusal.code == codes.LEARNER_NOT_READY:
        evidence = f"its raft index has been {watch.raft_index} for {now - watch.progress_at:.0f} s"
    else:
        return refusal
    return refusal._replace(
        code=codes.LEARNER_STALLED,
        message=f"{refusal.message}; {evidence}",
        next_step="Check the learner's log, its free disk space and the connectivity to its peer URLs. "
        "If it remains stalled, remove it and add it again with an empty data directory.",
    )


def _keeps_failing(watch: Watch, cluster: Cluster, learner_id: int) -> bool:
    transfer = cluster.transfer_to(learner_id)
    return transfer is not None and transfer.failures - watch.earlier_failures >= MAX_FAILED_TRANSFERS


def _unobserved_seconds(watch: Watch, cluster: Cluster, learner_id: int) -> float:
    """Returns the time to allow for work that no metric shows.

    That is loading the received database and, without the leader's metrics, also receiving it.
    """
    transfer = cluster.transfer_to(learner_id)
    is_dead = transfer is not None and not transfer.is_connected
    if watch.raft_index > 0 or is_dead or _keeps_failing(watch, cluster, learner_id):
        return 0.0
    return max((status.db_size for status in cluster.statuses), default=0) / SLOWEST_BYTES_PER_SECOND
