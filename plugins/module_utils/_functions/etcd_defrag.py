# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""etcd_defrag: defragments members and reports the freed space."""

from __future__ import annotations

import typing as t

from .._core.health.defragmentation import Skip, Threshold, plan_defragmentation, skipped_members
from .._core.output.report import sorted_members
from .._core.state.model import Cluster, hex_id
from .._operations.admin.maintenance import maintain
from .._operations.cluster.endpoint_pool import EndpointPool
from .advice import possible_advice
from .connection import connection_of
from .maintenance import (
    DiskOption,
    LeaseOption,
    MaintenanceOutcome,
    check_mode_diff,
    maintenance_data,
    under_lease,
    with_space_check,
)

if t.TYPE_CHECKING:
    from .._core.records.connection import ConnectionOptions


class SkippedMember(t.TypedDict):
    id: str
    name: str
    reason: str


class DefragResult(MaintenanceOutcome):
    """The result of etcd_defrag."""

    # Not named `skipped`, because Ansible would report the task as skipped.
    left_alone: list[SkippedMember]
    diff: dict[str, str]


def defragment(
    *,
    connection: ConnectionOptions,
    threshold: float = 50.0,
    min_size: int = 104857600,
    members: t.Sequence[str] = (),
    disks: t.Sequence[DiskOption] | None = None,
    lease: LeaseOption | None = None,
    accept: t.Sequence[str] = (),
    wait_timeout: float = 120.0,
    check_mode: bool = False,
) -> DefragResult:
    """Defragments the members that exceed the thresholds. Raises Refused, ApplyFailed, InvalidEndpoint."""
    limits = Threshold(threshold, min_size)
    planner = with_space_check(
        lambda cluster, done: plan_defragmentation(cluster, members, limits, frozenset(accept), done), disks, accept
    )
    pool = EndpointPool(connection_of(connection))
    with possible_advice(accept), pool, under_lease(lease, check_mode, planner) as leased_planner:
        outcome = maintain(pool, leased_planner, wait_timeout, check_mode)
    return {
        **maintenance_data(outcome, check_mode),
        "left_alone": [_skip_data(skip) for skip in skipped_members(outcome.before, members, limits, outcome.done)],
        "diff": {
            "before": _sizes_text(outcome.before),
            "after": _sizes_text(outcome.after) + check_mode_diff(outcome, check_mode),
        },
    }


def _skip_data(skip: Skip) -> SkippedMember:
    return {"id": hex_id(skip.member.member_id), "name": skip.member.name, "reason": skip.reason}


def _sizes_text(cluster: Cluster) -> str:
    """Returns one side of the diff: the database size of each member that has responded, and the leader."""
    lines = []
    for member in sorted_members(cluster):
        status = cluster.status_of(member.member_id)
        if status:
            lines.append(f"{member.label}: {status.db_size} bytes, {status.db_size_in_use} in use\n")
    leader = cluster.leader.label if cluster.leader else "none"
    lines.append(f"leader: {leader}\n")
    return "".join(lines)
