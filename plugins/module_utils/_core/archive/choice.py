# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Chooses the history, the backup and the increments for a restore target, among those of a downloaded directory."""

from __future__ import annotations

import typing as t

from ..backup.later_writes.state import KnownState
from ..backup.point_in_time import END
from ..backup.snapshot_refusals import DAMAGE_CODES
from ..records.snapshots import ArchiveData, MomentData, UsableSnapshot
from ..refusals import refusal as codes
from ..refusals import terms
from ..refusals.advice import Advice, Text, advise, in_order
from ..refusals.refusal import Refusal
from ..state.times import utc_text
from .histories import ClusterHistories, History, Series
from .increments import Header
from .listing import Location
from .periods import last_saved_index, periods_of
from .target import target_time


class Unread(t.NamedTuple):
    """Files that may be intact but cannot be read, with the time and any member ID in their names."""

    taken_at: float | None
    refusal: Refusal
    member_id: str = ""
    path: str = ""


def choose_cluster(
    clusters: t.Sequence[ClusterHistories], location: Location, strays: t.Iterable[KnownState] = ()
) -> ClusterHistories | Refusal:
    """Returns the only cluster, or that with the location's label. A label leaves out the later restores.

    `strays` are the states in unfinished and unreadable files, which may be all that is left of another cluster.
    """
    listed = {
        name for cluster in clusters for history in cluster for name in (history.cluster_id, *history.origin.replaces)
    }
    # The ID of a listed cluster may be unknown.
    unlisted = set() if "" in listed else {state.cluster_id for state in strays} - {None, *listed}
    count = len(clusters) + len(unlisted)
    if not location.label and count == 1:
        return clusters[0]
    for cluster in clusters:
        for position, history in enumerate(cluster, 1):
            if history.label == location.label:
                return cluster[:position]
    if location.label:
        problem = f"no cluster {location.label}"
    else:
        problem = f"the files of {count} clusters, and nothing shows which one to restore"
    return Refusal(codes.AMBIGUOUS_SOURCE, f"{location.directory} has {problem}", _name_a_cluster(location))


def unread_since(files: t.Iterable[Unread], since: float, member_ids: t.Container[str]) -> list[Refusal]:
    """Returns why the files that may be from the Unix time `since` on are unread. Omits these members' increments."""
    recent = (file for file in files if file.taken_at is None or file.taken_at >= since)
    return [file.refusal for file in recent if file.member_id not in member_ids]


def unread_refusal(cause: Refusal, location: Location) -> Refusal:
    """Returns the refusal to choose a cluster while a file that cannot be read may be of a later one."""
    message = f"{cause.message}, and it may have later writes than the other files"
    steps = in_order(cause.next_step, "If it is of another cluster: " + _name_a_cluster(location))
    return cause._replace(message=message, next_step=steps)


def _name_a_cluster(location: Location) -> Text:
    return advise("Name one of the listed clusters with {}.", terms.setting("src", f"{location.directory}@CLUSTER"))


def choose_history(cluster: ClusterHistories, until: str, location: Location) -> History | Refusal:
    """Returns the history that a cluster had at the target. Refuses a time that is in none of its periods."""
    if until == END:
        return cluster[-1]
    time = target_time(until)
    if time is not None:
        return _history_at(cluster, time, location)
    index = int(until)
    begun = [history for history in cluster if any(series.raft_index <= index for series in history.series)]
    holders = [history for history in begun if any(series.last_index >= index for series in history.series)]
    if len(holders) > 1 and holders[-1].label != location.label:
        message = f"{' and '.join(history.label for history in holders)} each have an entry {index}"
        return Refusal(codes.AMBIGUOUS_SOURCE, message, _name_a_cluster(location))
    # A member's WAL may have an entry beyond the increments.
    return (holders or begun or cluster)[-1]


