# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Lists the deletions in a WAL or in a snapshot's own history, each with the command that undoes it."""

from __future__ import annotations

import typing as t

from ...keys.bursts import NEAR
from ...keys.kubernetes.collector import PREPARATION
from ...keys.restore import count_text, describe_key_count
from ...options.variables import PREFIX
from ...output.lines import table, wrap
from ...records.keys import DeletionData, HiddenData, SearchData
from ...refusals.refusal import KEYS_DIFFER
from ..run.state import Run
from .key_commands import FOREIGN_BACKUP, accepted_codes, omitted_lines, restore_command, source_file

USE_OLDER_BACKUP = "For an earlier one, use an older backup."
_PATTERNS_IN_ROW = 3


class Scope(t.NamedTuple):
    """The writes that a search has read: when they were made, and the names of their positions.

    `variable` selects a position in `source`, which is a value of etcd_cluster_restore_from.
    """

    source: str
    period: str
    unit: str
    variable: str
    # What to do about a deletion that began earlier.
    if_earlier: str
    # The revision of the compaction with which the writes begin, or 0.
    compacted: int = 0
    # The last revision of a history, or 0.
    last_revision: int = 0
    # The source is of another cluster or history than the running one.
    is_foreign: bool = False


def since_backup(run: Run) -> Scope:
    if_earlier = "This deletion began before the backup. List it with an older one."
    return Scope(run.options["restore_from"], "since the backup", "entry", "restore_until", if_earlier)


def in_history(file: str, first_revision: int, last_revision: int) -> Scope:
    if_earlier = "This deletion began before the history. List it with an older backup."
    compacted = first_revision if first_revision > 1 else 0
    return Scope(
        file, "in the snapshot's history", "revision", "restore_revision", if_earlier, compacted, last_revision
    )


def search_text(run: Run, search: SearchData, is_foreign: bool = False) -> str:
    """Returns the part of a key restore's plan that lists the deletions and writes since the backup."""
    writes = "\nThe WAL has no put or deletion of the selected keys since the backup.\n"
    if search["writes"]:
        writes = writes_text(since_backup(run), search)
    if lists_deletions(run):
        return deletions_text(run, search, is_foreign) + writes
    return writes


def lists_deletions(run: Run) -> bool:
    """Returns whether the plan of a key restore lists deletions. With an earlier target, the user has chosen one."""
    if not run.check_mode or run.options["restore_until"]:
        return False
    revision = run.options["restore_revision"]
    return not revision or run.source.get("is_live") or int(revision) == run.snapshot["snapshot"]["revision"]


def deletions_text(run: Run, search: SearchData, is_foreign: bool = False) -> str:
    """Returns a report of the deletions that a search of the WAL has found, with the commands that undo them."""
    if_none = f"The WAL has no {_subject(run)} since this backup."
    # A key restore lists the backup's own history next.
    if not run.operation.copies_keys:
        if_none += f" {USE_OLDER_BACKUP}"
    return report(run, since_backup(run)._replace(is_foreign=is_foreign), search, if_none)


def report(run: Run, scope: Scope, search: SearchData, if_none: str) -> str:
    """Returns the deletions that a search has found, with the commands that undo them, or else the text `if_none`."""
    groups = search["deletions"]
    if groups:
        lines = [f"The {_subject(run)} {scope.period}, the most notable first:", *_group_lines(run, scope, search)]
    else:
        lines = wrap(if_none)
    lines += ["", *_hidden_lines(run, scope, search["hidden"])]
    lines += wrap("Keys that ended with their lease are not listed, and cannot be restored.")
    if groups:
        lines += omitted_lines(run)
    return "\n".join(["", *lines, ""])


def _subject(run: Run) -> str:
    return "deletions of the selected keys" if run.options.get("restore_keys") else "deletions"


