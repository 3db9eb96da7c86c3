# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""member_backups, from its options to the backups on a host."""

import functools
import json
import os
import shutil
from pathlib import Path

import pytest
from ansible_collections.quorum.etcd.plugins.action.member_backups import ActionModule
from ansible_collections.quorum.etcd.plugins.module_utils._module import member_backups
from ansible_collections.quorum.etcd.plugins.module_utils._operations.backup.catalog import all_backups
from ansible_collections.quorum.etcd.plugins.module_utils._operations.backup.snapshot_records import snapshot_data
from ansible_collections.quorum.etcd.plugins.module_utils._operations.backup.verification import read_snapshot
from ansible_collections.quorum.etcd.plugins.module_utils._operations.host.digest import file_digest

from tests.support.trees import read_tree, write_tree
from tests.unit.plugins.module_utils._module.host_tasks import (
    abandoned_in,
    as_root,
    fake_action,
    fake_function,
    in_both_modes,
    mode_of,
    run_task,
    staging_in,
)
from tests.unit.plugins.module_utils._operations.backup.test_retention import store
from tests.unit.plugins.plugin_utils._steps.states import SHA256, SNAPSHOT
from tests.unit.plugins.plugin_utils._steps.test_repeated_replay import ORIGIN

run = functools.partial(run_task, "member_backups")


def store_replay(directory, path=SNAPSHOT, **options):
    snapshot = snapshot_data(read_snapshot(str(SNAPSHOT)))
    record = {name: snapshot[name] for name in ("size", "sha256", "revision", "cluster_id", "taken_at", "members")}
    return run(state="stored", path=path, directory=directory, record={**record, "replay": ORIGIN}, **options)


@pytest.mark.option("state", "directory", "count_keys")
@pytest.mark.parametrize("count_keys", [None, True])
def test_backups_are_listed_newest_first(tmp_path, count_keys):
    paths = [store(tmp_path, age).path for age in (1, 2)]
    result = run(state="listed", directory=tmp_path, path=SNAPSHOT, count_keys=count_keys)
    assert [backup["path"] for backup in result["backups"]] == paths
    assert (result["backups"][0]["key_count"] is not None) is bool(count_keys)
    assert result["file"]["size"] == SNAPSHOT.stat().st_size


def test_only_a_plain_snapshot_is_described(tmp_path):
    write_tree(tmp_path, {"other": b"age-encryption.org/v1"})
    assert run(state="described", path=SNAPSHOT)["snapshot"]["sha256"] == SHA256
    assert run(state="described", path=tmp_path / "other")["snapshot"] is None


@pytest.mark.option("record", "check_mode")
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
    run(state="fetched", path=SNAPSHOT, staging=staging_in(tmp_path))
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


@pytest.mark.option("path", "target", "is_temporary")
@pytest.mark.parametrize("is_temporary", [None, True])
def test_a_users_backup_is_never_placed_as_a_link(tmp_path, is_temporary):
    write_tree(tmp_path, {"backup.db": b"new", "restore.snapshot": b"left by an earlier run"})
    source = tmp_path / "backup.db"
    target = tmp_path / "restore.snapshot"
    place = functools.partial(run, state="placed", path=source, target=target, is_temporary=is_temporary)
    assert place(check_mode=True).changed
    assert target.read_text() != "new"

    assert place().changed
    assert not place(path=target).changed
    assert (target.read_text(), mode_of(target), target.samefile(source)) == ("new", 0o600, bool(is_temporary))


@pytest.mark.option("staging")
@pytest.mark.parametrize("is_temporary", [None, True])
def test_only_a_temporary_file_is_linked_for_its_transfer(tmp_path, is_temporary):
    write_tree(tmp_path, {"backup.db": b"keys"})
    abandoned = abandoned_in(tmp_path)
    staging = staging_in(tmp_path)
    result = run(state="fetched", path=tmp_path / "backup.db", staging=staging, is_temporary=is_temporary)
    assert (result["staged_size"], staging.samefile(tmp_path / "backup.db")) == (4, bool(is_temporary))
    assert not abandoned.exists()


@pytest.mark.option("dest")
@in_both_modes
def test_backup_is_fetched_to_the_controller(tmp_path, check_mode):
    write_tree(tmp_path, {"on-host": b"keys", "on-controller": b""})
    options = {"state": "fetched", "path": tmp_path / "on-host", "dest": tmp_path / "on-controller"}
    fake_action(ActionModule, run, options, check_mode, staging_in(tmp_path).parent).execute({})
    assert read_tree(tmp_path) == {"on-host": b"keys", "on-controller": b"keys"}


@pytest.mark.parametrize("name", ["backups/etcd-backup.db", "ansible-tmp-1/monday.db"])
def test_only_a_staging_directory_is_discarded(tmp_path, name):
    write_tree(tmp_path, {name: b"", "ansible-tmp-2/etcd-backup.db": b""})
    for _run in range(2):
        assert run(state="discarded", path=tmp_path / "ansible-tmp-2/etcd-backup.db", check_mode=True).ok
    assert run(state="discarded", path=tmp_path / name).refusal == "path_unusable"
    assert (read_tree(tmp_path), (tmp_path / "ansible-tmp-2").exists()) == ({name: b""}, False)


@pytest.mark.option("recipients", "host")
def test_recipients_are_checked_for_the_host(monkeypatch):
    checks = fake_function(monkeypatch, member_backups, "check_recipients")
    assert run(state="checked", recipients=["age1first"], host="h2").ok
    assert [(check.recipients, check.machine) for check in checks] == [(["age1first"], "h2")]


@pytest.mark.option("offsite")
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

    assert run(state="checked", offsite=offsite, host="h2").json.get("refusal", {}).get("code") == refusal
