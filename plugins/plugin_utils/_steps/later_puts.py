# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Refuses a key restore without a target if the selected keys were put after the backup, and are missing now.

Only temporary files are written.
"""

from __future__ import annotations

import copy
import math
import os

from ...module_utils._core.archive.states import states_of
from ...module_utils._core.backup.later_writes.rule import later_states
from ...module_utils._core.backup.later_writes.state import BACKUP, DATABASE, INCREMENT, UNLISTED, KnownState
from ...module_utils._core.backup.point_in_time import Choice
from ...module_utils._core.keys.patterns import Selection
from ...module_utils._core.keys.sources import Source, lost_values
from ...module_utils._core.records.keys import SearchData
from ...module_utils._core.records.snapshots import Bundle
from ...module_utils._core.refusals.refusal import Refusal
from ...module_utils._core.role.data import key_restore, later_sources, replay
from ...module_utils._core.role.data.key_commands import later_puts_text
from ...module_utils._core.role.data.later_sources import Span
from ...module_utils._core.role.data.later_states import backup_state, stored_states
from ...module_utils._functions.transfers import refusing_os_errors
from ...module_utils._operations.archive.known_states import survey_around
from ...module_utils._operations.cluster.exceptions import Refused
from ...module_utils._operations.keys.sources import read_history, read_increments, read_leases
from .._step import End, Step
from . import increments, restore_source, snapshot_files, wal
from .later_writes import require_accepted


def check(step: Step, bundle: Bundle | None, found: SearchData | wal.Unusable, has_other_history: bool) -> None:
    """Checks what a search has `found` after the backup, and the other sources unless it has reached the present."""
    run = step.run
    is_complete = False
    if not isinstance(found, wal.Unusable):
        _check_logged(step, found)
        is_complete = later_sources.has_own_wal(run) and not has_other_history
    if is_complete or not later_sources.needs_search(run):
        return
    with refusing_os_errors(run.options["restore_from"]):
        _OtherSources(step).check(bundle)


def _check_logged(step: Step, found: SearchData) -> None:
    """Refuses to leave out the puts that preceded the deletion of selected keys, unless the user has accepted that."""
    if not found["lost_puts"]:
        return
    for refusal in key_restore.check_later_puts(step.run, found["lost_puts"]):
        if not refusal.is_accepted(step.run.options["accept"]):
            step.show(later_puts_text(step.run, found["lost_puts"]))
        require_accepted(step, refusal)


class _OtherSources:
    """A search of the later backups, their increments, the WAL after one of them, and the cluster's history."""

    def __init__(self, step: Step) -> None:
        self._step = step
        self._backup = backup_state(step.run)
        self._selection = Selection(step.run.options["restore_keys"])
        self._sources: list[Source] = []
        self._spans: list[Span] = []
        self._unread: list[tuple[KnownState, str]] = []
        self._logged: tuple[Step, SearchData] | None = None

    def check(self, bundle: Bundle | None) -> None:
        """Refuses if they have later puts, or if a file cannot be read. `bundle` is the backup's. Raises OSError."""
        step = self._step
        run = step.run
        with snapshot_files.on_controller(step) as file:
            saved = read_history(file, self._selection, run.options["restore_from"])
        self._add_increments(step, bundle, saved)
        later = later_states(self._backup, _all_states(step), name=run.options["name"])
        for state in reversed(later):
            self._add_file(state)
        if self._logged:
            _check_logged(*self._logged)
        live = snapshot_files.take_snapshot(step, snapshot_files.new_file()).path
        if not self._logged and any(state.kind == DATABASE for state in later):
            self._sources.append(read_history(live, self._selection, "", self._backup.revision or 0))
        lost = lost_values(self._sources, saved, read_history(live, self._selection, ""), read_leases(live))
        if lost:
            step.show(later_sources.command_text(run, self._sources, lost))
        unread = later_sources.unread_refusal(run, self._unread, self._spans)
        step.require(filter(None, [later_sources.lost_refusal(run, lost) if lost else None, unread]))

    def _add_file(self, state: KnownState) -> None:
        """Reads a later backup unless its writes are known, or notes why a file is not read."""
        if state.kind == INCREMENT:
            self._unread.append((state, "it is damaged or encrypted, or no backup leads to it"))
        elif state.kind == UNLISTED:
            self._unread.append((state, "the directory cannot be listed"))
        elif state.kind == BACKUP and not any(span.covers(state) for span in self._spans):
            try:
                self._add_backup(state.path)
            except Refused as refused:
                self._unread.append((state, refused.refusal.message))
            except End as end:
                self._unread.append((state, end.result.get("refusal", {}).get("message") or end.result["msg"]))

    def _add_backup(self, path: str) -> None:
        """Reads a backup, its increments and any WAL that continues them, as a restore from `path` would."""
        step = copy.copy(self._step)
        step.run = step.run.updated(options={**step.run.host_options, "restore_from": path})
        verified = restore_source.verify(step)
        step.run = step.run.updated(snapshot=verified)
        backup = backup_state(step.run)
        bundle = increments.collect_bundle(step)
        choice = replay.choose_source(step.run, bundle)
        with snapshot_files.on_controller(step) as file:
            self._sources.append(read_history(file, self._selection, path, self._backup.revision or 0))
            self._add_increments(step, bundle, self._sources[-1])
            # An older backup is read only for its increments. A search would count the puts that this run restores.
            is_later = backup.rank[1] > self._backup.rank[1]
            if is_later and not isinstance(choice, Refusal) and choice.candidates[0].uses_wal:
                step.run = step.run.updated(snapshot={**verified, "file": file, "on_host": None})
                self._add_wal(step, choice)
            if verified["on_host"] or verified["is_encrypted"]:
                # This is a temporary copy, and the controller may not have room for those of all backups.
                os.remove(file)

    def _add_increments(self, step: Step, bundle: Bundle | None, source: Source) -> None:
        """Reads the increments that continue `source`, from which `step` restores, and notes how far they reach."""
        backup = backup_state(step.run)
        last_index = bundle["archive"]["last_index"] if bundle else backup.rank[0]
        if bundle and bundle["archive"]["count"]:
            file = bundle["file"] or snapshot_files.fetch_file(step, bundle["copies"][0])
            start = max(backup.rank[0], self._backup.rank[0])
            self._sources.append(read_increments(file, source, start, last_index))
        self._spans.append(Span(backup, last_index))

    def _add_wal(self, step: Step, choice: Choice) -> None:
        searched = wal.search(step, choice)
        if not isinstance(searched, wal.Unusable):
            self._logged = step, searched[1]
            self._spans.append(Span(backup_state(step.run), math.inf))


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
        states += [state for history in survey_around(path).histories for state, _backup in states_of(history)]
    for place, listing in listings:
        states += [later_sources.listed_state(place, backup) for backup in listing["backups"]]
    return states