def _history_at(cluster: ClusterHistories, time: float, location: Location) -> History | Refusal:
    """Returns the history that has a restorable period with this time, or a refusal with the last state before it."""
    step = advise("Set {} to a time in one of the listed periods.", terms.option("until"))
    for history in cluster:
        for period in periods_of(history):
            if period.begins_at <= time <= period.ends_at:
                return history
            if period.ends_at < time:
                source = Location(location.directory, history.label) if len(cluster) > 1 else location
                step = advise(
                    "For the last state before it, of {}, use {} with {}.",
                    utc_text(int(period.ends_at)),
                    terms.setting("src", source.text),
                    terms.setting("until", str(period.last_index)),
                )
    return Refusal(codes.WAL_INCOMPLETE, f"no backup or increment in {location.directory} has {utc_text(time)}", step)


def backups_for(history: History, until: str) -> list[Series]:
    """Returns the backups from which a replay may reach the target, the latest first."""
    backups = [series for series in history.continued() if series.backup]
    time = target_time(until)
    if until.isdigit():
        backups = [series for series in backups if series.raft_index <= int(until)]
    elif time is not None and _begins_period(history, time):
        backups = [series for series in backups if series.taken_at == time]
    elif time is not None:
        backups = [series for series in backups if series.finished_at <= time]
    # Unlike the times, the indexes of different hosts are always comparable.
    return sorted(
        backups,
        key=lambda series: (series.raft_index, not series.file_name.is_stale, series.taken_at, bool(series.spans)),
        reverse=True,
    )


def _begins_period(history: History, time: float) -> bool:
    """Returns whether the time is that in the name of a backup to which no increments lead."""
    return any(period.begins_at == time for period in periods_of(history))


def series_to_read(history: History, backup: Series, until: str) -> list[Series]:
    """Returns the series that may continue or contradict a backup, without those that begin after the target."""
    later = [
        series
        for series in history.series
        if series.stem and (series.last_index >= backup.raft_index or series.ends_at >= backup.taken_at)
    ]
    time = target_time(until)
    if until == END:
        return later
    if time is None:
        return [series for series in later if series.raft_index <= int(until)]
    # Only a later increment shows that nothing was written until that time.
    limit = min((series.ends_at for series in later if series.ends_at > time), default=time)
    return [series for series in later if series.taken_at <= limit]


def settle(archive: ArchiveData, history: History, backup: Series, until: str) -> ArchiveData:
    """Adds what the whole history shows to the description of the increments that continue a backup."""
    archive = {**archive, "is_related": True}
    known_index = last_saved_index(history)
    if until == END and known_index > archive["last_index"] and not (archive["gap"] or archive["fork"]):
        return {
            **archive,
            "gap": f"no increment with entry {archive['last_index'] + 1} fits",
            "known_index": known_index,
        }
    time = target_time(until)
    if time is None or _has_time(archive, time):
        return archive
    moment = _moment_by_other_files(archive, history, backup, time)
    if moment is None:
        return archive
    return {**archive, "moment": moment, "ends_at": max(archive["ends_at"], time)}


def _moment_by_other_files(archive: ArchiveData, history: History, backup: Series, time: float) -> MomentData | None:
    """Returns the entry for a time outside the increments, if the backup has that time or no write follows."""
    if backup.taken_at == time:
        return {"index": backup.raft_index, "next_index": backup.raft_index, "uncertain_since": time}
    if time < archive["ends_at"]:
        # The first increment is another host's, which does not say when this backup was finished.
        return {"index": backup.raft_index, "next_index": archive["last_index"], "uncertain_since": backup.taken_at}
    index = archive["last_index"]
    spans = [span for series in history.series for span in series.spans]
    revisions = {span.revision for span in spans if span.last == index} if archive["count"] else {backup.revision}
    backups = [series for series in history.series if series.taken_at >= time and not series.file_name.is_stale]
    later = [span.last for span in spans if span.saved_at >= time] + [series.raft_index for series in backups]
    if later and min(later) <= index:
        return {"index": index, "next_index": index, "uncertain_since": time}
    if any(series.is_after_gap and series.revision in revisions - {0} for series in backups):
        # No key has changed, but leases and users may have.
        return {"index": index, "next_index": min(later), "uncertain_since": max(archive["ends_at"], backup.taken_at)}
    return None


