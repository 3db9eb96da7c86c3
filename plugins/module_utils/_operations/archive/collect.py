# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Finds and verifies the increments (files of archived WAL entries) after a backup, and writes them to a tar file.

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
from ..keys.spool import create_private_file
from ..restore.history_check import read_ending
from . import bundle
from .directory import find_increments
from .increment_file import DamagedIncrement, Increment

_SEARCHED_INCREMENTS = 10
_SHOWN_PROBLEMS = 3
_ENCRYPTED_ON_HOST = "only the controller can decrypt it, so copy the backup and its increments there"


class Request(t.NamedTuple):
    """A request for the increments below `directory` that continue the plain backup file `snapshot`.

    With `stops_at_target`, the increments after `until` are only verified.
    """

    snapshot: str
    directory: str
    wanted: Wanted
    until: str
    stops_at_target: bool


class _Unusable(Exception):
    """An increment cannot be used. The message names the file and its problem."""


def collect(request: Request, bundle_path: str, identity: Identity | None) -> tuple[ArchiveData, list[str]]:
    """Writes the increments that continue a backup to the tar file `bundle_path`.

    Returns a description of the archive, and warnings. `identity` decrypts increments, and is None on a host. Raises
    Refused and OSError.
    """
    collector = _Collector(request, bundle_path, identity)
    with create_private_file(bundle_path) as output:
        while collector.add_next(output):
            pass
    return collector.result(), collector.warnings


