# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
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

T = t.TypeVar("T")
Record = t.Tuple[bytes, bytes]

_MAIN_REVISION_SIZE = 8
_PUT_SIZE = 17
_TOMBSTONE_SIZE = 18
_MAX_DEPTH = 64
# A part must be read between two commits. They are usually 100 ms apart, but each revoked lease causes one.
_PART_BYTES = 1024 * 1024
_ATTEMPTS = 200


class DatabaseKeepsChanging(Exception):
    """etcd has committed a transaction during every attempt to read a part of the database."""


def key_digests(read_at: ReadAt, compacted: int, revisions: t.Iterable[int]) -> dict[int, str]:
    """Returns a digest of the key history up to each revision, as if the database were compacted at `compacted`.

    The database must have these revisions, and no later compaction. Memory use is constant, apart from the keys that
    were written between its own compaction and `compacted`.

    Raises InvalidDatabase, DamagedPage and DatabaseKeepsChanging.
    """
    meta = read_between_commits(read_at, lambda database: database.values(b"meta"))
    own_compaction = _main_revision(meta.get(b"finishedCompactRev", b""))
    # A compaction at `compacted` would keep only the newest of each key's records up to that revision.
    newest_by_key = {
        _key_hash(record): revision_key for revision_key, record in read_records(read_at, own_compaction, compacted)
    }
    digest = hashlib.sha256()
    digests = {}
    start = 0
    for revision in sorted(revisions):
        end = _key_after(revision)
        for after, leaf in _read_leaves(read_at, _key_after(start), end):
            content = leaf.packed(_PUT_SIZE)
            may_be_outdated = newest_by_key and _main_revision(content) <= compacted
            if content[:_PUT_SIZE] > after and leaf.last_key() < end and not may_be_outdated:
                # The same bytes as below, several times faster.
                digest.update(content)
                continue
            for revision_key, record in _records_between(leaf, after, end):
                is_deletion = len(revision_key) == _TOMBSTONE_SIZE
                is_outdated = is_deletion or newest_by_key.get(_key_hash(record), b"") > revision_key
                if not (is_outdated and _main_revision(revision_key) <= compacted):
                    digest.update(revision_key + record)
        digests[revision] = digest.hexdigest()
        start = revision
    return digests


def _key_after(revision: int) -> bytes:
    """Returns a key that sorts between the records of a revision and those of the next."""
    return revision.to_bytes(_MAIN_REVISION_SIZE, "big") + b"\xff"


def _main_revision(revision_key: bytes) -> int:
    return int.from_bytes(revision_key[:_MAIN_REVISION_SIZE], "big")


def _key_hash(record: bytes) -> int:
    """Returns Python's hash of the key in an encoded KeyValue message. Raises DamagedPage."""
    try:
        size, start = read_varint(record, 1)
    except Malformed as error:
        raise DamagedPage("a record has no key") from error
    return hash(record[start : start + size])


def read_records(read_at: ReadAt, start: int, last: int) -> t.Iterator[Record]:
    """Yields the revision key and the KeyValue message of each write after the revision `start`, up to `last`."""
    end = _key_after(last)
    for after, leaf in _read_leaves(read_at, _key_after(start), end):
        yield from _records_between(leaf, after, end)


def _records_between(leaf: Page, after: bytes, end: bytes) -> t.Iterator[Record]:
    previous = b""
    for _flags, revision_key, record in leaf.elements():
        if revision_key <= previous:
            raise DamagedPage(f"the keys of page {leaf.number} are out of order")
        previous = revision_key
        # A restore that bumps the revision writes an empty record.
        if record and after < revision_key < end:
            yield revision_key, record


def _read_leaves(read_at: ReadAt, after: bytes, end: bytes) -> t.Iterator[tuple[bytes, Page]]:
    """Yields the leaves between two revision keys, each with the key after which its records have not been read yet."""
    while after < end:
        part = _read_part(read_at, after, end)
        if not part:
            return
        for last_key, leaf in part:
            yield after, leaf
            after = last_key


def _read_part(read_at: ReadAt, after: bytes, end: bytes) -> list[tuple[bytes, Page]]:
    """Returns the next leaves of one transaction. Each attempt reads half as many as the previous one."""
    sizes = (_PART_BYTES >> attempt for attempt in range(_ATTEMPTS))
    return read_between_commits(read_at, lambda database: database.part(after, end, next(sizes)))


def read_between_commits(read_at: ReadAt, read: t.Callable[[_Keys], T], attempts: int = _ATTEMPTS) -> T:
    """Calls `read` on the database until etcd commits nothing meanwhile, and returns its result.

    A transaction's pages are not reused before the next one commits (bbolt 1.5.0 tx.go Commit). Raises
    DatabaseKeepsChanging after too many attempts.
    """
    for _attempt in range(attempts):
        database = _Keys(read_at)
        try:
            result = read(database)
        except DamagedPage:
            if newest_meta(read_at).transaction == database.meta.transaction:
                raise
        else:
            if newest_meta(read_at).transaction == database.meta.transaction:
                return result
    raise DatabaseKeepsChanging


class _Keys(Database):
    """A database whose `key` bucket can be read in small parts."""

    def part(self, after: bytes, end: bytes, max_size: int) -> list[tuple[bytes, Page]]:
        """Returns the next few leaves after the revision key `after` with their last keys; empty after the last."""
        root = self._root_of(b"key")
        if not root:
            return []
        size = 0
        leaves = []
        for leaf in self._leaves_from(root, after, 0):
            last_key = leaf.last_key()
            if last_key > after:
                leaves.append((last_key, leaf))
                after = last_key
            elif leaves:
                raise DamagedPage(f"the keys of page {leaf.number} are out of order")
            size += len(leaf.content)
            if leaves and (size >= max_size or after >= end):
                break
        return leaves

    def _leaves_from(self, page: Page, position: bytes, depth: int) -> t.Iterator[Page]:
        """Yields the leaves below a page in order, starting with the one that would hold the key `position`."""
        if depth > _MAX_DEPTH:
            raise DamagedPage("the pages form a cycle")
        if page.is_leaf:
            yield page
            return
        children = list(page.children())
        first = max((number for number, child in enumerate(children) if child.key <= position), default=0)
        for child in children[first:]:
            yield from self._leaves_from(self._page(child.number), position, depth + 1)
