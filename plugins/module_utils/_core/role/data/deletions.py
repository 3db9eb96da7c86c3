# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# Note that this module util is **PRIVATE** to the collection. It can have breaking changes at any time.
# Do not use this from other collections or standalone plugins/modules!
"""Lists the deletions since a backup, each with the command that undoes it."""

from __future__ import annotations

import shlex
import typing as t

from ...options.command_line import extra_variable
from ...output.lines import table, wrap
from ...records.keys import DeletionData, SearchData
from ..run.state import Run


def search_text(run: Run, found: SearchData) -> str:
    """For a key restore. With a target entry, the user has already chosen a deletion."""
    lists_groups = run.check_mode and found["deletions"] and not run.options["restore_until"]
    groups = deletions_text(run, found["deletions"]) if lists_groups else ""
    return groups + _writes_text(found)


def deletions_text(run: Run, groups: t.Sequence[DeletionData]) -> str:
    if not groups:
        return "\nThe WAL has no deletion since this backup. For an earlier one, use an older\nbackup.\n"
    rows = [_row(number, group) for number, group in enumerate(groups, 1)]
    lines = [
        "",
        "The most notable and the latest deletions since the backup (keys estimated):",
        *table([("#", "Keys", "User", "Stop at", "Last entry", "Deleted"), *rows]),
        '"Stop at" is the value of etcd_cluster_restore_until that precedes the group.',
        "",
        "To copy a group's keys into the running cluster and keep all later writes:",
    ]
    for number, group in enumerate(groups, 1):
        lines += [f"    # {number}", f"    {_undo(run, group)}"]
    omitted = run.options["command_line"]["omitted"]
    if omitted:
        lines += wrap(
            f"Add these arguments of this run, which are not shown because they may hold secrets: {', '.join(omitted)}."
        )
    return "\n".join([*lines, ""])


def _row(number: int, group: DeletionData) -> tuple[str, ...]:
    patterns = " ".join(group["patterns"])
    until = "-" if group["until"] is None else str(group["until"])
    deleted = f"{patterns} ({group['target']})" if group["target"] else patterns
    return str(number), str(group["key_count"]), group["user"] or "-", until, str(group["last_index"]), deleted


def _undo(run: Run, group: DeletionData) -> str:
    if group["until"] is None:
        return "# This deletion began before the backup. List it with an older one."
    patterns = group["patterns"]
    arguments = [
        *run.options["command_line"]["arguments"],
        *extra_variable("restore_from", run.options["restore_from"]),
        *extra_variable("restore_until", group["until"]),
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
