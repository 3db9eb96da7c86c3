# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which backups the scheduled job deletes, and how much of the database's disk it leaves free."""

from __future__ import annotations

import hashlib
import json
import os
import shutil
from dataclasses import replace
from pathlib import Path
from types import SimpleNamespace

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._core.archive import limits
from ansible_collections.quorum.etcd.plugins.module_utils._core.backup.snapshots import Retention
from ansible_collections.quorum.etcd.plugins.module_utils._functions.member_backups import record_timer_retention
from ansible_collections.quorum.etcd.plugins.module_utils._operations.backup.catalog import taken_backups
from ansible_collections.quorum.etcd.plugins.module_utils._operations.host.job_status import read_last_run

from tests.unit.plugins.module_utils._module.host_tasks import BROKEN_ETCD, fake_rehearsals
from tests.unit.plugins.module_utils._module.test_etcd_snapshot import DATABASE, LIVE_REVISION
from tests.unit.plugins.module_utils._module.test_scheduled_backup import run_job
from tests.unit.plugins.module_utils._operations.archive.scripted_host import ScriptedHost
from tests.unit.plugins.module_utils._operations.backup import test_retention
from tests.unit.plugins.module_utils._operations.backup.test_retention import prune, store
from tests.unit.plugins.module_utils._operations.scripted_cluster import ScriptedEndpoint

SNAPSHOT = DATABASE + hashlib.sha256(DATABASE).digest()
SIZE = len(SNAPSHOT)
MARGIN = 3 * SIZE


class Host:
    """A host whose backups share a disk with its database."""

    def __init__(self, folder, monkeypatch):
        self.directory = folder / "backups"
        self.directory.mkdir()
        self.data_dir = folder / "data"
        (self.data_dir / "member/snap").mkdir(parents=True)
        (self.data_dir / "member/snap/db").write_bytes(bytes(SIZE))
        self.revision = LIVE_REVISION
        self._monkeypatch = monkeypatch

    def back_up(self, **settings):
        return run_job(self.directory, self._monkeypatch, **{"data_dir": str(self.data_dir), **settings})

    def store(self, nights):
        """Adds the backups of the last nights, and returns their paths, the newest first."""
        return [store(self.directory, days).path for days in range(1, nights + 1)]

    def paths(self):
        return [backup.path for backup in taken_backups(str(self.directory))]

    def leave_room(self, backups):
        """Shrinks the reserve to the scale of the test's snapshot, and leaves room for so many backups beyond it."""
        self._monkeypatch.setattr(limits, "MIN_MARGIN_BYTES", MARGIN)
        leave_free(self._monkeypatch, self.directory, int(2 * SIZE + MARGIN + backups * SIZE))

    def keeps_reserve(self):
        return os.statvfs(self.directory).f_bavail >= 2 * SIZE + MARGIN


def leave_free(monkeypatch, directory, free):
    """Simulates a small disk that has `free` bytes now, and that only backups and increments fill."""

    def used():
        return sum(file.stat().st_size for file in directory.iterdir() if file.suffix != ".json")

    capacity = used() + free
    sizes = {"f_frsize": 1, "f_blocks": capacity, "f_files": 0}
    monkeypatch.setattr(os, "statvfs", lambda _path: SimpleNamespace(f_bavail=capacity - used(), **sizes))


@pytest.fixture
def rehearsals(monkeypatch, tmp_path):
    """They run on another disk."""
    monkeypatch.setattr(shutil, "disk_usage", lambda _path: SimpleNamespace(free=2**40))
    fake_rehearsals(monkeypatch, tmp_path)


@pytest.fixture
def host(tmp_path, monkeypatch):
    """All its backups, and the databases of the scripted members, have the same size."""
    (tmp_path / "snapshot").write_bytes(SNAPSHOT)
    monkeypatch.setattr(test_retention, "SNAPSHOT", tmp_path / "snapshot")
    host = Host(tmp_path, monkeypatch)
    scripted_status = ScriptedEndpoint.status

    def status(endpoint, timeout=None):
        return replace(scripted_status(endpoint, timeout), db_size=SIZE, revision=host.revision)

    monkeypatch.setattr(ScriptedEndpoint, "status", status)
    return host


def test_an_age_limit_alone_keeps_its_days(host):
    nights = host.store(20)
    store(host.directory, 31)
    assert host.back_up(keep_days=30) == 0
    assert host.paths()[1:] == nights


