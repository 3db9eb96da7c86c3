# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Backup directories and backup status. End-to-end backups are in tests/integration/playbooks/local."""

from __future__ import annotations

import json
import os
import shutil
import time
from pathlib import Path

import pytest
from ansible.module_utils.common.parameters import remove_values
from ansible_collections.quorum.etcd.plugins.module_utils._core.backup.snapshots import (
    Retention,
    Snapshot,
)
from ansible_collections.quorum.etcd.plugins.module_utils._operations.backup import backups
from ansible_collections.quorum.etcd.plugins.module_utils._operations.backup.backups import (
    STAGING_NAME,
    staging_file,
    store_snapshot,
    verify_fetched,
)
from ansible_collections.quorum.etcd.plugins.module_utils._operations.backup.catalog import all_backups
from ansible_collections.quorum.etcd.plugins.module_utils._operations.backup.verification import read_snapshot
from ansible_collections.quorum.etcd.plugins.module_utils._operations.cluster.exceptions import Refused
from ansible_collections.quorum.etcd.plugins.module_utils._operations.host.job_status import (
    LAST_RUN,
    find_schedule,
    write_last_run,
)

from tests.unit.plugins.plugin_utils._steps.states import SHA256, SNAPSHOT

TAKEN_AT = "2026-12-18T03:02:11Z"
METADATA = {"hash": 1, "cluster_id": "c1", "member": "n1", "taken_at": TAKEN_AT}
NEWEST = {"size": 1, "taken_at": TAKEN_AT}
TIMER = "LoadState=loaded\nActiveState={}\nUnitFileState=enabled\nMainPID=0\nNeedDaemonReload=no\n"
YESTERDAY = time.time() - 25 * 3600


def test_damaged_download_is_refused_and_removed(tmp_path: Path):
    with staging_file(str(tmp_path), 9) as path:
        Path(path).write_bytes(b"truncated")
        with pytest.raises(Refused, match="is not an etcd snapshot"):
            verify_fetched(path, {**METADATA, "sha256": SHA256, "keys": 3})
    assert list(tmp_path.iterdir()) == []


def test_download_must_be_the_snapshot_that_its_host_has_verified(tmp_path: Path):
    path = str(shutil.copy(SNAPSHOT, tmp_path / "fetched.db"))
    verified = read_snapshot(path)._replace(**METADATA)
    assert verify_fetched(path, verified._asdict()) == verified
    with pytest.raises(Refused) as raised:
        verify_fetched(path, verified._replace(sha256="0" * 64)._asdict())
    assert raised.value.refusal.code == "snapshot_damaged"


@pytest.mark.parametrize("field", ["sha256", "keys"])
def test_password_in_the_description_of_a_download_leads_to_a_full_verification(tmp_path: Path, field: str):
    path = Path(shutil.copy(SNAPSHOT, tmp_path / "fetched.db"))
    verified = read_snapshot(str(path))._replace(**METADATA)
    described = verified._asdict()
    described[field] = remove_values(described[field], [str(described[field])[:3]])
    assert described != verified._asdict()
    assert verify_fetched(str(path), described) == verified

    path.write_bytes(path.read_bytes()[:-32] + bytes(32))
    with pytest.raises(Refused) as raised:
        verify_fetched(str(path), described)
    assert raised.value.refusal.code == "snapshot_damaged"


def test_download_is_refused_without_disk_space(tmp_path: Path):
    with pytest.raises(Refused, match="free"), staging_file(str(tmp_path), 10**18):
        pytest.fail("the disk space check passed")


def test_leftovers_of_a_killed_run_are_removed_after_a_day(tmp_path: Path):
    for name in ("old", "new"):
        (tmp_path / f".arriving-{name}").mkdir()
        (tmp_path / f".arriving-{name}" / STAGING_NAME).touch()
    os.utime(tmp_path / ".arriving-old" / STAGING_NAME, (YESTERDAY, YESTERDAY))
    with staging_file(str(tmp_path), 1):
        pass
    assert [path.name for path in tmp_path.iterdir()] == [".arriving-new"]


