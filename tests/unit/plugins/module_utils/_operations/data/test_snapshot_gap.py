# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The gap between the database of a running member and its newest Raft snapshot."""

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._functions.host_info_storage import describe_data_dir
from ansible_collections.quorum.etcd.plugins.module_utils._operations.data import raft_files, snapshot_gap

from tests.unit.plugins.module_utils._formats.log_bytes import snapshot_file
from tests.unit.plugins.module_utils._operations.data.test_offline import FIRST, Disk, store


def with_snapshot(data_dir, index):
    """Returns a data directory whose database ends with entry 3."""
    disk = Disk(data_dir)
    disk.snapshot(index, store(FIRST))
    disk.read()
    return disk


def gap_of(disk):
    return snapshot_gap.find_gap(str(disk.data_dir), "")


def test_inspection_and_diagnosis_find_the_same_gap(tmp_path):
    disk = with_snapshot(tmp_path / "[data]", 4)
    running, stopped = (describe_data_dir(str(disk.data_dir), "", is_running=state) for state in (True, False))
    assert ((running["snapshot_gap"],), stopped["snapshot_gap"]) == (disk.read().damaged, None)


@pytest.mark.parametrize("index", [2, 3])
def test_without_a_gap_the_wal_is_not_read(tmp_path, monkeypatch, index):
    disk = with_snapshot(tmp_path, index)
    monkeypatch.delattr(raft_files, "read_recent_raft")
    assert not gap_of(disk)


@pytest.mark.parametrize(("received", "has_gap"), [(4, False), (2, True)])
def test_only_the_received_database_of_that_snapshot_closes_the_gap(tmp_path, received, has_gap):
    disk = with_snapshot(tmp_path, 4)
    (disk.snap / f"{received:016x}.snap.db").touch()
    assert bool(gap_of(disk)) == has_gap


def test_a_received_database_may_be_renamed_during_the_test(tmp_path, monkeypatch):
    disk = with_snapshot(tmp_path, 4)
    received = disk.snap / f"{4:016x}.snap.db"
    received.touch()
    read_database = snapshot_gap.read_database

    def read_before_the_rename(data_dir):
        content = read_database(data_dir)
        received.unlink(missing_ok=True)
        return content

    monkeypatch.setattr(snapshot_gap, "read_database", read_before_the_rename)
    assert not gap_of(disk)


def test_a_snapshot_file_counts_unless_the_wal_is_known_to_lack_it(tmp_path):
    disk = with_snapshot(tmp_path, 2)
    (disk.snap / f"{1:016x}-{9:016x}.snap").write_bytes(snapshot_file(9, store=store(FIRST)))
    assert not gap_of(disk)
    assert snapshot_gap.find_gap(str(tmp_path), str(tmp_path / "missing"))


def test_a_database_that_cannot_be_read_between_commits_has_no_known_gap(tmp_path, monkeypatch):
    disk = with_snapshot(tmp_path, 4)
    monkeypatch.setattr(snapshot_gap, "read_database", lambda _data_dir: None)
    assert not gap_of(disk)
