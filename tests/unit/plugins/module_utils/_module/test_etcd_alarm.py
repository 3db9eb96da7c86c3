# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The options of etcd_alarm, and their effect on the cluster."""

from functools import partial

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._core.health import consistency
from ansible_collections.quorum.etcd.plugins.module_utils._core.state.model import Alarm, EndpointMetrics
from ansible_collections.quorum.etcd.plugins.module_utils._operations.data import key_usage

from tests.support.accepted_codes import all_codes_but
from tests.support.next_steps import step_of
from tests.unit.plugins.module_utils._module.host_leases import give_lease
from tests.unit.plugins.module_utils._module.scripted_tasks import about, among_unrelated, cluster_of, run_task

etcd_alarm = partial(run_task, "etcd_alarm")
disarm = partial(etcd_alarm, state="absent")

MIB = 1 << 20
NOSPACE = Alarm(2, "NOSPACE")
CORRUPT = Alarm(2, "CORRUPT")


def full(**attributes):
    """Returns a cluster in which m2 has reached its quota, and a defragmentation frees enough space."""
    sizes = {1: 50 * MIB, 2: 100 * MIB, 3: 50 * MIB}
    defaults = {"alarms": {NOSPACE}, "sizes": sizes, "size_in_use": 40 * MIB, "quota": 100 * MIB, "revision": 77}
    return cluster_of(3, **{**defaults, **attributes})


def disks_with(mebibytes):
    return [{"name": "m2", "path": "/var/lib/etcd", "free": mebibytes * MIB}]


@pytest.mark.option("state")
@pytest.mark.parametrize("options", [{}, {"state": ""}, {"state": None}, {"state": "listed", "compact": True}])
def test_nothing_is_disarmed_without_the_state_absent(options):
    cluster = full()
    assert not etcd_alarm(cluster, **options).ok
    assert (cluster.alarms, cluster.request_urls) == ({NOSPACE}, [])


@pytest.mark.option("state", "compact")
@pytest.mark.parametrize(("options", "compacted"), [({}, 0), ({"compact": True}, 77)])
def test_history_is_discarded_only_with_compact(options, compacted):
    cluster = full()
    run = disarm(cluster, **options)
    assert (run.changed, run["alarms"]) == (True, [])
    assert (cluster.alarms, cluster.compacted, cluster.is_locked) == (set(), compacted, False)
    assert cluster.sizes == {1: 50 * MIB, 2: 40 * MIB, 3: 50 * MIB}
    assert not disarm(cluster, **options).changed


def test_quota_is_read_from_the_metrics_if_the_status_lacks_it():
    cluster = full(quota=0, metrics=lambda _url: EndpointMetrics(quota=100 * MIB))
    assert disarm(cluster).changed
    assert (cluster.alarms, cluster.sizes[2]) == (set(), 40 * MIB)


@pytest.mark.parametrize("compact", [False, True])
def test_alarm_stays_if_no_space_is_freed(compact):
    cluster = full(size_in_use=100 * MIB)
    assert disarm(cluster, compact=compact).refusal == "space_not_freed"
    assert cluster.alarms == {NOSPACE}


@pytest.mark.option("disks", "data_dir")
@pytest.mark.parametrize(("has_data_dir", "code", "alarms"), [(False, "disk_full", {NOSPACE}), (True, None, set())])
def test_keys_in_the_data_directory_show_the_space_needed_after_a_compaction(
    monkeypatch, tmp_path, has_data_dir, code, alarms
):
    """The size in use includes the history, and does not fit on the disk."""
    database = tmp_path / "member" / "snap" / "db"
    database.parent.mkdir(parents=True)
    database.touch()
    monkeypatch.setattr(key_usage, "key_sizes", lambda _read_at: [(b"key", MIB)])
    cluster = full()
    run = disarm(cluster, compact=True, disks=disks_with(10), data_dir=str(tmp_path) if has_data_dir else None)
    assert (run.refusal, cluster.alarms) == (code, alarms)


@pytest.mark.option("accept")
@pytest.mark.parametrize(
    ("code", "build", "options"),
    [
        ("corruption_passed", lambda: cluster_of(3, alarms={CORRUPT}), {}),
        ("quota_unknown", lambda: full(quota=0), {}),
        ("version_bug", lambda: full(version="3.5.5"), {}),
        ("disk_full", full, {"disks": disks_with(1)}),
    ],
)
def test_refusal_is_overridden_only_by_its_own_code(code, build, options):
    cluster = build()
    before = cluster.state()
    assert disarm(cluster, **options, accept=all_codes_but(code)).refusal == code
    assert cluster.state() == before
    assert disarm(cluster, **options, accept=among_unrelated(code)).changed
    assert (cluster.alarms, cluster.compacted) == (set(), 0)


@pytest.mark.parametrize(
    ("voters", "hashes", "code"),
    [
        (2, {2: 8}, "corruption_undecided"),
        (3, {2: 8}, "member_corrupt"),
        (4, {2: 8}, "member_corrupt"),
        (4, {2: 8, 3: 8}, "corruption_undecided"),
        (4, {2: 8, 3: 9}, "corruption_undecided"),
    ],
)
def test_different_hashes_keep_the_alarm_and_only_a_majority_decides(monkeypatch, voters, hashes, code):
    monkeypatch.setattr(consistency, "founding_member_ids", lambda _cluster_id, member_ids: frozenset(member_ids))
    cluster = cluster_of(voters, alarms={CORRUPT}, hashes=hashes)
    assert disarm(cluster, accept=["corruption_passed"]).refusal == code
    assert cluster.alarms == {CORRUPT}


@pytest.mark.option("wait_timeout")
def test_wait_timeout_limits_the_wait_for_lagging_members():
    cluster = full(raft_indexes={1: 2000})
    assert disarm(cluster, wait_timeout=7).refusal == "member_unhealthy"
    assert (cluster.alarms, cluster.clock.elapsed) == ({NOSPACE}, about(7))


@pytest.mark.option("lease")
@pytest.mark.parametrize(("run_id", "code", "alarms"), [("mine", None, set()), ("other", "lease_lost", {NOSPACE})])
def test_run_stops_when_it_has_lost_the_host_lease(tmp_path, run_id, code, alarms):
    cluster = full()
    directory = tmp_path / "leases"
    give_lease(directory, "orders", "mine")
    cluster.script("defragment", lambda: give_lease(directory, "orders", run_id))
    run = disarm(cluster, lease={"name": "orders", "run_id": "mine", "directory": str(directory)})
    assert (run.refusal, cluster.alarms) == (code, alarms)


@pytest.mark.option("check_mode")
def test_check_mode_writes_nothing():
    cluster = full()
    before = cluster.state()
    run = disarm(cluster, check_mode=True, compact=True)
    assert (run.changed, run.planned, run.done) == (True, ["compact", "defragment", "disarm_nospace"], [])
    assert (cluster.state(), cluster.request_urls) == (before, [])


def test_advice_omits_a_removal_that_a_learner_blocks():
    assert "member_id" in step_of(disarm(full(stopped={3})).json)
    blocked = disarm(cluster_of(3, 1, alarms={NOSPACE}, stopped={3}))
    assert (blocked.refusal, "member_id" in step_of(blocked.json)) == ("member_unhealthy", False)


def test_run_is_refused_after_corrupt_if_nospace_must_stay():
    cluster = full(alarms={NOSPACE, CORRUPT}, size_in_use=100 * MIB)
    run = disarm(cluster, accept=["corruption_passed"])
    assert (run.refusal, run["changed"], cluster.alarms) == ("space_not_freed", True, {NOSPACE})
