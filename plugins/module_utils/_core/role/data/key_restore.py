# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# Note that this module util is **PRIVATE** to the collection. It can have breaking changes at any time.
# Do not use this from other collections or standalone plugins/modules!
"""Where a key restore runs, and what its plan and its summary say."""

from __future__ import annotations

import typing as t

from ...keys import restore as keys
from ...keys.patterns import patterns_text
from ...output.lines import wrap
from ...records.keys import KeyCount, Outcomes
from ...records.snapshots import HostFile
from ...refusals import refusal as codes
from ...refusals.failure import VERIFICATION_FAILED, Failure
from ...refusals.refusal import Refusal
from ..run.group import can_connect, query_host
from ..run.reachability import connected
from ..run.state import Run

_PLANNED = {
    keys.CREATE: "+ Create {}, missing in the cluster:",
    keys.OVERWRITE: "~ Overwrite {}, with another value in the cluster:",
    keys.DIFFERENT: "! Keep {}, with another value in the cluster:",
    keys.LEASE_GONE: "! Skip {} whose lease no longer exists:",
}
_NAMES_IN_SUMMARY = 3


def check_same_selection(run: Run) -> t.Iterator[Refusal]:
    """Requires one selection for the group. A host without the variable would begin a whole restore."""
    hosts = list(connected(run))
    selections = {tuple(host.options.get("restore_keys", ())) for host in hosts}
    if len(selections) > 1 and any(host.operation.copies_keys for host in hosts):
        message = "etcd_cluster_restore_keys differs between the hosts of the group"
        yield Refusal(codes.INVALID_VARIABLE, message, "Set it as an extra variable, or for the whole group.")


def source_of(run: Run, has_other_history: bool) -> keys.Source:
    snapshot = run.snapshot["snapshot"]
    member_ids = [member["id"] for member in snapshot["members"] or ()]
    return keys.Source(snapshot["cluster_id"], member_ids, snapshot["revision"], has_other_history)


def writing_host(run: Run, source: HostFile | None) -> str:
    if source and can_connect(run.of(source["host"])):
        return source["host"]
    return query_host(run)


def takes_backup(run: Run, outcomes: Outcomes) -> bool:
    return keys.OVERWRITE in outcomes and run.options["backup_before_change"]


def plan_text(run: Run, last_index: int | None, outcomes: Outcomes) -> str:
    """`last_index` is the last replayed entry, if any."""
    state = f"replayed to entry {last_index}"
    if last_index is None:
        state = f"as of {run.snapshot_contents['time']}, without later puts (etcd_cluster_restore_until is not set)"
    lines = wrap(f"{_source_text(run)}, {state}", "Source: ", "        ")
    lines.append(f"Keys:   {patterns_text(run.options['restore_keys'])}")
    for outcome, template in _PLANNED.items():
        if outcome in outcomes:
            found = outcomes[outcome]
            lines.append(template.format(_count_text(found["count"])))
            lines += [f"      {name}" for name in _names(found, len(found["names"]))]
    if keys.SAME in outcomes:
        lines.append(f"= Keep {_count_text(outcomes[keys.SAME]['count'])}, with the same value in the cluster.")
    if takes_backup(run, outcomes):
        lines.append("The cluster is backed up first.")
    elif keys.OVERWRITE in outcomes:
        lines += wrap("The present values are not backed up, because etcd_cluster_backup_before_change is false.")
    return "\n".join([*lines, ""])


def changes(run: Run) -> t.Iterator[str]:
    """For the summary."""
    written = run.written_keys["outcomes"]
    for outcome, verb in ((keys.CREATE, "Created"), (keys.OVERWRITE, "Overwrote")):
        if outcome in written:
            yield f"{verb} {_count_text(written[outcome]['count'])} from {_source_text(run)}."


def planned_notes(run: Run) -> t.Iterator[str]:
    """For the summary, also in check mode: the selected keys that the plan leaves out."""
    planned = run.key_plan["outcomes"]
    if keys.DIFFERENT in planned:
        accepted = ",".join([*run.options["accept"], codes.KEYS_DIFFER])
        yield (
            f"The cluster keeps another value for {_listed(planned[keys.DIFFERENT])}. Only if such a value is wrong, "
            f"select its key and add -e etcd_cluster_accept={accepted} to overwrite it."
        )
    if keys.LEASE_GONE in planned:
        yield f"The lease is gone for {_listed(planned[keys.LEASE_GONE])}. Its client must write such a key again."


def written_notes(run: Run) -> t.Iterator[str]:
    """For the summary: what clients have done to the keys during the run."""
    written = run.written_keys["outcomes"]
    if keys.LEASE_GONE in written:
        yield f"Skipped {_listed(written[keys.LEASE_GONE])}, whose lease has ended since the plan."
    if keys.CHANGED_SINCE_PLAN in written:
        yield f"Skipped {_listed(written[keys.CHANGED_SINCE_PLAN])}, which clients have written in the meantime."
    if keys.CHANGED_AGAIN in written:
        yield (
            f"After the restore, clients have changed or deleted {_listed(written[keys.CHANGED_AGAIN])}. The same "
            "command with --check shows the present state."
        )


def interruption_text(written: Outcomes) -> str:
    count = sum(written[outcome]["count"] for outcome in (keys.CREATE, keys.OVERWRITE) if outcome in written)
    return f"The restore has stopped after writing at least {_count_text(count)}. The same command writes the rest."


def size_failure(written: Outcomes) -> Failure | None:
    if keys.TOO_LARGE not in written:
        return None
    message = f"etcd has rejected {_listed(written[keys.TOO_LARGE])} as too large. The other planned writes are done"
    return Failure(VERIFICATION_FAILED, message, "Raise max-request-bytes on the members, and run this again.")


def _source_text(run: Run) -> str:
    host = run.source["host"]
    return run.options["restore_from"] + (f" on {host}" if host else "")


def _count_text(count: int) -> str:
    return "1 key" if count == 1 else f"{count} keys"


def _names(found: KeyCount, limit: int) -> list[str]:
    names = found["names"][:limit]
    hidden = found["count"] - len(names)
    return [*names, f"and {hidden} more"] if hidden else names


def _listed(found: KeyCount) -> str:
    return f"{_count_text(found['count'])} ({', '.join(_names(found, _NAMES_IN_SUMMARY))})"
