# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Divides the deletions of similar keys into bursts, and recognizes the routine ones.

All keys of a burst existed when it began, so one entry restores them. Locks and queues delete what was just created, so
their bursts stay small, however many keys they delete.
"""

from __future__ import annotations

import bisect
import math
import typing as t

from .writes import Deletion

# The number of requests from which deletions are a series and not a coincidence.
SERIES = 10
# The longest time between deletions that belong together, if they are too few for a series.
NEAR = 20
# The lifetime, in Raft entries, below which a key is likely to be temporary.
SHORT_LIFE = 1000
# How many times faster a series must be to count as a new burst: after a few deletions, and after another series.
_SPEEDUP_AFTER_FEW = 10
_SPEEDUP_AFTER_SERIES = 4
_COMPARED_GAPS = 100
# Limits the work for a queue, which has thousands of equal bursts.
_MAX_DEPTH = 6
# A burst is routine if this many others have a similar size and similar lifetimes.
_REPETITIONS = 5
_SIZE_TOLERANCE = 2
_PACE_TOLERANCE = 2
_LIFETIME_TOLERANCE = 4

Deletions = t.List[Deletion]


class Burst:
    """Deletions that follow each other closely, and appear to have one cause.

    begun: the Raft entry at which the first deletion began.
    created: the last Raft entry that created one of the deleted keys.
    start, end: the times at which the first and the last deletion began.
    is_routine: the client regularly deletes keys like this.
    """

    def __init__(self, deletions: t.Sequence[Deletion]) -> None:
        self.deletions = list(deletions)
        self.begun = min(deletion.begun for deletion in deletions)
        self.created = max(deletion.created for deletion in deletions)
        self.start = min(deletion.time for deletion in deletions)
        self.end = max(deletion.time for deletion in deletions)
        self.is_routine = False

    @property
    def is_series(self) -> bool:
        """Whether there are too many deletions to be a coincidence."""
        return len(self.deletions) >= SERIES

    @property
    def pace(self) -> float:
        """The mean time from one deletion to the next."""
        return max(1.0, (self.end - self.start) / max(1, len(self.deletions) - 1))

    @property
    def key_count(self) -> int:
        return sum(deletion.key_count for deletion in self.deletions)

    @property
    def longest_lifetime(self) -> float:
        return max(deletion.lifetime for deletion in self.deletions)

    def coexisted_with(self, burst: Burst) -> bool:
        """Returns whether the keys of both bursts all existed at one Raft entry, from which they can be restored."""
        return max(self.created, burst.created) < min(self.begun, burst.begun)

    def absorb(self, burst: Burst) -> None:
        """Adds the deletions of another burst to this burst."""
        self.deletions += burst.deletions
        self.begun = min(self.begun, burst.begun)
        self.start = min(self.start, burst.start)
        self.end = max(self.end, burst.end)
        if burst.created < self.begun:
            self.created = max(self.created, burst.created)


def divide(deletions: Deletions, max_pause: float) -> list[Burst]:
    """Divides deletions of similar keys into bursts, and flags the routine ones. No burst pauses over `max_pause`."""
    ordered = sorted(deletions, key=lambda deletion: deletion.begun)
    bursts = []
    for period in _split_at_pauses(ordered, max_pause):
        for generation in _split_into_generations(period, _MAX_DEPTH):
            pause = _allowed_pause(generation, max_pause)
            bursts += [Burst(part) for part in _split_at_pauses(generation, pause)]
    _flag_routine(bursts, [deletion.begun for deletion in ordered])
    for earlier, later in zip(bursts, bursts[1:]):
        later.is_routine |= _continues_queue(earlier, later)
    return bursts


def _allowed_pause(deletions: Deletions, in_series: float) -> float:
    """Returns the longest pause between these deletions that does not end a burst; `in_series` if there are many."""
    if len(deletions) >= SERIES:
        return in_series
    if deletions[0].range_end:
        # The deletion of a range is a whole command.
        return 0
    return NEAR


def _split_at_pauses(deletions: Deletions, max_pause: float) -> list[Deletions]:
    parts: list[Deletions] = []
    for deletion in deletions:
        if not parts or deletion.time - parts[-1][-1].time > max_pause:
            parts.append([])
        parts[-1].append(deletion)
    return parts


def _split_into_generations(deletions: Deletions, depth: int) -> list[Deletions]:
    """Divides the deletions into sets whose keys existed at the same time, recursing at most `depth` times.

    The heaviest set, which has the most long-lived keys, is chosen first.
    """
    if depth == 0 or len(deletions) < 2:
        return _generations_in_order(deletions)
    begun = _best_beginning(deletions)
    heaviest = [deletion for deletion in deletions if deletion.existed_before(begun)]
    speedup = _find_speedup(heaviest)
    if speedup:
        slower = [deletion for deletion in deletions if deletion.begun < speedup]
        return [
            *_split_into_generations(slower, depth - 1),
            *_split_into_generations(deletions[len(slower) :], depth - 1),
        ]
    earlier = [deletion for deletion in deletions if deletion.begun < begun]
    later = [deletion for deletion in deletions if deletion.created >= begun]
    return [*_split_into_generations(earlier, depth - 1), heaviest, *_split_into_generations(later, depth - 1)]


def _generations_in_order(deletions: Deletions) -> list[Deletions]:
    """Divides the deletions into consecutive sets whose keys all existed before the set's first deletion."""
    generations: list[Deletions] = []
    for deletion in deletions:
        if not generations or not deletion.existed_before(generations[-1][0].begun):
            generations.append([])
        generations[-1].append(deletion)
    return generations