def _has_time(archive: ArchiveData, time: float) -> bool:
    return archive["moment"] is not None and time <= archive["ends_at"]


def is_final(archive: ArchiveData, until: str) -> bool:
    """Returns whether no older backup could get closer to the target than the one that these increments continue."""
    time = target_time(until)
    if time is not None and archive["moment"] is None:
        return False
    if time is not None:
        is_reached = _has_time(archive, time)
    else:
        is_reached = not archive["gap"] or (until != END and int(until) <= archive["last_index"])
    # An older backup would have to cross the same gap, unless that is at this one's start or is a fork.
    return is_reached or bool(archive["count"] and not archive["is_ambiguous"])


def best_attempt(archives: t.Sequence[ArchiveData], until: str) -> int:
    """Returns the position of the increments that get closest to the target. Those of the latest backup are first."""
    if not is_final(archives[-1], until):
        return 0
    if archives[-1]["gap"] and until == END:
        reaches = [(not archive["is_ambiguous"], archive["last_index"]) for archive in archives]
        return reaches.index(max(reaches))
    return len(archives) - 1


def is_damage(refusal: Refusal, backup: Series) -> bool:
    """Returns whether a backup is damaged. A damaged header looks like a wrong key, but not if the increments fit."""
    return refusal.code in DAMAGE_CODES or (bool(backup.spans) and refusal.code == codes.IDENTITY_UNUSABLE)


def is_overwritten(backup: Series, history: History, member_ids: t.Iterable[str]) -> bool:
    """Returns whether a file with these members is another cluster's, and not the backup that increments describe."""
    # Increments describe a backup by its name, which another cluster has too if it is only a time.
    return bool(backup.stem) and not backup.file_name.cluster_id and history.member_ids.isdisjoint(member_ids)


def no_backup_refusal(history: History, until: str, location: Location) -> Refusal:
    before = "" if until == END else f" from before {until}"
    return Refusal(
        codes.SNAPSHOT_MISSING,
        f"{location.directory} has no backup of the cluster {history.label}{before}",
        advise("Download its backups too, or set {} to a time in one of the listed periods.", terms.option("until")),
    )


def other_tool_refusal(directory: str, usable: UsableSnapshot) -> Refusal:
    """Returns the refusal for a directory with another tool's snapshots, which must be named as files."""
    source = terms.setting("src", usable["path"])
    return Refusal(
        codes.SNAPSHOT_MISSING,
        f"{directory} has no usable backup of this collection. It has the intact snapshot {usable['path']}, at "
        f"revision {usable['revision']}",
        Advice(
            advise("To test it, use {} and rehearse_with, without the options of a drill.", source),
            advise("Use {}, without {}.", source, terms.option("until")),
        ),
    )


def clocks_differ(index: int, time: float, headers: t.Iterable[Header]) -> Refusal:
    """Returns the refusal for an entry that one host's clock places before a time, and some of `headers` after it."""
    first = min((header for header in headers if header.not_before > time), key=lambda header: header.first)
    return Refusal(
        codes.WAL_INCOMPLETE,
        f"the hosts' clocks differ: one selects entry {index}, but the member {first.member_id} has the entries from "
        f"{first.first} on after {utc_text(time)}",
        advise(
            "Choose an earlier time, or leave those entries out with {}.", terms.setting("until", str(first.first - 1))
        ),
    )


def reason_text(history: History, backup: Series, until: str, archive: ArchiveData) -> str:
    """Returns the sentences that say which backup and increments are restored, and why."""
    if until == END:
        which = "the latest usable one"
    elif backup.taken_at == target_time(until):
        which = f"the one that was begun at {until}, and may have the writes of the next seconds too,"
    elif until.isdigit():
        which = f"the latest usable one before entry {until}"
    else:
        which = f"the latest usable one before {until}"
    text = f"The backup {backup.backup} is {which} of the cluster {history.label}."
    if archive["directories"]:
        text += f" Increments from {', '.join(archive['directories'])} continue it."
    return text
