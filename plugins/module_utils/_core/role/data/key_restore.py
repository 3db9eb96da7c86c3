# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Rules for restoring selected keys into a running cluster: the host that writes them, the plan and the summary."""

from __future__ import annotations

import typing as t

from ...keys import restore as keys
from ...keys.kubernetes import collector
from ...keys.kubernetes.conflicts import conflicts_text
from ...keys.patterns import patterns_text
from ...keys.restore import SHOWN_NAMES, count_text, describe_key_count, first_names
from ...output.lines import wrap
from ...records.keys import ConflictData, Outcomes
from ...records.snapshots import HostFile
from ...refusals import refusal as codes
from ...refusals.failure import VERIFICATION_FAILED, Failure
from ...refusals.refusal import Refusal
from ..run.group import can_connect, query_host
from ..run.reachability import connected_hosts
from ..run.state import Run
from . import key_history
from .later_sources import successors
from .later_states import backup_state

WITHOUT_LIST = "Without a WAL, you can still copy keys from the backup itself: set\netcd_cluster_restore_keys.\n"
RESERVATION_WAIT = (
    "Kubernetes can take three minutes to reserve the values of a restored Service. This task waits for it."
)
_PLANNED = {
    keys.CREATE: "+ Create {}, missing in the cluster:",
    keys.OVERWRITE: "~ Overwrite {}, with another value in the cluster:",
    keys.DIFFERENT: "! Keep {}, with another value in the cluster:",
    keys.TERMINATING: "! Keep {}, marked for deletion in the cluster:",
    keys.REASSIGNED: "! Keep {}, now allocated to another object:",
    keys.TAKEN_OVER: "! Keep {}, now held with another lease:",
    keys.LEASE_GONE: "! Skip {} whose lease no longer exists:",
    keys.RELEASED: "! Skip {} with a lease and a deletion of its own, such as a released lock:",
}


def check_same_selection(run: Run) -> t.Iterator[Refusal]:
    """Refuses etcd_cluster_restore_keys if it differs between hosts. A host without it would begin a full restore."""
    hosts = list(connected_hosts(run))
    selections = {tuple(host.options.get("restore_keys", ())) for host in hosts}
    if len(selections) > 1 and any(host.operation.copies_keys for host in hosts):
        message = "etcd_cluster_restore_keys differs between the hosts of the group"
        yield Refusal(codes.INVALID_VARIABLE, message, "Set it as an extra variable, or for the whole group.")


def source_of(run: Run, has_other_history: bool) -> keys.SourceBackup:
    """Returns the cluster, members and revision of the snapshot from which keys are copied."""
    snapshot = run.snapshot["snapshot"]
    member_ids = [member["id"] for member in snapshot["members"] or ()]
    replaced_by = successors(run, backup_state(run))
    return keys.SourceBackup(snapshot["cluster_id"], member_ids, snapshot["revision"], has_other_history, replaced_by)


def writing_host(run: Run, source: HostFile | None) -> str:
    """Returns the host that writes the keys: the one with the snapshot file `source`, if it can connect to etcd."""
    if source and can_connect(run.of(source["host"])):
        return source["host"]
    return query_host(run)


def takes_backup(run: Run, outcomes: Outcomes) -> bool:
    """Returns whether the cluster is backed up first, which a key restore does only if it overwrites values."""
    return keys.OVERWRITE in outcomes and run.options["backup_before_change"]


