# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reads what has happened to the selected keys since the backup of a key restore. Only temporary files are written."""

from __future__ import annotations

import copy
import functools
import math
import os

from ...module_utils._core.archive.states import states_of
from ...module_utils._core.backup.later_writes.rule import later_states
from ...module_utils._core.backup.later_writes.state import BACKUP, DATABASE, INCREMENT, UNLISTED, KnownState
from ...module_utils._core.backup.point_in_time import Choice
from ...module_utils._core.keys.later_puts import Present, best_state, missing_keys, released_keys
from ...module_utils._core.keys.patterns import Selection
from ...module_utils._core.keys.restore import check_patterns
from ...module_utils._core.keys.sources import Extent, Source
from ...module_utils._core.records.snapshots import Bundle
from ...module_utils._core.refusals.refusal import LATER_WRITES_EXIST, Refusal
from ...module_utils._core.role.data import later_sources, replay
from ...module_utils._core.role.data.key_commands import accepted_codes
from ...module_utils._core.role.data.key_history import selected_revision
from ...module_utils._core.role.data.later_sources import SourceFile, Span
from ...module_utils._core.role.data.later_states import backup_state, stored_states
from ...module_utils._formats.spill import SpilledPartitions
from ...module_utils._functions.transfers import refusing_os_errors
from ...module_utils._operations.archive.known_states import survey_around
from ...module_utils._operations.cluster.exceptions import Refused
from ...module_utils._operations.keys.sources import add_increments, add_saved_writes, read_history, read_leases
from ...module_utils._operations.restore.history_check import snapshots_differ
from .._step import End, Step
from . import increments, restore_source, snapshot_files, wal
from .later_writes import require_accepted


