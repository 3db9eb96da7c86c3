# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reads the HTTP endpoints on etcd's client port that need neither a token nor quorum.

These are /version, /health, /readyz, /metrics and /v2/keys (etcd server/embed/etcd.go, etcdserver/api/etcdhttp). They
do not depend on the API transport.
"""

from __future__ import annotations

import re
import typing as t

from ..._core.state.model import EndpointHealth, EndpointMetrics, Histogram, Reading, V2Keys
from ..._formats.prometheus_text import Sample, parse_samples
from .. import errors
from ..rpcs import HTTP_ENDPOINTS
from ..transport import call_error
from .http_session import MAX_MESSAGE_LENGTH, HttpSession

if t.TYPE_CHECKING:
    from ..endpoint import Connection

# Without quorum the excluded check hangs for seconds, whereas /health reports a missing leader immediately.
_READY = "/readyz?verbose&exclude=linearizable_read"
_FAILED_CHECK = re.compile(r"^\[-\](\w+)", re.MULTILINE)
_FEATURE = "etcd_server_feature_enabled"
_QUOTA = "etcd_server_quota_backend_bytes"
_KNOWN_PEERS = "etcd_network_known_peers"
_SERVER_ID = "etcd_server_id"
_STARTED = "process_start_time_seconds"
_ALLOCATIONS = "go_memstats_mallocs_total"
_FSYNCS = "etcd_disk_wal_fsync_duration_seconds_bucket"
_COMMITS = "etcd_disk_backend_commit_duration_seconds_bucket"
_ROUND_TRIPS = "etcd_network_peer_round_trip_time_seconds_bucket"
_LEADERS = "etcd_server_leader_changes_seen_total"
_BUCKET_BOUND = re.compile(r"\+Inf|[0-9]+(\.[0-9]+)?(e[+-]?[0-9]+)?")
_V2_KEY = re.compile(rb'"key":"((?:[^"\\]|\\.)*)"')
_INT64_LIMIT = 1 << 63
# etcd reports these until the leader has set the cluster version (etcdhttp/version.go).
_UNDECIDED = ("not_decided", "unknown")


def fetch_health(url: str, connection: Connection, timeout: float) -> EndpointHealth:
    """Reads a member's health without a login, within `timeout` seconds. Raises EtcdError if it is unavailable."""
    with HttpSession(url, connection, timeout) as session:
        versions = session.json("/version")
        if not versions:
            raise call_error(errors.NOT_ETCD, HTTP_ENDPOINTS, url, "/version is not served")
        failed_checks = tuple(_FAILED_CHECK.findall(session.text(_READY)))
        known_peers = [sample for sample in parse_samples(session.read("/metrics"), (_KNOWN_PEERS,)) if sample.value]
        return EndpointHealth(
            url,
            version=_version_field(versions, "etcdserver"),
            cluster_version=_version_field(versions, "etcdcluster"),
            storage_version=_version_field(versions, "storage"),
            failed_checks=failed_checks,
            known_members=len(known_peers),
            unhealthy_reason=_unhealthy_reason(session),
        )


def fetch_metrics(url: str, connection: Connection, timeout: float, with_version: bool = True) -> EndpointMetrics:
    """Reads a member's quota, feature gates, latencies and other values from /metrics. Raises EtcdError.

    With `with_version`, also reads the cluster version from /version. `timeout` limits both requests together.
    """
    with HttpSession(url, connection, timeout) as session:
        content = session.read("/metrics")
        cluster_version = _cluster_version(session) if with_version else ""
    names = (_FEATURE, _QUOTA, _FSYNCS, _COMMITS, _ROUND_TRIPS, _LEADERS, _STARTED, _SERVER_ID)
    metrics = [sample for sample in parse_samples(content, names) if 0 <= sample.value < _INT64_LIMIT]
    features = [sample for sample in metrics if sample.name == _FEATURE]
    values = {sample.name: int(sample.value) for sample in metrics}
    round_trips = _histograms(metrics, _ROUND_TRIPS)
    feature_gates = None
    if features:
        feature_gates = tuple(sorted(sample.label("name") for sample in features if sample.value))
    return EndpointMetrics(
        cluster_version=cluster_version,
        quota=values.get(_QUOTA, 0),
        feature_gates=feature_gates,
        fsyncs=_histograms(metrics, _FSYNCS).get("", ()),
        commits=_histograms(metrics, _COMMITS).get("", ()),
        round_trips=tuple(round_trips.items()),
        leaders_seen=values.get(_LEADERS, 0),
        started_at=values.get(_STARTED, 0),
        member_id=_member_id(metrics),
    )


