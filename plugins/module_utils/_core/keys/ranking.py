# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Chooses the groups of deletions that are listed as possible accidents, and counts the others."""

from __future__ import annotations

from collections import Counter

from ..records.keys import HiddenData
from .groups import Group

_SHOWN_HIGHEST = 5
_SHOWN_LATEST = 3
_SHOWN_PER_PATTERN = 3
_SHOWN_WITH_SELECTION = 100
_SHOWN_AREAS = 10
_MAX_GROUPS = 1000
_MAX_AREAS = 1000


class Ranking:
    """The groups of deletions to list: those most like an accident, and the latest.

    If the user has selected keys, only groups with such keys count.
    """

    def __init__(self, has_selection: bool) -> None:
        self._has_selection = has_selection
        self._groups: list[Group] = []
        self._hidden_groups = 0
        self._hidden_keys = 0
        # The highest score of a hidden group in each area.
        self._hidden_areas: dict[str, float] = {}

    def add(self, group: Group) -> None:
        if self._has_selection and not group.is_selected:
            return
        self._groups.append(group)
        if len(self._groups) > _MAX_GROUPS:
            self._hide_surplus()

    def result(self) -> tuple[list[Group], HiddenData]:
        """Returns the groups of deletions to list (the most suspicious, then the latest), and a summary of the rest."""
        self._hide_surplus()
        areas = list(self._hidden_areas)
        hidden: HiddenData = {
            "group_count": self._hidden_groups,
            "key_count": self._hidden_keys,
            "patterns": areas[:_SHOWN_AREAS],
            "has_more_patterns": len(areas) > _SHOWN_AREAS,
        }
        return self._groups, hidden

    def _hide_surplus(self) -> None:
        """Drops the groups that will not be listed, and adds them to the summary of hidden groups."""
        shown = self._groups_to_list()
        shown_ids = set(map(id, shown))
        areas = self._hidden_areas
        for group in self._groups:
            if id(group) in shown_ids:
                continue
            self._hidden_groups += 1
            self._hidden_keys += group.key_count
            for area in sorted(group.areas):
                areas[area] = max(areas.get(area, 0), group.score)
        self._hidden_areas = dict(sorted(areas.items(), key=lambda area: -area[1])[:_MAX_AREAS])
        self._groups = shown

    def _groups_to_list(self) -> list[Group]:
        """Returns the groups with the highest scores, followed by the latest groups unless keys are selected."""
        # Of two equal groups the later one ranks higher, because the earlier one may have been denied.
        by_entry = sorted(self._groups, key=lambda group: -group.last_entry)
        by_score = sorted(by_entry, key=lambda group: -group.score)
        if self._has_selection:
            return by_score[:_SHOWN_WITH_SELECTION]
        highest = _without_repetitions(by_score)[:_SHOWN_HIGHEST]
        return highest + [group for group in by_entry[:_SHOWN_LATEST] if group not in highest]


def _without_repetitions(groups: list[Group]) -> list[Group]:
    """Returns the groups of deletions, with only the first few for each key pattern."""
    # A job that regularly deletes the same keys would otherwise fill the list.
    occurrences: Counter[str] = Counter()
    kept = []
    for group in groups:
        pattern = group.targets[0].pattern
        occurrences[pattern] += 1
        if occurrences[pattern] <= _SHOWN_PER_PATTERN:
            kept.append(group)
    return kept
