# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which increments a restore uses. The backup ends with entry 2 at START + 10, and a run follows every ten seconds."""

from __future__ import annotations

import shutil

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._core.archive.target import resolve_restore_target
from ansible_collections.quorum.etcd.plugins.module_utils._core.state.times import utc_text

from tests.unit.plugins.module_utils._operations.archive.scripted_host import START, ScriptedHost


@pytest.fixture
def archiving(tmp_path, monkeypatch):
    def start(name, *batches, entries="ab", delay=0):
        host = ScriptedHost(tmp_path / name, monkeypatch, entries)
        host.now += delay
        host.back_up()
        host.save(*batches)
        return host

    return start


@pytest.fixture
def host(archiving):
    return archiving("n1", "cd", "ef", "gh")


def gap_after(host, backup=None):
    archive = host.collect(backup or host.newest_backup)
    assert archive["gap"]
    return archive["last_index"]


def selected(host, seconds):
    until = utc_text(START + seconds)
    result = resolve_restore_target(until, host.collect(host.newest_backup, until))
    return int(result) if isinstance(result, str) else result.code


def test_files_may_be_below_the_backup_and_have_other_names(host):
    (host.offsite / "wal/today").mkdir(parents=True)
    for path in host.increments:
        path.rename(host.offsite / "wal/today" / f"n1-{path.name}")

    assert host.replayed(host.newest_backup.rename(host.offsite / "monday.db")) == "cdefgh"


@pytest.mark.parametrize(("number", "reachable"), [(0, 2), (1, 4)])
def test_missing_increment_is_a_gap(host, number, reachable):
    host.increments[number].unlink()

    assert gap_after(host) == reachable


@pytest.mark.parametrize(("number", "reachable"), [(0, 2), (1, 4), (2, 6)])
@pytest.mark.parametrize("size", [0, 100, -1])
def test_truncated_increment_is_a_gap(host, number, reachable, size):
    path = host.increments[number]
    path.write_bytes(path.read_bytes()[:size])

    assert gap_after(host) == reachable


@pytest.mark.slow
def test_no_changed_byte_gives_other_writes(archiving):
    host = archiving("n1", "cd")
    (path,) = host.increments
    intact = path.read_bytes()
    for position, byte in enumerate(intact):
        path.write_bytes(intact[:position] + bytes([byte ^ 0x0C]) + intact[position + 1 :])

        assert host.collect(host.newest_backup)["gap"] or host.replayed(host.newest_backup) == "cd"


def test_exchanged_increments_are_a_gap(host):
    _first, second, third = host.increments
    content = second.read_bytes()
    shutil.copy(third, second)
    third.write_bytes(content)

    assert gap_after(host) == 4


@pytest.mark.parametrize(("number", "reachable"), [(0, 2), (1, 2), (2, 4)])
def test_increment_of_another_history_with_the_same_name_is_a_gap(host, archiving, number, reachable):
    foreign = archiving("other", "CD", "EF", "GH", entries="AB")
    shutil.copy(foreign.increments[number], host.offsite)

    assert gap_after(host) == reachable


@pytest.mark.parametrize(("batches", "reachable"), [(("c", "defghi"), 9), (("c", "Defghi"), 2)])
def test_other_series_fills_a_gap_only_with_the_same_history(host, archiving, batches, reachable):
    host.increments[1].unlink()
    for path in archiving("n2", *batches, delay=1).increments:
        shutil.copy(path, host.offsite)

    assert host.collect(host.newest_backup)["last_index"] == reachable


def test_intact_copy_replaces_a_damaged_one(host):
    shutil.copytree(host.backups, host.offsite / "again")
    host.increments[1].write_bytes(b"")

    assert host.replayed(host.newest_backup) == "cdefgh"


def test_older_backup_continues_through_idle_periods_and_later_series(archiving):
    host = archiving("n1", ".")
    oldest = host.newest_backup
    for batch in ("", "c.", "", "d"):
        host.back_up()
        host.save(".", batch)

    assert host.replayed(oldest) == "cd"


@pytest.mark.parametrize(("lag", "values"), [(1, "h"), (2, "gh"), (3, "fgh")])
def test_backup_without_a_series_yet_uses_the_previous_one(host, lag, values):
    host.backup_lag = lag

    assert host.replayed(host.back_up()) == values


def test_backup_of_another_history_without_a_series_is_not_continued(host, archiving):
    foreign = archiving("other", "", entries="ABC", delay=5).newest_backup
    shutil.copy(foreign, host.offsite)

    assert gap_after(host, host.offsite / foreign.name) == 3


def test_increments_of_a_later_backup_show_a_gap(host):
    older = host.newest_backup
    host.receive_snapshot("ij")
    host.save("", "k")

    archive = host.collect(older)

    assert (archive["last_index"], archive["known_index"]) == (8, 11)


def test_higher_indexes_of_an_earlier_cluster_are_no_gap(host):
    host.create_cluster("x")
    host.save("", "y")

    assert host.replayed(host.newest_backup) == "y"


@pytest.mark.parametrize(
    ("seconds", "expected"),
    [(9, "invalid_variable"), (10, 2), (19.9, 2), (20, 4), (39, 6), (40, 8), (41, "invalid_variable")],
)
def test_time_selects_the_last_entry_that_precedes_it(host, seconds, expected):
    assert selected(host, seconds) == expected


def test_idle_period_adds_no_uncertainty(host):
    host.save("", "", "i")

    moment = host.collect(host.newest_backup, utc_text(START + 55))["moment"]

    assert moment == {"index": 8, "next_index": 9, "uncertain_since": START + 60}


@pytest.mark.parametrize(("seconds", "expected"), [(20, 4), (25, "wal_incomplete")])
def test_time_after_a_gap_is_refused(host, seconds, expected):
    host.increments[1].unlink()

    assert selected(host, seconds) == expected


@pytest.mark.parametrize(
    ("step", "seconds", "expected"), [(25, 37, 6), (25, 47, 8), (5, 47, 8), (25, 52, 9), (3600, 65, 10)]
)
def test_no_later_write_is_selected_after_the_clock_has_stepped_back(host, step, seconds, expected):
    host.now -= step
    host.save("i", "j", "k")
    host.now += step
    host.save("l")

    assert selected(host, seconds) == expected
    assert host.collect(host.newest_backup)["clock_stepped_back"]
