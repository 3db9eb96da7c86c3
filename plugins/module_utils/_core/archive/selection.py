# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Chooses the increments that a restore reads, by file name. Their content decides whether they are used."""

from __future__ import annotations

import bisect
import itertools
import typing as t
from collections import Counter

from ..backup.names import short_name, time_in_name
from .increments import Header, Name

_EARLIER_INCREMENTS = 20


class Wanted(t.NamedTuple):
    """The backup that is being restored. Without a metadata record, `cluster_id` is empty and `taken_at` is None.

    `is_alone` says that the increments are known to be of no other cluster with the same IDs.
    """

    file_name: str
    member_ids: t.Sequence[str]
    cluster_id: str
    taken_at: float | None
    is_alone: bool = False


class IncrementSelection:
    """An index of the increments in a directory, which may be those of several backups, hosts and clusters."""

    def __init__(self, wanted: Wanted, names: t.Iterable[Name]) -> None:
        self._wanted = wanted
        # An off-site command copies no metadata record.
        self.taken_at = wanted.taken_at or time_in_name(wanted.file_name)
        self._series: dict[tuple[str, str], list[Name]] = {}
        for name in sorted(names, key=lambda name: name.last):
            self._series.setdefault(name.series, []).append(name)
        self._ends = {series: [name.last for name in names] for series, names in self._series.items()}
        # For each increment, the first entry that it or a later one of its series has.
        self._starts = {
            series: list(itertools.accumulate((name.first for name in reversed(names)), min))[::-1]
            for series, names in self._series.items()
        }

    def is_own(self, name: Name) -> bool:
        """Returns whether the increment was saved for the backup that is being restored."""
        return f"{name.backup}." in self._wanted.file_name and name.member_id in self._wanted.member_ids

    def first_candidates(self, start: int) -> list[Name]:
        """Returns the increments that may continue the backup, which ends with the entry `start`."""
        candidates = [name for name in self.candidates(start) if name.member_id in self._wanted.member_ids]
        if self._wanted.is_alone:
            return sorted(candidates, key=lambda name: not self.is_own(name))
        # A cluster that was created again has the same IDs, and its first backup may have the same content.
        if any(self.is_own(names[0]) for names in self._series.values()):
            return [name for name in candidates if self.is_own(name)]
        return sorted(candidates, key=lambda name: (name.backup < self._wanted.file_name, name.backup))

    def candidates(self, reached: int) -> list[Name]:
        """Returns the increments that have the entry after `reached`, the shortest first."""
        candidates = []
        for series, names in self._series.items():
            position = bisect.bisect_right(self._ends[series], reached)
            # Increments overlap after a killed run, and after a fork.
            end = bisect.bisect_right(self._starts[series], reached + 1)
            candidates += [name for name in names[position:end] if name.has_entry(reached + 1)]
        # The shortest increment has the most exact times.
        return sorted(candidates, key=lambda name: (name.last, name))

    def earlier(self, start: int) -> t.Iterator[Name]:
        """Yields those of the members' increments up to the entry `start` that may show a fork.

        They are the first and the last of each series, and any that overlap. Reading all would take too long.
        """
        for series, names in self._series.items():
            if series[1] not in self._wanted.member_ids:
                continue
            count = bisect.bisect_right(self._ends[series], start)
            firsts = Counter(name.first for name in names)
            for position, name in enumerate(names[:count]):
                if not 0 < position < count - _EARLIER_INCREMENTS or firsts[name.first] > 1:
                    yield name

    def preceding(self, name: Name) -> list[Name]:
        """Returns the increments that end directly before the named one in its series."""
        ends = self._ends[name.series]
        return self._series[name.series][
            bisect.bisect_left(ends, name.first - 1) : bisect.bisect_left(ends, name.first)
        ]

    def beyond(self, reached: int) -> t.Iterator[list[Name]]:
        """Yields, for each series that has any, the increments that end after the entry `reached`, the oldest first."""
        for series, names in sorted(self._series.items()):
            later = names[bisect.bisect_right(self._ends[series], reached) :]
            if later:
                yield later

    def is_of_cluster(self, header: Header, end: Header | None) -> bool:
        """Returns whether an increment has the IDs of the restored cluster. `end` is the last used one, if any."""
        cluster_id = end.cluster_id if end else self._wanted.cluster_id
        return header.cluster_id == cluster_id if cluster_id else header.member_id in self._wanted.member_ids

    def shows_gap(self, name: Name, header: Header | None, end: Header | None) -> bool:
        """Returns whether an increment that the restore does not use has later writes of the restored cluster.

        `header` is None if that increment cannot be read. `end` is the header of the last used increment, if any.
        """
        if self.is_own(name) or (end and name.series == end.name.series):
            return True
        backup_time: float | None
        if end:
            backup_name = short_name(end.base.name)
            backup_time = end.base.finished_at
            cluster_id = end.cluster_id
        else:
            backup_name = self._wanted.file_name
            backup_time = self.taken_at
            cluster_id = self._wanted.cluster_id
        is_of_member = name.member_id in self._wanted.member_ids
        if header is None:
            return is_of_member or name.backup >= backup_name
        if not is_of_member and header.cluster_id != cluster_id:
            return False
        # An earlier cluster with the same IDs may have reached higher indexes.
        return backup_time is None or header.not_after >= backup_time
