# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The files and the history checks of a replay. Integration tests have a real etcd apply the entries."""

from __future__ import annotations

import shutil
import struct
from pathlib import Path

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._formats.bbolt.database_pages import Database
from ansible_collections.quorum.etcd.plugins.module_utils._formats.wire_format import encode
from ansible_collections.quorum.etcd.plugins.module_utils._operations.backup.snapshot_input import append_checksum
from ansible_collections.quorum.etcd.plugins.module_utils._operations.backup.verification import read_snapshot
from ansible_collections.quorum.etcd.plugins.module_utils._operations.cluster.exceptions import Refused
from ansible_collections.quorum.etcd.plugins.module_utils._operations.data.database_file import (
    database_path,
    open_database,
    raft_index_of,
)
from ansible_collections.quorum.etcd.plugins.module_utils._operations.restore import (
    application,
    compaction,
    point_in_time,
)
from ansible_collections.quorum.etcd.plugins.module_utils._operations.restore.data_dir_copy import edit_database
from ansible_collections.quorum.etcd.plugins.module_utils._operations.restore.member_logs import (
    describe_logs,
    open_member_data,
)
from ansible_collections.quorum.etcd.plugins.module_utils._operations.restore.replay_source import Source

from tests.unit.plugins.module_utils._formats.database_tree import DatabaseTree, put_record
from tests.unit.plugins.module_utils._formats.log_bytes import HEADER, LogBytes
from tests.unit.plugins.plugin_utils._steps.states import SNAPSHOT

TERM = 2


def database(values):
    """Returns a database with one put for each character, each in its own entry."""
    meta = [(b"consistent_index", struct.pack(">Q", len(values))), (b"term", struct.pack(">Q", TERM))]
    keys = [put_record(revision, value=value.encode()) for revision, value in enumerate(values, 2)]
    return DatabaseTree({"key": keys, "members": [], "members_removed": [], "meta": meta}).content


def write_member(member, logged="abcd", stored="abcd", term=TERM):
    log = LogBytes()
    for index, value in enumerate(logged, 1):
        put = encode("PutRequest", {"key": b"k", "value": value.encode()})
        log.entry(index, b"\x22" + bytes([len(put)]) + put + HEADER, term)
    log.state(len(logged), term)
    (member / "wal").mkdir(parents=True)
    (member / "wal" / f"{0:016x}-{0:016x}.wal").write_bytes(log.segments[0] + bytes(4096))
    (member / "snap").mkdir()
    (member / "snap/db").write_bytes(database(stored) if stored else bytes(8192))


def files_in(directory):
    return {path: path.read_bytes() for path in directory.rglob("*") if path.is_file()}


def buckets_of(path):
    with open_database(str(path)) as (read_at, _size, _in_use):
        found = Database(read_at)
        return {name: dict(found.items(name)) for name in found.buckets()}


def replay(tmp_path, program="etcd", suffix=""):
    """Continues a backup of the first two entries with the third. Returns the code of a refusal, or None."""
    path = tmp_path / "backup.db"
    path.write_bytes(database("ab"))
    append_checksum(str(path))
    before = files_in(tmp_path / "data")
    code = None
    try:
        with open_member_data(str(tmp_path / "data"), "", suffix) as paths:
            point_in_time.replay_backup(str(path), point_in_time.ReplayRequest(Source(paths), 3, program))
    except Refused as refused:
        code = refused.refusal.code
    assert files_in(tmp_path / "data") == before
    assert {entry.name for entry in tmp_path.iterdir()} <= {"data", "backup.db"}
    return code


@pytest.fixture
def compacted(monkeypatch):
    """Replaces etcd with one that applies the third entry. Returns the revisions that it was asked to compact."""
    revisions = []

    def apply_log(_program, _directory, data_dir, _last_index, _seconds):
        with edit_database(database_path(data_dir)) as transaction:
            transaction.append(b"key", *put_record(4, value=b"c"))

    monkeypatch.setattr(application, "apply_log", apply_log)
    monkeypatch.setattr(compaction, "_run_etcd", lambda _program, _data, revision, *_limits: revisions.append(revision))
    return revisions


