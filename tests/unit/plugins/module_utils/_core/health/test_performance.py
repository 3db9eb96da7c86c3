# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The findings from etcd's metrics."""

import math
import re

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._core.config.environment import environment_of
from ansible_collections.quorum.etcd.plugins.module_utils._core.config.settings import problems
from ansible_collections.quorum.etcd.plugins.module_utils._core.health.performance import performance_findings
from ansible_collections.quorum.etcd.plugins.module_utils._core.refusals.advice import PLAYBOOK
from ansible_collections.quorum.etcd.plugins.module_utils._core.role.run.desired import PRESETS
from ansible_collections.quorum.etcd.plugins.module_utils._core.state.model import EndpointMetrics

from tests.unit.plugins.module_utils._core.clusters import cluster, id_of, voters
from tests.unit.plugins.module_utils._core.role.runs import Run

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


def step_for(**metrics):
    (found,) = performance_findings(cluster(*voters(3), metrics=((id_of("m1"), EndpointMetrics(**metrics)),)), NOW)
    step = found.data(PLAYBOOK)["next_step"]
    assert re.findall(r"etcd_cluster_\w+", step) == ["etcd_cluster_settings"]
    return step


def timeouts(preset, settings):
    assert problems(settings) == ()
    rendered = environment_of(Run("main", preset=preset, settings=settings).context().desired["settings"])
    return int(rendered.get("ETCD_HEARTBEAT_INTERVAL", 100)), int(rendered.get("ETCD_ELECTION_TIMEOUT", 1000))


@pytest.mark.parametrize("preset", PRESETS)
@pytest.mark.parametrize("settings", [{}, {"heartbeat-interval": 250, "election-timeout": 5000}])
@pytest.mark.parametrize(("seconds", "expected"), [(0.8192, (900, 9000)), (math.inf, (5000, 50000))])
def test_the_step_for_slow_peers_changes_both_timeouts(preset, settings, seconds, expected):
    step = step_for(round_trips=((f"{id_of('m2'):x}", ((0.1024, 0), (seconds, 19), (math.inf, 20))),))
    advised = {name: int(value) for name, value in re.findall(r"([a-z-]+): (\d+)", step)}
    assert timeouts(preset, {**settings, **advised}) == expected


@pytest.mark.parametrize("preset", PRESETS)
def test_the_step_for_elections_has_the_timeouts_of_each_preset(preset):
    numbers = re.findall(r"\d+", step_for(leaders_seen=5, started_at=NOW))
    assert set(timeouts(preset, {})) <= set(map(int, numbers))
