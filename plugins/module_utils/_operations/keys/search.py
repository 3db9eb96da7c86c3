# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Searches the increments and a member's WAL for the deletions since a backup. Changes nothing."""

from __future__ import annotations

import contextlib
import typing as t

from ..._core.archive.target import period_text
from ..._core.keys.accidents import Accidents, SelectedWrites
from ..._core.keys.kubernetes.collector import Collectors
from ..._core.keys.kubernetes.layout import MANAGER_LEASE
from ..._core.keys.patterns import Selection
from ..._core.records.keys import DeletionData, SearchData
from ..._formats.kubernetes_objects import lease_holder
from ..._formats.raft.continuation import EntryReader
from ..._formats.raft.key_writes import LoggedWrite, WriteReader, visit_writes
from ..archive.bundle import archived_writes, increments_in
from ..data.raft_files import Unreadable, read_entries
from ..restore.member_logs import Paths
from ..restore.replay_source import Archived, Source
from .outline import Outline
from .sources import save_write, without_value


class Search:
    """A search of the writes that follow the state in `outline`. `source_entry` is that of the keys to restore."""

    def __init__(self, outline: Outline, patterns: t.Sequence[str], source_entry: int) -> None:
        holders = {bytes.fromhex(root): holder for root, holder in outline.managers.items()}
        self._accidents = Accidents(
            outline.keys, holders, outline.marked, patterns, outline.selected, outline.extensions
        )
        self._collectors = Collectors(holders, Selection(patterns), source_entry, outline.extensions)
        self._selected = SelectedWrites(patterns)

    def add(self, logged: LoggedWrite, is_bulk: bool = False) -> None:
        """Processes the next write. `is_bulk` is as in Write."""
        write = without_value(logged, is_bulk)
        if write.is_revocation:
            return
        self._accidents.add(write)
        self._selected.add(write)
        self._collectors.add(write)
        if logged.value and logged.key.endswith(MANAGER_LEASE):
            self._collectors.holders[logged.key[: -len(MANAGER_LEASE)]] = lease_holder(logged.value)

    def finish(self) -> SearchData:
        deletions, hidden = self._accidents.finish()
        return {
            "deletions": deletions,
            "hidden": hidden,
            "writes": self._selected.shown(),
            "write_count": self._selected.count,
            "has_deletion_after_put": self._selected.has_deletion_after_put,
            "collectors": sorted(self._collectors.found),
            "times": {},
        }


def search_log(
    outline: Outline, source: Source, last_index: int, committed: int, patterns: t.Sequence[str], source_entry: int
) -> SearchData:
    """Returns the groups of deletions since a backup, and the writes to the keys that match `patterns`.

    Reads the archived and logged entries up to `committed`. Raises Unreadable if the WAL lacks an entry up to
    `last_index`.
    """
    search = Search(outline, patterns, source_entry)
    start = outline.ending.raft_index
    if source.archived:
        for entry in archived_writes(source.archived.path, start, committed):
            visit_writes(entry, search.add)
        start = source.archived.last_index
    if source.paths:
        _read_log(source.paths, WriteReader(start, search.add), last_index, committed)
    found = search.finish()
    if source.archived:
        found["times"] = _deletion_periods(source.archived, found["deletions"])
    return found


def save_logged_writes(
    paths: Paths, patterns: t.Sequence[str], start: int | None, committed: int, file: t.IO[bytes]
) -> None:
    """Saves a WAL's writes to the keys that match `patterns`, and its revocations, up to the entry `committed`.

    Raises Unreadable if it lacks an entry after `start`. With None, saves whatever it has, even if uncommitted.
    """
    selection = Selection(patterns)

    def save(logged: LoggedWrite) -> None:
        if not logged.key or selection.may_overlap(logged.key, logged.range_end):
            save_write(file, without_value(logged))

    if start is None:
        with contextlib.suppress(Unreadable):
            read_entries(*paths, 0, EntryReader(0, lambda entry: visit_writes(entry, save)))
    else:
        _read_log(paths, WriteReader(start, save), committed, committed)


def _read_log(paths: Paths, reader: WriteReader, last_index: int, committed: int) -> None:
    """Has the reader visit the WAL's writes up to `committed`.

    Raises Unreadable if the WAL ends before `last_index`.
    """
    problem = ""
    try:
        read_entries(*paths, reader.start, reader)
    except Unreadable as error:
        problem = str(error)
    _term, last_readable = reader.end(is_whole=not problem)
    if last_readable < last_index:
        raise Unreadable(problem or f"the WAL has no entry after {last_readable}")
    reader.release(min(last_readable, committed))


def _deletion_periods(archived: Archived, deletions: t.Sequence[DeletionData]) -> dict[str, str]:
    """Returns the period in which each archived group of deletions began, by the index of its first entry."""
    indexes = [group["until"] + 1 for group in deletions if group["until"] is not None]
    times: dict[str, str] = {}
    for increment in increments_in(archived.path):
        header = increment.header
        for index in filter(header.name.has_entry, indexes):
            times.setdefault(str(index), period_text(header.not_before, header.not_after))
    return times
