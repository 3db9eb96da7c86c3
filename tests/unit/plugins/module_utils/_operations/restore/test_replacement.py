# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The replacement of a member's data by a restored snapshot."""

import contextlib
import os
import shutil
import time
from pathlib import Path
from types import SimpleNamespace

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._formats.raft.bootstrap_files import (
    WAL_NAME,
    new_wal,
    restored_cluster,
)
from ansible_collections.quorum.etcd.plugins.module_utils._operations.backup.verification import read_snapshot
from ansible_collections.quorum.etcd.plugins.module_utils._operations.cluster.exceptions import Refused
from ansible_collections.quorum.etcd.plugins.module_utils._operations.data.data_dir import (
    inspect_data_dir,
    set_aside_directories,
)
from ansible_collections.quorum.etcd.plugins.module_utils._operations.restore import paths, restore, swap, writer

from tests.support.trees import locked, read_tree, write_tree
from tests.unit.plugins.plugin_utils._steps.states import SNAPSHOT

OLD_WAL = new_wal(1, 7)
MEMBERS = {"n1": ["https://10.0.0.1:2380"], "n2": ["https://10.0.0.2:2380"]}
INNER_WAL = "data/member/wal"
SEPARATE_WAL = "disk/wal"


@pytest.fixture(autouse=True)
def small_wal(monkeypatch):
    monkeypatch.setattr(writer, "WAL_SEGMENT_BYTES", 4096)


def new_member(token="token", bump=1000, **fields):
    snapshot = read_snapshot(str(SNAPSHOT))
    return writer.NewMember(snapshot, "n2", restored_cluster(MEMBERS, token, snapshot.sha256), bump, **fields)


def over_old_data(root, wal=INNER_WAL):
    """Writes the data of another cluster, and returns the request that replaces it."""
    write_tree(root, {"data/member/snap/db": b"old", f"{wal}/{WAL_NAME}": OLD_WAL})
    layout = paths.resolve_layout(str(root / "data"), "" if wal == INNER_WAL else str(root / wal))
    return restore.RestoreRequest(new_member(), layout, may_replace=True)


def identity_in(layout):
    found = inspect_data_dir(layout.data_dir, layout.wal_dir)
    return found.member_id, found.cluster_id


def kept_contents(layout):
    directories = set_aside_directories(layout.data_dir, layout.wal_dir)
    return {content for directory in directories for content in read_tree(Path(directory)).values()}


def refusal_of(function, *arguments):
    with pytest.raises(Refused) as raised:
        function(*arguments)
    return raised.value.refusal.code


@pytest.mark.parametrize("wal", [INNER_WAL, SEPARATE_WAL])
def test_old_data_is_set_aside_and_a_repeated_restore_changes_nothing(tmp_path, wal):
    request = over_old_data(tmp_path, wal)
    result = restore.restore(request)
    assert identity_in(request.layout) == request.member.identity
    assert list(result.kept) == set_aside_directories(request.layout.data_dir, request.layout.wal_dir)
    assert kept_contents(request.layout) == {b"old", OLD_WAL}
    restored = read_tree(tmp_path)
    with locked(request.layout.database):
        assert restore.restore(request).was_in_place
        assert restore.stage(request).was_in_place
    assert read_tree(tmp_path) == restored


def test_restored_data_is_private_and_has_the_new_members_and_revision(tmp_path):
    request = over_old_data(tmp_path)
    restore.restore(request)
    content = restore.read_database_file(request.layout.database)
    assert sorted(member.name for member in content.members) == ["n1", "n2"]
    assert content.revision == request.member.snapshot.revision + 1000
    assert content.consistent_index == request.member.cluster.raft_index
    member = Path(request.layout.member)
    assert {path.stat().st_mode & 0o777 for path in (member, *member.rglob("*"))} == {0o700, 0o600}


@contextlib.contextmanager
def transaction(path):
    with open(path, "r+b") as file:
        database = writer.Transaction(lambda position, size: os.pread(file.fileno(), size, position))
        yield database
        for piece in database.file_writes():
            os.pwrite(file.fileno(), piece.content, piece.position)


