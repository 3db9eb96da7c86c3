# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Finds the periods of a cluster's history that its backups and increments can restore, if the files are intact."""

from __future__ import annotations

import typing as t
from collections import deque

from .histories import History, Series, Span


class Period(t.NamedTuple):
    """A backup and all that follows it without a gap. `revision` is that of the entry `last_index`, or 0 if unknown."""

    begins_at: float
    ends_at: float
    first_index: int
    last_index: int
    revision: int
    backup_count: int = 1
    increment_count: int = 0


def periods_of(history: History) -> list[Period]:
    """Returns the restorable periods of a history, in order."""
    continued = history.continued()
    spans = deque(sorted(span for series in continued for span in series.spans))
    periods: list[Period] = []
    for series in sorted(continued, key=lambda series: (series.raft_index, series.taken_at)):
        if not series.backup:
            continue
        if periods and _is_in(periods[-1], series):
            period = periods.pop()
            # A stale backup does not show what the cluster had at its time.
            ends_at = period.ends_at if series.file_name.is_stale else max(period.ends_at, series.taken_at)
            period = period._replace(ends_at=ends_at, backup_count=period.backup_count + 1)
        else:
            period = Period(series.taken_at, series.taken_at, series.raft_index, series.raft_index, series.revision)
        while spans and spans[0].first <= max(period.last_index, series.raft_index) + 1:
            period = _extended(period, spans.popleft())
        periods.append(period)
    return periods


def _is_in(period: Period, series: Series) -> bool:
    """Returns whether a period reaches a backup. Requests that write nothing raise the index of an idle cluster."""
    is_idle = series.is_after_gap and series.revision == period.revision != 0
    return series.raft_index <= period.last_index or is_idle


def _extended(period: Period, span: Span) -> Period:
    """Returns the period with increments that leave no gap, unless they end before its first backup."""
    if span.last <= period.first_index:
        return period
    ends_at = max(period.ends_at, span.saved_at)
    period = period._replace(ends_at=ends_at, increment_count=period.increment_count + span.increment_count)
    if span.last > period.last_index:
        return period._replace(last_index=span.last, revision=span.revision)
    return period


def last_saved_index(history: History) -> int:
    """Returns the last entry of a history's intact increments, even if no backup leads to it; 0 without any."""
    return max((span.last for series in history.continued() for span in series.spans), default=0)
