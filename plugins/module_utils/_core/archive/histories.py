# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Sorts the backups and increments of a downloaded directory into clusters.

A history is the life of one Raft log. A restore ends it and starts another, and a cluster is a sequence of those.
"""

from __future__ import annotations

import typing as t

# A snapshot may have the writes of a few seconds after the time in its name.
START_SECONDS = 5
# Another host's clock may be wrong by a time zone. Without increments, no host is sure to be compared with itself.
_CLOCK_ERROR_SECONDS = 86400
_CLOCK_ERROR_OF_BACKUPS_SECONDS = 900
_COMPARED_SERIES = 50
# A restore raises the revision by a multiple of this.
RESTORE_BUMP = 1_000_000_000


class Span(t.NamedTuple):
    """Consecutive increments with the entries `first` to `last`. `revision` is that of the last, or 0 if unknown."""

    first: int
    last: int
    increment_count: int
    saved_at: float
    revision: int


class Series(t.NamedTuple):
    """A backup file, the increments that the member `member_id` has saved for it, or both. The times are Unix times.

    `stem` is the part that the increments' paths share. `last_index` is the last entry in their names, even if that
    file is damaged. `revision` may be lower than the backup's unless `is_after_gap`, and is 0 if unknown.
    """

    backup: str
    directory: str
    name: str
    taken_at: float
    finished_at: float
    raft_index: int
    revision: int
    cluster_id: str
    member_ids: frozenset[str]
    last_index: int
    member_id: str = ""
    stem: str = ""
    is_after_gap: bool = True
    spans: tuple[Span, ...] = ()

    @property
    def ends_at(self) -> float:
        return max([self.taken_at, *(span.saved_at for span in self.spans)])

    @property
    def last_revision(self) -> int:
        return max([self.revision, *(span.revision for span in self.spans)])


class History(t.NamedTuple):
    """The series of one Raft log, the oldest first. `label` names it for the user, normally by its cluster ID."""

    label: str
    series: t.Sequence[Series]

    @property
    def begins_at(self) -> float:
        return self.series[0].taken_at

    @property
    def ends_at(self) -> float:
        return max(series.ends_at for series in self.series)

    @property
    def cluster_id(self) -> str:
        return max(series.cluster_id for series in self.series)

    @property
    def member_ids(self) -> frozenset[str]:
        return frozenset().union(*(series.member_ids for series in self.series))

    @property
    def last_revision(self) -> int:
        return max(series.last_revision for series in self.series)

    def continued(self) -> list[Series]:
        """Returns the series without the increments that their member has abandoned by a return to a VM snapshot."""
        saved = sorted((span.saved_at, span.last, series.member_id) for series in self.series for span in series.spans)
        limits = {member_id: last for _saved_at, last, member_id in saved}
        kept = []
        for series in self.series:
            spans = tuple(span for span in series.spans if span.last <= limits[series.member_id])
            if not series.spans or series.raft_index < limits[series.member_id]:
                kept.append(series._replace(spans=spans))
        return kept


Cluster = t.List[History]


def histories_of(found: t.Iterable[Series]) -> list[History]:
    """Divides series by their cluster's IDs, and wherever the Raft index starts again. The oldest history is first."""
    histories = []
    for identifier, same_ids in _by_identifier(found).items():
        parts: list[list[Series]] = []
        for series in sorted(same_ids, key=lambda series: (series.taken_at, series.directory)):
            if parts and not any(_starts_again(series, earlier) for earlier in parts[-1][-_COMPARED_SERIES:]):
                parts[-1].append(series)
            else:
                parts.append([series])
        for part in parts:
            label = identifier if len(parts) == 1 else f"{identifier}-{part[0].name}"
            histories.append(History(label, part))
    return sorted(histories, key=lambda history: (history.begins_at, history.label))


def _by_identifier(found: t.Iterable[Series]) -> dict[str, list[Series]]:
    """Groups series by their cluster ID. A backup alone has only member IDs, one of which may have to stand for it."""
    groups: dict[str, list[Series]] = {}
    by_member: dict[str, str] = {}
    for series in sorted(found, key=lambda series: (not series.cluster_id, series.taken_at)):
        known = (by_member[member_id] for member_id in sorted(series.member_ids) if member_id in by_member)
        identifier = series.cluster_id or next(known, min(series.member_ids, default="0"))
        by_member.update(dict.fromkeys(series.member_ids, identifier))
        groups.setdefault(identifier, []).append(series)
    return groups


def _starts_again(series: Series, earlier: Series) -> bool:
    """Returns whether a backup lacks entries that were committed before it, as after a deployment on emptied hosts."""
    if not series.is_after_gap:
        return False
    if series.member_id and earlier.member_id:
        clock_error = 0 if series.member_id == earlier.member_id else _CLOCK_ERROR_SECONDS
    else:
        clock_error = 0 if series.directory == earlier.directory else _CLOCK_ERROR_OF_BACKUPS_SECONDS
    latest = series.taken_at - clock_error
    committed = [(earlier.taken_at + START_SECONDS, earlier.raft_index, earlier.revision)]
    committed += [(span.saved_at, span.last, span.revision) for span in earlier.spans]
    # A database does not store the index of a request that has changed nothing.
    differing = [(time, index) for time, index, revision in committed if not 0 < revision == series.revision]
    return any(time < latest and index > series.raft_index for time, index in differing)


def clusters_of(histories: t.Iterable[History], has_data_of: t.Callable[[History, History], bool]) -> list[Cluster]:
    """Joins each history to the cluster from which it was restored, if that had ended. A copy is another cluster.

    `has_data_of(later, earlier)` says whether one history is known to have begun with the data of another.
    """
    clusters: list[Cluster] = []
    for history in histories:
        # The time in a backup's name is rounded down.
        ended = [cluster for cluster in clusters if cluster[-1].ends_at < history.begins_at + 1]
        replaced = [cluster for cluster in ended if _may_replace(history, cluster[-1])]
        origins = [cluster for cluster in replaced if any(has_data_of(history, part) for part in reversed(cluster))]
        if len(origins) == 1:
            origins[0].append(history)
        else:
            clusters.append([history])
    return clusters


def _may_replace(later: History, earlier: History) -> bool:
    """Returns whether a history uploads where another did, or begins with its last state. A copy may do neither."""
    directories = {series.directory for series in earlier.series}
    if any(series.directory in directories for series in later.series):
        return True
    return later.series[0].revision % RESTORE_BUMP >= earlier.last_revision % RESTORE_BUMP
