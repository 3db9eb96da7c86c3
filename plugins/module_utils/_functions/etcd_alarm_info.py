# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""etcd_alarm_info: lists alarms."""

from __future__ import annotations

import typing as t

from .._core.health.alarms import alarms_text
from .._core.output.report import cluster_data, member_data, member_status_data, sorted_members
from .._core.records.cluster import ClusterData, MemberData
from .._core.refusals.preconditions import check_single_cluster
from .._core.state.model import Cluster
from .._core.state.quorum import alarms_of
from .._operations.cluster.endpoint_pool import EndpointPool
from .._operations.cluster.exceptions import Refused
from .._operations.cluster.observe import observe
from .._operations.cluster.unauthenticated import with_metrics
from .connection import connection_of

if t.TYPE_CHECKING:
    from .._core.records.connection import ConnectionOptions


class AlarmData(t.TypedDict):
    kind: str
    # None if the member that has raised the alarm is no longer in the cluster.
    member: MemberData | None


class Alarms(ClusterData):
    """The result of etcd_alarm_info. Its members include their status."""

    alarms: list[AlarmData]
    text: str


def list_alarms(*, connection: ConnectionOptions) -> Alarms:
    """Returns the cluster's alarms and the status of its members. Raises Refused, EtcdError, InvalidEndpoint."""
    with EndpointPool(connection_of(connection)) as pool:
        cluster = observe_with_quotas(pool)
    # The result has no concerns, so it could not say that these are the alarms of the wrong cluster.
    refusal = check_single_cluster(cluster)
    if refusal:
        raise Refused(refusal)
    return alarm_data(cluster)


def observe_with_quotas(pool: EndpointPool) -> Cluster:
    """Returns the cluster state, including the storage quotas from the members' metrics."""
    return with_metrics(pool, observe(pool))


def alarm_data(cluster: Cluster) -> Alarms:
    """Returns the result fields that describe the cluster, its members and their alarms."""
    alarms: list[AlarmData] = []
    for alarm in alarms_of(cluster):
        member = cluster.member(alarm.member_id)
        member_entry = member_data(cluster, member) if member else None
        alarms.append({"kind": alarm.kind, "member": member_entry})
    return {
        **cluster_data(cluster),
        "members": [member_status_data(cluster, member) for member in sorted_members(cluster)],
        "alarms": alarms,
        "text": alarms_text(cluster),
    }
