# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""How the steps of a restore or recovery find the age of the data, and give all members the same origin."""

import os
import shutil
import time

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._core.backup.names import BackupName
from ansible_collections.quorum.etcd.plugins.module_utils._core.backup.origin import Origin
from ansible_collections.quorum.etcd.plugins.module_utils._core.backup.point_in_time import NO_LOG, Candidate, Choice
from ansible_collections.quorum.etcd.plugins.module_utils._core.role.data.new_origin import (
    replayed_time_text,
    replayed_times,
)
from ansible_collections.quorum.etcd.plugins.module_utils._core.state.times import unix_time, utc_text
from ansible_collections.quorum.etcd.plugins.module_utils._operations.backup.verification import read_snapshot
from ansible_collections.quorum.etcd.plugins.plugin_utils._steps import plan

from tests.support.module_results import ARCHIVE, error
from tests.unit.plugins.module_utils._core.role.runs import HOSTS, Run
from tests.unit.plugins.plugin_utils._steps.checked import play
from tests.unit.plugins.plugin_utils._steps.host_backups import serving
from tests.unit.plugins.plugin_utils._steps.states import SNAPSHOT, restoring, stored, with_logs, with_state
from tests.unit.plugins.plugin_utils._steps.test_plan import RESTORE
from tests.unit.plugins.plugin_utils._steps.test_recover import recovering
from tests.unit.plugins.plugin_utils._steps.test_replay import apply, replaying, replays

NOW = 1_800_000_000
LEASES = [{"ttl": 30, "key_count": 3}, {"ttl": 3600, "key_count": 40}, {"ttl": 30 * 86400, "key_count": 500}]


def planned(monkeypatch, run, current_at, **answers):
    monkeypatch.setattr(time, "time", lambda: NOW)
    run.shared["snapshot"].update(leases=LEASES, current_at=current_at, written_at=None if current_at else NOW - 60)
    return play("plan.cluster", run.context(), cluster_plan=RESTORE, **answers).result


def staged_on_each_host(run):
    """The threshold and the origin, which must be the same on all hosts."""
    calls = [play("restore.stage", run.context(host)).args("etcd_snapshot_restore") for host in HOSTS]
    first, *others = ((args["min_lease_ttl"], args["origin"]) for args in calls)
    assert others == [first, first]
    return first


def begun_origin(run):
    return Origin(plan.restored_cluster_id(run.context()), "before", "c1", {"c0": 5, "c1": 9}, 31, 3)


@pytest.mark.parametrize(
    ("current_at", "min_lease_ttl", "key_count"), [(NOW - 60, 181, 3), (NOW - 3500, 3621, 43), (None, 3721, 43)]
)
def test_the_plan_fixes_the_threshold_and_counts_the_keys(monkeypatch, current_at, min_lease_ttl, key_count):
    result = planned(monkeypatch, restoring(), current_at)
    assert result["min_lease_ttl"] == min_lease_ttl
    assert f"deletes {key_count} keys." in result["text"]


def test_the_plan_of_an_interrupted_restore_counts_what_that_has_revoked(monkeypatch):
    run = restoring()
    origin = begun_origin(run)
    data = stored(cluster_id=origin.cluster_id, origin=origin.text)
    assert "deletes 3 keys." in planned(monkeypatch, run, None, member_data={"data": data})["text"]


def test_the_members_are_staged_with_the_threshold_of_the_plan():
    origin = {"name": "etcd", "restored_from": "c1", "replaces": {"c1": 22}}
    assert staged_on_each_host(with_logs(restoring(), (20, 22, 21), in_use=False)) == (500, origin)


def test_an_interrupted_restore_is_finished_with_the_origin_of_a_restored_host():
    run = restoring()
    origin = begun_origin(run)
    run.plan["disposal"]["found"]["h2"].update(cluster_id=origin.cluster_id, origin=origin.text)
    assert staged_on_each_host(run) == (31, {"name": "before", "restored_from": "c1", "replaces": {"c0": 5, "c1": 9}})


def test_a_restore_that_an_earlier_release_has_begun_revokes_nothing():
    run = restoring()
    run.plan["disposal"]["found"]["h2"].update(cluster_id=plan.restored_cluster_id(run.context()))
    assert staged_on_each_host(run)[0] == 0


def test_the_origin_of_the_replaced_cluster_is_not_reused():
    run = restoring()
    run.plan["disposal"]["found"]["h2"].update(origin=Origin("c1", min_lease_ttl=31).text)
    assert staged_on_each_host(run)[0] == 500


def times_in(result):
    return result["current_at"], result["written_at"]


def test_a_backup_has_the_time_in_its_record_or_name_and_otherwise_that_of_its_file(tmp_path):
    def times_of(path):
        return times_in(play("restore_source.verify", Run("restore", restore_from=str(path)).context()).result)

    assert times_of(SNAPSHOT) == (unix_time(read_snapshot(str(SNAPSHOT)).taken_at), None)
    copy = shutil.copy(SNAPSHOT, tmp_path / "copy.db")
    os.utime(copy, (5000, 5000))
    assert times_of(copy) == (None, 5000)
    assert times_of(shutil.copy(copy, tmp_path / "2026-12-18T02-00-00Z.db")) == (
        unix_time("2026-12-18T02:00:00Z"),
        None,
    )


