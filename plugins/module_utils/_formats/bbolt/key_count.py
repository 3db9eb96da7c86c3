# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Counts the keys that a client would read from a database, without their earlier and deleted versions.

A compaction leaves one put for each key that existed at its revision. Later records create, update or delete a key
(etcd server/storage/mvcc), so counting needs no list of the keys, unless a compaction was in progress.
"""

from __future__ import annotations

import typing as t

from ..spill import SpilledPartitions
from ..wire_format import read_varint
from .database import ReadAt
from .database_pages import Database
from .database_records import creates_key
from .database_walk import Content, walk

_MAIN_REVISION_SIZE = 8
_TOMBSTONE_SIZE = 18
# The tag and the length that precede the key in a record.
_MAX_PREFIX_SIZE = 6


def count_keys(read_at: ReadAt) -> int:
    """Returns the number of keys that exist at the database's last revision. Raises InvalidDatabase and DamagedPage."""
    counter = KeyCounter(read_at)
    walk(read_at, {b"key": counter.add})
    return counter.total


class Version(t.NamedTuple):
    """A put or a deletion that is stored in a database. `read` returns its KeyValue message on demand."""

    key: bytes
    revision: int
    is_deletion: bool
    read: t.Callable[[], bytes]


def visit_versions(read_at: ReadAt, visit: t.Callable[[Version], None]) -> None:
    """Calls `visit` for each stored put and deletion, the oldest first. Raises InvalidDatabase and DamagedPage."""

    def visit_record(revision: bytes, content: Content, start: int, end: int) -> None:
        if start < end:
            main_revision, is_deletion = parse_revision_key(revision)
            visit(Version(read_key(content, start), main_revision, is_deletion, lambda: content[start:end]))

    walk(read_at, {b"key": visit_record})


def parse_revision_key(revision_key: bytes) -> tuple[int, bool]:
    """Returns the revision of a record in the `key` bucket, and whether the record is a deletion."""
    return int.from_bytes(revision_key[:_MAIN_REVISION_SIZE], "big"), len(revision_key) == _TOMBSTONE_SIZE


def read_key(content: Content, start: int) -> bytes:
    """Returns the key of the KeyValue message that begins at `start` in a page."""
    size, offset = read_varint(content[start : start + _MAX_PREFIX_SIZE], 1)
    return content[start + offset : start + offset + size]


class KeyCounter:
    """A counter of the keys that exist after the records of the `key` bucket."""

    def __init__(self, read_at: ReadAt) -> None:
        """Reads how far the database is compacted. Raises InvalidDatabase and DamagedPage."""
        meta = Database(read_at).values(b"meta")
        scheduled, finished = (meta.get(name, b"") for name in (b"scheduledCompactRev", b"finishedCompactRev"))
        self._compacted = max(scheduled, finished)[:_MAIN_REVISION_SIZE]
        self._is_compacting = scheduled > finished
        self._count = 0
        # The hash of each key that an unfinished compaction covers, and whether the key exists after that record.
        self._covered = SpilledPartitions()

    @property
    def total(self) -> int:
        return self._count + sum(sum(dict(records).values()) for records in self._covered)

    def add(self, revision: bytes, content: Content, start: int, end: int) -> None:
        """Counts the put or deletion at `content[start:end]`. Records must be added the oldest first."""
        # A restore that bumps the revision writes an empty record.
        if start == end:
            return
        is_deletion = len(revision) == _TOMBSTONE_SIZE
        if revision[:_MAIN_REVISION_SIZE] > self._compacted:
            if is_deletion:
                self._count -= 1
            elif creates_key(content, start, end):
                self._count += 1
        elif self._is_compacting:
            # Until the compaction is finished, a key may have any number of records.
            key_hash = hash(read_key(content, start))
            self._covered.add(key_hash, (key_hash, not is_deletion))
        elif not is_deletion:
            self._count += 1
