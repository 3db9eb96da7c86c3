# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The steps that replace the data of all members with a snapshot. `recover` uses a surviving member's snapshot.

They stop no member until all hosts have the new data beside the old.
"""

from __future__ import annotations

from ...module_utils._core.records.desired import FileData
from ...module_utils._core.records.snapshots import Restored
from ...module_utils._core.refusals.refusal import LATER_WRITES_EXIST
from ...module_utils._core.role.clients.root_password import is_reset_confirmed
from ...module_utils._core.role.data import earlier_restores, restoration, revision
from ...module_utils._core.role.data.new_origin import new_origin
from ...module_utils._core.role.existing.selection import manifest_copies
from ...module_utils._core.role.install.files import recovery_marker
from ...module_utils._core.role.run import host_prerequisites
from ...module_utils._core.role.run.group import first_host, query_host
from ...module_utils._core.role.run.state import Run
from ...module_utils._core.service.jobs import STATE_DIR
from ...module_utils._core.state.hosts import DATA
from ...module_utils._functions import (
    client_files,
    etcd_data_dir_info,
    etcd_snapshot_restore,
    host_files,
    member_image_binary,
    member_service,
    transfers,
)
from ...module_utils._operations.host import git_ignore
from ...module_utils._operations.host.atomic import replace_file
from ...module_utils._operations.restore.restore_records import record_file
from .. import _leases
from .._call import Call
from .._compat import Data
from .._scope import CLIENT, EACH_HOST, QUERY_HOST, reads, writes
from .._step import Result, Step
from . import backup, drift, members, plan, replay, snapshot_files
from .change import data_paths
from .snapshot_files import snapshot_limits


@writes(EACH_HOST)
def copy_binary(step: Step) -> Result:
    """Copies the etcd binary out of a static pod's image, if a test restore will need it."""
    run = step.run
    desired = run.desired
    if run.operation.restores:
        is_needed = not desired["read_only"]
    else:
        is_needed = bool(desired["backup"]["rehearse_with"] and run.maybe_observed)
    step.when(desired["image"] and is_needed, "etcd runs in a container, and a rehearsal follows")
    data_dir = run.options["data_dir"]
    return step.call(
        Call(member_image_binary.provide_binary, image=desired["image"], data_dir=data_dir, dest=desired["binary"])
    )


def _stage_call(run: Run) -> Call[Result]:
    """Returns the call that restores the host's copy of the snapshot beside the live data, with a rehearsal."""
    origin = new_origin(run, run.plan["disposal"], plan.restored_cluster_id(run), run.plan["min_lease_ttl"])
    # Only the inventory's password may enable authentication.
    has_login = run.snapshot["snapshot"]["authentication"]
    return Call(
        etcd_snapshot_restore.restore_member,
        state="staged",
        snapshot=run.desired["snapshot_copy"],
        verified_sha256=run.snapshot["snapshot"]["sha256"],
        name=run.member_name,
        initial_cluster={host["name"]: host["peer_urls"] for host in run.hosts},
        initial_cluster_token=plan.cluster_token(run),
        release=run.observed["version"] or "",
        min_revision=plan.initial_revision(run, run.plan["disposal"]),
        min_raft_index=plan.initial_raft_index(run, run.plan["disposal"]),
        min_lease_ttl=origin.min_lease_ttl,
        origin={"name": origin.name, "restored_from": origin.restored_from, "replaces": dict(origin.replaces)},
        root_password=run.root_password,
        root_password_file=run.desired["credentials"].get("root_password_file", "") if has_login else "",
        previous_root_password=run.previous_root_password,
        reset_root_password=is_reset_confirmed(run),
        rehearse_with=run.desired["binary"],
        replace=True,
        # The run has compared the snapshot with the files of all machines.
        accept=[LATER_WRITES_EXIST],
        **data_paths(run),
        **snapshot_limits(run),
    )


def _activation_call(run: Run, staged: Restored) -> Call[Result]:
    """Returns the call that replaces the member's data with the staged data, and marks the member as unfinished."""
    return Call(
        member_service.activate_restored,
        **data_paths(run),
        member_id=f"0x{staged['member']['id']}",
        cluster_id=f"0x{staged['cluster_id']}",
        # The unit deletes the marker when the member is ready. Until then, a restore may finish an interrupted one.
        marker=run.desired["unfinished_marker"],
    )


