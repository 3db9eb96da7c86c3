# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Compares the key histories of two databases (etcd 3.7.3 server/storage/mvcc).

The bucket `key` maps each revision to the write that made it. Compaction removes records but never changes one, so two
snapshots of one cluster agree on the revisions that both have reached.
"""

from __future__ import annotations

import contextlib
import hashlib
import itertools
import struct
import typing as t

from ..wire_format import Fields, decode, read_varint
from .database import ReadAt
from .database_content import read_content
from .database_pages import DamagedPage, Database, Page

_SAMPLE_RECORDS = 64
# A deletion has one more byte. Releases differ in which deletions a compaction keeps.
_PUT_KEY_BYTES = 17
# Bounds memory. With etcd's default request limit, no page is this large.
_MAX_PAGE_BYTES = 8 * 1024 * 1024
_MAX_DEPTH = 64


class _TooLarge(Exception):
    """A page is too large to compare."""


class _History(Database):
    """A database whose puts can be read backward from any revision."""

    def puts(self, last: bytes) -> t.Iterator[tuple[bytes, bytes]]:
        """Yields the revision key and record of each put, the newest first, starting at or before the key `last`."""
        root = self._root_of(b"key")
        if not root:
            return iter(())
        return self._descend(root, last, 0)

    def key_values(self) -> t.Iterator[bytes]:
        """Yields the encoded KeyValue message of each put, the newest first."""
        # A restore that bumps the revision writes an empty record.
        return (value for _key, value in self.puts(b"\xff") if value)

    def _descend(self, page: Page, last: bytes, depth: int) -> t.Iterator[tuple[bytes, bytes]]:
        """Yields the puts below a page whose revision keys are at most `last`, the newest first."""
        if depth > _MAX_DEPTH:
            raise DamagedPage("the pages form a cycle")
        if page.is_leaf:
            records = reversed(list(page.elements()))
            yield from ((key, value) for _flags, key, value in records if key <= last and len(key) == _PUT_KEY_BYTES)
            return
        for child in reversed(list(page.children())):
            if child.key <= last:
                yield from self._descend(self._page(child.number), last, depth + 1)

    def _page(self, number: int) -> Page:
        """Reads a page. Raises _TooLarge if it would take too much memory."""
        _is_leaf, _count, overflow = self._header(number)
        if overflow * self.meta.page_size > _MAX_PAGE_BYTES:
            raise _TooLarge
        return super()._page(number)


def newest_puts(read_at: ReadAt, count: int) -> list[Fields]:
    """Returns the last `count` puts as KeyValue messages, the newest first; empty if a page is too large.

    Raises InvalidDatabase and ValueError.
    """
    records = _History(read_at).key_values()
    try:
        return [decode("KeyValue", value) for value in itertools.islice(records, count)]
    except _TooLarge:
        return []


def first_put_up_to(read_at: ReadAt, revision: int) -> Fields | None:
    """Returns the last put up to a revision that is the first write of its own, as a KeyValue message, or None.

    A compaction may remove any of a transaction's puts, so only a fixed one can be compared. Raises InvalidDatabase and
    ValueError.
    """
    history = _History(read_at)
    with contextlib.suppress(_TooLarge):
        for _attempt in range(_SAMPLE_RECORDS):
            key, value = next(history.puts(_start_of(revision)), (b"", b""))
            if not key:
                break
            revision = _main_revision(key)
            if key == _start_of(revision):
                # A restore that bumps the revision writes an empty record.
                return decode("KeyValue", value) if value else None
    return None


class HistorySample(t.NamedTuple):
    """A sample of a database's writes, to compare with an older database. It is valid JSON, without keys or values.

    compacted: the revision of the last finished compaction.
    records: the revision key in hexadecimal and a digest, for the last puts up to the older database's revision.
    creation: without such puts, a digest of one key and its create_revision up to that revision.
    """

    compacted: int = 0
    records: t.Sequence[t.Sequence[str]] = ()
    creation: str = ""


def histories_differ(older: ReadAt, newer: ReadAt) -> bool:
    """Returns whether the newer database has a write that the older one should have, but lacks. Compares a sample.

    Raises InvalidDatabase, ValueError.
    """
    return lacks_sample(older, sample_history(newer, read_content(older).revision or 0))


def sample_history(read_at: ReadAt, revision: int) -> HistorySample:
    """Samples the writes up to `revision`. Raises InvalidDatabase, ValueError."""
    history = _History(read_at)
    compacted = _main_revision(history.values(b"meta").get(b"finishedCompactRev", b""))
    records = []
    with contextlib.suppress(_TooLarge):
        for key, value in itertools.islice(history.puts(_end_of(revision)), _SAMPLE_RECORDS):
            records.append((key.hex(), _digest(value)))
        if not records:
            return HistorySample(compacted, creation=_sample_creation(history, revision))
    return HistorySample(compacted, records)


def _sample_creation(history: _History, revision: int) -> str:
    """Returns a digest of one key that was created up to `revision`, with its create_revision; empty if none is found.

    This works even if every key was written again since, because a record still states when its key was created.
    """
    for value in itertools.islice(history.key_values(), _SAMPLE_RECORDS):
        _name, create_revision = _key_and_create_revision(value)
        if create_revision <= revision:
            return _creation_digest(value)
    return ""


def lacks_sample(older: ReadAt, sample: HistorySample) -> bool:
    """Returns whether a database lacks a write that was sampled from a newer one.

    Raises InvalidDatabase, ValueError.
    """
    history = _History(older)
    compacted = read_content(older).compacted_revision or 0
    with contextlib.suppress(_TooLarge):
        for hex_key, digest in sample.records:
            key = bytes.fromhex(hex_key)
            found_key, found_value = next(history.puts(key), (b"", b""))
            if found_key == key and _digest(found_value) != digest:
                return True
            # Until the newer database has finished the same compaction, it has records that the older one has removed.
            if found_key != key and (sample.compacted >= compacted or _main_revision(key) > compacted):
                return True
        if sample.creation:
            return all(_creation_digest(value) != sample.creation for value in history.key_values())
    return False


def _digest(content: bytes) -> str:
    return hashlib.sha256(content).hexdigest()


def _creation_digest(value: bytes) -> str:
    """Returns a digest of the key and the create_revision in an encoded KeyValue message."""
    return _digest(b"%b %d" % _key_and_create_revision(value))


def _start_of(revision: int) -> bytes:
    """Returns the key of a revision's first record, if that is a put."""
    return struct.pack(">QcQ", revision, b"_", 0)


def _end_of(revision: int) -> bytes:
    """Returns a key that sorts after all records of this revision, and before those of the next."""
    return struct.pack(">Q", revision) + b"\xff"


def _main_revision(key: bytes) -> int:
    return int.from_bytes(key[:8], "big")


def _key_and_create_revision(value: bytes) -> tuple[bytes, int]:
    """Returns the key and its create_revision: the first two fields of a KeyValue (api/mvccpb/kv.proto)."""
    size, start = read_varint(value, 1)
    create_revision, _end = read_varint(value, start + size + 1)
    return value[start : start + size], create_revision
