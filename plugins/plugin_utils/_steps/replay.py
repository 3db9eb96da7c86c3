# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The steps of a point-in-time restore. They write only temporary files, so check mode runs them too."""

from __future__ import annotations

import os

from ...module_utils._core.archive.states import continued_state
from ...module_utils._core.backup.point_in_time import END, Choice
from ...module_utils._core.records.snapshots import HostFile
from ...module_utils._core.refusals.refusal import Refusal
from ...module_utils._core.role.data import deletions, earlier_restores, later_states, replay, restoration, revision
from ...module_utils._core.role.data.new_origin import replayed_time_text, replayed_times
from ...module_utils._core.role.run.consents import with_forget
from ...module_utils._core.role.run.state import Run
from ...module_utils._core.state.hosts import STAGED
from ...module_utils._formats.raft.bootstrap_files import BUMP
from ...module_utils._functions import member_backups, member_logs
from ...module_utils._operations.archive.bundle import archived_writes
from ...module_utils._operations.restore.logged_password import match_after_writes
from .._call import Call
from .._scope import EACH_HOST, QUERY_HOST, reads
from .._step import End, Result, Step
from . import increments, later_writes, plan, restore_plan, restore_source, snapshot_files, wal


@reads(EACH_HOST)
def read_logs(step: Step) -> Result:
    """Describes this host's WALs, database and backups, and for a whole restore its records of earlier restores."""
    run = step.run
    step.when(run.maybe_observed, "the host is reachable")
    is_staged = run.observed["host"]["data_dir"]["state"] == STAGED
    with_earlier = bool(run.options.get("restore_until")) or is_staged
    restores: member_logs.Restores | None = None
    if run.operation.restores_file:
        restores = {
            "records_dir": earlier_restores.records_dir(run),
            "backup_dir": run.options["backup_host_dir"],
            "revision_file": revision.host_file(run),
        }
    has_backup = not run.operation.uses_survivor and run.source["host"] == run.host
    directories = [os.path.dirname(run.snapshot["snapshot"]["path"])] if has_backup else []
    result = step.call(later_writes.describe_call(run, *directories, with_earlier=with_earlier, restores=restores))
    states = later_writes.states_in(run, result)
    return {"logs": result["logs"], "states": states, "earlier": result.get("earlier", earlier_restores.NONE)}


@reads(QUERY_HOST)
def apply(step: Step) -> Result:
    """Replays the writes after the backup up to etcd_cluster_restore_until, and returns the snapshot to restore.

    Without that target, returns the backup, in check mode with notes for the plan on what a replay could keep.
    """
    try:
        return _apply(step)
    except End as end:
        raise End(with_forget(end.result, step.run)) from None


def _apply(step: Step) -> Result:
    run = step.run
    backup = dict(run.snapshot)
    if not run.options["restore_until"]:
        _check_backup(step)
        step.when(run.check_mode, "the plan is to list the later writes", keep=backup)
    earlier_result = _result_of_earlier_restore(step)
    if earlier_result:
        return earlier_result
    has_waited = "bundle" in run.source
    bundle = run.source["bundle"] if has_waited else increments.collect_bundle(step)
    choice = replay.choose_source(run, bundle) if has_waited else increments.choose_source(step, bundle)
    if isinstance(choice, Refusal):
        step.when(run.options["restore_until"], "a WAL continues the backup", keep=backup)
        step.refuse(choice)
    if run.options["restore_until"] and not run.check_mode:
        if replay.needs_installation(run, choice) and not has_waited:
            # The tasks install etcd, and run this step again.
            return {**backup, "bundle": bundle}
        return _replay_wal(step, choice, listing="")
    searched = wal.search(step, choice)
    if isinstance(searched, wal.Unusable):
        if run.options["restore_until"]:
            raise End(searched.result)
        return {**backup, "notes": replay.unavailable_text(searched.cause)}
    used_wal, found = searched
    listing = deletions.deletions_text(run, found)
    if run.options["restore_until"] and replay.has_binary(run, choice):
        return _replay_wal(step, choice, listing)
    notes = replay.plan_text(run, choice, used_wal, verification="") + listing
    return {**backup, "notes": notes, "root_login": _expected_root_login(step, choice)}


@reads(QUERY_HOST)
def apply_again(step: Step) -> Result:
    """Repeats a replay to `end` if the stopped members have more entries, and returns the snapshot to restore."""
    run = step.run
    staged = run.snapshot_contents
    step.run = run.updated(snapshot=run.source["backup"])
    has_grown = replay.has_grown(step.run, staged["term"], staged["raft_index"])
    step.when(has_grown, "the members have logged entries since the replay", keep=run.snapshot)
    try:
        choice = increments.choose_source(step, increments.collect_bundle(step))
        if isinstance(choice, Refusal):
            step.refuse(choice)
        result = _replay_wal(step, choice, listing="")
    except End as end:
        raise End(replay.failure_after_stop(end.result)) from None
    return {**result, "replay": {**result["replay"], "replaces": run.snapshot["snapshot"]["sha256"]}}


def _check_backup(step: Step) -> None:
    """Refuses to restore a backup as it is if that loses writes, or would do nothing for a changed cluster."""
    run = step.run
    cluster_id = plan.restored_cluster_id(run)
    if earlier_restores.is_finished(run, cluster_id):
        _check_finished(step, cluster_id)
    elif not earlier_restores.is_begun(run, cluster_id):
        later_writes.require_complete(step, later_states.backup_state(run))