@pytest.mark.parametrize(("disables", "is_enabled", "root_hash"), [(False, b"\1", b"new"), (True, b"\0", None)])
def test_restore_drops_the_state_of_the_old_cluster_but_keeps_its_keys(tmp_path, disables, is_enabled, root_hash):
    source = tmp_path / "source.db"
    source.write_bytes(SNAPSHOT.read_bytes()[: -writer.CHECKSUM_BYTES])
    with transaction(source) as old:
        keys = old.values(b"key")
        old.replace(b"alarm", {b"NOSPACE": b""})
        old.replace(b"members_removed", {b"a9": b"removed"})
        old.replace(b"cluster", {b"clusterVersion": b"3.6.0", b"downgrade": b"{}"})
        old.replace(b"auth", {b"authEnabled": b"\1"})
        old.replace(b"authUsers", {b"root": b"\x0a\x04root\x12\x03old"})
    member = new_member(disable_authentication=disables, root_hash=root_hash)
    snapshot = member.snapshot._replace(path=str(source), size=source.stat().st_size + writer.CHECKSUM_BYTES)
    writer.write_member(member._replace(snapshot=snapshot), str(tmp_path / "member"), str(tmp_path / "wal"))
    with transaction(tmp_path / "member/snap/db") as new:
        assert (new.values(b"alarm"), new.values(b"members_removed")) == ({}, {})
        assert new.values(b"cluster") == {b"clusterVersion": b"3.6.0"}
        assert new.values(b"auth")[b"authEnabled"] == is_enabled
        assert (root_hash or b"old") in new.values(b"authUsers")[b"root"]
        assert new.values(b"key") == {**keys, new.values(b"meta")[b"scheduledCompactRev"]: b""}


@pytest.mark.parametrize("staged_token", ["token", "another restore"])
def test_check_mode_changes_neither_live_nor_staged_data(tmp_path, staged_token):
    request = over_old_data(tmp_path, SEPARATE_WAL)
    restore.stage(request._replace(member=new_member(staged_token)))
    before = read_tree(tmp_path)
    result = restore.restore(request, check=True)
    assert (result.changed, len(result.kept)) == (True, 2)
    assert read_tree(tmp_path) == before


def test_existing_data_is_not_replaced_without_consent(tmp_path):
    request = over_old_data(tmp_path)._replace(may_replace=False)
    before = read_tree(tmp_path)
    assert refusal_of(restore.restore, request) == "stale_data"
    assert read_tree(tmp_path) == before


def test_data_of_a_running_member_is_staged_but_not_replaced(tmp_path):
    request = over_old_data(tmp_path)
    with locked(tmp_path / "data/member/snap/db"):
        assert refusal_of(restore.restore, request) == "data_in_use"
        assert restore.stage(request).changed
        assert not restore.stage(request).changed
    assert identity_in(request.layout) == (1, 7)


def test_member_that_starts_during_the_rehearsal_keeps_its_data(tmp_path, monkeypatch):
    request = over_old_data(tmp_path)._replace(rehearse_with="etcd")
    with contextlib.ExitStack() as stack:
        monkeypatch.setattr(
            restore, "rehearse", lambda *_arguments: stack.enter_context(locked(request.layout.database))
        )
        assert refusal_of(restore.restore, request) == "data_in_use"
    assert identity_in(request.layout) == (1, 7)


def test_nothing_is_staged_without_space_for_the_database_and_the_wal(tmp_path, monkeypatch):
    request = over_old_data(tmp_path)
    monkeypatch.setattr(shutil, "disk_usage", lambda _path: SimpleNamespace(free=restore.WAL_SEGMENT_BYTES))
    assert refusal_of(restore.restore, request) == "too_little_room"
    assert os.listdir(tmp_path / "data") == ["member"]


@pytest.mark.parametrize("earlier", [{"token": "other"}, {"bump": 5}])
def test_data_that_another_restore_has_staged_is_not_activated(tmp_path, earlier):
    request = over_old_data(tmp_path, SEPARATE_WAL)
    restore.stage(request._replace(member=new_member(**earlier)))
    restore.restore(request)
    assert identity_in(request.layout) == request.member.identity
    assert restore.read_database_file(request.layout.database).revision == request.member.revision


