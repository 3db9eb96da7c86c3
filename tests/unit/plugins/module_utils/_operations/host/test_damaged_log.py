# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A damaged write-ahead log is reported. An incomplete last write and a running member are not damage."""

from __future__ import annotations

import fcntl

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._operations.data import offline, raft_files

from tests.unit.plugins.module_utils._formats.log_bytes import PUT

from ..data.test_offline import FIRST, THIRD, Disk, store

LAST = 36


class Segments(Disk):
    """Three segments, with a received snapshot in the second. The database is far behind, and reveals no damage."""

    def __init__(self, data_dir):
        super().__init__(data_dir)
        for index in range(7, LAST + 1):
            if index in (17, 27):
                self.log.cut()
            self.commit(index, 2000)
            if index == 20:
                self.snapshot(20, store(FIRST, THIRD))
                (self.snap / f"{20:016x}.snap.db").touch()
        self.paths = [self.wal / f"{number:016x}-{first:016x}.wal" for number, first in enumerate((0, 17, 27))]

    def commit(self, index, size=0):
        self.log.entry(index, PUT + b"v" * size)
        self.log.state(index)

    def write(self):
        for path, segment in zip(self.paths, self.log.segments, strict=True):
            path.write_bytes(segment + bytes(4096))

    def found(self, without=()):
        self.write()
        for number in without:
            self.paths[number].unlink()
        return offline.read_data_directory(str(self.data_dir))


@pytest.fixture
def disk(tmp_path):
    return Segments(tmp_path)


@pytest.mark.parametrize("segment", [0, 1, 2])
@pytest.mark.parametrize("size", [16, 512, 4096])
def test_zeros_anywhere_before_the_last_write_are_damage(disk, segment, size):
    whole = disk.log.segments[segment]
    for at in (0, 4096, 5000, disk.log.starts[4], disk.log.starts[4] + 8, disk.log.starts[5]):
        disk.log.segments[segment] = whole[:at] + bytes(size) + whole[at + size :]
        found = disk.found()
        assert (bool(found.damaged), found.database_readable) == (True, True), at


def test_a_flipped_bit_in_any_byte_of_an_entry_is_damage(disk):
    for index in range(LAST + 1, LAST + 4):
        disk.commit(index)
    segment, start = disk.log.segments[-1], disk.log.starts[-6]
    for at in range(start, start + 8 + segment[start]):
        segment[at] ^= 1 << at % 8
        assert disk.found().damaged, at - start
        segment[at] ^= 1 << at % 8


@pytest.mark.parametrize("missing", [(1,), (2,), (0, 1), (0, 1, 2)])
def test_a_missing_segment_is_damage(disk, missing):
    disk.database({30: [FIRST, THIRD]})
    found = disk.found(without=missing)
    assert (bool(found.damaged), found.database_readable) == (True, True)


def test_an_empty_last_segment_is_damage(disk):
    disk.log.segments[-1].clear()
    assert disk.found().damaged


def test_a_purged_segment_is_not_damage(disk):
    found = disk.found(without=(0,))
    assert (found.damaged, found.last_index) == ((), LAST)


@pytest.mark.parametrize("size", [512, 4096, 20_000])
def test_a_hole_in_the_last_write_is_a_torn_tail(disk, size):
    at = (len(disk.log.segments[-1]) // 512 + 1) * 512
    for index in range(LAST + 1, LAST + 5):
        disk.log.entry(index, PUT + b"v" * 2000)
    disk.log.state(LAST + 2)
    disk.log.segments[-1][at : at + size] = bytes(size)
    found = disk.found()
    assert (found.damaged, bool(found.torn), found.last_index) == ((), True, LAST)


def test_a_record_that_is_completed_during_the_read_is_not_damage(disk, monkeypatch):
    whole, search = disk.log.segments[-1], raft_files.synced_beyond
    disk.log.segments[-1] = whole[:5000]

    def complete_and_search(index, pieces):
        disk.paths[-1].write_bytes(whole)
        return search(index, pieces)

    monkeypatch.setattr(raft_files, "synced_beyond", complete_and_search)
    found = disk.found()
    assert (found.damaged, bool(found.torn)) == ((), True)


@pytest.mark.parametrize("catches_up", [True, False])
def test_running_member_gets_time_to_write_applied_entries_to_the_wal(disk, monkeypatch, catches_up):
    def sleep(_seconds):
        if catches_up:
            disk.commit(LAST + 1)
            disk.write()

    monkeypatch.setattr(offline.time, "sleep", sleep)
    disk.database({LAST + 1: [FIRST, THIRD]})
    with (disk.snap / "db").open("rb") as file:
        fcntl.flock(file, fcntl.LOCK_EX)
        assert bool(disk.found().damaged) != catches_up
