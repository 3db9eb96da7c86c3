# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# Note that this plugin util is **PRIVATE** to the collection. It can have breaking changes at any time.
# Do not use this from other collections or standalone plugins/modules!
"""The steps of `restore` and `recover`. No member is stopped until all hosts have the new data beside the old."""

from __future__ import annotations

import typing as t
from pathlib import Path

from ...module_utils._core.backup.recovery import START
from ...module_utils._core.records.cluster import Membership
from ...module_utils._core.records.snapshots import Restored
from ...module_utils._core.refusals.refusal import INVALID_VARIABLE, QUORUM_ALIVE, Refusal
from ...module_utils._core.role.clients.root_password import is_reset_confirmed
from ...module_utils._core.role.data import disposal, earlier_restores, restoration, revision
from ...module_utils._core.role.install.files import recovery_marker
from ...module_utils._core.role.run import conditions, host_prerequisites
from ...module_utils._core.role.run.group import first_host
from ...module_utils._core.role.run.requests import recovery_hosts
from ...module_utils._core.role.run.state import Run
from ...module_utils._core.service.jobs import STATE_DIR
from ...module_utils._operations.backup import snapshot_records
from ...module_utils._operations.backup.encrypted import store_encrypted
from ...module_utils._operations.backup.verification import path_error, read_snapshot
from ...module_utils._operations.host.atomic import replace_file
from ...module_utils._operations.restore.contents import read_contents
from ...module_utils._operations.restore.restore_records import record_file
from .. import _plaintext
from .._action import Result
from .._scope import CLIENT, EACH_HOST, QUERY_HOST, SURVIVOR, reads, writes
from .._step import Call, Step
from . import discard, drift, members, plan, protections, replay, restore_plan
from .change import data_paths
from .snapshot_files import copy_call, limits


@writes(EACH_HOST)
def copy_binary(step: Step) -> Result:
    """A rehearsal needs the binary of a static pod."""
    run, desired = step.run, step.run.desired
    is_needed = (
        desired["backup"]["rehearse_with"] and run.maybe_observed
        if not run.operation.restores
        else not desired["read_only"]
    )
    step.when(desired["image"] and is_needed, "etcd runs in a container, and a rehearsal follows")
    args = {"image": desired["image"], "data_dir": run.options["data_dir"], "dest": desired["binary"]}
    return step.call(Call("member_image_binary", args))


def _stage_call(run: Run) -> Call:
    args = {
        "state": "staged",
        "snapshot": run.desired["snapshot_copy"],
        "name": run.member_name,
        "initial_cluster": {host["name"]: host["peer_urls"] for host in run.hosts},
        "initial_cluster_token": plan.token(run),
        "release": run.observed["version"],
        "min_revision": plan.initial_revision(run, run.plan["disposal"]),
        "min_raft_index": plan.initial_raft_index(run, run.plan["disposal"]),
        "root_password": run.root_password or None,
        "root_password_file": run.desired["credentials"].get("root_password_file") or None,
        "previous_root_password": run.previous_root_password or None,
        "reset_root_password": is_reset_confirmed(run),
        "rehearse_with": run.desired["binary"],
        "replace": True,
    }
    return Call("etcd_snapshot_restore", {**args, **data_paths(run), **limits(run)})


def _activation_call(run: Run, staged: Restored) -> Call:
    """The unit deletes the marker when the member is ready. Until then, a restore may finish an interrupted one."""
    identity = {"member_id": f"0x{staged['member']['id']}", "cluster_id": f"0x{staged['cluster_id']}"}
    return members.service(run, "restored", **identity, **data_paths(run), marker=run.desired["unfinished_marker"])


def _require_space(step: Step, needed: int) -> None:
    directory = step.run.options["data_dir"]
    step.require(host_prerequisites.disk_space(step.run, directory, needed, step.free_bytes(directory)))


@writes(EACH_HOST)
def stage(step: Step) -> Result:
    run, path = step.run, step.run.desired["snapshot_copy"]
    copy = step.call(Call("ansible.legacy.stat", {"path": path, "get_checksum": False}))["stat"]
    _require_space(step, host_prerequisites.restore_bytes(run, copy.get("size")))
    with step.secret():
        step.call(copy_call(run))
    staged = step.call(_stage_call(run))
    step.probe(_activation_call(run, t.cast(Restored, staged)))
    step.calls(*replay.save_calls(run))
    return staged


