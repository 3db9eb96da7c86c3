# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The steps of a point-in-time restore. They write only temporary files, so check mode runs them too."""

from __future__ import annotations

from ...module_utils._core.backup.point_in_time import Choice
from ...module_utils._core.records.snapshots import HostFile
from ...module_utils._core.refusals.refusal import Refusal
from ...module_utils._core.role.data import deletions, earlier_restores, replay, revision
from ...module_utils._core.role.run.state import Run
from ...module_utils._formats.raft.bootstrap_files import BUMP
from .._action import Result
from .._scope import EACH_HOST, QUERY_HOST, reads
from .._step import Call, End, Step
from . import increments, plan, restore_source, wal
from .change import data_paths


@reads(EACH_HOST)
def read_logs(step: Step) -> Result:
    run = step.run
    step.when(run.maybe_observed, "the host is reachable")
    replays = bool(run.options["restore_until"])
    logs = step.call(Call("member_replay", {**data_paths(run), "with_earlier": replays}))["logs"]
    if not replays or run.operation.copies_keys:
        return {"logs": logs, "earlier": earlier_restores.NONE}
    args = {
        "state": "restored",
        "directory": run.options["backup_host_dir"],
        "records_dir": earlier_restores.records_dir(run),
        "revision_file": revision.host_file(run),
    }
    return {"logs": logs, "earlier": step.call(Call("member_backups", args))["earlier"]}


@reads(QUERY_HOST)
def apply(step: Step) -> Result:
    """Returns the snapshot to restore. Without a target, it only adds to the plan what a replay could keep."""
    run, backup = step.run, dict(step.run.snapshot)
    for sha256 in earlier_restores.result_checksums(run):
        # This identifies the cluster, which is all that the plan of a finished restore needs.
        without_file = {
            **backup,
            "snapshot": {**run.snapshot["snapshot"], "sha256": sha256},
            "file": "",
            "on_host": None,
        }
        cluster_id = plan.restored_id(run.updated(snapshot=without_file))
        if earlier_restores.is_finished(run, cluster_id):
            return without_file
        if earlier_restores.is_begun(run, cluster_id):
            return _resume(step, sha256, cluster_id)
    waiting = run.source.get("bundle")
    bundle = waiting or increments.collected(step)
    choice = replay.choose(run, bundle)
    if isinstance(choice, Refusal):
        step.when(run.options["restore_until"], "a WAL continues the backup", keep=backup)
        step.refuse(choice)
    if run.options["restore_until"] and not run.check_mode:
        if bundle and not waiting and not replay.has_binary(run, choice):
            # The tasks install etcd, and run this step again.
            return {**backup, "bundle": bundle}
        return _replayed(step, choice, "")
    searched = wal.search(step, choice)
    if isinstance(searched, wal.Unusable):
        if run.options["restore_until"]:
            raise End(searched.result)
        return {**backup, "notes": replay.unavailable_text(searched.cause)}
    used, found = searched
    listing = deletions.deletions_text(run, found)
    if run.options["restore_until"] and replay.has_binary(run, choice):
        return _replayed(step, choice, listing)
    return {**backup, "notes": replay.plan_text(run, choice, used, is_applied=False) + listing}


def _resume(step: Step, sha256: str, cluster_id: str) -> Result:
    """Finds the result with which an interrupted restore has begun."""
    for host, path in earlier_restores.copies(step.run, sha256):
        file: HostFile = {"host": host, "path": path, "is_temporary": False}
        found = restore_source.described_on_host(step, file, step.run.snapshot["snapshot"]["path"], required=False)
        if found and found["snapshot"]["sha256"] == sha256:
            return _result(step.run, found, "")
    return step.refuse(earlier_restores.result_lost(cluster_id))


def _replayed(step: Step, choice: Choice, listing: str) -> Result:
    run = step.run
    used, file = wal.replay(step, choice)
    found = restore_source.described_on_host(step, file, run.snapshot["snapshot"]["path"])
    step.require(earlier_restores.check_unrecorded(run, used, found["snapshot"]["revision"], BUMP))
    return _result(run, found, replay.plan_text(run, choice, used, is_applied=True) + listing)


def _result(run: Run, found: Result, notes: str) -> Result:
    """The result has the time and the cluster ID of the backup."""
    backup = run.snapshot["snapshot"]
    taken_at = backup["taken_at"] or run.snapshot_contents["modified"]
    origin = {"host": found["on_host"]["host"], "origin": replay.origin(run), "last_index": found["raft_index"]}
    return {
        **found,
        "snapshot": {**found["snapshot"], "cluster_id": backup["cluster_id"], "taken_at": taken_at},
        "time": f"entry {found['raft_index']}",
        "notes": notes,
        "host": run.source["host"],
        "is_encrypted": run.source["is_encrypted"],
        "replay": origin,
    }


def save_calls(run: Run) -> list[Call]:
    """For the host that has made the result, once it has the copy that it will restore."""
    made = run.operation.restores_file and run.source["replay"]
    if not (made and made["host"] == run.host):
        return []
    names = ("size", "sha256", "revision", "cluster_id", "taken_at", "members")
    record = {name: dict(run.snapshot["snapshot"])[name] for name in names}
    args = {"path": run.desired["snapshot_copy"], "directory": run.options["backup_host_dir"]}
    return [Call("member_backups", {"state": "stored", **args, "record": {**record, "replay": made["origin"]}})]