def plan_text(run: Run, last_index: int | None, verification: str, outcomes: Outcomes) -> str:
    """Returns the plan of a key restore. `last_index` is the last replayed WAL entry, or None without a replay."""
    state = f"replayed to entry {last_index}. {verification}"
    if run.options["restore_revision"]:
        state = f"at revision {run.options['restore_revision']}"
    elif last_index is None:
        state = f"as of {run.snapshot_contents['time']}, without later puts (etcd_cluster_restore_until is not set)"
    lines = wrap(f"{_source_text(run)}, {state}", "Source: ", "        ")
    lines.append(f"Keys:   {patterns_text(run.options['restore_keys'])}")
    for outcome, template in _PLANNED.items():
        if outcome in outcomes:
            affected = outcomes[outcome]
            lines.append(template.format(count_text(affected["count"])))
            lines += [f"      {name}" for name in first_names(affected, len(affected["names"]))]
    if keys.SAME in outcomes:
        lines.append(f"= Keep {count_text(outcomes[keys.SAME]['count'])}, with the same value in the cluster.")
    if takes_backup(run, outcomes):
        lines.append("The cluster is backed up first.")
    elif keys.OVERWRITE in outcomes:
        lines += wrap("The present values are not backed up, because etcd_cluster_backup_before_change is false.")
    return "\n".join([*lines, ""])


def changes(run: Run) -> t.Iterator[str]:
    """Yields the summary's lines on how many keys the restore has created and overwritten."""
    written = run.written_keys["outcomes"]
    for outcome, verb in ((keys.CREATE, "Created"), (keys.OVERWRITE, "Overwrote")):
        if outcome in written:
            yield f"{verb} {count_text(written[outcome]['count'])} from {_source_text(run)}."
    if keys.has_writes(written) and run.key_plan["verification"]:
        yield run.key_plan["verification"]


def planned_notes(run: Run) -> t.Iterator[str]:
    """Yields the summary's notes on the selected keys that the plan does not restore. They also apply in check mode."""
    if run.desired["saves_history"] and run.check_mode:
        yield key_history.TIME_IS_SHORT
        return
    if not run.options.get("restore_keys"):
        yield "No key was restored, because etcd_cluster_restore_keys is not set. Run the command of a listed group."
        return
    yield from _unrestored_notes(run, run.key_plan["outcomes"])


def check_any_restored(run: Run, planned: Outcomes) -> t.Iterator[Refusal]:
    """Refuses a plan after which no selected key would have the value of the source."""
    notes = " ".join(_unrestored_notes(run, planned))
    if notes and not keys.has_writes(planned) and keys.SAME not in planned:
        has_only_leased = set(planned) <= {keys.LEASE_GONE, keys.RELEASED, keys.TAKEN_OVER}
        code = codes.NO_KEYS_SELECTED if has_only_leased else codes.KEYS_DIFFER
        yield Refusal(code, "none of the selected keys would be restored", notes)


def _unrestored_notes(run: Run, planned: Outcomes) -> t.Iterator[str]:
    """Yields the cause and the next step for each kind of selected key that the plan does not restore."""
    accepted = ",".join([*run.options["accept"], codes.KEYS_DIFFER])
    if keys.TERMINATING in planned:
        yield (
            f"Kubernetes is still deleting {describe_key_count(planned[keys.TERMINATING])}. To keep such an object, "
            f"add -e etcd_cluster_accept={accepted}."
        )
    if keys.DIFFERENT in planned:
        yield (
            f"The cluster keeps another value for {describe_key_count(planned[keys.DIFFERENT])}. Only if such a value "
            f"is wrong, select its key and add -e etcd_cluster_accept={accepted} to overwrite it."
        )
    if keys.REASSIGNED in planned:
        reassigned = describe_key_count(planned[keys.REASSIGNED])
        yield f"Kubernetes has given {reassigned} to another object. To restore such a key, make the holder give it up."
    if keys.TAKEN_OVER in planned:
        taken_over = describe_key_count(planned[keys.TAKEN_OVER])
        yield f"A client now holds {taken_over} with another lease. To move such a lock or leader key, use that client."
    if keys.LEASE_GONE in planned:
        without_lease = describe_key_count(planned[keys.LEASE_GONE])
        yield f"The lease is gone for {without_lease}. Its client must write such a key again."
    if keys.RELEASED in planned:
        yield (
            f"Left out {describe_key_count(planned[keys.RELEASED])} with a lease and a deletion of its own, because a "
            "released lock would block every client. To restore such a key, name it without * in "
            "etcd_cluster_restore_keys."
        )


