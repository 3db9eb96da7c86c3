# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""etcd_snapshot_restore, from its options to the data directory."""

import gzip
import hashlib
import os
import re
from pathlib import Path

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._formats.bbolt.database_walk import Summary
from ansible_collections.quorum.etcd.plugins.module_utils._formats.raft.bootstrap_files import BUMP, WAL_NAME
from ansible_collections.quorum.etcd.plugins.module_utils._formats.wire_format import encode
from ansible_collections.quorum.etcd.plugins.module_utils._functions import etcd_snapshot_restore
from ansible_collections.quorum.etcd.plugins.module_utils._operations.backup import verification
from ansible_collections.quorum.etcd.plugins.module_utils._operations.backup.snapshot_input import append_checksum
from ansible_collections.quorum.etcd.plugins.module_utils._operations.data.offline import read_data_directory
from ansible_collections.quorum.etcd.plugins.module_utils._operations.restore import root_password, writer
from ansible_collections.quorum.etcd.plugins.module_utils._operations.restore.data_dir_copy import edit_database

from tests.support.trees import locked, read_tree, write_tree
from tests.unit.plugins.module_utils._module.host_tasks import (
    BROKEN_ETCD,
    fake_function,
    fake_rehearsals,
    in_both_modes,
    run_task,
)
from tests.unit.plugins.module_utils._operations.archive.scripted_bucket import ScriptedBucket, with_early_death
from tests.unit.plugins.module_utils._operations.restore.test_replacement import MEMBERS, OLD_WAL
from tests.unit.plugins.plugin_utils._steps.states import SHA256, SNAPSHOT

REVISION = 4
DATABASE = SNAPSHOT.read_bytes()[: -writer.CHECKSUM_BYTES]
OLD_DATA = {"data/member/snap/db": b"old", f"data/member/wal/{WAL_NAME}": OLD_WAL}
SAVED_PASSWORD = "saved-4711"
NEW_PASSWORD = "new-4711"


@pytest.fixture(autouse=True)
def _small_wal(monkeypatch):
    monkeypatch.setattr(writer, "WAL_SEGMENT_BYTES", 4096)


@pytest.fixture
def protected(tmp_path):
    """A snapshot in which authentication is enabled, and root has SAVED_PASSWORD."""
    path = tmp_path / "protected.db"
    path.write_bytes(DATABASE)
    hashed = root_password._bcrypt(SAVED_PASSWORD, root_password._FASTEST_SETTING)
    with edit_database(str(path)) as database:
        database.replace(b"auth", {b"authEnabled": b"\1"})
        database.replace(b"authUsers", {b"root": encode("User", {"name": b"root", "password": hashed})})
    append_checksum(str(path))
    return path


def restore(root, **options):
    usual = {"snapshot": SNAPSHOT, "data_dir": root / "data", "name": "n2", "initial_cluster": MEMBERS}
    return run_task("etcd_snapshot_restore", **{**usual, **options})


def data_in(root, wal_dir=""):
    return read_data_directory(str(root / "data"), str(wal_dir))


def has_password(root, password):
    stored = root_password.read_root_hash(str(root / "data/member/snap/db"))
    return root_password.match_root_password(stored, password) == "current"


@pytest.mark.option("snapshot", "data_dir", "name", "initial_cluster")
@pytest.mark.parametrize("name", MEMBERS)
def test_data_is_that_of_the_named_member_and_is_restored_once(tmp_path, name):
    result = restore(tmp_path, name=name)
    found = data_in(tmp_path)
    assert result.changed
    assert {member.name: list(member.peer_urls) for member in found.stored_members} == MEMBERS
    assert [member.name for member in found.stored_members if member.member_id == found.member_id] == [name]
    assert (result["member"]["id"], result["cluster_id"]) == (f"{found.member_id:x}", f"{found.cluster_id:x}")
    assert not restore(tmp_path, name=name).changed


