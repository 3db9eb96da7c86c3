# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What is read from the pages that etcd shows to anyone."""

from __future__ import annotations

import contextlib
import http.server
import threading

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._client import errors
from ansible_collections.quorum.etcd.plugins.module_utils._client.endpoint import Connection
from ansible_collections.quorum.etcd.plugins.module_utils._client.errors import EtcdError
from ansible_collections.quorum.etcd.plugins.module_utils._client.gateway.http_endpoints import (
    fetch_health,
    fetch_metrics,
)
from ansible_collections.quorum.etcd.plugins.module_utils._client.gateway.peer_metrics import fetch_raft_metrics
from ansible_collections.quorum.etcd.plugins.module_utils._core.state.model import (
    EndpointHealth,
    EndpointMetrics,
    PeerCounters,
)

METRICS = """etcd_network_known_peers{Local="a",Remote="a"} 1
etcd_network_known_peers{Local="a",Remote="b"} 1
etcd_network_known_peers{Local="a",Remote="removed"} 0
etcd_server_feature_enabled{name="PriorityRequest",stage="ALPHA"} 0
etcd_server_feature_enabled{name="LeaseCheckpoint",stage="ALPHA"} 1
etcd_server_quota_backend_bytes 2.147483648e+09
"""
HANGS = (0, "")
LEADERLESS = {
    "/version": (200, '{"etcdserver":"3.7.3","etcdcluster":"3.7.0","storage":"3.6.0"}'),
    "/readyz": (503, "[+]serializable_read ok\n[-]non_learner failed: learner\n"),
    "/metrics": (200, METRICS),
    "/health": (503, '{"health":"false","reason":"RAFT NO LEADER"}\n'),
}


@contextlib.contextmanager
def serving(pages):
    """Shows these pages, each a status and a text; any other is not found."""
    over = threading.Event()

    class Pages(http.server.BaseHTTPRequestHandler):
        protocol_version = "HTTP/1.1"

        def do_GET(self):
            status, text = pages.get(self.path.partition("?")[0], (404, "404 page not found\n"))
            if (status, text) == HANGS:
                over.wait()
                return
            self.send_response(status)
            self.send_header("Content-Length", str(len(text)))
            self.end_headers()
            self.wfile.write(text.encode())

        def log_message(self, *_words):
            pass

    server = http.server.ThreadingHTTPServer(("127.0.0.1", 0), Pages)
    thread = threading.Thread(target=server.serve_forever, kwargs={"poll_interval": 0.01}, daemon=True)
    thread.start()
    try:
        yield f"http://127.0.0.1:{server.server_port}"
    finally:
        over.set()
        server.shutdown()
        server.server_close()


def health_of(pages, seconds=60.0):
    with serving(pages) as url:
        return fetch_health(url, Connection(), seconds), url


def test_a_member_without_a_leader():
    health, url = health_of(LEADERLESS)
    assert health == EndpointHealth(url, "3.7.3", "3.7.0", "3.6.0", "RAFT NO LEADER", ("non_learner",), 2)


def test_a_healthy_member_of_a_release_that_tells_less():
    pages = {
        "/version": (200, '{"etcdserver":"3.4.23","etcdcluster":"not_decided"}'),
        "/health": (200, '{"health":"true"}'),
    }
    health, url = health_of(pages)
    assert health == EndpointHealth(url, "3.4.23")


@pytest.mark.parametrize(
    ("page", "trouble"),
    [
        (HANGS, "the health check timed out"),
        ((200, "[]"), "/health is not from etcd"),
        ((503, '{"health":"false"}'), "not healthy"),
    ],
)
def test_what_is_known_is_told_also_where_the_health_is_not(page, trouble):
    health, _url = health_of({**LEADERLESS, "/health": page}, 2.0 if page == HANGS else 60.0)
    assert health.version == "3.7.3"
    assert health.unhealthy_reason.endswith(trouble)


def test_who_is_no_etcd_tells_nothing():
    with serving({"/version": (200, "<html>")}) as url, pytest.raises(EtcdError) as caught:
        fetch_health(url, Connection(), 60.0)
    assert caught.value.code == errors.NOT_ETCD


def test_figures():
    with serving(LEADERLESS) as url:
        assert fetch_metrics(url, Connection(), 60.0) == EndpointMetrics("3.7.0", 1 << 31, ("LeaseCheckpoint",))
    with serving({"/version": (200, '{"etcdserver":"3.5.34","etcdcluster":"3.5.0"}')}) as url:
        assert fetch_metrics(url, Connection(), 60.0) == EndpointMetrics("3.5.0")


@pytest.mark.parametrize("quota", ["+Inf", "NaN", "-1"])
def test_a_quota_that_is_no_size_is_not_known(quota):
    with serving({**LEADERLESS, "/metrics": (200, f"etcd_server_quota_backend_bytes {quota}\n")}) as url:
        assert fetch_metrics(url, Connection(), 60.0).quota == 0


def test_json_without_a_bottom_is_not_etcds():
    with serving({"/version": (200, "[" * 100_000)}) as url, pytest.raises(EtcdError) as caught:
        fetch_health(url, Connection(), 60.0)
    assert caught.value.code == errors.NOT_ETCD


def test_of_long_words_the_beginning_is_told():
    health, _url = health_of({**LEADERLESS, "/health": (503, f'{{"reason":"{"x" * 100_000}"}}')})
    assert health.unhealthy_reason == "x" * 2000


def test_who_refuses_connections():
    with serving({}) as url:
        pass
    with pytest.raises(EtcdError) as caught:
        fetch_metrics(url, Connection(), 60.0)
    assert caught.value.code == errors.CONNECTION_REFUSED


PEER_METRICS = """# TYPE etcd_network_active_peers gauge
etcd_network_active_peers{Local="a1",Remote="b2"} 1
etcd_network_active_peers{Local="a1",Remote="c3"} 0
etcd_network_peer_received_bytes_total{From="b2"} 1.2345678e+07
etcd_network_peer_round_trip_time_seconds_bucket{To="b2",le="0.0001"} 0
etcd_network_peer_round_trip_time_seconds_bucket{To="b2",le="0.0002"} 2
etcd_network_peer_round_trip_time_seconds_sum{To="b2"} 9.5e-05
etcd_network_peer_round_trip_time_seconds_count{To="b2"} 2
etcd_network_peer_round_trip_time_seconds_bucket{To="c3",le="0.0001"} 4
etcd_network_peer_round_trip_time_seconds_sum{To="c3"} 0
etcd_network_peer_round_trip_time_seconds_count{To="c3"} 4
etcd_network_peer_sent_bytes_total{To="c3"} 360
etcd_network_peer_sent_bytes_total{To="b2"} NaN
etcd_network_snapshot_send_failures{To="c3"} 2
etcd_network_snapshot_send_inflights_total{To="b2"} 1
etcd_network_snapshot_send_inflights_total{To="c3"} 0
etcd_server_is_learner 1
"""


def test_peer_counters_are_those_of_the_expected_member():
    with serving({"/metrics": (200, PEER_METRICS)}) as url:
        own, other = (fetch_raft_metrics(url, Connection(), member_id, 60) for member_id in (0xA1, 0xB2))
    assert own.is_learner
    assert own.peers == {
        0xB2: PeerCounters(True, 2, 9.5e-05, received_bytes=12345678, is_sending_snapshot=True),
        0xC3: PeerCounters(False, 4, 0, has_zero_samples=True, sent_bytes=360, failed_snapshots=2),
    }
    assert other == ({}, False)