@pytest.mark.parametrize("earlier", [{"keep": 13}, {"keep_days": 13}], ids=str)
def test_the_default_spares_what_an_earlier_value_would_keep(host, earlier):
    assert host.back_up(**earlier) == 0
    nights = host.store(20)
    assert [host.back_up(), host.back_up()] == [0, 0]
    assert nights[9] in host.paths()
    assert nights[13] not in host.paths()


@pytest.mark.parametrize(("check_mode", "is_kept"), [(False, True), (True, False)])
def test_the_role_records_the_value_of_a_timer_that_has_not_done_so(host, tmp_path, check_mode, is_kept):
    """The job of version 1.0.0 has these settings."""
    installed = {"directory": str(host.directory), "data_dir": str(host.data_dir), "keep": None, "keep_days": 30}
    (tmp_path / "backup.conf").write_text(json.dumps(installed))
    (tmp_path / "etcd-backup.service").write_text(f"[Service]\nExecStart=python backup.pyz {tmp_path}/backup.conf\n")
    nights = host.store(20)
    record_timer_retention(timer_file=str(tmp_path / "etcd-backup.timer"), check_mode=check_mode)
    host.back_up()
    assert (nights[-1] in host.paths()) == is_kept


def test_an_earlier_value_deletes_nothing_that_the_default_keeps(host):
    host.back_up(keep=1)
    nights = host.store(4)
    host.back_up()
    assert host.paths()[2:] == nights


def test_a_later_value_replaces_the_earlier_one(host):
    host.back_up(keep=30)
    host.back_up(keep=8)
    nights = host.store(20)
    host.back_up()
    assert host.paths()[3:] == nights[:6]


def test_the_timer_of_another_cluster_neither_replaces_nor_shares_a_value(host, tmp_path):
    host.back_up(keep=30)
    host.back_up(keep=8, data_dir=str(tmp_path / "second"))
    nights = host.store(20)
    host.back_up()
    assert nights[-1] in host.paths()
    host.back_up(data_dir=str(tmp_path / "third"))
    assert nights[-1] not in host.paths()


def test_the_default_spares_what_a_task_has_kept_in_the_directory(host):
    nights = host.store(20)
    prune(store(host.directory, 0), Retention(days=30))
    assert host.back_up() == 0
    assert host.paths()[2:] == nights


def test_the_default_deletes_nothing_while_the_earlier_values_are_unreadable(host, capsys):
    nights = host.store(9)
    (host.directory / ".retention").write_text("{")
    assert host.back_up() == 0
    assert host.paths()[1:] == nights
    assert "record_unreadable" in capsys.readouterr().err

    assert (host.back_up(keep=8), host.back_up()) == (0, 0)
    assert "record_unreadable" not in capsys.readouterr().err
    assert nights[-1] not in host.paths()


@pytest.mark.parametrize(("room", "kept"), [(1.5, 5), (0.5, 4), (-1.5, 2), (-2.5, 1)])
def test_the_default_deletes_the_oldest_to_keep_the_reserve(host, room, kept):
    nights = host.store(5)
    host.leave_room(room)
    assert host.back_up() == 0
    assert (host.paths()[1:], host.keeps_reserve()) == (nights[:kept], True)
    assert [host.back_up(), host.back_up()] == [0, 0]
    assert (len(host.paths()), host.keeps_reserve()) == (kept + 1, True)


@pytest.mark.parametrize(
    ("settings", "room"),
    [({"keep": 30}, 0.5), ({"keep_days": 30}, 0.5), ({"keep": 30}, -0.5), ({"keep": 5}, -0.5), ({}, -3.5), ({}, -4.5)],
    ids=str,
)
def test_a_backup_without_room_fails_and_changes_nothing(host, settings, room):
    nights = host.store(5)
    host.leave_room(room)
    assert [host.back_up(**settings), host.back_up(**settings)] == [1, 1]
    status = read_last_run(str(host.directory))
    assert (host.paths(), status["newest"], "reserved" in status["error"]) == (nights, None, True)


def test_the_newest_backup_is_not_exchanged_for_the_next(host):
    nights = host.store(1)
    host.leave_room(0.5)
    assert (host.back_up(), host.paths()) == (1, nights)


def test_the_default_makes_no_room_at_the_cost_of_an_earlier_value(host):
    host.back_up(keep=30)
    host.store(5)
    before = host.paths()
    host.leave_room(0.5)
    assert (host.back_up(), host.paths()) == (1, before)