@pytest.mark.parametrize(
    ("member", "code"),
    [
        ({}, None),
        ({"stored": ""}, None),
        ({"logged": "xycd"}, "wal_mismatch"),
        ({"term": TERM + 1}, "wal_mismatch"),
        ({"stored": "xycd"}, "wal_mismatch"),
        ({"logged": "xycd", "stored": ""}, "wal_mismatch"),
        ({"logged": "ab", "stored": "ab"}, "wal_incomplete"),
    ],
    ids=str,
)
def test_each_sign_of_another_history_is_enough_for_a_refusal(tmp_path, compacted, member, code):
    write_member(tmp_path / "data/member", **member)
    assert replay(tmp_path) == code


def test_the_suffix_selects_the_data_that_a_restore_has_set_aside(tmp_path, compacted):
    suffix = "-before-restore-20260101T000000Z"
    write_member(tmp_path / "data/member", logged="xyz", stored="xyz")
    write_member(tmp_path / f"data/member{suffix}")
    logs = describe_logs(str(tmp_path / "data"), "", with_earlier=True)
    assert [(log["suffix"], log["last_index"]) for log in logs] == [("", 3), (suffix, 4)]
    assert (replay(tmp_path), replay(tmp_path, suffix=suffix)) == ("wal_mismatch", None)


def test_the_compacted_result_replaces_the_backup(tmp_path, compacted):
    write_member(tmp_path / "data/member")
    assert replay(tmp_path, "etcd") is None
    result = read_snapshot(str(tmp_path / "backup.db"))
    assert (result.revision, result.members, raft_index_of(result.path), compacted) == (4, (), 3, [4])


def test_a_result_that_differs_from_the_members_database_is_not_compacted(tmp_path, compacted):
    write_member(tmp_path / "data/member", stored="abxd")
    assert replay(tmp_path, "etcd") == "replay_differs"
    assert compacted == []


def test_a_compaction_sees_no_lease_user_or_alarm(tmp_path, monkeypatch):
    seen = {}
    monkeypatch.setattr(compaction, "_run_etcd", lambda _etcd, data, *_: seen.update(buckets_of(database_path(data))))
    path = shutil.copy(SNAPSHOT, tmp_path / "db")
    assert compaction.compact_database(str(path), 4, "etcd", 60) == []
    assert seen.keys() & {b"key", b"lease", b"auth", b"alarm"} == {b"key"}
    assert buckets_of(path) == buckets_of(SNAPSHOT)


@pytest.mark.parametrize(("program", "free"), [("false", 10**12), ("/missing/etcd", 10**12), ("false", 0)])
def test_a_failed_compaction_warns_and_keeps_the_database(tmp_path, monkeypatch, program, free):
    usage = shutil.disk_usage(tmp_path)._replace(free=free)
    monkeypatch.setattr(shutil, "disk_usage", lambda _path: usage)
    path = Path(shutil.copy(SNAPSHOT, tmp_path / "db"))
    assert len(compaction.compact_database(str(path), 4, program, 60)) == 1
    assert (buckets_of(path), list(tmp_path.iterdir())) == (buckets_of(SNAPSHOT), [path])


@pytest.mark.parametrize(
    ("frees_pages", "harmless_size", "expected"), [(False, 2**30, False), (False, 2**16, True), (True, 2**30, True)]
)
def test_a_database_is_defragmented_near_the_quota_or_with_free_pages(tmp_path, frees_pages, harmless_size, expected):
    path = tmp_path / "db"
    path.write_bytes(database(["v" * 4000] * 100))
    if frees_pages:
        with edit_database(str(path)) as transaction:
            transaction.replace(b"key", {})
    assert compaction._needs_defragmentation(str(path), harmless_size) is expected


def test_a_database_that_cannot_be_walked_is_defragmented(tmp_path):
    (tmp_path / "db").write_bytes(database("ab")[:8192])
    assert compaction._needs_defragmentation(str(tmp_path / "db"), 2**30)
