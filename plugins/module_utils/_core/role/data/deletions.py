# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Lists the deletions since a backup, each with the command that undoes it."""

from __future__ import annotations

import shlex
import typing as t

from ...keys.kubernetes.collector import PREPARATION
from ...keys.restore import count_text, listed
from ...options.command_line import extra_variable
from ...output.lines import table, wrap
from ...records.keys import DeletionData, HiddenData, SearchData
from ..run.state import Run

_PATTERNS_IN_ROW = 3


def search_text(run: Run, found: SearchData) -> str:
    """For a key restore. With a target entry, the user has already chosen a deletion."""
    lists_groups = run.check_mode and not run.options["restore_until"]
    groups = deletions_text(run, found) if lists_groups else ""
    return groups + _writes_text(found)


def deletions_text(run: Run, found: SearchData) -> str:
    groups = found["deletions"]
    subject = "deletions of the selected keys" if run.options.get("restore_keys") else "deletions"
    if groups:
        lines = [f"The {subject} since the backup, the most notable first:", *_group_lines(run, found)]
    else:
        lines = wrap(f"The WAL has no {subject} since this backup. For an earlier one, use an older backup.")
    lines += ["", *_hidden_lines(run, found["hidden"])]
    lines += wrap("Keys that ended with their lease are not listed, and cannot be restored.")
    omitted = run.options["command_line"]["omitted"]
    if groups and omitted:
        lines += wrap(
            f"Add these arguments of this run, which are not shown because they may hold secrets: {', '.join(omitted)}."
        )
    return "\n".join(["", *lines, ""])


def _group_lines(run: Run, found: SearchData) -> t.Iterator[str]:
    groups = found["deletions"]
    rows = [_row(number, group) for number, group in enumerate(groups, 1)]
    yield from table([("#", "Keys", "User", "Stop at", "Last entry", "Deleted"), *rows])
    for number, group in enumerate(groups, 1):
        period = found["times"].get(str((group["until"] or 0) + 1))
        if period:
            yield f"Group {number} began {period}."
    yield '"Stop at" is the value of etcd_cluster_restore_until that precedes the group.'
    yield ""
    if any(group["namespaces"] for group in groups):
        yield from wrap(PREPARATION)
    yield "To copy a group's keys into the running cluster and keep all later writes:"
    for number, group in enumerate(groups, 1):
        yield f"    # {number}"
        for note in _notes(group, groups):
            yield from wrap(note, "    # ", "    # ")
        if group["until"] is not None:
            yield f"    {_command(run, group['patterns'], *extra_variable('restore_until', group['until']))}"


def _row(number: int, group: DeletionData) -> tuple[str, ...]:
    deleted = " ".join(group["patterns"][:_PATTERNS_IN_ROW])
    if len(group["patterns"]) > _PATTERNS_IN_ROW:
        deleted += f" and {len(group['patterns']) - _PATTERNS_IN_ROW} more"
    if group["target"]:
        deleted += f" ({group['target']})"
    until = "-" if group["until"] is None else str(group["until"])
    return str(number), str(group["key_count"]), group["user"] or "-", until, str(group["last_index"]), deleted


def _notes(group: DeletionData, groups: t.Sequence[DeletionData]) -> t.Iterator[str]:
    """Says what the group's command does not bring back."""
    if group["until"] is None:
        yield "This deletion began before the backup. List it with an older one."
        return
    if group["pending"]["count"]:
        yield (
            f"Marked for deletion, and waiting for finalizers: {listed(group['pending'])}. To rescue such objects, add "
            "-e etcd_cluster_accept=keys_differ."
        )
    if group["newer"]["count"]:
        yield (
            f'The last write to {listed(group["newer"])} came after "Stop at", and does not return. To find its entry, '
            "select the key with --check."
        )
    for number, earlier in enumerate(groups, 1):
        began_earlier = (earlier["until"] or 0) < group["until"]
        if began_earlier and set(earlier["namespaces"]).intersection(group["deleted_namespaces"]):
            yield f"Group {number} had already deleted objects in this namespace. If you need them, restore it next."


def _hidden_lines(run: Run, hidden: HiddenData) -> t.Iterator[str]:
    if not hidden["group_count"]:
        return
    summary = f"Hidden groups: {hidden['group_count']}, with {count_text(hidden['key_count'])}"
    if run.options.get("restore_keys"):
        yield from wrap(f"{summary}. To see them, select fewer keys.")
        return
    places = " ".join(hidden["patterns"]) + (" and elsewhere" if hidden["has_more_patterns"] else "")
    yield from wrap(f"{summary} in {places}. To see them, select their keys in check mode:")
    yield f"    {_command(run, hidden['patterns'][:1], '--check')}"


def _command(run: Run, patterns: list[str], *options: str) -> str:
    arguments = [
        *run.options["command_line"]["arguments"],
        *extra_variable("restore_from", run.options["restore_from"]),
        *options,
        *extra_variable("restore_keys", patterns[0] if len(patterns) == 1 else patterns),
    ]
    return shlex.join(["ansible-playbook", *arguments])


def _writes_text(found: SearchData) -> str:
    writes = found["writes"]
    if not writes:
        return "\nThe WAL has no put or deletion of the selected keys since the backup.\n"
    rows = [(str(write["index"]), write["action"], write["user"] or "-", write["target"]) for write in writes]
    hidden = found["write_count"] - len(writes)
    if hidden:
        rows.insert(len(rows) // 2, ("...", "", "", f"{hidden} more; select fewer keys to see them"))
    lines = [
        "Requests for the selected keys since the backup:",
        *table([("Entry", "Request", "User", "Key"), *rows]),
        "For the state before one, set etcd_cluster_restore_until to its entry minus 1.",
    ]
    return "\n".join(["", *lines, ""])