@pytest.mark.parametrize(("keep", "room"), [(5, 0.5), (2, -1.5)], ids=["full rotation", "lowered number"])
def test_the_space_of_expiring_backups_counts(host, keep, room):
    nights = host.store(5)
    host.leave_room(room)
    assert (host.back_up(keep=keep), host.paths()[1:], host.keeps_reserve()) == (0, nights[: keep - 1], True)


@pytest.mark.parametrize("room", [0.5, -0.5])
def test_a_stale_backup_displaces_none_and_keeps_the_reserve(host, room):
    nights = host.store(5)
    host.leave_room(room)
    assert (host.back_up(has_quorum=False), host.paths()) == (1, nights)


@pytest.mark.usefixtures("rehearsals")
def test_a_backup_that_fails_its_rehearsal_displaces_none(host):
    nights = host.store(5)
    host.leave_room(0.5)
    assert (host.back_up(rehearse_with=BROKEN_ETCD), host.paths()) == (1, nights)
    assert read_last_run(str(host.directory))["rehearsal_error"]


@pytest.mark.usefixtures("rehearsals")
def test_the_last_rehearsed_backup_stays_while_rehearsals_fail(host):
    host.back_up(rehearse_with="etcd")
    (rehearsed,) = host.paths()
    for _run in range(3):
        host.back_up(rehearse_with=BROKEN_ETCD)
    host.leave_room(-0.5)
    assert host.back_up(rehearse_with=BROKEN_ETCD) == 1
    assert (rehearsed in host.paths(), host.keeps_reserve()) == (True, True)


def test_no_room_is_made_if_the_newest_backup_is_damaged(host):
    nights = host.store(5)
    Path(nights[0]).write_bytes(bytes(SIZE))
    host.leave_room(-1.5)
    assert (host.back_up(), host.paths()) == (1, nights)


def test_a_rebuilt_cluster_makes_no_room(host):
    nights = host.store(5)
    host.revision = 1
    host.leave_room(-1.5)
    assert (host.back_up(), host.paths()) == (1, nights)


def test_backups_of_another_cluster_make_no_room(host):
    others = [store(host.directory, days, cluster_id="c2").path for days in range(1, 6)]
    host.leave_room(-0.5)
    assert (host.back_up(), host.paths()) == (1, others)


def test_the_partial_file_of_a_killed_run_costs_no_backup(host):
    nights = host.store(5)
    host.leave_room(1.5)
    for name in ("etcd-backup.db.partial", "other.db.partial"):
        (host.directory / name).write_bytes(SNAPSHOT)
    assert (host.back_up(), host.paths()[1:]) == (0, nights)


def test_small_backups_work_on_a_small_disk(host, monkeypatch):
    nights = host.store(5)
    leave_free(monkeypatch, host.directory, 50 * 2**20)
    assert (host.back_up(), host.back_up(keep=30), host.paths()[2:]) == (0, 0, nights)


def test_another_disk_has_no_reserve(host):
    nights = host.store(5)
    host.leave_room(-2)
    assert (host.back_up(data_dir="/proc/self"), host.paths()[1:]) == (0, nights)


@pytest.mark.parametrize(("keep", "exit_code"), [(None, 0), (7, 1)])
def test_the_archive_makes_room_under_the_default_retention(tmp_path, monkeypatch, keep, exit_code):
    host = ScriptedHost(tmp_path, monkeypatch, keep=keep)
    for values in "cde":
        host.back_up()
        host.save(values)
    before = [backup.path for backup in taken_backups(str(host.backups))]
    # The archive asks for 8 MiB at a time.
    reserve = limits.reserved_bytes(os.path.getsize(host.data_dir / "member/snap/db"), 0) + 8 * 2**20
    leave_free(monkeypatch, host.backups, reserve - 1000)

    host.save("f", exit_code=exit_code)

    assert [backup.path for backup in taken_backups(str(host.backups))] == before[: 2 + exit_code]


def test_making_room_loses_no_write_that_happens_during_a_backup(tmp_path, monkeypatch):
    host = ScriptedHost(tmp_path, monkeypatch, keep=1)
    host.back_up()
    host.save("c", "de", "f")
    host.backup_lag = 2
    size = os.path.getsize(host.newest_backup)
    with monkeypatch.context() as patch:
        leave_free(patch, host.backups, 15 * size)
        backup = host.backups / host.back_up().name
    host.save("g")
    assert (len(taken_backups(str(host.backups))), host.replayed(backup)) == (1, "efg")
