# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The options of etcd_defrag, and their effect on the cluster."""

from functools import partial
from unittest import mock

import pytest

from tests.support.accepted_codes import all_codes_but
from tests.support.next_steps import step_of
from tests.unit.plugins.module_utils._module.host_leases import give_lease
from tests.unit.plugins.module_utils._module.scripted_tasks import about, among_unrelated, cluster_of, run_task
from tests.unit.plugins.module_utils._operations.scripted_cluster import ScriptedEndpoint

etcd_defrag = partial(run_task, "etcd_defrag")

MIB = 1 << 20
IN_USE = 40 * MIB


def fragmented(mebibytes=(200, 200, 200), **attributes):
    """Returns a cluster whose voters have databases of these sizes."""
    sizes = {number: size * MIB for number, size in enumerate(mebibytes, start=1)}
    return cluster_of(len(sizes), sizes=sizes, size_in_use=IN_USE, **attributes)


def defragmented(cluster):
    return [number for number, size in cluster.sizes.items() if size == IN_USE]


@pytest.mark.parametrize("voters", [2, 3, 4])
def test_leader_is_defragmented_last_and_after_a_transfer(voters):
    cluster = fragmented([200] * voters)
    leaders = []
    cluster.script("defragment", *[lambda: leaders.append(cluster.leader)] * voters)
    run = etcd_defrag(cluster)
    assert (cluster.requests("defragment"), leaders) == ([*cluster.voters[1:], 1], [*[1] * (voters - 1), 2])
    assert (defragmented(cluster), cluster.is_locked) == (cluster.voters, False)
    assert [member["freed"] for member in run["defragmented"]] == [160 * MIB] * voters
    assert not etcd_defrag(cluster).changed


@pytest.mark.option("threshold", "min_size", "members")
@pytest.mark.parametrize(
    ("options", "expected"),
    [
        ({}, [2, 3]),
        ({"threshold": 59}, [2, 3]),
        ({"threshold": 60}, [3]),
        ({"min_size": 0}, [2, 3]),
        ({"min_size": 0, "threshold": 49}, [1, 2, 3]),
        ({"threshold": 49}, [2, 3]),
        ({"min_size": 100 * MIB + 1}, [3]),
        ({"members": ["m2"]}, [2]),
        ({"members": ["m1", "m3"]}, [3]),
    ],
    ids=str,
)
def test_only_selected_members_above_both_thresholds_are_defragmented(options, expected):
    """The databases are 50%, 60% and 80% free."""
    cluster = fragmented([80, 100, 200])
    run = etcd_defrag(cluster, **options)
    assert defragmented(cluster) == expected
    selected = set(options.get("members", ["m1", "m2", "m3"]))
    assert {member["name"] for member in run["left_alone"]} == selected - {f"m{number}" for number in expected}


def test_membership_lock_outlasts_the_defragmentation_of_the_largest_database():
    cluster = fragmented([100, 100, 900])
    remaining = []
    cluster.script("defragment", lambda: remaining.append(cluster.lease_ends - cluster.clock.now))
    assert etcd_defrag(cluster).changed
    assert remaining == [15 + 90]


def test_timeout_of_the_request_grows_with_the_database():
    with mock.patch.object(ScriptedEndpoint, "defragment") as defragment:
        assert etcd_defrag(fragmented([100, 100, 900]), members=["m3"]).changed
    defragment.assert_called_once_with(timeout=30 + 90)


def test_unknown_name_is_refused():
    cluster = fragmented()
    assert etcd_defrag(cluster, members=["m2", "m9"]).refusal == "member_not_found"
    assert defragmented(cluster) == []


def disks_with(mebibytes):
    return [{"name": "m3", "path": "/var/lib/etcd", "free": mebibytes * MIB}]


@pytest.mark.option("disks")
@pytest.mark.parametrize(("free", "code", "expected"), [(46, "disk_full", []), (47, None, [1, 2, 3])])
def test_each_disk_needs_space_for_a_copy_of_the_data(free, code, expected):
    cluster = fragmented()
    assert etcd_defrag(cluster, disks=disks_with(free)).refusal == code
    assert defragmented(cluster) == expected


@pytest.mark.option("accept")
@pytest.mark.parametrize(
    ("code", "build", "options"),
    [
        ("would_stop_writes", lambda: fragmented([200]), {}),
        ("version_bug", lambda: fragmented(version="3.5.5"), {}),
        ("disk_full", fragmented, {"disks": disks_with(1)}),
    ],
)
def test_refusal_is_overridden_only_by_its_own_code(code, build, options):
    cluster = build()
    assert etcd_defrag(cluster, **options, accept=all_codes_but(code)).refusal == code
    assert defragmented(cluster) == []
    assert etcd_defrag(cluster, **options, accept=among_unrelated(code)).changed
    assert defragmented(cluster) == cluster.voters


@pytest.mark.option("wait_timeout")
@pytest.mark.parametrize(
    ("obstacle", "code"),
    [({"raft_indexes": {1: 2000}}, "member_unhealthy"), ({"lease_ends": float("inf")}, "cluster_unsettled")],
    ids=["lagging members", "membership lock"],
)
def test_wait_timeout_limits_the_wait(obstacle, code):
    cluster = fragmented(**obstacle)
    assert etcd_defrag(cluster, wait_timeout=7).refusal == code
    assert (defragmented(cluster), cluster.clock.elapsed) == ([], about(7))


@pytest.mark.option("lease")
@pytest.mark.parametrize(("run_id", "code", "expected"), [("mine", None, [1, 2, 3]), ("other", "lease_lost", [2])])
def test_run_stops_when_it_has_lost_the_host_lease(tmp_path, run_id, code, expected):
    cluster = fragmented()
    directory = tmp_path / "leases"
    give_lease(directory, "orders", "mine")
    cluster.script("defragment", lambda: give_lease(directory, "orders", run_id))
    run = etcd_defrag(cluster, lease={"name": "orders", "run_id": "mine", "directory": str(directory)})
    assert (run.refusal, defragmented(cluster)) == (code, expected)


@pytest.mark.option("check_mode")
def test_check_mode_writes_nothing_and_needs_no_lease(tmp_path):
    cluster = fragmented()
    run = etcd_defrag(cluster, check_mode=True, lease={"name": "orders", "run_id": "mine", "directory": str(tmp_path)})
    assert (run.changed, run.done) == (True, [])
    assert (defragmented(cluster), cluster.leader, cluster.request_urls) == ([], 1, [])


@pytest.mark.parametrize(("learners", "is_advised"), [(0, True), (1, False)])
def test_advice_omits_a_removal_that_a_learner_blocks(learners, is_advised):
    run = etcd_defrag(cluster_of(3, learners, stopped={3}))
    assert (run.refusal, "member_id" in step_of(run.json)) == ("member_unhealthy", is_advised)
