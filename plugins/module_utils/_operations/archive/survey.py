# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Describes the series in a downloaded directory, and decrypts as few files as possible for that.

It reads the first increment of each series, and the last before each gap. It reads a backup only if that has neither
increments nor a record.
"""

from __future__ import annotations

import contextlib
import os
import typing as t

from ..._core.archive.histories import START_SECONDS, Series, Span
from ..._core.archive.increments import Header, Name, time_in_name
from ..._core.backup.snapshot_refusals import damaged
from ..._core.refusals import refusal as codes
from ..._core.refusals.refusal import Refusal
from ..._core.state.model import hex_id
from ..._core.state.times import utc_text
from ..backup.age import is_encrypted
from ..backup.catalog import identify_backup
from ..backup.encrypted import Identity, decrypt_into
from ..backup.verification import path_error, verify_checksum
from ..cluster.exceptions import Refused
from ..data.database_file import read_database_file
from ..host.atomic import remove_tree
from .bucket_files import BucketFiles, File
from .directory import IncrementPath
from .found_increments import FoundIncrements, Unusable

# These show that a file is damaged. After any other refusal, it may be intact.
DAMAGE = (codes.SNAPSHOT_DAMAGED, codes.NOT_A_SNAPSHOT, codes.RECORD_UNREADABLE)
# Damage to a file's header looks like a wrong key, so one failure says nothing about a series.
_ATTEMPTS = 3


class Unread(t.NamedTuple):
    """Files that may be intact but cannot be read, with the time and any member ID in their names."""

    taken_at: float
    refusal: Refusal
    member_id: str = ""


class Survey:
    """The `series` in a directory's files. `work` is a private directory for decrypted copies.

    `damaged` has a message for each damaged file that was read. Backups from before the Unix time `since` are left out,
    unless increments describe them.
    """

    def __init__(self, files: BucketFiles, identity: Identity, work: str, since: float = 0) -> None:
        self.files = files
        self.identity = identity
        self.work = work
        self.series: list[Series] = []
        self.unread: list[Unread] = []
        self.damaged: list[str] = []
        self._unidentified: dict[str, Name] = {}
        self._failures: list[Refusal] = []
        by_backup: dict[str, list[Series]] = {}
        for stem in sorted(files.increments):
            series = self._read_series(stem)
            if series:
                by_backup.setdefault(stem.rpartition(".")[0], []).append(series)
        described = set()
        for path in sorted(files.backups):
            own = by_backup.get(path.rpartition(".db")[0], ())
            # Two hosts may have uploaded a backup of the same second to one directory.
            if len(own) == 1:
                self.series.append(own[0]._replace(backup=path))
                described.add(own[0].stem)
            elif not 0 < time_in_name(os.path.basename(path)) < since:
                self._add_backup(path)
        self.series += [series for own in by_backup.values() for series in own if series.stem not in described]

    def unidentified_of(self, member_ids: t.Container[str], since: float) -> list[str]:
        """Returns the stems of these members' series, from this time on, of which no increment can be read."""
        named = self._unidentified.items()
        return [stem for stem, name in named if name.member_id in member_ids and time_in_name(name.backup) >= since]

    def increments(self, stems: t.Iterable[str]) -> FoundIncrements:
        """Returns the increments of these series."""
        found = (file.found(stem) for stem in stems for file in self.files.increments[stem])
        return self.reader(found)

    def reader(self, found: t.Iterable[IncrementPath] = ()) -> FoundIncrements:
        return FoundIncrements(found, os.path.join(self.work, "increment"), self.identity)

    @contextlib.contextmanager
    def plain_backup(self, path: str) -> t.Iterator[str]:
        """Yields a backup's path, or that of a temporary decrypted copy. Raises Refused and OSError."""
        directory = os.path.join(self.work, "backup")
        os.mkdir(directory, 0o700)
        try:
            yield decrypt_into(path, directory, self.identity) if is_encrypted(path) else path
        finally:
            remove_tree(directory)

    def _read_series(self, stem: str) -> Series | None:
        """Describes a series by some of its increments, or returns None if none can be read."""
        files = self.files.increments[stem]
        files.sort()
        self._failures = []
        headers: dict[File, Header | None] = {}

        def header_of(file: File) -> Header | None:
            if file not in headers:
                headers[file] = self._read_header(stem, file)
            return headers[file]

        spans = tuple(_spans(files, header_of))
        first = next(filter(None, map(header_of, files)), None)
        if first is None:
            name = files[0].found(stem).name
            self._unidentified[stem] = name
            self.unread += [Unread(time_in_name(name.backup), cause, name.member_id) for cause in self._failures[:1]]
            return None
        self.damaged += [refusal.message for refusal in self._failures]
        base = first.base
        has_start = first.first <= base.raft_index + 1
        return Series(
            backup="",
            directory=os.path.dirname(stem),
            name=base.name,
            taken_at=time_in_name(base.name),
            finished_at=base.finished_at,
            raft_index=base.raft_index,
            revision=first.since if has_start else 0,
            cluster_id=first.cluster_id,
            member_ids=frozenset([first.member_id]),
            last_index=max(file.last for file in files),
            member_id=first.member_id,
            stem=stem,
            is_after_gap=not (has_start and first.previous_digest),
            spans=spans,
        )

    def _read_header(self, stem: str, file: File) -> Header | None:
        """Returns an increment's header, or notes why it is unusable. Gives up on a series that cannot be read."""
        if len(self._failures) >= _ATTEMPTS:
            return None
        name, path = file.found(stem)
        try:
            with self.reader().open(name, path) as (increment, _file):
                return increment.header
        except Unusable as problem:
            cause = problem.__cause__
            if isinstance(cause, OSError):
                cause = path_error(path, cause)
            if isinstance(cause, Refused) and cause.refusal.code not in DAMAGE:
                self._failures.append(cause.refusal)
            else:
                self.damaged.append(str(problem))
        return None

    def _add_backup(self, path: str) -> None:
        """Adds a backup that no series describes, or notes why it is unusable."""
        try:
            try:
                self.series.append(self._read_backup(path))
            except OSError as error:
                raise path_error(path, error) from error
        except Refused as refused:
            if refused.refusal.code in DAMAGE:
                self.damaged.append(refused.refusal.message)
            else:
                self.unread.append(Unread(time_in_name(os.path.basename(path)), refused.refusal))

    def _read_backup(self, path: str) -> Series:
        """Describes a backup by its record, or else by its content. Raises Refused and OSError."""
        backup = identify_backup(path)
        record = backup.record if backup else None
        if record and record.raft_index:
            index = record.raft_index
            revision = record.revision
            member_ids = [member.member_id for member in record.members or ()]
        else:
            with self.plain_backup(path) as plain:
                # age has authenticated a decrypted file.
                if plain == path and not record:
                    verify_checksum(path)
                content = read_database_file(plain)
            if not (content and content.members):
                raise Refused(damaged(path, "its members cannot be read"))
            index = content.consistent_index or 0
            revision = content.revision
            member_ids = [*(member.member_id for member in content.members), *(content.removed or ())]
        taken_at = backup.taken if backup else time_in_name(os.path.basename(path))
        return Series(
            backup=path,
            directory=os.path.dirname(path),
            name=utc_text(taken_at).replace(":", "-"),
            taken_at=taken_at,
            finished_at=taken_at + START_SECONDS,
            raft_index=index,
            revision=revision or 0,
            cluster_id=(record and record.cluster_id) or "",
            member_ids=frozenset(map(hex_id, member_ids)),
            last_index=index,
        )


def _spans(files: t.Sequence[File], header_of: t.Callable[[File], Header | None]) -> t.Iterator[Span]:
    """Yields the runs of consecutive increments among sorted files. Each ends with its last one that can be read."""
    by_last = {file.last: file for file in files}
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
        header = end and header_of(end)
        if header:
            first, count = runs[header.last]
            revision = header.checkpoint.revision if header.checkpoint else 0
            yield Span(first, header.last, count, header.not_after, revision)
