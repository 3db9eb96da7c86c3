# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Slow disks, slow peers and frequent elections, from etcd's metrics.

The metrics count from the start of each process. A finding therefore needs both a number and a share of slow events.
"""

from __future__ import annotations

import math
import typing as t

from ..refusals import terms
from ..refusals.advice import Advice, advise
from ..state.finding import Finding
from ..state.model import Cluster, EndpointMetrics, Histogram, hex_id
from . import disks
from .concerns import name_of
from .histograms import Limit, describe_slow_events, upper_bound

# A disk that stalls, and one that is always slow.
_FSYNC = (Limit(0.128, 10, 0.01), Limit(0.032, 50, 0.5))
_COMMIT = (Limit(0.256, 10, 0.01),)
# etcd records two smoothed round-trip times for each peer every 30 seconds. Its default heartbeat interval is 0.1 s.
# The first two are from a single probe, while the members are still starting.
_ROUND_TRIP = (Limit(0.1024, 4, 0.25),)
_LEADER_CHANGES = 4
_LEADER_CHANGES_PER_HOUR = 1

# etcd rejects an election timeout above 50 s.
_MAX_HEARTBEAT_MS = 5000
_HEARTBEATS_PER_ELECTION = 10

# The metrics do not show the timeouts, so the advice must hold for any. These settings override every preset.
_WHERE = Advice(
    "on every member, and restart one at a time",
    advise("in etcd_cluster_settings of every host, and apply that ({})", terms.playbook("deploy")),
    advise("in the configuration of every member, and restart them ({})", terms.playbook("restart")),
)
_DEFAULTS = Advice("100 and 1000", "100 and 1000, or 300 and 3000 with the preset wan", "100 and 1000")


def performance_findings(cluster: Cluster, now: float) -> list[Finding]:
    """Returns the findings about slow disks, slow peers and frequent elections. `now` is a Unix time."""
    named = (
        (name_of(cluster, member_id), metrics) for member_id, metrics in cluster.metrics if cluster.member(member_id)
    )
    members = sorted(named, key=lambda pair: pair[0])
    return [*_slow_disk_findings(cluster), *_slow_peer_findings(cluster, members), *_election_findings(members, now)]


def _slow_disk_findings(cluster: Cluster) -> t.Iterator[Finding]:
    """Yields a finding for each member whose disk is slow now, or has been slow since the member started."""
    slow_now = {disk.member_id: disk.evidence for disk in cluster.slow_disks}
    metrics_of = dict(cluster.metrics)
    for member in sorted(cluster.members, key=lambda member: member.name):
        name = name_of(cluster, member.member_id)
        metrics = metrics_of.get(member.member_id, EndpointMetrics())
        figures = (
            describe_slow_events("WAL fsyncs", metrics.fsyncs, _FSYNC),
            describe_slow_events("backend commits", metrics.commits, _COMMIT),
        )
        evidence = tuple(filter(None, figures))
        if member.member_id in slow_now:
            evidence = (*slow_now[member.member_id], *evidence)
            # Only a disk that is slow now explains other findings.
            yield disks.slow_disk_finding(name, evidence, disks.symptoms_of(cluster, member))
        elif evidence:
            message = f"The disk of {name} has delayed writes since the member started."
            yield Finding("slow_disk", message, disks.slow_disk_remedy(name), name, evidence)


def _slow_peer_findings(cluster: Cluster, members: t.Sequence[tuple[str, EndpointMetrics]]) -> t.Iterator[Finding]:
    """Yields one finding if round trips between members have been slow. `members` has each name with its metrics."""
    round_trips = _round_trips_by_link(cluster, members)
    evidence = {
        (source, target): describe_slow_events(f"round trips from {source} to {target}", histogram, _ROUND_TRIP)
        for (source, target), histogram in round_trips.items()
    }
    slow_links = sorted(link for link in round_trips if evidence[link])
    if not slow_links:
        return
    heartbeat = max(_heartbeat_for(round_trips[link]) for link in slow_links)
    in_every_link = set(slow_links[0]).intersection(*slow_links)
    member = ""
    parties = "members"
    if len(in_every_link) == 1:
        member = in_every_link.pop()
        parties = f"{member} and its peers"
    yield Finding(
        "slow_peer",
        f"Round trips between {parties} have been slow.",
        advise(
            "Check the network and the load of the hosts. If they are far apart, they need at least "
            "heartbeat-interval: {} and election-timeout: {}. If either is lower, raise it {}.",
            str(heartbeat),
            str(_HEARTBEATS_PER_ELECTION * heartbeat),
            _WHERE,
        ),
        member,
        tuple(evidence[link] for link in slow_links),
    )


def _round_trips_by_link(
    cluster: Cluster, members: t.Sequence[tuple[str, EndpointMetrics]]
) -> dict[tuple[str, str], Histogram]:
    """Returns the round-trip times between current members, by the names of the source and the target."""
    names_by_id = {hex_id(member.member_id): member.name for member in cluster.members if member.is_started}
    round_trips = {}
    for name, metrics in members:
        for peer_id, histogram in metrics.round_trips:
            # The metrics also keep removed members.
            if peer_id in names_by_id:
                round_trips[name, names_by_id[peer_id]] = histogram
    return round_trips


def _heartbeat_for(round_trips: Histogram) -> int:
    """Returns the milliseconds that cover nine of ten round trips, rounded up to a multiple of 100."""
    milliseconds = min(1000 * upper_bound(round_trips, 0.9), _MAX_HEARTBEAT_MS)
    return 100 * math.ceil(milliseconds / 100)


def _election_findings(members: t.Sequence[tuple[str, EndpointMetrics]], now: float) -> t.Iterator[Finding]:
    """Yields one finding if any member has seen frequent leader changes since its start."""
    evidence = []
    for name, metrics in members:
        # The first leader that a process sees is no change.
        changes = metrics.leaders_seen - 1
        minutes = max((now - metrics.started_at) / 60, 1)
        if changes >= max(_LEADER_CHANGES, _LEADER_CHANGES_PER_HOUR * minutes / 60):
            evidence.append(f"{name} has seen {changes} changes in {minutes:.0f} min")
    if evidence:
        yield Finding(
            "leader_changes",
            "The leader has changed often, and each election pauses writes.",
            advise(
                "Unless maintenance explains it, check the disks and the network. On slow links, double "
                "heartbeat-interval and election-timeout {}. Unless they are set, they are {}.",
                _WHERE,
                _DEFAULTS,
            ),
            evidence=tuple(evidence),
        )