@pytest.mark.option("release")
@pytest.mark.parametrize(
    ("options", "code"),
    [
        ({"name": "n3"}, "member_not_found"),
        ({"initial_cluster": {"n1": MEMBERS["n2"], "n2": MEMBERS["n2"]}}, "invalid_peer_url"),
        ({"release": "3.4.30"}, "version_unsupported"),
        ({"min_revision": 2**63}, "revision_too_large"),
    ],
)
def test_unusable_request_writes_nothing(tmp_path, options, code):
    assert (restore(tmp_path, **options).refusal, os.listdir(tmp_path)) == (code, [])


@pytest.mark.option("initial_cluster_token", "bump_revision")
@pytest.mark.parametrize("options", [{"initial_cluster_token": "again"}, {"bump_revision": 5}])
def test_another_token_or_bump_makes_another_cluster(tmp_path, options):
    restore(tmp_path / "first")
    restore(tmp_path / "second", **options)
    assert data_in(tmp_path / "first").cluster_id != data_in(tmp_path / "second").cluster_id


@pytest.mark.option("bump_revision", "min_revision")
@pytest.mark.parametrize(
    ("options", "revision"),
    [
        ({}, REVISION + BUMP),
        ({"bump_revision": 0}, REVISION),
        ({"bump_revision": 10, "min_revision": 12}, REVISION + 10),
        ({"bump_revision": 10, "min_revision": 50}, 50),
    ],
)
def test_revision_is_raised(tmp_path, options, revision):
    assert restore(tmp_path, **options)["revision"] == data_in(tmp_path).revision == revision


def restore_tuesday(root):
    """Restores a snapshot with a higher revision than the sample's."""
    restore(root / "later", bump_revision=100)
    options = {"snapshot": root / "later/data/member/snap/db", "skip_hash_check": True}
    assert restore(root, **options)["revision"] == REVISION + 100 + BUMP


def advised_revision(result):
    assert result.refusal == "revision_too_large"
    (revision,) = re.findall(r"min_revision: (\d+)", result["refusal"]["next_step"])
    return int(revision)


@in_both_modes
@pytest.mark.parametrize("state", ["restored", "staged"])
def test_lower_revision_is_refused_with_the_minimum_to_use(tmp_path, state, check_mode):
    restore_tuesday(tmp_path)
    before = read_tree(tmp_path)
    options = {"replace": True, "accept": "later_writes_exist"}
    revision = advised_revision(restore(tmp_path, state=state, check_mode=check_mode, **options))
    assert (revision, read_tree(tmp_path)) == (REVISION + 2 * BUMP, before)

    assert restore(tmp_path, state=state, min_revision=revision, **options).changed
    assert restore(tmp_path, min_revision=revision, **options)["revision"] == data_in(tmp_path).revision == revision
    assert restore(tmp_path, min_revision=revision, **options)["was_in_place"]
    assert restore(tmp_path, **options)["was_in_place"]


def test_revision_may_fall_if_the_user_keeps_that_of_the_snapshot(tmp_path):
    restore_tuesday(tmp_path)
    assert restore(tmp_path, replace=True, bump_revision=0)["revision"] == REVISION


@pytest.mark.parametrize(("has_started", "revision"), [(False, 3 * BUMP), (True, REVISION + BUMP)])
def test_restored_member_follows_a_raised_minimum_until_its_cluster_has_started(tmp_path, has_started, revision):
    restore(tmp_path)
    if has_started:
        with edit_database(str(tmp_path / "data/member/snap/db")) as database:
            database.replace(b"meta", {**database.values(b"meta"), b"consistent_index": (1000).to_bytes(8, "big")})
    assert restore(tmp_path, replace=True, min_revision=3 * BUMP)["was_in_place"] is has_started
    assert data_in(tmp_path).revision == revision


@pytest.mark.option("min_raft_index")
def test_log_continues_at_the_minimum_index(tmp_path):
    restore(tmp_path, min_raft_index=5000)
    found = data_in(tmp_path)
    assert (found.consistent_index, found.commit_index) == (5000, 5000)


@pytest.mark.option("wal_dir")
def test_wal_is_written_to_its_own_directory(tmp_path):
    restore(tmp_path, wal_dir=tmp_path / "wal")
    assert os.listdir(tmp_path / "wal") == [WAL_NAME]
    assert os.listdir(tmp_path / "data/member") == ["snap"]


