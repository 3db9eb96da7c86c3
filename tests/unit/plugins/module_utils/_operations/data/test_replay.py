# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which WAL entries continue a database. Integration tests have etcd apply them."""

from __future__ import annotations

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._formats.raft.bootstrap_files import new_cluster
from ansible_collections.quorum.etcd.plugins.module_utils._formats.raft.continuation import EntryReader
from ansible_collections.quorum.etcd.plugins.module_utils._formats.wire_format import encode
from ansible_collections.quorum.etcd.plugins.module_utils._operations.data.raft_files import Unreadable, read_entries
from ansible_collections.quorum.etcd.plugins.module_utils._operations.data.replay import read_with_replay
from ansible_collections.quorum.etcd.plugins.module_utils._operations.restore.data_dir_copy import (
    copy_database,
    copy_entries,
)

from tests.unit.plugins.module_utils._formats.log_bytes import PUT, VERSION

from .test_offline import FIRST, SECOND, THIRD, Disk, store


class Cut(Disk):
    """The database ends with entry 3. Entries 7 to 10 are of term 2, and 8 is committed."""

    def __init__(self, data_dir):
        super().__init__(data_dir)
        for index in range(7, 11):
            self.log.entry(index, term=2)
        self.log.state(8, term=2)

    def found(self):
        self.read()
        return read_with_replay(str(self.data_dir), "", counts_keys=True, always=True)

    def span(self):
        replay = self.found().replay
        return replay and (replay.start_index, replay.last_index, replay.is_complete)

    def receive(self, index):
        self.database({index: [FIRST, THIRD]})
        (self.snap / "db").rename(self.snap / f"{index:016x}.snap.db")
        self.database({3: [FIRST, SECOND]})


@pytest.fixture
def disk(tmp_path):
    return Cut(tmp_path)


def test_uncommitted_entries_count_unless_they_are_overwritten(disk):
    disk.log.snapshot(8, term=2)
    assert disk.span() == (3, 10, True)
    disk.log.entry(9, term=3)
    assert disk.span() == (3, 9, True)


def test_only_committed_entries_count_before_damage(disk):
    disk.log.entry(9, term=3)
    disk.log.segments[0][disk.log.starts[-1] + 12] ^= 1
    assert disk.span() == (3, 8, False)


@pytest.mark.parametrize("index", [9, 10, 50])
def test_a_snapshot_from_the_leader_supersedes_the_entries(disk, index):
    disk.log.snapshot(index, term=3)
    assert disk.span() == (3, 10, True)
    disk.log.state(index, term=3)
    assert disk.span() == (3, 8, False)
    disk.receive(index)
    assert disk.span() == (index, index, True)
    disk.log.entry(index + 1, term=3)
    assert disk.span() == (index, index + 1, True)


def test_a_snapshot_that_the_member_never_accepted_is_ignored(disk):
    disk.log.snapshot(11, term=2)
    disk.log.entry(11, term=2)
    disk.log.state(11, term=2)
    assert disk.span() == (3, 11, True)


@pytest.mark.parametrize(("index", "span"), [(2, (3, 10)), (7, (7, 10)), (9, (3, 10)), (50, (50, 50))])
def test_a_database_that_was_left_behind_is_used_if_it_helps(disk, index, span):
    disk.receive(index)
    assert disk.span() == (*span, True)
    (disk.snap / f"{index:016x}.snap.db").write_bytes(b"damaged")
    assert disk.span() == (3, 10, True)


def test_a_damaged_record_is_rebuilt_unless_the_cluster_was_restored(disk):
    path = disk.snap / "db"
    path.write_bytes(path.read_bytes().replace(b"\x06key050", b"\xffkey050"))
    assert disk.span() == (0, 10, True)
    disk.snapshot(1, store(FIRST))
    assert disk.span() is None


def test_the_database_of_another_cluster_is_not_continued(disk):
    disk.log.snapshot(8, term=2)
    disk.database({3: [SECOND]})
    assert disk.span() == (0, 10, True)


def test_other_files_reveal_a_short_wal(disk):
    disk.database({20: [FIRST]})
    assert disk.span() == (20, 20, False)
    (disk.snap / "db").rename(disk.snap / f"{2:016x}-{20:016x}.snap")
    assert disk.span() is None


def test_a_separate_wal_identifies_the_member(disk, tmp_path):
    disk.read()
    found = read_with_replay(str(tmp_path / "new"), str(disk.wal), counts_keys=True)
    assert (found.is_recoverable, found.member_id, found.cluster_id, found.members) == (True, 1, 2, (FIRST, THIRD))


def test_lost_keys_are_counted_in_transactions(disk):
    first, second = (encode("KeyRequest", {"key": key}) for key in (b"a", b"b"))
    inner = encode("LoggedTxn", {"failure": [{"delete_range": second}]})
    outer = encode("LoggedTxn", {"success": [{"put": first}, {"txn": inner}]})
    disk.log.snapshot(50, term=3)
    disk.log.entry(51, encode("InternalRaftRequest", {"txn": outer}), term=3)
    disk.log.state(51, term=3)
    assert disk.found().replay.lost_keys == len({"k", "a", "b"})


def test_the_copy_commits_the_requests_and_changes_no_member(disk, tmp_path):
    disk.log.entry(11, VERSION, term=2)
    replay, copy = disk.found().replay, str(tmp_path / "copy")
    cluster = new_cluster({"n1": ["http://n1:2380"]}, "token")._replace(min_index=3)
    copy_database(replay.database, copy)
    assert copy_entries(str(tmp_path), "", copy, replay, cluster)
    entries: list[dict[str, object]] = []
    reader = EntryReader(0, entries.append)
    read_entries(copy, "", 0, reader)
    log = reader.result()
    assert (log.snapshots[-1][1], log.commit, log.changes, log.v2_requests) == (3, 11, (), ())
    assert [one["Index"] for one in entries if one["Data"] == PUT] == [7, 8, 9, 10]


def test_a_wal_that_has_changed_is_not_copied(disk, tmp_path):
    replay, copy = disk.found().replay, str(tmp_path / "copy")
    disk.log.entry(9, term=3)
    disk.read()
    copy_database(None, copy)
    with pytest.raises(Unreadable):
        copy_entries(str(tmp_path), "", copy, replay, new_cluster({"n1": ["http://n1:2380"]}, "token"))
