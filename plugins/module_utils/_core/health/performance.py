# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# Note that this module util is **PRIVATE** to the collection. It can have breaking changes at any time.
# Do not use this from other collections or standalone plugins/modules!
"""Slow disks, slow peers and frequent elections, from etcd's metrics.

The metrics count from the start of each process. A finding therefore needs both a number and a share of slow events.
"""

from __future__ import annotations

import typing as t

from ..refusals.advice import Advice, advise
from ..state.finding import Finding
from ..state.model import Cluster, EndpointMetrics, hex_id
from . import disks
from .concerns import name_of
from .histograms import Limit, excess

# A disk that stalls, and one that is always slow.
_FSYNC = (Limit(0.128, 10, 0.01), Limit(0.032, 50, 0.5))
_COMMIT = (Limit(0.256, 10, 0.01),)
# etcd records two smoothed round-trip times for each peer every 30 seconds. Its default heartbeat interval is 0.1 s.
# The first two are from a single probe, while the members are still starting.
_ROUND_TRIP = (Limit(0.1024, 4, 0.25),)
_LEADER_CHANGES, _LEADER_CHANGES_PER_HOUR = 4, 1

_TIMEOUTS = Advice(
    "raise heartbeat-interval and election-timeout",
    "set etcd_cluster_preset to wan, and run quorum.etcd.deploy",
    "raise heartbeat-interval and election-timeout",
)


def performance_findings(cluster: Cluster, now: float) -> list[Finding]:
    """`now` is in seconds since the epoch."""
    named = ((name_of(cluster, number), metrics) for number, metrics in cluster.metrics if cluster.member(number))
    members = sorted(named, key=lambda pair: pair[0])
    return [*_disks(cluster), *_peers(cluster, members), *_elections(members, now)]


def _disks(cluster: Cluster) -> t.Iterator[Finding]:
    """Only a disk that is slow now explains other findings."""
    slow_now = {disk.member_id: disk.evidence for disk in cluster.slow_disks}
    metrics_of = dict(cluster.metrics)
    for member in sorted(cluster.members, key=lambda member: member.name):
        name = name_of(cluster, member.member_id)
        metrics = metrics_of.get(member.member_id, EndpointMetrics())
        figures = (excess("WAL fsyncs", metrics.fsyncs, _FSYNC), excess("backend commits", metrics.commits, _COMMIT))
        evidence = tuple(filter(None, figures))
        if member.member_id in slow_now:
            message = f"The disk of {name} is delaying writes."
            evidence = (*slow_now[member.member_id], *evidence)
            yield Finding("slow_disk", message, disks.remedy(name), name, evidence, disks.symptoms_of(cluster, member))
        elif evidence:
            message = f"The disk of {name} has delayed writes since the member started."
            yield Finding("slow_disk", message, disks.remedy(name), name, evidence)


def _peers(cluster: Cluster, members: t.Sequence[tuple[str, EndpointMetrics]]) -> t.Iterator[Finding]:
    # The metrics also keep removed members.
    peers = {hex_id(member.member_id): member.name for member in cluster.members if member.is_started}
    links = {
        (name, peers[peer]): excess(f"round trips from {name} to {peers[peer]}", histogram, _ROUND_TRIP)
        for name, metrics in members
        for peer, histogram in metrics.round_trips
        if peer in peers
    }
    slow = sorted(link for link, excess in links.items() if excess)
    if slow:
        common = set(slow[0]).intersection(*slow)
        member = common.pop() if len(common) == 1 else ""
        yield Finding(
            "slow_peer",
            f"Round trips between {f'{member} and its peers' if member else 'members'} have been slow.",
            advise("Check the network and the load of the hosts. If they are far apart, {}.", _TIMEOUTS),
            member,
            tuple(links[link] for link in slow),
        )


def _elections(members: t.Sequence[tuple[str, EndpointMetrics]], now: float) -> t.Iterator[Finding]:
    evidence = []
    for name, metrics in members:
        # The first leader that a process sees is no change.
        changes, minutes = metrics.leaders_seen - 1, max((now - metrics.started_at) / 60, 1)
        if changes >= max(_LEADER_CHANGES, _LEADER_CHANGES_PER_HOUR * minutes / 60):
            evidence.append(f"{name} has seen {changes} changes in {minutes:.0f} min")
    if evidence:
        yield Finding(
            "leader_changes",
            "The leader has changed often, and each election pauses writes.",
            advise("Unless maintenance explains it, check the disks and the network. On slow links, {}.", _TIMEOUTS),
            evidence=tuple(evidence),
        )
