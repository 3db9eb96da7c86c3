# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# Note that this module util is **PRIVATE** to the collection. It can have breaking changes at any time.
# Do not use this from other collections or standalone plugins/modules!
"""Divides one user's deletions in one scope into bursts.

All keys of a burst existed when it began, so one entry restores them. Locks and queues delete what was just created, so
their bursts stay small, however many keys they delete.
"""

from __future__ import annotations

import typing as t
from collections import OrderedDict

from .groups import SERIES, Deletion, Group, Ranking, Scope, group_of

# In entries. A few deletions belong together only if they are near each other, and a series up to the larger gap.
NEAR = 20
_MAX_GAP = 1000
# How many times faster a series must be to count as a new burst: after a few deletions, and after another series.
_SPEEDUP_AFTER_FEW = 10
_SPEEDUP_AFTER_SERIES = 4
# The deletions that are divided at once, and how many of their bursts are of interest.
_WINDOW = 1000
_BURSTS_PER_WINDOW = 5
_MAX_BUFFERED = 20_000

Burst = t.List[Deletion]


def _bursts(deletions: list[Deletion]) -> t.Iterator[Burst]:
    """Yields the heaviest bursts, and the last deletion. The deletions are in the order in which they began."""
    remaining = deletions
    for _round in range(_BURSTS_PER_WINDOW):
        if not remaining:
            return
        begun = _best_beginning(remaining)
        burst = [deletion for deletion in remaining if deletion.existed_before(begun)]
        speedup = _find_speedup(burst)
        if speedup:
            yield from _bursts([deletion for deletion in remaining if deletion.begun < speedup])
            yield from _bursts([deletion for deletion in remaining if deletion.begun >= speedup])
            return
        yield burst
        remaining = [deletion for deletion in remaining if not deletion.existed_before(begun)]
    if remaining:
        yield remaining[-1:]


def _best_beginning(deletions: list[Deletion]) -> int:
    """Returns the last entry before which the most keys existed. A key weighs more, the longer it has existed."""
    changes = []
    for deletion in deletions:
        weight = deletion.lifetime.bit_length()
        changes += [(deletion.created, weight), (deletion.begun, -weight)]
    total = 0
    best = (0, 0)
    for entry, change in sorted(changes):
        best = max(best, (total, entry))
        total += change
    return best[1]


def _find_speedup(burst: Burst) -> int:
    """Returns the entry at which a much faster series begins, or 0."""
    gaps = [later.begun - earlier.begun for earlier, later in zip(burst, burst[1:])]
    for start in range(1, len(burst) - SERIES + 1):
        later_gap = max(1.0, (burst[start + SERIES - 1].begun - burst[start].begun) / (SERIES - 1))
        limit = later_gap * (_SPEEDUP_AFTER_FEW if start < SERIES else _SPEEDUP_AFTER_SERIES)
        if gaps[start - 1] > limit and _usual_gap(gaps[:start]) > limit:
            return burst[start].begun
    return 0


def _usual_gap(gaps: list[int]) -> float:
    """Returns the mean of a few gaps. For a series it is the median, so that a pause between batches does not count."""
    return sum(gaps) / len(gaps) if len(gaps) < SERIES else sorted(gaps)[len(gaps) // 2]


def _near_each_other(deletions: t.Iterable[Deletion]) -> list[Burst]:
    parts: list[Burst] = []
    for deletion in deletions:
        if not parts or deletion.begun - parts[-1][-1].begun > NEAR:
            parts.append([])
        parts[-1].append(deletion)
    return parts


class _Window:
    """The deletions of one user and scope that are not yet in a group."""

    def __init__(self, scope: Scope, ranking: Ranking) -> None:
        self.deletions: list[Deletion] = []
        self._scope = scope
        self._ranking = ranking
        # The earlier part of each burst that may continue, by its next deletion.
        self._heads: dict[Deletion, Group] = {}

    def add(self, deletion: Deletion) -> None:
        if self.deletions and deletion.entry - self.deletions[-1].entry > _MAX_GAP:
            self.flush()
        elif len(self.deletions) >= _WINDOW:
            self.flush(_WINDOW // 2)
        self.deletions.append(deletion)

    def flush(self, keep: int = 0) -> None:
        """Ranks the bursts, except those that begin within the last `keep` deletions."""
        deletions = sorted(self.deletions, key=lambda deletion: deletion.begun)
        kept = set(deletions[len(deletions) - keep :])
        heads = self._heads
        self._heads = {}
        for found in _bursts(deletions):
            if found[0] in kept:
                continue
            head = heads.pop(found[0], None)
            burst = [deletion for deletion in found if deletion.existed_before((head or found[0]).begun)]
            if len(burst) > SERIES and burst[-SERIES] in kept:
                self._heads[burst[-SERIES]] = group_of(self._scope, burst[:-SERIES], head)
                kept.difference_update(burst[:-SERIES])
            else:
                self._rank(burst, head)
                kept.difference_update(burst)
        for head in heads.values():
            self._ranking.add(head)
        self.deletions = [deletion for deletion in self.deletions if deletion in kept]

    def _rank(self, burst: Burst, head: Group | None) -> None:
        if head or len(burst) >= SERIES:
            self._ranking.add(group_of(self._scope, burst, head))
            return
        # A few deletions are listed only in their narrowest scope.
        for part in _near_each_other(deletion for deletion in burst if deletion.scopes[0] == self._scope):
            self._ranking.add(group_of(self._scope, part))


class Bursts:
    """Passes the bursts to the ranking. To limit its memory, it ends those of the least recently used scopes."""

    def __init__(self, ranking: Ranking) -> None:
        self._ranking = ranking
        self._windows: OrderedDict[tuple[str, Scope], _Window] = OrderedDict()
        self._buffered = 0

    def add(self, scope: Scope, deletion: Deletion) -> None:
        window = self._windows.pop((deletion.user, scope), None) or _Window(scope, self._ranking)
        self._windows[deletion.user, scope] = window
        self._buffered -= len(window.deletions)
        window.add(deletion)
        self._buffered += len(window.deletions)
        self._reduce(_MAX_BUFFERED)

    def close(self) -> None:
        self._reduce(0)

    def _reduce(self, limit: int) -> None:
        while self._buffered > limit:
            _name, window = self._windows.popitem(last=False)
            self._buffered -= len(window.deletions)
            window.flush()
