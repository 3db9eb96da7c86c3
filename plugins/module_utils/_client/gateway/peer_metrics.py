# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reads a member's metrics about its peers. Most tasks need them, so this avoids the general Prometheus parser."""

from __future__ import annotations

import re
import typing as t

from ..._core.state.model import PeerCounters, RaftMetrics
from .http_session import HttpSession

if t.TYPE_CHECKING:
    from ..endpoint import Connection

_PEER_METRIC = re.compile(
    rb"\netcd_network_(active_peers|peer_sent_bytes_total|peer_received_bytes_total|peer_round_trip_time_seconds_\w+"
    rb"|snapshot_send_inflights_total|snapshot_send_failures)"
    rb'\{(?:Local="\w+",)?(?:Remote|To|From)="([0-9a-f]{1,16})"(?:,le="0\.0001")?\} '
    rb"(-?\d{1,19}(?:\.\d+)?(?:e[+-]\d\d)?)(?=\n)"
)


def fetch_raft_metrics(url: str, connection: Connection, member_id: int, timeout: float) -> RaftMetrics:
    """Reads from /metrics whether a member is a learner, and its traffic counters for each peer. Raises EtcdError.

    The result is empty if another member responds, as behind a load balancer, or if the release has no such metrics.
    """
    with HttpSession(url, connection, timeout) as session:
        content = session.read("/metrics")
    if f'\netcd_network_active_peers{{Local="{member_id:x}"'.encode() not in content:
        return RaftMetrics()
    peers: dict[int, dict[bytes, float]] = {}
    for name, peer, value in _PEER_METRIC.findall(content):
        peers.setdefault(int(peer, 16), {})[name] = float(value)
    return RaftMetrics(
        peers={peer_id: _counters(values) for peer_id, values in peers.items()},
        is_learner=b"\netcd_server_is_learner 1\n" in content,
    )


def _counters(values: t.Mapping[bytes, float]) -> PeerCounters:
    """Returns the counters for one peer, given its `etcd_network_*` metrics by name without that prefix."""
    return PeerCounters(
        is_active=values.get(b"active_peers", 0) > 0,
        samples=int(values.get(b"peer_round_trip_time_seconds_count", 0)),
        probe_seconds=values.get(b"peer_round_trip_time_seconds_sum", 0),
        has_zero_samples=values.get(b"peer_round_trip_time_seconds_bucket", 0) > 0,
        sent_bytes=values.get(b"peer_sent_bytes_total", 0),
        received_bytes=values.get(b"peer_received_bytes_total", 0),
        is_sending_snapshot=values.get(b"snapshot_send_inflights_total", 0) > 0,
        failed_snapshots=int(values.get(b"snapshot_send_failures", 0)),
    )
