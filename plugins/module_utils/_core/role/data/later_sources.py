# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Rules for a key restore whose backup no WAL continues: which later files it has read, and how it is refused."""

from __future__ import annotations

import typing as t

from ...backup.later_writes.refusal import loss_step
from ...backup.later_writes.rule import later_states
from ...backup.later_writes.state import BACKUP, WAL, KnownState
from ...keys.patterns import printable
from ...keys.restore import SHOWN_NAMES, describe_key_count
from ...keys.sources import Source, best_state
from ...output.lines import wrap
from ...records.snapshots import ListedBackup
from ...refusals import refusal as codes
from ...refusals.advice import in_order
from ...refusals.refusal import Refusal
from ..run.state import Run
from .key_commands import command_paragraph, restore_command
from .later_states import backup_state, known_states, stored_states


class Span(t.NamedTuple):
    """The writes that a run has read: those of a backup, and the entries after it up to `last_index`."""

    backup: KnownState
    last_index: float

    def covers(self, state: KnownState) -> bool:
        is_within = self.backup.rank[0] <= state.rank[0] <= self.last_index
        return self.backup.is_same_cluster(state) and (is_within or state.revision == self.backup.revision)


def has_own_wal(run: Run) -> bool:
    """Returns whether a member has a WAL of the backup's cluster. If none has, a search ends with the increments."""
    return any(state.kind == WAL and state.is_same_cluster(backup_state(run)) for state in known_states(run))


def needs_search(run: Run) -> bool:
    """Returns whether any file is later than the backup, and the user has neither named a state nor accepted a loss."""
    if run.options["restore_revision"] or codes.LATER_WRITES_EXIST in run.options["accept"]:
        return False
    return bool(later_states(backup_state(run), stored_states(run), name=run.options["name"]))


def listed_state(host: str, backup: ListedBackup) -> KnownState:
    member_ids = tuple(member["id"] for member in backup["members"])
    state = KnownState(BACKUP, backup["path"], backup["cluster_id"], member_ids, host=host)
    return state._replace(raft_index=backup["raft_index"], revision=backup["revision"])


def unread_refusal(run: Run, unread: t.Sequence[tuple[KnownState, str]], spans: t.Sequence[Span]) -> Refusal | None:
    """Refuses if a later file was not read, for the given cause, and no other file has its writes."""
    for state, cause in reversed(unread):
        if not any(span.covers(state) for span in spans):
            return Refusal(
                codes.LATER_WRITES_EXIST,
                f"{state.label} is later than the backup, and may have puts to the selected keys. It cannot be read: "
                f"{cause}",
                in_order("Make that file readable, and run this again.", loss_step(run.options["accept"])),
            )
    return None


def lost_refusal(run: Run, lost: t.Collection[bytes]) -> Refusal:
    return Refusal(
        codes.LATER_WRITES_EXIST,
        f"since the backup, clients have put {_describe(lost)}, which the cluster no longer has. Such a key would "
        "return with an old value, or not at all",
        in_order("To keep those puts, run the command above.", loss_step(run.options["accept"])),
    )


def command_text(run: Run, sources: t.Sequence[Source], lost: t.Mapping[bytes, int]) -> str:
    """Returns the command for the first state that has the most of the lost values, and what even that leaves out."""
    source = max(sources, key=lambda source: len(best_state(source, lost)[1]))
    stop, kept = best_state(source, lost)
    if source.path:
        title = "To restore the keys with their later values:"
        variables = {source.variable: stop, "accept": ",".join(run.options["accept"])}
        command = restore_command(run, source.path, run.options["restore_keys"], variables)
    else:
        title = "The cluster's history has the later values. Save it before a compaction, and run the listed command:"
        command = restore_command(run, "", [], {})
    left = lost.keys() - kept
    notes = wrap(f"That state lacks the last put to {_describe(left)}. Restore such keys first.") if left else []
    return command_paragraph(run, title, command, notes)


def _describe(keys: t.Collection[bytes]) -> str:
    return describe_key_count({"count": len(keys), "names": list(map(printable, sorted(keys)[:SHOWN_NAMES]))})
