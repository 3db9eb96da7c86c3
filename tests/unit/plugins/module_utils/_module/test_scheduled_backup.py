# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""How the backup job names its files, and reports a failure. See also playbooks/local/test_backup.py."""

from __future__ import annotations

import json
from pathlib import Path

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._core.backup.names import BackupName, parse_backup_name
from ansible_collections.quorum.etcd.plugins.module_utils._module import scheduled_backup
from ansible_collections.quorum.etcd.plugins.module_utils._module.scheduled_jobs import main
from ansible_collections.quorum.etcd.plugins.module_utils._operations.backup.catalog import taken_backups
from ansible_collections.quorum.etcd.plugins.module_utils._operations.backup.verification import read_snapshot
from ansible_collections.quorum.etcd.plugins.module_utils._operations.host import job_status

from tests.unit.plugins.module_utils._module.host_tasks import ENDPOINTS, fake_cluster
from tests.unit.plugins.module_utils._module.test_etcd_snapshot import serve_snapshots
from tests.unit.plugins.module_utils._operations.archive.scripted_host import TERM, Lineage, ScriptedHost
from tests.unit.plugins.module_utils._operations.backup.test_retention import store
from tests.unit.plugins.module_utils._operations.data.test_offline import Disk


def test_why_a_backup_failed_is_in_the_log_also_where_nothing_can_be_written(capsys, tmp_path: Path):
    """As on a disk that is full."""
    settings = tmp_path / "backup.conf"
    connection = {"endpoints": ["http://127.0.0.1:1"]}
    settings.write_text(json.dumps({"directory": str(tmp_path / "missing"), "connection": connection}))
    assert main([str(settings)]) == 1
    assert "http://127.0.0.1:1" in capsys.readouterr().err


@pytest.fixture
def host(tmp_path, monkeypatch):
    return ScriptedHost(tmp_path, monkeypatch, "ab.", member_id=2, size=3, lineage=Lineage(0xC1))


@pytest.mark.parametrize("has_quorum", [True, False])
def test_off_site_copy_is_described_by_its_name(host, has_quorum):
    host.has_quorum = has_quorum

    backup = host.back_up()

    expected = BackupName("2027-01-15T08-00-10Z", "c1", "2", TERM, 3, 3, 1, "h00000002", is_stale=not has_quorum)
    assert parse_backup_name(backup.name) == expected
    snapshot = read_snapshot(str(backup))
    assert (snapshot.cluster_id, snapshot.taken_at, snapshot.is_stale) == ("c1", "2027-01-15T08:00:10Z", not has_quorum)


@pytest.mark.parametrize(
    ("name", "taken_at"),
    [
        ("2027-01-15T08-00-10Z.db", "2027-01-15T08:00:10Z"),
        ("2027-01-15T08-00-10Z.c1.2.2-3-99-0.h00000002.db", None),
        ("monday.db", None),
    ],
    ids=["old name", "name of another revision", "other name"],
)
def test_other_name_says_nothing_of_the_cluster(host, name, taken_at):
    snapshot = read_snapshot(str(host.back_up().rename(host.offsite / name)))

    assert (snapshot.cluster_id, snapshot.taken_at, snapshot.is_stale) == (None, taken_at, None)


def test_hosts_without_member_data_have_different_names(tmp_path, monkeypatch):
    hosts = [ScriptedHost(tmp_path / name, monkeypatch) for name in ("n1", "n2")]
    for host in hosts:
        host.settings["data_dir"] = str(tmp_path / "absent")

    assert len({host.back_up().name for host in hosts}) == 2


@pytest.mark.parametrize(
    ("has_run", "seconds", "timer", "expected"),
    [
        (True, 0, "active", False),
        (True, 0, "inactive", True),
        (True, 3600, "active", True),
        (True, 0, "", False),
        (False, 3600, "inactive", False),
    ],
    ids=["working", "stopped timer", "behind", "no systemd", "not yet started"],
)
def test_name_says_whether_the_archive_has_stopped(host, monkeypatch, has_run, seconds, timer, expected):
    shown = f"LoadState=loaded\nActiveState={timer}\n"
    monkeypatch.setattr(job_status, "run_program", lambda _command: (int(not timer), shown, ""))
    host.settings["archive"] = {"timer": "etcd-archive.timer", "directory": str(host.state_dir)}
    host.back_up()
    if has_run:
        host.save("c")
    host.now += seconds

    assert parse_backup_name(host.back_up().name).is_unarchived is expected