def _cluster_version(session: HttpSession) -> str:
    """Reads the cluster version from /version; empty after a timeout."""
    try:
        return _version_field(session.json("/version"), "etcdcluster")
    except errors.EtcdError as error:
        if error.code != errors.TIMEOUT:
            raise
        # From etcd 3.6, /version reads the database, and so waits for a slow disk.
        return ""


def _member_id(metrics: t.Iterable[Sample]) -> int:
    """Returns the member ID from the `etcd_server_id` metric, or 0 if it is missing or invalid."""
    server_id = next((sample.label("server_id") for sample in metrics if sample.name == _SERVER_ID), "")
    return int(server_id, 16) if re.fullmatch(r"[0-9a-f]{1,16}", server_id) else 0


def _histograms(metrics: t.Sequence[Sample], name: str) -> dict[str, Histogram]:
    """Returns the buckets of a Prometheus histogram by peer ID. The key is empty for a metric of the member itself."""
    buckets: dict[str, list[tuple[float, int]]] = {}
    for sample in metrics:
        if sample.name == name and _BUCKET_BOUND.fullmatch(sample.label("le")):
            buckets.setdefault(sample.label("To"), []).append((float(sample.label("le")), int(sample.value)))
    return {peer: tuple(peer_buckets) for peer, peer_buckets in buckets.items()}


def fetch_process_metrics(url: str, connection: Connection, timeout: float) -> Reading:
    """Reads the member ID (0 if unknown), start time and allocation count of an etcd process. Raises EtcdError."""
    with HttpSession(url, connection, timeout) as session:
        content = session.read("/metrics")
        metrics = {sample.name: sample for sample in parse_samples(content, (_SERVER_ID, _STARTED, _ALLOCATIONS))}
    started_at = metrics[_STARTED].value if _STARTED in metrics else None
    counters = (metrics[_ALLOCATIONS].value,) if _ALLOCATIONS in metrics else ()
    return Reading(_member_id(metrics.values()), state=started_at, counters=counters)


def list_v2_keys(url: str, connection: Connection, timeout: float) -> V2Keys:
    """Returns the v2 keys that a member shows to a guest. They are unknown after a failure."""
    try:
        with HttpSession(url, connection, timeout) as session:
            status, content = session.get("/v2/keys/?sorted=true")
    except errors.EtcdError:
        # The port may serve only gRPC.
        return V2Keys(None)
    if status == 404:
        return V2Keys([])
    if status != 200:
        return V2Keys(None, is_served=status in (401, 403))
    # Not parsed as JSON, because a long list is truncated.
    first = _V2_KEY.search(content)
    return V2Keys([first[1].decode("utf-8", "replace")] if first else [], is_served=True)


def _version_field(versions: dict[str, t.Any], name: str) -> str:
    """Returns one field of a /version response; empty if it is missing or etcd has not decided it yet."""
    version = str(versions.get(name, ""))[:MAX_MESSAGE_LENGTH]
    return "" if version in _UNDECIDED else version


def _unhealthy_reason(session: HttpSession) -> str:
    """Returns the reason that etcd reports for an unhealthy member; empty if it is healthy."""
    try:
        health = session.json("/health")
    except errors.EtcdError as error:
        if error.code == errors.TIMEOUT:
            return "the health check timed out"
        return error.message
    if health.get("health") == "true":
        return ""
    return str(health.get("reason") or "not healthy")[:MAX_MESSAGE_LENGTH]
