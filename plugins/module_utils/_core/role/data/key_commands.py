# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Builds the commands that a key restore prints."""

from __future__ import annotations

import shlex
import typing as t

from ...keys.patterns import EXCEPT, as_variable
from ...keys.restore import count_writes
from ...options.command_line import extra_variable
from ...output.lines import wrap
from ...records.keys import ConflictData, Outcomes
from ...refusals.refusal import OTHER_CLUSTER_BACKUP, UNMATCHED_PATTERN
from ..run.state import Run

FOREIGN_BACKUP = (
    f"That backup is of another cluster or history than the running one. With {OTHER_CLUSTER_BACKUP}, you confirm that "
    "its keys belong here."
)


def source_file(run: Run) -> str:
    """Returns the value of etcd_cluster_restore_from for the run's backup, which it may have found in a directory."""
    selection = run.source.get("selection")
    if selection and selection["is_directory"]:
        return run.snapshot["snapshot"]["path"]
    return run.options["restore_from"]


def restore_command(
    run: Run, source: str, patterns: list[str], variables: t.Mapping[str, object], *options: str
) -> str:
    """Returns an ansible-playbook command that restores the keys matching `patterns` from a backup or a directory.

    It also has the command line `options`, and those of the role's `variables` that are not blank. Without a source
    and patterns, it saves the cluster's history.
    """
    named = extra_variable("restore_from", source) if source else []
    arguments = [*run.options["command_line"]["arguments"], *named, *options]
    for name, value in {**variables, "restore_keys": as_variable(patterns)}.items():
        if value:
            arguments += extra_variable(name, value)
    return shlex.join(["ansible-playbook", *arguments])


def accepted_codes(patterns: t.Sequence[str], accepted: t.Sequence[str], is_foreign: bool) -> list[str]:
    """Returns the `accepted` codes, and those that a command needs to restore the patterns from another state."""
    codes = list(accepted)
    if is_foreign:
        codes.append(OTHER_CLUSTER_BACKUP)
    # That state may have no key for one of several patterns.
    if sum(not pattern.startswith(EXCEPT) for pattern in patterns) > 1:
        codes.append(UNMATCHED_PATTERN)
    return list(dict.fromkeys(codes))


def omitted_lines(run: Run) -> list[str]:
    """Returns a note on the arguments of this run that the printed commands lack, if any."""
    omitted = ", ".join(run.options["command_line"]["omitted"])
    if not omitted:
        return []
    return wrap(f"Add these arguments of this run, which are not shown because they may hold secrets: {omitted}.")


def command_paragraph(run: Run, title: str, command: str, notes: t.Sequence[str] = ()) -> str:
    return "\n".join(["", title, f"    {command}", *notes, *omitted_lines(run), ""])


def with_identity_text(run: Run) -> str:
    """Returns the command that repeats this run at its revision, with a placeholder for the identity."""
    options = run.options
    variables = {"restore_revision": options["restore_revision"], "accept": ",".join(options["accept"])}
    arguments = extra_variable("backup_identity", "FILE")
    if run.check_mode:
        arguments.append("--check")
    command = restore_command(run, options["restore_from"], options.get("restore_keys", []), variables, *arguments)
    return command_paragraph(run, "To read the saved history instead, with the private key in FILE:", command)


def without_conflicts_text(run: Run, conflicts: t.Sequence[ConflictData], outcomes: Outcomes) -> str:
    """Returns the command that repeats this run without the conflicting objects, or "" if it would write nothing."""
    options = run.options
    exceptions = sorted({EXCEPT + pattern for conflict in conflicts for pattern in conflict["patterns"]})
    if len(exceptions) >= count_writes(outcomes):
        return ""
    variables = {
        "restore_until": options["restore_until"],
        "restore_revision": options["restore_revision"],
        "accept": ",".join(options["accept"]),
    }
    command = restore_command(run, options["restore_from"], [*options["restore_keys"], *exceptions], variables)
    return command_paragraph(run, "To restore the keys that cause no conflict:", command)