class _Collector:
    """A chain of verified increments that starts at a backup, and grows by one increment at a time."""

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
        self._last_header: Header | None = None
        self._count = 0
        self._problems: deque[str] = deque(maxlen=_SHOWN_PROBLEMS)

    def add_next(self, output: t.IO[bytes]) -> bool:
        """Adds the next increment to the chain. Returns False if no increment continues the chain."""
        if self._last_header:
            candidates = self._selection.candidates(self._reached)
        else:
            candidates = self._selection.first_candidates(self._reached)
        self._problems.clear()
        for name in candidates:
            try:
                with self._open_increment(name) as (increment, file):
                    self._require_link(increment)
                    self._add(increment.header, file, output)
            except _Unusable as problem:
                self._problems.append(str(problem))
                continue
            return True
        return False

    def result(self) -> ArchiveData:
        """Describes the chain of increments, and any gap between its end and later increments."""
        unreached = [series for series in self._selection.beyond(self._reached) if self._shows_gap(series[-1])]
        later_backups = [series[0].backup for series in unreached if not self._selection.is_own(series[0])]
        last_used_backup = self._last_header.base.name if self._last_header else ""
        return {
            "sha256": file_digest(self._bundle_path),
            "is_related": any(name.member_id in self._request.wanted.member_ids for name in self._paths),
            "count": self._count,
            "last_index": self._reached,
            "last_digest": self._last_header.last_digest if self._last_header else "",
            "begins_at": self._timeline.begins_at,
            "ends_at": self._timeline.ends_at,
            "clock_stepped_back": self._timeline.clock_stepped_back,
            "moment": self._timeline.moment,
            "gap": self._gap_text([series[0] for series in unreached]),
            "known_index": max((series[-1].last for series in unreached), default=self._reached),
            "later_backup": max(set(later_backups) - {last_used_backup}, default=""),
        }

    def _gap_text(self, following: t.Sequence[Name]) -> str:
        """Returns why the chain does not reach the `following` increments; empty if there are none."""
        if not following:
            return ""
        if self._problems:
            return "; ".join(self._problems)
        return f"the increment with entry {self._reached + 1} is missing in {self._request.directory}"

    def _shows_gap(self, name: Name) -> bool:
        """Returns whether an unused increment has later writes of this cluster. If it has not, adds a warning."""
        header = None
        with contextlib.suppress(_Unusable), self._open_increment(name) as (increment, _file):
            header = increment.header
        if self._selection.shows_gap(name, header, self._last_header):
            return True
        self.warnings.append(f"The increments {name.backup}.{name.member_id}.* do not continue this backup.")
        return False

    def _add(self, header: Header, file: t.IO[bytes], output: t.IO[bytes]) -> None:
        """Extends the chain by a verified increment, and appends its file to `output` if the restore needs it."""
        until = self._request.until
        is_past_target = self._timeline.has_passed_target or (until.isdigit() and int(until) < self._reached)
        if not (is_past_target and self._request.stops_at_target):
            size = os.fstat(file.fileno()).st_size
            require_room(self._bundle_path, size)
            bundle.append(output, header.name.text, file, size)
        self._timeline.add(header)
        self._last_header = header
        self._reached = header.last
        self._count += 1

    def _require_link(self, increment: Increment) -> None:
        """Raises _Unusable unless the increment continues the previous one or, if it is the first, the backup."""
        header = increment.header
        if self._last_header is None:
            if not self._continues_backup(header):
                raise _Unusable(f"{header.name.text} was saved for a backup with other writes")
        elif not _continues(increment, self._last_header):
            raise _Unusable(f"{header.name.text} does not continue the writes of {self._last_header.name.text}")

    def _continues_backup(self, header: Header) -> bool:
        """Returns whether an increment's series has the same history as the backup to restore.

        It has if its own backup ends with the same writes, or if its increments contain this backup's last put.
        """
        if header.base.fingerprint == self._ending.fingerprint:
            return True
        if not self._ending.puts:
            return False
        last_put = min(self._ending.puts, key=lambda put: put.age)
        for name in self._selection.preceding(header.name, _SEARCHED_INCREMENTS):
            with self._open_increment(name) as (increment, _file):
                earlier = (entry for entry in increment.entries() if entry["Index"] <= self._reached)
                if any(has_put(entry["Data"], last_put) for entry in earlier):
                    return True
        return False

    @contextlib.contextmanager
    def _open_increment(self, name: Name) -> t.Iterator[tuple[Increment, t.IO[bytes]]]:
        """Yields the first intact copy of an increment, and its open file. Raises _Unusable."""
        problems = []
        for path in sorted(self._paths[name], key=len):
            with contextlib.ExitStack() as stack:
                try:
                    file = stack.enter_context(self._open_plain(path))
                    increment = _read_verified(file, path, name)
                except (DamagedIncrement, OSError) as error:
                    problems.append(f"{path} is unusable: {error}")
                except Refused as refused:
                    problems.append(refused.refusal.message)
                else:
                    yield increment, file
                    return
        raise _Unusable(problems[0])

    def _open_plain(self, path: str) -> t.IO[bytes]:
        """Opens an increment's file or, if that is encrypted, a decrypted copy that is already unlinked."""
        if not is_encrypted(path):
            return open(path, "rb")
        if self._identity is None:
            raise DamagedIncrement(_ENCRYPTED_ON_HOST)
        plain = f"{self._bundle_path}.decrypted"
        try:
            decrypt(path, plain, self._identity)
            return open(plain, "rb")
        finally:
            with contextlib.suppress(FileNotFoundError):
                os.unlink(plain)


def _read_verified(file: t.IO[bytes], path: str, name: Name) -> Increment:
    """Returns the increment in an open file. Raises DamagedIncrement unless it is intact and has this name."""
    increment = Increment(file, path)
    if increment.header.name != name:
        raise DamagedIncrement(f"it has the content of {increment.header.name.text}")
    increment.verify()
    return increment


def _continues(increment: Increment, previous: Header) -> bool:
    """Returns whether an increment directly follows, or contains, the last write of the `previous` increment."""
    if increment.header.first == previous.last + 1:
        return increment.header.previous_digest == previous.last_digest
    shared = (entry for entry in increment.entries() if entry["Index"] == previous.last)
    return any(entry_digest(entry) == previous.last_digest for entry in shared)
