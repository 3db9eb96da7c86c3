# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reads a member's raft snapshots and WAL, whether or not etcd is running. Changes nothing.

A 64 MB WAL with small entries takes a few seconds.
"""

from __future__ import annotations

import os
import re
import typing as t
from dataclasses import dataclass

from ..._core.state.hosts import RaftFiles
from ..._formats.bounded import MAX_DATA_BYTES, open_file, read_bytes
from ..._formats.raft.committed import CommittedReader, Position, RewrittenLog
from ..._formats.raft.continuation import MissingEntries
from ..._formats.raft.raft_log import Damaged, LogReader, RaftLog, entry_span, read_wal, synced_beyond
from ..._formats.raft.snapshot_file import SnapshotFile, parse_snapshot_name, read_snapshot
from ..._formats.raft.stored_members import ATTRIBUTES
from ..._formats.raft.v2_store import InvalidV2Store, client_keys, custom_keys, is_custom, key_of, only_reads
from ..._formats.wire_format import Malformed
from .data_dir import wal_directory

_SEGMENT_NAME = re.compile(r"([0-9a-f]{16})-([0-9a-f]{16})\.wal")
_CHUNK_BYTES = 1 << 20
# A running etcd may delete old files or partially write a page during the read.
_ATTEMPTS = 3
_MAX_REPORTED_KEYS = 5

T = t.TypeVar("T")


@dataclass(frozen=True)
class _Segment:
    """A WAL file. Its name encodes the sequence number and the index of its first entry."""

    path: str
    sequence: int
    first_index: int

    @property
    def name(self) -> str:
        return os.path.basename(self.path)

    def chunks(self, start: int = 0) -> t.Iterator[bytes]:
        """Yields the file's content from the offset `start`.

        Raises Damaged instead of OSError, so that a failed read differs from a failed write of the caller.
        """
        try:
            with open_file(self.path) as file:
                file.seek(start)
                yield from iter(lambda: file.read(_CHUNK_BYTES), b"")
        except OSError as error:
            raise Damaged(error.strerror) from error


class Raft(t.NamedTuple):
    """A raft log and the newest readable snapshot that it references, if any.

    `is_unpurged` means that the WAL still starts at the first entry.
    """

    log: RaftLog
    snapshot: SnapshotFile | None
    is_unpurged: bool

    @property
    def v2_keys(self) -> tuple[str, ...] | None:
        """The first few keys that clients have stored through the v2 API. None if they are unknown."""
        snapshot = self.snapshot or SnapshotFile(0, 0, b"")
        later_requests = (request for request in self.log.v2_requests if request.index > snapshot.index)
        try:
            keys = client_keys(snapshot.v2_store, later_requests)
        except InvalidV2Store:
            return None
        if keys or self.snapshot or self.is_unpurged:
            return tuple(keys[:_MAX_REPORTED_KEYS])
        return None


class Unreadable(Exception):
    """The WAL or the snapshots cannot be read."""


def read_raft(data_dir: str, wal_dir: str = "") -> Raft:
    """Reads every WAL segment, as etcd does at startup (wal.go ValidSnapshotEntries). Raises Unreadable."""
    return _read_with_retries(data_dir, wal_dir, _read_all)


def read_recent_raft(data_dir: str, wal_dir: str = "") -> Raft:
    """Reads a member's newest raft snapshot, and only the WAL segments after it. Raises Unreadable."""
    return _read_with_retries(data_dir, wal_dir, _read_recent)


def examine_raft_files(data_dir: str, wal_dir: str = "") -> RaftFiles:
    """Summarizes the snapshots and the WAL. `wal_dir` is the separate WAL directory, if any."""
    try:
        return _read_with_retries(data_dir, wal_dir, _summarize)
    except Unreadable as error:
        return RaftFiles(reason=str(error))


def read_v2_keys(data_dir: str, wal_dir: str = "") -> tuple[str, ...] | None:
    """Returns the first few keys of v2 clients in a member's data, or None if they are unknown.

    Reads only the WAL segments after the newest snapshot.
    """
    try:
        return read_recent_raft(data_dir, wal_dir).v2_keys
    except Unreadable:
        return None


def read_entries(data_dir: str, wal_dir: str, start: int, reader: LogReader) -> int:
    """Gives the reader the segments with the entries after `start`, up to any damage. Raises Unreadable.

    Returns the index of the last entry.
    """
    directory = wal_directory(data_dir, wal_dir)
    try:
        segments = _segments_from(_list_segments(directory), start + 1)
    except OSError as error:
        raise Unreadable(f"{directory} cannot be read: {error.strerror}") from error
    try:
        log = _read_to_end(segments, reader)
    except Damaged as error:
        raise Unreadable(str(error)) from error
    if not log.end:
        raise Unreadable(f"the end of the WAL in {directory} is missing")
    return log.last_index or max(0, segments[-1].first_index - 1)


