# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""transfers, from its arguments to the copies of a file on a host."""

import functools
import hashlib
import os

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._functions import transfers

from tests.integration.modules.driver import call_function
from tests.support.trees import read_tree, write_tree
from tests.unit.plugins.module_utils._module.host_tasks import (
    HUGE,
    abandoned_in,
    as_root,
    limit_disk_space,
    mode_of,
    staging_in,
)

SHA256 = hashlib.sha256(b"keys").hexdigest()


@pytest.fixture
def backup(tmp_path):
    path = tmp_path / "backup.db"
    path.write_bytes(b"keys")
    path.chmod(0o644)
    return path


@pytest.fixture(autouse=True)
def _usual_umask():
    before = os.umask(0o022)
    yield
    os.umask(before)


@pytest.mark.parametrize(("size", "code"), [(1, None), (HUGE, "too_little_room")])
def test_upload_needs_room_after_the_files_of_killed_runs_are_deleted(tmp_path, size, code):
    abandoned = abandoned_in(tmp_path)
    result = call_function(transfers.make_room, staging=staging_in(tmp_path), size=size)
    assert (result.refusal, abandoned.exists()) == (code, False)


@pytest.mark.parametrize("options", [{}, {"is_temporary": True}], ids=str)
def test_a_users_backup_is_never_placed_as_a_link(tmp_path, backup, options):
    target = tmp_path / "restore.snapshot"
    target.write_text("left by an earlier run")
    place = functools.partial(call_function, transfers.place, path=backup, target=target, **options)
    assert place(check_mode=True).changed
    assert target.read_text() != "keys"

    assert place().changed
    assert not place(path=target).changed
    assert (target.read_text(), mode_of(target), target.samefile(backup)) == ("keys", 0o600, bool(options))


def test_placed_upload_belongs_to_root_and_outlives_its_directory(tmp_path, monkeypatch):
    owners = as_root(monkeypatch)
    upload, target = staging_in(tmp_path), tmp_path / "copy"
    upload.write_text("new")
    assert call_function(transfers.place, path=upload, target=target, is_temporary=True).changed
    assert call_function(transfers.discard, path=upload).ok
    assert (os.listdir(tmp_path), target.read_text(), mode_of(target), owners) == (["copy"], "new", 0o600, {target: 0})


@pytest.mark.parametrize("is_temporary", [False, True])
@pytest.mark.parametrize(("function", "name"), [(transfers.place, "target"), (transfers.stage_for_fetch, "staging")])
def test_missing_source_is_refused_and_leaves_nothing(tmp_path, function, name, is_temporary):
    source = tmp_path / "missing"
    result = call_function(function, path=source, is_temporary=is_temporary, **{name: staging_in(tmp_path)})
    assert (result.refusal, str(source) in result.message, read_tree(tmp_path)) == ("path_unusable", True, {})


def test_copy_does_not_fill_the_disk(tmp_path, backup, monkeypatch):
    limit_disk_space(monkeypatch, 3)
    assert call_function(transfers.place, path=backup, target=tmp_path / "copy").refusal == "too_little_room"
    assert os.listdir(tmp_path) == [backup.name]


@pytest.mark.parametrize("options", [{}, {"is_temporary": True}], ids=str)
def test_only_a_temporary_file_is_linked_for_its_transfer(tmp_path, backup, options):
    abandoned = abandoned_in(tmp_path)
    staging = staging_in(tmp_path)
    result = call_function(transfers.stage_for_fetch, path=backup, staging=staging, **options)
    assert (result["staged_size"], staging.samefile(backup), abandoned.exists()) == (4, bool(options), False)


def test_file_is_staged_for_the_owner_of_its_directory_even_in_check_mode(tmp_path, backup, monkeypatch):
    owners = as_root(monkeypatch)
    staging = staging_in(tmp_path)
    assert not call_function(transfers.stage_for_fetch, path=backup, staging=staging, check_mode=True).changed
    assert (staging.read_text(), mode_of(staging), owners) == ("keys", 0o600, {staging: os.getuid()})


@pytest.mark.parametrize("name", ["backups/etcd-backup.db", "ansible-tmp-1/monday.db"])
def test_only_a_staging_directory_is_discarded(tmp_path, name):
    write_tree(tmp_path, {name: b"", "ansible-tmp-2/etcd-backup.db": b""})
    for _run in range(2):
        assert call_function(transfers.discard, path=tmp_path / "ansible-tmp-2/etcd-backup.db", check_mode=True).ok
    assert call_function(transfers.discard, path=tmp_path / name).refusal == "path_unusable"
    assert (read_tree(tmp_path), (tmp_path / "ansible-tmp-2").exists()) == ({name: b""}, False)


def test_only_a_copy_with_the_checksum_is_verified(backup):
    verify = functools.partial(call_function, transfers.verify_copy, path=backup, sha256=SHA256, label="the upload")
    assert verify().ok
    backup.write_text("other")
    result = verify()
    assert (result.refusal, "the upload" in result.message) == ("snapshot_damaged", True)
    backup.unlink()
    assert verify().refusal == "path_unusable"


@pytest.mark.parametrize(
    ("name", "checksum", "size", "sha256"),
    [("backup.db", False, 4, ""), ("backup.db", True, 4, SHA256), ("missing", True, None, "")],
)
@pytest.mark.usefixtures("backup")
def test_copy_is_described_with_its_checksum_on_request(tmp_path, monkeypatch, name, checksum, size, sha256):
    limit_disk_space(monkeypatch, 99)
    result = call_function(transfers.describe_copy, path=tmp_path / name, directory=tmp_path, checksum=checksum)
    assert result.json == {"changed": False, "size": size, "sha256": sha256, "free": 99}
