# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Lists the deletions since a backup, each with the command that undoes it."""

from __future__ import annotations

import shlex
import typing as t

from ...keys.kubernetes.collector import PREPARATION
from ...keys.restore import count_text, describe_key_count
from ...options.command_line import extra_variable
from ...output.lines import table, wrap
from ...records.keys import DeletionData, HiddenData, SearchData
from ..run.state import Run

_PATTERNS_IN_ROW = 3


def search_text(run: Run, search: SearchData) -> str:
    """Returns the part of a key restore's plan that lists the deletions and writes since the backup."""
    # With etcd_cluster_restore_until, the user has already chosen a deletion.
    if run.check_mode and not run.options["restore_until"]:
        return deletions_text(run, search) + _writes_text(search)
    return _writes_text(search)


def deletions_text(run: Run, search: SearchData) -> str:
    """Returns a report of the deletions that a search of the WAL has found, with the commands that undo them."""
    groups = search["deletions"]
    subject = "deletions of the selected keys" if run.options.get("restore_keys") else "deletions"
    if groups:
        lines = [f"The {subject} since the backup, the most notable first:", *_group_lines(run, search)]
    else:
        lines = wrap(f"The WAL has no {subject} since this backup. For an earlier one, use an older backup.")
    lines += ["", *_hidden_lines(run, search["hidden"])]
    lines += wrap("Keys that ended with their lease are not listed, and cannot be restored.")
    omitted = run.options["command_line"]["omitted"]
    if groups and omitted:
        lines += wrap(
            f"Add these arguments of this run, which are not shown because they may hold secrets: {', '.join(omitted)}."
        )
    return "\n".join(["", *lines, ""])


def _group_lines(run: Run, search: SearchData) -> t.Iterator[str]:
    """Yields a table of the groups of related deletions, followed by the command that restores each group's keys."""
    groups = search["deletions"]
    rows = [_group_row(number, group) for number, group in enumerate(groups, 1)]
    yield from table([("#", "Keys", "User", "Stop at", "Last entry", "Deleted"), *rows])
    for number, group in enumerate(groups, 1):
        first_index = (group["until"] or 0) + 1
        period = search["times"].get(str(first_index))
        if period:
            yield f"Group {number} began {period}."
    yield '"Stop at" is the value of etcd_cluster_restore_until that precedes the group.'
    yield ""
    if any(group["namespaces"] for group in groups):
        yield from wrap(PREPARATION)
    yield "To copy a group's keys into the running cluster and keep all later writes:"
    for number, group in enumerate(groups, 1):
        yield f"    # {number}"
        for note in _group_caveats(group, groups):
            yield from wrap(note, "    # ", "    # ")
        if group["until"] is not None:
            until = extra_variable("restore_until", group["until"])
            command = _restore_command(run, run.options["restore_from"], group["patterns"], *until)
            yield f"    {command}"


def _group_row(number: int, group: DeletionData) -> tuple[str, ...]:
    """Returns the table cells for a group of deletions: number, key count, user, stop entry, last entry and keys."""
    deleted = " ".join(group["patterns"][:_PATTERNS_IN_ROW])
    if len(group["patterns"]) > _PATTERNS_IN_ROW:
        deleted += f" and {len(group['patterns']) - _PATTERNS_IN_ROW} more"
    if group["target"]:
        deleted += f" ({group['target']})"
    until = "-" if group["until"] is None else str(group["until"])
    return str(number), str(group["key_count"]), group["user"] or "-", until, str(group["last_index"]), deleted


def _group_caveats(group: DeletionData, groups: t.Sequence[DeletionData]) -> t.Iterator[str]:
    """Yields notes on what the restore command for a group of deletions does not bring back."""
    if group["until"] is None:
        yield "This deletion began before the backup. List it with an older one."
        return
    if group["pending"]["count"]:
        yield (
            f"Marked for deletion, and waiting for finalizers: {describe_key_count(group['pending'])}. To rescue such "
            "objects, add -e etcd_cluster_accept=keys_differ."
        )
    if group["newer"]["count"]:
        yield (
            f'The last write to {describe_key_count(group["newer"])} came after "Stop at", and does not return. '
            "To find its entry, select the key with --check."
        )
    for number, earlier in enumerate(groups, 1):
        began_earlier = (earlier["until"] or 0) < group["until"]
        if began_earlier and set(earlier["namespaces"]).intersection(group["deleted_namespaces"]):
            yield f"Group {number} had already deleted objects in this namespace. If you need them, restore it next."


def _hidden_lines(run: Run, hidden: HiddenData) -> t.Iterator[str]:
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
    source = run.snapshot["snapshot"]["path"] if run.source.get("selection") else run.options["restore_from"]
    yield f"    {_restore_command(run, source, hidden['patterns'][:1], '--check')}"


def _restore_command(run: Run, source: str, patterns: list[str], *options: str) -> str:
    """Returns an ansible-playbook command that restores the keys matching `patterns` from a backup or a directory."""
    selection = patterns[0] if len(patterns) == 1 else patterns
    arguments = [
        *run.options["command_line"]["arguments"],
        *extra_variable("restore_from", source),
        *options,
        *extra_variable("restore_keys", selection),
    ]
    return shlex.join(["ansible-playbook", *arguments])


def _writes_text(search: SearchData) -> str:
    """Returns a table of the puts and deletions of the selected keys since the backup."""
    writes = search["writes"]
    if not writes:
        return "\nThe WAL has no put or deletion of the selected keys since the backup.\n"
    rows = [(str(write["index"]), write["action"], write["user"] or "-", write["target"]) for write in writes]
    hidden_count = search["write_count"] - len(writes)
    if hidden_count:
        rows.insert(len(rows) // 2, ("...", "", "", f"{hidden_count} more; select fewer keys to see them"))
    lines = [
        "Requests for the selected keys since the backup:",
        *table([("Entry", "Request", "User", "Key"), *rows]),
        "For the state before one, set etcd_cluster_restore_until to its entry minus 1.",
    ]
    return "\n".join(["", *lines, ""])