@writes(EACH_HOST)
def record_revision(step: Step) -> Result:
    """Precedes the stop. If the restore is abandoned, the next one only starts at a higher revision."""
    run, text = step.run, f"{step.run.staged_data['revision']}\n"
    records_dir = earlier_restores.records_dir(run)
    files = [
        {"path": revision.host_file(run), "content": text},
        record_file(records_dir, earlier_restores.new_record(run)),
    ]
    if run.operation.uses_survivor:
        files.append({"path": recovery_marker(run), "content": "quorum.etcd.recover has not finished.\n"})
    step.call(Call("etcd_host_files", {"directories": [{"path": STATE_DIR}, {"path": records_dir}], "files": files}))
    path = revision.controller_file(run)
    try:
        if path and step.may_write and step.host == first_host(run):
            Path(path).parent.mkdir(0o700, parents=True, exist_ok=True)
            replace_file(path, text, 0o600)
    except OSError as error:
        step.warn(f"Cannot write {path}: {error.strerror}. A later restore on other hosts may lower the revision.")
    return {}


@writes(CLIENT)
def request_reload(step: Step) -> Result:
    """A client has cached the replaced data. The request stays on its host, so it survives a kill of this run."""
    client = step.run.client
    args = {"dest": client["dest"], "reload_command": client["reload_command"], "manifest": client["manifest"] or None}
    return step.call(Call("client_files", {**args, "request_reload": True}))


@reads(QUERY_HOST)
def verify_access(step: Step) -> Result:
    """Returns how the authentication differs from the inventory."""
    run = step.run
    step.when(run.maybe_plan and not run.check_mode, "the data is restored")
    step.verify(restoration.access_failure(run))
    is_enabled = run.plan["restore"] and run.activated["authentication"]
    return drift.access(step) if run.root_password and not is_enabled else {}


def _api_servers(step: Step, state: str) -> None:
    """An API server would keep serving the replaced data from its cache."""
    options = step.run.options
    manifests = options["instance"]["api_servers"] if step.run.desired["is_foreign"] else []
    args = {"state": state, "wait_timeout": options["wait_timeout"]}
    step.calls(*(Call("member_service", {**args, "manifest": one}) for one in manifests))


@writes(EACH_HOST)
def stop_api_servers(step: Step) -> Result:
    step.when(step.run.desired["is_foreign"], "another tool manages the cluster")
    _api_servers(step, "stopped")
    return {}


@writes(EACH_HOST)
def stop(step: Step) -> Result:
    """Without quorum, a graceful stop waits 7 s for requests that cannot finish. The WAL has all acknowledged ones."""
    step.when(not step.run.staged_data["was_in_place"], "the member still has its old data")
    step.calls(*members.stop_calls(step.run, kill=True))
    return {}


@writes(EACH_HOST)
def activate(step: Step) -> Result:
    staged = step.run.staged_data
    return {**staged, "kept": step.call(_activation_call(step.run, staged))["kept"]}


@writes(EACH_HOST)
def verify(step: Step) -> Result:
    run = step.run
    # The unit deletes the copy when it starts etcd, but an interrupted run may have started this member already.
    if run.staged_data["was_in_place"]:
        step.remove(run.desired["snapshot_copy"])
    found = step.call(Call("etcd_data_dir_info", data_paths(run)))["directory"]
    step.verify(host_prerequisites.restored_data(run, found, run.activated))
    return {}


@writes(EACH_HOST)
def finish_foreign(step: Step) -> Result:
    """Also finishes an interrupted run that has left nothing to plan. The role's own unit removes these files."""
    desired = step.run.desired
    step.when(desired["is_foreign"] and not desired["read_only"], "another tool manages the cluster")
    _api_servers(step, "started")
    step.remove(desired["snapshot_copy"], desired["unfinished_file"])
    return {}


def read_call(run: Run) -> Call:
    """A member with one damaged page cannot return."""
    return Call("etcd_data_dir_info", {**data_paths(run), "count_keys": True})


@reads(EACH_HOST)
def read_data_dir(step: Step) -> Result:
    return step.call(read_call(step.run))


