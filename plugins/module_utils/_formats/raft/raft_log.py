# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# Note that this module util is **PRIVATE** to the collection. It can have breaking changes at any time.
# Do not use this from other collections or standalone plugins/modules!
"""What the write-ahead log of a member holds: raft's state, snapshots, changes of members, and requests of the form
that etcd had before 3.6.

Reads what etcd reads at its start (etcd 3.7.3 server/storage/wal/wal.go ReadAll and ValidSnapshotEntries, decoder.go;
the same from 3.4 to 3.7), and verifies the checksum of every record.
"""

from __future__ import annotations

import re
import typing as t
from dataclasses import dataclass, field

from ..wire_format import Fields, Malformed, decode, read_varint
from .crc32c import all_match, crc32c
from .stored_members import MemberChange, NoMember, attributes_set, attributes_set_in_v2, configuration_change
from .write_ahead_log import Torn, end_of_frame, frames

_METADATA, ENTRY, STATE, _CHECKSUM, _SNAPSHOT = 1, 2, 3, 4, 5
_NORMAL_ENTRY, _CONFIGURATION_ENTRY = 0, 1
_SECTOR_BYTES = 512
_BATCH_BYTES = 1 << 20
_CHECKSUM_MASK = 0xFFFFFFFF

_VARINT = rb"[\x80-\xff]{0,9}[\x00-\x7f]"
# The groups: type, checksum, and length of the data that follow.
_RECORD_HEAD = re.compile(rb"\x08([\x01-\x05])\x10(V)\x1a(V)".replace(b"V", _VARINT))
# There may be a million entries. The groups: index, and the field after the id of what the entry holds, where it is one
# of a change of members (0x10), of a request of the old form (0x12), or the header before a request of etcd's own
# bookkeeping (0xa2).
_ENTRY_HEAD = re.compile(rb"(?:\x08\x00)?\x10V\x18(V)(?:\x22V(?:\x08V)?([\x10\x12\xa2])?)?".replace(b"V", _VARINT))
# A record of raft's state, its padding, and the start of the next frame. The group is the commit index.
_STATE_BEFORE_FRAME = re.compile(
    rb"\x08\x03\x10V\x1aV\x08V(?:\x10V)?\x18(V)\x00{0,7}.{4}\x00{3}[\x00\x81-\x87]\x08".replace(b"V", _VARINT),
    re.DOTALL,
)
_LONGEST_MATCH = 128


class Damaged(ValueError):
    """A segment cannot be read."""


class _HalfWritten(Damaged):
    """A record is not whole: some of its sectors are still zero (decoder.go isTornEntry)."""


@dataclass(frozen=True)
class V2Request:
    """A request of etcd's version 2, or of its own bookkeeping until 3.5, and the index of the entry that holds it."""

    index: int
    method: str
    path: str


@dataclass(frozen=True)
class RaftLog:
    """What a log holds. `snapshots` are term and index of those that are committed, in the order of the log;
    `v2_requests` and `changes` are in the order of their indexes, and none of them was overwritten by a later term.
    `term`, `vote` and `commit` are those of raft's state. `last_index` and `last_term` are those of the last entry, or
    of the newest snapshot where no entry is after it. `torn` says of the last record that it is half written, which is
    what a host leaves that stops meanwhile, and what etcd cuts off at its start. `end` is where the last whole record
    ends in its segment, and `checksum` that of everything up to there: whoever goes on with the log needs both.
    """

    snapshots: tuple[tuple[int, int], ...]
    v2_requests: tuple[V2Request, ...]
    last_index: int
    last_term: int = 0
    term: int = 0
    vote: int = 0
    commit: int = 0
    changes: tuple[MemberChange, ...] = ()
    torn: str = ""
    end: int = field(default=0, compare=False)
    checksum: int = field(default=0, compare=False)