def test_backups_of_two_clusters_in_one_second_are_both_kept(tmp_path: Path):
    """A playbook may back up several clusters to one directory."""
    places = []
    for cluster_id in ("c1", "c2"):
        (tmp_path / STAGING_NAME).write_text(cluster_id)
        taken = Snapshot(str(tmp_path / STAGING_NAME), 2, "", cluster_id=cluster_id, taken_at=TAKEN_AT)
        places.append(Path(store_snapshot(taken, str(tmp_path)).path))
    assert [path.read_text() for path in places] == ["c1", "c2"]
    assert [path.name for path in places] == ["2026-12-18T03-02-11Z.db", "2026-12-18T03-02-11Z_2.db"]
    assert [backup.record.cluster_id for backup in sorted(all_backups(str(tmp_path)))] == ["c1", "c2"]


def test_pruning_tolerates_concurrent_removal(monkeypatch, tmp_path: Path):
    """It must not fail the new backup."""
    (tmp_path / STAGING_NAME).touch()
    taken = Snapshot(str(tmp_path / STAGING_NAME), 0, "", cluster_id="c1", taken_at="2001-01-01T00:00:00Z")
    old = store_snapshot(taken, str(tmp_path)).path
    listed = all_backups(str(tmp_path))
    backups.remove(old)
    monkeypatch.setattr(backups.catalog, "taken_backups", lambda _directory: listed)
    assert backups.remove_outdated(str(tmp_path / "new.db"), "c1", 7, Retention(keep=1)).removed == [old]


@pytest.fixture
def stamp(tmp_path: Path) -> str:
    """The path template of a systemd stamp file for a timer that ran yesterday."""
    path = tmp_path / "stamp-etcd-backup.timer"
    path.touch()
    os.utime(path, (YESTERDAY, YESTERDAY))
    return f"{tmp_path}/stamp-{{}}"


@pytest.mark.parametrize("state", ["active", "inactive"])
@pytest.mark.parametrize("error", [None, "Disk full."])
def test_last_backup_result_is_reported(tmp_path: Path, stamp: str, state: str, error: str | None):
    write_last_run(str(tmp_path), error, NEWEST)
    found = find_schedule(lambda _command: (0, TIMER.format(state), ""), "etcd-backup.timer", str(tmp_path), stamp)
    assert (found.pop("enabled"), found.pop("starts_member")) == (True, False)
    assert found == {"active": state == "active", "late": False, "working": not error, "error": error, "newest": NEWEST}


def test_a_backup_that_began_long_ago_and_left_no_result_is_late(tmp_path: Path, stamp: str):
    (tmp_path / LAST_RUN).write_text(json.dumps({"error": None, "newest": None}))
    os.utime(tmp_path / LAST_RUN, (YESTERDAY - 60, YESTERDAY - 60))
    found = find_schedule(lambda _command: (1, "", ""), "etcd-backup.timer", str(tmp_path), stamp)
    assert (found.pop("enabled"), found.pop("starts_member")) == (False, False)
    assert found == {"active": False, "late": True, "working": False, "error": None, "newest": None}


@pytest.mark.parametrize(("seconds_left", "late"), [(3600, False), (-1, True)])
def test_a_running_backup_is_late_only_after_its_deadline(tmp_path, stamp, seconds_left, late):
    write_last_run(str(tmp_path), None, NEWEST, deadline=int(time.time()) + seconds_left)
    assert find_schedule(lambda _command: (1, "", ""), "etcd-backup.timer", str(tmp_path), stamp)["late"] is late


@pytest.mark.parametrize(
    ("line", "needs_reload", "starts"), [("BindsTo", "no", True), ("PartOf", "yes", True), ("PartOf", "no", False)]
)
def test_a_timer_starts_its_member_until_the_corrected_file_is_loaded(tmp_path: Path, line, needs_reload, starts):
    """In the last case, the dependency is that of a user's drop-in."""
    timer, shown = tmp_path / "etcd-backup.timer", f"BindsTo=a.service\nNeedDaemonReload={needs_reload}"
    timer.write_text(f"[Unit]\n{line}=a.service\n")
    assert find_schedule(lambda _command: (0, shown, ""), str(timer), str(tmp_path))["starts_member"] is starts
