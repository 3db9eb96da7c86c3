# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""member_data, from its arguments to the files of a member."""

import os

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._functions import member_data
from ansible_collections.quorum.etcd.plugins.module_utils._operations.data.data_copy import digest_data
from ansible_collections.quorum.etcd.plugins.module_utils._operations.host import disks

from tests.integration.modules.driver import call_function
from tests.support.trees import locked, read_tree, write_tree
from tests.unit.plugins.module_utils._formats.database_tree import DatabaseTree, put_record
from tests.unit.plugins.module_utils._module.host_tasks import fake_function, in_both_modes
from tests.unit.plugins.module_utils._operations.backup.test_retention import store
from tests.unit.plugins.module_utils._operations.data.test_member_data import DATA, KEPT
from tests.unit.plugins.module_utils._operations.restore.test_point_in_time import write_member


def run(function, root, **options):
    return call_function(function, data_dir=root / "data", **options)


@pytest.fixture
def member(tmp_path):
    """Writes the data of a member at revision 5."""
    write_member(tmp_path / "data/member")
    return tmp_path / "data/member"


@in_both_modes
def test_both_directories_are_kept_unless_in_check_mode(tmp_path, check_mode):
    write_tree(tmp_path, DATA)
    options = {"wal_dir": tmp_path / "disk/wal", "suffix": "-kept", "check_mode": check_mode}
    assert run(member_data.keep, tmp_path, **options).changed
    assert read_tree(tmp_path) == (DATA if check_mode else {**DATA, **KEPT})
    assert run(member_data.keep, tmp_path, **options).changed is check_mode


def test_data_that_cannot_be_kept_fails_the_task(tmp_path, member):
    assert not run(member_data.keep, tmp_path, suffix="/missing/kept").ok


@in_both_modes
def test_only_the_copy_of_a_defragmentation_is_deleted(tmp_path, check_mode):
    snap = tmp_path / "data/member/snap"
    write_tree(snap, {"db": b"data", "db.tmp.1": b"copy", "1.snap.db": b"received"})
    with locked(snap / "db"):
        assert not run(member_data.describe, tmp_path).changed
        assert (snap / "db.tmp.1").exists()
        assert run(member_data.remove_leftovers, tmp_path, check_mode=check_mode).changed
    assert {"db", "1.snap.db"} <= set(os.listdir(snap))
    assert (snap / "db.tmp.1").exists() is check_mode


def test_check_mode_predicts_the_freed_disk_space(tmp_path, monkeypatch):
    fake_function(monkeypatch, disks, "remove_leftovers", {"db.tmp.1": 30})
    fake_function(monkeypatch, disks, "find_disks", [{"free": 100}])
    assert run(member_data.remove_leftovers, tmp_path)["disks"] == [{"free": 100}]
    assert run(member_data.remove_leftovers, tmp_path, check_mode=True)["disks"] == [{"free": 130}]


def test_description_has_the_revisions_that_the_cluster_has_reached(tmp_path, member):
    write_member(tmp_path / "data/member-before-wipe", stored="abcde")
    backup = store(tmp_path, 1)
    (tmp_path / "revision").write_text("77")
    found = run(member_data.describe, tmp_path, backup_dir=tmp_path, revision_file=tmp_path / "revision")["data"]
    assert (found["revision"], found["past_revisions"]) == (5, [6, backup.revision, 77])


def test_separate_wal_identifies_the_member(tmp_path, member):
    wal = (member / "wal").rename(tmp_path / "wal")
    found = run(member_data.describe, tmp_path, wal_dir=wal)["data"]
    assert (found["member_id"], found["directories"]) == ("1", [str(member), str(wal)])


def test_keys_are_counted_on_request(tmp_path):
    keys = [put_record(2, b"a"), put_record(3, b"b")]
    write_tree(tmp_path, {"data/member/snap/db": DatabaseTree({"key": keys, "meta": []}).content})
    result = run(member_data.count_keys, tmp_path)
    assert (result["key_count"], result.changed) == (2, False)


def test_digests_are_those_of_the_requested_revisions(tmp_path, member):
    result = run(member_data.digest, tmp_path, compacted=3, revisions=[2, 4])
    assert result["digests"] == {"4": digest_data(str(member.parent), 3, [4])["digests"]["4"]}


def test_the_origin_is_read_from_the_wal(tmp_path, member):
    wal = (member / "wal").rename(tmp_path / "wal")
    assert run(member_data.origin, tmp_path, wal_dir=wal)["was_copied"] is False
