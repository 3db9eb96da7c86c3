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
from ..._formats.bbolt.key_history import HistorySample, lacks_sample, newest_puts, sample_history
from ..._formats.raft.origin import OriginReader, Reached, StoredPut
from ..data.database_file import database_path, open_database
from ..data.raft_files import Unreadable, read_entries
from .member_logs import Paths

_SAMPLED_PUTS = 8
_ATTEMPTS = 20


class _Changed(Exception):
    """etcd has committed a transaction, and may reuse the pages of the previous one."""


class Ending(t.NamedTuple):
    """The last entry of a snapshot, and its last puts."""

    raft_index: int
    term: int
    revision: int
    puts: list[StoredPut]

    @property
    def fingerprint(self) -> str:
        """A digest of the revision and the last put. Increments store it, so it must stay the same."""
        last_puts = sorted(self.puts, key=lambda put: (put.age, put.key))[:1]
        fields = [str(self.revision), *(f"{put.key.hex()} {put.value.hex()}" for put in last_puts)]
        return hashlib.sha256(" ".join(fields).encode()).hexdigest()


def read_ending(snapshot: str) -> Ending:
    """Raises OSError."""
    with open_database(snapshot) as (read_at, _size, _in_use):
        content = read_content(read_at)
        revision = content.revision or 0
        puts = [
            StoredPut(fields.get("key", b""), fields.get("value", b""), revision - fields.get("mod_revision", 0))
            for fields in newest_puts(read_at, _SAMPLED_PUTS)
        ]
    return Ending(content.consistent_index or 0, content.term or 0, revision, puts)


def log_difference(ending: Ending, paths: Paths) -> str:
    """Compares a snapshot with the entries that led to it, which needs no database."""
    reader = OriginReader(ending.raft_index, ending.puts)
    with contextlib.suppress(Reached, Unreadable):
        read_entries(*paths, 0, reader)
    return reader.difference(ending.term)


def sample_database(paths: Paths, revision: int) -> HistorySample:
    """Samples the member's writes up to this revision. A damaged database has none. etcd may be running."""
    for _attempt in range(_ATTEMPTS):
        try:
            with open_database(database_path(paths.data_dir)) as (read_at, _size, _in_use):
                return sample_history(_unchanged(read_at), revision)
        except _Changed:
            continue
        except (OSError, InvalidDatabase, ValueError):
            break
    return HistorySample()


def sample_difference(snapshot: str, sample: HistorySample) -> str:
    """Compares a snapshot with a sample, which may come from another machine. Raises OSError."""
    with open_database(snapshot) as (read_at, _size, _in_use), contextlib.suppress(ValueError):
        if lacks_sample(read_at, sample):
            return "its database has other writes at the same revisions"
    return ""


def database_difference(snapshot: str, paths: Paths) -> str:
    """Compares a snapshot with the member's database. Raises OSError."""
    return sample_difference(snapshot, sample_database(paths, read_ending(snapshot).revision))


def _unchanged(read_at: ReadAt) -> ReadAt:
    transaction = newest_meta(read_at).transaction

    def read(position: int, size: int) -> bytes:
        content = read_at(position, size)
        if newest_meta(read_at).transaction != transaction:
            raise _Changed
        return content

    return read