@pytest.mark.parametrize("completed", [1, 2, 3])
def test_interrupted_swap_is_recognized_and_finished_by_the_next(tmp_path, monkeypatch, completed):
    request = over_old_data(tmp_path, SEPARATE_WAL)
    renamed = []

    def rename(source, target):
        if len(renamed) == completed:
            raise InterruptedError
        os.rename(source, target)
        renamed.append(source)

    with monkeypatch.context() as patch:
        patch.setattr(swap, "rename", rename)
        with pytest.raises(InterruptedError):
            restore.restore(request)
    assert inspect_data_dir(request.layout.data_dir, request.layout.wal_dir).state == "staged"
    restore.restore(request)
    assert identity_in(request.layout) == request.member.identity
    assert kept_contents(request.layout) == {b"old", OLD_WAL}


def test_two_restores_in_one_second_both_keep_the_data(tmp_path, monkeypatch):
    monkeypatch.setattr(swap, "time", SimpleNamespace(gmtime=lambda: time.gmtime(0), strftime=time.strftime))
    request = over_old_data(tmp_path)
    (first,) = restore.restore(request).kept
    assert restore.restore(request._replace(member=new_member("again"))).kept == (f"{first}-2",)
    assert read_tree(Path(first))["snap/db"] == b"old"


def test_linked_wal_is_found_between_the_renames(tmp_path):
    (tmp_path / "member.new").mkdir()
    (tmp_path / "member.new/wal").symlink_to(tmp_path / SEPARATE_WAL)
    assert paths.resolve_layout(str(tmp_path), "").wal == str(tmp_path / SEPARATE_WAL)


def test_root_gives_every_restored_file_to_the_owner_of_the_data(tmp_path, monkeypatch):
    request = over_old_data(tmp_path, SEPARATE_WAL)
    restore.stage(request)
    staged = [*tmp_path.glob("*/*.new"), *tmp_path.glob("*/*.new/**/*")]
    owners = {}
    monkeypatch.setattr(os, "geteuid", lambda: 0)
    monkeypatch.setattr(os, "lchown", lambda path, user, _group: owners.update({Path(path): user}))
    restore.restore(request)
    assert owners == dict.fromkeys(staged, os.getuid())


def test_linked_wal_is_replaced_on_its_own_disk(tmp_path):
    request = over_old_data(tmp_path, SEPARATE_WAL)
    (tmp_path / INNER_WAL).symlink_to(tmp_path / SEPARATE_WAL)
    layout = paths.resolve_layout(str(tmp_path / "data"), "")
    restore.restore(request._replace(layout=layout))
    assert (tmp_path / INNER_WAL).resolve() == tmp_path / SEPARATE_WAL
    assert identity_in(layout) == request.member.identity


@pytest.mark.parametrize(
    ("data_dir", "wal_dir", "snapshot", "mount"),
    [
        pytest.param("data", SEPARATE_WAL, "data/member/snap/db", "data", id="snapshot is the database"),
        pytest.param("data", "data/member/log", "a.db", "data", id="WAL within the member"),
        pytest.param("disk/wal/data", SEPARATE_WAL, "a.db", "data", id="data within the WAL"),
        pytest.param("data", "home", "a.db", "data", id="other files in the WAL directory"),
        pytest.param("home/notes", SEPARATE_WAL, "a.db", "data", id="data directory is a file"),
        pytest.param("broken", SEPARATE_WAL, "a.db", "data", id="broken link"),
        pytest.param("data", SEPARATE_WAL, "a.db", "data/member/snap", id="mount within the member"),
        pytest.param("data", SEPARATE_WAL, "a.db", SEPARATE_WAL, id="WAL is a mount point"),
    ],
)
def test_layout_that_a_rename_would_damage_is_refused(tmp_path, monkeypatch, data_dir, wal_dir, snapshot, mount):
    usable = over_old_data(tmp_path, SEPARATE_WAL).layout
    write_tree(tmp_path, {"home/notes": b""})
    (tmp_path / "broken").symlink_to("unmounted")
    mounts = [str(tmp_path / "data")]
    monkeypatch.setattr(paths, "_mount_points", lambda: mounts)
    paths.require_replaceable(usable, str(tmp_path / "a.db"))
    paths.require_replaceable(paths.resolve_layout(usable.data_dir, ""), str(tmp_path / "a.db"))
    mounts.append(str(tmp_path / mount))
    layout = paths.resolve_layout(str(tmp_path / data_dir), str(tmp_path / wal_dir))
    assert refusal_of(paths.require_replaceable, layout, str(tmp_path / snapshot)) == "path_unusable"