def read_log(segments: t.Iterable[tuple[str, t.Iterable[bytes]]]) -> RaftLog:
    """What successive segments hold, each with its name and read piece by piece. The last one may end in the middle of
    a record, as etcd writes it, or did when its host stopped. Raises Damaged.
    """
    reading = _Reading()
    name = problem = ""
    try:
        for following, pieces in segments:
            if problem:
                raise Damaged(problem)
            name = following
            problem = reading.read(pieces)
        return reading.result(problem)
    except (Damaged, Malformed, NoMember) as error:
        raise Damaged(f"{name} cannot be read: {error}") from error


def synced_beyond(index: int, pieces: t.Iterable[bytes]) -> bool:
    """Whether the unreadable rest of a segment shows that entries after `index` were synced to disk.

    A power cut can leave holes in the last write only. Etcd ends a write with raft's state, and syncs entries before it
    writes again (wal.go Save). So a state that commits later entries, with another record after it, rules that out.
    """
    window = b""
    for piece in pieces:
        window = window[-_LONGEST_MATCH:] + piece
        if any(read_varint(state.group(1), 0)[0] > index for state in _STATE_BEFORE_FRAME.finditer(window)):
            return True
    return False


def _batches(pieces: t.Iterable[bytes]) -> t.Iterator[list[tuple[int, bytes]]]:
    """The frames of a segment, in groups whose checksums are verified together. Raises Torn after the last group."""
    batch: list[tuple[int, bytes]] = []
    try:
        for frame in frames(pieces):
            batch.append(frame)
            if frame[0] - batch[0][0] > _BATCH_BYTES:
                yield batch
                batch = []
    except Torn:
        yield batch
        raise
    yield batch


def _parse(content: bytes) -> tuple[int, int, bytes]:
    """Type, checksum and data of a record. The type is 0 if it is malformed."""
    try:
        head = _RECORD_HEAD.match(content)
        if head and read_varint(head.group(3), 0)[0] == len(content) - head.end():
            return content[1], read_varint(head.group(2), 0)[0] & _CHECKSUM_MASK, content[head.end() :]
        record = decode("Record", content)
    except Malformed:
        return 0, 0, b""
    return record.get("type", 0), record.get("crc", 0) & _CHECKSUM_MASK, record.get("data", b"")


