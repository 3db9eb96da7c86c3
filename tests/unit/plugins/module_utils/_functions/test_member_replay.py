# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The description, search and replay of a WAL. The member has four entries, and the backup two."""

import json
import shutil
import stat
from pathlib import Path

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._core.backup.point_in_time import Backup, choose_replay
from ansible_collections.quorum.etcd.plugins.module_utils._formats.raft.key_writes import LoggedWrite, WriteReader
from ansible_collections.quorum.etcd.plugins.module_utils._functions import (
    member_logs,
    member_replay,
    member_replay_search,
)
from ansible_collections.quorum.etcd.plugins.module_utils._operations.backup.snapshot_input import (
    append_checksum,
    is_plain,
)
from ansible_collections.quorum.etcd.plugins.module_utils._operations.data.database_file import (
    database_path,
    read_database_file,
)
from ansible_collections.quorum.etcd.plugins.module_utils._operations.data.member_data import stored_key_count
from ansible_collections.quorum.etcd.plugins.module_utils._operations.host import image_binary
from ansible_collections.quorum.etcd.plugins.module_utils._operations.host.digest import file_digest
from ansible_collections.quorum.etcd.plugins.module_utils._operations.keys import search as key_search
from ansible_collections.quorum.etcd.plugins.module_utils._operations.keys.outline import outline_of, save_outline
from ansible_collections.quorum.etcd.plugins.module_utils._operations.restore import (
    application,
    compaction,
    point_in_time,
)
from ansible_collections.quorum.etcd.plugins.module_utils._operations.restore.data_dir_copy import edit_database
from ansible_collections.quorum.etcd.plugins.module_utils._operations.restore.restore_records import record_file

from tests.integration.modules.driver import call_function
from tests.support.kubernetes_objects import LEASE, lease
from tests.support.log_sources import log_source
from tests.support.trees import read_tree, write_tree
from tests.unit.plugins.module_utils._formats.database_tree import put_record
from tests.unit.plugins.module_utils._functions.test_member_backups import store_replay
from tests.unit.plugins.module_utils._module.host_tasks import (
    fake_function,
    in_both_modes,
    limit_disk_space,
    staging_in,
)
from tests.unit.plugins.module_utils._operations.data.test_offline import Disk
from tests.unit.plugins.module_utils._operations.restore.test_point_in_time import database, write_member
from tests.unit.plugins.plugin_utils._steps.states import SHA256
from tests.unit.plugins.plugin_utils._steps.test_repeated_replay import ORIGIN

ADD_LEARNER = 3
SUFFIX = "-before-restore-20260101T000000Z"


@pytest.fixture(autouse=True)
def _files(tmp_path):
    write_member(tmp_path / "data/member")
    (tmp_path / "backup.db").write_bytes(database("ab"))
    append_checksum(str(tmp_path / "backup.db"))


@pytest.fixture
def programs(monkeypatch):
    """Replaces the etcd that applies the entries and compacts the result. Returns the list of its binaries."""
    started = []

    def apply_log(program, _directory, data_dir, last_index, _seconds):
        started.append(program)
        for index in range(3, last_index + 1):
            with edit_database(database_path(data_dir)) as transaction:
                transaction.append(b"key", *put_record(index + 1, value=b"abcd"[index - 1 : index]))

    monkeypatch.setattr(application, "apply_log", apply_log)
    monkeypatch.setattr(compaction, "_run_etcd", lambda program, *_arguments: started.append(program))
    return started


def describe(root, **options):
    return call_function(member_logs.describe, data_dir=root / "data", **options)


def search(root, **options):
    usual = {"path": root / "backup.db", "last_index": 4, "committed": 4, "patterns": ["*"]}
    return call_function(member_replay_search.search, log=log_source(root / "data"), **{**usual, **options})


def apply(root, wal_dir="", suffix="", **options):
    backup = root / "backup.db"
    log = log_source(root / "data", wal_dir=wal_dir, suffix=suffix)
    usual = {"path": backup, "sha256": file_digest(str(backup)), "last_index": 3, "program": "/opt/etcd"}
    return call_function(member_replay.apply, log=log, **{**usual, "staging": staging_in(root), **options})


def result_in(root):
    """Returns the last entry and the revision of the replayed snapshot."""
    content = read_database_file(str(staging_in(root)))
    return content.consistent_index, content.revision


def set_aside(root):
    """Replaces the member's data with that of another history, as a restore does."""
    (root / "data/member").rename(root / f"data/member{SUFFIX}")
    write_member(root / "data/member", logged="xyz", stored="xyz")


@pytest.mark.parametrize(("with_earlier", "expected"), [(False, [("", 3)]), (True, [("", 3), (SUFFIX, 4)])])
def test_earlier_logs_are_described_on_request(tmp_path, with_earlier, expected):
    set_aside(tmp_path)
    logs = describe(tmp_path, with_earlier=with_earlier)["logs"]
    assert [(log["suffix"], log["last_index"]) for log in logs] == expected