@pytest.mark.option("replace")
def test_existing_data_is_set_aside_only_with_replace(tmp_path):
    write_tree(tmp_path, OLD_DATA)
    assert restore(tmp_path, reset_root_password=True, skip_hash_check=True).refusal == "stale_data"
    assert read_tree(tmp_path) == OLD_DATA

    (kept,) = restore(tmp_path, replace=True)["kept"]
    assert read_tree(Path(kept))["snap/db"] == b"old"
    assert data_in(tmp_path).revision == REVISION + BUMP


def test_snapshot_that_is_the_replaced_database_is_refused(tmp_path):
    write_tree(tmp_path, {**OLD_DATA, "data/member/snap/db": SNAPSHOT.read_bytes()})
    assert restore(tmp_path, snapshot=tmp_path / "data/member/snap/db", replace=True).refusal == "path_unusable"


@pytest.mark.option("state")
def test_staging_leaves_the_existing_data_in_place(tmp_path):
    write_tree(tmp_path, OLD_DATA)
    assert restore(tmp_path, state="staged", replace=True).changed
    assert OLD_DATA.items() <= read_tree(tmp_path).items()
    assert (tmp_path / "data/member.new/snap/db").exists()


@pytest.mark.option("check_mode")
@pytest.mark.parametrize("state", ["restored", "staged"])
def test_check_mode_writes_nothing(tmp_path, state):
    write_tree(tmp_path, OLD_DATA)
    assert restore(tmp_path, state=state, replace=True, check_mode=True).changed
    assert read_tree(tmp_path) == OLD_DATA


@pytest.mark.option("skip_hash_check", "max_size")
@pytest.mark.parametrize(
    ("content", "refused", "code", "allowed"),
    [
        pytest.param(DATABASE, {}, "snapshot_damaged", {"skip_hash_check": True}, id="no checksum"),
        pytest.param(
            gzip.compress(SNAPSHOT.read_bytes()),
            {"max_size": "1KiB"},
            "snapshot_too_large",
            {"max_size": "1MiB"},
            id="archive",
        ),
    ],
)
def test_other_file_than_a_plain_snapshot_is_restored_only_if_allowed(tmp_path, content, refused, code, allowed):
    write_tree(tmp_path, {"input": content})
    assert restore(tmp_path, snapshot=tmp_path / "input", replace=True, **refused).refusal == code
    assert os.listdir(tmp_path) == ["input"]
    assert restore(tmp_path, snapshot=tmp_path / "input", **allowed).changed
    assert data_in(tmp_path).revision == REVISION + BUMP


@pytest.mark.option("rehearse_with")
def test_data_is_replaced_only_after_its_rehearsal(tmp_path, monkeypatch):
    rehearsals = fake_rehearsals(monkeypatch, tmp_path)
    write_tree(tmp_path, OLD_DATA)
    assert restore(tmp_path, replace=True, rehearse_with=BROKEN_ETCD).refusal == "rehearsal_failed"
    assert read_tree(tmp_path) == OLD_DATA
    assert restore(tmp_path, replace=True, rehearse_with="/opt/etcd")["rehearsed"]
    assert rehearsals == [(BROKEN_ETCD, REVISION), ("/opt/etcd", REVISION)]


@pytest.mark.option("root_password", "previous_root_password", "reset_root_password")
@pytest.mark.parametrize(
    ("options", "password"),
    [
        ({}, SAVED_PASSWORD),
        ({"reset_root_password": True}, SAVED_PASSWORD),
        ({"root_password": SAVED_PASSWORD}, SAVED_PASSWORD),
        ({"root_password": NEW_PASSWORD, "previous_root_password": SAVED_PASSWORD}, NEW_PASSWORD),
        ({"root_password": NEW_PASSWORD, "reset_root_password": True}, NEW_PASSWORD),
    ],
)
def test_root_gets_a_new_password_with_the_previous_one_or_a_reset(tmp_path, protected, options, password):
    assert restore(tmp_path, snapshot=protected, **options)["root_password_replaced"] is (password == NEW_PASSWORD)
    assert has_password(tmp_path, password)