def _best_beginning(deletions: Deletions) -> int:
    """Returns the last Raft entry before which the most deleted keys existed. A longer-lived key weighs more."""
    changes = []
    for deletion in deletions:
        weight = int(min(deletion.lifetime, SHORT_LIFE)).bit_length()
        changes += [(deletion.created, weight), (deletion.begun, -weight)]
    total = 0
    best = (0, 0)
    for entry, change in sorted(changes):
        best = max(best, (total, entry))
        total += change
    _weight, best_entry = best
    return best_entry


def _find_speedup(deletions: Deletions) -> int:
    """Returns the Raft entry from which the deletions follow each other much faster, or 0 if there is none."""
    gaps = [later.time - earlier.time for earlier, later in zip(deletions, deletions[1:])]
    for start in range(1, len(deletions) - SERIES + 1):
        later_gap = max(1.0, (deletions[start + SERIES - 1].time - deletions[start].time) / (SERIES - 1))
        required_speedup = _SPEEDUP_AFTER_FEW if start < SERIES else _SPEEDUP_AFTER_SERIES
        limit = later_gap * required_speedup
        if gaps[start - 1] > limit and _usual_gap(gaps[max(0, start - _COMPARED_GAPS) : start]) > limit:
            return deletions[start].begun
    return 0


def _usual_gap(gaps: list[float]) -> float:
    """Returns the typical time between deletions: the mean of a few gaps, or the median of many."""
    if len(gaps) < SERIES:
        return sum(gaps) / len(gaps)
    # The median ignores a pause between batches.
    return sorted(gaps)[len(gaps) // 2]


def _flag_routine(bursts: list[Burst], entries: list[int]) -> None:
    """Sets `is_routine` on the usual bursts of a client that keeps creating and deleting keys.

    `entries` has the Raft entry at which each deletion of all bursts began, in order.
    """
    repetitions = [burst for burst in bursts if burst.created > entries[0]]
    repetitions = [burst for burst in repetitions if burst.longest_lifetime < math.inf]
    if len(repetitions) < _REPETITIONS:
        return
    usual_size = sorted(burst.key_count for burst in repetitions)[-_REPETITIONS]
    usual_lifetime = sorted(_deletions_outlived(burst, entries) for burst in repetitions)[-_REPETITIONS]
    for burst in bursts:
        # The lifetime in a queue is its length, which a burst can reach.
        has_usual_size = burst.key_count <= _SIZE_TOLERANCE * max(usual_size, usual_lifetime)
        burst.is_routine = has_usual_size and _deletions_outlived(burst, entries) < _LIFETIME_TOLERANCE * usual_lifetime


def _continues_queue(earlier: Burst, later: Burst) -> bool:
    """Returns whether `later` deletes, at the same pace, the keys that were created during `earlier`.

    This recognizes a long queue, which has too few bursts to compare.
    """
    if not earlier.is_series or later.pace * _PACE_TOLERANCE < earlier.pace:
        return False
    last_entry = earlier.deletions[-1].entry
    replacements = [deletion for deletion in later.deletions if earlier.begun < deletion.created < last_entry]
    return later.longest_lifetime < math.inf and 2 * len(replacements) > len(later.deletions)


def _deletions_outlived(burst: Burst, entries: list[int]) -> float:
    """Returns how many similar deletions the burst's longest-lived key has outlived. `entries` has their Raft indexes.

    Unlike a lifetime in Raft entries, this does not depend on other traffic.
    """
    oldest = max(burst.deletions, key=lambda deletion: deletion.lifetime)
    if oldest.lifetime == math.inf:
        return math.inf
    return bisect.bisect(entries, oldest.begun) - bisect.bisect(entries, oldest.created)
