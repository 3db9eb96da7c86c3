# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Describes backups and series of increments by their file names, and by as few headers as possible."""

from __future__ import annotations

import typing as t

from ..backup.later_writes.state import BACKUP, INCREMENT, KnownState
from ..backup.names import BackupName, backup_file, parse_backup_name, time_in_name
from .histories import START_SECONDS, Series, Span
from .increments import Header, IncrementPath, Name, parse_name


class ListedIncrement(t.NamedTuple):
    """An increment with the entries `first` to `last`. `tail` is the part of its path after the stem of its series."""

    first: int
    last: int
    tail: str

    def found(self, stem: str) -> IncrementPath:
        path = stem + self.tail
        return IncrementPath(t.cast(Name, parse_name(path)), path)


# Returns an increment's header, or None if the file cannot be read.
ReadHeader = t.Callable[[ListedIncrement], t.Optional[Header]]


def series_of_backup(path: str, directory: str, name: BackupName, member_ids: t.Iterable[str]) -> Series:
    """Returns the series of a backup that has no increments."""
    taken_at = time_in_name(name.time) or 0
    return Series(
        backup=path,
        directory=directory,
        taken_at=taken_at,
        finished_at=taken_at + START_SECONDS,
        raft_index=name.raft_index,
        revision=name.revision,
        cluster_id=name.cluster_id,
        member_ids=frozenset(member_ids),
        last_index=name.raft_index,
        file_name=name,
    )


def series_of_increments(
    stem: str, directory: str, files: t.Sequence[ListedIncrement], header_of: ReadHeader
) -> Series | None:
    """Returns the series of sorted increments, without its backup's path, or None if none can be read."""
    spans = tuple(_spans(files, header_of))
    first = next(filter(None, map(header_of, files)), None)
    if first is None:
        return None
    base = first.base
    has_start = first.first <= base.raft_index + 1
    file_name = parse_backup_name(backup_file(base.name)) or BackupName("")
    return Series(
        backup="",
        directory=directory,
        taken_at=time_in_name(base.name) or 0,
        finished_at=base.finished_at,
        raft_index=base.raft_index,
        revision=file_name.revision or (first.since if has_start else 0),
        cluster_id=first.cluster_id,
        member_ids=frozenset([first.member_id]),
        last_index=max(file.last for file in files),
        file_name=file_name,
        origin_text=base.origin,
        member_id=first.member_id,
        stem=stem,
        is_after_gap=not (has_start and first.previous_digest),
        spans=spans,
    )


def _spans(files: t.Sequence[ListedIncrement], header_of: ReadHeader) -> t.Iterator[Span]:
    """Yields the runs of consecutive increments among sorted files. Each ends with its last one that can be read."""
    by_last = {file.last: file for file in files}
    # After a fork, two histories may each have a file with the same last entry.
    twins = [file for file in files if by_last[file.last] is not file]
    # For each last entry, the first entry of its run and the number of files up to it.
    runs: dict[int, tuple[int, int]] = {}
    for file in files:
        first, count = runs.get(file.first - 1, (file.first, 0))
        runs[file.last] = (first, count + 1)
    continued = {file.first - 1 for file in files}
    for last in sorted(by_last.keys() - continued):
        end = by_last.get(last)
        while end and not header_of(end):
            end = by_last.get(end.first - 1) if end.first <= end.last else None
        ends = [end, *(twin for twin in twins if twin.last == end.last)] if end else []
        header = max(filter(None, map(header_of, ends)), key=lambda header: header.not_after, default=None)
        if header:
            first, count = runs[header.last]
            revision = header.checkpoint.revision if header.checkpoint else 0
            yield Span(first, header.last, count, header.not_after, revision, header.term)


def backup_state(path: str, name: BackupName) -> KnownState:
    """Returns the state that a backup's name shows. That may be only a time."""
    return KnownState(
        kind=BACKUP,
        path=path,
        cluster_id=name.cluster_id or None,
        member_ids=(name.member_id,) if name.member_id else (),
        raft_index=name.raft_index or None,
        term=name.term or None,
        revision=name.revision or None,
        auth_revision=name.auth_revision or None,
        time=time_in_name(name.time),
        member_id=name.member_id or None,
        is_stale=name.is_stale,
    )


def increment_state(path: str, name: Name) -> KnownState:
    """Returns the state that an increment's name shows."""
    return KnownState(INCREMENT, path, name.cluster_id or None, (name.member_id,), name.last, member_id=name.member_id)