def test_log_of_one_of_two_voters_is_replayed_beyond_its_commit_index(tmp_path):
    disk = Disk(tmp_path / "other/data")
    disk.log.entry(7)
    disk.log.state(6)
    disk.read()
    (log,) = describe(tmp_path / "other")["logs"]
    choice = choose_replay(Backup(3, log["cluster_id"], frozenset()), [("h1", log)], "end", again=False)
    assert (len(log["voters"]), choice.last_index) == (2, 7)


def test_separate_wal_is_described_and_applied(tmp_path, programs):
    wal = (tmp_path / "data/member/wal").rename(tmp_path / "wal")
    assert [log["directory"] for log in describe(tmp_path, wal_dir=wal)["logs"]] == [str(wal)]
    assert apply(tmp_path, wal_dir=wal).ok
    assert result_in(tmp_path) == (3, 4)


@in_both_modes
@pytest.mark.parametrize("last_index", [3, 4])
def test_entries_are_applied_only_to_a_copy_of_the_backup(tmp_path, programs, last_index, check_mode):
    before = read_tree(tmp_path)
    assert not apply(tmp_path, last_index=last_index, check_mode=check_mode).changed
    assert result_in(tmp_path) == (last_index, last_index + 1)
    assert set(programs) == {"/opt/etcd"}

    staging_in(tmp_path).unlink()
    assert read_tree(tmp_path) == before


@pytest.mark.parametrize(("only_keys", "starts", "has_checksum"), [(False, 2, True), (True, 1, False)])
def test_result_for_a_key_restore_is_not_compacted(tmp_path, programs, only_keys, starts, has_checksum):
    assert apply(tmp_path, only_keys=only_keys).ok
    assert (len(programs), is_plain(str(staging_in(tmp_path)))) == (starts, has_checksum)


def test_result_is_verified_and_described(tmp_path, programs):
    result = apply(tmp_path, last_index=4)
    snapshot = result["snapshot"]
    assert (snapshot["sha256"], snapshot["revision"]) == (file_digest(str(staging_in(tmp_path))), 5)
    assert (result["contents"]["raft_index"], result["contents"]["key_count"]) == (
        4,
        stored_key_count(snapshot["path"]),
    )


def test_damaged_result_is_refused(tmp_path, programs, monkeypatch):
    def damage(path, *_arguments):
        with edit_database(path) as transaction:
            transaction.replace(b"lease", {b"not an ID": b""})
        return []

    monkeypatch.setattr(point_in_time, "compact_database", damage)
    assert apply(tmp_path).refusal == "snapshot_damaged"


def test_compaction_gets_the_size_that_needs_no_defragmentation(tmp_path, programs, monkeypatch):
    compactions = fake_function(monkeypatch, point_in_time, "compact_database", [])
    assert apply(tmp_path, harmless_size=99).ok
    assert [one.harmless_size for one in compactions] == [99]


def test_evidence_of_earlier_restores_is_read(tmp_path):
    record = {"cluster_id": "c2", "sha256": SHA256, "replay": ORIGIN, "last_index": 9}
    write_tree(tmp_path, {"records/c2.json": record_file("", record)["content"].encode(), "revision": b"77"})
    store_replay(tmp_path / "backups")
    names = {"backup_dir": "backups", "records_dir": "records", "revision_file": "revision"}
    earlier = describe(tmp_path, restores={option: str(tmp_path / name) for option, name in names.items()})["earlier"]
    assert (earlier["records"], earlier["initial_revision"]) == ([record], 77)
    assert [saved["replay"] for saved in earlier["saved"]] == [ORIGIN]


def test_failed_compaction_causes_a_warning(tmp_path, programs, monkeypatch):
    fake_function(monkeypatch, point_in_time, "compact_database", ["not compacted"])
    assert apply(tmp_path).warnings == "not compacted"


@pytest.mark.parametrize(
    ("revision", "accept", "code", "verified_index"),
    [(4, [], None, 3), (3, [], "replay_differs", None), (3, ["replay_differs"], None, 2)],
)
def test_replay_is_compared_with_another_member(tmp_path, programs, revision, accept, code, verified_index):
    checkpoint = {"index": 3, "term": 2, "revision": revision, "compacted": 0, "leases": "", "auth": ""}
    result = apply(tmp_path, checkpoints={"h2": checkpoint}, accept=accept)
    assert (result.refusal, result.json.get("verified_index")) == (code, verified_index)
    assert bool(result.warnings) == bool(accept)


def test_log_is_described_with_the_state_of_its_database(tmp_path):
    checkpoint = describe(tmp_path)["logs"][0]["checkpoint"]
    assert (checkpoint["index"], checkpoint["term"], checkpoint["revision"]) == (4, 2, 5)


def test_copy_leaves_disk_space_for_the_member(tmp_path, programs, monkeypatch):
    limit_disk_space(monkeypatch, 10**6)
    assert (apply(tmp_path).refusal, staging_in(tmp_path).exists()) == ("too_little_room", False)


def test_backup_that_has_changed_is_not_replayed(tmp_path, programs):
    assert (apply(tmp_path, sha256="0" * 64).refusal, programs) == ("snapshot_damaged", [])


