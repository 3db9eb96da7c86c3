# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Parses a member's WAL: the HardState, snapshots, membership changes, and v2 requests from before 3.6.

Reads the same records as etcd does at startup (etcd 3.7.3 server/storage/wal/wal.go ReadAll and ValidSnapshotEntries,
decoder.go; unchanged from 3.4 to 3.7), and verifies the checksum of every record.
"""

from __future__ import annotations

import contextlib
import re
import typing as t
from dataclasses import dataclass, field

from ..wire_format import Fields, Malformed, decode, read_varint
from .crc32c import all_checksums_match, crc32c
from .stored_members import InvalidMember, MemberChange, attribute_change, configuration_change, v2_attribute_change
from .write_ahead_log import Torn, end_of_frame, read_frames

_METADATA = 1
ENTRY = 2
STATE = 3
_CHECKSUM = 4
SNAPSHOT = 5
_ENTRY_BYTE = bytes([ENTRY])
_SNAPSHOT_BYTE = bytes([SNAPSHOT])
_NORMAL_ENTRY = 0
_CONFIGURATION_ENTRY = 1
_SECTOR_BYTES = 512
_BATCH_BYTES = 1 << 20
_CHECKSUM_MASK = 0xFFFFFFFF

_VARINT = rb"[\x80-\xff]{0,9}[\x00-\x7f]"
# Groups: record type, checksum and data length.
_RECORD_HEADER = re.compile(rb"\x08([\x01-\x05])\x10(V)\x1a(V)".replace(b"V", _VARINT))
# A fast path, because there may be a million entries. Groups: the index, and the payload's tag after its ID if that
# indicates a membership change (0x10), a v2 request (0x12) or the header of an internal request (0xa2).
_ENTRY_HEADER = re.compile(rb"(?:\x08\x00)?\x10V\x18(V)(?:\x22V(?:\x08V)?([\x10\x12\xa2])?)?".replace(b"V", _VARINT))
# A HardState record, its padding, and the start of the next frame. The group is the commit index.
_STATE_BEFORE_FRAME = re.compile(
    rb"\x08\x03\x10V\x1aV\x08V(?:\x10V)?\x18(V)\x00{0,7}.{4}\x00{3}[\x00\x81-\x87]\x08".replace(b"V", _VARINT),
    re.DOTALL,
)
_MAX_MATCH_BYTES = 128


class Damaged(ValueError):
    """A WAL segment cannot be read."""


class _TornRecord(Damaged):
    """A record was partially written: some of its sectors are still zero (decoder.go isTornEntry)."""


@dataclass(frozen=True)
class V2Request:
    """A v2 request and the index of its entry. Up to 3.5, etcd also uses v2 requests internally."""

    index: int
    method: str
    path: str
    is_conditional: bool = False
    is_recursive: bool = False


@dataclass(frozen=True)
class RaftLog:
    """The content of a WAL.

    `snapshots`: the term and index of each committed snapshot, in WAL order.
    `v2_requests`, `changes`: in index order, without entries that a later term overwrote.
    `last_index`, `last_term`: from the last entry, or from the newest snapshot if no entry follows it.
    `term`, `vote`, `commit`: the HardState.
    `torn`: describes a partially written last record, which a host crash leaves and etcd truncates at startup.
    `end`: the segment offset after the last complete record.
    `skipped`: the index of the last entry that the WAL lacks, because it was purged or came in a snapshot.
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
    skipped: int = field(default=0, compare=False)

    @property
    def snapshot_index(self) -> int:
        """The index of the newest committed snapshot, or 0 if there is none."""
        if not self.snapshots:
            return 0
        _term, index = self.snapshots[-1]
        return index


def read_wal(segments: t.Iterable[tuple[str, t.Iterable[bytes]]], reader: LogReader | None = None) -> RaftLog:
    """Parses consecutive WAL segments, each given as its name and its chunks. Raises Damaged.

    The last segment may end in a partial record, if etcd is writing it or the host crashed.
    """
    reader = reader or LogReader()
    name = ""
    problem = ""
    try:
        for next_name, chunks in segments:
            if problem:
                raise Damaged(problem)
            name = next_name
            problem = reader.read(chunks)
        return reader.result(problem)
    except (Damaged, Malformed, InvalidMember) as error:
        raise Damaged(f"{name} cannot be read: {error}") from error


def synced_beyond(index: int, chunks: t.Iterable[bytes]) -> bool:
    """Returns whether the unreadable rest of a segment shows that entries after `index` were synced to disk.

    A power failure can leave holes in the last write only. etcd ends a write with the HardState, and syncs entries
    before it writes again (wal.go Save). A HardState that commits later entries and is followed by another record
    therefore rules out a torn write.
    """
    window = b""
    for chunk in chunks:
        window = window[-_MAX_MATCH_BYTES:] + chunk
        if any(read_varint(state.group(1), 0)[0] > index for state in _STATE_BEFORE_FRAME.finditer(window)):
            return True
    return False


