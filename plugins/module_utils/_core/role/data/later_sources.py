# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Rules for the sources that are later than the backup of a key restore: which it has read, and how it is refused."""

from __future__ import annotations

import typing as t

from ...backup.later_writes.history import is_superseded
from ...backup.later_writes.refusal import loss_step
from ...backup.later_writes.rule import later_states
from ...backup.later_writes.state import BACKUP, DATABASE, WAL, KnownState, is_at_most
from ...backup.point_in_time import Candidate
from ...keys.kubernetes.collector import PREPARATION
from ...keys.later_puts import Missing, State, only_in_backup
from ...keys.restore import describe_keys
from ...output.lines import wrap
from ...records.snapshots import ListedBackup
from ...refusals import refusal as codes
from ...refusals.advice import in_order
from ...refusals.refusal import Refusal
from ..run.state import Run
from .key_commands import FOREIGN_BACKUP, accepted_codes, command_paragraph, restore_command
from .later_states import backup_state, known_states, stored_states


class SourceFile(t.NamedTuple):
    """A backup that a run has read. It `is_foreign` if the running cluster has another ID or history."""

    state: KnownState
    is_foreign: bool


class Span(t.NamedTuple):
    """The writes that a run has read: those of a backup, and the entries after it up to `last_index`."""

    backup: KnownState
    last_index: float

    def covers(self, state: KnownState) -> bool:
        is_within = is_at_most(self.backup.raft_index, state.raft_index) and is_at_most(
            state.raft_index, self.last_index
        )
        return self.backup.is_same_cluster(state) and (is_within or state.revision == self.backup.revision)


def has_own_wal(run: Run) -> bool:
    """Returns whether a member has a WAL of the backup's cluster. If none has, a search ends with the increments."""
    return any(state.kind == WAL and state.is_same_cluster(backup_state(run)) for state in known_states(run))


def newest_log(run: Run) -> Candidate | None:
    """Returns the members' WAL that reaches furthest, or None if they have none."""
    logs = [(host.host, log) for host in run.everywhere for log in host.logs["logs"] if not log["suffix"]]
    candidates = [Candidate(host, log, log["last_index"]) for host, log in logs]
    return max(candidates, key=lambda candidate: (candidate.log["in_use"], candidate.committed), default=None)


def has_later_files(run: Run) -> bool:
    return bool(later_states(backup_state(run), stored_states(run), name=run.options["name"]))


def successors(run: Run, backup: KnownState) -> list[str]:
    """Returns the IDs of the members' clusters that a restore or recovery has made in place of the backup's state."""
    known = stored_states(run)
    if any(is_superseded(backup, newer, known) for newer in known):
        # They have replaced another cluster with the same ID.
        return []
    found = set()
    for database in (state for state in known if state.kind == DATABASE):
        replaces = database.origin.replaces
        last_indexes = [index for name, index in replaces.items() if name in (backup.cluster_id, *backup.member_ids)]
        # If the backup is further, its cluster has gone on, and the members' is a copy.
        if is_at_most(backup.raft_index, max(last_indexes, default=None)):
            found.add(database.origin.cluster_id)
    return sorted(found)


def describe_backup(run: Run, has_other_history: bool) -> SourceFile:
    """Describes the run's backup. `has_other_history` means that the members' data has diverged from it."""
    backup = backup_state(run)
    has_other_wal = not has_own_wal(run) and any(state.kind == WAL for state in known_states(run))
    return SourceFile(backup, (has_other_history or has_other_wal) and not successors(run, backup))


def listed_state(host: str, backup: ListedBackup) -> KnownState:
    member_ids = tuple(member["id"] for member in backup["members"])
    state = KnownState(BACKUP, backup["path"], backup["cluster_id"], member_ids, host=host)
    return state._replace(raft_index=backup["raft_index"], revision=backup["revision"])


def unread_refusal(
    unread: t.Sequence[tuple[KnownState, str]], spans: t.Sequence[Span], accept: t.Sequence[str]
) -> Refusal | None:
    """Refuses if a later file was not read, for the given cause, and no other file has its writes."""
    for state, cause in reversed(unread):
        if not any(span.covers(state) for span in spans):
            return Refusal(
                codes.LATER_WRITES_EXIST,
                f"{state.label} is later than the backup, and may have puts to the selected keys. It cannot be read: "
                f"{cause}",
                in_order("Make that file readable, and run this again.", loss_step(accept)),
            )
    return None


def lost_refusal(lost: t.Collection[bytes], accept: t.Sequence[str]) -> Refusal:
    return Refusal(
        codes.LATER_WRITES_EXIST,
        f"since the backup, clients have put and then deleted {describe_keys(lost)}. Such a key would return with an "
        "old value, or not at all",
        in_order("To keep those puts, run the command above.", loss_step(accept)),
    )


def commands_text(
    run: Run, backup: SourceFile, state: State, file: SourceFile | None, missing: t.Mapping[bytes, Missing]
) -> str:
    """Returns the commands that restore a state with later puts, and then the keys that only the backup has.

    `file` is the backup that leads to that state, or None if it is in the cluster's history.
    """
    notes = []
    left = [key for key in missing.keys() - state.keys if missing[key].is_lost]
    if left:
        notes += wrap(
            f"That state lacks the last put to {describe_keys(left)}. Restore such keys first: with one of them as "
            "etcd_cluster_restore_keys, this run prints its command."
        )
    if any(group["namespaces"] for group in state.source.groups):
        notes += wrap(PREPARATION)
    if file is None:
        title = "The cluster's history has the later values. Save it before a compaction, and run the listed command:"
        command = restore_command(run, "", [], {})
    else:
        title = "To restore the keys with their later values:"
        if file.is_foreign:
            notes += wrap(FOREIGN_BACKUP)
        if not file.state.is_same_cluster(backup.state):
            notes += wrap("That file is not of the backup's cluster, but of the one that has replaced it.")
        extent = state.source.extent
        command = _command(run, extent.path, {extent.variable: state.position}, run.options["accept"], file.is_foreign)
    text = command_paragraph(run, title, command, notes)
    only_saved = only_in_backup(state, missing)
    if only_saved:
        text += _rest_text(run, only_saved, backup.is_foreign)
    return text


def _rest_text(run: Run, keys: t.Collection[bytes], is_foreign: bool) -> str:
    """Returns the command that adds the backup's other keys to those that a later state has restored."""
    # It must not overwrite the later values.
    accept = [code for code in run.options["accept"] if code != codes.KEYS_DIFFER]
    target = {"restore_revision": run.snapshot["snapshot"]["revision"]}
    command = _command(run, run.options["restore_from"], target, accept, is_foreign)
    title = f"The backup also has {describe_keys(keys)}, which that state lacks. To add such keys, then run:"
    return command_paragraph(run, "\n".join(wrap(title)), command, wrap(FOREIGN_BACKUP) if is_foreign else ())


def _command(run: Run, path: str, target: t.Mapping[str, int], accept: t.Sequence[str], is_foreign: bool) -> str:
    patterns = run.options["restore_keys"]
    accepted = ",".join(accepted_codes(patterns, accept, is_foreign))
    return restore_command(run, path, patterns, {**target, "accept": accepted})