def require_space(step: Step, needed: int) -> None:
    """Refuses the run unless the disk of the data directory has `needed` bytes free."""
    directory = step.run.options["data_dir"]
    step.require(host_prerequisites.check_disk_space(step.run, directory, needed, step.free_bytes(directory)))


def _describe_copy(step: Step, checksum: bool = False) -> transfers.CopyState:
    """Returns the size of the host's copy of a snapshot, if it has one, and the free space for the restore."""
    run = step.run
    path = run.desired["snapshot_copy"]
    return step.call(Call(transfers.describe_copy, path=path, directory=run.options["data_dir"], checksum=checksum))


def _copy_snapshot(step: Step, old: transfers.CopyState, *then: Call[Result]) -> list[Data]:
    """Copies the snapshot to the host, if that also has room for the restored data. An old copy may be reused.

    Returns the results of the calls `then`, which follow in the same start.
    """
    run = step.run
    needed = host_prerequisites.restore_bytes(run, old["size"])
    step.require(host_prerequisites.check_disk_space(run, run.options["data_dir"], needed, old["free"]))
    return snapshot_files.place_copy(step, old["sha256"], *then)


@writes(EACH_HOST)
def back_up_or_copy(step: Step) -> Result:
    """Takes the backup for the play's first host, while the idle hosts get the snapshot.

    The result names that host in `backup_taker`. As in a task that runs once, its variables apply to the backup.
    """
    run = step.run
    result = {"backup_taker": run.batch[0]}
    if step.host == result["backup_taker"]:
        # `Step.on` would drop the result's `ran_on`.
        step.host = query_host(run)
        return {**backup.take(step), **result}
    step.when(step.may_write and run.plan["restore"], "the run replaces the members' data", keep=result)
    step.when(step.host != query_host(run), "the backup needs no space on this host", keep=result)
    step.when(run.observed["host"]["data_dir"]["state"] == DATA, "the host has a data directory", keep=result)
    # If the backup fails, this run's copy is deleted. An interrupted restore may still need its own.
    old = _describe_copy(step)
    step.when(old["size"] is None, "no earlier run has left a snapshot", keep=result)
    _leases.update(step.host, unused_snapshot=run.desired["snapshot_copy"])
    _copy_snapshot(step, old)
    return result


@writes(EACH_HOST)
def stage(step: Step) -> Result:
    """Copies the snapshot to the host if needed, rehearses its restore, and restores it beside the live data."""
    run = step.run
    held = _leases.find(step.host)
    _leases.update(step.host, unused_snapshot="")
    is_copied = bool(held and held.unused_snapshot)
    # A checksum only serves to reuse the copy of an interrupted run, because the restore verifies the file anyway.
    old = _describe_copy(step, checksum=not is_copied)
    calls = [_stage_call(run), *replay.save_calls(run)]
    # The unit deletes the copy if the old member restarts.
    if old["size"] is None or not is_copied:
        return _copy_snapshot(step, old, *calls)[0]
    return step.calls(*calls)[0]


@writes(EACH_HOST)
def stage_again(step: Step) -> Result:
    """Replaces the staged data with the result of a replay that was repeated after the members had stopped."""
    run = step.run
    replayed = run.source["replay"]
    step.when(replayed and replayed["replaces"], "the replay was repeated", keep=run.staged_data)
    # An interrupted restore has left this member running, because it already had the data that is now replaced.
    if run.staged_data["was_in_place"]:
        step.calls(*members.stop_calls(run, kill=True))
    return snapshot_files.place_copy(step, "", _stage_call(run), *replay.save_calls(run))[0]


