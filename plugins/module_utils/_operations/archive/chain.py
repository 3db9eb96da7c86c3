# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Follows the increments (files of archived WAL entries) from a backup, and writes them to a tar file.

Consecutive increments must have the same write at the index where they meet, so those of several series can be joined.
"""

from __future__ import annotations

import contextlib
import itertools
import math
import os
import typing as t
from collections import deque

from ..._core.archive.increments import Header, Name
from ..._core.archive.selection import IncrementSelection, Wanted
from ..._core.archive.target import target_time
from ..._core.archive.timeline import Timeline
from ..._formats.raft.committed import entry_digest
from ..._formats.raft.origin import has_put
from ..backup.staging import require_room
from ..host.atomic import remove
from ..keys.spool import create_private_file
from ..restore.history_check import read_ending, read_put
from . import bundle
from .found_increments import FoundIncrements, Unusable
from .increment_file import Increment

_SEARCHED_INCREMENTS = 10
_SHOWN_PROBLEMS = 3


class ChainRequest(t.NamedTuple):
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

    `problems` says why no increment continues it.
    """

    def __init__(
        self, request: ChainRequest, found: FoundIncrements, selection: IncrementSelection, bundle_path: str
    ) -> None:
        self.ending = read_ending(request.snapshot)
        self.start = self.ending.raft_index
        self.timeline = Timeline(self.start, target_time(request.until))
        self.reached = self.start
        self.headers: list[Header] = []
        self.problems: deque[str] = deque(maxlen=_SHOWN_PROBLEMS)
        self._request = request
        self._found = found
        self._selection = selection
        self._bundle_path = bundle_path

    def follow(
        self, preferred: t.Collection[Header] = (), starts: t.Sequence[Name] = (), before: float = math.inf
    ) -> Chain:
        """Builds the chain and its bundle from the increments that end `before` an entry.

        Where it has a choice, it takes the latest of the `preferred` increments, or else the shortest one. It may
        begin with one of `starts`, even if the backup has its own increments.
        """
        saved_at = {self._found.path_of(header): header.not_after for header in preferred}
        remove(self._bundle_path)
        with create_private_file(self._bundle_path) as output:
            while True:
                if self.headers:
                    names = self._selection.candidates(self.reached)
                else:
                    names = list(dict.fromkeys([*self._selection.first_candidates(self.start), *starts]))
                copies = [(name, path) for name in names if name.last < before for path in self._found.paths[name]]
                copies.sort(key=lambda copy: -saved_at.get(copy[1], 0))
                if not self._add_one_of(iter(copies), output):
                    return self

    def with_same_start(self, headers: t.Iterable[Header]) -> list[Name]:
        """Returns those increments that continue the same write of the backup as the chain does. Raises Unusable."""
        origin = self._last_write_of_backup(self.headers[0]) if self.headers else ""
        firsts = (header for header in headers if header.name.has_entry(self.start + 1))
        return [header.name for header in firsts if self._last_write_of_backup(header) == origin]

    def _last_write_of_backup(self, header: Header) -> str:
        """Returns the digest of the last write up to the backup's end, by an increment that has the next entry."""
        with self._found.open_copy(header) as increment:
            last = deque((entry for entry in increment.entries() if entry["Index"] <= self.start), maxlen=1)
        return entry_digest(last[0]) if last else header.previous_digest or header.base.fingerprint

    def _add_one_of(self, copies: t.Iterator[tuple[Name, str]], output: t.IO[bytes]) -> bool:
        """Adds the first of these files that continues the chain. Returns False if none does."""
        self.problems.clear()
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
                    self._add_checkpoint(other_name, other_path, output)
            return True
        return False

    def _add_checkpoint(self, name: Name, path: str, output: t.IO[bytes]) -> None:
        """Appends another increment with the chain's last write, if its member had another revision there."""
        used = self.headers[-1]
        with contextlib.suppress(Unusable), self._found.open(name, path) as (increment, file):
            header = increment.header
            if header.last_digest != used.last_digest or not header.checkpoint:
                return
            if not used.checkpoint or header.checkpoint.revision != used.checkpoint.revision:
                self._append(header, file, output)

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
            if not self.continues_backup(header):
                raise Unusable(f"{header.name.text} was saved for a backup with other writes")
        elif not continues(increment, self.headers[-1]):
            raise Unusable(f"{header.name.text} does not continue the writes of {self.headers[-1].name.text}")

    def continues_backup(self, header: Header) -> bool:
        """Returns whether an increment has the same history as the backup to restore. Raises Unusable.

        It has if its own backup ends with the same writes, or if it or a predecessor contains this backup's last put.
        """
        if not self.has_terms_of_backup(header):
            return False
        if header.base.fingerprint == self.ending.fingerprint:
            return True
        return any(map(self._has_last_put, itertools.islice(self._with_predecessors(header), _SEARCHED_INCREMENTS)))

    def may_continue_backup(self, header: Header) -> bool:
        """Returns whether an increment fits the backup's end, but the lost one before it would have to prove that."""
        fits = header.first == self.start + 1 and header.since == self.ending.revision
        is_orphan = bool(header.previous_digest) and list(self._with_predecessors(header)) == [header]
        return fits and is_orphan and self.has_terms_of_backup(header)

    def precedes_backup(self, header: Header) -> bool:
        """Returns whether the backup has the put with which an earlier increment ends. Raises Unusable and OSError."""
        put = read_put(self._request.snapshot, header.last_revision) if header.last_revision else None
        if put is None or not self.has_terms_of_backup(header):
            return False
        with self._found.open_copy(header) as increment:
            return any(has_put(entry["Data"], put) for entry in increment.entries())

    def has_terms_of_backup(self, header: Header) -> bool:
        """Returns whether an increment's Raft terms agree with that of the backup, if known. Raises Unusable."""
        term = self.ending.term
        with self._found.open_copy(header) as increment:
            return not term or all(
                entry["Term"] <= term if entry["Index"] <= self.start else entry["Term"] >= term
                for entry in increment.entries()
            )

    def _with_predecessors(self, header: Header | None) -> t.Iterator[Header]:
        """Yields an increment, and then those of its series that it continues, the latest first."""
        while header:
            yield header
            digest = header.previous_digest
            earlier = itertools.chain.from_iterable(map(self._found.headers, self._selection.preceding(header.name)))
            header = next((previous for previous in earlier if previous.last_digest == digest), None)

    def _has_last_put(self, header: Header) -> bool:
        """Returns whether an increment has the last put of the backup. Raises Unusable."""
        if not self.ending.puts:
            return False
        last_put = min(self.ending.puts, key=lambda put: put.age)
        with self._found.open_copy(header) as increment:
            earlier = (entry for entry in increment.entries() if entry["Index"] <= self.start)
            return any(has_put(entry["Data"], last_put) for entry in earlier)


def continues(increment: Increment, previous: Header) -> bool:
    """Returns whether an increment directly follows, or contains, the last write of the `previous` increment."""
    if increment.header.first == previous.last + 1:
        return increment.header.previous_digest == previous.last_digest
    shared = (entry for entry in increment.entries() if entry["Index"] == previous.last)
    return any(entry_digest(entry) == previous.last_digest for entry in shared)
