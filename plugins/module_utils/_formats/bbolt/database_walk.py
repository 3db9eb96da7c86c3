# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Visits every page and element of a bbolt database once and checks its structure.

This covers bbolt's own check (bbolt 1.5.0 tx_check.go). It also relies on bbolt packing the keys and values of a page
without gaps (internal/common/inode.go WriteInodeToPage), which exposes damaged counts, offsets and sizes.

Memory use is one byte per page, plus the pages between the root and the current leaf.
"""

from __future__ import annotations

import struct
import typing as t

from ..wire_format import Malformed
from .database import ReadAt, newest_meta
from .database_pages import BRANCH, BRANCH_PAGE, BUCKET, IS_BUCKET, LEAF, LEAF_PAGE, MAX_KEY_SIZE, PAGE, DamagedPage

_META_PAGE = 0x04
_FREELIST_PAGE = 0x10
_ELEMENT_SIZE = 16
_PAGE_NUMBER = struct.Struct("<Q")
_META_PAGES = 2
_LONG_FREELIST = 0xFFFF
_MAX_DEPTH = 64
_MAX_BUFFER = 256 * 1024


class LargePage:
    """A page that is too large to buffer. Slicing it reads from the file."""

    def __init__(self, read_at: ReadAt, position: int, size: int) -> None:
        self._read_at = read_at
        self._position = position
        self._size = size

    def __len__(self) -> int:
        return self._size

    def __getitem__(self, part: slice) -> bytes:
        start, end, _step = part.indices(self._size)
        return _read_exactly(self._read_at, self._position + start, end - start)


Content = t.Union[bytes, LargePage]
RecordCheck = t.Callable[[bytes, Content, int, int], None]
"""A function that checks a record, given its key, its page, and the start and end of its value. Raises Malformed."""


class Summary(t.NamedTuple):
    """The number of records in all buckets, the number of pages in use, and the bucket names."""

    keys: int
    pages: int
    buckets: frozenset[bytes]


def walk(read_at: ReadAt, checks: t.Mapping[bytes, RecordCheck]) -> Summary:
    """Checks all pages, and passes each record to the check for its bucket. Raises InvalidDatabase and DamagedPage."""
    return _Walk(read_at, checks).run()


class _Walk:
    """One pass over all pages of a database, which remembers the pages that it has seen."""

    def __init__(self, read_at: ReadAt, checks: t.Mapping[bytes, RecordCheck]) -> None:
        self._read_at = read_at
        self._checks = checks
        self._meta = newest_meta(read_at)
        # The page count must match the file before it determines an allocation.
        _read_exactly(read_at, self._meta.pages * self._meta.page_size - 1, 1)
        self._seen = bytearray(self._meta.pages)
        self._buckets: set[bytes] = set()
        self._keys = 0

    def run(self) -> Summary:
        """Checks the meta pages, every bucket and the freelist. Raises DamagedPage."""
        for number in range(_META_PAGES):
            self._mark_seen(number)
            header = PAGE.unpack(_read_exactly(self._read_at, number * self._meta.page_size, PAGE.size))
            if header[:2] != (number, _META_PAGE):
                raise DamagedPage(f"meta page {number} has an invalid header")
        self._check_tree(self._meta.root, IS_BUCKET, self._check_bucket)
        in_use = self._seen.count(1)
        if self._meta.freelist is not None:
            self._check_freelist(self._meta.freelist)
        return Summary(self._keys, in_use, frozenset(self._buckets))

    def _check_bucket(self, name: bytes, content: Content, start: int, end: int) -> None:
        """Checks the bucket whose header is at `content[start:end]`, and counts its records."""
        self._buckets.add(name)
        check = self._checks.get(name, _accept)
        try:
            if not BUCKET.size <= end - start <= self._meta.page_size:
                raise DamagedPage("its header has an invalid size")
            value = content[start:end]
            root = BUCKET.unpack_from(value)[0]
            inline = value[BUCKET.size :]
            if root and inline:
                raise DamagedPage("it has both a root page and an inline page")
            if root:
                self._keys += self._check_tree(root, 0, check)
            else:
                self._keys += self._check_inline_page(inline, check)
        except DamagedPage as error:
            raise DamagedPage(f"bucket {name[:40].decode('ascii', 'replace')!r}: {error}") from error

    def _check_inline_page(self, content: bytes, check: RecordCheck) -> int:
        """Checks the leaf page that is embedded in a small bucket, and returns its number of records."""
        if len(content) < PAGE.size or PAGE.unpack_from(content)[1] != LEAF_PAGE:
            raise DamagedPage("its inline page has an invalid header")
        count: int = PAGE.unpack_from(content)[2]
        try:
            if _check_leaf(content, count, 0, check, b"", None) != len(content):
                raise Malformed("its size does not match its elements")
        except Malformed as error:
            raise DamagedPage(f"inline page: {error}") from error
        return count

    def _check_tree(
        self, number: int, flags: int, check: RecordCheck, low: bytes = b"", high: bytes | None = None, depth: int = 0
    ) -> int:
        """Checks the page `number` and all pages below it, and returns their number of records.

        The records must have these flags, start at the key `low` and end before `high`. bbolt finds a page in its
        parent by its first key, and links it twice if the two differ (node.go spill).
        """
        kind, count, content = self._read_page(number)
        try:
            # bbolt pads pages with zeros (tx.go write), so data after the last element means that some of it was lost.
            if not count and (depth or kind != LEAF_PAGE or any(_element_headers(content, 1))):
                raise Malformed("its element count is zero")
            if kind == LEAF_PAGE:
                end = _check_leaf(content, count, flags, check, low, high)
                if len(content) - end > self._meta.page_size or any(content[end : end + 1]):
                    raise Malformed("its size does not match its elements")
                return count
            if kind != BRANCH_PAGE:
                raise Malformed("it is neither a branch nor a leaf")
            if depth == _MAX_DEPTH:
                raise Malformed("the tree is too deep")
            return sum(
                self._check_tree(child, flags, check, first, limit, depth + 1)
                for child, first, limit in _children(content, count, low, high)
            )
        except Malformed as error:
            raise DamagedPage(f"page {number}: {error}") from error

    def _read_page(self, number: int) -> tuple[int, int, Content]:
        """Marks a page and its overflow pages as seen, and returns its type, element count and content."""
        self._mark_seen(number)
        size = self._meta.page_size
        position = number * size
        content = _read_exactly(self._read_at, position, size)
        stored_number, kind, count, overflow = PAGE.unpack_from(content)
        if stored_number != number or number + overflow >= len(self._seen):
            raise DamagedPage(f"page {number} has an invalid header")
        if not overflow:
            return kind, count, content
        for following in range(number + 1, number + 1 + overflow):
            self._mark_seen(following)
        size *= 1 + overflow
        if size > _MAX_BUFFER:
            return kind, count, LargePage(self._read_at, position, size)
        return kind, count, _read_exactly(self._read_at, position, size)

    def _mark_seen(self, number: int) -> None:
        """Marks a page as seen. Raises DamagedPage if it does not exist or was seen before."""
        if number >= len(self._seen):
            raise DamagedPage(f"page {number} is referenced but does not exist")
        if self._seen[number]:
            raise DamagedPage(f"page {number} is referenced more than once")
        self._seen[number] = 1

    def _check_freelist(self, number: int) -> None:
        """Raises DamagedPage unless the freelist at page `number` lists exactly the unused pages."""
        kind, count, content = self._read_page(number)
        start = PAGE.size
        if count == _LONG_FREELIST:
            (count,) = _PAGE_NUMBER.unpack(content[start : start + _PAGE_NUMBER.size])
            start += _PAGE_NUMBER.size
        end = start + count * _PAGE_NUMBER.size
        if kind != _FREELIST_PAGE or end > len(content):
            raise DamagedPage(f"freelist page {number} has an invalid header")
        for position in range(start, end, _MAX_BUFFER):
            for (free,) in _PAGE_NUMBER.iter_unpack(content[position : min(position + _MAX_BUFFER, end)]):
                self._mark_seen(free)
        if 0 in self._seen:
            raise DamagedPage(f"page {self._seen.index(0)} is neither in use nor in the freelist")


def _check_leaf(
    content: Content, count: int, expected_flags: int, check: RecordCheck, low: bytes, high: bytes | None
) -> int:
    """Checks the elements of a leaf page, and returns the offset after its last value. Raises Malformed.

    The keys must be sorted, start at `low` unless that is empty, and end before `high`. Each record goes to `check`.
    """
    size = len(content)
    header_start = PAGE.size
    previous_key = b""
    end = header_start + count * _ELEMENT_SIZE
    for flags, offset, key_size, value_size in LEAF.iter_unpack(_element_headers(content, count)):
        start = end
        value_start = start + key_size
        end = value_start + value_size
        if header_start + offset != start or end > size or key_size > MAX_KEY_SIZE or flags != expected_flags:
            raise Malformed("an element has an invalid offset, size or type")
        key = content[start:value_start]
        if key <= previous_key or (not previous_key and low and key != low):
            raise Malformed("its keys are out of order")
        check(key, content, value_start, end)
        previous_key = key
        header_start += _ELEMENT_SIZE
    if high is not None and previous_key >= high:
        raise Malformed("its keys are out of order")
    return end


def _children(
    content: Content, count: int, low: bytes, high: bytes | None
) -> t.Iterator[tuple[int, bytes, bytes | None]]:
    """Yields the page number of each child of a branch, its first key, and the key before which it must end.

    `low` and `high` are these two keys for the branch itself. Raises Malformed.
    """
    size = len(content)
    header_start = PAGE.size
    previous_key = b""
    previous_child = 0
    end = header_start + count * _ELEMENT_SIZE
    for offset, key_size, child in BRANCH.iter_unpack(_element_headers(content, count)):
        start = end
        end = end + key_size
        if header_start + offset != start or end > size or key_size > MAX_KEY_SIZE:
            raise Malformed("an element has an invalid offset or size")
        key = content[start:end]
        if key <= previous_key or (not previous_key and low and key != low):
            raise Malformed("its keys are out of order")
        if previous_key:
            yield previous_child, previous_key, key
        previous_key = key
        previous_child = child
        header_start += _ELEMENT_SIZE
    yield previous_child, previous_key, high


def _element_headers(content: Content, count: int) -> bytes:
    """Returns the headers of a page's first `count` elements. Raises Malformed."""
    end = PAGE.size + count * _ELEMENT_SIZE
    if end > len(content):
        raise Malformed("its element count exceeds its size")
    return content[PAGE.size : end]


def _read_exactly(read_at: ReadAt, position: int, size: int) -> bytes:
    content = read_at(position, size)
    if len(content) < size:
        raise DamagedPage("the file ends before its last page")
    return content


def _accept(_key: bytes, _content: Content, _start: int, _end: int) -> None:
    """Accepts any record. This is the check for buckets whose records are not decoded."""
