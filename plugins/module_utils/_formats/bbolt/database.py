# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reads and encodes bbolt meta pages, and detects whether etcd has initialized a database.

The page size is that of the system that created the database, usually 4, 16 or 64 KiB. Both meta pages record it (bbolt
1.5.0 db.go init and getPageSize, internal/common/meta.go, page.go and types.go; unchanged since 1.2).
"""

from __future__ import annotations

import struct
import typing as t

ReadAt = t.Callable[[int, int], bytes]
"""A function that takes a file offset and a size, and returns that many bytes, or fewer at the end of the file."""

_PAGE = struct.Struct("<QHHI")
_LEAF_PAGE = 0x02
_META_PAGE = 0x04
_META = struct.Struct("<IIIIQQQQQ")
_MAGIC = 0xED0CDAED
_VERSION = 2
_CHECKSUM = struct.Struct("<Q")
# The freelist is not stored, so bbolt rebuilds it on open. etcd does not store one on Linux either
# (server/storage/backend/config_linux.go NoFreelistSync).
_NO_FREELIST = (1 << 64) - 1
_ELEMENT = struct.Struct("<IIII")
_PAGE_SIZES = tuple(1 << power for power in range(10, 25))
# The limit for a page that is read whole, so that a damaged size cannot exhaust memory. Leaves of the key bucket can be
# larger, and are read in parts.
MAX_PAGE_BYTES = 1 << 27
# File offsets are signed 64-bit integers.
_MAX_FILE_BYTES = 1 << 63
# etcd creates this bucket after the WAL, and the cluster buckets before it (server/storage/mvcc/kvstore.go NewStore).
_KEY_BUCKET = b"key"


class InvalidDatabase(ValueError):
    """The data is not a bbolt database, or has a different byte order."""


class Meta(t.NamedTuple):
    """A meta page. `root` is the page of the root bucket, and `pages` is the high-water mark of page numbers."""

    page_size: int
    root: int
    pages: int
    transaction: int
    freelist: int | None = None


def has_held_keys(read_at: ReadAt) -> bool:
    """Returns whether the key bucket exists, which means that the member once had a WAL. Raises InvalidDatabase."""
    meta = newest_meta(read_at)
    start = meta.root * meta.page_size
    try:
        _number, flags, count, overflow = _PAGE.unpack(read_at(start, _PAGE.size))
        # The few buckets of a new database fit into one page.
        if flags != _LEAF_PAGE:
            return True
        size = meta.page_size * (1 + overflow)
        if size > MAX_PAGE_BYTES:
            raise InvalidDatabase("its root bucket page is too large")
        return _has_key_bucket(read_at(start, size), count)
    except struct.error as error:
        raise InvalidDatabase("it is truncated before its root bucket page") from error


def _has_key_bucket(page: bytes, count: int) -> bool:
    """Returns whether one of the `count` elements of the root bucket's leaf page is the bucket `key`."""
    for start in range(_PAGE.size, _PAGE.size + count * _ELEMENT.size, _ELEMENT.size):
        _flags, position, size, _value_size = _ELEMENT.unpack_from(page, start)
        if size == len(_KEY_BUCKET) and page.startswith(_KEY_BUCKET, start + position):
            return True
    return False


def newest_meta(read_at: ReadAt) -> Meta:
    """Returns the meta page of the last committed transaction. Raises InvalidDatabase.

    Transactions alternate between the two meta pages, so one of them may be partially written.
    """
    # The offset of the second meta page is the page size, which is not known yet.
    candidates = [_meta_at(read_at, 0), *(_meta_at(read_at, size) for size in _PAGE_SIZES)]
    metas = [meta for meta in candidates if meta]
    if not metas:
        raise InvalidDatabase("it has no meta page")
    return max(metas, key=lambda meta: meta.transaction)


def meta_page(meta: Meta) -> tuple[int, bytes]:
    """Returns the offset and content of the meta page that commits a transaction."""
    number = meta.transaction % 2
    content = _META.pack(_MAGIC, _VERSION, meta.page_size, 0, meta.root, 0, _NO_FREELIST, meta.pages, meta.transaction)
    header = _PAGE.pack(number, _META_PAGE, 0, 0)
    return number * meta.page_size, header + content + _CHECKSUM.pack(_fnv1a(content))


def _meta_at(read_at: ReadAt, position: int) -> Meta | None:
    """Returns the meta page at a file offset; None unless it is valid and is the first or second page."""
    content = read_at(position + _PAGE.size, _META.size + _CHECKSUM.size)
    if len(content) < _META.size + _CHECKSUM.size:
        return None
    magic, version, page_size, _flags, root, _sequence, freelist, pages, transaction = _META.unpack_from(content)
    if (magic, version) != (_MAGIC, _VERSION):
        return None
    (checksum,) = _CHECKSUM.unpack_from(content, _META.size)
    if checksum != _fnv1a(content[: _META.size]):
        return None
    if page_size not in _PAGE_SIZES or position not in (0, page_size):
        return None
    if not root < pages <= _MAX_FILE_BYTES // page_size:
        return None
    freelist_page = None if freelist == _NO_FREELIST else freelist
    return Meta(page_size, root, pages, transaction, freelist_page)


def _fnv1a(content: bytes) -> int:
    """Returns the 64-bit FNV-1a hash, which is the checksum of a meta page."""
    value = 0xCBF29CE484222325
    for byte in content:
        value = (value ^ byte) * 0x100000001B3 & 0xFFFFFFFFFFFFFFFF
    return value
