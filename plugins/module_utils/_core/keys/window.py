# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Groups any number of deletions in constant memory, by dividing a limited number at a time."""

from __future__ import annotations

import typing as t

from .bursts import Burst
from .groups import Group
from .ranking import Ranking
from .writes import Deletion

_MAX_DELETIONS = 10_000
# The last deletions of a long burst stay in the window, to be joined with those that follow.
_OVERLAP = 100


class Window:
    """A bounded buffer that groups deletions, and passes each deletion to the ranking in exactly one group."""

    def __init__(
        self, divide: t.Callable[[list[Deletion]], list[Burst]], summarize: t.Callable[[Burst], Group], ranking: Ranking
    ) -> None:
        self._divide = divide
        self._summarize = summarize
        self._ranking = ranking
        self._deletions: list[Deletion] = []
        self._added: list[Deletion] = []
        # The summarized part of each unfinished burst, by the entry and the key of its next deletion.
        self._heads: dict[tuple[int, bytes], Group] = {}

    def add(self, deletion: Deletion) -> None:
        """Buffers a deletion. Once the buffer is full, passes the finished bursts of deletions to the ranking."""
        self._added.append(deletion)
        if len(self._added) < _MAX_DELETIONS:
            return
        recent_entry = self._added[-_MAX_DELETIONS // 4].entry
        for burst in self._take_bursts():
            self._keep_or_rank(burst, recent_entry)

    def close(self) -> None:
        """Passes all buffered deletions to the ranking."""
        for burst in self._take_bursts():
            self._ranking.add(self._group_of(burst))

    def _take_bursts(self) -> list[Burst]:
        """Empties the buffer, and returns its deletions divided into bursts."""
        bursts = self._divide(self._deletions + self._added)
        self._deletions = []
        self._added = []
        parts = []
        for burst in bursts:
            parts += self._split_newer(burst)
        return parts

    def _split_newer(self, burst: Burst) -> list[Burst]:
        """Splits off the deletions of keys that did not exist when an already summarized part of the burst began."""
        heads = [self._heads[place] for place in map(_entry_and_key, burst.deletions) if place in self._heads]
        if not heads:
            return [burst]
        begun = min(burst.begun, *(head.begun for head in heads))
        older = [deletion for deletion in burst.deletions if deletion.created < begun]
        newer = [deletion for deletion in burst.deletions if deletion.created >= begun]
        return [Burst(deletions) for deletions in (older, newer) if deletions]

    def _keep_or_rank(self, burst: Burst, recent_entry: int) -> None:
        """Passes a finished or routine burst to the ranking, and keeps any other in the buffer.

        A burst may continue if it has a deletion after `recent_entry`. Of a long one, only the end is kept, and the
        rest is summarized.
        """
        deletions = sorted(burst.deletions, key=lambda deletion: deletion.entry)
        if deletions[-1].entry <= recent_entry or burst.is_routine:
            self._ranking.add(self._group_of(burst))
        elif deletions[0].entry > recent_entry or len(deletions) <= _OVERLAP:
            self._deletions += deletions
        else:
            kept = deletions[-_OVERLAP:]
            burst.deletions = deletions[:-_OVERLAP]
            self._heads[_entry_and_key(kept[0])] = self._group_of(burst)
            self._deletions += kept

    def _group_of(self, burst: Burst) -> Group:
        """Returns the summary of a burst of deletions, merged with its earlier parts that have left the buffer."""
        heads = [self._heads.pop(place) for place in map(_entry_and_key, burst.deletions) if place in self._heads]
        burst.begun = min([burst.begun, *(head.begun for head in heads)])
        group = self._summarize(burst)
        for head in heads:
            group = head.continued_by(group)
        return group


def _entry_and_key(deletion: Deletion) -> tuple[int, bytes]:
    return deletion.entry, deletion.key
