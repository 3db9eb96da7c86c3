# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Looks for evidence that a member's data has another history than a snapshot, although the IDs are the same."""

from __future__ import annotations

import contextlib
import hashlib
import typing as t

from ..._formats.bbolt.database import InvalidDatabase, ReadAt, newest_meta
from ..._formats.bbolt.database_content import read_content
from ..._formats.bbolt.key_history import (
    HistorySample,
    first_put_up_to,
    histories_differ,
    lacks_sample,
    newest_puts,
    sample_history,
)
from ..._formats.raft.origin import EntryReached, OriginReader, StoredPut
from ..data.database_file import database_path, open_database
from ..data.raft_files import Unreadable, read_entries
from .member_logs import Paths

_SAMPLED_PUTS = 8
_ATTEMPTS = 20


class _DatabaseChanged(Exception):
    """Raised when etcd has committed a transaction during a read, and so may reuse the pages being read."""


class Ending(t.NamedTuple):
    """The end of a snapshot's history: the index and term of its last Raft entry, its revision and its last puts.

    `origin` is the record of the restore that has created its cluster, if any.
    """

    raft_index: int
    term: int
    revision: int
    puts: list[StoredPut]
    origin: str = ""

    @property
    def fingerprint(self) -> str:
        """A digest of the revision and the last put. Increments store it, so it must stay the same."""
        last_puts = sorted(self.puts, key=lambda put: (put.age, put.key))[:1]
        fields = [str(self.revision), *(f"{put.key.hex()} {put.value.hex()}" for put in last_puts)]
        return hashlib.sha256(" ".join(fields).encode()).hexdigest()


def read_ending(snapshot: str) -> Ending:
    """Returns the last Raft entry, the revision and the last puts of a snapshot file. Raises OSError."""
    with open_database(snapshot) as (read_at, _size, _in_use):
        content = read_content(read_at)
        revision = content.revision or 0
        puts = [
            StoredPut(fields.get("key", b""), fields.get("value", b""), revision - fields.get("mod_revision", 0))
            for fields in newest_puts(read_at, _SAMPLED_PUTS)
        ]
    return Ending(content.consistent_index or 0, content.term or 0, revision, puts, content.origin)


def read_put(snapshot: str, revision: int) -> StoredPut | None:
    """Returns the put with which a revision of a snapshot begins, or None if it has none. Raises OSError."""
    with open_database(snapshot) as (read_at, _size, _in_use):
        fields = first_put_up_to(read_at, revision) or {}
    if fields.get("mod_revision") != revision:
        return None
    return StoredPut(fields.get("key", b""), fields.get("value", b""), age=0)


def log_difference(ending: Ending, paths: Paths) -> str:
    """Returns how a member's WAL contradicts the end of a snapshot, or an empty string if it does not.

    Reads only the entries that led to the snapshot, so it needs no database.
    """
    reader = OriginReader(ending.raft_index, ending.puts)
    with contextlib.suppress(EntryReached, Unreadable):
        read_entries(*paths, 0, reader)
    return reader.difference(ending.term)


def sample_database(paths: Paths, revision: int) -> HistorySample:
    """Returns a sample of a member's writes up to `revision`; empty if its database is damaged or keeps changing.

    etcd may be running.
    """
    for _attempt in range(_ATTEMPTS):
        try:
            with open_database(database_path(paths.data_dir)) as (read_at, _size, _in_use):
                return sample_history(_single_transaction_reader(read_at), revision)
        except _DatabaseChanged:
            continue
        except (OSError, InvalidDatabase, ValueError):
            break
    return HistorySample()


def sample_difference(snapshot: str, sample: HistorySample) -> str:
    """Returns how a sample of a member's writes contradicts a snapshot, or an empty string if it does not.

    The sample may come from another machine. Raises OSError.
    """
    with open_database(snapshot) as (read_at, _size, _in_use), contextlib.suppress(ValueError):
        if lacks_sample(read_at, sample):
            return "its database has other writes at the same revisions"
    return ""


def snapshots_differ(first: str, second: str) -> bool:
    """Returns whether a sample shows other writes at the same revisions of two snapshots. Raises OSError."""
    older, newer = sorted((first, second), key=lambda snapshot: read_ending(snapshot).revision)
    with open_database(older) as (read_older, *_older_sizes), open_database(newer) as (read_newer, *_newer_sizes):
        return histories_differ(read_older, read_newer)


def database_difference(snapshot: str, paths: Paths) -> str:
    """Returns how a member's database contradicts a snapshot, or an empty string if it does not. Raises OSError."""
    return sample_difference(snapshot, sample_database(paths, read_ending(snapshot).revision))


def _single_transaction_reader(read_at: ReadAt) -> ReadAt:
    """Wraps a read function so that it raises _DatabaseChanged once etcd has committed another transaction."""
    transaction = newest_meta(read_at).transaction

    def read(position: int, size: int) -> bytes:
        content = read_at(position, size)
        if newest_meta(read_at).transaction != transaction:
            raise _DatabaseChanged
        return content

    return read