def entry_span(chunks: t.Iterable[bytes]) -> tuple[list[tuple[int, int]], int]:
    """Returns the snapshots in a WAL segment, and the index of its last entry.

    Each snapshot is a pair of its own index and that of the entry before its record. 0 means that there is no such
    entry. This is fast, because it parses no other record. Raises Malformed.
    """
    snapshots = []
    last_entry = b""

    def last_index() -> int:
        _kind, _checksum, data = _parse_record(last_entry)
        return int(decode("Entry", data).get("Index", 0))

    with contextlib.suppress(Torn):
        for _position, content in read_frames(chunks):
            record_type = content[1:2]
            if record_type == _ENTRY_BYTE:
                last_entry = content
            elif record_type == _SNAPSHOT_BYTE:
                _kind, _checksum, data = _parse_record(content)
                snapshots.append((decode("SnapshotRecord", data).get("index", 0), last_index()))
    return snapshots, last_index()


def _batches(chunks: t.Iterable[bytes], offset: int) -> t.Iterator[list[tuple[int, bytes]]]:
    """Yields a segment's (offset, record) pairs, in groups whose checksums are verified together.

    If the segment ends in a partial frame, raises Torn after the last group.
    """
    batch: list[tuple[int, bytes]] = []
    try:
        for frame in read_frames(chunks, offset):
            batch.append(frame)
            if frame[0] - batch[0][0] > _BATCH_BYTES:
                yield batch
                batch = []
    except Torn:
        yield batch
        raise
    yield batch


def _parse_record(content: bytes) -> tuple[int, int, bytes]:
    """Returns the type, checksum and data of a WAL record. The type is 0 if the record is malformed."""
    try:
        # A fast path for the usual layout: the type, the checksum, and data that fills the rest.
        header = _RECORD_HEADER.match(content)
        if header and read_varint(header.group(3), 0)[0] == len(content) - header.end():
            return content[1], read_varint(header.group(2), 0)[0] & _CHECKSUM_MASK, content[header.end() :]
        record = decode("Record", content)
    except Malformed:
        return 0, 0, b""
    return record.get("type", 0), record.get("crc", 0) & _CHECKSUM_MASK, record.get("data", b"")


