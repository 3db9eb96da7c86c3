# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A disk that is slow now, and the faults that look alike."""

import math
from dataclasses import replace

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._core.health import consistency, disks
from ansible_collections.quorum.etcd.plugins.module_utils._core.health.causes import causes_first, is_explained
from ansible_collections.quorum.etcd.plugins.module_utils._core.health.concerns import find_concerns
from ansible_collections.quorum.etcd.plugins.module_utils._core.health.performance import performance_findings
from ansible_collections.quorum.etcd.plugins.module_utils._core.state.model import (
    BROKEN,
    EndpointMetrics,
    Link,
    SlowDisk,
)

from tests.unit.plugins.module_utils._core.clusters import (
    absent,
    cluster,
    id_of,
    learner,
    promoted,
    refusal,
    rejecting,
    voters,
)

BOUNDS = (*(2**power / 1000 for power in range(14)), math.inf)


def histogram(durations):
    """The durations follow a million fast events."""
    return tuple((bound, 10**6 + sum(seconds <= bound for seconds in durations)) for bound in BOUNDS)


def reading(fsyncs=(), commits=(), member_id=1):
    return EndpointMetrics(fsyncs=histogram(fsyncs), commits=histogram(commits), member_id=member_id)


def slow(observed, *names, is_stalling=True):
    return replace(observed, slow_disks=tuple(SlowDisk(id_of(name), ("figures",), is_stalling) for name in names))


def waiting(*names, size=3, dead=0):
    return replace(cluster(*voters(size, dead), leader="m1"), one_way_partitioned_ids=tuple(map(id_of, names)))


def without_quorum(dead=0):
    return replace(waiting(dead=dead), has_quorum=False, leader_id=0)


@pytest.mark.parametrize(
    ("fsyncs", "commits", "is_stalling", "continues"),
    [
        ([], [], None, True),
        ([0.001], [], None, False),
        ([2.7], [], True, False),
        ([0.3], [], None, True),
        ([0.3] * 3, [], False, False),
        ([0.7] * 3, [], True, False),
        ([2.7, 0.001, 0.001], [], None, False),
        ([0.001], [5.4], True, False),
    ],
)
def test_only_new_syncs_count(fsyncs, commits, is_stalling, continues):
    first = reading([2.7])
    watch = disks.DiskWatch(first, first).with_reading(reading([2.7, *fsyncs], commits))
    assert getattr(watch.slow_disk(), "is_stalling", None) == is_stalling
    assert watch.needs_reading(1, has_symptom=True) == continues
    assert not watch.needs_reading(disks.MAX_WATCH_SECONDS, has_symptom=True)


@pytest.mark.parametrize("has_symptom", [True, False])
def test_a_commit_is_awaited_only_with_a_symptom(has_symptom):
    watch = disks.DiskWatch(reading([], [5]), reading([0.001], [5]))
    assert watch.needs_reading(1, has_symptom) == has_symptom


@pytest.mark.parametrize("other", [EndpointMetrics(), reading([3], member_id=2), reading([3])._replace(started_at=9)])
def test_readings_of_another_process_are_ignored(other):
    watch = disks.DiskWatch(reading(), reading())
    assert watch.with_reading(other) == watch


@pytest.mark.parametrize(
    ("observed", "expected"),
    [
        (slow(waiting("m2"), "m2"), ["slow_disk"]),
        (slow(waiting("m2", "m3"), "m1"), ["slow_disk"]),
        (slow(rejecting(waiting(dead=1), "timeout"), "m3"), ["slow_disk"]),
        (slow(without_quorum(), "m1"), ["slow_disk"]),
        (slow(without_quorum(), "m2", "m3"), ["slow_disk", "slow_disk"]),
        (slow(without_quorum(), "m2"), ["no_quorum", "slow_disk"]),
        (slow(without_quorum(dead=2), "m1"), ["no_quorum", "member_unhealthy", "member_unhealthy", "slow_disk"]),
        (slow(waiting("m2"), "m3"), ["no_fault_tolerance", "member_unhealthy", "slow_disk"]),
        (slow(waiting("m2"), "m2", is_stalling=False), ["no_fault_tolerance", "member_unhealthy", "slow_disk"]),
        (slow(waiting(dead=1), "m1"), ["no_fault_tolerance", "member_unhealthy", "slow_disk"]),
        (
            slow(replace(waiting(), links=(Link(id_of("m3"), id_of("m2"), BROKEN),)), "m2"),
            ["peer_url_unreachable", "slow_disk"],
        ),
    ],
)
def test_findings_that_keep_their_next_step(observed, expected):
    found = causes_first([*find_concerns(observed), *performance_findings(observed, 0)])
    assert [finding.code for finding in found if not is_explained(finding, found)] == expected


@pytest.mark.parametrize(
    ("observed", "pairs", "explained_by_member"),
    [
        (slow(waiting(), "m2"), [("m1", "m2"), ("m3", "m2")], {"m2": True}),
        (slow(waiting(), "m2"), [("m2", "m1")], {"m2": True}),
        (slow(waiting(), "m1"), [("m2", "m3")], {"m2": True, "m3": True}),
        (slow(waiting(), "m2"), [("m3", "m1")], {"": False}),
        (slow(waiting(), "m2"), [("m3", "m1"), ("m3", "m2")], {"m2": True, "": False}),
        (slow(waiting(), "m2", is_stalling=False), [("m1", "m2")], {"": False}),
        (waiting(), [("m1", "m2")], {"": False}),
    ],
)
def test_a_disk_explains_only_the_unsettled_revisions_of_members_that_it_delays(observed, pairs, explained_by_member):
    suspects = {(id_of(low), id_of(high)) for low, high in pairs}
    unsettled = list(consistency.unsettled_revisions(observed, suspects))
    causes = performance_findings(observed, 0)
    assert [finding.code for finding in unsettled] == ["data_not_compared"] * len(explained_by_member)
    assert {finding.member: is_explained(finding, causes) for finding in unsettled} == explained_by_member


@pytest.mark.parametrize(
    ("observed", "goal", "owner"),
    [
        (slow(waiting("m2"), "m2"), absent("m3"), "m2"),
        (slow(waiting("m2"), "m1"), absent("m3"), "m1"),
        (slow(without_quorum(), "m1"), absent("m3"), "m1"),
        (slow(cluster(*voters(3), learner("m4", live=False)), "m4"), promoted("m4"), "m4"),
        (slow(waiting("m2"), "m3"), absent("m3"), None),
        (slow(waiting("m2", dead=1), "m2"), absent("m2"), None),
    ],
)
def test_a_refusal_names_only_a_disk_that_causes_it(observed, goal, owner):
    refused = refusal(observed, goal)
    assert disks.slow_disk_may_explain(observed, refused)
    target = observed.member(id_of(goal.identity.name))
    found = disks.with_disk_as_cause(observed, refused, target, leaves=goal.state == "absent")
    if owner is None:
        assert found is None
    else:
        assert (found.code, found.next_step) == (refused.code, disks.slow_disk_remedy(owner))
