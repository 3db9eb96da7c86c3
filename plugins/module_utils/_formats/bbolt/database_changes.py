# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Modifies a database that no process has open.

Like a bbolt transaction, it appends new pages and then commits them by writing the meta page (bbolt 1.5.0 tx.go Commit;
unchanged since 1.3).

bbolt reclaims unused pages when it next opens the database. It also splits oversized pages and merges undersized ones
when it modifies them.
"""

from __future__ import annotations

import struct
import typing as t

from .database import Meta, ReadAt, meta_page
from .database_pages import Child, DamagedPage, Database, Element

_PAGE = struct.Struct("<QHHI")
_BRANCH_PAGE, _LEAF_PAGE = 0x01, 0x02
_BRANCH, _LEAF = struct.Struct("<IIQ"), struct.Struct("<IIII")
_BUCKET = struct.Struct("<QQ")
_NUMBER = struct.Struct("<Q")
_IS_BUCKET = 0x01
_MAX_ELEMENTS = 0xFFFF

Values = t.Mapping[bytes, bytes]


class Write(t.NamedTuple):
    """Bytes to write at a file offset."""

    position: int
    content: bytes


def empty_database(page_size: int) -> bytes:
    """Two meta pages, and a root without buckets."""
    metas = (meta_page(Meta(page_size, root=2, pages=3, transaction=number))[1] for number in (0, 1))
    return b"".join(page.ljust(page_size, b"\0") for page in (*metas, _PAGE.pack(2, _LEAF_PAGE, 0, 0)))


class Transaction:
    """Replaces small buckets and appends to large ones.

    The constructor raises InvalidDatabase. Any page access can raise DamagedPage.
    """

    def __init__(self, read_at: ReadAt) -> None:
        self._database = Database(read_at)
        self._meta = self._database.meta
        self._next = self._meta.pages
        self._buckets = self._database.buckets()
        self._pages: list[Write] = []

    def values(self, bucket: bytes) -> dict[bytes, bytes]:
        """All keys and values of a bucket."""
        return dict(self._database.items(bucket))

    def replace(self, bucket: bytes, values: Values) -> None:
        """Replaces the entire content of a bucket."""
        self._buckets[bucket] = _BUCKET.pack(self._leaf(Element(0, *item) for item in sorted(values.items())), 0)

    def names(self) -> list[bytes]:
        """The names of all buckets."""
        return list(self._buckets)

    def rename(self, bucket: bytes, name: bytes) -> None:
        """Gives a bucket of any size another name, replacing the bucket that has it."""
        self._buckets[name] = self._buckets.pop(bucket)

    def append(self, bucket: bytes, key: bytes, value: bytes) -> None:
        """Adds a key that sorts last in the bucket. It gets its own leaf, because the last one may be huge."""
        branches = self._database.last_branches(bucket)
        if not branches:
            self.replace(bucket, {**self.values(bucket), key: value})
            return
        number = self._branch([*branches.pop(), Child(key, self._leaf([Element(0, key, value)]))])
        for *others, last in reversed(branches):
            number = self._branch([*others, Child(last.key, number)])
        self._buckets[bucket] = _BUCKET.pack(number, 0)

    def pieces(self) -> tuple[Write, ...]:
        """The writes to perform, in order. The last one commits the transaction."""
        root = self._leaf(Element(_IS_BUCKET, *item) for item in sorted(self._buckets.items()))
        meta = Meta(self._meta.page_size, root, self._next, self._meta.transaction + 1)
        return (*self._pages, Write(*meta_page(meta)))

    def _leaf(self, elements: t.Iterable[Element]) -> int:
        found = tuple(elements)
        headers, data = bytearray(), bytearray()
        for position, element in enumerate(found):
            # The offset is relative to the element's header.
            start = (len(found) - position) * _LEAF.size + len(data)
            headers += _LEAF.pack(element.flags, start, len(element.key), len(element.value))
            data += element.key + element.value
        return self._add(_LEAF_PAGE, len(found), bytes(headers + data))

    def _branch(self, children: t.Sequence[Child]) -> int:
        headers, keys = bytearray(), bytearray()
        for position, child in enumerate(children):
            headers += _BRANCH.pack((len(children) - position) * _BRANCH.size + len(keys), len(child.key), child.number)
            keys += child.key
        return self._add(_BRANCH_PAGE, len(children), bytes(headers + keys))

    def _add(self, kind: int, count: int, content: bytes) -> int:
        """Appends a page, with overflow pages as needed, and returns its number."""
        if count > _MAX_ELEMENTS:
            raise DamagedPage("a page exceeds the maximum number of keys")
        size = self._meta.page_size
        number, page_count = self._next, -(-(_PAGE.size + len(content)) // size)
        page = _PAGE.pack(number, kind, count, page_count - 1) + content
        self._pages.append(Write(number * size, page.ljust(page_count * size, b"\0")))
        self._next += page_count
        return number
