# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reads buckets from bbolt pages (bbolt 1.5.0 internal/common/page.go, inode.go and bucket.go; unchanged since 1.2).

Pages have no checksums, so only their structure is checked: no cycles, no out-of-bounds elements, and sorted keys.
"""

from __future__ import annotations

import struct
import typing as t
from dataclasses import dataclass

from .database import MAX_PAGE_BYTES, ReadAt, newest_meta

PAGE = struct.Struct("<QHHI")
BRANCH_PAGE = 0x01
LEAF_PAGE = 0x02
BRANCH = struct.Struct("<IIQ")
LEAF = struct.Struct("<IIII")
BUCKET = struct.Struct("<QQ")
IS_BUCKET = 0x01
_META_PAGES = 2
# The limit for a bucket that is held in memory. That of the users is the largest of these.
_MAX_BUCKET_BYTES = 1 << 25
# Every branch has at least two children, so a tree of 2^64 pages cannot be deeper.
_MAX_DEPTH = 64
MAX_KEY_SIZE = 32768


class DamagedPage(ValueError):
    """A page is corrupt."""


class Child(t.NamedTuple):
    """An element of a bbolt branch page: the first key and the page number of a child page."""

    key: bytes
    number: int


class Element(t.NamedTuple):
    """An element of a bbolt leaf page: a key with its value, or the name of a bucket with its header."""

    flags: int
    key: bytes
    value: bytes


@dataclass(frozen=True)
class Page:
    """A leaf or branch page. An inline page has the number 0."""

    number: int
    is_leaf: bool
    count: int
    content: bytes

    def elements(self) -> t.Iterator[Element]:
        """Yields the elements of a leaf page. Raises DamagedPage."""
        size = 0
        for position in range(self.count):
            element = _leaf_element(self, position)
            size += len(element.key) + len(element.value)
            if size > len(self.content):
                raise DamagedPage(f"the elements of page {self.number} overlap")
            yield element

    def last_key(self) -> bytes:
        """Returns the last key of a leaf page; empty if it has none. Raises DamagedPage."""
        return _leaf_element(self, self.count - 1).key if self.count else b""

    def packed(self, key_size: int) -> bytes:
        """Returns the keys and values of a leaf page in one piece, as they are stored.

        The result is empty unless all keys have this size and a value, and follow each other without gaps.
        """
        header_size = LEAF.size
        header = PAGE.size
        start = header + self.count * header_size
        end = start
        for _flags, offset, size, value_size in LEAF.iter_unpack(self.content[header:start]):
            if header + offset != end or size != key_size or not value_size:
                return b""
            end += size + value_size
            header += header_size
        return self.content[start:end]

    def children(self) -> t.Iterator[Child]:
        """Yields the children of a branch page. Raises DamagedPage."""
        end = PAGE.size + self.count * BRANCH.size
        if end > len(self.content):
            raise _out_of_bounds(self)
        for element in range(PAGE.size, end, BRANCH.size):
            offset, size, number = BRANCH.unpack_from(self.content, element)
            start = end
            end = end + size
            if element + offset != start or end > len(self.content):
                raise _out_of_bounds(self)
            yield Child(self.content[start:end], number)


class Database:
    """A read-only view of a bbolt database as of its last transaction. Reads one page at a time, on demand.

    The constructor raises InvalidDatabase, and the methods raise DamagedPage.
    """

    def __init__(self, read_at: ReadAt) -> None:
        self.meta = newest_meta(read_at)
        self._read_at = read_at

    def items(self, bucket: bytes) -> t.Iterator[tuple[bytes, bytes]]:
        """Yields the keys and values of a bucket in key order; nothing if the bucket does not exist."""
        root = self._root_of(bucket)
        if not root:
            return
        previous = None
        for leaf in self._leaves(root):
            for _flags, key, value in leaf.elements():
                if previous is not None and key <= previous:
                    raise DamagedPage(f"the keys of page {leaf.number} are out of order")
                yield key, value
                previous = key

    def values(self, bucket: bytes) -> dict[bytes, bytes]:
        """Returns the keys and values of a small bucket."""
        values = {}
        size = 0
        for key, value in self.items(bucket):
            size += LEAF.size + len(key) + len(value)
            if size > _MAX_BUCKET_BYTES:
                raise DamagedPage(f"the bucket {bucket.decode()} exceeds the limit of {_MAX_BUCKET_BYTES >> 20} MiB")
            values[key] = value
        return values

    def last_key(self, bucket: bytes) -> bytes | None:
        """Returns the last key of a bucket, or None if it has no keys. Does not read the values, which may be large."""
        value = self.buckets().get(bucket)
        if value is None:
            return None
        number = _bucket_root(value)
        if not number:
            return _inline_page(value).last_key() or None
        for _depth in range(_MAX_DEPTH):
            is_leaf, count, overflow = self._header(number)
            if is_leaf:
                if not count:
                    return None
                return self._read_key(number, count - 1, overflow)
            number = _branch_child(self._page(number), count - 1)
        raise DamagedPage(_CYCLE_MESSAGE)

    def last_branches(self, bucket: bytes) -> list[list[Child]]:
        """Returns the children of each branch between the root of a bucket and its last leaf. No values are read.

        A root that is a leaf is returned as the only child of a branch. An inline or empty bucket has no branches.
        """
        value = self.buckets().get(bucket)
        if value is None:
            return []
        number = _bucket_root(value)
        if not number:
            return []
        branches: dict[int, list[Child]] = {}
        while number not in branches and len(branches) < _MAX_DEPTH:
            is_leaf, count, overflow = self._header(number)
            if is_leaf:
                if count and not branches:
                    return [[Child(self._read_key(number, 0, overflow), number)]]
                return list(branches.values())
            branches[number] = list(self._page(number).children())
            number = branches[number][-1].number
        raise DamagedPage(_CYCLE_MESSAGE)

    def _read_key(self, number: int, position: int, overflow: int) -> bytes:
        """Reads the key of the element at `position` in the leaf page `number`, without reading the whole page."""
        element = PAGE.size + position * LEAF.size
        size = self.meta.page_size * (1 + overflow)
        start = number * self.meta.page_size + element
        header = self._read_at(start, LEAF.size)
        if len(header) == LEAF.size:
            _flags, offset, key_size, _value_size = LEAF.unpack(header)
            if element + offset + key_size <= size and key_size <= MAX_KEY_SIZE:
                return self._read_at(start + offset, key_size)
        raise DamagedPage(f"page {number} has an out-of-bounds element")

    def _root_of(self, bucket: bytes) -> Page | None:
        """Returns the root page or the inline page of a bucket, or None if the bucket does not exist."""
        value = self.buckets().get(bucket)
        if value is None:
            return None
        root = _bucket_root(value)
        if root:
            return self._page(root)
        return _inline_page(value)

    def buckets(self) -> dict[bytes, bytes]:
        """Maps each bucket name to its stored value: the root page number, or an inline page."""
        buckets = {}
        for leaf in self._leaves(self._page(self.meta.root)):
            buckets.update({name: value for flags, name, value in leaf.elements() if flags & IS_BUCKET})
        return buckets

    def _leaves(self, root: Page) -> t.Iterator[Page]:
        """Yields the leaf pages of a bucket in key order."""
        stack: list[Page | int] = [root]
        seen = set()
        while stack:
            page_or_number = stack.pop()
            page = self._page(page_or_number) if isinstance(page_or_number, int) else page_or_number
            if page.number in seen:
                raise DamagedPage(_CYCLE_MESSAGE)
            seen.add(page.number)
            if page.is_leaf:
                yield page
            else:
                stack += [_branch_child(page, position) for position in reversed(range(page.count))]

    def _page(self, number: int) -> Page:
        """Reads a branch or leaf page with its overflow pages."""
        is_leaf, count, overflow = self._header(number)
        size = self.meta.page_size * (1 + overflow)
        if size > MAX_PAGE_BYTES:
            raise DamagedPage(f"page {number} is too large")
        content = self._read_at(number * self.meta.page_size, size)
        if len(content) < size:
            raise DamagedPage(f"page {number} lies beyond the end of the file")
        return Page(number, is_leaf, count, content)

    def _header(self, number: int) -> tuple[bool, int, int]:
        """Returns whether a page is a leaf, its element count, and its number of overflow pages."""
        if not _META_PAGES <= number < self.meta.pages:
            raise DamagedPage(f"page {number} is referenced but does not exist")
        header = self._read_at(number * self.meta.page_size, PAGE.size)
        if len(header) < PAGE.size:
            raise DamagedPage(f"page {number} lies beyond the end of the file")
        stored_number, flags, count, overflow = PAGE.unpack(header)
        if stored_number != number or flags not in (BRANCH_PAGE, LEAF_PAGE) or number + overflow >= self.meta.pages:
            raise DamagedPage(f"page {number} is not the expected branch or leaf page")
        if not count and flags == BRANCH_PAGE:
            raise DamagedPage(f"page {number} has no child pages")
        return flags == LEAF_PAGE, count, overflow


_CYCLE_MESSAGE = "the pages form a cycle"


def _bucket_root(value: bytes) -> int:
    """Returns the root page number in a bucket's stored value; 0 for an inline bucket."""
    if len(value) < BUCKET.size:
        raise DamagedPage("a bucket has no root page")
    root: int = BUCKET.unpack_from(value)[0]
    return root


