# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Sorts the backups and increments of a downloaded directory into clusters.

A history is the life of one Raft log. A restore ends it and starts another, and a cluster is a sequence of those.
"""

from __future__ import annotations

import typing as t

from ..backup.names import HOST, BackupName, taker_name
from ..backup.origin import Origin, parse_origin

# A snapshot may have the writes of a few seconds after the time in its name.
START_SECONDS = 5
_COMPARED_SERIES = 50
# A restore raises the revision by a multiple of this.
_RESTORE_BUMP = 1_000_000_000


class Span(t.NamedTuple):
    """Consecutive increments with the entries `first` to `last`. `revision` is that of the last, or 0 if unknown."""

    first: int
    last: int
    increment_count: int
    saved_at: float
    revision: int
    term: int = 0


class Series(t.NamedTuple):
    """A backup file, the increments that the member `member_id` has saved for it, or both. The times are Unix times.

    `stem` is the part that the increments' paths share. `last_index` is the last entry in their names, even if that
    file is damaged. `revision` may be lower than the backup's unless `is_after_gap`, and is 0 if unknown. `file_name`
    has what the backup's name says. A series without a valid time sorts first, with `taken_at` 0.
    """

    backup: str
    directory: str
    taken_at: float
    finished_at: float
    raft_index: int
    revision: int
    cluster_id: str
    member_ids: frozenset[str]
    last_index: int
    file_name: BackupName
    origin_text: str = ""
    member_id: str = ""
    stem: str = ""
    is_after_gap: bool = True
    spans: tuple[Span, ...] = ()

    @property
    def clock(self) -> str | None:
        """The host whose clock has given the times, or None if it is unknown."""
        if self.member_id:
            return taker_name(HOST, self.member_id)
        return self.file_name.taker if self.file_name.taker.startswith(HOST) else None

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

    @property
    def last_index(self) -> int:
        return max(series.last_index for series in self.series)

    @property
    def origin_text(self) -> str:
        """The record of the restore that has created the cluster. Two restores of one snapshot may give the same ID."""
        recorded = [series for series in self.series if series.origin_text]
        return max(recorded, key=lambda series: series.raft_index).origin_text if recorded else ""

    @property
    def origin(self) -> Origin:
        return parse_origin(self.origin_text, self.cluster_id)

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


# The histories of one cluster, the oldest first.
ClusterHistories = t.List[History]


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
            label = identifier if len(parts) == 1 else f"{identifier}-{part[0].file_name.time}"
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
    """Returns whether a backup may lack entries that were committed before it, as after a deployment on emptied hosts.

    The times of two hosts say nothing about their order, and a member without quorum may be behind at any time.
    """
    has_other_clock = series.clock and earlier.clock and series.clock != earlier.clock
    if has_other_clock or series.file_name.is_stale or not series.is_after_gap:
        return False
    has_earlier_term = 1 < series.file_name.term < earlier.file_name.term
    if has_earlier_term and earlier.taken_at + START_SECONDS < series.taken_at:
        return True
    committed = [(earlier.taken_at + START_SECONDS, earlier.raft_index, earlier.revision)]
    committed += [(span.saved_at, span.last, span.revision) for span in earlier.spans]
    # A database does not store the index of a request that has changed nothing.
    differing = [(time, index) for time, index, revision in committed if not 0 < revision == series.revision]
    return any(time < series.taken_at and index > series.raft_index for time, index in differing)


def clusters_of(histories: t.Sequence[History]) -> list[ClusterHistories]:
    """Joins each history to those that its restore has replaced, which come first. A copy is another cluster."""
    clusters: list[ClusterHistories] = []
    # A restore inherits what its predecessors have replaced, so it sorts after them.
    for history in sorted(histories, key=lambda history: len(history.origin.replaces)):
        replaced = [cluster for cluster in clusters if _replaces(history, cluster[-1])]
        clusters = [cluster for cluster in clusters if cluster not in replaced]
        clusters.append([*(part for cluster in replaced for part in cluster), history])
    return clusters


def _replaces(later: History, earlier: History) -> bool:
    """Returns whether a history's restore has recorded that it succeeds another, and knew all of that one's entries.

    A copy records the same, so the history must also upload where the other did, or begin with its last state.
    """
    replaces = later.origin.replaces
    known_index = max(replaces.get(name, -1) for name in (earlier.cluster_id, *earlier.member_ids))
    if earlier.last_index > known_index:
        return False
    directories = {series.directory for series in earlier.series}
    if any(series.directory in directories for series in later.series):
        return True
    return later.series[0].revision % _RESTORE_BUMP >= earlier.last_revision % _RESTORE_BUMP