class LogReader:
    """A WAL parser that accumulates the Raft state across segments.

    `_checksum` is the running checksum. `_state` and `_entry` hold the data of the last record of each type.
    """

    def __init__(self) -> None:
        self._snapshots: list[tuple[int, int]] = []
        self._newest_snapshot = 0
        self._requests: list[V2Request] = []
        self._changes: list[MemberChange] = []
        self._state = b""
        self._entry = b""
        self._metadata = b""
        self._last_entry = 0
        self._skipped = 0
        self._checksum = 0
        self._end = 0

    def result(self, torn: str = "") -> RaftLog:
        """Returns the log that was read so far. `torn` describes a partial last record. Raises Malformed."""
        state = decode("HardState", self._state)
        entry = decode("Entry", self._entry)
        commit = state.get("commit", 0)
        snapshots = tuple((term, index) for term, index in self._snapshots if index <= commit)
        last_index = entry.get("Index", 0)
        last_term = entry.get("Term", 0)
        if snapshots and snapshots[-1][1] > last_index:
            last_term, last_index = snapshots[-1]
        # If the log ends with a snapshot instead of an entry, the WAL lacks the last entries of that snapshot.
        skipped = self._skipped if last_index == self._last_entry else last_index
        return RaftLog(
            snapshots=snapshots,
            v2_requests=tuple(self._requests),
            last_index=last_index,
            last_term=last_term,
            term=state.get("term", 0),
            vote=state.get("vote", 0),
            commit=commit,
            changes=tuple(self._changes),
            torn=torn,
            end=self._end,
            skipped=skipped,
        )

    def read(self, chunks: t.Iterable[bytes], offset: int = 0) -> str:
        """Parses a segment. Returns the error message if its end is torn, else an empty string. Raises Damaged."""
        self._end = offset
        try:
            for batch in _batches(chunks, offset):
                self._read_batch(batch)
        except (Torn, _TornRecord) as error:
            return str(error)
        return ""

    def _read_batch(self, batch: list[tuple[int, bytes]]) -> None:
        """Verifies the checksums of consecutive (offset, record) pairs, and processes each record. Raises Damaged."""
        records = [_parse_record(content) for _position, content in batch]
        previous = [self._checksum, *(checksum for _kind, checksum, _data in records)]
        # Only if this fast check fails are the records verified one by one.
        is_verified = all_checksums_match(
            (data, before, checksum) for (kind, checksum, data), before in zip(records, previous) if kind != _CHECKSUM
        )
        for (position, content), (kind, checksum, data) in zip(batch, records):
            if not _METADATA <= kind <= SNAPSHOT:
                raise _record_error(position, content, "is malformed")
            # The first record of a segment continues the checksum of the one before, which may not have been read.
            if kind == _CHECKSUM:
                if self._checksum not in (0, checksum):
                    raise _record_error(position, content, "does not continue the checksum of the previous segment")
            elif not is_verified and crc32c(data, self._checksum) != checksum:
                raise _record_error(position, content, "has a checksum mismatch")
            try:
                self._read_record(kind, data)
            except Malformed as error:
                raise Damaged(f"its record at byte {position} is malformed ({error})") from error
            self._checksum = checksum
            self._end = end_of_frame(position, content)

    def _read_record(self, kind: int, data: bytes) -> None:
        """Updates the reader's state with a verified record of any type."""
        if kind == ENTRY:
            self._read_entry(data)
        elif kind == STATE:
            self._state = data
        elif kind == SNAPSHOT:
            snapshot = decode("SnapshotRecord", data)
            self._snapshots.append((snapshot.get("term", 0), snapshot.get("index", 0)))
            self._newest_snapshot = max(self._newest_snapshot, snapshot.get("index", 0))
        elif kind == _METADATA:
            # The checksum does not cover the type of a record.
            if self._metadata not in (b"", data):
                raise Damaged("its metadata records differ")
            self._metadata = data

    def _read_entry(self, data: bytes) -> None:
        """Adds an encoded Raft entry to the log, and notes any membership change or v2 request in it."""
        header = _ENTRY_HEADER.match(data)
        if header and not header.group(2):
            # The header rules out both, so only the index is decoded.
            self._append(read_varint(header.group(1), 0)[0], data)
            return
        entry = decode("Entry", data)
        index = entry.get("Index", 0)
        self._append(index, data)
        kind = entry.get("Type", _NORMAL_ENTRY)
        if kind == _NORMAL_ENTRY:
            self._read_request(index, entry.get("Data", b""))
        elif kind == _CONFIGURATION_ENTRY:
            self._changes.extend(configuration_change(index, entry.get("Data", b"")))
        else:
            raise Damaged(f"entry {index} has the unknown type {kind}")

    def _read_request(self, index: int, data: bytes) -> None:
        """Notes the v2 request or the published member attributes in a normal entry's data, if any."""
        if not data:
            return
        request = v2_request(data)
        if request is not None:
            method = request.get("Method", "")
            path = request.get("Path", "")
            is_conditional = bool(request.get("PrevValue") or request.get("PrevIndex"))
            self._requests.append(V2Request(index, method, path, is_conditional, bool(request.get("Recursive"))))
            self._changes.extend(v2_attribute_change(index, method, path, request.get("Val", "")))
        else:
            self._changes.extend(attribute_change(index, data))

    def _append(self, index: int, data: bytes) -> None:
        """Makes this entry the last of the log. Raises Damaged for a gap between entries that no snapshot covers."""
        last = self._last_entry
        # An entry from a later term overwrites the uncommitted entry at its index and all that follow.
        if index <= last:
            _drop_from(index, self._requests)
            _drop_from(index, self._changes)
        elif last and index > last + 1 and index > 1 + self._newest_snapshot:
            raise Damaged(f"entry {index} follows entry {last}, and the entries between them are missing")
        elif index > last + 1:
            self._skipped = index - 1
        self._last_entry = index
        self._entry = data


def _drop_from(index: int, logged: list[t.Any]) -> None:
    """Removes the items at or after a raft index from a sorted list."""
    while logged and logged[-1].index >= index:
        logged.pop()


def v2_request(data: bytes) -> Fields | None:
    """Returns the v2 request in an entry, or None for a v3 request (3.0 and newer). Raises Malformed if it is neither.

    A v2 request never decodes as v3, because all of its fields are always written and field 5 is a varint (etcd 3.5.34
    server/etcdserver/server.go applyEntryNormal).
    """
    try:
        return decode("InternalRaftRequest", data).get("v2")
    except Malformed:
        return decode("V2Request", data)


def _record_error(position: int, content: bytes, problem: str) -> Damaged:
    """Returns the exception for an invalid record at a segment offset, telling a torn write from corruption."""
    message = f"its record at byte {position} {problem}"
    has_zeroed_sector = any(not any(sector) for sector in _sectors(position, content))
    if has_zeroed_sector:
        return _TornRecord(message)
    return Damaged(message)


def _sectors(position: int, content: bytes) -> t.Iterator[bytes]:
    """Splits content that starts at the file offset `position` at the boundaries of disk sectors."""
    start = 0
    while start < len(content):
        end = start + _SECTOR_BYTES - (position + start) % _SECTOR_BYTES
        yield content[start:end]
        start = end