def written_notes(run: Run) -> t.Iterator[str]:
    """Yields the summary's notes on the selected keys that expired, or that clients changed, during the restore."""
    written = run.written_keys["outcomes"]
    if keys.LEASE_GONE in written:
        yield f"Skipped {describe_key_count(written[keys.LEASE_GONE])}, whose lease has ended since the plan."
    if keys.CHANGED_SINCE_PLAN in written:
        skipped = describe_key_count(written[keys.CHANGED_SINCE_PLAN])
        yield f"Skipped {skipped}, which clients have written in the meantime."
    if keys.CHANGED_AGAIN in written:
        yield (
            f"After the restore, clients have changed or deleted {describe_key_count(written[keys.CHANGED_AGAIN])}. "
            "The same command with --check shows the present state."
        )
    if keys.GONE in written:
        yield (
            f"Gone again after some seconds: {describe_key_count(written[keys.GONE], SHOWN_NAMES)}. Unless their "
            "clients consume or replace such keys, stop what deletes them, and run this again."
        )


def interruption_text(written: Outcomes) -> str:
    """Returns the message for a key restore that has stopped partway, with the number of keys written so far."""
    count = keys.count_writes(written)
    return f"The restore has stopped after writing at least {count_text(count)}. The same command writes the rest."


def size_failure(written: Outcomes) -> Failure | None:
    """Returns a failure if etcd has rejected restored keys as too large, and otherwise None."""
    if keys.TOO_LARGE not in written:
        return None
    rejected = describe_key_count(written[keys.TOO_LARGE])
    message = f"etcd has rejected {rejected} as too large. The other planned writes are done"
    return Failure(VERIFICATION_FAILED, message, "Raise max-request-bytes on the members, and run this again.")


def loss_failure(written: Outcomes) -> Failure | None:
    """Returns a failure if Kubernetes has deleted or replaced restored objects, and otherwise None."""
    if keys.OBJECT_LOST not in written:
        return None
    lost = describe_key_count(written[keys.OBJECT_LOST], SHOWN_NAMES)
    message = f"after the restore, Kubernetes has deleted, replaced or begun to delete {lost}"
    return Failure(VERIFICATION_FAILED, message, collector.AFTER_LOSS)


def reservation_failure(written: Outcomes) -> Failure | None:
    """Returns a failure if Kubernetes can still give a node port or cluster IP of a selected Service to another."""
    if keys.UNRESERVED not in written:
        return None
    services = describe_key_count(written[keys.UNRESERVED], SHOWN_NAMES)
    message = f"the keys are restored, but Kubernetes has not reserved the node ports or cluster IPs of {services}"
    step = "Start or restart a kube-apiserver, which reserves them, and run this again. Create no Service until then."
    return Failure(VERIFICATION_FAILED, message, step)


def absence_failure(written: Outcomes, has_stayed: bool) -> Failure | None:
    """Returns a failure unless the cluster has a selected key as in the source."""
    if has_stayed:
        return None
    return Failure(
        VERIFICATION_FAILED,
        f"the run has written {count_text(keys.count_writes(written))}, but no selected key has the source's value "
        "now. Clients have changed or deleted them, or their leases have ended",
        "Unless the clients were meant to consume these keys, stop those clients, and run this again.",
    )


def conflict_failure(run: Run, found: t.Sequence[ConflictData]) -> Failure | None:
    """Returns a failure if restored objects share allocated values with others, unless the user has accepted that."""
    if not found or codes.ALLOCATION_CONFLICT in run.options["accept"]:
        return None
    message = f"the keys are restored, but {conflicts_text(found)} too"
    return Failure(VERIFICATION_FAILED, message, "Delete one object of each pair, and create it again with kubectl.")


def _source_text(run: Run) -> str:
    """Returns the backup's path, followed by its host unless it is on the controller."""
    if run.source.get("is_live"):
        return "the running cluster's history"
    host = run.source["host"]
    if host:
        return f"{run.options['restore_from']} on {host}"
    return run.options["restore_from"]