class LaterWrites:
    """The writes since the run's backup, whose increments are in `bundle`. Each source is read when first needed.

    If no WAL continues that backup, they come from later backups, their increments and any WAL that continues one of
    them, or else from the cluster's history.
    """

    def __init__(self, step: Step, bundle: Bundle | None, choice: Choice | Refusal) -> None:
        self._step = step
        self._bundle = bundle
        self._choice = choice
        self._backup = backup_state(step.run)
        self._revision = step.run.snapshot["snapshot"]["revision"]
        self._raft_index = step.run.snapshot_contents["raft_index"]
        self._selection = Selection(step.run.options.get("restore_keys", ()))
        # Each source with the backup that leads to it, in the order of time. The first is the history in the backup.
        self._sources: dict[Source, SourceFile | None] = {}
        self._spans: list[Span] = []
        self._unread: list[tuple[KnownState, str]] = []
        self._present: Present | None = None

    @functools.cached_property
    def searched(self) -> wal.Searched | wal.Unusable:
        return wal.search(self._step, self._choice)

    @functools.cached_property
    def has_other_history(self) -> bool:
        """Whether the members' data has diverged from the backup."""
        # A replay compares the histories itself.
        is_searched = self._step.run.check_mode or not self._step.run.options["restore_until"]
        return _has_other_history(self._step, self._bundle, self.searched if is_searched else None)

    @property
    def file(self) -> SourceFile:
        return later_sources.describe_backup(self._step.run, self.has_other_history)

    def require_no_lost_puts(self) -> None:
        """Refuses if keys were put after the backup and are missing now, or if a file that may show that is unread."""
        step = self._step
        if not self._may_lose_puts():
            return
        with refusing_os_errors(step.run.options["restore_from"]):
            present = self._read_sources()
            backup, *later = self._ordered_sources()
            lost = [key for key, missing in missing_keys(backup, later, present) if missing.is_lost]
            accept = accepted_codes((), step.run.options["accept"], self.file.is_foreign)
            refusals = [later_sources.lost_refusal(lost, accept)] if lost else []
            if LATER_WRITES_EXIST in step.run.options["accept"]:
                require_accepted(step, next(iter(refusals), None))
                return
            if lost:
                self._show_commands(present)
        step.require(filter(None, [*refusals, later_sources.unread_refusal(self._unread, self._spans, accept)]))

    def released(self, leased: list[str]) -> list[str]:
        """Returns those of the leased keys that their clients have deleted since. All keys are in hexadecimal."""
        run = self._step.run
        with refusing_os_errors(run.options["restore_from"]):
            self._read_sources()
            sources = self._ordered_sources()
            # A history lacks the release of a key that was already deleted, and a WAL may begin after the backup.
            newest = later_sources.newest_log(run)
            is_continued = _is_continued(self._step, self.searched, self.has_other_history)
            if newest and (run.options["restore_revision"] or not is_continued):
                sources.append(Source(self._selection, Extent("", "", 0, 0), SpilledPartitions()))
                add_saved_writes(sources[-1], wal.fetch_writes(self._step, newest, start=None))
            return [key.hex() for key in released_keys(sources, set(map(bytes.fromhex, leased)))]

    def _may_lose_puts(self) -> bool:
        """Returns whether the sources must be read, which copies the backup to the controller."""
        run = self._step.run
        if run.options["restore_until"] or run.options["restore_revision"]:
            return False
        if isinstance(self.searched, wal.Searched) and _is_continued(self._step, self.searched, self.has_other_history):
            return self.searched.found["has_deletion_after_put"]
        return LATER_WRITES_EXIST not in run.options["accept"] and later_sources.has_later_files(run)

    def _show_commands(self, present: Present) -> None:
        """Shows the commands that keep the later puts. They accept an unmatched pattern, so a typo is refused first."""
        run = self._step.run
        backup, *later = self._ordered_sources()
        missing = dict(missing_keys(backup, later, present))
        keys = (key for source in self._sources for puts in source.partitions() for key in puts)
        require_accepted(self._step, check_patterns(self._selection.unmatched(keys), run.options["accept"]))
        state = best_state(later, missing, self._foreign_sources())
        self._step.show(later_sources.commands_text(run, self.file, state, self._sources[state.source], missing))

    def _foreign_sources(self) -> set[Source]:
        return {source for source, file in self._sources.items() if file and file.is_foreign}

    def _ordered_sources(self) -> list[Source]:
        """Returns the backup's history and the later sources. A history that the cluster has left precedes its own."""
        backup, *later = self._sources
        foreign = self._foreign_sources()
        return [backup, *sorted(later, key=lambda source: source not in foreign)]

    def _read_sources(self) -> Present:
        """Reads the sources up to the present, once. Raises OSError."""
        step = self._step
        if self._present:
            return self._present
        later: list[KnownState] = []
        with snapshot_files.on_controller(step) as file:
            revision = selected_revision(step.run) or self._revision
            history = read_history(file, self._selection, step.run.options["restore_from"], revision)
            self._add_backup(step, history, self._bundle, self.searched, self.has_other_history)
            if not self._present:
                later = later_states(self._backup, _all_states(step), name=step.run.options["name"])
            for state in reversed(later):
                self._add_file(state, file)
        if not self._present:
            live = snapshot_files.take_snapshot(step, snapshot_files.new_file()).path
            history = read_history(live, self._selection, since=self._revision)
            self._present = Present(history, read_leases(live).__contains__)
            if any(state.kind == DATABASE for state in later) and not self.has_other_history:
                self._sources[history] = None
        return self._present

    def _add_file(self, state: KnownState, backup_file: str) -> None:
        """Reads a later backup unless its writes are known, or notes why a file is not read."""
        if state.kind == INCREMENT:
            self._unread.append((state, "it cannot be read or decrypted, or no backup leads to it"))
        elif state.kind == UNLISTED:
            self._unread.append((state, "the directory cannot be listed"))
        elif state.kind == BACKUP and not any(span.covers(state) for span in self._spans):
            try:
                self._read_later_backup(state.path, backup_file)
            except Refused as refused:
                self._unread.append((state, refused.refusal.message))
            except End as end:
                self._unread.append((state, end.result.get("refusal", {}).get("message") or end.result["msg"]))

    def _read_later_backup(self, path: str, backup_file: str) -> None:
        """Reads a backup, its increments and any WAL that continues them, as a restore from `path` would."""
        step = copy.copy(self._step)
        source = {"restore_from": path, "restore_until": "", "restore_revision": ""}
        step.run = step.run.updated(options={**step.run.host_options, **source})
        verified = restore_source.verify(step)
        step.run = step.run.updated(snapshot=verified)
        bundle = increments.collect_bundle(step)
        state = backup_state(step.run)
        with snapshot_files.on_controller(step) as file:
            if state.is_same_cluster(self._backup) and snapshots_differ(backup_file, file):
                # The cluster was created again with the same ID, so these are no later writes.
                self._spans.append(Span(state, bundle["archive"]["last_index"] if bundle else verified["raft_index"]))
            else:
                history = read_history(file, self._selection, path, self._revision)
                step.run = step.run.updated(snapshot={**verified, "file": file, "on_host": None})
                searched = wal.search(step, replay.choose_source(step.run, bundle))
                self._add_backup(step, history, bundle, searched, _has_other_history(step, bundle, searched))
            if verified["on_host"] or verified["is_encrypted"]:
                # This is a temporary copy, and the controller may not have room for those of all backups.
                os.remove(file)

    def _add_backup(
        self,
        step: Step,
        history: Source,
        bundle: Bundle | None,
        searched: wal.Searched | wal.Unusable,
        has_other_history: bool,
    ) -> None:
        """Adds the history in the backup from which `step` restores, and the entries that follow it."""
        backup = backup_state(step.run)
        start = step.run.snapshot_contents["raft_index"]
        # An older backup is read for its increments.
        first = max(start, self._raft_index)
        extent = Extent(history.extent.path, "restore_until", first, self._raft_index)
        entries = Source(self._selection, extent, SpilledPartitions(), history)
        last_index = start
        if bundle and bundle["archive"]["count"]:
            last_index = bundle["archive"]["last_index"]
            file = bundle["file"] or snapshot_files.fetch_file(step, bundle["copies"][0])
            add_increments(entries, file, start, last_index)
        if isinstance(searched, wal.Searched):
            entries.groups = searched.found["deletions"]
            if searched.used.uses_wal:
                add_saved_writes(entries, wal.fetch_writes(step, searched.used, last_index))
        described = later_sources.describe_backup(step.run, has_other_history)
        self._sources.update({history: described, entries: described})
        is_continued = _is_continued(step, searched, has_other_history)
        self._spans.append(Span(backup, math.inf if is_continued else last_index))
        if is_continued:
            self._present = Present(entries, lambda lease: lease not in entries.revoked_leases)


