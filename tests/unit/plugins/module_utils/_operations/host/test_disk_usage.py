# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Disks, leftover copies and key sizes, on real files."""

import fcntl

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._operations.data.key_usage import read_key_usage
from ansible_collections.quorum.etcd.plugins.module_utils._operations.host.disks import find_disks, remove_leftovers

from tests.unit.plugins.module_utils._formats.database_tree import DatabaseTree, put_record


@pytest.fixture
def database(tmp_path):
    records = [put_record(number, b"/live/%d" % (number % 4), bytes(9000)) for number in range(2, 40)]
    revision, value = put_record(41, b"/gone/1", b"")
    records += [put_record(40, b"/gone/1", bytes(9000)), (revision + b"t", value)]
    path = tmp_path / "member" / "snap" / "db"
    path.parent.mkdir(parents=True)
    path.write_bytes(DatabaseTree({"key": records}).content)
    return path


def test_a_missing_directory_is_on_the_disk_of_its_parent(tmp_path):
    (disk,) = find_disks(str(tmp_path / "a" / "b"))
    assert (disk["database_size"], disk["wal_spare"], disk["free"] > 0) == (0, 0, True)


@pytest.mark.usefixtures("database")
def test_only_current_values_count(tmp_path):
    usage = read_key_usage(str(tmp_path))
    assert (usage.is_complete, usage.size // 9000, usage.text().split("'")[1::2]) == (True, 4, ["/live/"])
    assert not read_key_usage(str(tmp_path), seconds=0).is_complete


def test_keys_from_before_a_restore_count(tmp_path, database):
    revision_bump = (put_record(1000)[0], b"")
    records = [put_record(2, b"/live/old", bytes(9000)), revision_bump, put_record(1001, b"/live/new", bytes(9000))]
    database.write_bytes(DatabaseTree({"key": records}).content)
    usage = read_key_usage(str(tmp_path))
    assert (usage.is_complete, usage.size // 9000) == (True, 2)


@pytest.mark.parametrize("size", [0, 9000])
def test_a_damaged_file_is_incomplete(tmp_path, database, size):
    database.write_bytes(database.read_bytes()[:size])
    assert not read_key_usage(str(tmp_path)).is_complete


@pytest.mark.parametrize(("locked", "stays"), [([0], False), ([0, 1], True), ([], True)])
def test_a_copy_that_etcd_may_still_use_stays(tmp_path, database, locked, stays):
    copy = database.with_name("db.tmp.1")
    copy.write_text("pages")
    with database.open() as first, copy.open() as second:
        for index in locked:
            fcntl.flock((first, second)[index], fcntl.LOCK_EX)
        assert remove_leftovers(str(tmp_path), check=True) == remove_leftovers(str(tmp_path), check=False)
    assert copy.exists() == stays
