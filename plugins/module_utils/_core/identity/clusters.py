# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Finds the clusters on a group of hosts, and which of them is current. The order of the hosts does not matter."""

from __future__ import annotations

import typing as t

from ..refusals import refusal as codes
from ..refusals.advice import Text
from ..refusals.refusal import Refusal

# The revision of a cluster to which no client has written.
_EMPTY_REVISION = 1


class Evidence(t.NamedTuple):
    """What one host shows. IDs are hexadecimal, and empty if unknown.

    cluster_id: the cluster of its data.
    recorded_id: the cluster that its history names.
    replaced_ids: the clusters that its cluster has replaced.
    is_unfinished: its member has not been ready since it got this data.
    """

    host: str
    cluster_id: str
    is_running: bool = False
    revision: int | None = None
    name: str = ""
    recorded_id: str = ""
    replaced_ids: frozenset[str] = frozenset()
    is_unfinished: bool = False


class HostedCluster(t.NamedTuple):
    cluster_id: str
    hosts: tuple[Evidence, ...]

    @property
    def labels(self) -> str:
        return ", ".join(one.host for one in self.hosts)

    @property
    def names(self) -> set[str]:
        return {one.name for one in self.hosts if one.name}

    @property
    def has_data(self) -> bool:
        return any(one.cluster_id for one in self.hosts)

    @property
    def is_running(self) -> bool:
        return self.has_data and any(one.is_running for one in self.hosts)

    @property
    def revision(self) -> int | None:
        return max((one.revision for one in self.hosts if one.revision is not None), default=None)

    @property
    def replaced_ids(self) -> set[str]:
        return {number for one in self.hosts for number in one.replaced_ids}

    def succeeds(self, other: HostedCluster) -> bool:
        """Restoring a snapshot again brings its cluster ID back, so two clusters may each have replaced the other."""
        is_related = not (self.names and other.names) or bool(self.names & other.names)
        return is_related and other.cluster_id in self.replaced_ids and self.cluster_id not in other.replaced_ids


class Identification(t.NamedTuple):
    """`current` is None if no host has data, or if the evidence does not decide."""

    clusters: tuple[HostedCluster, ...]
    current: HostedCluster | None

    @property
    def others(self) -> list[HostedCluster]:
        return [one for one in self.clusters if one != self.current]

    @property
    def other_hosts(self) -> set[str]:
        return {one.host for cluster in self.others for one in cluster.hosts}

    @property
    def runs_only_current(self) -> bool:
        return [one for one in self.clusters if one.is_running] == [self.current]

    def successor_of(self, cluster: HostedCluster) -> HostedCluster | None:
        return next((one for one in self.clusters if one.succeeds(cluster)), None)

    def describe(self, cluster: HostedCluster) -> str:
        successor = self.successor_of(cluster)
        details = [
            *sorted(cluster.names),
            "running" if cluster.is_running else "stopped" if cluster.has_data else "its data is missing",
            *([] if cluster.revision is None else [f"revision {cluster.revision}"]),
            *([f"replaced by {successor.cluster_id}"] if successor else []),
        ]
        return f"{cluster.cluster_id} on {cluster.labels} ({', '.join(details)})"

    def refusal(self, next_step: Text) -> Refusal:
        details = "; ".join(map(self.describe, self.clusters))
        message = f"the hosts belong to {len(self.clusters)} different clusters: {details}"
        return Refusal(codes.CLUSTER_ID_MISMATCH, message, next_step)


def identify(hosts: t.Iterable[Evidence]) -> Identification:
    ordered = sorted(hosts, key=lambda one: one.host)
    clusters = _grouped((one.cluster_id, one) for one in ordered if one.cluster_id)
    # A successor whose disk is not mounted still has the newer writes.
    known = {"", *(one.cluster_id for one in clusters)}
    missing = _grouped((one.recorded_id, one) for one in ordered if not one.cluster_id and one.recorded_id not in known)
    clusters += tuple(one for one in missing if any(map(one.succeeds, clusters)))
    newest = [one for one in clusters if not any(other.succeeds(one) for other in clusters)]
    if len(newest) > 1:
        running = [one for one in newest if one.is_running]
        newest = running if len(running) == 1 and _is_established(running[0], newest) else []
    return Identification(clusters, next(iter(newest), None))


def _grouped(pairs: t.Iterable[tuple[str, Evidence]]) -> tuple[HostedCluster, ...]:
    hosts: dict[str, list[Evidence]] = {}
    for cluster_id, one in pairs:
        hosts.setdefault(cluster_id, []).append(one)
    return tuple(HostedCluster(cluster_id, tuple(found)) for cluster_id, found in hosts.items())


def _is_established(cluster: HostedCluster, candidates: t.Sequence[HostedCluster]) -> bool:
    """Running proves little: a member that has lost its data may have formed a cluster of its own."""
    recorded = {one.recorded_id for one in cluster.hosts}
    return cluster.cluster_id in recorded or not any(
        other.cluster_id in recorded or (len(other.hosts) > len(cluster.hosts) and other.revision != _EMPTY_REVISION)
        for other in candidates
    )
