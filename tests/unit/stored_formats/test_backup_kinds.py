# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Every reader of backups understands the plain, encrypted and replayed ones of version 0.4.0."""

from __future__ import annotations

import json
import os
import shutil
from pathlib import Path

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._core.backup.snapshots import Retention
from ansible_collections.quorum.etcd.plugins.module_utils._functions.member_backups import store_replay
from ansible_collections.quorum.etcd.plugins.module_utils._operations.backup import catalog
from ansible_collections.quorum.etcd.plugins.module_utils._operations.backup.backups import remove_outdated
from ansible_collections.quorum.etcd.plugins.module_utils._operations.backup.encrypted import Identity, decrypt_into
from ansible_collections.quorum.etcd.plugins.module_utils._operations.backup.past_revisions import past_revisions
from ansible_collections.quorum.etcd.plugins.module_utils._operations.backup.snapshot_records import snapshot_data
from ansible_collections.quorum.etcd.plugins.module_utils._operations.backup.verification import read_snapshot
from ansible_collections.quorum.etcd.plugins.module_utils._operations.restore.restore_records import (
    describe_earlier_restores,
    read_records,
    record_file,
)
from ansible_collections.quorum.etcd.plugins.plugin_utils._observation import all_backups

from tests.integration.modules.driver import call_function
from tests.support.age_keys import new_key


def only_backup(stored, name):
    (backup,) = catalog.all_backups(str(stored / "b45af43b" / name))
    return backup


@pytest.fixture
def mixed(stored, tmp_path):
    """A directory with all three, under names that say nothing. The replay result was written last."""
    directory = tmp_path / "mixed"
    directory.mkdir()
    for written, name in enumerate(("n2", "encrypted", "n1")):
        for suffix in ("", ".json"):
            shutil.copy(only_backup(stored, name).path + suffix, directory / f"{name}{suffix}")
        os.utime(directory / name, (written, written))
    return directory


def test_the_record_identifies_the_kind(mixed):
    rows = [
        (Path(row["path"]).name, row["is_encrypted"], bool(row["replay"]), row["raft_index"], row["key_count"])
        for row in catalog.describe_backups(str(mixed), counts_keys=True)
    ]
    assert rows == [("n1", False, True, 8, 4), ("encrypted", True, False, 7, 3), ("n2", False, False, 7, 3)]


def test_a_replay_result_has_a_past_revision_but_is_not_the_newest_backup(mixed):
    assert past_revisions(str(mixed), None) == [5, 4, 4]
    assert [status.path for status in all_backups([], str(mixed))] == [str(mixed / "encrypted")]


def test_retention_neither_counts_nor_deletes_a_replay_result(mixed):
    newest = catalog.identify_backup(str(mixed / "encrypted"))
    assert remove_outdated(newest.path, newest.record.cluster_id, 4, Retention(keep=2)).removed == []
    assert remove_outdated(newest.path, newest.record.cluster_id, 4, Retention(keep=1)).removed == [str(mixed / "n2")]


def test_a_file_that_differs_from_its_record_is_not_a_backup(mixed):
    shutil.copy(mixed / "n2", mixed / "n1")
    found = catalog.build_listing(str(mixed), str(mixed / "n1"))
    assert (len(found["backups"]), found["file"]["is_replayed"]) == (2, False)


def test_an_encrypted_backup_is_decrypted_with_its_record(stored, tmp_path):
    new_key(tmp_path / "requires-age")
    identity = Identity(str(stored / "b45af43b/identity.txt"), lambda path: Path(path).read_text())
    plain = decrypt_into(only_backup(stored, "encrypted").path, str(tmp_path), identity)
    assert read_snapshot(plain) == read_snapshot(only_backup(stored, "n2").path)._replace(path=plain)


def test_a_host_reports_its_earlier_restores_after_the_result_was_deleted(stored, tmp_path):
    result = only_backup(stored, "n1")
    os.unlink(result.path)
    (tmp_path / "revision").write_text("1000000005\n")
    paths = str(stored / "restores"), os.path.dirname(result.path), str(tmp_path / "revision")
    known = {
        "sha256": result.record.sha256,
        "replay": {"sha256": only_backup(stored, "n2").record.sha256, "until": "8"},
    }
    assert describe_earlier_restores(*paths)[0] == {
        "records": [{"cluster_id": "8a8f1b6a3b2a5d1c", "last_index": 0, **known}],
        "saved": [{"path": result.path, **known}],
        "initial_revision": 1000000005,
    }


@pytest.mark.parametrize(
    ("content", "code"), [("{", "record_unreadable"), (json.dumps({"format_version": 2}), "format_too_new")]
)
def test_a_restore_record_is_read_beside_an_unusable_one(stored, content, code):
    directory = stored / "restores"
    (directory / "c1.json").write_text(content)
    (record,), (warning,) = read_records(str(directory))
    written = record_file(str(directory), record)
    assert Path(written["path"]).read_text() == written["content"]
    assert warning.startswith(code)


def test_a_new_replay_result_is_saved_once_and_not_under_the_name_of_its_backup(stored, tmp_path):
    result = only_backup(stored, "n1")
    members = only_backup(stored, "n2").record.members
    record = {**snapshot_data(read_snapshot(result.path)._replace(members=members)), "replay": result.record.replay}
    arguments = {"path": record.pop("path"), "directory": str(tmp_path / "new"), "record": record}
    changes = [call_function(store_replay, check_mode, **arguments).changed for check_mode in (True, False, False)]
    (saved,) = catalog.all_backups(arguments["directory"])
    assert changes == [True, True, False]
    assert Path(saved.path).name == "2026-12-31T06-42-10Z.until-8.f4105fc2.db"
    assert saved.record == result.record._replace(members=members)
