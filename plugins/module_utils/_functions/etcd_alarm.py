# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""etcd_alarm: disarms alarms."""

from __future__ import annotations

import typing as t

from .._core.health.alarms import DisarmOptions, Hash, alarms_text, plan_disarming
from .._core.member.plan import Verdict
from .._core.records.cluster import Disarmed
from .._core.refusals.remedy import DISARM
from .._core.state.model import CORRUPT, Cluster
from .._core.state.quorum import has_alarm
from .._core.state.steps import Step
from .._operations.admin.maintenance import Outcome, maintain
from .._operations.cluster.endpoint_pool import EndpointPool
from .._operations.cluster.keyspace import compare_keyspaces
from .advice import possible_advice
from .connection import connection_of
from .etcd_alarm_info import Alarms, alarm_data, observe_with_quotas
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


class AlarmResult(MaintenanceOutcome, Disarmed, Alarms):
    """The result of etcd_alarm."""

    diff: dict[str, str]


def disarm_alarms(
    *,
    connection: ConnectionOptions,
    state: str = "absent",
    compact: bool = False,
    data_dir: str = "",
    disks: t.Sequence[DiskOption] | None = None,
    lease: LeaseOption | None = None,
    accept: t.Sequence[str] = (),
    wait_timeout: float = 120.0,
    check_mode: bool = False,
) -> AlarmResult:
    """Disarms the alarms. Raises Refused, ApplyFailed, EtcdError, InvalidEndpoint."""
    # The module has only one state.
    del state
    options = DisarmOptions(compact, frozenset(accept))
    with possible_advice(accept, DISARM), EndpointPool(connection_of(connection)) as pool:
        planner = with_space_check(
            lambda cluster, done: _plan_with_hashes(pool, cluster, options, done), disks, accept, data_dir
        )
        with under_lease(lease, check_mode, planner) as leased_planner:
            outcome = maintain(pool, leased_planner, wait_timeout, check_mode, observe_with_quotas)
    return _result_of(outcome, check_mode)


def _plan_with_hashes(pool: EndpointPool, cluster: Cluster, options: DisarmOptions, done: t.Sequence[Step]) -> Verdict:
    """Plans how to disarm the alarms. With a CORRUPT alarm, it first queries the members' keyspace hashes."""
    hashes: list[Hash] = []
    if has_alarm(cluster, CORRUPT):
        comparison = compare_keyspaces(pool, cluster)
        hashes = [Hash(reply.member_id, reply.hash, reply.compact_revision) for reply in comparison.hashes]
    return plan_disarming(cluster, options, hashes, done)


def _result_of(outcome: Outcome, check_mode: bool) -> AlarmResult:
    after = outcome.after
    return {
        **maintenance_data(outcome, check_mode),
        **alarm_data(after),
        "compacted_revision": outcome.compacted_revision,
        "diff": {
            "before": alarms_text(outcome.before),
            "after": alarms_text(after) + check_mode_diff(outcome, check_mode),
        },
    }
