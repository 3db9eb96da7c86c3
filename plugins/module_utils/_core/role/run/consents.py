# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Adds consents to the command that a failed task suggests, so that it does not meet another refusal for them."""

from __future__ import annotations

import typing as t

from ...output.failed_result import kind_of, with_next_step
from ...records.discovery import Data
from ...refusals import refusal as codes
from ...refusals import terms
from ...refusals.advice import PLAYBOOK, Advice, commands_of, next_step_in, remedies_of
from ...refusals.remedy import RERUN, Command, Part, Remedy
from ...state.hosts import ABSENT, EMPTY
from .reachability import member_hosts
from .state import Run, unique

_REPLACES = " That replaces the members' current data."


def with_earlier_consents(result: Data, options: t.Mapping[str, t.Any], context: str) -> Data:
    """Returns a failed task's result, in which each suggested etcd_cluster_accept also has this run's codes.

    `-e etcd_cluster_accept` replaces the list, so a command with only the new code would drop the earlier ones.
    """
    kind = kind_of(result)
    if not kind:
        return result
    # A code that counts only in an extra variable is not repeated as one if it was set elsewhere.
    accepted = [
        code for code in options.get("accept", ()) if code != codes.ROOT_PASSWORD_LOST or options.get("accept_is_extra")
    ]
    remedies = tuple(
        remedy._replace(parts=tuple(_with_consents(part, accepted) for part in remedy.parts))
        for remedy in remedies_of(next_step_in(result[kind]), context)
    )
    return with_next_step(result, Advice(remedies), context)


def _with_consents(part: Part, accepted: t.Sequence[str]) -> Part:
    """Returns a part of a suggested next step, with the `accepted` codes added if it sets etcd_cluster_accept."""
    # The consents of this run do not carry over to a command that names its playbook.
    if not isinstance(part, Command) or part.action != RERUN:
        return part
    needed = dict(part.variables).get("accept")
    if not needed:
        return part
    merged = ",".join(unique([*accepted, *needed.split(",")]))
    return commands_of(terms.accept(merged), PLAYBOOK)[0]


def needed_forget(run: Run) -> str:
    """Returns the etcd_cluster_forget with which a whole restore passes: the cluster's name if it replaces a member."""
    if run.operation.copies_keys:
        return ""
    if run.hosts:
        is_needed = any(host["data_dir"]["state"] not in (ABSENT, EMPTY) or host["past"]["files"] for host in run.hosts)
    else:
        # The source is read before the hosts are inspected.
        is_needed = bool(member_hosts(run))
    return run.options["name"] if is_needed else run.options["forget"]


def with_forget(result: Data, run: Run) -> Data:
    """Returns a failed restore's result, in which each suggested repetition has any needed etcd_cluster_forget."""
    kind = kind_of(result)
    name = needed_forget(run)
    if not kind or name in ("", run.options["forget"]):
        return result
    remedies = remedies_of(next_step_in(result[kind]), PLAYBOOK)
    return with_next_step(result, Advice(tuple(_with_forget(remedy, name) for remedy in remedies)), PLAYBOOK)


def _with_forget(remedy: Remedy, name: str) -> Remedy:
    repeats = [command for command in remedy.commands if command.action == RERUN]
    if not repeats or any("forget" in dict(command.variables) for command in repeats):
        return remedy
    end = remedy.parts.index(repeats[-1]) + 1
    forget = commands_of(terms.setting("forget", name), PLAYBOOK)
    return remedy._replace(parts=(*remedy.parts[:end], " ", *forget, *remedy.parts[end:], _REPLACES))
