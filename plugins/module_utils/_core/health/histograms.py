# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Arithmetic on etcd's histograms of durations."""

from __future__ import annotations

import typing as t

from ..state.model import Histogram


class Limit(t.NamedTuple):
    """A threshold for slow events in a histogram.

    It is reached when at least `events` events, and at least the fraction `share` of all, took longer than `seconds`,
    which must be the bound of a bucket.
    """

    seconds: float
    events: int
    share: float

    def is_reached(self, histogram: Histogram) -> bool:
        return count_slower_than(histogram, self.seconds) >= max(self.events, self.share * event_count(histogram))


def event_count(histogram: Histogram) -> int:
    """Returns the number of events in a cumulative histogram."""
    return max((count for _bound, count in histogram), default=0)


def count_slower_than(histogram: Histogram, seconds: float) -> int:
    """Returns the number of events that took longer than the first bucket bound of at least `seconds`."""
    all_events = event_count(histogram)
    fast_events = min((count for bound, count in histogram if bound >= seconds), default=all_events)
    return all_events - fast_events


def upper_bound(histogram: Histogram, share: float = 1.0) -> float:
    """Returns the seconds within which this share of the events ended, which may be infinite."""
    return min((bound for bound, count in histogram if count >= share * event_count(histogram)), default=0.0)


def events_between(earlier: Histogram, later: Histogram) -> Histogram:
    """Returns the histogram of the events between two readings of one process."""
    before = dict(earlier)
    return tuple((bound, count - before.get(bound, 0)) for bound, count in later)


def describe_slow_events(events: str, histogram: Histogram, limits: t.Sequence[Limit]) -> str:
    """Describes the first limit that is reached, as in `3 of 5 WAL fsyncs took over 128 ms`. Empty if none is."""
    for limit in limits:
        if limit.is_reached(histogram):
            slow = count_slower_than(histogram, limit.seconds)
            return f"{slow} of {event_count(histogram)} {events} took over {limit.seconds * 1000:.0f} ms"
    return ""