def _has_other_history(step: Step, bundle: Bundle | None, searched: wal.Searched | wal.Unusable | None) -> bool:
    """Returns whether the members' data has diverged from the backup from which `step` restores."""
    if isinstance(searched, wal.Unusable) and searched.has_other_history:
        return True
    return bool(bundle) and wal.has_other_history(step)


def _is_continued(step: Step, searched: wal.Searched | wal.Unusable, has_other_history: bool) -> bool:
    """Returns whether a search has had all writes from the backup to the present."""
    return isinstance(searched, wal.Searched) and later_sources.has_own_wal(step.run) and not has_other_history


def _all_states(step: Step) -> list[KnownState]:
    """Returns the furthest stored states, and those of all other backups on the machines and around the named one."""
    run = step.run
    path = run.snapshot["snapshot"]["path"]
    on_controller, on_hosts = restore_source.list_all_backups(step, run, counts_keys=False)
    listings = [("", on_controller), *on_hosts.items()]
    states = stored_states(run)
    host = run.source["host"]
    if host:
        listings.append((host, restore_source.list_backups(step, host, directory=os.path.dirname(path))))
    else:
        states += [state for history in survey_around(path).histories for state in states_of(history)]
    for place, listing in listings:
        states += [later_sources.listed_state(place, backup) for backup in listing["backups"]]
    return states
