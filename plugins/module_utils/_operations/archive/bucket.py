# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Selects and verifies the backup and the increments for a restore target, and reports how far the files reach."""

from __future__ import annotations

import os
import tempfile
import typing as t

from ..._core.archive import choice
from ..._core.archive.description import series_of_backup
from ..._core.archive.histories import ClusterHistories, History, Series, clusters_of
from ..._core.archive.increments import Header
from ..._core.archive.listing import Location
from ..._core.archive.selection import Wanted
from ..._core.archive.states import history_state
from ..._core.archive.target import target_time
from ..._core.backup.later_writes.state import KnownState
from ..._core.backup.names import BackupName, time_in_name
from ..._core.backup.point_in_time import END
from ..._core.backup.snapshot_refusals import damaged
from ..._core.backup.snapshots import Snapshot
from ..._core.records.snapshots import ArchiveData
from ..._core.refusals import refusal as codes
from ..._core.refusals.advice import advise
from ..._core.refusals.refusal import Refusal
from ..._core.refusals.terms import option
from ..._core.state.model import hex_id
from ..._core.state.times import utc_text
from ..backup.age import is_encrypted
from ..backup.catalog import is_replayed
from ..backup.encrypted import NO_IDENTITY, Identity, decrypt_into
from ..backup.snapshot_input import refusals_naming
from ..backup.verification import path_error, read_snapshot
from ..cluster.exceptions import Refused
from ..data.known_state import named_state
from ..host.atomic import remove_tree
from .bucket_files import BucketFiles
from .chain import ChainRequest
from .collect import collect
from .found_increments import FoundIncrements
from .other_snapshots import best_snapshot
from .survey import Survey

# Each reads a backup and up to a day's increments.
_MAX_ATTEMPTS = 6
_SHOWN_FILES = 5


class Selected(t.NamedTuple):
    """The backup at `path`, as a verified plain `snapshot`, and the file `bundle` with the increments that continue it.

    `reason` says why they were selected. `states` are the furthest that the files show of that cluster, and `others`
    those of the directory's other clusters. `series` are all files of that cluster, which `identity` decrypts.
    """

    path: str
    snapshot: Snapshot
    raft_index: int
    bundle: str
    archive: ArchiveData
    reason: str = ""
    states: t.Sequence[KnownState] = ()
    others: t.Sequence[KnownState] = ()
    series: t.Sequence[Series] = ()
    identity: Identity = NO_IDENTITY


