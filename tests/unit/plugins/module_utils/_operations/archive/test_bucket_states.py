# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which later writes the files of a download show, even damaged and unfinished ones, and what restores them."""

from __future__ import annotations

import shutil

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._core.backup.later_writes.latest import find_latest
from ansible_collections.quorum.etcd.plugins.module_utils._core.backup.later_writes.rule import later_states
from ansible_collections.quorum.etcd.plugins.module_utils._operations.archive.bucket_files import parse_location
from ansible_collections.quorum.etcd.plugins.module_utils._operations.archive.known_states import with_decrypted
from ansible_collections.quorum.etcd.plugins.module_utils._operations.backup.encrypted import NO_IDENTITY
from ansible_collections.quorum.etcd.plugins.module_utils._operations.backup.verification import read_snapshot
from ansible_collections.quorum.etcd.plugins.module_utils._operations.data.known_state import named_state

from tests.support.age_keys import new_key
from tests.unit.plugins.module_utils._operations.archive.scripted_bucket import ScriptedBucket, damage, restored_from


def rclone_name(name):
    suffix = ".1a2b3c4d.partial"
    return name + suffix if len(name) <= 100 else name[: -len(suffix)] + suffix


UNFINISHED = {
    "rclone": rclone_name,
    "rclone, shortened": lambda name: rclone_name("a-long-prefix-" * 6 + name),
    "aws": lambda name: f"{name}.6eF4bA9c",
    "rsync": lambda name: f".{name}.Xy3kQ1",
}
unfinished = pytest.mark.parametrize("temporary_name", UNFINISHED.values(), ids=UNFINISHED)
with_new_names = pytest.mark.parametrize("empty", [False], indirect=True)


def interrupt(path, temporary_name):
    damage(path)
    return path.rename(path.with_name(temporary_name(path.name)))


def add_newest_backup(bucket):
    """Returns a backup with the writes `ij`, which no increment has."""
    bucket.write("ij")
    bucket.back_up("n3")
    return bucket.backups("n3")[-1]


def offered(result, known):
    latest = find_latest(result, later_states(result, known), known)
    return latest.variables if latest else {}


def assert_only_damaged_file_is_lacking(bucket, path):
    assert bucket.restored() == "abcdefgh"
    assert [state.path for state in bucket.lacking()] == [str(path)]
    assert offered(bucket.result(), bucket.selected.states) == {}


@pytest.mark.parametrize("size", [0, 100, 4096 * 2 + 32, -40])
def test_truncated_newest_backup_shows_later_writes(bucket, size):
    newest = add_newest_backup(bucket)
    newest.write_bytes(newest.read_bytes()[:size])

    assert_only_damaged_file_is_lacking(bucket, newest)


def test_truncated_encrypted_backup_shows_later_writes(tmp_path, monkeypatch):
    key = new_key(tmp_path / "identity.txt")
    bucket = ScriptedBucket(tmp_path, monkeypatch, "abcdefgh", recipients=[key.recipient])
    bucket.identity = key.identity
    bucket.back_up()
    newest = add_newest_backup(bucket)
    damage(newest)

    assert_only_damaged_file_is_lacking(bucket, newest)


@with_new_names
def test_truncated_backup_without_a_later_write_is_not_lacking(bucket):
    bucket.write("..")
    bucket.back_up("n3")
    damage(bucket.backups("n3")[-1])

    assert (bucket.restored(), bucket.lacking()) == ("abcdefgh", [])


def test_record_shows_the_writes_of_a_lost_backup(bucket):
    newest = add_newest_backup(bucket)
    shutil.copytree(bucket.hosts["n3"].backups, newest.parent, dirs_exist_ok=True)
    for path in bucket.backups("n3"):
        if path.suffix == ".db":
            path.unlink()

    assert_only_damaged_file_is_lacking(bucket, f"{newest}.json")


@with_new_names
@unfinished
def test_unfinished_backup_shows_later_writes(bucket, temporary_name):
    assert_only_damaged_file_is_lacking(bucket, interrupt(add_newest_backup(bucket), temporary_name))


@pytest.mark.parametrize("empty", [True], indirect=True)
@pytest.mark.parametrize("tool", ["rclone", "aws", "rsync"])
def test_unfinished_backup_with_an_old_name_counts_by_its_time(bucket, tool):
    interrupt(bucket.backups("n2")[0], UNFINISHED[tool])

    assert_only_damaged_file_is_lacking(bucket, interrupt(add_newest_backup(bucket), UNFINISHED[tool]))


@with_new_names
@unfinished
def test_unfinished_increment_shows_later_writes(bucket, temporary_name):
    bucket.save("ij", "n3")

    assert_only_damaged_file_is_lacking(bucket, interrupt(bucket.increments("n3")[-1], temporary_name))


