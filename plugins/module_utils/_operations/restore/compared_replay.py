# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A replay that stops wherever it can be compared with the original cluster, and locates a difference."""

from __future__ import annotations

import contextlib
import os
import shutil
import typing as t

from ..._client.errors import EtcdError
from ..._core.backup.checkpoints import UNKNOWN, Comparison
from ..._core.backup.point_in_time import replay_differs
from ..._core.backup.snapshots import Snapshot
from ..._core.refusals.refusal import REPLAY_DIFFERS
from ..backup.staging import require_room
from ..cluster.exceptions import Refused
from ..data.database_file import database_path
from ..data.raft_files import Unreadable
from .application import apply_entries
from .comparison import Original
from .data_dir_copy import copy_database
from .replay_source import Source


class Replayed(t.NamedTuple):
    """The outcome of a replay. `verified_index` is the last entry after which it was equal to the original.

    `snapshot` describes the result, once it has become a verified snapshot.
    """

    verified_index: int
    warnings: list[str]
    snapshot: Snapshot | None = None


class ComparedReplay:
    """A replay with the etcd binary `program`. The caller deletes the directory `work`."""

    def __init__(self, program: str, source: Source, original: Original, work: str) -> None:
        self._program = program
        self._source = source
        self._original = original
        self._copy = os.path.join(work, "data")
        os.makedirs(work, 0o700, exist_ok=True)

    def run(self, path: str, start: int, last_index: int, accept: t.Sequence[str]) -> Replayed:
        """Applies the entries after `start` to the database file `path`. Refuses a difference, unless it is accepted.

        Raises Refused, Unreadable, EtcdError and OSError, after which the file may be gone.
        """
        stops = self._original.stops()
        self._begin_with(path, keeps_file=bool(stops))
        reached = start
        verified = start
        warnings = []
        for stop in stops:
            try:
                comparison = self._advance(self._copy, reached, stop)
            except EtcdError as error:
                # After a shift, a logged compaction may lose keys, and etcd exits when it reads them.
                found, difference = self._bisect(path, start, stop)
                if not difference or REPLAY_DIFFERS in accept:
                    raise
                raise Refused(replay_differs(difference, max(verified, found), accept)) from error
            if comparison == UNKNOWN and stop == last_index:
                # A later checkpoint verifies nothing, because the keys that differ may have been overwritten by then.
                comparison = Comparison(self._look_ahead(stop).difference)
            reached = stop
            if comparison.difference and REPLAY_DIFFERS in accept:
                warnings.append(f"The replay differs from the original cluster. {comparison.difference}.")
                break
            if comparison.difference:
                found, _difference = self._bisect(path, start, stop)
                raise Refused(replay_differs(comparison.difference, max(verified, found), accept))
            if comparison.is_verified:
                verified = stop
        apply_entries(self._program, self._source, self._copy, reached, last_index)
        os.replace(database_path(self._copy), path)
        return Replayed(verified, warnings)

    def _advance(self, copy: str, start: int, last_index: int) -> Comparison:
        """Applies the entries after `start`, up to `last_index`, to a data directory, and compares the result."""
        apply_entries(self._program, self._source, copy, start, last_index)
        return self._original.compare(database_path(copy))

    def _look_ahead(self, reached: int) -> Comparison:
        """Continues a copy of the replay to the next checkpoint, for an entry that the original has compacted."""
        later = [index for index in self._original.checkpoint_indexes if index > reached]
        copy = f"{self._copy}.ahead"
        try:
            with contextlib.suppress(Refused, Unreadable, EtcdError):
                if later:
                    _copy_with_room(database_path(self._copy), copy)
                    return self._advance(copy, reached, later[0])
            return UNKNOWN
        finally:
            shutil.rmtree(copy, ignore_errors=True)

    def _bisect(self, path: str, start: int, differing: int) -> tuple[int, str]:
        """Returns the last entry before `differing` that is verified, and the first difference that it has seen.

        Consumes the database file `path`, which ends with the entry `start`.
        """
        verified = start
        difference = ""
        while differing - start > 1 and os.path.exists(path):
            # Unlike the entries between them, checkpoints can always be compared.
            indexes = [index for index in self._original.checkpoint_indexes if start < index < differing]
            middle = indexes[len(indexes) // 2] if indexes else (start + differing) // 2
            self._begin_with(path, keeps_file=True)
            try:
                comparison = self._advance(self._copy, start, middle)
            except EtcdError:
                differing = middle
                continue
            if comparison.difference:
                differing = middle
                difference = comparison.difference
                continue
            os.replace(database_path(self._copy), path)
            start = middle
            if comparison.is_verified:
                verified = middle
        return verified, difference

    def _begin_with(self, path: str, keeps_file: bool) -> None:
        """Replaces the data directory with one that has the database at `path`. Keeps the file if there is room."""
        shutil.rmtree(self._copy, ignore_errors=True)
        if keeps_file:
            with contextlib.suppress(Refused):
                _copy_with_room(path, self._copy)
                return
        os.makedirs(os.path.dirname(database_path(self._copy)), 0o700)
        os.rename(path, database_path(self._copy))


def _copy_with_room(path: str, copy: str) -> None:
    """Copies a database into a new data directory. Raises Refused if that would leave no room for the entries."""
    require_room(copy, 2 * os.path.getsize(path))
    copy_database(path, copy)
