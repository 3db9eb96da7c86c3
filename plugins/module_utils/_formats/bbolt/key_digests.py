# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# Note that this module util is **PRIVATE** to the collection. It can have breaking changes at any time.
# Do not use this from other collections or standalone plugins/modules!
"""Digests of the keys and values in a database, which etcd may be writing.

Like etcd's own hash (server/storage/mvcc/hash.go), a digest covers the keys that exist at the compacted revision, and
every later write up to a given revision. It does not depend on when a member has compacted or defragmented.
"""

from __future__ import annotations

import hashlib
import typing as t

from ..wire_format import Malformed, read_varint
from .database import ReadAt, newest_meta
from .database_pages import DamagedPage, Database, Page

Record = t.Tuple[bytes, bytes]

_MAIN_REVISION_SIZE, _TOMBSTONE_SIZE = 8, 18
_DIGEST_SIZE = 16
_MAX_DEPTH = 64
# A part must be read between two commits, which are usually 100 ms apart.
_PART_BYTES = 256 * 1024
_ATTEMPTS = 200


class Changing(Exception):
    """etcd has committed a transaction during every attempt to read a part of the database."""


def key_digests(read_at: ReadAt, compacted: int, revisions: t.Iterable[int]) -> dict[int, str]:
    """The database must have these revisions, and no later compaction. Raises InvalidDatabase, DamagedPage, Changing.

    Memory use is two numbers for each key that exists at `compacted`.
    """
    existing: dict[int, int] = {}
    later = dict.fromkeys(revisions, 0)
    for position, record in _records(read_at, max(later, default=0)):
        revision = _revision(position)
        digest = int.from_bytes(hashlib.blake2b(position + record, digest_size=_DIGEST_SIZE).digest(), "big")
        if revision > compacted:
            for last in later:
                later[last] ^= digest if revision <= last else 0
        elif len(position) == _TOMBSTONE_SIZE:
            existing.pop(_key_of(record), None)
        else:
            existing[_key_of(record)] = digest
    base = 0
    for digest in existing.values():
        base ^= digest
    return {last: f"{base ^ digest:032x}" for last, digest in later.items()}


def _revision(position: bytes) -> int:
    return int.from_bytes(position[:_MAIN_REVISION_SIZE], "big")


def _key_of(record: bytes) -> int:
    try:
        size, start = read_varint(record, 1)
    except Malformed as error:
        raise DamagedPage("a record has no key") from error
    return hash(record[start : start + size])


def _records(read_at: ReadAt, last: int) -> t.Iterator[Record]:
    part = _stable_part(read_at, b"")
    while part and _revision(part[0][0]) <= last:
        # A restore that bumps the revision writes an empty record.
        yield from (one for one in part if one[1] and _revision(one[0]) <= last)
        part = _stable_part(read_at, part[-1][0])


def _stable_part(read_at: ReadAt, after: bytes) -> list[Record]:
    """A transaction's pages are not reused before the next one commits (bbolt 1.5.0 tx.go Commit)."""
    for _attempt in range(_ATTEMPTS):
        database = _Keys(read_at)
        try:
            part = database.part(after)
        except DamagedPage:
            if newest_meta(read_at).transaction == database.meta.transaction:
                raise
        else:
            if newest_meta(read_at).transaction == database.meta.transaction:
                return part
    raise Changing


class _Keys(Database):
    def part(self, after: bytes) -> list[Record]:
        """The first records after this position. Empty at the end."""
        root, size = self._root_of(b"key"), 0
        records: list[Record] = []
        for leaf in self._leaves_from(root, after, 0) if root else ():
            for _flags, position, record in leaf.elements():
                if records and position <= records[-1][0]:
                    raise DamagedPage(f"the keys of page {leaf.number} are out of order")
                if position > after:
                    records.append((position, record))
            size += len(leaf.content)
            if records and size >= _PART_BYTES:
                break
        return records

    def _leaves_from(self, page: Page, position: bytes, depth: int) -> t.Iterator[Page]:
        if depth > _MAX_DEPTH:
            raise DamagedPage("the pages form a cycle")
        if page.is_leaf:
            yield page
            return
        children = list(page.children())
        first = max((number for number, child in enumerate(children) if child.key <= position), default=0)
        for child in children[first:]:
            yield from self._leaves_from(self._page(child.number), position, depth + 1)
