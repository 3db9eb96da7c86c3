# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Joins the bursts that one command has caused below several prefixes, whatever their order."""

from __future__ import annotations

import typing as t

from .bursts import NEAR, Burst

# Two series have a similar pace if neither is this many times slower.
_PACE_TOLERANCE = 4
# A few deletions have no measurable pace.
_ASSUMED_PACE = 2
# The number of earlier bursts that each one is compared with.
_CANDIDATES = 20


def join(bursts: t.Sequence[Burst]) -> list[Burst]:
    """Merges the bursts of deletions into one for each client command. Modifies the given bursts."""
    # Series come first, so that a stray deletion cannot keep two of them apart.
    series = _join_neighbors([burst for burst in bursts if burst.is_series])
    joined = _join_neighbors([*series, *(burst for burst in bursts if not burst.is_series)])
    # A burst that has grown may now reach an earlier one.
    return _join_neighbors(joined)


def _join_neighbors(bursts: list[Burst]) -> list[Burst]:
    """Merges each burst into a recent earlier burst of the same command, if any, and returns those that remain."""
    joined: list[Burst] = []
    for burst in sorted(bursts, key=lambda burst: burst.begun):
        for earlier in reversed(joined[-_CANDIDATES:]):
            if _belong_together(earlier, burst):
                earlier.absorb(burst)
                break
        else:
            joined.append(burst)
    return joined


def _belong_together(earlier: Burst, later: Burst) -> bool:
    """Returns whether two bursts of deletions appear to come from one client command."""
    if later.start - earlier.end > _allowed_pause(earlier, later) or not earlier.coexisted_with(later):
        return False
    if earlier.deletions[0].range_end or later.deletions[0].range_end:
        # The deletion of a range is a whole command, unless it is part of a transaction.
        return later.start == earlier.end
    return not (_is_background(earlier, later) or _is_background(later, earlier))


def _allowed_pause(first: Burst, second: Burst) -> float:
    """Returns the longest pause that may separate two bursts of deletions if they come from one command."""
    return max(NEAR, _PACE_TOLERANCE * min(_pace(first), _pace(second)))


def _is_background(slow: Burst, fast: Burst) -> bool:
    """Returns whether `slow` is a job that only happens to run at the same time, such as one that expires old keys."""
    if _pace(slow) <= _PACE_TOLERANCE * _pace(fast):
        return False
    before = fast.start - slow.start
    after = slow.end - fast.end
    if not fast.is_series:
        return min(before, after) > NEAR
    return max(before, after) > _allowed_pause(slow, fast)


def _pace(burst: Burst) -> float:
    """Returns the mean time between a burst's deletions, or an assumed value if they are too few to measure it."""
    if burst.is_series:
        return burst.pace
    return _ASSUMED_PACE