def _check_finished(step: Step, cluster_id: str) -> None:
    """Refuses to report an earlier run's restore as done if its cluster has changed, or later writes have appeared."""
    run = step.run
    if restoration.is_interrupted(run):
        return
    step.require(earlier_restores.check_unchanged(run, cluster_id, later_states.databases_of(run, cluster_id)))
    if run.options["restore_until"] in ("", END):
        result = later_states.backup_state(run)
        last_index = earlier_restores.replayed_index(run, cluster_id)
        if last_index > run.snapshot_contents["raft_index"]:
            result = continued_state(result, last_index, None, result.time)
        later_writes.require_complete(step, result, cluster_id)


def _expected_root_login(step: Step, choice: Choice) -> str:
    """Returns which password root would have after a replay that check mode cannot make, for lack of a binary."""
    run = step.run
    contents = run.snapshot_contents
    if not (run.options["restore_until"] and run.root_password and choice.bundle and choice.bundle["file"]):
        return contents["root_login"]
    with snapshot_files.on_controller(step) as snapshot:
        writes = archived_writes(choice.bundle["file"], contents["raft_index"], choice.last_index)
        return match_after_writes(snapshot, writes, run.root_password, run.previous_root_password)


def _result_of_earlier_restore(step: Step) -> Result | None:
    """Returns the replayed snapshot with which an earlier run has begun or finished this restore, if any."""
    run = step.run
    for sha256 in earlier_restores.result_checksums(run):
        # This identifies the cluster, which is all that the plan of a finished restore needs.
        without_file = {
            **run.snapshot,
            "snapshot": {**run.snapshot["snapshot"], "sha256": sha256},
            "file": "",
            "on_host": None,
        }
        cluster_id = plan.restored_cluster_id(run.updated(snapshot=without_file))
        if earlier_restores.is_finished(run, cluster_id):
            _check_finished(step, cluster_id)
            return without_file
        if earlier_restores.is_begun(run, cluster_id):
            return _find_replayed_snapshot(step, sha256, cluster_id)
    return None


def _find_replayed_snapshot(step: Step, sha256: str, cluster_id: str) -> Result:
    """Returns the replayed snapshot with which an interrupted restore has begun. Refuses if no host has it anymore."""
    for host, path in earlier_restores.result_locations(step.run, sha256):
        file: HostFile = {"host": host, "path": path, "is_temporary": False}
        description = restore_source.describe_on_host(step, file, step.run.snapshot["snapshot"]["path"], required=False)
        if description and description["snapshot"]["sha256"] == sha256:
            description["current_at"] = step.run.snapshot_contents["current_at"]
            description["written_at"] = step.run.snapshot_contents["written_at"]
            description["time"] = f"entry {description['raft_index']}"
            return _replay_result(step.run, description, notes="", verification="")
    return step.refuse(earlier_restores.lost_result_refusal(cluster_id))


def _replay_wal(step: Step, choice: Choice, listing: str) -> Result:
    """Replays a WAL on a copy of the backup, and describes the new snapshot. `listing` is appended to its notes."""
    run = step.run
    used_wal, file, result = wal.replay(step, choice)
    description = restore_source.description_of(step, result, file, run.snapshot["snapshot"]["path"])
    description.update(replayed_times(run, choice, used_wal, restore_plan.quorum_time(step, used_wal.log)))
    description["time"] = replayed_time_text(run, choice, used_wal, description["current_at"])
    step.require(earlier_restores.check_unrecorded(run, used_wal, description["snapshot"]["revision"], BUMP))
    if run.options["restore_until"] == END:
        later_writes.require_complete(step, later_states.with_replayed_users(run, choice, description))
    verification = replay.verification_text(run, choice.last_index, result["verified_index"])
    return _replay_result(
        run, description, replay.plan_text(run, choice, used_wal, verification) + listing, verification
    )


def _replay_result(run: Run, replayed: Result, notes: str, verification: str) -> Result:
    """Returns the step's result for a replayed snapshot, which keeps the time and the cluster ID of the backup."""
    backup = run.snapshot["snapshot"]
    taken_at = backup["taken_at"] or run.snapshot_contents["modified"]
    # A file's modification time does not prove that its data is recent.
    is_stale = backup["is_stale"] or not backup["taken_at"]
    origin = {
        "host": replayed["on_host"]["host"],
        "origin": replay.replay_origin(run),
        "last_index": replayed["raft_index"],
        "verification": verification,
        "replaces": "",
    }
    for_repetition = {"backup": dict(run.snapshot)} if replay.may_grow(run) else {}
    return {
        **replayed,
        "snapshot": {
            **replayed["snapshot"],
            "cluster_id": backup["cluster_id"],
            "taken_at": taken_at,
            "is_stale": is_stale,
        },
        "notes": notes,
        "host": run.source["host"],
        "is_encrypted": run.source["is_encrypted"],
        "selection": run.source.get("selection"),
        "replay": origin,
        **for_repetition,
    }


def save_calls(run: Run) -> list[Call[Result]]:
    """Returns the calls that store a replayed snapshot among this host's backups, if this host has made it.

    The host must already have the copy that it will restore. Every host deletes a saved result that this one replaces.
    """
    replayed = run.operation.restores_file and run.source["replay"]
    if not replayed:
        return []
    directory = run.options["backup_host_dir"]
    calls: list[Call[Result]] = []
    if replayed["replaces"]:
        calls.append(Call(member_backups.remove_replay, directory=directory, sha256=replayed["replaces"]))
    if replayed["host"] != run.host:
        return calls
    names = ("size", "sha256", "revision", "cluster_id", "taken_at", "is_stale", "members")
    record = {name: dict(run.snapshot["snapshot"])[name] for name in names}
    store = Call(
        member_backups.store_replay,
        path=run.desired["snapshot_copy"],
        is_temporary=True,
        directory=directory,
        record={**record, "replay": replayed["origin"]},
    )
    return [*calls, store]