@pytest.mark.parametrize(("suffix", "code"), [("", "wal_mismatch"), (SUFFIX, None)])
def test_suffix_selects_the_wal(tmp_path, programs, suffix, code):
    set_aside(tmp_path)
    assert apply(tmp_path, suffix=suffix).refusal == code


def test_binary_of_the_image_replaces_the_program(tmp_path, programs, monkeypatch):
    monkeypatch.setattr(image_binary, "PARENTS", (str(tmp_path),))
    copies = fake_function(monkeypatch, image_binary, "copy_binary")
    assert apply(tmp_path, image="etcd:3.6").ok
    (copy,) = copies
    assert (copy.image, copy.data_dir, {copy.dest}) == ("etcd:3.6", str(tmp_path / "data"), set(programs))
    assert not Path(copy.dest).parent.exists()


@pytest.mark.parametrize(
    ("options", "writes"), [({}, 2), ({"last_index": 3}, 2), ({"committed": 3}, 1), ({"patterns": ["other"]}, 0)]
)
def test_search_finds_the_committed_writes_of_the_selected_keys(tmp_path, options, writes):
    assert search(tmp_path, **options)["found"]["write_count"] == writes


def test_search_reports_missing_entries(tmp_path):
    result = search(tmp_path, last_index=5)
    assert (bool(result["gap"]), result["found"]) == (True, None)


@pytest.mark.parametrize("history", [{"logged": "xycd"}, {"stored": "xycd"}], ids=str)
def test_search_reports_another_history(tmp_path, history):
    shutil.rmtree(tmp_path / "data")
    write_member(tmp_path / "data/member", **history)
    result = search(tmp_path)
    assert (bool(result["difference"]), result["found"]) == (True, None)


def test_search_needs_only_the_outline_of_the_backup(tmp_path):
    staging = staging_in(tmp_path)
    save_outline(outline_of(str(tmp_path / "backup.db")), str(staging))
    assert search(tmp_path, path="", staging=staging)["found"] == search(tmp_path)["found"]


@pytest.mark.parametrize(("logged", "differs"), [("abcd", False), ("xycd", True)])
def test_comparison_does_not_search(tmp_path, logged, differs):
    shutil.rmtree(tmp_path / "data")
    write_member(tmp_path / "data/member", logged=logged)
    result = call_function(member_replay_search.compare, log=log_source(tmp_path / "data"), path=tmp_path / "backup.db")
    assert (bool(result["difference"]), result["gap"], result["found"]) == (differs, "", None)


def test_missing_backup_is_refused(tmp_path):
    assert [one(tmp_path, path=tmp_path / "absent").refusal for one in (search, apply)] == ["path_unusable"] * 2


def test_backup_from_the_controller_is_replayed_in_place(tmp_path, programs):
    shutil.copyfile(tmp_path / "backup.db", staging_in(tmp_path))
    assert apply(tmp_path, path="").ok
    assert result_in(tmp_path) == (3, 4)


def test_damaged_upload_is_not_replayed(tmp_path, programs):
    staging_in(tmp_path).write_bytes(b"another")
    assert (apply(tmp_path, path="").refusal, programs) == ("snapshot_damaged", [])


@pytest.mark.parametrize(("source_entry", "collectors"), [(0, ["first", "second"]), (4, ["second"]), (6, [])])
def test_search_finds_who_held_the_lease_during_later_deletions(tmp_path, monkeypatch, source_entry, collectors):
    writes = [
        (LEASE, lease("first")),
        (b"/registry/secrets/shop/a", None),
        (LEASE, lease("second")),
        (b"/registry/secrets/shop/b", None),
    ]

    def reader(start, visit):
        for entry, (key, value) in enumerate(writes, 3):
            visit(LoggedWrite(entry, "", key, b"", value, is_update=True))
        return WriteReader(start, lambda _write: None)

    monkeypatch.setattr(key_search, "WriteReader", reader)
    assert search(tmp_path, source_entry=source_entry)["found"]["collectors"] == collectors


def save_writes(root, **options):
    usual = {"patterns": ["*"], "start": 2, "committed": 4, "staging": staging_in(root)}
    return call_function(member_replay_search.save_writes, log=log_source(root / "data"), **{**usual, **options})


@pytest.mark.parametrize(
    ("options", "entries"),
    [({}, [3, 4]), ({"committed": 3}, [3]), ({"start": None}, [1, 2, 3, 4]), ({"patterns": ["other"]}, [])],
)
def test_the_writes_to_the_selected_keys_are_saved_privately(tmp_path, options, entries):
    size = save_writes(tmp_path, **options)["staged_size"]
    saved = staging_in(tmp_path)
    assert [json.loads(line)[0] for line in saved.read_text().splitlines()] == entries
    assert (saved.stat().st_size, stat.S_IMODE(saved.stat().st_mode)) == (size, 0o600)


@pytest.mark.parametrize(("start", "refusal"), [(2, "wal_incomplete"), (None, None)])
def test_only_the_writes_after_an_entry_must_be_complete(tmp_path, start, refusal):
    shutil.rmtree(tmp_path / "data/member/wal")
    assert save_writes(tmp_path, start=start).refusal == refusal