def replaying_backup(until, current_at, **fields):
    run = replaying(until, **fields)
    run.shared["snapshot"].update(current_at=current_at, written_at=None if current_at else 500)
    return run


@pytest.mark.parametrize(
    ("until", "current_at", "written_at", "ends_at"),
    [("end", 1000, 9000, utc_text(9000)), ("14", 1000, None, utc_text(1000)), ("14", None, 500, "entry 14")],
)
def test_only_a_replay_to_the_end_has_the_time_of_the_wal(until, current_at, written_at, ends_at):
    run = replaying_backup(until, current_at, modified=9000)
    result = apply(run).result
    assert (times_in(result), result["time"].endswith(ends_at)) == ((current_at, written_at), True)


@pytest.mark.parametrize(
    ("until", "status", "current_at"),
    [
        ("end", {}, NOW),
        ("end", {"has_quorum": False}, 1000),
        ("end", {"cluster_id": "c2"}, 1000),
        ("end", error("timeout"), 1000),
        ("14", {}, 1000),
    ],
)
def test_the_whole_wal_of_a_cluster_with_quorum_is_current(monkeypatch, until, status, current_at):
    monkeypatch.setattr(time, "time", lambda: NOW)
    run = replaying_backup(until, 1000, modified=9000, in_use=True)
    step = play("replay.apply", run.context(), etcd_cluster_info=status, **replays(), **serving())
    assert step.result["current_at"] == current_at


@pytest.mark.parametrize(
    ("backup_at", "archived_at", "expected"),
    [(1000, 2000, (2000, None)), (1000, 0, (1000, None)), (None, 2000, (2000, None)), (None, 0, (None, 500))],
)
def test_a_replay_of_increments_has_their_time_or_that_of_the_backup(backup_at, archived_at, expected):
    run = replaying_backup("end", backup_at)
    archive = Candidate("h1", NO_LOG, 15)
    choice = Choice(15, [archive], [], {"archive": {**ARCHIVE, "current_at": archived_at}, "file": "", "copies": []})
    assert times_in(replayed_times(run.context(), choice, archive, None)) == expected


@pytest.mark.parametrize(
    ("until", "last_index", "current_at", "expected"),
    [
        ("end", 15, 10, "1970-01-01T00:00:20Z"),
        ("end", 18, 30.5, "1970-01-01T00:00:30Z"),
        ("14", 14, 10, "entry 14, after 1970-01-01T00:00:10Z"),
        ("14", 14, None, "entry 14"),
        ("1970-01-01T01:00:15+01:00", 14, 10, "entry 14, before 1970-01-01T00:00:15Z"),
    ],
)
def test_a_replay_says_when_its_data_ends(until, last_index, current_at, expected):
    archive = {**ARCHIVE, "count": 2, "last_index": 15, "ends_at": 20.5}
    choice = Choice(last_index, [], [], {"archive": archive, "file": "", "copies": []})
    assert replayed_time_text(replaying(until).context(), choice, Candidate("h1", NO_LOG, 15), current_at) == expected


def survivor_times(tmp_path, run):
    saved = {"snapshot": {"path": str(shutil.copy(SNAPSHOT, tmp_path / "survivor.db"))}}
    answers = {"etcd_backup": saved, "member_data": {"data": stored(modified=7000)}}
    return times_in(play("recover.save_survivor", run.context(), {"is_trial": True}, **answers).result)


@pytest.mark.parametrize(("suffix", "written_at"), [("", 9000), ("-before-restore", 7000)])
def test_the_survivors_wal_or_database_has_a_time_but_proves_none(tmp_path, suffix, written_at):
    run = with_logs(recovering(backup_dir="/b"), modified=9999)
    run.of["h2"]["logs"]["logs"][0].update(modified=9000, suffix=suffix)
    assert survivor_times(tmp_path, run) == (None, written_at)


@pytest.mark.parametrize(
    ("fields", "current_at"),
    [
        ({}, 60),
        ({"is_stale": True}, None),
        ({"cluster_id": "c2"}, None),
        ({"raft_index": 21}, None),
        ({"term": 4}, None),
    ],
)
def test_a_confirmed_backup_that_the_survivor_contains_shows_when_it_had_quorum(tmp_path, fields, current_at):
    name = BackupName("1970-01-01T00-01-00Z", "c1", "a1", term=3, raft_index=20, taker="h000000a1")._replace(**fields)
    run = with_logs(recovering(backup_dir="/b"), modified=9000, last_term=3)
    with_state(run, "h1", "backup", name.raft_index, path=f"/b/{name.stem}.db.age")
    assert survivor_times(tmp_path, run) == (current_at, 9000)
