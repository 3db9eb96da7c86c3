# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Chooses by their names which increments a restore reads. Their content decides whether it uses them."""

from __future__ import annotations

import bisect
import typing as t

from .increments import Header, Name


class Wanted(t.NamedTuple):
    """The backup to continue. Without a record, `cluster_id` is empty and `taken_at` is 0."""

    file_name: str
    member_ids: t.Sequence[str]
    cluster_id: str
    taken_at: float


class Selection:
    """A directory may have the series of several backups, hosts and clusters."""

    def __init__(self, wanted: Wanted, names: t.Iterable[Name]) -> None:
        self._wanted = wanted
        self._series: dict[tuple[str, str], list[Name]] = {}
        for name in sorted(names, key=lambda name: name.last):
            self._series.setdefault(name.series, []).append(name)
        self._ends = {series: [name.last for name in names] for series, names in self._series.items()}

    def is_own(self, name: Name) -> bool:
        """Returns whether the increment was saved for the wanted backup."""
        return f"{name.backup}." in self._wanted.file_name and name.member_id in self._wanted.member_ids

    def first_candidates(self, start: int) -> list[Name]:
        """Returns those that may continue the backup, which ends with the entry `start`."""
        candidates = [name for name in self.candidates(start) if name.member_id in self._wanted.member_ids]
        # A cluster that was created again has the same IDs, and its first backup may have the same content.
        if any(self.is_own(names[0]) for names in self._series.values()):
            return [name for name in candidates if self.is_own(name)]
        return sorted(candidates, key=lambda name: (name.backup < self._wanted.file_name, name.backup))

    def candidates(self, reached: int) -> list[Name]:
        """Returns those that have the next entry. The shortest is first, because its times are the most exact."""
        found = []
        for series, names in self._series.items():
            position = bisect.bisect_right(self._ends[series], reached)
            # A run that was killed leaves an increment that the next one overlaps.
            found += [name for name in names[position : position + 2] if name.has_entry(reached + 1)]
        return sorted(found, key=lambda name: (name.last, name))

    def preceding(self, name: Name, count: int) -> list[Name]:
        """Returns the increment and those before it in its series, the latest first."""
        names = self._series[name.series]
        return names[names.index(name) :: -1][:count]

    def beyond(self, reached: int) -> t.Iterator[list[Name]]:
        """Yields, for each series that has any, the increments that end after this entry. The oldest is first."""
        for series, names in sorted(self._series.items()):
            later = names[bisect.bisect_right(self._ends[series], reached) :]
            if later:
                yield later

    def shows_gap(self, name: Name, header: Header | None, end: Header | None) -> bool:
        """Returns whether an unused increment has later writes of this cluster. `end` is the last one that is used.

        `header` is None if the increment cannot be read.
        """
        if self.is_own(name) or (end and name.series == end.name.series):
            return True
        is_of_member = name.member_id in self._wanted.member_ids
        if header is None:
            return is_of_member or name.backup >= (end.base.name if end else self._wanted.file_name)
        cluster_id = end.cluster_id if end else self._wanted.cluster_id
        if not is_of_member and header.cluster_id != cluster_id:
            return False
        # An earlier cluster with the same IDs may have reached higher indexes.
        return header.not_after >= (end.base.finished_at if end else self._wanted.taken_at)
