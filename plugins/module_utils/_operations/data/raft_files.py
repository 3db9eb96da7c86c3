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
from ..._formats.raft.committed import CommittedReader, Position
from ..._formats.raft.continuation import MissingEntries
from ..._formats.raft.raft_log import Damaged, LogReader, RaftLog, entry_span, read_wal, synced_beyond
from ..._formats.raft.snapshot_file import SnapshotFile, named, read_snapshot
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
        """Raises Damaged, so that a failed read differs from a failed write of the caller."""
        try:
            with open(self.path, "rb") as file:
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
        """The first few keys of v2 clients. None if they are unknown."""
        snapshot = self.snapshot or SnapshotFile(0, 0, b"")
        try:
            keys = client_keys(snapshot.v2_store, (one for one in self.log.v2_requests if one.index > snapshot.index))
        except InvalidV2Store:
            return None
        return tuple(keys[:_MAX_REPORTED_KEYS]) if keys or self.snapshot or self.is_unpurged else None


class Unreadable(Exception):
    """The WAL or the snapshots cannot be read."""


def read_raft(data_dir: str, wal_dir: str = "") -> Raft:
    """Reads every WAL segment, as etcd does at startup (wal.go ValidSnapshotEntries). Raises Unreadable."""
    return _read_with_retries(data_dir, wal_dir, _read_all)


def read_recent_raft(data_dir: str, wal_dir: str = "") -> Raft:
    """Reads only the segments after the newest snapshot. Raises Unreadable."""
    return _read_with_retries(data_dir, wal_dir, _read_recent)


def examine_raft_files(data_dir: str, wal_dir: str = "") -> RaftFiles:
    """Summarizes the snapshots and the WAL. `wal_dir` is the separate WAL directory, if any."""
    try:
        return _read_with_retries(data_dir, wal_dir, _summarize)
    except Unreadable as error:
        return RaftFiles(reason=str(error))


def read_v2_keys(data_dir: str, wal_dir: str = "") -> tuple[str, ...] | None:
    """Like `Raft.v2_keys`, but reads only the segments after the newest snapshot."""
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
        wanted = _covering(_segments(directory), start + 1)
    except OSError as error:
        raise Unreadable(f"{directory} cannot be read: {error.strerror}") from error
    try:
        log = _read_to_end(wanted, reader)
    except Damaged as error:
        raise Unreadable(str(error)) from error
    if not log.end:
        raise Unreadable(f"the end of the WAL in {directory} is missing")
    return log.last_index or max(0, wanted[-1].first_index - 1)


def read_from(wal_dir: str, position: Position | None, reader: CommittedReader) -> None:
    """Gives the reader the records from `position`, or else the segments with the entries after its start.

    Raises MissingEntries if the WAL no longer has them, and Damaged and OSError.
    """
    segments = _segments(wal_dir)
    torn = ""
    if position is None:
        segments = _covering(segments, reader.start)
    else:
        segments = [segment for segment in segments if segment.name >= position.segment]
        if not segments or segments[0].name != position.segment:
            raise MissingEntries(f"the WAL segment {position.segment} was purged")
        torn = _resume(segments.pop(0), position, reader)
    for segment in segments:
        if torn:
            raise Damaged(torn)
        torn = reader.read_segment(segment.name, segment.chunks())


def _resume(segment: _Segment, position: Position, reader: CommittedReader) -> str:
    torn = ""
    try:
        torn = reader.read_segment(segment.name, segment.chunks(position.offset), position)
    except Damaged as error:
        if reader.position or isinstance(error.__cause__, OSError):
            raise
    if reader.position is None:
        raise MissingEntries("the WAL no longer has the record that was read last")
    return torn


def read_span(data_dir: str, wal_dir: str) -> tuple[int, int] | None:
    """The WAL has every entry after the first index, up to the second. Verifies no checksum. None if unreadable."""
    try:
        segments = _segments(wal_directory(data_dir, wal_dir))
        spans = [entry_span(one.chunks()) for one in segments]
    except (OSError, Damaged, Malformed):
        return None
    start = last = max(0, segments[0].first_index - 1) if segments else 0
    for segment, (snapshots, end) in zip(segments, spans):
        start = max([start, *(index for index, logged in snapshots if index > (logged or last))])
        # The segment before it is missing or incomplete.
        start = segment.first_index - 1 if segment.first_index > max(last, start) + 1 else start
        last = max(start, end or last)
    return (start, last) if segments else None


def size_after(data_dir: str, wal_dir: str, index: int) -> int:
    """The size of the segments with the entries after `index`. Raises OSError."""
    return sum(os.path.getsize(one.path) for one in _covering(_segments(wal_directory(data_dir, wal_dir)), index + 1))


def _read_with_retries(data_dir: str, wal_dir: str, read: t.Callable[[list[_Segment], str], T]) -> T:
    log = wal_directory(data_dir, wal_dir)
    problem = ""
    for _attempt in range(_ATTEMPTS):
        try:
            segments = _segments(log)
            if not segments:
                raise Unreadable(f"there is no WAL in {log}")
            return read(segments, os.path.join(data_dir, "member", "snap"))
        except (Damaged, InvalidV2Store) as error:
            if problem == str(error):
                break
            problem = str(error)
        except OSError as error:
            problem = f"{error.filename or log} cannot be read: {error.strerror}"
    raise Unreadable(problem)


