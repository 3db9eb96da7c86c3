# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Finds and verifies the increments that continue a backup, and writes them to a bundle.

Consecutive increments must have the same write at the index where they meet, so those of several series can be joined.
"""

from __future__ import annotations

import contextlib
import os
import typing as t
from collections import deque

from ..._core.archive.increments import Header, Name
from ..._core.archive.selection import Selection, Wanted
from ..._core.archive.target import target_time
from ..._core.archive.timeline import Timeline
from ..._core.records.snapshots import ArchiveData
from ..._formats.raft.committed import entry_digest
from ..._formats.raft.origin import has_put
from ..backup.age import is_encrypted
from ..backup.encrypted import Identity, decrypt
from ..backup.staging import require_room
from ..cluster.exceptions import Refused
from ..host.digest import file_digest
from ..keys.spool import create
from ..restore.history_check import read_ending
from . import bundle
from .directory import find_increments
from .increment_file import DamagedIncrement, Increment

_SEARCHED_INCREMENTS = 10
_SHOWN_PROBLEMS = 3
_ON_HOST = "only the controller can decrypt it, so copy the backup and its increments there"


class Request(t.NamedTuple):
    """`snapshot` is the plain backup. With `stops_at_target`, the increments after `until` are only verified."""

    snapshot: str
    directory: str
    wanted: Wanted
    until: str
    stops_at_target: bool


class _Unusable(Exception):
    """The message names the file and its problem."""


def collect(request: Request, bundle_path: str, identity: Identity | None) -> tuple[ArchiveData, list[str]]:
    """Describes the archive, and returns warnings. A host has no `identity`. Raises Refused and OSError."""
    collector = _Collector(request, bundle_path, identity)
    with create(bundle_path) as output:
        while collector.add_next(output):
            pass
    return collector.result(), collector.warnings


class _Collector:
    def __init__(self, request: Request, bundle_path: str, identity: Identity | None) -> None:
        self.warnings: list[str] = []
        self._request = request
        self._bundle_path = bundle_path
        self._identity = identity
        self._paths: dict[Name, list[str]] = {}
        for name, path in find_increments(request.directory, unreadable=self.warnings):
            self._paths.setdefault(name, []).append(path)
        self._selection = Selection(request.wanted, self._paths)
        self._ending = read_ending(request.snapshot)
        self._timeline = Timeline(self._ending.raft_index, target_time(request.until))
        self._reached = self._ending.raft_index
        self._end: Header | None = None
        self._count = 0
        self._problems: deque[str] = deque(maxlen=_SHOWN_PROBLEMS)

    def add_next(self, output: t.IO[bytes]) -> bool:
        """Returns False if no increment continues the previous one."""
        if self._end:
            candidates = self._selection.candidates(self._reached)
        else:
            candidates = self._selection.first_candidates(self._reached)
        self._problems.clear()
        for name in candidates:
            try:
                with self._opened(name) as (increment, file):
                    self._require_link(increment)
                    self._add(increment.header, file, output)
            except _Unusable as problem:
                self._problems.append(str(problem))
                continue
            return True
        return False

    def result(self) -> ArchiveData:
        unreached = [names for names in self._selection.beyond(self._reached) if self._shows_gap(names[-1])]
        later_backups = [names[0].backup for names in unreached if not self._selection.is_own(names[0])]
        return {
            "sha256": file_digest(self._bundle_path),
            "is_related": any(name.member_id in self._request.wanted.member_ids for name in self._paths),
            "count": self._count,
            "last_index": self._reached,
            "last_digest": self._end.last_digest if self._end else "",
            "begins_at": self._timeline.begins_at,
            "ends_at": self._timeline.ends_at,
            "clock_stepped_back": self._timeline.clock_stepped_back,
            "moment": self._timeline.moment,
            "gap": self._gap_text([names[0] for names in unreached]),
            "known_index": max((names[-1].last for names in unreached), default=self._reached),
            "later_backup": max(set(later_backups) - {self._end.base.name if self._end else ""}, default=""),
        }

    def _gap_text(self, following: t.Sequence[Name]) -> str:
        if not following:
            return ""
        if self._problems:
            return "; ".join(self._problems)
        return f"the increment with entry {self._reached + 1} is missing in {self._request.directory}"

    def _shows_gap(self, name: Name) -> bool:
        header = None
        with contextlib.suppress(_Unusable), self._opened(name) as (increment, _file):
            header = increment.header
        if self._selection.shows_gap(name, header, self._end):
            return True
        self.warnings.append(f"The increments {name.backup}.{name.member_id}.* do not continue this backup.")
        return False

    def _add(self, header: Header, file: t.IO[bytes], output: t.IO[bytes]) -> None:
        until = self._request.until
        is_past = self._timeline.has_passed_target or (until.isdigit() and int(until) < self._reached)
        if not (is_past and self._request.stops_at_target):
            size = os.fstat(file.fileno()).st_size
            require_room(self._bundle_path, size)
            bundle.append(output, header.name.text, file, size)
        self._timeline.add(header)
        self._end = header
        self._reached = header.last
        self._count += 1

    def _require_link(self, increment: Increment) -> None:
        header = increment.header
        if self._end is None:
            if not self._continues_backup(header):
                raise _Unusable(f"{header.name.text} was saved for a backup with other writes")
        elif not _continues(increment, self._end):
            raise _Unusable(f"{header.name.text} does not continue the writes of {self._end.name.text}")

    def _continues_backup(self, header: Header) -> bool:
        """Returns whether the series has a backup with the same last writes, or has the last put of this one."""
        if header.base.fingerprint == self._ending.fingerprint:
            return True
        if not self._ending.puts:
            return False
        last_put = min(self._ending.puts, key=lambda put: put.age)
        for name in self._selection.preceding(header.name, _SEARCHED_INCREMENTS):
            with self._opened(name) as (increment, _file):
                earlier = (entry for entry in increment.entries() if entry["Index"] <= self._reached)
                if any(has_put(entry["Data"], last_put) for entry in earlier):
                    return True
        return False

    @contextlib.contextmanager
    def _opened(self, name: Name) -> t.Iterator[tuple[Increment, t.IO[bytes]]]:
        """Yields the first intact copy of an increment. Raises _Unusable."""
        problems = []
        for path in sorted(self._paths[name], key=len):
            with contextlib.ExitStack() as stack:
                try:
                    file = stack.enter_context(self._open_plain(path))
                    increment = _verified(file, path, name)
                except (DamagedIncrement, OSError) as error:
                    problems.append(f"{path} is unusable: {error}")
                except Refused as refused:
                    problems.append(refused.refusal.message)
                else:
                    yield increment, file
                    return
        raise _Unusable(problems[0])

    def _open_plain(self, path: str) -> t.IO[bytes]:
        if not is_encrypted(path):
            return open(path, "rb")
        if self._identity is None:
            raise DamagedIncrement(_ON_HOST)
        plain = f"{self._bundle_path}.decrypted"
        try:
            decrypt(path, plain, self._identity)
            return open(plain, "rb")
        finally:
            with contextlib.suppress(FileNotFoundError):
                os.unlink(plain)


def _verified(file: t.IO[bytes], path: str, name: Name) -> Increment:
    increment = Increment(file, path)
    if increment.header.name != name:
        raise DamagedIncrement(f"it has the content of {increment.header.name.text}")
    increment.verify()
    return increment


def _continues(increment: Increment, previous: Header) -> bool:
    if increment.header.first == previous.last + 1:
        return increment.header.previous_digest == previous.last_digest
    shared = (entry for entry in increment.entries() if entry["Index"] == previous.last)
    return any(entry_digest(entry) == previous.last_digest for entry in shared)
