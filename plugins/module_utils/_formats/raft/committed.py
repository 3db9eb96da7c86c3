# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reads the committed entries of a WAL, from an index or from the record at which an earlier reader has stopped."""

from __future__ import annotations

import hashlib
import math
import typing as t
from collections import deque

from ..wire_format import Fields, decode
from .continuation import Continuation, MissingEntries, Visit, data_request

# These requests are logged, but store nothing.
_READS = frozenset(("range", "authenticate", "auth_status", "user_get", "user_list", "role_get", "role_list"))


class RewrittenLog(MissingEntries):
    """The WAL has other records than an earlier reader found, as after a return to a snapshot of its disk."""


class Position(t.NamedTuple):
    """The start of a WAL record. `checksum` covers all earlier records, so it also identifies the WAL."""

    segment: str
    offset: int
    checksum: int


def is_write(entry: Fields) -> bool:
    """Returns whether the entry may change keys, leases, alarms or authentication. An unknown request may."""
    request = data_request(entry)
    if request is None or not _READS.isdisjoint(request):
        return False
    if "alarm" in request:
        return bool(decode("AlarmRequest", request["alarm"]).get("action", "GET") != "GET")
    return True


def is_key_write(entry: Fields) -> bool:
    """Returns whether the entry can change nothing but keys."""
    return not {"put", "delete_range", "txn"}.isdisjoint(data_request(entry) or ())


def has_password(entry: Fields) -> bool:
    """Returns whether the entry has a new password in clear text, as in etcd 3.4. Later versions log a hash."""
    request = data_request(entry) or {}
    return any(request.get(name, {}).get("password") for name in ("user_add", "user_change_password"))


def entry_digest(entry: Fields) -> str:
    """Returns a digest of a Raft entry that is the same on all members.

    A request has a unique ID, so no other history has the same digest.
    """
    place = f"{entry.get('Term', 0)} {entry['Index']} ".encode()
    return hashlib.sha256(place + entry.get("Data", b"")).hexdigest()


class CommittedReader(Continuation):
    """A WAL reader that calls `visit` for each committed entry after `start`.

    It holds an entry back until it is committed, because a later term may overwrite it. `released` is the index of the
    last visited entry. All later entries follow the record at `position`. No entry after `limit` is visited, and none
    after one for which `visit` raises an exception. `start_digest` is the digest of the entry `start`, if known.
    """

    def __init__(self, start: int, visit: Visit, limit: float = math.inf, start_digest: str = "") -> None:
        super().__init__(start, 0, self._hold)
        self.released = start
        self.position: Position | None = None
        self._visit_committed = visit
        self._limit = limit
        self._start_digest = start_digest
        self._held: deque[tuple[Fields, Position]] = deque()
        self._segment = ""

    def read_segment(self, name: str, chunks: t.Iterable[bytes], resume_at: Position | None = None) -> str:
        """Parses a segment, and keeps track of the position. Returns why its end is torn, or an empty string.

        With `resume_at`, the chunks start at that record.
        """
        self._segment = name
        if resume_at is None:
            return self.read(chunks)
        self._checksum = resume_at.checksum
        return self.read(chunks, resume_at.offset)

    def release(self, committed: int) -> None:
        """Visits the held-back entries up to the index `committed`, which must be committed in this log."""
        while self._held and self._held[0][0]["Index"] <= min(committed, self._limit):
            entry, position = self._held[0]
            self._visit_committed(entry)
            self._held.popleft()
            self.released = entry["Index"]
            self.position = position

    def release_confirmed(self, term: int, applied: int) -> None:
        """Visits the entries that the WAL records as committed, or that any member has applied in `term`."""
        if self._commit <= self._last:
            self.release(self._commit)
        # With another term, this log may still have the entries of a deposed leader.
        last = min(applied, self._last)
        if self.term_at(last) == term:
            self.release(last)

    def _read_record(self, kind: int, data: bytes) -> None:
        """Processes a record. The first record that is read becomes the initial `position`."""
        if self.position is None:
            self.position = self._current_position()
        super()._read_record(kind, data)

    def _append(self, index: int, data: bytes) -> None:
        """Adds an entry to the log, and drops the held-back entries that it overwrites. Raises RewrittenLog."""
        # The checksum of a position does not cover the entry there, which a revert of the disk may have replaced.
        if index == self.start and self._start_digest not in ("", entry_digest(decode("Entry", data))):
            raise RewrittenLog(f"the WAL has another entry {index} than the archive")
        while self._held and self._held[-1][0]["Index"] >= index:
            self._held.pop()
        if index <= self.start:
            self.position = self._current_position()
        super()._append(index, data)

    def _hold(self, entry: Fields) -> None:
        """Holds a new entry back, and visits the entries that the WAL has recorded as committed so far."""
        if entry["Index"] > self.released:
            self._held.append((entry, self._current_position()))
        self.release(self._commit)

    def _current_position(self) -> Position:
        """Returns the position of the WAL record that is being processed."""
        return Position(self._segment, self._end, self._checksum)