class Bucket:
    """The `clusters` in a directory or, if `backup` is named, in the directories around that file.

    The caller deletes the private directory `work`. Methods raise Refused and OSError.
    """

    def __init__(self, location: Location, identity: Identity, work: str, backup: str = "") -> None:
        self.location = location
        self._is_around_backup = bool(backup)
        files = BucketFiles().add_around(backup) if backup else BucketFiles().add_tree(location.directory)
        self.survey = Survey(files, identity, work, since=time_in_name(os.path.basename(backup)))
        self._skipped: list[str] = []
        self.clusters = clusters_of(self.survey.histories)
        if not (self.clusters or backup):
            raise Refused(self._empty_refusal())

    @property
    def warnings(self) -> list[str]:
        """A warning for each kind of file that is not used, and for each backup that was tried in vain."""
        survey = self.survey
        messages = list(dict.fromkeys(survey.damaged))
        warnings = [f"A file is left out: {message}." for message in messages[:_SHOWN_FILES]]
        if len(messages) > _SHOWN_FILES:
            warnings.append(f"{len(messages) - _SHOWN_FILES} more files are left out, because they cannot be used.")
        unread = [] if self._is_around_backup else self._unread()
        if unread:
            warnings.append(f"Files that cannot be read are left out ({len(unread)}): {unread[0].message}.")
        unknown = [] if self._is_around_backup else [path for path in survey.files.unknown if not is_replayed(path)]
        if unknown:
            warnings.append(f"Files that are not named like backups are left out ({len(unknown)}): {min(unknown)}.")
        return [*warnings, *self._skipped]

    def select(self, until: str, reads_all: bool = False, stops_at_target: bool = True) -> Selected:
        """Returns the latest intact backup from which the increments reach the target, or else get closest to it.

        With `reads_all`, the increments of all later backups are read too. See ChainRequest for `stops_at_target`.
        """
        cluster = self._choose_cluster()
        history = choice.choose_history(cluster, until, self.location)
        if isinstance(history, Refusal):
            raise Refused(history)
        refusal = choice.no_backup_refusal(history, until, self.location)
        attempts: list[Selected] = []
        for backup in choice.backups_for(history, until):
            try:
                attempts.append(self._attempt(history, backup, until, reads_all, stops_at_target))
            except Refused as refused:
                if not choice.is_damage(refused.refusal, backup):
                    raise
                self.survey.damaged.append(refused.refusal.message)
                self.survey.damaged_backups.add(backup.backup)
                refusal = refused.refusal
                continue
            if choice.is_final(attempts[-1].archive, until) or len(attempts) == _MAX_ATTEMPTS:
                break
        if not attempts:
            raise Refused(refusal)
        return self._with_states(self._keep_best(attempts, until), history)

    def _with_states(self, selected: Selected, history: History) -> Selected:
        """Adds the states that the selected history and the stray files show, and those of the other histories."""
        strays = self.survey.strays
        if self.location.label:
            unread = {file.path for file in self.survey.unread}
            strays = [state for state in strays if state.member_ids or state.path not in unread]
        states = [*self.survey.states_in([history]), *strays]
        # A label leaves out later restores, but the new cluster must start above their revisions.
        others = self.survey.states_in([part for part in self.survey.histories if part is not history])
        return selected._replace(states=states, others=others, series=history.series, identity=self.survey.identity)

    def continue_backup(self, path: str, snapshot: Snapshot, until: str, stops_at_target: bool) -> Selected | None:
        """Bundles the increments that continue the verified backup at `path`. Returns None if its cluster has none."""
        named = named_state(path, snapshot)
        cluster_id = named.cluster_id or ""
        taken_at = named.time if snapshot.taken_at else None
        related = [history for history in self.survey.histories if named.is_same_cluster(history_state(history))]
        # A cluster that was created again has the same IDs, so the content of the increments must decide.
        history = History("", [series for part in related for series in part.series])
        backup = series_of_backup(path, os.path.dirname(path), BackupName(""), named.member_ids)._replace(
            cluster_id=cluster_id, raft_index=named.raft_index or 0, taken_at=taken_at or 0
        )
        stems = [series.stem for series in history.series if series.stem]
        stems += self.survey.unidentified_of(named.member_ids)
        if not stems:
            return None
        wanted = Wanted(os.path.basename(path), named.member_ids, cluster_id, taken_at)
        request = ChainRequest(snapshot.path, self.location.directory, wanted, until, stops_at_target)
        return self._bundle(backup, snapshot, request, stems, tempfile.mkdtemp(dir=self.survey.work))

    def _choose_cluster(self) -> ClusterHistories:
        """Returns the cluster to restore. Unless the user has named it, no other file may be of a later one."""
        cluster = choice.choose_cluster(self.clusters, self.location, self.survey.strays)
        if isinstance(cluster, Refusal):
            raise Refused(cluster)
        # Unread increments of the cluster's own members count as a gap, unless another host has their writes.
        unread = self._unread(cluster[-1].begins_at, cluster[-1].member_ids)
        if unread and not self.location.label:
            raise Refused(choice.unread_refusal(unread[0], self.location))
        return cluster

    def _unread(self, since: float = 0, member_ids: t.Container[str] = ()) -> list[Refusal]:
        """Returns why directories, and files from this time on, cannot be read. Omits these members' increments."""
        directories = [path_error(path, error).refusal for path, error in self.survey.files.unreadable.items()]
        return [*directories, *choice.unread_since(self.survey.unread, since, member_ids)]

    def _attempt(self, history: History, backup: Series, until: str, reads_all: bool, stops: bool) -> Selected:
        """Verifies one backup, and bundles the increments that continue it in a new directory."""
        survey = self.survey
        directory = tempfile.mkdtemp(dir=survey.work)
        try:
            snapshot = _verify_backup(backup, history, directory, survey.identity)
        except Refused:
            remove_tree(directory)
            raise
        member_ids = [hex_id(member.member_id) for member in snapshot.members or ()]
        read_until = END if reads_all else until
        stems = [series.stem for series in choice.series_to_read(history, backup, read_until)]
        # Damaged increments are evidence of later writes too.
        stems += survey.unidentified_of({*history.member_ids, *member_ids}, history.begins_at)
        wanted = Wanted(os.path.basename(backup.backup), member_ids, history.cluster_id, backup.taken_at, is_alone=True)
        request = ChainRequest(snapshot.path, self.location.directory, wanted, until, stops)
        selected = self._bundle(backup, snapshot, request, stems, directory)
        archive = choice.settle(selected.archive, history, backup, until)
        return selected._replace(archive=archive, reason=choice.reason_text(history, backup, until, archive))

    def _bundle(
        self, backup: Series, snapshot: Snapshot, request: ChainRequest, stems: t.Iterable[str], directory: str
    ) -> Selected:
        """Writes those increments of the series `stems` that continue a verified backup to a file in `directory`."""
        bundle = os.path.join(directory, "increments.tar")
        found = self.survey.increments(dict.fromkeys(stems))
        archive, warnings = collect(found, request, bundle)
        self.survey.damaged += found.problems.values()
        self._skipped += [] if request.wanted.is_alone else warnings
        _require_same_clocks(found, archive, backup, request.until)
        return Selected(backup.backup, snapshot, backup.raft_index, bundle, archive)

    def _keep_best(self, attempts: t.Sequence[Selected], until: str) -> Selected:
        """Returns the attempt that gets closest to the target, and deletes the files of the others."""
        position = choice.best_attempt([attempt.archive for attempt in attempts], until)
        best = attempts[position]
        for attempt in attempts[:position]:
            cause = attempt.archive["gap"] or "no increment shows that it precedes the target"
            self._skipped.append(f"The later backup {attempt.path} is not used: {cause}.")
        for attempt in attempts:
            if attempt is not best:
                remove_tree(os.path.dirname(attempt.bundle))
        return best

    def _empty_refusal(self) -> Refusal:
        """Returns the refusal for a directory in which nothing can be read."""
        unread = self._unread()
        if unread:
            return unread[0]
        usable = best_snapshot(self.survey.files.unknown, self.survey.identity, self.survey.work)
        if usable:
            return choice.other_tool_refusal(self.location.directory, usable)
        return Refusal(
            codes.SNAPSHOT_MISSING,
            " ".join([f"{self.location.directory} has no usable backup.", *self.warnings]).rstrip("."),
            advise(
                "Download the bucket again. To use a snapshot with another name, set {} to its file.", option("src")
            ),
        )


