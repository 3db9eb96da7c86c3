# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# Note that this module util is **PRIVATE** to the collection. It can have breaking changes at any time.
# Do not use this from other collections or standalone plugins/modules!
"""Changes of a database that nobody has open, written as bbolt writes a transaction: new pages behind all others, and
at last the meta page that makes them count (bbolt 1.5.0 tx.go Commit; the same since 1.3).

Pages that are no longer in use bbolt finds at its next start. It also splits and joins pages that are larger or smaller
than it would have made them, when it changes them.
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
_MOST_ELEMENTS = 0xFFFF

Values = t.Mapping[bytes, bytes]


class Piece(t.NamedTuple):
    """Bytes that belong at a position."""

    position: int
    content: bytes


class Transaction:
    """Changes whole buckets, which have to be small, and appends to large ones. Raises NoDatabase when it is made, and
    DamagedPage later.
    """

    def __init__(self, read_at: ReadAt) -> None:
        self._database = Database(read_at)
        self._meta = self._database.meta
        self._next = self._meta.pages
        self._buckets = self._database.buckets()
        self._pages: list[Piece] = []

    def values(self, bucket: bytes) -> dict[bytes, bytes]:
        """All that a bucket holds."""
        return dict(self._database.items(bucket))

    def replace(self, bucket: bytes, values: Values) -> None:
        """Lets a bucket hold these values and nothing else."""
        self._buckets[bucket] = _BUCKET.pack(self._leaf(Element(0, *item) for item in sorted(values.items())), 0)

    def append(self, bucket: bytes, key: bytes, value: bytes) -> None:
        """Adds a key that follows all others of the bucket. It gets its own leaf, because the last one may be huge."""
        branches = self._database.last_branches(bucket)
        if not branches:
            self.replace(bucket, {**self.values(bucket), key: value})
            return
        number = self._branch([*branches.pop(), Child(key, self._leaf([Element(0, key, value)]))])
        for *others, last in reversed(branches):
            number = self._branch([*others, Child(last.key, number)])
        self._buckets[bucket] = _BUCKET.pack(number, 0)

    def pieces(self) -> tuple[Piece, ...]:
        """What has to be written, in this order; nothing counts before the last piece is there."""
        root = self._leaf(Element(_IS_BUCKET, *item) for item in sorted(self._buckets.items()))
        meta = Meta(self._meta.page_size, root, self._next, self._meta.transaction + 1)
        return (*self._pages, Piece(*meta_page(meta)))

    def _leaf(self, elements: t.Iterable[Element]) -> int:
        found = tuple(elements)
        heads, data = bytearray(), bytearray()
        for position, element in enumerate(found):
            # Positions count from the head of the element.
            start = (len(found) - position) * _LEAF.size + len(data)
            heads += _LEAF.pack(element.flags, start, len(element.key), len(element.value))
            data += element.key + element.value
        return self._add(_LEAF_PAGE, len(found), bytes(heads + data))

    def _branch(self, children: t.Sequence[Child]) -> int:
        heads, keys = bytearray(), bytearray()
        for position, child in enumerate(children):
            heads += _BRANCH.pack((len(children) - position) * _BRANCH.size + len(keys), len(child.key), child.number)
            keys += child.key
        return self._add(_BRANCH_PAGE, len(children), bytes(heads + keys))

    def _add(self, kind: int, count: int, content: bytes) -> int:
        """The number of a new page, with as many pages after it as the content needs."""
        if count > _MOST_ELEMENTS:
            raise DamagedPage("a page exceeds the maximum number of keys")
        size = self._meta.page_size
        number, taken = self._next, -(-(_PAGE.size + len(content)) // size)
        page = _PAGE.pack(number, kind, count, taken - 1) + content
        self._pages.append(Piece(number * size, page.ljust(taken * size, b"\0")))
        self._next += taken
        return number