def read_wal_from(wal_dir: str, position: Position | None, reader: CommittedReader) -> None:
    """Gives the reader the records from `position`, or else the segments with the entries after its start.

    Raises MissingEntries if the WAL no longer has them, and Damaged and OSError.
    """
    segments = _list_segments(wal_dir)
    torn = ""
    if position is None:
        segments = _segments_from(segments, reader.start)
    else:
        segments = [segment for segment in segments if segment.name >= position.segment]
        if not segments:
            raise RewrittenLog(f"the WAL no longer has the segment {position.segment}")
        if segments[0].name != position.segment:
            raise MissingEntries(f"the WAL segment {position.segment} was purged")
        torn = _resume(segments.pop(0), position, reader)
    for segment in segments:
        if torn:
            raise Damaged(torn)
        torn = reader.read_segment(segment.name, segment.chunks())


def _resume(segment: _Segment, position: Position, reader: CommittedReader) -> str:
    """Gives the reader a segment's records from `position`. Returns why its end is torn, or an empty string.

    Raises RewrittenLog if the expected record is no longer at that position.
    """
    torn = ""
    try:
        torn = reader.read_segment(segment.name, segment.chunks(position.offset), position)
    except Damaged as error:
        if reader.position or isinstance(error.__cause__, OSError):
            raise
    if reader.position is None:
        raise RewrittenLog("the WAL no longer has the record that was read last")
    return torn


def read_span(data_dir: str, wal_dir: str) -> tuple[int, int] | None:
    """Returns (start, last) such that the WAL has every entry after `start` up to `last`; None if it is unreadable.

    Verifies no checksum.
    """
    try:
        segments = _list_segments(wal_directory(data_dir, wal_dir))
        spans = [entry_span(segment.chunks()) for segment in segments]
    except (OSError, Damaged, Malformed):
        return None
    if not segments:
        return None
    start = max(0, segments[0].first_index - 1)
    last = start
    for segment, (snapshots, last_in_segment) in zip(segments, spans):
        for snapshot_index, preceding_entry in snapshots:
            if snapshot_index > (preceding_entry or last):
                # The snapshot covers entries that the WAL does not have.
                start = max(start, snapshot_index)
        if segment.first_index > max(last, start) + 1:
            # The previous segment is missing or incomplete.
            start = segment.first_index - 1
        last = max(start, last_in_segment or last)
    return start, last


def wal_size_after(data_dir: str, wal_dir: str, index: int) -> int:
    """Returns the size in bytes of the WAL segments with the entries after `index`. Raises OSError."""
    segments = _list_segments(wal_directory(data_dir, wal_dir))
    return sum(os.path.getsize(segment.path) for segment in _segments_from(segments, index + 1))


def _read_with_retries(data_dir: str, wal_dir: str, read: t.Callable[[list[_Segment], str], T]) -> T:
    """Calls `read` with the WAL segments and the snap directory, and retries in case etcd was changing them.

    Raises Unreadable after the last attempt, or once the same damage is found twice in a row.
    """
    wal_path = wal_directory(data_dir, wal_dir)
    problem = ""
    for _attempt in range(_ATTEMPTS):
        try:
            segments = _list_segments(wal_path)
            if not segments:
                raise Unreadable(f"there is no WAL in {wal_path}")
            return read(segments, os.path.join(data_dir, "member", "snap"))
        except (Damaged, InvalidV2Store) as error:
            if problem == str(error):
                break
            problem = str(error)
        except OSError as error:
            problem = f"{error.filename or wal_path} cannot be read: {error.strerror}"
    raise Unreadable(problem)


def _read_all(segments: list[_Segment], snap_dir: str) -> Raft:
    """Reads all WAL segments and the newest snapshot that they reference. Raises OSError and Damaged."""
    log = _read_log_after(segments, -1)
    # etcd writes a segment's first records before it renames the file into place (wal.go cut).
    if not log.end:
        raise Damaged(f"{segments[-1].path} contains no records")
    if segments[0].first_index > log.snapshot_index:
        raise Damaged(f"the segment before {segments[0].path} is missing")
    return _with_newest_snapshot(segments, snap_dir, lambda _index: log)


def _with_newest_snapshot(segments: list[_Segment], snap_dir: str, log_after: t.Callable[[int], RaftLog]) -> Raft:
    """Returns the log with the newest readable snapshot file that it references, if any.

    `log_after` reads the log that follows a snapshot's index. Raises OSError and Damaged.
    """
    is_unpurged = not segments[0].first_index
    # Up to 3.6, etcd starts from the newest snapshot file that the WAL references, or else replays the entire WAL (etcd
    # 3.6.16 server/etcdserver/bootstrap.go recoverSnapshot).
    for name, term, index in _snapshot_names(snap_dir):
        log = log_after(index)
        if (term, index) not in log.snapshots:
            continue
        snapshot = _read_snapshot_file(os.path.join(snap_dir, name))
        if snapshot:
            return Raft(log, snapshot, is_unpurged)
    return Raft(log_after(0), None, is_unpurged)


