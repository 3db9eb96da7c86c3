# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A database after a transaction of ours: what was changed, and all else as it was. That bbolt agrees is in the
integration tests.
"""

from __future__ import annotations

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._formats.bbolt.database_changes import Transaction
from ansible_collections.quorum.etcd.plugins.module_utils._formats.bbolt.database_pages import DamagedPage, Database
from ansible_collections.quorum.etcd.plugins.module_utils._formats.bbolt.database_walk import walk

from .database_tree import DatabaseTree

MEMBERS = [(b"a", b"1"), (b"b", b"2")]


def reader(content: bytes):
    return lambda position, size: content[position : position + size]


def written(content: bytes, transaction: Transaction) -> dict[str, list[tuple[bytes, bytes]]]:
    """What each bucket holds once all pieces are in the file."""
    file = bytearray(content)
    for piece in transaction.file_writes():
        file[piece.position : piece.position + len(piece.content)] = piece.content
    database = Database(reader(bytes(file)))
    walk(reader(bytes(file)), {})
    return {name.decode(): list(database.items(name)) for name in database.buckets()}


def keys(count: int) -> list[tuple[bytes, bytes]]:
    return [(f"{number:08}".encode(), b"x" * (number % 90)) for number in range(count)]


@pytest.mark.parametrize("page_size", [1024, 4096, 65536])
@pytest.mark.parametrize("count", [0, 1, 7, 900])
def test_a_key_follows_all_others_however_many_there_are(page_size, count):
    """In the page of the buckets, on a page of their own, and below several branches."""
    content = DatabaseTree({"key": keys(count), "members": MEMBERS}, page_size).content
    transaction = Transaction(reader(content))
    transaction.append(b"key", b"99999999", b"last")
    assert written(content, transaction) == {"key": [*keys(count), (b"99999999", b"last")], "members": MEMBERS}


@pytest.mark.parametrize("size", [0, 10, 20_000])
def test_a_bucket_holds_what_it_was_given_and_nothing_else(size):
    content = DatabaseTree({"key": keys(50), "members": MEMBERS, "meta": []}).content
    transaction = Transaction(reader(content))
    assert transaction.values(b"members") == dict(MEMBERS)
    transaction.replace(b"members", {b"c": b"3" * size, b"b": b""})
    transaction.replace(b"alarm", {})
    expected = {"alarm": [], "key": keys(50), "members": [(b"b", b""), (b"c", b"3" * size)], "meta": []}
    assert written(content, transaction) == expected


def test_a_page_that_can_hold_no_more_keys_is_told():
    transaction = Transaction(reader(DatabaseTree({"key": []}).content))
    transaction.replace(b"key", {number.to_bytes(3, "big"): b"" for number in range(0xFFFF)})
    with pytest.raises(DamagedPage, match="maximum number of keys"):
        transaction.replace(b"key", {number.to_bytes(3, "big"): b"" for number in range(0x10000)})


def test_nothing_counts_before_the_last_piece():
    """A run that is killed while it writes leaves the database as it was."""
    content = DatabaseTree({"members": MEMBERS}).content
    transaction = Transaction(reader(content))
    transaction.replace(b"members", {})
    file = bytearray(content)
    *pages, meta = transaction.file_writes()
    for piece in pages:
        assert piece.position >= len(content)
        file[piece.position : piece.position + len(piece.content)] = piece.content
    assert list(Database(reader(bytes(file))).items(b"members")) == MEMBERS
    assert meta.position < 2 * 4096
