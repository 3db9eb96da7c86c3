# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# Note that this plugin util is **PRIVATE** to the collection. It can have breaking changes at any time.
# Do not use this from other collections or standalone plugins/modules!
"""The steps of `restore` and `recover`. No member is stopped until all hosts have the new data beside the old."""

from __future__ import annotations

from pathlib import Path

from ...module_utils._core.role import disposal, host_checks, revision
from ...module_utils._core.role.operations import BACKUP
from ...module_utils._core.role.requests import recovery_hosts
from ...module_utils._core.role.state import Run
from ...module_utils._core.service.jobs import STATE_DIR
from ...module_utils._operations.host.stored_format import replace_file
from .._action import Result
from .._scope import CONTROLLER, EACH_HOST, QUERY_HOST, SURVIVOR, reads, writes
from .._step import Call, Step
from . import discard, members, plan
from .change import data_paths


@writes(EACH_HOST)
def copy_binary(step: Step) -> Result:
    """A rehearsal needs the binary of a static pod."""
    run, desired = step.run, step.run.desired
    is_needed = (
        desired["backup"]["rehearse_with"] and run.maybe_observed
        if run.operation is BACKUP
        else not desired["read_only"]
    )
    step.when(desired["image"] and is_needed, "etcd runs in a container, and a rehearsal follows")
    args = {"image": desired["image"], "data_dir": run.options["data_dir"], "dest": desired["binary"]}
    return step.call(Call("member_image_binary", args))


def _limits(run: Run) -> Result:
    return {"max_size": run.options["restore_max_size"], "skip_hash_check": run.options["restore_skip_hash_check"]}


@reads(CONTROLLER)
def verify_snapshot(step: Step) -> Result:
    args = {"dest": step.run.options["restore_from"], "state": "verified", **_limits(step.run)}
    return step.call(Call("etcd_snapshot", args))


def _restore(run: Run, state: str, **args: object) -> Call:
    shared = {
        "snapshot": run.desired["snapshot_copy"],
        "name": run.member_name,
        "initial_cluster": {host["name"]: host["peer_urls"] for host in run.hosts},
        "initial_cluster_token": plan.token(run),
        "release": run.observed["version"],
        "min_revision": plan.initial_revision(run, run.plan["disposal"]),
        "replace": True,
    }
    return Call("etcd_snapshot_restore", {"state": state, **shared, **data_paths(run), **_limits(run), **args})


def _require_space(step: Step, needed: int) -> None:
    directory = step.run.options["data_dir"]
    step.require(host_checks.disk_space(step.run, directory, needed, step.free_bytes(directory)))


@writes(EACH_HOST)
def stage(step: Step) -> Result:
    run, path = step.run, step.run.desired["snapshot_copy"]
    copy = step.call(Call("ansible.legacy.stat", {"path": path, "get_checksum": False}))["stat"]
    _require_space(step, host_checks.restore_bytes(run, copy.get("size")))
    args = {"src": run.snapshot["snapshot"]["path"], "dest": path, "owner": "root", "group": "root", "mode": "0600"}
    with step.secret():
        step.call(Call("host_copy", args))
    return step.call(_restore(run, "staged", rehearse_with=run.desired["binary"]))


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
    step.when(not step.run.staged_data["was_in_place"], "the member still has its old data")
    step.calls(*members.stop_calls(step.run))
    return {}


@writes(EACH_HOST)
def activate(step: Step) -> Result:
    run = step.run
    # The unit deletes the marker when the member is ready. Until then, another restore may finish an interrupted one.
    if not run.staged_data["was_in_place"]:
        step.call(Call("etcd_host_files", {"files": [run.desired["unfinished_marker"]]}))
    result = step.call(_restore(run, "restored"))
    record = {"path": revision.host_file(run), "content": f"{result['revision']}\n"}
    step.call(Call("etcd_host_files", {"directories": [{"path": STATE_DIR}], "files": [record]}))
    return result


@writes(CONTROLLER)
def record_revision(step: Step) -> Result:
    """All members are stopped, so a failure must not end the run."""
    path = revision.controller_file(step.run)
    step.when(path and step.may_write, "there is a backup directory")
    try:
        Path(path).parent.mkdir(0o700, parents=True, exist_ok=True)
        replace_file(path, f"{step.run.activated['revision']}\n", 0o600)
        step.changed = True
    except OSError as error:
        step.warn(f"Cannot write {path}: {error.strerror}. A later restore on other hosts may lower the revision.")
    return {}


@writes(EACH_HOST)
def verify(step: Step) -> Result:
    run = step.run
    # The unit deletes the copy when it starts etcd, but an interrupted run may have started this member already.
    if run.staged_data["was_in_place"]:
        step.remove(run.desired["snapshot_copy"])
    found = step.call(Call("etcd_data_dir_info", data_paths(run)))["directory"]
    step.require(host_checks.restored_data(run, found, run.activated))
    return {}


@writes(EACH_HOST)
def finish_foreign(step: Step) -> Result:
    """Also finishes an interrupted run that has left nothing to plan. The role's own unit removes these files."""
    desired = step.run.desired
    step.when(desired["is_foreign"] and not desired["read_only"], "another tool manages the cluster")
    _api_servers(step, "started")
    step.remove(desired["snapshot_copy"], desired["unfinished_file"])
    return {}


def _read_call(run: Run) -> Call:
    """A member with one damaged page cannot return. The survivor's pages are verified when its data is saved."""
    return Call("etcd_data_dir_info", {**data_paths(run), "count_keys": run.member_name != run.options["recover_from"]})


@reads(EACH_HOST)
def read_data_dir(step: Step) -> Result:
    return step.call(_read_call(step.run))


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
        step.fail(
            "Lost members have returned, and the cluster has quorum again. No data was replaced. Run the playbook "
            "again to start the members that it stopped."
        )
    # A real run names the data in the plan of the new cluster, but must get any consent before its trial.
    if result["action"] == "recover" and not after_stop:
        planned = discard.assess(step, list(run.reachable), responds=False)
        text = disposal.plan_text(planned) if run.check_mode else ""
        step.extend_plan(text)
        result["text"] += text
    if not result["changed"]:
        result.update(
            step.show("The cluster has quorum and a healthy member on every reachable host. There is nothing to do.")
        )
    return result


@writes(SURVIVOR)
def save_survivor(step: Step, is_trial: bool = False) -> Result:
    run, survivor = step.run, step.run.of(step.host)
    if not run.options["backup_dir"]:
        step.fail(
            "etcd_cluster_backup_dir is empty. Set it to a directory on the controller in which to save the data of "
            f"{survivor.member_name}."
        )
    # First, so that the final snapshot needs no more disk space than the trial.
    for suffix in ("", ".json") if step.may_write and not is_trial else ():
        Path(run.snapshot["snapshot"]["path"] + suffix).unlink(missing_ok=True)
    binary = survivor.desired["binary"]
    args = {"dest": run.options["backup_dir"], "database_only": run.recovery["database_only"], **data_paths(survivor)}
    return step.call(step.etcd("etcd_backup", **args, program=binary, rehearse_with=binary if is_trial else None))


@reads(EACH_HOST)
def require_recovery_space(step: Step) -> Result:
    """`stage` checks the space only after the members are stopped."""
    step.when(any(host["running"] for host in step.run.hosts), "a member is still running")
    _require_space(step, host_checks.restore_bytes(step.run))
    return {}


@writes(EACH_HOST)
def stop_and_read(step: Step) -> Result:
    """The members may have received more entries before they stopped."""
    return step.calls(*members.stop_calls(step.run), _read_call(step.run))[-1]
