# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The part of cluster_plan that only a restore needs."""

from __future__ import annotations

import typing as t

from .._core.backup.restore_plan import Source, plan_restore
from .._core.state.hosts import Host, Overrides
from .._formats.raft.bootstrap_files import restored_cluster
from .._operations.admin.deployment import Planner


def restoration_planner(
    hosts: tuple[Host, ...], overrides: Overrides, snapshot: t.Mapping[str, t.Any], token: str, has_password: bool
) -> Planner:
    """Returns a planner for the cluster that etcd_snapshot_restore creates on the hosts from a snapshot and a token."""
    initial_cluster = {host.name: host.peer_urls for host in hosts}
    source = Source(
        path=snapshot["path"],
        cluster_id=restored_cluster(initial_cluster, token, snapshot["sha256"]).cluster_id,
        release=snapshot.get("storage_version") or snapshot.get("cluster_version") or "",
        has_authentication=bool(snapshot.get("authentication")),
    )
    return lambda cluster: plan_restore(cluster, hosts, source, overrides, has_password)