@reads(QUERY_HOST)
def plan_recovery(step: Step, after_stop: bool = False) -> Result:
    run, options = step.run, step.run.options
    args = {
        "hosts": recovery_hosts(run),
        "unreachable": run.unreachable,
        "survivor": options["recover_from"] or None,
        "database_only": options["recover_database_only"],
        "accept": options["accept"],
    }
    result = step.call(step.etcd("etcd_recovery_plan", **args))
    if after_stop and result["action"] != "recover":
        message = "lost members have returned, and the cluster has quorum again. No data was replaced"
        step.refuse(Refusal(QUORUM_ALIVE, message, "Run the playbook again to start the members that it stopped."))
    # A real run names the data in the plan of the new cluster, but must get any consent before its trial.
    if result["action"] == "recover" and not after_stop:
        planned = discard.assess(step, list(run.reachable), responds=False)
        text = disposal.plan_text(planned) if run.check_mode else ""
        step.extend_plan(text)
        result["text"] += text
    remaining = "" if result["action"] == "recover" else restoration.remaining_work_text(run)
    if not result["changed"]:
        text = "The cluster has quorum and a healthy member on every reachable host."
        result.update(step.show(f"{text} {remaining or 'There is nothing to recover.'}"))
    elif remaining:
        step.extend_plan(f"\n{remaining}\n")
        result["text"] += f"\n{remaining}\n"
    if not after_stop and (result["action"] == "recover" or remaining):
        result.update(protections.review(step, stores_backup=result["action"] == "recover"))
    return result


@reads(QUERY_HOST)
def resume_recovery(step: Step) -> Result:
    """Returns a plan without moves, with which the run sets up the files, the history, the clients and the timers."""
    run, no_work = step.run, {"needs_staging": False, "needs_completion": False}
    step.when(restoration.is_resumed(run), "the data is already recovered", keep=no_work)
    query = step.etcd("etcd_cluster_info", expires_within_days=0)
    status = step.probe(query._replace(required=run.recovery["action"] != START))
    planned = restoration.plan_without_moves(run, t.cast(Membership, status))
    return {**planned, **conditions.conditions(run.updated(plan=planned))}


@writes(EACH_HOST)
def end_recovery(step: Step) -> Result:
    step.when(step.run.maybe_plan and not step.run.check_mode, "the run has finished a recovery")
    step.remove(recovery_marker(step.run))
    return {}


@writes(SURVIVOR)
def save_survivor(step: Step, is_trial: bool = False) -> Result:
    run, survivor = step.run, step.run.of(step.host)
    if not run.options["backup_dir"]:
        next_step = f"Set it to a directory on the controller in which to save the data of {survivor.member_name}."
        step.refuse(Refusal(INVALID_VARIABLE, "etcd_cluster_backup_dir is empty", next_step))
    # First, so that the final snapshot needs no more disk space than the trial.
    if step.may_write and not is_trial:
        snapshot_records.remove(run.snapshot["snapshot"]["path"])
    _plaintext.remove()
    binary, encrypts = survivor.desired["binary"], step.may_write and run.options["backup_recipients"]
    # The run keeps the plaintext until it ends, so a recovery needs no private key.
    directory = _plaintext.new_directory() if encrypts else run.options["backup_dir"]
    args = {"dest": directory, "database_only": run.recovery["database_only"], **data_paths(survivor)}
    # The run needs the plain file, and its plan has verified the recipients.
    args["recipients"] = []
    result = step.call(step.etcd("etcd_backup", **args, program=binary, rehearse_with=binary if is_trial else None))
    file = result["snapshot"]["path"]
    if encrypts:
        result["snapshot"]["path"] = _store_encrypted(run, file)
    # The members are stopped for the final one, so only the trial is read for the plan.
    if is_trial:
        contents = restore_plan.contents(step, result["snapshot"], read_contents(file, file), file)
    else:
        contents = run.snapshot_contents
    return {**contents, **result, "file": file}


def _store_encrypted(run: Run, file: str) -> str:
    try:
        return store_encrypted(read_snapshot(file), run.options["backup_dir"], run.options["backup_recipients"]).path
    except OSError as error:
        raise path_error(run.options["backup_dir"], error) from error


@reads(EACH_HOST)
def require_recovery_space(step: Step) -> Result:
    """`stage` checks the space only after the members are stopped."""
    step.when(any(host["running"] for host in step.run.hosts), "a member is still running")
    _require_space(step, host_prerequisites.restore_bytes(step.run))
    return {}


@writes(EACH_HOST)
def stop_and_read(step: Step) -> Result:
    """The members may have received more entries before they stopped."""
    return step.calls(*members.stop_calls(step.run), read_call(step.run))[-1]
