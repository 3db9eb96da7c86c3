# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Digests of the keys and values in a database, which etcd may be writing.

Like etcd's own hash (server/storage/mvcc/hash.go), a digest covers the keys that exist at the compacted revision, and
every later write up to a given revision. It does not depend on when a member has compacted or defragmented.
"""

from __future__ import annotations

import functools
import hashlib
import typing as t

from ..wire_format import Malformed, read_varint
from .database import ReadAt, newest_meta
from .database_pages import DamagedPage, Database, Page

T = t.TypeVar("T")
Record = t.Tuple[bytes, bytes]

_MAIN_REVISION_SIZE, _TOMBSTONE_SIZE = 8, 18
_MAX_DEPTH = 64
# A part must be read between two commits, which are usually 100 ms apart.
_PART_BYTES = 256 * 1024
_ATTEMPTS = 200


class Changing(Exception):
    """etcd has committed a transaction during every attempt to read a part of the database."""


def key_digests(read_at: ReadAt, compacted: int, revisions: t.Iterable[int]) -> dict[int, str]:
    """The database must have these revisions, and no later compaction. Raises InvalidDatabase, DamagedPage, Changing.

    Memory use is constant, apart from the keys that were written between its own compaction and `compacted`.
    """
    finished = _revision(_stable(read_at, lambda one: dict(one.items(b"meta"))).get(b"finishedCompactRev", b""))
    newest = {_key_of(record): position for position, record in _records(read_at, finished, compacted)}
    digest, digests, start = hashlib.sha256(), {}, 0
    for last in sorted(revisions):
        for position, record in _records(read_at, start, last):
            is_outdated = len(position) == _TOMBSTONE_SIZE or (newest and newest.get(_key_of(record), b"") > position)
            if not (is_outdated and _revision(position) <= compacted):
                digest.update(position + record)
        digests[last], start = digest.hexdigest(), last
    return digests


def _revision(position: bytes) -> int:
    return int.from_bytes(position[:_MAIN_REVISION_SIZE], "big")


def _key_of(record: bytes) -> int:
    try:
        size, start = read_varint(record, 1)
    except Malformed as error:
        raise DamagedPage("a record has no key") from error
    return hash(record[start : start + size])


def _records(read_at: ReadAt, start: int, last: int) -> t.Iterator[Record]:
    """Those of the revisions after `start`, up to `last`."""
    after, end = (revision.to_bytes(_MAIN_REVISION_SIZE, "big") + b"\xff" for revision in (start, last))
    while after < end:
        part = _stable(read_at, functools.partial(_Keys.part, after=after))
        # A restore that bumps the revision writes an empty record.
        yield from (one for one in part if one[1] and one[0] < end)
        after = part[-1][0] if part else end


def _stable(read_at: ReadAt, read: t.Callable[[_Keys], T]) -> T:
    """A transaction's pages are not reused before the next one commits (bbolt 1.5.0 tx.go Commit)."""
    for _attempt in range(_ATTEMPTS):
        database = _Keys(read_at)
        try:
            found = read(database)
        except DamagedPage:
            if newest_meta(read_at).transaction == database.meta.transaction:
                raise
        else:
            if newest_meta(read_at).transaction == database.meta.transaction:
                return found
    raise Changing


class _Keys(Database):
    def part(self, after: bytes) -> list[Record]:
        """The first records after this position. Empty at the end."""
        root = self._root_of(b"key")
        if not root:
            return []
        size = 0
        records: list[Record] = []
        for leaf in self._leaves_from(root, after, 0):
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
