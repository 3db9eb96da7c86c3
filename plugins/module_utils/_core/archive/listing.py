# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Describes the clusters in a downloaded directory, with the command that restores each."""

from __future__ import annotations

import typing as t

from ..output.lines import table, wrap
from ..state.times import utc_text
from .histories import ClusterHistories, History
from .periods import last_saved_index, periods_of

_HEAD = ("From", "To", "Backups", "Increments", "Last entry", "Revision")
_MAX_ROWS = 40


class Location(t.NamedTuple):
    """A directory with backups and increments, and the label of the cluster that the user has named, if any."""

    directory: str
    label: str = ""

    @property
    def text(self) -> str:
        return f"{self.directory}@{self.label}" if self.label else self.directory


def listing_text(clusters: t.Sequence[ClusterHistories], location: Location, command: t.Callable[[str], str]) -> str:
    """Returns each cluster's restorable periods and gaps. `command` returns how to restore the end of a location."""
    lines = []
    for cluster in clusters:
        for history in cluster:
            lines += ["", *wrap(_title(history, location.directory)), *_period_lines(history)]
        needs_label = len(clusters) > 1 or location.label
        source = Location(location.directory, cluster[-1].label if needs_label else "")
        if any(series.backup for series in cluster[-1].series):
            lines += ["", "To restore its latest state:", f"    {command(source.text)}"]
    lines += ["", *wrap("The periods follow from the files' names. Only a restore or a drill verifies every file.")]
    return "\n".join([*lines, ""])


def _title(history: History, root: str) -> str:
    """Returns a heading with a history's label, its origin, and its directories below `root`."""
    directories = sorted({series.directory[len(root) :].lstrip("/") or "." for series in history.series})
    source = history.origin.restored_from
    origin = f", which a restore has made from {source}" if source else ""
    kind = "Cluster" if history.cluster_id else "Cluster of the member"
    return f"{kind} {history.label}{origin}, in {', '.join(directories)}:"


def _period_lines(history: History) -> list[str]:
    """Returns a table of a history's periods, with a row for each gap that follows increments."""
    rows: list[tuple[str, ...]] = []
    periods = periods_of(history)
    last_index = last_saved_index(history)
    next_starts = [*(period.begins_at for period in periods[1:]), history.ends_at]
    for period, next_start in zip(periods, next_starts):
        numbers = (period.backup_count, period.increment_count, period.last_index, period.revision or "unknown")
        rows.append((_time(period.begins_at), _time(period.ends_at), *map(str, numbers)))
        is_followed = period != periods[-1] and period.increment_count
        if is_followed or last_index > period.last_index:
            rows.append((_time(period.ends_at), _time(next_start), "gap", "", "", ""))
    if not rows:
        return [f"    Only increments, up to {_time(history.ends_at)}. They cannot be restored without a backup."]
    lines = table([_HEAD, *rows[-_MAX_ROWS:]])
    if len(rows) > _MAX_ROWS:
        lines.append(f"    and {len(rows) - _MAX_ROWS} earlier rows, from {_time(history.begins_at)}")
    return lines


def _time(seconds: float) -> str:
    return utc_text(int(seconds))