@pytest.mark.parametrize(
    "options", [{}, {"previous_root_password": "wrong-4711"}, {"replace": True, "skip_hash_check": True}]
)
def test_nothing_else_allows_a_new_password(tmp_path, protected, options):
    assert (
        restore(tmp_path, snapshot=protected, root_password=NEW_PASSWORD, **options).refusal == "root_password_unknown"
    )
    assert not (tmp_path / "data").exists()


@in_both_modes
@pytest.mark.parametrize("options", [{}, {"previous_root_password": SAVED_PASSWORD}, {"reset_root_password": True}])
def test_new_password_that_bcrypt_would_cut_is_refused(tmp_path, protected, options, check_mode):
    options = {**options, "snapshot": protected if options else SNAPSHOT}
    refused = restore(tmp_path, root_password="é" * 36 + "x", check_mode=check_mode, **options)
    assert (refused.refusal, (tmp_path / "data").exists()) == ("limit_exceeded", False)
    assert restore(tmp_path, root_password="é" * 36, **options)["root_password_replaced"]


def test_long_password_that_the_data_already_has_keeps_working(tmp_path):
    restore(tmp_path / "first", root_password="x" * 72)
    assert restore(tmp_path / "first", root_password="x" * 80)["was_in_place"]
    database = tmp_path / "first/data/member/snap/db"
    assert restore(tmp_path, snapshot=database, skip_hash_check=True, root_password="x" * 80).changed


@pytest.mark.option("root_password_file")
@pytest.mark.parametrize(("given", "password"), [(None, NEW_PASSWORD), ("given-4711", "given-4711")])
def test_password_file_applies_without_a_password(tmp_path, protected, given, password):
    file = tmp_path / "password"
    file.write_text(f"{NEW_PASSWORD}\n")
    restore(tmp_path, snapshot=protected, root_password=given, root_password_file=file, reset_root_password=True)
    assert has_password(tmp_path, password)


@pytest.mark.parametrize(
    ("options", "code"),
    [
        ({}, None),
        ({"previous_root_password": SAVED_PASSWORD}, "root_password_unknown"),
        ({"reset_root_password": True}, "root_password_unknown"),
    ],
)
def test_host_without_bcrypt_can_only_keep_the_password(tmp_path, protected, monkeypatch, options, code):
    fake_function(monkeypatch, root_password, "_bcrypt")
    result = restore(tmp_path, snapshot=protected, root_password=NEW_PASSWORD, **options)
    assert (result.refusal, bool(result.warnings)) == (code, not code)


def test_another_snapshot_makes_another_cluster(tmp_path, protected):
    restore(tmp_path)
    assert restore(tmp_path, snapshot=protected).refusal == "stale_data"


def test_storage_version_takes_precedence_over_the_cluster_version(tmp_path):
    path = tmp_path / "downgrading.db"
    path.write_bytes(DATABASE)
    with edit_database(str(path)) as database:
        database.replace(b"meta", {**database.values(b"meta"), b"storageVersion": b"3.6.0"})
    append_checksum(str(path))
    assert restore(tmp_path, snapshot=path, release="3.5.30").refusal == "version_unsupported"
    assert restore(tmp_path, snapshot=path, release="3.6.9").changed


@in_both_modes
def test_archive_is_unpacked_on_the_data_disk_unless_in_check_mode(tmp_path, monkeypatch, check_mode):
    calls = fake_function(monkeypatch, etcd_snapshot_restore, "open_snapshot", OSError("stopped by the test"))
    restore(tmp_path, check_mode=check_mode)
    assert [call.directory for call in calls] == [None if check_mode else str(tmp_path)]


def test_restore_is_not_finished_with_another_password(tmp_path, protected):
    restore(tmp_path, snapshot=protected)
    options = {"snapshot": protected, "root_password": NEW_PASSWORD, "reset_root_password": True}
    assert restore(tmp_path, **options).refusal == "root_password_unknown"
    with locked(tmp_path / "data/member/snap/db"):
        assert restore(tmp_path, **options).refusal == "root_password_unknown"


