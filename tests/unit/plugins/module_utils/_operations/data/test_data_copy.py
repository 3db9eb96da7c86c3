# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The digests of a database, and the origin of a member's data."""

from __future__ import annotations

import struct

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._formats.bbolt import key_digests
from ansible_collections.quorum.etcd.plugins.module_utils._formats.bbolt.database_pages import Page
from ansible_collections.quorum.etcd.plugins.module_utils._operations.data.data_copy import digest_data, was_copied

from tests.unit.plugins.module_utils._formats.database_bytes import meta_page
from tests.unit.plugins.module_utils._formats.database_tree import DatabaseTree, put_record
from tests.unit.plugins.module_utils._operations.data.test_offline import Disk

DELETION = put_record(4, b"gone")[0] + b"t", b"\x0a\x04gone"
HISTORY = [put_record(2, b"kept", b"old"), put_record(3, b"gone"), DELETION, put_record(5, b"kept", b"new")]
LATER = [put_record(revision, b"key%d" % revision, b"x" * 900) for revision in range(6, 700)]


def digests(tmp_path, records, revisions, compacted=0, stored_compaction=0, **layout):
    meta = [(b"finishedCompactRev", struct.pack(">QcQ", stored_compaction, b"_", 0))] if stored_compaction else []
    (tmp_path / "member/snap").mkdir(parents=True, exist_ok=True)
    (tmp_path / "member/snap/db").write_bytes(DatabaseTree({"key": records, "meta": meta}, **layout).content)
    return digest_data(str(tmp_path), compacted, revisions)["digests"]


def test_a_digest_depends_on_neither_later_writes_nor_the_pages(tmp_path):
    behind = digests(tmp_path, [*HISTORY, *LATER[:400]], [405, 699])
    ahead = digests(tmp_path, [*HISTORY, *LATER], [405, 699], per_page=3)
    assert (list(behind), behind["405"]) == (["405"], ahead["405"])
    assert ahead["405"] != ahead["699"]


def test_a_digest_does_not_depend_on_when_a_member_has_compacted(tmp_path):
    compacted = digests(tmp_path, [HISTORY[-1], *LATER], [699], compacted=5, stored_compaction=5)
    assert compacted == digests(tmp_path, [*HISTORY, *LATER], [699], compacted=5) != {}
    assert compacted == digests(tmp_path, [*HISTORY, *LATER], [699], compacted=5, stored_compaction=3)
    assert digests(tmp_path, [HISTORY[-1], *LATER], [699], compacted=4, stored_compaction=5) == {}


@pytest.mark.parametrize("compacted", [0, 699])
@pytest.mark.parametrize("revision", [5, 300, 699])
def test_one_changed_byte_changes_the_digest(tmp_path, compacted, revision):
    records = [*HISTORY, *LATER]
    changed = [(key, value[:-1] + b"!" if key == put_record(revision)[0] else value) for key, value in records]
    assert digests(tmp_path, records, [699], compacted) != digests(tmp_path, changed, [699], compacted)


def test_damage_differs_from_a_file_that_cannot_be_opened(tmp_path):
    digests(tmp_path, LATER, [])
    database = tmp_path / "member/snap/db"
    content = database.read_bytes()
    for damaged in (bytes(len(content)), content[:40960] + bytes(8192) + content[49152:]):
        database.write_bytes(damaged)
        assert digest_data(str(tmp_path), 0, [699])["damage"]
    database.unlink()
    database.mkdir()
    unread = digest_data(str(tmp_path), 0, [699])
    assert (unread["digests"], unread["damage"], bool(unread["problem"])) == ({}, "", True)


@pytest.mark.parametrize("compacted", [0, 5, 300])
def test_whole_leaves_have_the_digest_of_their_records(tmp_path, monkeypatch, compacted):
    records = [*HISTORY, *LATER, (put_record(700)[0], b"")]
    revisions = [300, 301, 699, 700]
    fast = digests(tmp_path, records, revisions, compacted, per_page=3)
    monkeypatch.setattr(Page, "packed", lambda *_arguments: b"")
    assert fast == digests(tmp_path, records, revisions, compacted, per_page=3) != {}


@pytest.mark.parametrize("commits", [3, 10**6])
def test_pages_that_etcd_reuses_during_the_read_are_not_damage(commits):
    tree, reads = DatabaseTree({"key": LATER}), []

    def read_at(position, size):
        """Until the last commit, each page is overwritten before it is read."""
        if position >= 2 * tree.page_size and len(reads) < commits:
            reads.append(position)
            return bytes(size)
        meta = meta_page(0, tree.page_size, tree.root, tree.used, 10 + 2 * len(reads)).ljust(tree.page_size, b"\0")
        return meta[position : position + size] if position < tree.page_size else stable(position, size)

    def stable(position, size):
        return tree.content[position : position + size]

    if commits == 3:
        assert key_digests.key_digests(read_at, 0, [699]) == key_digests.key_digests(stable, 0, [699])
    else:
        with pytest.raises(key_digests.DatabaseKeepsChanging):
            key_digests.key_digests(read_at, 0, [699])


@pytest.mark.parametrize(
    ("snapshot", "first", "expected"),
    [((5, 2), 0, False), ((40, 2), 0, True), ((40, 1), 0, False), ((5, 2), 3, None)],
    ids=["own snapshot", "received", "restored", "purged"],
)
def test_a_gap_in_the_wal_shows_a_received_snapshot(tmp_path, snapshot, first, expected):
    disk, last = Disk(tmp_path), max(snapshot[0], 6) + 1
    disk.log.snapshot(*snapshot)
    disk.log.entry(last, term=2)
    disk.log.state(last, term=2)
    disk.read(first)
    assert was_copied(str(tmp_path), "") is expected
