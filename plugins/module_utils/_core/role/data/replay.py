# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# Note that this module util is **PRIVATE** to the collection. It can have breaking changes at any time.
# Do not use this from other collections or standalone plugins/modules!
"""The input of a point-in-time restore, and what its plan says."""

from __future__ import annotations

import typing as t

from ...backup import point_in_time
from ...backup.point_in_time import END, Candidate, Choice
from ...output.lines import wrap
from ...records.snapshots import ReplayOrigin
from ...refusals.refusal import Refusal
from ..run.state import Run


def origin(run: Run) -> ReplayOrigin:
    return {"sha256": run.snapshot["snapshot"]["sha256"], "until": run.options["restore_until"]}


def choose(run: Run) -> Choice | Refusal:
    """Selects the WALs. The host that has the backup comes first, because nothing must be copied to it."""
    snapshot = run.snapshot["snapshot"]
    members = frozenset(member["id"] for member in snapshot["members"] or ())
    backup = point_in_time.Backup(run.snapshot_contents["raft_index"], snapshot["cluster_id"], members)
    logs = [(host.host, log) for host in run.everywhere for log in host.logs["logs"]]
    # Copying keys loses no write, so it may always use a WAL that a restore has set aside.
    again = bool(run.options["restore_again"]) or run.operation.copies_keys
    until = run.options["restore_until"] or END
    choice = point_in_time.choose(backup, logs, until, again)
    if isinstance(choice, Refusal):
        return choice
    candidates = choice.candidates
    if not run.options["restore_until"]:
        # In a busy cluster, the WALs were read at different times. A search fails over if one is still behind.
        candidates = [*candidates, *(behind for behind in choice.behind if _is_current(behind, candidates[0]))]
    ordered = sorted(candidates, key=lambda candidate: candidate.host != run.source["host"])
    return choice._replace(candidates=ordered)


def _is_current(candidate: Candidate, newest: Candidate) -> bool:
    return candidate.log["in_use"] and candidate.log["last_term"] == newest.log["last_term"]


def has_binary(run: Run, choice: Choice) -> bool:
    """Whether a host with one of the WALs can run etcd."""
    hosts = [run.of(candidate.host) for candidate in choice.candidates]
    return any(host.observed["version"] or host.desired["image"] for host in hosts)


def plan_text(run: Run, choice: Choice, used: Candidate, is_applied: bool) -> str:
    lines = [line for sentence in _sentences(run, choice, used, is_applied) for line in wrap(sentence)]
    return "\n".join(["", *lines, ""]) if lines else ""


def _sentences(run: Run, choice: Choice, used: Candidate, is_applied: bool) -> t.Iterator[str]:
    start, until, last = run.snapshot_contents["raft_index"], run.options["restore_until"], choice.last_index
    if not until:
        if last > start:
            end = f"at least {last}" if used.log["in_use"] else last
            yield (
                f"The WAL on {used.host} has the later entries {start + 1} to {end}. To keep their writes, set "
                f"etcd_cluster_restore_until to the last entry to apply, or to {END}."
            )
        return
    yield f"The backup ends with entry {start}. The WAL on {used.host} continues it up to entry {last}."
    if not is_applied:
        yield f"Check mode has no etcd binary on {used.host}, so the figures above are those of the backup."
    logs = [one.log for one in (*choice.candidates, *choice.behind)]
    newest = max((log["last_term"], log["last_index"]) for log in logs)[1]
    if until != END and used.committed > last:
        yield f"The writes from entry {last + 1} on are lost."
    elif any(log["in_use"] for log in logs):
        yield "Members are running. The writes that they accept from now on are lost."
    elif newest > last:
        yield (
            f"The entries {last + 1} to {newest} are not known to be committed and are left out. They may include "
            "the last acknowledged writes."
        )


def unavailable_text(cause: str) -> str:
    """For the plan of a restore without a replay."""
    return "\n".join(["", *wrap(f"The writes since the backup cannot be listed or replayed: {cause}."), ""])
