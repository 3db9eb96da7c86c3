# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Preconditions for any change. They run before every plan, so they are separate from the per-change checks."""

from __future__ import annotations

from ..state.model import Cluster, hex_id
from ..state.quorum import quorum_of
from . import refusal as codes
from .refusal import Refusal


def check_changeable(cluster: Cluster) -> Refusal | None:
    """Refuses any change unless the endpoints belong to a single cluster that has quorum."""
    return check_single_cluster(cluster) or _check_quorum(cluster)


def check_single_cluster(cluster: Cluster) -> Refusal | None:
    """Refuses if the endpoints belong to different clusters, or if the cluster has a split brain."""
    if cluster.foreign_cluster_ids:
        ids = ", ".join(hex_id(number) for number in (cluster.cluster_id, *cluster.foreign_cluster_ids))
        return Refusal(
            codes.CLUSTER_ID_MISMATCH,
            f"the endpoints belong to different clusters: {ids}",
            "List only the endpoints of the cluster that you want to change. If a host that is to join it runs a "
            "cluster that is not needed, stop etcd there and move its data directory away.",
        )
    if cluster.rival_leader_ids:
        ids = ", ".join(hex_id(number) for number in cluster.rival_leader_ids)
        return Refusal(
            codes.SPLIT_BRAIN,
            f"cluster {hex_id(cluster.cluster_id)} is split in two halves that both accept writes; their leaders are "
            f"{ids}",
            "Choose the half to discard, stop it, delete its data directories, and add its members again one at a "
            "time.",
        )
    if not cluster.duplicates:
        return None
    # Imported lazily: rarely needed.
    from .duplicates import check_endpoints_distinct  # pylint: disable=import-outside-toplevel

    return check_endpoints_distinct(cluster)


def _check_quorum(cluster: Cluster) -> Refusal | None:
    """Refuses unless the cluster has a leader with quorum."""
    quorum = quorum_of(cluster)
    if cluster.has_quorum and cluster.leader_id:
        return None
    responding = sum(1 for voter in cluster.voters if cluster.status_of(voter.member_id))
    if responding >= quorum.size:
        return Refusal(
            codes.NO_QUORUM,
            f"the cluster has no leader with quorum, although {responding} of {quorum.voters} voters respond",
            "Check the member logs, the disks and the network between the peer URLs.",
            before=quorum,
        )
    # Imported lazily: most clusters have quorum, and every import slows down each task.
    from .quorum import describe_unhealthy, no_quorum_remedy  # pylint: disable=import-outside-toplevel

    return Refusal(
        codes.NO_QUORUM,
        f"the cluster has lost quorum: {responding} of {quorum.voters} voters respond, {quorum.size} are needed "
        f"({describe_unhealthy(cluster)})",
        no_quorum_remedy(cluster),
        before=quorum,
    )