def _group_lines(run: Run, scope: Scope, search: SearchData) -> t.Iterator[str]:
    """Yields a table of the groups of related deletions, followed by the command that restores each group's keys."""
    groups = search["deletions"]
    rows = [_group_row(number, group) for number, group in enumerate(groups, 1)]
    yield from table([("#", "Keys", "User", "Stop at", f"Last {scope.unit}", "Deleted"), *rows])
    for number, group in enumerate(groups, 1):
        first_index = (group["until"] or 0) + 1
        period = search["times"].get(str(first_index))
        if period:
            yield f"Group {number} began {period}."
    yield f'"Stop at" is the value of {PREFIX}{scope.variable} that precedes the group.'
    yield ""
    if any(group["namespaces"] for group in groups):
        yield from wrap(PREPARATION)
    if scope.is_foreign:
        yield from wrap(FOREIGN_BACKUP)
    yield "To copy a group's keys into the running cluster and keep all later writes:"
    for number, group in enumerate(groups, 1):
        yield f"    # {number}"
        for note in _group_caveats(scope, group, groups):
            yield from wrap(note, "    # ", "    # ")
        if group["until"] is not None:
            accepted = ",".join(accepted_codes(group["patterns"], (), scope.is_foreign))
            variables = {"accept": accepted, scope.variable: group["until"]}
            yield f"    {restore_command(run, scope.source, group['patterns'], variables)}"


def _group_row(number: int, group: DeletionData) -> tuple[str, ...]:
    """Returns the table cells for a group of deletions: number, key count, user, stop entry, last entry and keys."""
    deleted = " ".join(group["patterns"][:_PATTERNS_IN_ROW])
    if len(group["patterns"]) > _PATTERNS_IN_ROW:
        deleted += f" and {len(group['patterns']) - _PATTERNS_IN_ROW} more"
    if group["target"]:
        deleted += f" ({group['target']})"
    until = "-" if group["until"] is None else str(group["until"])
    return str(number), str(group["key_count"]), group["user"] or "-", until, str(group["last_index"]), deleted


def _group_caveats(scope: Scope, group: DeletionData, groups: t.Sequence[DeletionData]) -> t.Iterator[str]:
    """Yields notes on what the restore command for a group of deletions does not bring back."""
    if group["until"] is None:
        yield scope.if_earlier
        return
    if scope.compacted and group["until"] < min(scope.compacted + NEAR, group["last_index"] - 1):
        yield "The history begins just before this series. Any keys that it had deleted by then need a backup."
    if group["pending"]["count"]:
        accepted = ",".join(accepted_codes(group["patterns"], [KEYS_DIFFER], scope.is_foreign))
        yield (
            f"Marked for deletion, and waiting for finalizers: {describe_key_count(group['pending'])}. To rescue such "
            f"objects, add -e etcd_cluster_accept={accepted}. If the deletion goes on, list it again when it is done."
        )
    if group["newer"]["count"]:
        yield (
            f'The last write to {describe_key_count(group["newer"])} came after "Stop at", and does not return. '
            f"To find its {scope.unit}, select the key with --check."
        )
    for number, earlier in enumerate(groups, 1):
        began_earlier = (earlier["until"] or 0) < group["until"]
        if began_earlier and set(earlier["namespaces"]).intersection(group["deleted_namespaces"]):
            yield f"Group {number} had already deleted objects in this namespace. If you need them, restore it next."


def _hidden_lines(run: Run, scope: Scope, hidden: HiddenData) -> t.Iterator[str]:
    """Yields a summary of the groups of deletions that the table omits, and how to see them."""
    if not hidden["group_count"]:
        return
    summary = f"Hidden groups: {hidden['group_count']}, with {count_text(hidden['key_count'])}"
    if run.options.get("restore_keys"):
        yield from wrap(f"{summary}. To see them, select fewer keys.")
        return
    places = " ".join(hidden["patterns"])
    if hidden["has_more_patterns"]:
        places += " and elsewhere"
    yield from wrap(f"{summary} in {places}. To see them, select their keys in check mode:")
    # A directory would need a target, with which check mode lists no deletions.
    source = source_file(run) if scope.source == run.options["restore_from"] else scope.source
    variables = {"restore_revision": scope.last_revision}
    yield f"    {restore_command(run, source, hidden['patterns'][:1], variables, '--check')}"


def writes_text(scope: Scope, search: SearchData) -> str:
    """Returns a table of the puts and deletions of the selected keys, of which the search must have found some."""
    writes = search["writes"]
    rows = [(str(write["index"]), write["action"], write["user"] or "-", write["target"]) for write in writes]
    hidden_count = search["write_count"] - len(writes)
    if hidden_count:
        rows.insert(len(rows) // 2, ("...", "", "", f"{hidden_count} more; select fewer keys to see them"))
    lines = [
        f"Requests for the selected keys {scope.period}:",
        *table([(scope.unit.capitalize(), "Request", "User", "Key"), *rows]),
        *wrap(f"For the state before one, set {PREFIX}{scope.variable} to its {scope.unit} minus 1."),
    ]
    return "\n".join(["", *lines, ""])