def test_backup_that_closes_a_gap_is_archived(host):
    host.settings["archive"] = {"timer": "etcd-archive.timer", "directory": str(host.state_dir)}
    first = host.back_up()
    host.save("c")
    host.now += 3600
    host.receive_snapshot("de")
    host.archive()

    assert (host.newest_backup != first, parse_backup_name(host.newest_backup.name).is_unarchived) == (True, False)


def run_job(directory, monkeypatch, has_quorum=True, **settings):
    """Runs the job on a scripted cluster, and returns its exit code."""
    serve_snapshots(monkeypatch)
    fake_cluster(monkeypatch, scheduled_backup).confirms_lists = has_quorum
    defaults = {"directory": str(directory), "connection": {"endpoints": ENDPOINTS}, "keep": None, "keep_days": 0}
    return scheduled_backup.Backup({**defaults, **settings}).run()


def test_backups_without_quorum_fail_and_neither_prune_nor_pile_up(tmp_path, monkeypatch):
    good = store(tmp_path, 5)
    assert [run_job(tmp_path, monkeypatch, has_quorum=False, keep=1) for _run in range(3)] == [1] * 3
    stale, kept = taken_backups(str(tmp_path))
    assert (stale.record.is_stale, kept.path) == (True, good.path)
    status = job_status.read_last_run(str(tmp_path))
    assert (status["newest"], bool(status["error"])) == (None, True)

    assert run_job(tmp_path, monkeypatch) == 0
    assert job_status.read_last_run(str(tmp_path))["error"] is None


@pytest.mark.parametrize(("settings", "exit_code"), [({}, 1), ({"accepts_v2_keys": True}, 0)])
def test_backup_without_the_v2_keys_is_kept_but_fails(tmp_path, monkeypatch, settings, exit_code):
    disk = Disk(tmp_path / "data")
    disk.put_v2_key()
    disk.read()
    store(tmp_path, 5)

    assert run_job(tmp_path, monkeypatch, data_dir=str(disk.data_dir), keep=1, **settings) == exit_code

    status = job_status.read_last_run(str(tmp_path))
    assert [backup.path for backup in taken_backups(str(tmp_path))] == [status["newest"]["path"]]
    assert bool(status["error"]) is bool(exit_code)


@pytest.mark.parametrize(("settings", "exit_code"), [({"serves_v2": True}, 1), ({}, 0)])
def test_unreadable_v2_keys_fail_a_backup_if_they_are_served(tmp_path, monkeypatch, capsys, settings, exit_code):
    assert run_job(tmp_path, monkeypatch, data_dir=str(tmp_path / "unreadable"), **settings) == exit_code

    assert job_status.read_last_run(str(tmp_path))["newest"]
    assert "v2" in capsys.readouterr().err


def test_the_default_retention_survives_a_burst_of_backups(tmp_path, monkeypatch):
    earlier = [store(tmp_path, days).path for days in range(1, 10)]
    assert [run_job(tmp_path, monkeypatch) for _run in range(9)] == [0] * 9
    remaining = [backup.path for backup in taken_backups(str(tmp_path))]
    assert remaining[9:14] == earlier[:5]
    assert earlier[-1] not in remaining


def test_a_success_does_not_hide_the_failure_of_another_owner_of_the_directory(tmp_path, monkeypatch):
    failing, working = ["10.0.0.1:2380"], ["10.0.0.1:2390"]
    for _run in range(2):
        assert run_job(tmp_path, monkeypatch, has_quorum=False, owner=failing) == 1
        assert run_job(tmp_path, monkeypatch, owner=working) == 0
    errors = [job_status.read_last_run(str(tmp_path), owner)["error"] for owner in (failing, working)]
    assert list(map(bool, errors)) == [True, False]
    assert sorted(path.name for path in tmp_path.glob("last_run*")) == ["last_run.2.json", "last_run.json"]