@pytest.mark.parametrize("staged_with", [None, SAVED_PASSWORD])
def test_password_enables_authentication_in_a_snapshot_without_it(tmp_path, staged_with):
    restore(tmp_path / "n1", state="staged", name="n1", root_password=staged_with)
    for name in ("n1", "n2"):
        assert restore(tmp_path / name, name=name, root_password=NEW_PASSWORD)["root_password_replaced"]
        assert has_password(tmp_path / name, NEW_PASSWORD)
    first, second = (read_tree(tmp_path / name)["data/member/snap/db"] for name in ("n1", "n2"))
    assert first == second
    assert not any(NEW_PASSWORD.encode() in content for content in read_tree(tmp_path).values())
    assert not restore(tmp_path / "n2", root_password=NEW_PASSWORD).changed


@pytest.mark.parametrize(("first", "second"), [(None, NEW_PASSWORD), (NEW_PASSWORD, None)])
def test_all_members_have_authentication_or_none(tmp_path, first, second):
    restore(tmp_path, root_password=first)
    assert restore(tmp_path, root_password=second).refusal == "root_password_unknown"


def test_host_without_bcrypt_restores_no_data_that_would_need_no_login(tmp_path, monkeypatch):
    fake_function(monkeypatch, root_password, "_bcrypt")
    assert (restore(tmp_path, root_password=NEW_PASSWORD).refusal, os.listdir(tmp_path)) == (
        "root_password_unknown",
        [],
    )


def test_password_is_not_compared_once_the_member_has_applied_an_entry(tmp_path, protected):
    restore(tmp_path, snapshot=protected)
    with edit_database(str(tmp_path / "data/member/snap/db")) as database:
        database.replace(b"meta", {**database.values(b"meta"), b"consistent_index": (1000).to_bytes(8, "big")})
    assert not restore(tmp_path, snapshot=protected, root_password=NEW_PASSWORD, reset_root_password=True).changed


@pytest.mark.option("verified_sha256")
@pytest.mark.parametrize(("sha256", "walk_count"), [(None, 1), (SHA256, 0), (SHA256.upper(), 0)])
def test_pages_of_a_verified_snapshot_are_not_read_again(tmp_path, monkeypatch, sha256, walk_count):
    walks = fake_function(monkeypatch, verification, "verify_database", Summary(0, 0, frozenset()))
    assert restore(tmp_path, verified_sha256=sha256).changed
    assert (len(walks), data_in(tmp_path).revision) == (walk_count, REVISION + BUMP)


def test_verified_checksum_of_an_archive_is_that_of_its_snapshot(tmp_path):
    write_tree(tmp_path, {"backup.gz": gzip.compress(SNAPSHOT.read_bytes())})
    assert restore(tmp_path, snapshot=tmp_path / "backup.gz", verified_sha256=SHA256).changed


def test_only_the_verified_snapshot_is_restored(tmp_path, protected):
    assert restore(tmp_path, snapshot=protected, verified_sha256=SHA256).refusal == "snapshot_damaged"
    assert restore(tmp_path, snapshot=tmp_path / "none.db", verified_sha256=SHA256).refusal == "snapshot_missing"
    assert not (tmp_path / "data").exists()


def test_sha256_of_a_damaged_file_does_not_replace_its_checksum(tmp_path):
    damaged = DATABASE + bytes(writer.CHECKSUM_BYTES)
    write_tree(tmp_path, {"damaged.db": damaged})
    result = restore(tmp_path, snapshot=tmp_path / "damaged.db", verified_sha256=hashlib.sha256(damaged).hexdigest())
    assert result.refusal == "snapshot_damaged"


@pytest.mark.option("accept")
@pytest.mark.parametrize("check_mode", [False, True])
def test_snapshot_with_later_increments_is_restored_only_with_consent(tmp_path, monkeypatch, check_mode):
    bucket = with_early_death(ScriptedBucket(tmp_path, monkeypatch))
    snapshot = bucket.backups("n1")[-1]

    refused = restore(tmp_path, snapshot=snapshot, check_mode=check_mode)

    assert (refused.refusal, (tmp_path / "data").exists()) == ("later_writes_exist", False)
    assert f"etcd_cluster_restore_from={bucket.root}@2" in refused["refusal"]["next_step"]
    assert restore(tmp_path, snapshot=snapshot, accept="later_writes_exist").changed
    assert restore(tmp_path, snapshot=snapshot).ok
