# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Summarizes the deletions of one client command as a group, in constant memory."""

from __future__ import annotations

import math
import typing as t

from ..records.keys import DeletionData, KeyCount
from .bursts import SERIES, SHORT_LIFE, Burst
from .coverage import Target, covering_targets, prefix_pattern, target_of
from .patterns import prefix_end, printable, range_text
from .writes import Deletion

# The factor for the score of deletions that are probably intended.
UNREMARKABLE = 0.01
_NAMED_KEYS = 3


class Group(t.NamedTuple):
    """A summary of the deletions that one client command has caused."""

    # The first Raft entry of the command, or 0 if that precedes the backup.
    begun: int
    last_entry: int
    user: str
    key_count: int
    targets: tuple[Target, ...]
    # Wide patterns with which a user can select the group.
    areas: frozenset[str]
    # How much the group looks like an accident.
    score: float
    is_selected: bool
    # The keys that were written between `begun` and their deletion, and those whose deletion has not finished.
    newer: KeyCount
    pending: KeyCount
    # What was deleted, where the patterns do not say it.
    labels: tuple[str, ...] = ()
    # The Kubernetes namespaces that have lost objects, and those that were deleted themselves.
    namespaces: frozenset[str] = frozenset()
    deleted_namespaces: frozenset[str] = frozenset()

    def continued_by(self, rest: Group) -> Group:
        """Returns this group merged with a later part of the same command."""
        return self._replace(
            begun=min(self.begun, rest.begun),
            last_entry=max(self.last_entry, rest.last_entry),
            key_count=self.key_count + rest.key_count,
            targets=covering_targets(self.targets + rest.targets),
            score=self.score + rest.score,
            is_selected=self.is_selected or rest.is_selected,
            newer=_add_counts(self.newer, rest.newer),
            pending=_add_counts(self.pending, rest.pending),
            labels=tuple(dict.fromkeys(self.labels + rest.labels)),
            namespaces=self.namespaces | rest.namespaces,
            deleted_namespaces=self.deleted_namespaces | rest.deleted_namespaces,
        )

    def as_data(self) -> DeletionData:
        return {
            "until": self.begun - 1 if self.begun else None,
            "last_index": self.last_entry,
            "patterns": [target.pattern for target in self.targets],
            "target": ", ".join(self.labels),
            "user": printable(self.user.encode()),
            "key_count": self.key_count,
            "newer": self.newer,
            "pending": self.pending,
            "namespaces": sorted(self.namespaces),
            "deleted_namespaces": sorted(self.deleted_namespaces),
        }


def summarize(burst: Burst) -> Group:
    deletions = sorted(burst.deletions, key=lambda deletion: deletion.entry)
    return Group(
        begun=burst.begun,
        last_entry=deletions[-1].entry,
        user=deletions[0].user,
        key_count=burst.key_count,
        targets=covering_targets(map(target_of, deletions)),
        areas=frozenset(map(_widest_pattern, deletions)),
        score=_accident_score(burst),
        is_selected=any(deletion.is_selected for deletion in deletions),
        newer=_count_deletions([deletion for deletion in deletions if deletion.written > burst.begun]),
        pending=_count_deletions([deletion for deletion in deletions if deletion.is_pending]),
        labels=_inexact_ranges(deletions),
    )


def _accident_score(burst: Burst) -> float:
    """Returns how much a burst of deletions looks like an accident.

    The score is the number of keys, lowered if the requests are far apart, are routine, or delete a few short-lived
    keys. A slow end does not lower it.
    """
    score = 0.0
    key_count = 0
    for requests, deletion in enumerate(sorted(burst.deletions, key=lambda deletion: deletion.begun), 1):
        key_count += deletion.key_count
        mean_gap = max(1.0, (deletion.time - burst.start) / requests)
        score = max(score, key_count / math.sqrt(mean_gap))
    if burst.is_routine:
        return score * UNREMARKABLE
    if key_count < SERIES and burst.longest_lifetime < SHORT_LIFE:
        return score / SERIES
    return score


def _widest_pattern(deletion: Deletion) -> str:
    """Returns the pattern of the deleted key's shortest non-empty prefix, or else that of the key or range itself."""
    prefixes = [prefix for prefix in deletion.prefixes if prefix]
    if not prefixes:
        return target_of(deletion).pattern
    return prefix_pattern(prefixes[-1])


def _inexact_ranges(deletions: list[Deletion]) -> tuple[str, ...]:
    """Describes the first few deleted key ranges that are not prefixes, and so have no exact pattern."""
    ranges = [deletion for deletion in deletions if deletion.range_end not in (b"", prefix_end(deletion.key))]
    return tuple(_count_deletions(ranges)["names"])


def _count_deletions(deletions: list[Deletion]) -> KeyCount:
    """Returns the number of deletions, with the keys or ranges of the first few."""
    names = [range_text(deletion.key, deletion.range_end) for deletion in deletions[:_NAMED_KEYS]]
    return {"count": len(deletions), "names": names}


def _add_counts(first: KeyCount, second: KeyCount) -> KeyCount:
    return {"count": first["count"] + second["count"], "names": (first["names"] + second["names"])[:_NAMED_KEYS]}
