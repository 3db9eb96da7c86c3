# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Decides from two readings of a member's metrics whether its disk is slow now, and what that explains.

One reading cannot tell. It counts from the start of the process, and a slow disk completes few syncs.
"""

from __future__ import annotations

import typing as t

from ..refusals import refusal as codes
from ..refusals.refusal import Refusal
from ..state.finding import Finding, Symptom
from ..state.model import Cluster, EndpointMetrics, Member, SlowDisk
from ..state.quorum import delaying_disks, disks_delaying_quorum, is_healthy, may_wait_for_disk
from .histograms import Limit, count_slower_than, describe_slow_events, event_count, events_between, upper_bound

# etcd itself logs each sync that takes over a second. Shorter delays must repeat.
_VERY_SLOW = Limit(1.024, 1, 0.5)
_SLOW = Limit(0.128, 3, 0.5)
# A request waits for several syncs in a row.
_STALLING = Limit(0.512, 1, 0.5)
MAX_WATCH_SECONDS = 12.0

_OF_TARGET = (codes.LEARNER_NOT_LIVE, codes.LEARNER_NOT_READY, codes.LEARNER_STALLED, codes.MEMBER_UNHEALTHY)
_OF_UNHEALTHY_MEMBERS = (codes.WOULD_LOSE_QUORUM, codes.REMOVE_UNHEALTHY_FIRST, codes.CLUSTER_UNSETTLED)


class DiskWatch(t.NamedTuple):
    """The first and the latest metrics of one etcd process, whose difference shows how fast its disk is now."""

    first: EndpointMetrics
    latest: EndpointMetrics

    def with_reading(self, reading: EndpointMetrics) -> DiskWatch:
        """Returns the watch with a new latest reading, unless the reading has failed or is from another process."""
        # Another process may respond after a restart, or behind a load balancer.
        if (reading.member_id, reading.started_at) != (self.first.member_id, self.first.started_at):
            return self
        return self._replace(latest=reading)

    def slow_disk(self) -> SlowDisk | None:
        """Returns the evidence that the disk was slow between the two readings, or None if it was not."""
        fsyncs = events_between(self.first.fsyncs, self.latest.fsyncs)
        commits = events_between(self.first.commits, self.latest.commits)
        figures = (
            describe_slow_events("new WAL fsyncs", fsyncs, (_VERY_SLOW, _SLOW)),
            describe_slow_events("new backend commits", commits, (_VERY_SLOW,)),
        )
        if not any(figures):
            return None
        is_stalling = _STALLING.is_reached(fsyncs) or _VERY_SLOW.is_reached(commits)
        return SlowDisk(self.first.member_id, tuple(filter(None, figures)), is_stalling)

    def needs_reading(self, seconds: float, has_symptom: bool) -> bool:
        """Returns whether the disk's speed is still undecided after watching it for `seconds`.

        `has_symptom` says whether the cluster has a problem that a slow disk could cause.
        """
        slowest = max(upper_bound(self.first.fsyncs), upper_bound(self.first.commits))
        # A member that receives no entries never syncs.
        time_limit = min(1 + _SLOW.events * slowest, MAX_WATCH_SECONDS)
        if self.slow_disk() or seconds >= time_limit:
            return False
        fsyncs = events_between(self.first.fsyncs, self.latest.fsyncs)
        fast_fsyncs = event_count(fsyncs) - count_slower_than(fsyncs, _SLOW.seconds)
        if not fast_fsyncs:
            return True
        # The database may be on another disk than the WAL. An idle member need not commit, so this takes a symptom.
        has_committed = event_count(self.latest.commits) > event_count(self.first.commits)
        was_slow = count_slower_than(self.first.commits, _VERY_SLOW.seconds) > 0
        return was_slow and not has_committed and has_symptom


def has_been_slow(metrics: EndpointMetrics) -> bool:
    """Returns whether a member has had enough slow syncs since its start for its disk to be worth watching."""
    return (
        count_slower_than(metrics.fsyncs, _SLOW.seconds) >= _SLOW.events
        or count_slower_than(metrics.fsyncs, _VERY_SLOW.seconds) > 0
        or count_slower_than(metrics.commits, _VERY_SLOW.seconds) > 0
    )


def has_symptom(cluster: Cluster) -> bool:
    """Returns whether the cluster has a problem that a slow disk could cause."""
    return not cluster.has_quorum or any(may_wait_for_disk(cluster, member) for member in cluster.members)


def slow_disk_remedy(names: str) -> str:
    """Returns the next step for the slow disks of the named members."""
    return f"Move other workloads off the disk of {names}, or give etcd a faster one."


def slow_disk_finding(name: str, evidence: t.Sequence[str], explains: tuple[Symptom, ...]) -> Finding:
    """Returns the finding for a disk that was slow while it was watched."""
    message = f"The disk of {name} is delaying writes."
    return Finding("slow_disk", message, slow_disk_remedy(name), name, tuple(evidence), explains)


def symptoms_of(cluster: Cluster, owner: Member) -> tuple[Symptom, ...]:
    """Returns the findings that a slow disk of the member `owner` explains."""
    # A broken link is never among them, because its evidence depends on no disk.
    if owner not in delaying_disks(cluster, owner):
        return ()
    symptoms = [Symptom("lag", owner.name), Symptom("leader_changes")]
    for member in cluster.members:
        if owner in delaying_disks(cluster, member):
            symptoms.append(Symptom("data_not_compared", member.name))
            if may_wait_for_disk(cluster, member):
                symptoms.append(Symptom("member_unhealthy", member.name))
    unhealthy = [voter for voter in cluster.voters if not is_healthy(cluster, voter)]
    if any(Symptom("member_unhealthy", voter.name) in symptoms for voter in unhealthy):
        symptoms += [Symptom("no_fault_tolerance"), Symptom("too_few_healthy")]
    if owner in disks_delaying_quorum(cluster):
        symptoms.append(Symptom("no_quorum"))
    return tuple(symptoms)


def slow_disk_may_explain(cluster: Cluster, refusal: Refusal) -> bool:
    """Returns whether a slow disk could be the cause of this refusal, so that the disks are worth watching."""
    if refusal.code in _OF_TARGET:
        return True
    return refusal.code in (codes.NO_QUORUM, *_OF_UNHEALTHY_MEMBERS) and has_symptom(cluster)


def with_disk_as_cause(cluster: Cluster, refusal: Refusal, target: Member | None, leaves: bool) -> Refusal | None:
    """Returns the refusal with the stalling disks that cause it, or None if none do.

    `target` is the member that the refused change concerns, and `leaves` says whether it is to stop or be removed.
    """
    if refusal.code == codes.NO_QUORUM:
        owners = disks_delaying_quorum(cluster)
    else:
        owners = []
        for member in _blocking_members(cluster, refusal, target, leaves):
            owners += delaying_disks(cluster, member)
    slow = {disk.member_id: disk for disk in cluster.slow_disks}
    return with_stalling_disks(refusal, {owner.label: slow[owner.member_id] for owner in owners})


def with_stalling_disks(refusal: Refusal, disks: t.Mapping[str, SlowDisk]) -> Refusal | None:
    """Returns the refusal with the evidence and the next step for the disks that stall, or None if none stalls.

    `disks` is keyed by member name or URL.
    """
    names = sorted(name for name, disk in disks.items() if disk.is_stalling)
    if not names:
        return None
    figures = [f"on {name}, {disks[name].evidence[0]}" for name in names]
    return refusal._replace(
        message="; ".join((refusal.message, *figures)), next_step=slow_disk_remedy(" and ".join(names))
    )


def _blocking_members(cluster: Cluster, refusal: Refusal, target: Member | None, leaves: bool) -> list[Member]:
    """Returns the members that the refusal is about, and that may be waiting for a disk."""
    if refusal.code in _OF_TARGET and target is not None:
        if cluster.is_receiving_snapshot(target.member_id):
            return []
        return [target]
    remaining = [voter for voter in cluster.voters if not (leaves and voter == target)]
    return [voter for voter in remaining if may_wait_for_disk(cluster, voter)]