@writes(EACH_HOST)
def record_revision(step: Step) -> Result:
    """Records the restore and its revision on the host, and the revision on the controller, before members stop.

    If the restore is abandoned, the only effect is that the next one starts at a higher revision.
    """
    run = step.run
    text = f"{run.staged_data['revision']}\n"
    records_dir = earlier_restores.records_dir(run)
    files: list[FileData] = [
        {"path": revision.host_file(run), "content": text},
        record_file(records_dir, earlier_restores.new_record(run)),
        {"path": recovery_marker(run), "content": f"quorum.etcd.{run.operation.playbook} has not finished.\n"},
    ]
    step.call(Call(host_files.ensure, directories=[{"path": STATE_DIR}, {"path": records_dir}], files=files))
    path = revision.controller_file(run)
    try:
        if path and step.may_write and step.host == first_host(run):
            git_ignore.ignore_directory(run.options["backup_dir"], git_ignore.BACKUPS)
            replace_file(path, text, 0o600)
    except OSError as error:
        step.warn(f"Cannot write {path}: {error.strerror}. A later restore on other hosts may lower the revision.")
    return {}


@writes(CLIENT)
def request_reload(step: Step) -> Result:
    """Marks one client for a reload, because it has cached the data that is replaced.

    The request stays on the client's host, so it survives a kill of this run.
    """
    client = step.run.client
    call = Call(
        client_files.request_reload,
        dest=client["dest"],
        reload_command=client["reload_command"],
        manifest=client["manifest"],
    )
    return step.call(call)


@reads(QUERY_HOST)
def verify_access(step: Step) -> Result:
    """Fails unless the restored cluster admits the managed clients, and requires a login if the inventory does."""
    run = step.run
    step.when(run.maybe_plan and not run.check_mode, "the data is restored")
    step.verify(restoration.access_failure(run))
    # The data that this run has staged has the password.
    if run.root_password and not run.plan["restore"]:
        step.verify(restoration.authentication_failure(run.updated(compared_access=drift.access_differences(step))))
    return {}


def _api_servers(step: Step) -> list[str]:
    """Returns the manifests of the Kubernetes API servers that discovery has found beside another tool's member."""
    return step.run.options["instance"]["api_servers"]


@writes(EACH_HOST)
def stop_api_servers(step: Step) -> Result:
    """Stops this host's Kubernetes API servers, which would keep serving the replaced data from their caches."""
    step.when(step.run.desired["is_foreign"], "another tool manages the cluster")
    timeout = step.run.options["wait_timeout"]
    pods = {path: manifest_copies(step.run.options["instance"], path) for path in _api_servers(step)}
    step.calls(
        *(Call(member_service.stop, manifest=path, manifest_copies=pods[path], wait_timeout=timeout) for path in pods)
    )
    return {}


@writes(EACH_HOST)
def stop(step: Step) -> Result:
    """Kills the member, unless it already has the restored data."""
    step.when(not step.run.staged_data["was_in_place"], "the member still has its old data")
    # Without quorum, a graceful stop waits 7 s for requests that cannot finish. The WAL has all acknowledged ones.
    step.calls(*members.stop_calls(step.run, kill=True))
    return {}


@writes(EACH_HOST)
def activate(step: Step) -> Result:
    """Puts the restored data in place. In the result, `kept` says where the old data is."""
    staged = step.run.staged_data
    return {**staged, "kept": step.call(_activation_call(step.run, staged))["kept"]}


@writes(EACH_HOST)
def verify(step: Step) -> Result:
    """Fails unless the data directory has the cluster ID, the members and the revision of the restore."""
    run = step.run
    # The unit deletes the copy when it starts etcd, but an interrupted run may have started this member already.
    if run.staged_data["was_in_place"]:
        step.remove(run.desired["snapshot_copy"])
    directory = step.call(Call(etcd_data_dir_info.describe_data_dir, **data_paths(run)))["directory"]
    step.verify(host_prerequisites.verify_restored_data(run, directory, run.activated))
    return {}


@writes(EACH_HOST)
def finish_foreign(step: Step) -> Result:
    """Starts the API servers of another tool's cluster again, and deletes the restore's temporary files.

    Also finishes an interrupted run that has left nothing to plan.
    """
    desired = step.run.desired
    step.when(desired["is_foreign"] and not desired["read_only"], "another tool manages the cluster")
    timeout = step.run.options["wait_timeout"]
    step.calls(*(Call(member_service.start, manifest=path, wait_timeout=timeout) for path in _api_servers(step)))
    # On the role's own members, the unit removes these files.
    step.remove(desired["snapshot_copy"], desired["unfinished_file"])
    return {}
