# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Compares a snapshot with the WAL entries that should have produced it.

A cluster that is created again at the same addresses has the same IDs, and its indexes and terms start again.
"""

from __future__ import annotations

import re
import typing as t

from ..wire_format import decode, encode
from .continuation import RESTORE_TERM
from .raft_log import STATE, LogReader

# An entry whose request is a put outside a transaction.
_PLAIN_PUT = re.compile(rb"(?:\x08\x00)?\x10V\x18V\x22V(?:\x08V)?\x22".replace(b"V", rb"[\x80-\xff]{0,9}[\x00-\x7f]"))
# The fields that follow the key in a put without a value: lease, prev_kv and ignore_value.
_AFTER_KEY = (b"\x18", b"\x20", b"\x28")
# The number of puts that may have failed or been overwritten.
_FAILED_PUTS = 64


class StoredPut(t.NamedTuple):
    """A put that is stored in a snapshot. `age` is the number of later revisions in that snapshot."""

    key: bytes
    value: bytes
    age: int


class EntryReached(Exception):
    """The signal that stops reading a WAL, because the reader has reached the entry that it needs."""


class OriginReader(LogReader):
    """A WAL reader that searches the entries up to `index` for a snapshot's puts.

    It raises EntryReached once that entry is committed.
    """

    def __init__(self, index: int, puts: t.Iterable[StoredPut]) -> None:
        super().__init__()
        self._index = index
        self._term = 0
        self._puts_since_gap = 0
        self._missing_puts = {put: _encodings(put) for put in puts}

    def difference(self, term: int) -> str:
        """Returns how the entries that were read contradict the snapshot, or an empty string if they do not.

        `term` is that of the snapshot's last entry.
        """
        if term > RESTORE_TERM and self._term not in (0, term):
            return f"its entry {self._index} has term {self._term}, and that of the backup has term {term}"
        was_restored = any(index and snapshot_term == RESTORE_TERM for snapshot_term, index in self._snapshots)
        has_whole_history = not self._skipped and not was_restored
        # A missing put counts only if the WAL reaches back far enough to have it.
        if self._term and any(
            has_whole_history or self._puts_since_gap > put.age + _FAILED_PUTS for put in self._missing_puts
        ):
            return f"its entries up to {self._index} lack writes that the backup has"
        return ""

    def _append(self, index: int, data: bytes) -> None:
        """Adds an entry to the log, counts it if it is a put, and crosses off the snapshot's puts that it contains."""
        skipped_before = self._skipped
        super()._append(index, data)
        if self._skipped != skipped_before:
            self._puts_since_gap = 0
        if index > self._index:
            return
        if index == self._index:
            self._term = decode("Entry", data).get("Term", 0)
        else:
            self._term = 0
        self._puts_since_gap += bool(_PLAIN_PUT.match(data))
        for put, (key, forms) in list(self._missing_puts.items()):
            if key in data and any(form in data for form in forms):
                del self._missing_puts[put]

    def _read_record(self, kind: int, data: bytes) -> None:
        """Processes a record. Raises EntryReached if it commits the snapshot's last entry."""
        super()._read_record(kind, data)
        is_past = kind == STATE and self._last_entry >= self._index
        if is_past and decode("HardState", data).get("commit", 0) >= self._index:
            raise EntryReached


def has_put(request: bytes, put: StoredPut) -> bool:
    """Returns whether an encoded Raft request may be the one that has stored this put."""
    _key, forms = _encodings(put)
    return any(form in request for form in forms)


def _encodings(put: StoredPut) -> tuple[bytes, list[bytes]]:
    """Returns a put's key as a protobuf field, and the bytes with which a request for this put can begin."""
    key = encode("KeyRequest", {"key": put.key})
    whole = encode("PutRequest", {"key": put.key, "value": put.value}) if put.value else key
    return key, [whole, *(key + tag for tag in _AFTER_KEY)]
