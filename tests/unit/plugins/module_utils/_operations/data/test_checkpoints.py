# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The checkpoints and key versions of a database. Increments store them, so their digests must stay the same."""

from __future__ import annotations

import contextlib
import itertools
import struct

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._core.backup.checkpoints import DELETED
from ansible_collections.quorum.etcd.plugins.module_utils._formats.wire_format import encode
from ansible_collections.quorum.etcd.plugins.module_utils._operations.data import checkpoints
from ansible_collections.quorum.etcd.plugins.module_utils._operations.data.checkpoints import (
    key_digest,
    read_changes,
    read_checkpoint,
)

from tests.unit.plugins.module_utils._formats.database_bytes import meta_page
from tests.unit.plugins.module_utils._formats.database_tree import DatabaseTree, put_record


def user(password=b"hash", roles=(b"read",)):
    return [(b"alice", encode("User", {"name": b"alice", "password": password, "roles": list(roles)}))]


def revision_key(revision):
    return struct.pack(">QcQ", revision, b"_", 0)


BUCKETS = {
    "meta": [
        (b"consistent_index", struct.pack(">Q", 9)),
        (b"term", struct.pack(">Q", 2)),
        (b"scheduledCompactRev", revision_key(2)),
    ],
    "key": [put_record(2, b"a"), put_record(3, b"b"), (revision_key(4) + b"t", b"\x0a\x01a"), put_record(5, b"c")],
    "cluster": [(b"clusterVersion", b"3.6.0")],
    "lease": [(struct.pack(">Q", 1), b"ttl")],
    "auth": [(b"authEnabled", b"\x01")],
    "authUsers": user(),
    "authRoles": [(b"read", b"permissions")],
}


@pytest.fixture
def database(tmp_path):
    def write(**buckets):
        (tmp_path / "db").write_bytes(DatabaseTree({**BUCKETS, **buckets}).content)
        return str(tmp_path / "db")

    return write


def test_the_checkpoint_is_that_of_release_0_7_0(database):
    assert read_checkpoint(database())._asdict() == {
        "index": 9,
        "term": 2,
        "revision": 5,
        "compacted": 2,
        "leases": "ef236d31c6e2f6d72b60ad57a7b393bb8c8500183af3bf19d83921d0c93fdf75",
        "auth": "fd7fbe44f22223da084560700307e7bb85d3e1ea5a375e6623dbecfa6ca8e898",
    }


def test_the_versions_are_those_of_release_0_7_0(database):
    path = database()
    changes = read_changes(path, 2, read_checkpoint(path)._replace(revision=4))
    assert list(changes.unpacked()) == [(3, 0x3E23E8160039594A, 0x5ED551C7), (4, key_digest(b"a"), DELETED)]


@pytest.mark.parametrize(
    ("buckets", "changed"),
    [
        ({"lease": []}, ["leases"]),
        ({"lease": [(struct.pack(">Q", 1), b"another ttl")]}, []),
        ({"auth": [(b"authEnabled", b"\x00")]}, ["auth"]),
        ({"authUsers": []}, ["auth"]),
        ({"authUsers": user(roles=[b"write"])}, ["auth"]),
        ({"authUsers": user(password=b"another salt")}, []),
        ({"authRoles": [(b"read", b"other permissions")]}, ["auth"]),
    ],
)
def test_the_digests_have_only_what_is_equal_on_all_members(database, buckets, changed):
    before, after = read_checkpoint(database())._asdict(), read_checkpoint(database(**buckets))._asdict()
    assert [name for name in before if before[name] != after[name]] == changed


def test_a_put_is_dropped_if_a_running_compaction_removes_its_deletion(database, monkeypatch):
    path = database(meta=[*BUCKETS["meta"][:2], (b"scheduledCompactRev", revision_key(4))])
    deleted_put, put, _deletion, later_put = BUCKETS["key"]
    readings = iter([[deleted_put, put, later_put], [put]])
    monkeypatch.setattr(checkpoints, "read_records", lambda *_arguments: next(readings))
    assert [version.revision for version in read_changes(path, 1, read_checkpoint(path)).unpacked()] == [3, 5]


def test_the_leases_of_etcd_3_4_are_unknown(database):
    assert read_checkpoint(database(cluster=[(b"clusterVersion", b"3.4.0")])).leases == ""


def test_a_database_without_a_raft_index_has_no_checkpoint(database):
    assert read_checkpoint(database(meta=[])) is None


@pytest.mark.parametrize("content", [None, b"", bytes(8192)], ids=["missing", "empty", "zeroed"])
def test_an_unreadable_database_shows_nothing(database, tmp_path, content):
    checkpoint = read_checkpoint(database())
    path = tmp_path / "damaged"
    if content is not None:
        path.write_bytes(content)
    assert (read_checkpoint(str(path)), read_changes(str(path), 0, checkpoint)) == (None, None)


def commit_after_every(monkeypatch, reads, **buckets):
    """Makes every path a database in which etcd commits a transaction after each number of page reads."""
    tree = DatabaseTree({**BUCKETS, **buckets})
    page_reads = itertools.count()
    metas = b""

    def read_at(position, size):
        nonlocal metas
        is_page = size == tree.page_size
        if not metas or (is_page and next(page_reads) % reads == 0):
            transaction = next(transactions)
            metas = meta_page(0, tree.page_size, tree.root, tree.used, transaction).ljust(2 * tree.page_size, b"\0")
        return (metas if position < len(metas) else tree.content)[position : position + size]

    transactions = itertools.count(2)
    monkeypatch.setattr(checkpoints, "open_database", lambda _path: contextlib.nullcontext((read_at, 0, True)))


def test_frequent_commits_cost_only_the_digest_of_the_leases(database, monkeypatch):
    buckets = {
        "lease": [(struct.pack(">Q", number), b"ttl") for number in range(2000)],
        "key": [put_record(revision) for revision in range(2, 4000)],
    }
    path = database(**buckets)
    checkpoint = read_checkpoint(path)
    versions = list(read_changes(path, 2, checkpoint).unpacked())
    commit_after_every(monkeypatch, 100, **buckets)

    assert checkpoint.leases
    assert read_checkpoint(path) == checkpoint._replace(leases="")
    assert list(read_changes(path, 2, checkpoint).unpacked()) == versions


def test_no_checkpoint_mixes_two_transactions(monkeypatch):
    commit_after_every(monkeypatch, 1)
    assert read_checkpoint("db") is None