def _read_recent(segments: list[_Segment], snap_dir: str) -> Raft:
    """Reads the newest snapshot and the WAL segments after it. Raises OSError and Damaged."""
    return _with_newest_snapshot(segments, snap_dir, lambda index: _read_log_after(segments, index))


def _summarize(segments: list[_Segment], snap_dir: str) -> RaftFiles:
    """Summarizes the v2 content and the membership changes that etcd would load or replay at its next start.

    Raises OSError, Damaged and InvalidV2Store.
    """
    raft = _read_recent(segments, snap_dir)
    if raft.snapshot is None and not raft.is_unpurged:
        raise Damaged(f"no snapshot covers the entries before {segments[0].path}")
    log = raft.log
    snapshot = raft.snapshot or SnapshotFile(0, 0, b"")
    # From 3.7 on, the WAL alone determines the newest snapshot, and the file is not read (etcd 3.7.3
    # server/etcdserver/bootstrap.go recoverSnapshot).
    newest = log.snapshot_index
    custom_requests = [
        request
        for request in log.v2_requests
        if request.index > snapshot.index and is_custom(request.method, request.path)
    ]
    keys = [
        *custom_keys(snapshot.v2_store),
        *(key_of(request.path) or request.method for request in custom_requests if not only_reads(request.method)),
    ]
    return RaftFiles(
        snapshot_index=newest,
        last_v2_request_index=max((request.index for request in log.v2_requests if request.index > newest), default=0),
        last_v2_read_index=max((request.index for request in custom_requests if only_reads(request.method)), default=0),
        v2_keys=tuple(dict.fromkeys(keys))[:_MAX_REPORTED_KEYS],
        last_index=log.last_index,
        last_change_index=max(
            (change.index for change in log.changes if change.index > newest and change.kind != ATTRIBUTES), default=0
        ),
    )


def _read_log_after(segments: list[_Segment], index: int) -> RaftLog:
    """Reads the segments that cover the entries after `index`. Raises OSError, Damaged and Unreadable."""
    needed = _segments_from(segments, index)
    for segment, following in zip(needed, needed[1:]):
        if following.sequence != segment.sequence + 1:
            raise Damaged(f"the segment between {segment.path} and {following.path} is missing")
    return _read_to_end(needed, LogReader())


def _segments_from(segments: list[_Segment], index: int) -> list[_Segment]:
    """Returns the segment with the entry `index` and all later ones; all segments if the WAL starts after it."""
    first = 0
    for number, segment in enumerate(segments):
        if segment.first_index <= index:
            first = number
    return segments[first:]


def _read_to_end(segments: list[_Segment], reader: LogReader) -> RaftLog:
    """Parses WAL segments. Tolerates a torn last record, but raises Unreadable if synced entries follow it."""
    log = read_wal(((segment.path, segment.chunks()) for segment in segments), reader)
    if not log.torn:
        return log
    last = segments[-1]
    # A running member may have completed the record in the meantime, so the segment is read again.
    if synced_beyond(log.last_index, last.chunks(log.end)) and read_wal([(last.path, last.chunks())]).end == log.end:
        raise Unreadable(f"{last.path} is damaged after entry {log.last_index}, and has later entries: {log.torn}")
    return log


def _list_segments(wal_dir: str) -> list[_Segment]:
    """Returns the segments in a WAL directory, the oldest first. Raises OSError."""
    segments = []
    for name in sorted(os.listdir(wal_dir)):
        match = _SEGMENT_NAME.fullmatch(name)
        if match:
            path = os.path.join(wal_dir, name)
            segments.append(_Segment(path, sequence=int(match[1], 16), first_index=int(match[2], 16)))
    return segments


def _snapshot_names(snap_dir: str) -> list[tuple[str, int, int]]:
    """Returns the name, term and index of each snapshot file, the newest first. Raises OSError."""
    parsed_names = [(name, parse_snapshot_name(name)) for name in sorted(os.listdir(snap_dir), reverse=True)]
    return [(name, *term_and_index) for name, term_and_index in parsed_names if term_and_index]


def _read_snapshot_file(path: str) -> SnapshotFile | None:
    """Reads a snapshot file. Returns None if etcd would skip it. Raises OSError."""
    try:
        return read_snapshot(read_bytes(path, MAX_DATA_BYTES))
    except Malformed:
        return None
