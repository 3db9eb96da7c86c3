# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""member_backups, from its arguments to the backups on a host."""

import json
import os
import shutil
from pathlib import Path

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._functions import member_backups
from ansible_collections.quorum.etcd.plugins.module_utils._operations.backup.catalog import all_backups
from ansible_collections.quorum.etcd.plugins.module_utils._operations.backup.snapshot_records import snapshot_data
from ansible_collections.quorum.etcd.plugins.module_utils._operations.backup.verification import read_snapshot
from ansible_collections.quorum.etcd.plugins.module_utils._operations.host.digest import file_digest

from tests.integration.modules.driver import call_function
from tests.support.trees import read_tree, write_tree
from tests.unit.plugins.module_utils._module.host_tasks import (
    as_root,
    fake_function,
    mode_of,
)
from tests.unit.plugins.module_utils._operations.backup.test_retention import store
from tests.unit.plugins.plugin_utils._steps.states import SHA256, SNAPSHOT
from tests.unit.plugins.plugin_utils._steps.test_repeated_replay import ORIGIN


def store_replay(directory, path=SNAPSHOT, **options):
    snapshot = snapshot_data(read_snapshot(str(SNAPSHOT)))
    record = {name: snapshot[name] for name in ("size", "sha256", "revision", "cluster_id", "taken_at", "members")}
    return call_function(
        member_backups.store_replay, path=path, directory=directory, record={**record, "replay": ORIGIN}, **options
    )


@pytest.mark.parametrize("count_keys", [False, True])
def test_backups_are_listed_newest_first(tmp_path, count_keys):
    paths = [store(tmp_path, age).path for age in (1, 2)]
    result = call_function(member_backups.list_backups, directory=tmp_path, path=SNAPSHOT, count_keys=count_keys)
    assert [backup["path"] for backup in result["backups"]] == paths
    assert (result["backups"][0]["key_count"] is not None) is count_keys
    assert result["file"]["size"] == SNAPSHOT.stat().st_size


def test_only_a_plain_snapshot_is_described(tmp_path):
    write_tree(tmp_path, {"other": b"age-encryption.org/v1"})
    assert call_function(member_backups.describe, path=SNAPSHOT)["snapshot"]["sha256"] == SHA256
    assert call_function(member_backups.describe, path=tmp_path / "other")["snapshot"] is None


def test_replay_result_is_stored_once_with_its_origin(tmp_path):
    directory = tmp_path / "backups/etcd"
    assert store_replay(directory, check_mode=True).changed
    assert os.listdir(tmp_path) == []

    assert [store_replay(directory).changed for _run in range(2)] == [True, False]
    (backup,) = all_backups(str(directory))
    assert (file_digest(backup.path), backup.record.replay, mode_of(Path(backup.path))) == (SHA256, ORIGIN, 0o600)


def test_root_gives_its_files_to_the_owner_of_their_directory(tmp_path, monkeypatch):
    owners = as_root(monkeypatch)
    store_replay(tmp_path)
    assert owners == dict.fromkeys([tmp_path, *(tmp_path / name for name in read_tree(tmp_path))], os.getuid())


def test_replay_result_is_stored_beside_other_backups(tmp_path):
    other = Path(store(tmp_path, 1).path + ".json")
    other.write_text(json.dumps({**json.loads(other.read_text()), "sha256": "0" * 64}))
    assert store_replay(tmp_path).changed
    assert len(all_backups(str(tmp_path))) == 2


def test_temporary_replay_result_is_stored_without_a_copy(tmp_path):
    source = Path(shutil.copy(SNAPSHOT, tmp_path / "restore.snapshot"))
    store_replay(tmp_path / "backups", path=source, is_temporary=True)
    (backup,) = all_backups(str(tmp_path / "backups"))
    assert source.samefile(backup.path)


def test_recipients_are_checked_for_the_host(monkeypatch):
    checks = fake_function(monkeypatch, member_backups, "check_recipients")
    assert call_function(member_backups.check_upload, recipients=["age1first"], host="h2").ok
    assert [(check.recipients, check.machine) for check in checks] == [(["age1first"], "h2")]


@pytest.mark.parametrize(
    ("program", "mode", "is_own_directory", "refusal"),
    [
        ("sh", 0o644, True, None),
        ("no-such-program", 0o644, True, "offsite_unusable"),
        ("sh", None, True, "offsite_unusable"),
        ("sh", 0o000, True, "offsite_unusable"),
        ("sh", 0o000, False, "offsite_unusable"),
    ],
)
def test_offsite_command_is_checked_for_a_user_that_does_not_exist(tmp_path, program, mode, is_own_directory, refusal):
    configuration = tmp_path / "rclone.conf"
    if mode is not None:
        configuration.touch()
        configuration.chmod(mode)
    config_dir = str(tmp_path) if is_own_directory else "/etc/etcd"
    offsite = {"files": [program, str(configuration)], "user": "absent", "group": "absent", "config_dir": config_dir}

    assert call_function(member_backups.check_upload, offsite=offsite, host="h2").refusal == refusal


def test_only_the_replay_with_the_checksum_is_removed(tmp_path):
    store_replay(tmp_path)
    (record,) = tmp_path.glob("*.json")
    own = json.loads(record.read_text())["sha256"]

    def remove(sha256, check_mode=False):
        return member_backups.remove_replay(directory=str(tmp_path), sha256=sha256, check_mode=check_mode)["changed"]

    assert [remove("other"), remove(own, check_mode=True), remove(own), remove(own)] == [False, True, True, False]
    assert list(tmp_path.glob("*.db*")) == []
