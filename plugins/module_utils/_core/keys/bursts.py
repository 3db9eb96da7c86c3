# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# Note that this module util is **PRIVATE** to the collection. It can have breaking changes at any time.
# Do not use this from other collections or standalone plugins/modules!
"""Finds the deletions by one user in one scope that follow each other closely.

Every key of a burst existed when the burst began. Locks and queues delete what was just created, so their bursts stay
small, however many keys they delete.
"""

from __future__ import annotations

from collections import deque

from .existing import Recent
from .groups import SERIES, Deletion, Group, Ranking, Scope, group_of

# In entries. A few deletions belong together only if they are near each other, and a series up to the larger gap.
NEAR = 20
_MAX_GAP = 1000
# How many times faster a series must be to count as a new burst: after a few deletions, and after another series.
_SPEEDUP_AFTER_FEW = 10
_SPEEDUP_AFTER_SERIES = 4
_MAX_OPEN_SCOPES = 500
_BURSTS_PER_SCOPE = 3
_MAX_INHERITED = 128


class _Burst:
    """`_tail` has the latest deletions, and `_head` sums up the others."""

    def __init__(self, scope: Scope, inherited: list[Deletion], ranking: Ranking) -> None:
        self._scope = scope
        self._ranking = ranking
        self._head: Group | None = None
        self._tail: list[Deletion] = []
        # Without the inherited ones, which a queue would otherwise pass on with each deletion.
        self._own: deque[Deletion] = deque(maxlen=_MAX_INHERITED)
        for deletion in inherited:
            self._append(deletion)

    @property
    def requests(self) -> int:
        return len(self._tail) + (self._head.requests if self._head else 0)

    def is_over(self, entry: int) -> bool:
        return entry - self._tail[-1].entry > _MAX_GAP

    def accepts(self, deletion: Deletion) -> bool:
        begun = (self._head or self._tail[0]).begun
        return deletion.created < begun <= deletion.begun + _MAX_GAP and not self.is_over(deletion.entry)

    def shared_with(self, deletion: Deletion) -> list[Deletion]:
        """Returns the deletions since that key was created. An accident may have begun with older keys."""
        if not deletion.created or self.is_over(deletion.entry):
            return []
        return [earlier for earlier in self._own if earlier.begun > deletion.created]

    def add(self, deletion: Deletion) -> None:
        self._own.append(deletion)
        self._append(deletion)

    def _append(self, deletion: Deletion) -> None:
        self._tail.append(deletion)
        if len(self._tail) <= SERIES:
            return
        self._head = group_of(self._scope, [self._tail.pop(0)], self._head)
        if self._has_sped_up(self._head):
            self._ranking.add(self._head)
            self._head = None

    def _has_sped_up(self, head: Group) -> bool:
        start = self._tail[0].entry
        tail_gap = max(1.0, (self._tail[-1].entry - start) / (SERIES - 1))
        head_gap = min(start - head.last_entry, (start - head.first.entry) / head.requests)
        return head_gap > tail_gap * (_SPEEDUP_AFTER_FEW if head.requests < SERIES else _SPEEDUP_AFTER_SERIES)

    def close(self) -> None:
        if self.requests >= SERIES:
            self._ranking.add(group_of(self._scope, self._tail, self._head))
            return
        parts: list[list[Deletion]] = []
        # The others are also in a burst of their narrowest scope.
        for deletion in filter(self._is_direct, self._tail):
            if not parts or deletion.entry - parts[-1][-1].entry > NEAR:
                parts.append([])
            parts[-1].append(deletion)
        for part in parts:
            self._ranking.add(group_of(self._scope, part))

    def _is_direct(self, deletion: Deletion) -> bool:
        return deletion.scopes[0] == self._scope


class Bursts:
    """Keeps the largest bursts and the newest of each user and scope open, so that routine work splits no accident."""

    def __init__(self, ranking: Ranking) -> None:
        self._ranking = ranking
        self._open: Recent[tuple[str, Scope], list[_Burst]] = Recent(_MAX_OPEN_SCOPES)

    def add(self, scope: Scope, deletion: Deletion) -> None:
        bursts = self._open.items.get((deletion.user, scope), [])
        accepting = [burst for burst in bursts if burst.accepts(deletion)]
        if not accepting:
            accepting = [_Burst(scope, bursts[-1].shared_with(deletion) if bursts else [], self._ranking)]
            if len(bursts) == _BURSTS_PER_SCOPE:
                bursts.sort(key=lambda burst: (not burst.is_over(deletion.entry), burst.requests))
                bursts.pop(0).close()
            bursts += accepting
        for burst in accepting:
            burst.add(deletion)
        for burst in self._open.store((deletion.user, scope), bursts) or ():
            burst.close()

    def close(self) -> None:
        for bursts in self._open.items.values():
            for burst in bursts:
                burst.close()