@with_new_names
@unfinished
def test_transfer_that_was_repeated_leaves_nothing_lacking(bucket, temporary_name):
    add_newest_backup(bucket)
    for path in [*bucket.backups(), *bucket.increments()]:
        content = path.read_bytes()
        interrupt(path, temporary_name)
        path.write_bytes(content)

    assert (bucket.restored(), bucket.lacking(), bucket.warnings) == ("abcdefghij", [], [])


@with_new_names
@unfinished
def test_unfinished_file_may_be_all_that_is_left_of_a_successor(bucket, temporary_name):
    interrupt(bucket.add_backup("abcdefgh", "n1", origin=restored_from({"2": 8})), temporary_name)

    assert (bucket.restored(), bucket.restored(label="2")) == ("ambiguous_source", "abcdefgh")


def test_snapshot_with_another_name_shows_later_writes(bucket):
    newest = add_newest_backup(bucket)
    renamed = str(newest.rename(newest.with_name("monday.db")))

    assert bucket.restored() == "abcdefgh"
    assert offered(bucket.result(), bucket.selected.states) == {"restore_from": renamed, "restore_until": "end"}


def around(bucket, backup, until="end"):
    """Returns the last entry that a named backup's increments reach, and the source for what the backup alone lacks."""
    opened = bucket.open(backup=backup)
    snapshot = read_snapshot(str(backup))
    selected = opened.continue_backup(str(backup), snapshot, until, stops_at_target=True)
    named = named_state(str(backup), snapshot)
    known = opened.survey.states_around(named)
    return selected and selected.archive["last_index"], offered(named, known)


def restored_by(bucket, source):
    location = parse_location(source["restore_from"])
    assert location.directory == str(bucket.root)
    return bucket.restored(source["restore_until"], location.label)


@pytest.mark.parametrize("name", ["", "monday.db"])
@pytest.mark.parametrize("nested", ["", "encrypted"])
def test_named_backup_is_continued_from_the_neighboring_directories(bucket, nested, name):
    for path in list(bucket.root.glob("*/*")):
        (path.parent / nested).mkdir(exist_ok=True)
        path.rename(path.parent / nested / path.name)
    backup = max(bucket.root.glob("n1/**/*.db"))
    last_index, source = around(bucket, backup.rename(backup.with_name(name or backup.name)))

    assert (last_index, restored_by(bucket, source)) == (8, "abcdefgh")


def test_gap_after_a_named_backup_leads_to_the_backup_that_follows_it(bucket):
    add_newest_backup(bucket)
    last_index, source = around(bucket, bucket.backups("n1")[-1])

    assert (last_index, restored_by(bucket, source)) == (8, "abcdefghij")


@with_new_names
def test_truncated_backup_is_not_advised_for_a_named_one(empty):
    empty.back_up("n1")
    damage(add_newest_backup(empty))

    assert around(empty, empty.backups("n1")[0]) == (None, {})


def test_only_the_same_cluster_has_later_writes(bucket):
    unrelated = bucket.add_backup("xyzxyzxyzxyz")
    last_index, source = around(bucket, bucket.backups("n1")[-1])

    assert (last_index, restored_by(bucket, source)) == (8, "abcdefgh")
    assert around(bucket, unrelated) == (None, {})


def test_successor_has_later_writes_than_a_named_backup(bucket):
    backup = bucket.backups("n2")[-1]
    bucket.has_old_names = False
    bucket.add_backup("abcdefghIJ", "n1", origin=restored_from({"2": 8, "1": 8}))

    assert around(bucket, backup)[1] == {"restore_from": f"{bucket.root}/n1@7", "restore_until": "end"}


def test_a_state_has_the_members_and_the_puts_of_its_backup(bucket):
    states = bucket.open().survey.states()

    assert {state.kind for state in states if state.put_digests} == {"backup", "increment"}
    assert {state.auth_revision for state in states if state.restore_from == state.path} == {1}


def test_encrypted_states_get_their_puts_only_with_the_identity(tmp_path, monkeypatch):
    key = new_key(tmp_path / "identity.txt")
    bucket = ScriptedBucket(tmp_path, monkeypatch, "abcdefgh", recipients=[key.recipient])
    bucket.identity = key.identity
    bucket.back_up()
    survey = bucket.open().survey
    states = survey.states()

    without, with_key = (with_decrypted(states, key, str(tmp_path)) for key in (NO_IDENTITY, survey.identity))

    assert (without, any(state.put_digests for state in states)) == (states, False)
    assert all(state.put_digests for state in with_key)
