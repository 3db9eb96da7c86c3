# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""etcd_alarm_info: lists alarms."""

from __future__ import annotations

import typing as t

from .._core.health.alarms import alarms_text
from .._core.output.report import cluster_data, member_data, member_status_data, sorted_members
from .._core.state.model import Cluster
from .._core.state.quorum import alarms_of
from .._operations.cluster.endpoint_pool import EndpointPool
from .._operations.cluster.observe import observe
from .._operations.cluster.unauthenticated import with_metrics
from .connection import connection_of
from .results import Result


def list_alarms(params: t.Mapping[str, t.Any]) -> Result:
    """Returns the cluster's alarms and the status of its members. Raises Refused, EtcdError, InvalidEndpoint."""
    with EndpointPool(connection_of(params)) as pool:
        return {"changed": False, **alarm_data(observe_with_quotas(pool))}


def observe_with_quotas(pool: EndpointPool) -> Cluster:
    """Returns the cluster state, including the storage quotas from the members' metrics."""
    return with_metrics(pool, observe(pool))


def alarm_data(cluster: Cluster) -> Result:
    """Returns the result fields that describe the cluster, its members and their alarms."""
    alarms = []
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