def _read_all(segments: list[_Segment], snap: str) -> Raft:
    """Raises OSError and Damaged."""
    log = _read(segments, -1)
    # etcd writes a segment's first records before it renames the file into place (wal.go cut).
    if not log.end:
        raise Damaged(f"{segments[-1].path} contains no records")
    if segments[0].first_index > (log.snapshots[-1][1] if log.snapshots else 0):
        raise Damaged(f"the segment before {segments[0].path} is missing")
    return _with_newest_snapshot(segments, snap, lambda _index: log)


def _with_newest_snapshot(segments: list[_Segment], snap: str, log_after: t.Callable[[int], RaftLog]) -> Raft:
    """Raises OSError and Damaged."""
    is_unpurged = not segments[0].first_index
    # Up to 3.6, etcd starts from the newest snapshot file that the WAL references, or else replays the entire WAL (etcd
    # 3.6.16 server/etcdserver/bootstrap.go recoverSnapshot).
    for name, term, index in _snapshot_names(snap):
        found = log_after(index)
        snapshot = _snapshot(os.path.join(snap, name)) if (term, index) in found.snapshots else None
        if snapshot:
            return Raft(found, snapshot, is_unpurged)
    return Raft(log_after(0), None, is_unpurged)


def _read_recent(segments: list[_Segment], snap: str) -> Raft:
    return _with_newest_snapshot(segments, snap, lambda index: _read(segments, index))


def _summarize(segments: list[_Segment], snap: str) -> RaftFiles:
    """Raises OSError, Damaged and InvalidV2Store."""
    raft = _read_recent(segments, snap)
    if raft.snapshot is None and not raft.is_unpurged:
        raise Damaged(f"no snapshot covers the entries before {segments[0].path}")
    log, snapshot = raft.log, raft.snapshot or SnapshotFile(0, 0, b"")
    # From 3.7 on, the WAL alone determines the newest snapshot, and the file is not read (etcd 3.7.3
    # server/etcdserver/bootstrap.go recoverSnapshot).
    newest = log.snapshots[-1][1] if log.snapshots else 0
    custom = [one for one in log.v2_requests if one.index > snapshot.index and is_custom(one.method, one.path)]
    keys = [
        *custom_keys(snapshot.v2_store),
        *(key_of(one.path) or one.method for one in custom if not only_reads(one.method)),
    ]
    return RaftFiles(
        snapshot_index=newest,
        last_v2_request_index=max((one.index for one in log.v2_requests if one.index > newest), default=0),
        last_v2_read_index=max((one.index for one in custom if only_reads(one.method)), default=0),
        v2_keys=tuple(dict.fromkeys(keys))[:_MAX_REPORTED_KEYS],
        last_index=log.last_index,
        last_change_index=max(
            (change.index for change in log.changes if change.index > newest and change.kind != ATTRIBUTES), default=0
        ),
    )


def _read(segments: list[_Segment], index: int) -> RaftLog:
    """Reads the segments that cover the entries after `index`. Raises OSError, Damaged and Unreadable."""
    wanted = _covering(segments, index)
    for segment, following in zip(wanted, wanted[1:]):
        if following.sequence != segment.sequence + 1:
            raise Damaged(f"the segment between {segment.path} and {following.path} is missing")
    return _read_to_end(wanted, LogReader())


def _covering(segments: list[_Segment], index: int) -> list[_Segment]:
    before = (number for number, segment in enumerate(segments) if segment.first_index <= index)
    return segments[max(before, default=0) :]


def _read_to_end(wanted: list[_Segment], reader: LogReader) -> RaftLog:
    log = read_wal(((segment.path, segment.chunks()) for segment in wanted), reader)
    if not log.torn:
        return log
    last = wanted[-1]
    # A running member may have completed the record in the meantime, so the segment is read again.
    if synced_beyond(log.last_index, last.chunks(log.end)) and read_wal([(last.path, last.chunks())]).end == log.end:
        raise Unreadable(f"{last.path} is damaged after entry {log.last_index}, and has later entries: {log.torn}")
    return log


def _segments(log: str) -> list[_Segment]:
    names = [match for match in map(_SEGMENT_NAME.fullmatch, sorted(os.listdir(log))) if match]
    return [_Segment(os.path.join(log, name.group()), int(name.group(1), 16), int(name.group(2), 16)) for name in names]


def _snapshot_names(snap: str) -> list[tuple[str, int, int]]:
    """The name, term and index of each snapshot file, newest first. Raises OSError."""
    found = [(name, named(name)) for name in sorted(os.listdir(snap), reverse=True)]
    return [(name, *parts) for name, parts in found if parts]


def _snapshot(path: str) -> SnapshotFile | None:
    """Reads a snapshot file. Returns None if etcd would skip it. Raises OSError."""
    with open(path, "rb") as file:
        content = file.read()
    try:
        return read_snapshot(content)
    except Malformed:
        return None
