# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Compares a database that is being replayed with the increments' checkpoints and the members' databases."""

from __future__ import annotations

import contextlib
import typing as t

from ..._core.backup.checkpoints import (
    UNKNOWN,
    Changes,
    Checkpoint,
    Comparison,
    NewestVersions,
    comparable_checkpoint,
    compare_keys,
    replay_stops,
    state_difference,
)
from ..._formats.raft.continuation import EntryReader, written_keys
from ..._formats.raft.origin import EntryReached
from ..._formats.spill import SpilledPartitions
from ..._formats.wire_format import Fields
from ..archive.bundle import archived_changes, archived_writes, increments_in
from ..data.checkpoints import key_digest, read_changes, read_checkpoint
from ..data.database_file import database_path
from ..data.raft_files import Unreadable, read_entries
from .history_check import Ending
from .replay_source import Source

_ARCHIVE = "The archived member"
_MEMBER = "The member of this WAL"


class Original:
    """What the original cluster is known to have had after the end of a backup, for a replay up to `last_index`.

    `members` has a checkpoint for some hosts. The constructor reads the database of the source's member at once,
    because a running etcd may compact it. `directory` is for temporary files.
    """

    def __init__(
        self, source: Source, ending: Ending, members: t.Mapping[str, Checkpoint], last_index: int, directory: str
    ) -> None:
        self._directory = directory
        self._source = source
        self._ending = ending
        self._last_index = last_index
        # Members may disagree, so each one's last state is compared.
        self._states = {f"The member on {host}": checkpoint for host, checkpoint in members.items()}
        self._archived: list[Checkpoint] = []
        self._stored: Changes | None = None
        if source.archived:
            self._read_archive(source.archived.path)
        if source.paths:
            self._read_database(database_path(source.paths.data_dir))

    def _read_archive(self, path: str) -> None:
        """Reads the checkpoints of the increments in a bundle file."""
        for increment in increments_in(path):
            checkpoint = increment.header.checkpoint
            if checkpoint:
                self._archived.append(checkpoint)
            if checkpoint and checkpoint.index <= self._last_index:
                self._states[f"The member {increment.header.member_id}"] = checkpoint

    def _read_database(self, path: str) -> None:
        """Reads a member's key versions since the backup, unless its database is unreadable."""
        checkpoint = read_checkpoint(path)
        self._stored = checkpoint and read_changes(path, self._ending.revision, checkpoint, self._directory)
        if self._stored:
            self._states[_MEMBER] = self._stored.checkpoint

    @property
    def checkpoint_indexes(self) -> list[int]:
        """The entries at which the original's keys are known, in order."""
        stored = [self._stored.checkpoint] if self._stored else []
        return sorted({checkpoint.index for checkpoint in (*self._archived, *stored)})

    def stops(self) -> list[int]:
        """Returns the entries after which the replay must be compared, in order."""
        return replay_stops((*self._states.values(), *self._archived[-1:]), self._ending.raft_index, self._last_index)

    def compare(self, path: str) -> Comparison:
        """Compares a replayed database file with the original at the same entry."""
        replayed = read_checkpoint(path)
        if replayed is None:
            return UNKNOWN
        for label, state in self._states.items():
            difference = state_difference(state, replayed) if state.index >= replayed.index else ""
            if difference:
                return Comparison(f"{label} had {difference}")
        comparison = UNKNOWN
        archived = next((checkpoint for checkpoint in self._archived if checkpoint.index >= replayed.index), None)
        if archived and self._source.archived:
            changes = archived_changes(self._source.archived.path, archived)
            comparison = self._compare_with(_ARCHIVE, archived, changes, path, replayed)
        if comparison == UNKNOWN and self._stored:
            stored = comparable_checkpoint(self._stored.checkpoint, replayed, self._states.values())
            if stored:
                comparison = self._compare_with(_MEMBER, stored, [self._stored], path, replayed)
        return comparison

    def _compare_with(
        self, label: str, checkpoint: Checkpoint, changes: t.Iterable[Changes], path: str, replayed: Checkpoint
    ) -> Comparison:
        """Compares the database at `path` with a checkpoint at the same or a later entry, and the changes up to it."""
        expected = NewestVersions(self._ending.revision, replayed.revision, changes, SpilledPartitions(self._directory))
        own_changes = read_changes(path, expected.start, replayed, self._directory)
        if own_changes is None:
            return UNKNOWN
        actual = NewestVersions(expected.start, replayed.revision, [own_changes], SpilledPartitions(self._directory))
        comparison = compare_keys(
            checkpoint, replayed, expected, actual, lambda key: self._may_write(key, replayed.index, checkpoint.index)
        )
        return Comparison(f"{label} had {comparison.difference}") if comparison.difference else comparison

    def _may_write(self, key: int, start: int, last_index: int) -> bool:
        """Returns whether an entry after `start`, up to `last_index`, may write the key with this digest."""
        paths, archived = self._source

        def visit(entry: Fields) -> None:
            if entry["Index"] <= last_index and key in map(key_digest, written_keys(entry)):
                raise EntryReached

        with contextlib.suppress(EntryReached, Unreadable):
            if archived:
                for entry in archived_writes(archived.path, start, last_index):
                    visit(entry)
                start = max(start, archived.last_index)
            if paths and start < last_index:
                start = read_entries(*paths, start, EntryReader(start, visit))
            # An entry that cannot be read may write any key.
            return start < last_index
        return True
