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
    """What one host shows about the cluster that it belongs to. IDs are hexadecimal, and empty if unknown.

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
    """A cluster, and the hosts whose data or history belongs to it."""

    cluster_id: str
    hosts: tuple[Evidence, ...]

    @property
    def labels(self) -> str:
        """The host names, separated by commas."""
        return ", ".join(evidence.host for evidence in self.hosts)

    @property
    def names(self) -> set[str]:
        """The names that the hosts have for the cluster."""
        return {evidence.name for evidence in self.hosts if evidence.name}

    @property
    def has_data(self) -> bool:
        return any(evidence.cluster_id for evidence in self.hosts)

    @property
    def is_running(self) -> bool:
        return self.has_data and any(evidence.is_running for evidence in self.hosts)

    @property
    def revision(self) -> int | None:
        return max((evidence.revision for evidence in self.hosts if evidence.revision is not None), default=None)

    @property
    def replaced_ids(self) -> set[str]:
        return {replaced_id for evidence in self.hosts for replaced_id in evidence.replaced_ids}

    def has_replaced(self, predecessor: HostedCluster) -> bool:
        """Returns whether this cluster has replaced `predecessor`, as by a restore."""
        if self.names and predecessor.names and self.names.isdisjoint(predecessor.names):
            return False
        # Restoring a snapshot again brings its cluster ID back, so two clusters may each have replaced the other.
        return predecessor.cluster_id in self.replaced_ids and self.cluster_id not in predecessor.replaced_ids


class Identification(t.NamedTuple):
    """The clusters on a group of hosts. `current` is None if no host has data, or if the evidence does not decide."""

    clusters: tuple[HostedCluster, ...]
    current: HostedCluster | None

    @property
    def others(self) -> list[HostedCluster]:
        return [cluster for cluster in self.clusters if cluster != self.current]

    @property
    def other_hosts(self) -> set[str]:
        """The names of the hosts that belong to a cluster other than the current one."""
        return {evidence.host for cluster in self.others for evidence in cluster.hosts}

    @property
    def runs_only_current(self) -> bool:
        return [cluster for cluster in self.clusters if cluster.is_running] == [self.current]

    def successor_of(self, cluster: HostedCluster) -> HostedCluster | None:
        return next((candidate for candidate in self.clusters if candidate.has_replaced(cluster)), None)

    def describe(self, cluster: HostedCluster) -> str:
        """Returns a cluster's ID, hosts and state as text for a message."""
        details = sorted(cluster.names)
        if cluster.is_running:
            details.append("running")
        elif cluster.has_data:
            details.append("stopped")
        else:
            details.append("its data is missing")
        if cluster.revision is not None:
            details.append(f"revision {cluster.revision}")
        successor = self.successor_of(cluster)
        if successor:
            details.append(f"replaced by {successor.cluster_id}")
        return f"{cluster.cluster_id} on {cluster.labels} ({', '.join(details)})"

    def refusal(self, next_step: Text) -> Refusal:
        """Returns the refusal for hosts that belong to different clusters."""
        details = "; ".join(map(self.describe, self.clusters))
        message = f"the hosts belong to {len(self.clusters)} different clusters: {details}"
        return Refusal(codes.CLUSTER_ID_MISMATCH, message, next_step)


def identify_clusters(hosts: t.Iterable[Evidence]) -> Identification:
    """Groups the hosts by cluster, and decides which cluster is the current one."""
    ordered = sorted(hosts, key=lambda evidence: evidence.host)
    clusters = _group_by_cluster((host.cluster_id, host) for host in ordered if host.cluster_id)
    known_ids = {"", *(cluster.cluster_id for cluster in clusters)}
    without_data = _group_by_cluster(
        (host.recorded_id, host) for host in ordered if not host.cluster_id and host.recorded_id not in known_ids
    )
    # A successor whose disk is not mounted still has the newer writes.
    clusters += tuple(cluster for cluster in without_data if any(map(cluster.has_replaced, clusters)))
    return Identification(clusters, _current_cluster(clusters))


def _current_cluster(clusters: t.Sequence[HostedCluster]) -> HostedCluster | None:
    """Returns the cluster that none has replaced or, among several such, the only running one. None if in doubt."""
    unreplaced = [cluster for cluster in clusters if not any(rival.has_replaced(cluster) for rival in clusters)]
    if len(unreplaced) == 1:
        return unreplaced[0]
    running = [cluster for cluster in unreplaced if cluster.is_running]
    # Running proves little: a member that has lost its data may have formed a cluster of its own.
    if len(running) == 1 and _is_established(running[0], unreplaced):
        return running[0]
    return None


def _group_by_cluster(pairs: t.Iterable[tuple[str, Evidence]]) -> tuple[HostedCluster, ...]:
    hosts_by_cluster: dict[str, list[Evidence]] = {}
    for cluster_id, host in pairs:
        hosts_by_cluster.setdefault(cluster_id, []).append(host)
    return tuple(HostedCluster(cluster_id, tuple(hosts)) for cluster_id, hosts in hosts_by_cluster.items())


def _is_established(cluster: HostedCluster, candidates: t.Sequence[HostedCluster]) -> bool:
    """Returns whether a running cluster can be trusted to be the current one among the candidates.

    The cluster ID that its hosts have recorded decides, if that names a candidate. Otherwise, the cluster is trusted
    unless another candidate has more hosts and is not known to be empty.
    """
    recorded_ids = {host.recorded_id for host in cluster.hosts}
    if cluster.cluster_id in recorded_ids:
        return True
    if any(rival.cluster_id in recorded_ids for rival in candidates):
        return False
    return not any(len(rival.hosts) > len(cluster.hosts) and rival.revision != _EMPTY_REVISION for rival in candidates)