class _Reading:
    """What was read of a log so far. `_checksum` is that of everything up to the last record. `_state` and `_entry` are
    the data of the last records of their kinds.
    """

    def __init__(self) -> None:
        self._snapshots: list[tuple[int, int]] = []
        self._newest_snapshot = 0
        self._requests: list[V2Request] = []
        self._changes: list[MemberChange] = []
        self._state = self._entry = self._metadata = b""
        self._last_entry = 0
        self._checksum = 0
        self._end = 0

    def result(self, torn: str = "") -> RaftLog:
        """Raises Malformed."""
        state = decode("HardState", self._state)
        entry = decode("Entry", self._entry)
        commit = state.get("commit", 0)
        snapshots = tuple((term, index) for term, index in self._snapshots if index <= commit)
        last = (entry.get("Index", 0), entry.get("Term", 0))
        if snapshots and snapshots[-1][1] > last[0]:
            last = (snapshots[-1][1], snapshots[-1][0])
        return RaftLog(
            snapshots=snapshots,
            v2_requests=tuple(self._requests),
            last_index=last[0],
            last_term=last[1],
            term=state.get("term", 0),
            vote=state.get("vote", 0),
            commit=commit,
            changes=tuple(self._changes),
            torn=torn,
            end=self._end,
            checksum=self._checksum,
        )

    def read(self, pieces: t.Iterable[bytes]) -> str:
        """Takes up a segment. Returns what is wrong with it where only its end is missing. Raises Damaged."""
        self._end = 0
        try:
            for batch in _batches(pieces):
                self._take_batch(batch)
        except (Torn, _HalfWritten) as error:
            return str(error)
        return ""

    def _take_batch(self, batch: list[tuple[int, bytes]]) -> None:
        records = [_parse(content) for _position, content in batch]
        previous = [self._checksum, *(record[1] for record in records)]
        is_verified = all_match(
            (data, before, checksum) for (kind, checksum, data), before in zip(records, previous) if kind != _CHECKSUM
        )
        for (position, content), (kind, checksum, data) in zip(batch, records):
            if not _METADATA <= kind <= _SNAPSHOT:
                raise _damage(position, content, "is malformed")
            # The first record of a segment continues the checksum of the one before, which may not have been read.
            if kind == _CHECKSUM:
                if self._checksum not in (0, checksum):
                    raise _damage(position, content, "does not continue the checksum of the previous segment")
            elif not is_verified and crc32c(data, self._checksum) != checksum:
                raise _damage(position, content, "has a checksum mismatch")
            try:
                self._take(kind, data)
            except Malformed as error:
                raise Damaged(f"its record at byte {position} is malformed ({error})") from error
            self._checksum, self._end = checksum, end_of_frame(position, content)

    def _take(self, kind: int, data: bytes) -> None:
        if kind == ENTRY:
            self._take_entry(data)
        elif kind == STATE:
            self._state = data
        elif kind == _SNAPSHOT:
            snapshot = decode("SnapshotRecord", data)
            self._snapshots.append((snapshot.get("term", 0), snapshot.get("index", 0)))
            self._newest_snapshot = max(self._newest_snapshot, snapshot.get("index", 0))
        elif kind == _METADATA:
            # The checksum does not cover the type of a record.
            if self._metadata not in (b"", data):
                raise Damaged("its metadata records differ")
            self._metadata = data

    def _take_entry(self, data: bytes) -> None:
        head = _ENTRY_HEAD.match(data)
        if head and not head.group(2):
            self._append(read_varint(head.group(1), 0)[0], data)
            return
        entry = decode("Entry", data)
        index = entry.get("Index", 0)
        self._append(index, data)
        kind = entry.get("Type", _NORMAL_ENTRY)
        if kind == _NORMAL_ENTRY:
            self._take_request(index, entry.get("Data", b""))
        elif kind == _CONFIGURATION_ENTRY:
            self._changes.extend(configuration_change(index, entry.get("Data", b"")))
        else:
            raise Damaged(f"entry {index} has the unknown type {kind}")

    def _take_request(self, index: int, data: bytes) -> None:
        if not data:
            return
        request = v2_request(data)
        if request is not None:
            method, path = request.get("Method", ""), request.get("Path", "")
            self._requests.append(V2Request(index, method, path))
            self._changes.extend(attributes_set_in_v2(index, method, path, request.get("Val", "")))
        else:
            self._changes.extend(attributes_set(index, data))

    def _append(self, index: int, data: bytes) -> None:
        last = self._last_entry
        # An entry of a later term takes the place of one that was never committed, and of all after it.
        if index <= last:
            _drop_from(index, self._requests)
            _drop_from(index, self._changes)
        elif last and index > last + 1 and index > 1 + self._newest_snapshot:
            raise Damaged(f"entry {index} follows entry {last}, and the entries between them are missing")
        self._last_entry = index
        self._entry = data


def _drop_from(index: int, found: list[t.Any]) -> None:
    """Takes away what is of this entry and of later ones, which are at the end."""
    while found and found[-1].index >= index:
        found.pop()


def v2_request(data: bytes) -> Fields | None:
    """The request of version 2 in an entry; None where it holds one that every release since 3.0 can read.

    Since every field of it is always written, and the fifth is a number, it never passes for the other (etcd 3.5.34
    server/etcdserver/server.go applyEntryNormal). Raises Malformed where it is neither.
    """
    try:
        return decode("InternalRaftRequest", data).get("v2")
    except Malformed:
        return decode("V2Request", data)


def _damage(position: int, content: bytes, problem: str) -> Damaged:
    """What is wrong with the record at a position of its segment."""
    sectors = _sectors(position, content)
    kind = _HalfWritten if any(not any(sector) for sector in sectors) else Damaged
    return kind(f"its record at byte {position} {problem}")


def _sectors(position: int, content: bytes) -> t.Iterator[bytes]:
    at = 0
    while at < len(content):
        end = at + _SECTOR_BYTES - (position + at) % _SECTOR_BYTES
        yield content[at:end]
        at = end
