# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# Note that this module util is **PRIVATE** to the collection. It can have breaking changes at any time.
# Do not use this from other collections or standalone plugins/modules!
"""Compares the key histories of two databases (etcd 3.7.3 server/storage/mvcc).

The bucket `key` maps each revision to the write that made it. Compaction removes records but never changes one, so two
snapshots of one cluster agree on the revisions that both have reached.
"""

from __future__ import annotations

import itertools
import struct
import typing as t

from ..wire_format import Fields, decode, read_varint
from .database import ReadAt
from .database_content import read_content
from .database_pages import DamagedPage, Database, Page

_SAMPLE_RECORDS = 64
# A deletion has one more byte. Releases differ in which deletions a compaction keeps.
_PUT_KEY_BYTES = 17
# Bounds memory. With etcd's default request limit, no page is this large.
_MAX_PAGE_BYTES = 8 * 1024 * 1024
_MAX_DEPTH = 64


class _TooLarge(Exception):
    """A page is too large to compare."""


class _History(Database):
    def puts(self, last: bytes) -> t.Iterator[tuple[bytes, bytes]]:
        """The records of puts in descending order, starting at the key `last` or before it."""
        root = self._root_of(b"key")
        return self._descend(root, last, 0) if root else iter(())

    def _descend(self, page: Page, last: bytes, depth: int) -> t.Iterator[tuple[bytes, bytes]]:
        if depth > _MAX_DEPTH:
            raise DamagedPage("the pages form a cycle")
        if page.is_leaf:
            records = reversed(list(page.elements()))
            yield from ((key, value) for _flags, key, value in records if key <= last and len(key) == _PUT_KEY_BYTES)
            return
        for child in reversed(list(page.children())):
            if child.key <= last:
                yield from self._descend(self._page(child.number), last, depth + 1)

    def _page(self, number: int) -> Page:
        if self._header(number)[2] * self.meta.page_size > _MAX_PAGE_BYTES:
            raise _TooLarge
        return super()._page(number)


def newest_puts(read_at: ReadAt, count: int) -> list[Fields]:
    """The last records of puts, as KeyValue messages. Raises InvalidDatabase, ValueError."""
    # A restore that bumps the revision writes an empty record.
    records = (value for _key, value in _History(read_at).puts(b"\xff") if value)
    try:
        return [decode("KeyValue", value) for value in itertools.islice(records, count)]
    except _TooLarge:
        return []


def histories_differ(older: ReadAt, newer: ReadAt) -> bool:
    """Whether the newer database has a write that the older one should have, but lacks. Compares a sample.

    Raises InvalidDatabase, ValueError.
    """
    try:
        return _compare(older, newer)
    except _TooLarge:
        return False


def _compare(older: ReadAt, newer: ReadAt) -> bool:
    content, old, new = read_content(older), _History(older), _History(newer)
    revision, compacted = content.revision or 0, content.compacted_revision or 0
    # Until the newer one has finished the same compaction, it has records that the older one has removed.
    is_compacted = _revision(dict(new.items(b"meta")).get(b"finishedCompactRev", b"")) >= compacted
    shared = 0
    for key, value in itertools.islice(new.puts(_end_of(revision)), _SAMPLE_RECORDS):
        found = next(old.puts(key), (b"", b""))
        if found != (key, value) and (found[0] == key or is_compacted or _revision(key) > compacted):
            return True
        shared += 1
    if shared:
        return False
    # Every key was written again since, but a record still states when its key was created.
    latest = (_creation(value) for _key, value in itertools.islice(new.puts(b"\xff"), _SAMPLE_RECORDS))
    created = next((one for one in latest if one[1] <= revision), None)
    return created is not None and all(_creation(value) != created for _key, value in old.puts(b"\xff"))


def _end_of(revision: int) -> bytes:
    return struct.pack(">Q", revision) + b"\xff"


def _revision(key: bytes) -> int:
    return int.from_bytes(key[:8], "big")


def _creation(value: bytes) -> tuple[bytes, int]:
    """The key and its create_revision: the first two fields of a KeyValue (api/mvccpb/kv.proto)."""
    size, start = read_varint(value, 1)
    return value[start : start + size], read_varint(value, start + size + 1)[0]