def _require_same_clocks(found: FoundIncrements, archive: ArchiveData, backup: Series, until: str) -> None:
    """Raises Refused if any host's increments show that the entry which a time selects was written after that time."""
    time = target_time(until)
    if time is None or archive["moment"] is None or backup.taken_at == time:
        return
    index = archive["moment"]["index"]
    names = [name for name in found.paths if name.first <= index and name.last >= backup.raft_index]
    around = (header for name in names if name.has_entry(index) for header in found.headers(name))
    holders = (header for header in around if header.not_before > time and _first_write(found, header) <= index)
    if any(holders):
        raise Refused(choice.clocks_differ(index, time, [header for name in names for header in found.headers(name)]))


def _first_write(found: FoundIncrements, header: Header) -> int:
    with found.open_copy(header) as increment:
        return int(next(increment.entries())["Index"])


def _verify_backup(backup: Series, history: History, directory: str, identity: Identity) -> Snapshot:
    """Verifies a backup, which it decrypts into `directory` if needed. Adds what its missing record would say."""
    path = backup.backup
    plain = decrypt_into(path, directory, identity) if is_encrypted(path) else path
    with refusals_naming(plain, path):
        snapshot = read_snapshot(plain, counts_keys=True)
    member_ids = {hex_id(member.member_id) for member in snapshot.members or ()}
    if choice.is_overwritten(backup, history, member_ids):
        raise Refused(damaged(path, "a backup of another cluster has overwritten it"))
    return snapshot._replace(
        cluster_id=snapshot.cluster_id or history.cluster_id or None,
        taken_at=utc_text(backup.taken_at),
        is_stale=backup.file_name.is_stale,
    )