def _inline_page(value: bytes) -> Page:
    """Returns the leaf page that is embedded in a small bucket's stored value."""
    content = value[BUCKET.size :]
    if len(content) < PAGE.size:
        raise DamagedPage("a bucket has no root page")
    _number, flags, count, _overflow = PAGE.unpack_from(content)
    if flags != LEAF_PAGE:
        raise DamagedPage("a bucket's inline page is not a leaf page")
    return Page(number=0, is_leaf=True, count=count, content=content)


def _leaf_element(page: Page, position: int) -> Element:
    """Returns the element at this position in a leaf page. Raises DamagedPage."""
    header_start = PAGE.size + position * LEAF.size
    try:
        flags, offset, key_size, value_size = LEAF.unpack_from(page.content, header_start)
    except struct.error as error:
        raise _out_of_bounds(page) from error
    key_start = header_start + offset
    value_start = key_start + key_size
    if value_start + value_size > len(page.content):
        raise _out_of_bounds(page)
    return Element(flags, page.content[key_start:value_start], page.content[value_start : value_start + value_size])


def _branch_child(page: Page, position: int) -> int:
    """Returns the page number of the child at this position in a branch page. Raises DamagedPage."""
    try:
        _offset, _size, number = BRANCH.unpack_from(page.content, PAGE.size + position * BRANCH.size)
    except struct.error as error:
        raise _out_of_bounds(page) from error
    return number  # type: ignore[no-any-return]


def _out_of_bounds(page: Page) -> DamagedPage:
    return DamagedPage(f"page {page.number} has an out-of-bounds element")
