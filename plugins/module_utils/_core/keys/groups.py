# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# Note that this module util is **PRIVATE** to the collection. It can have breaking changes at any time.
# Do not use this from other collections or standalone plugins/modules!
"""Groups of deletions, and their ranking. A WAL has no times, so distances are counted in entries."""

from __future__ import annotations

import math
import typing as t
from collections import Counter

# From this many requests on, deletions are a series and not a coincidence.
SERIES = 10
# Of two nested groups of about the same size, the one with the narrower pattern comes first.
_WIDER_PENALTY = 0.9
# A wider group with fewer additional keys has only picked up routine deletions.
_MIN_ADDITIONAL_KEYS = 3
# A group is not listed beside one that contains it and is this many times larger.
_CONTAINED_RATIO = 4
# In entries. A few keys that have existed for less rank below a single older one.
_SHORT_LIFE = 1000
_MAX_PER_SCOPE = 3
_NAMED_KEYS = 3
_KEPT = 100


class Scope(t.NamedTuple):
    """The keys with a prefix, or those of a Kubernetes namespace below that prefix."""

    prefix: bytes
    namespace: bytes = b""


class Deletion(t.NamedTuple):
    """One request.

    created: the entry that created the key, or 0 if that is long ago. It is below `begun`.
    begun: the entry that marked the key for deletion, or else `entry`.
    scopes: those that contain the keys, the narrowest first.
    """

    entry: int
    user: str
    key: bytes
    range_end: bytes
    key_count: int
    created: int
    begun: int
    scopes: tuple[Scope, ...]

    def existed_before(self, entry: int) -> bool:
        return self.created < entry <= self.begun

    @property
    def lifetime(self) -> int:
        """The entries for which the key has existed, up to a limit."""
        return min(self.entry - self.created, _SHORT_LIFE) if self.created else _SHORT_LIFE

    @property
    def is_short_lived(self) -> bool:
        return self.lifetime < _SHORT_LIFE


class Group(t.NamedTuple):
    """`begun` is the first entry that belongs to it, or 0 if that precedes the backup. `keys` has the first few."""

    scope: Scope
    first: Deletion
    begun: int
    last_entry: int = 0
    requests: int = 0
    key_count: int = 0
    keys: tuple[bytes, ...] = ()
    score: float = 0.0
    # By how many levels the scope is wider than the narrowest one of its keys.
    levels: int = 0
    is_namespace: bool = False

    def extended(self, deletion: Deletion) -> Group:
        """Adds a deletion. The score is the key count, lowered if the requests are far apart, at its highest so far."""
        requests = self.requests + 1
        key_count = self.key_count + deletion.key_count
        mean_gap = max(1.0, (deletion.entry - self.first.entry) / requests)
        return self._replace(
            last_entry=max(self.last_entry, deletion.entry),
            requests=requests,
            key_count=key_count,
            keys=(*self.keys, deletion.key)[:_NAMED_KEYS],
            levels=max(self.levels, deletion.scopes.index(self.scope)),
            score=max(self.score, key_count / math.sqrt(mean_gap)),
        )

    @property
    def names_all_keys(self) -> bool:
        return not (self.scope.namespace or self.first.range_end) and self.requests == len(self.keys)

    @property
    def rank(self) -> tuple[float, int]:
        """Of two equal groups the later one ranks higher, because the earlier one may have been denied."""
        if self.is_namespace:
            # Its deletion is never routine, even if it was almost empty.
            return self.key_count + SERIES, self.last_entry
        if self.requests < SERIES and self.first.is_short_lived:
            return self.score / SERIES, self.last_entry
        return self.score * _WIDER_PENALTY**self.levels, self.last_entry

    def contains(self, other: Group) -> bool:
        scopes = other.first.scopes
        if other.is_namespace or self.scope not in scopes or not self.begun <= other.last_entry <= self.last_entry:
            return False
        if self.is_namespace:
            return True
        return self.first.user == other.first.user and scopes.index(other.scope) < scopes.index(self.scope)


def group_of(scope: Scope, deletions: t.Sequence[Deletion], head: Group | None = None) -> Group:
    """Returns the group of these deletions, which follow those in `head`."""
    group = head or Group(scope, deletions[0], deletions[0].begun)
    for deletion in deletions:
        group = group.extended(deletion)
    return group


class Ranking:
    """Keeps the highest ranked and the latest groups, in constant memory."""

    def __init__(self, is_wanted: t.Callable[[Group], bool]) -> None:
        self._is_wanted = is_wanted
        self._groups: list[Group] = []

    def add(self, group: Group) -> None:
        if self._is_wanted(group):
            self._groups.append(group)
        if len(self._groups) > 10 * _KEPT:
            self._groups = _select(self._groups, _KEPT, _KEPT)

    def notable(self, highest: int, latest: int) -> list[Group]:
        """Returns the highest ranked groups in that order, and then the latest ones."""
        groups = _select(self._groups, _KEPT, _KEPT)
        groups = [group for group in groups if not any(_adds_nothing(group, other) for other in groups)]
        groups = [group for group in groups if not any(_absorbs(other, group) for other in groups)]
        return _select(groups, highest, latest)


def _adds_nothing(wider: Group, narrower: Group) -> bool:
    is_alike = wider.key_count - narrower.key_count < _MIN_ADDITIONAL_KEYS
    return is_alike and not wider.is_namespace and wider.contains(narrower)


def _absorbs(wider: Group, narrower: Group) -> bool:
    return wider.contains(narrower) and (wider.is_namespace or wider.score > _CONTAINED_RATIO * narrower.score)


def _select(groups: t.Sequence[Group], highest: int, latest: int) -> list[Group]:
    by_rank = _varied(sorted(groups, key=lambda group: group.rank, reverse=True))
    by_entry = _varied(sorted(groups, key=lambda group: group.last_entry, reverse=True))
    return list(dict.fromkeys([*by_rank[:highest], *by_entry[:latest]]))


def _varied(groups: t.Iterable[Group]) -> list[Group]:
    """Keeps a job that regularly deletes the same keys from filling the list."""
    seen: Counter[Scope] = Counter()
    kept = []
    for group in groups:
        seen[group.scope] += 1
        if seen[group.scope] <= _MAX_PER_SCOPE:
            kept.append(group)
    return kept
