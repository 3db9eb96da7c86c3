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

import typing as t

from .database import Meta, ReadAt, meta_page
from .database_pages import (
    BRANCH,
    BRANCH_PAGE,
    BUCKET,
    IS_BUCKET,
    LEAF,
    LEAF_PAGE,
    PAGE,
    Child,
    DamagedPage,
    Database,
    Element,
)

_MAX_ELEMENTS = 0xFFFF

Values = t.Mapping[bytes, bytes]


class Write(t.NamedTuple):
    """Bytes to write at a file offset."""

    position: int
    content: bytes


def empty_database(page_size: int) -> bytes:
    """Returns the content of an empty bbolt database: two meta pages, and a root without buckets."""
    pages = []
    for transaction in (0, 1):
        _offset, content = meta_page(Meta(page_size, root=2, pages=3, transaction=transaction))
        pages.append(content)
    pages.append(PAGE.pack(2, LEAF_PAGE, 0, 0))
    return b"".join(page.ljust(page_size, b"\0") for page in pages)


class Transaction:
    """A pending change to a bbolt database, which can replace small buckets and append to large ones.

    The constructor raises InvalidDatabase. Any page access can raise DamagedPage.
    """

    def __init__(self, read_at: ReadAt) -> None:
        self._database = Database(read_at)
        self._meta = self._database.meta
        self._next_page = self._meta.pages
        self._buckets = self._database.buckets()
        self._pages: list[Write] = []

    def values(self, bucket: bytes) -> dict[bytes, bytes]:
        """Returns all keys and values that a bucket had before this transaction."""
        return self._database.values(bucket)

    def replace(self, bucket: bytes, values: Values) -> None:
        """Replaces the entire content of a bucket."""
        root = self._add_leaf(Element(0, key, value) for key, value in sorted(values.items()))
        self._buckets[bucket] = BUCKET.pack(root, 0)

    def names(self) -> list[bytes]:
        """Returns the names of all buckets."""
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
        leaf = self._add_leaf([Element(0, key, value)])
        number = self._add_branch([*branches.pop(), Child(key, leaf)])
        # Each branch up to the root is copied, so that it points to the copy of its last child.
        for *siblings, last in reversed(branches):
            number = self._add_branch([*siblings, Child(last.key, number)])
        self._buckets[bucket] = BUCKET.pack(number, 0)

    def file_writes(self) -> tuple[Write, ...]:
        """Returns the writes to perform on the file, in order. The last one commits the transaction."""
        root = self._add_leaf(Element(IS_BUCKET, name, value) for name, value in sorted(self._buckets.items()))
        meta = Meta(self._meta.page_size, root, self._next_page, self._meta.transaction + 1)
        return (*self._pages, Write(*meta_page(meta)))

    def _add_leaf(self, elements: t.Iterable[Element]) -> int:
        """Appends a leaf page with these elements, and returns its number."""
        elements = tuple(elements)
        headers = bytearray()
        data = bytearray()
        for position, element in enumerate(elements):
            # The offset is relative to the element's header.
            start = (len(elements) - position) * LEAF.size + len(data)
            headers += LEAF.pack(element.flags, start, len(element.key), len(element.value))
            data += element.key + element.value
        return self._add_page(LEAF_PAGE, len(elements), bytes(headers + data))

    def _add_branch(self, children: t.Sequence[Child]) -> int:
        """Appends a branch page with these children, and returns its number."""
        headers = bytearray()
        keys = bytearray()
        for position, child in enumerate(children):
            # The offset is relative to the element's header.
            start = (len(children) - position) * BRANCH.size + len(keys)
            headers += BRANCH.pack(start, len(child.key), child.number)
            keys += child.key
        return self._add_page(BRANCH_PAGE, len(children), bytes(headers + keys))

    def _add_page(self, kind: int, count: int, content: bytes) -> int:
        """Appends a page, with overflow pages as needed, and returns its number."""
        if count > _MAX_ELEMENTS:
            raise DamagedPage("a page exceeds the maximum number of keys")
        size = self._meta.page_size
        number = self._next_page
        page_count = (PAGE.size + len(content) + size - 1) // size
        page = PAGE.pack(number, kind, count, page_count - 1) + content
        self._pages.append(Write(number * size, page.ljust(page_count * size, b"\0")))
        self._next_page += page_count
        return number
