# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Searches the increments and a member's WAL for the deletions since a backup. Changes nothing."""

from __future__ import annotations

import typing as t

from ..._core.archive.target import period_text
from ..._core.keys.accidents import Accidents, SelectedWrites
from ..._core.keys.kubernetes.collector import Collectors
from ..._core.keys.kubernetes.layout import MANAGER_LEASE, Layout
from ..._core.keys.later_puts import LaterPuts
from ..._core.keys.patterns import Selection
from ..._core.keys.writes import Write
from ..._core.records.keys import DeletionData, SearchData
from ..._formats.kubernetes_objects import is_object, is_terminating, lease_holder
from ..._formats.raft.key_writes import LoggedWrite, WriteReader, visit_writes
from ..archive.bundle import archived_writes, increments_in
from ..data.raft_files import Unreadable, read_entries
from ..restore.member_logs import Paths
from ..restore.replay_source import Archived, Source
from .outline import Outline


class Search:
    """A search of the writes that follow the state in `outline`. `source_entry` is that of the keys to restore."""

    def __init__(self, outline: Outline, patterns: t.Sequence[str], source_entry: int) -> None:
        holders = {bytes.fromhex(root): holder for root, holder in outline.managers.items()}
        self._accidents = Accidents(
            outline.keys, holders, outline.marked, patterns, outline.selected, outline.extensions
        )
        self._collectors = Collectors(holders, Selection(patterns), source_entry, outline.extensions)
        self._selected = SelectedWrites(patterns)
        self._later_puts = LaterPuts(Selection(patterns), outline.checksums, Layout(holders, outline.extensions))

    def add(self, logged: LoggedWrite, is_bulk: bool = False) -> None:
        """Processes the next write. `is_bulk` is as in Write."""
        if logged.lease and logged.value is None:
            self._later_puts.revoke(logged.lease)
            return
        write = _without_value(logged, is_bulk)
        if logged.value is None:
            self._later_puts.delete(write)
        else:
            self._later_puts.put(write, logged.value, logged.lease)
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
            "lost_puts": self._later_puts.finish(deletions),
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


def _without_value(logged: LoggedWrite, is_bulk: bool) -> Write:
    """Converts a WAL write to a summary without its value.

    For a put, the summary says whether the value is a Kubernetes object, and whether that is marked for deletion.
    """
    if logged.value is None:
        return Write(logged.entry, logged.user, logged.key, logged.range_end, is_bulk=is_bulk)
    return Write(
        logged.entry,
        logged.user,
        logged.key,
        is_put=True,
        is_update=logged.is_update,
        is_object=is_object(logged.value),
        is_terminating=is_terminating(logged.value),
    )
