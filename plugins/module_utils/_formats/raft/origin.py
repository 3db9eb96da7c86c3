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
    """A record of the snapshot. `age` is the number of later revisions."""

    key: bytes
    value: bytes
    age: int


class Reached(Exception):
    """The reader has all entries up to the snapshot."""


class OriginReader(LogReader):
    """Searches the entries up to `index` for the puts. Raises Reached once that entry is committed."""

    def __init__(self, index: int, puts: t.Iterable[StoredPut]) -> None:
        super().__init__()
        self._index, self._term, self._puts = index, 0, 0
        self._missing = {one: _encodings(one) for one in puts}

    def difference(self, term: int) -> str:
        """Empty without evidence of another history. `term` is that of the snapshot's last entry."""
        if term > RESTORE_TERM and self._term not in (0, term):
            return f"its entry {self._index} has term {self._term}, and that of the backup has term {term}"
        is_whole = not self._skipped and not any(index and one == RESTORE_TERM for one, index in self._snapshots)
        if self._term and any(is_whole or self._puts > one.age + _FAILED_PUTS for one in self._missing):
            return f"its entries up to {self._index} lack writes that the backup has"
        return ""

    def _append(self, index: int, data: bytes) -> None:
        skipped = self._skipped
        super()._append(index, data)
        if self._skipped != skipped:
            self._puts = 0
        if index > self._index:
            return
        self._term = decode("Entry", data).get("Term", 0) if index == self._index else 0
        self._puts += bool(_PLAIN_PUT.match(data))
        for put, (key, forms) in list(self._missing.items()):
            if key in data and any(one in data for one in forms):
                del self._missing[put]

    def _read_record(self, kind: int, data: bytes) -> None:
        super()._read_record(kind, data)
        is_past = kind == STATE and self._last_entry >= self._index
        if is_past and decode("HardState", data).get("commit", 0) >= self._index:
            raise Reached


def has_put(request: bytes, put: StoredPut) -> bool:
    """Returns whether an encoded request may have stored this record."""
    return any(form in request for form in _encodings(put)[1])


def _encodings(put: StoredPut) -> tuple[bytes, list[bytes]]:
    """The encoded key, and the ways in which a request for this record can begin."""
    key = encode("KeyRequest", {"key": put.key})
    whole = encode("PutRequest", {"key": put.key, "value": put.value}) if put.value else key
    return key, [whole, *(key + tag for tag in _AFTER_KEY)]
