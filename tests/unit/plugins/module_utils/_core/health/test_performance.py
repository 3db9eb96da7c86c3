# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The findings from etcd's metrics."""

import math

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._core.health.performance import performance_findings
from ansible_collections.quorum.etcd.plugins.module_utils._core.state.model import EndpointMetrics

from tests.unit.plugins.module_utils._core.clusters import cluster, id_of, voters

NOW = 1_800_000_000


def histogram(slow, total, seconds):
    bounds = (0.032, 0.1024, 0.128, 0.256, math.inf)
    return tuple((bound, total if bound >= seconds else total - slow) for bound in bounds)


def slow_to(*names):
    return tuple((f"{id_of(name):x}", histogram(4, 6, 0.2)) for name in names)


@pytest.mark.parametrize(
    ("metrics", "expected"),
    [
        ({}, []),
        ({"fsyncs": histogram(10, 1000, 0.2)}, [("slow_disk", "m1")]),
        ({"fsyncs": histogram(10, 1001, 0.2)}, []),
        ({"fsyncs": histogram(9, 9, 5)}, []),
        ({"fsyncs": histogram(50, 100, 0.05)}, [("slow_disk", "m1")]),
        ({"commits": histogram(10, 10, 0.2)}, []),
        ({"commits": histogram(10, 10, 0.3)}, [("slow_disk", "m1")]),
        ({"round_trips": slow_to("m2", "m3")}, [("slow_peer", "m1")]),
        ({"round_trips": slow_to("m2")}, [("slow_peer", "")]),
        ({"round_trips": slow_to("m4")}, []),
        ({"leaders_seen": 4, "started_at": NOW}, []),
        ({"leaders_seen": 5, "started_at": NOW + 60}, [("leader_changes", "")]),
        ({"leaders_seen": 60, "started_at": NOW - 30 * 86400}, []),
    ],
)
def test_a_warning_needs_both_a_number_and_a_share_of_events(metrics, expected):
    found = performance_findings(cluster(*voters(3), metrics=((id_of("m1"), EndpointMetrics(**metrics)),)), NOW)
    assert [(one.code, one.member) for one in found] == expected
    assert all(one.evidence and one.severity == "warning" for one in found)
