# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Follows the increments (files of archived WAL entries) from a backup, and writes them to a tar file.

Consecutive increments must have the same write at the index where they meet, so those of several series can be joined.
"""

from __future__ import annotations

import contextlib
import math
import os
import typing as t
from collections import deque

from ..._core.archive.forks import Conflict
from ..._core.archive.increments import Header, Name
from ..._core.archive.selection import Selection, Wanted
from ..._core.archive.target import target_time
from ..._core.archive.timeline import Timeline
from ..._formats.raft.committed import entry_digest
from ..._formats.raft.origin import has_put
from ..backup.staging import require_room
from ..host.atomic import remove
from ..keys.spool import create_private_file
from ..restore.history_check import read_ending
from . import bundle
from .found_increments import FoundIncrements, Unusable
from .increment_file import Increment

_SEARCHED_INCREMENTS = 10
_SHOWN_PROBLEMS = 3


class Request(t.NamedTuple):
    """A request for the increments below `directory` that continue the plain backup file `snapshot`.

    With `stops_at_target`, the increments after `until` are only verified.
    """

    snapshot: str
    directory: str
    wanted: Wanted
    until: str
    stops_at_target: bool


class Chain:
    """A chain of verified increments that starts at a backup, and ends with the entry `reached`.

    `conflicts` has the intact increments that contradict it, and `problems` says why no increment continues it.
    """

    def __init__(self, request: Request, found: FoundIncrements, selection: Selection, bundle_path: str) -> None:
        self.ending = read_ending(request.snapshot)
        self.timeline = Timeline(self.ending.raft_index, target_time(request.until))
        self.reached = self.ending.raft_index
        self.headers: list[Header] = []
        self.conflicts: list[Conflict] = []
        self.problems: deque[str] = deque(maxlen=_SHOWN_PROBLEMS)
        self._request = request
        self._found = found
        self._selection = selection
        self._bundle_path = bundle_path

    def follow(self, preferred: t.Collection[Header] = (), before: float = math.inf) -> Chain:
        """Builds the chain and its bundle from the increments that end `before` an entry, the `preferred` first."""
        preferred_names = {header.name for header in preferred}
        remove(self._bundle_path)
        with create_private_file(self._bundle_path) as output:
            while True:
                find = self._selection.candidates if self.headers else self._selection.first_candidates
                names = [name for name in find(self.reached) if name.last < before]
                if not self._add_one_of(sorted(names, key=lambda name: name not in preferred_names), output):
                    return self

    def _add_one_of(self, names: t.Iterable[Name], output: t.IO[bytes]) -> bool:
        """Adds the first of these increments that continues the chain. Returns False if none does."""
        self.problems.clear()
        copies = iter([(name, path) for name in names for path in self._found.paths[name]])
        for name, path in copies:
            try:
                with self._found.open(name, path) as (increment, file):
                    self._require_link(increment)
                    self._add(increment.header, file, output)
            except Unusable as problem:
                self.problems.append(str(problem))
                continue
            for other_name, other_path in copies:
                if other_name.last == self.reached:
                    self._compare_end(other_name, other_path, output)
            return True
        return False

    def _compare_end(self, name: Name, path: str, output: t.IO[bytes]) -> None:
        """Compares another increment that ends with the chain's last entry."""
        used = self.headers[-1]
        with contextlib.suppress(Unusable), self._found.open(name, path) as (increment, file):
            other = increment.header
            if other.last_digest != used.last_digest:
                self.conflicts.append(Conflict(used, other))
            elif other.checkpoint and (not used.checkpoint or other.checkpoint.revision != used.checkpoint.revision):
                # The replay must be compared with this member too.
                self._append(other, file, output)

    def _add(self, header: Header, file: t.IO[bytes], output: t.IO[bytes]) -> None:
        """Extends the chain by a verified increment, and appends its file to `output` if the restore needs it."""
        self._append(header, file, output)
        self.timeline.add(header)
        self.headers.append(header)
        self.reached = header.last

    def _append(self, header: Header, file: t.IO[bytes], output: t.IO[bytes]) -> None:
        """Appends an increment's file to the bundle, unless the chain has passed the target."""
        until = self._request.until
        is_past_target = self.timeline.has_passed_target or (until.isdigit() and int(until) < self.reached)
        if not (is_past_target and self._request.stops_at_target):
            size = os.fstat(file.fileno()).st_size
            require_room(self._bundle_path, size)
            bundle.append(output, header.name.text, file, size)

    def _require_link(self, increment: Increment) -> None:
        """Raises Unusable unless the increment continues the previous one or, if it is the first, the backup."""
        header = increment.header
        if not self.headers:
            if not self._continues_backup(header):
                raise Unusable(f"{header.name.text} was saved for a backup with other writes")
        elif not continues(increment, self.headers[-1]):
            # The first increment after a gap does not say what precedes it.
            if header.previous_digest or header.first <= self.reached:
                self.conflicts.append(Conflict(self.headers[-1], header))
            raise Unusable(f"{header.name.text} does not continue the writes of {self.headers[-1].name.text}")

    def _continues_backup(self, header: Header) -> bool:
        """Returns whether an increment's series has the same history as the backup to restore.

        It has if its own backup ends with the same writes, or if its increments contain this backup's last put.
        """
        if header.base.fingerprint == self.ending.fingerprint:
            return True
        return any(map(self.has_last_put, self._selection.preceding(header.name, _SEARCHED_INCREMENTS)))

    def has_last_put(self, name: Name) -> bool:
        """Returns whether an increment has the last put of the backup. Raises Unusable."""
        if not self.ending.puts:
            return False
        last_put = min(self.ending.puts, key=lambda put: put.age)
        with self._found.open(name) as (increment, _file):
            earlier = (entry for entry in increment.entries() if entry["Index"] <= self.ending.raft_index)
            return any(has_put(entry["Data"], last_put) for entry in earlier)


def continues(increment: Increment, previous: Header) -> bool:
    """Returns whether an increment directly follows, or contains, the last write of the `previous` increment."""
    if increment.header.first == previous.last + 1:
        return increment.header.previous_digest == previous.last_digest
    shared = (entry for entry in increment.entries() if entry["Index"] == previous.last)
    return any(entry_digest(entry) == previous.last_digest for entry in shared)
