# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Queries the members' unauthenticated HTTP endpoints in parallel."""

from __future__ import annotations

import time
import typing as t
from dataclasses import replace

from ..._client.errors import NOT_ETCD, EtcdError
from ..._client.gateway.http_endpoints import fetch_health
from ..._client.parallel import in_parallel
from ..._core.state.model import Cluster, EndpointHealth, EndpointMetrics, FeatureGates, Status

if t.TYPE_CHECKING:
    from ..._client.endpoint import Connection
    from .endpoint_pool import EndpointPool


def query_health(pool: EndpointPool, failures: t.Mapping[str, EtcdError]) -> tuple[EndpointHealth, ...]:
    """Returns the health of each endpoint whose status request failed, within one request timeout.

    An endpoint that only lacked a token is asked again without a login. The others keep their error.
    """
    connection = pool.connection
    limit = connection.request_timeout

    def query(url: str) -> EndpointHealth:
        try:
            return _read_health(url, connection, limit)
        except EtcdError as error:
            return EndpointHealth(url, query_error=error.message)

    urls_without_token = [url for url, error in failures.items() if error.lacks_token]
    healths = in_parallel(urls_without_token, query, limit)
    return tuple(healths.get(url) or EndpointHealth(url, query_error=error.message) for url, error in failures.items())


def _read_health(url: str, connection: Connection, timeout: float) -> EndpointHealth:
    """Reads a member's health without a login: over HTTP, or else over gRPC. Raises EtcdError."""
    deadline = time.monotonic() + timeout
    try:
        return fetch_health(url, connection, timeout)
    except EtcdError as error:
        if error.code != NOT_ETCD or connection.transport == "gateway":
            raise
    # Imported lazily: most client ports serve HTTP.
    from ..._client.grpc.grpc_health import grpc_health  # pylint: disable=import-outside-toplevel

    return grpc_health(url, connection, deadline - time.monotonic())


def with_metrics(pool: EndpointPool, cluster: Cluster) -> Cluster:
    """Returns the cluster with its version and each member's quota, feature gates and metrics, where available.

    Takes at most one request timeout.
    """
    limit = pool.connection.request_timeout
    by_url = in_parallel(list(pool.found), lambda url: pool.metrics(url, limit), limit)
    by_member = {pool.found[url]: metrics for url, metrics in by_url.items()}
    leader_first = sorted(by_member, key=lambda member_id: member_id != cluster.leader_id)
    versions = [by_member[member_id].cluster_version for member_id in leader_first]
    return replace(
        cluster,
        cluster_version=next((version for version in versions if version), ""),
        statuses=tuple(_with_quota(status, by_member.get(status.member_id)) for status in cluster.statuses),
        metrics=tuple(by_member.items()),
        feature_gates=tuple(
            FeatureGates(member_id, metrics.feature_gates)
            for member_id, metrics in by_member.items()
            if metrics.feature_gates is not None
        ),
    )


def _with_quota(status: Status, metrics: EndpointMetrics | None) -> Status:
    """Returns the status with the database quota from the metrics if it has none, as before etcd 3.6."""
    if metrics is None or status.db_size_quota:
        return status
    return replace(status, db_size_quota=metrics.quota)
