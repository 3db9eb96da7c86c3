# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The moves that start, stop, add and remove members."""

from __future__ import annotations

import time
import typing as t
from urllib.parse import urlsplit

from ...module_utils._core.refusals.advice import INTERIM_VARIABLE
from ...module_utils._core.refusals.failure import VERIFICATION_FAILED, Failure
from ...module_utils._core.role.install.files import first_start_file
from ...module_utils._core.role.run import pending
from ...module_utils._core.role.run.group import other_host, query_host
from ...module_utils._core.role.run.sequence import is_last_membership_change
from ...module_utils._core.role.run.state import Run
from ...module_utils._core.state.versions import same_release
from .._action import Result
from .._progress import INTERVAL_SECONDS, report
from .._scope import EACH_HOST, MOVE_HOST, MOVE_OTHER_HOST, MOVE_QUERY_HOST, writes
from .._step import Call, End, Step, tolerated
from . import change, discard, lease, packages

_REACH_SECONDS = 10
_SNAPSHOT_RETRIES = 30


def waiting_call(step: Step, module: str, **args: t.Any) -> Call:
    """A call that waits for the cluster, and that the user may override."""
    options = step.run.options
    return step.etcd(module, **{"accept": options["accept"], "wait_timeout": options["wait_timeout"], **args})


def gate(step: Step, state: str, name: str | None = None, **args: t.Any) -> Call:
    return step.etcd("etcd_gate", state=state, name=name, wait_timeout=step.run.options["wait_timeout"], **args)


def service(run: Run, state: str, **args: t.Any) -> Call:
    options = run.options
    shared = {
        "service": options["service"],
        "manifest": run.desired["manifest"] or None,
        "data_dir": options["data_dir"],
    }
    return Call("member_service", {"state": state, **shared, "wait_timeout": options["wait_timeout"], **args})


def stop_calls(run: Run, **args: t.Any) -> list[Call]:
    is_known = run.observed["service"]["known"]
    return [service(run, "disabled" if run.operation.removes_member else "stopped", **args)] if is_known else []


def _start(step: Step, restart: str, **args: t.Any) -> Call:
    """Does not wait until the member is ready: that needs quorum, and Ansible may not start all hosts at once."""
    if step.run.desired["is_foreign"]:
        return service(step.run, "started")
    listen_urls = step.run.options["listen_peer_urls"]
    return change.call(step, "started", restart=restart, listen_urls=listen_urls, **args)


@writes(EACH_HOST)
def start(step: Step) -> Result:
    """Starts several members at once."""
    run, action = step.run, step.run.move["action"]
    if action == "start_existing":
        step.when(run.member_name in run.plan["start"], "this host's member is stopped")
        registered = [url for one in run.plan["members"] if one["name"] == run.member_name for url in one["peer_urls"]]
        # A member that is ready but does not respond may still vote, so several are never restarted together.
        mode = "if_changed" if len(run.plan["start"]) == 1 else "unless_ready"
        return step.call(_start(step, mode, peer_urls=registered))
    if action != "bootstrap":
        return step.call(_start(step, "unless_ready"))
    settings = {"": run.plan["initial_cluster"], "_STATE": "new", "_TOKEN": run.options["name"]}
    file = first_start_file(run, {f"ETCD_INITIAL_CLUSTER{name}": one for name, one in settings.items()})
    return step.call(_start(step, "unless_ready", live_files=[file]))


@writes(EACH_HOST)
def restart_together(step: Step) -> Result:
    step.when(step.run.member_name in step.run.certificate_plan["restart_together"], "this member's CA has expired")
    return step.call(_start(step, "if_changed"))


def _reach_calls(step: Step) -> list[Call]:
    """The role's units that were just started, and that this host checks."""
    started = (one for one in step.run.everywhere if one.started and not one.desired["is_foreign"])
    return [_reach(step, one) for one in started if one.host != step.host and other_host(one) == step.host]


def _reach(step: Step, run: Run) -> Call:
    options = run.options
    peer, client = urlsplit(options["peer_urls"][0]), urlsplit(options["client_urls"][0])
    message = (
        f"etcd is listening on {run.host}, but {step.host} cannot reach it at {options['peer_urls'][0]}. A firewall is "
        f"the likely cause. Allow TCP connections to port {peer.port} from the other members, and to port "
        f"{client.port} from clients. For firewalld and ufw, set etcd_cluster_manage_firewall. If etcd has exited, see "
        f"journalctl --unit {options['service']}."
    )
    args = {"host": peer.hostname, "port": peer.port, "timeout": _REACH_SECONDS, "msg": message}
    return Call("ansible.legacy.wait_for", args)


@writes(MOVE_OTHER_HOST)
def check_reachable(step: Step) -> Result:
    step.when(_reach_calls(step), "the role has started a unit, and the cluster has another host")
    return step.calls(*_reach_calls(step))[-1]


@writes(EACH_HOST)
def await_started(step: Step) -> Result:
    run, calls = step.run, _reach_calls(step)
    if step.host == query_host(run) and run.move["action"] != "start_existing":
        calls.append(gate(step, "running"))
    elif step.host == query_host(run):
        # A learner to promote, or a member with new peer URLs, is awaited by its later move.
        later = [move["member"]["name"] for move in run.plan["sequence"]]
        calls += [gate(step, "started", name) for name in run.plan["start"] if name not in later]
    step.when(calls, "this host checks a member that was started, or queries the cluster")
    return step.calls(*calls)[-1]


@writes(MOVE_HOST)
def restart(step: Step) -> Result:
    """The module waits until the cluster can spare the member, activates the staged files, and can roll back."""
    move, run = step.run.move, step.run
    desired, takes_snapshot = run.desired, move["action"] == "take_snapshot"
    installs = not takes_snapshot and run.options.get("install_from") == "package" and pending.needs_download(run)
    # Staged binaries are started before their packages are installed, so that a rollback needs no old packages.
    is_staged = bool(run.change and desired["binary"] in run.change["staged"])
    if installs and not is_staged:
        packages.install_downloaded(step)
        lease.renew(step)
    args = {
        "name": move["name"],
        "service": run.options["service"],
        "manifest": desired["manifest"] or None,
        "data_dir": run.options["data_dir"] if desired["is_foreign"] else None,
        "run_id": lease.run_id(step),
        "change_record": None if takes_snapshot else desired["change_record"],
        # A member with new peer URLs is awaited in the next move.
        "wait_for_return": not move["has_new_peer_urls"],
    }
    if takes_snapshot:
        return _take_snapshot(step, waiting_call(step, "etcd_restart", **args))
    result = step.call(waiting_call(step, "etcd_restart", **args))
    if desired["version"] and not same_release(result["version"] or "", desired["version"]):
        message = (
            f"{move['name']} runs etcd {result['version']} after its restart, although {desired['binary']} is etcd "
            f"{desired['version']}"
        )
        next_step = (
            f"Make the unit start that binary (systemctl cat {run.options['service']}), and run the playbook again."
        )
        step.fail(Failure(VERIFICATION_FAILED, message, next_step))
    if installs and is_staged:
        packages.install_downloaded(step)
    return result


def _take_snapshot(step: Step, restart_call: Call) -> Result:
    """etcd 3.6 and 3.7 panic on some WAL entries of older versions, but replay only those after the last snapshot."""
    run, snapshot = step.run, step.run.move["snapshot"]
    # The unit deletes this file when the member is ready, so the setting applies to one start even after a kill.
    setting = first_start_file(run, {"ETCD_SNAPSHOT_COUNT": snapshot["snapshot_count"]})
    read = Call("etcd_host_info", {**change.member_data(run), "raft_files": True}, required=False)
    _written, result, found = step.calls(Call("etcd_host_files", {"files": [setting]}), restart_call, read)
    for _attempt in range(_SNAPSHOT_RETRIES):
        if "host" in found and found["host"]["raft_files"]["snapshot_index"] >= snapshot["entry"]:
            return result
        time.sleep(1)
        found = step.call(read)
    message = (
        f"{run.member_name} was restarted but took no snapshot that covers WAL entry {snapshot['entry']}, which etcd "
        f"{run.desired['version']} cannot replay. No member was upgraded"
    )
    next_step = f"Check journalctl --unit {run.options['service']}, and run the playbook again."
    return step.fail(Failure(VERIFICATION_FAILED, message, next_step))


@writes(MOVE_QUERY_HOST)
def enable_downgrade(step: Step) -> Result:
    args = {"release": step.run.desired["version"], "wait_timeout": step.run.options["wait_timeout"]}
    return step.call(step.etcd("etcd_downgrade", **args))


def _rejoin(run: Run, state: str, **args: t.Any) -> Call:
    return service(run, state, **change.data_paths(run), user=run.options["system_user"], **args)


@writes(MOVE_HOST)
def fence(step: Step) -> Result:
    """Without a WAL, another tool's settings could bootstrap a cluster as soon as the member is removed."""
    discard.keep(step)
    return step.call(_rejoin(step.run, "fenced"))


@writes(MOVE_QUERY_HOST)
def add(step: Step) -> Result:
    """Returns the initial cluster from the live member list. The plan has already checked the members' WALs."""
    run, move = step.run, step.run.move
    args = {"name": move["name"], "peer_urls": move["peer_urls"], "release": run.of(move["host"]).observed["version"]}
    return step.call(waiting_call(step, "etcd_member", **args, accept=[*run.options["accept"], "raft_files_unread"]))


@writes(MOVE_HOST)
def join(step: Step) -> Result:
    """The next move waits until the member has caught up."""
    run, added = step.run, step.run.joining
    if run.desired["is_foreign"]:
        identity = {"member_id": f"0x{added['member']['id']}", "cluster_id": f"0x{added['cluster_id']}"}
        return step.call(_rejoin(run, "joined", **identity))
    return step.call(_start(step, "always", live_files=[first_start_file(run, added["environment"])]))


@writes(MOVE_QUERY_HOST)
def promote(step: Step) -> Result:
    """Waits in short attempts while the learner advances, and shows its progress.

    The last attempt gets the remaining time, so that the module can detect a stall.
    """
    move, options, began = step.run.move, step.run.options, time.monotonic()

    def attempt(seconds: float) -> Call:
        args = {"name": move["name"], "peer_urls": move["peer_urls"], "stall_timeout": options["stall_timeout"]}
        return waiting_call(step, "etcd_member", state="promoted", wait_timeout=seconds, **args)

    def left() -> float:
        return float(options["wait_timeout"] - (time.monotonic() - began))

    if options["wait_timeout"] <= 2 * INTERVAL_SECONDS:
        return step.call(attempt(options["wait_timeout"]))
    positions: list[int | None] = []
    while left() > 2 * INTERVAL_SECONDS and len(positions) == len(set(positions)):
        started = time.monotonic()
        result = step.call(attempt(INTERVAL_SECONDS)._replace(required=False))
        if not result.get("failed") or time.monotonic() - started < INTERVAL_SECONDS:
            return result
        refusal = result.get("refusal", {})
        if refusal.get("code") == "peer_url_unreachable":
            report("The voting members cannot connect to the learner")
            return step.call(attempt(max(left(), 1)))
        position = refusal.get("progress", {})
        report(learner_progress(position))
        if not position.get("receiving_snapshot"):
            positions.append(position.get("raft_index"))
    return step.call(attempt(max(left(), 1)))


def learner_progress(position: Result) -> str:
    if not position:
        return "The learner is not ready"
    if position.get("receiving_snapshot"):
        return "The learner is receiving a snapshot from the leader"
    if position["raft_index"] is None:
        return "The learner does not respond yet"
    return "The learner has {raft_index} of {leader_raft_index} raft entries ({percent}%)".format(**position)


@writes(MOVE_HOST)
def stop(step: Step) -> Result:
    """Before a removal, if that costs no more fault tolerance."""
    step.calls(gate(step, "stoppable", step.run.member_name), *stop_calls(step.run))
    return {}


@writes(MOVE_QUERY_HOST)
def remove(step: Step) -> Result:
    variables = {} if is_last_membership_change(step.run) else {INTERIM_VARIABLE: "1"}
    with step.environment(**variables):
        return step.call(waiting_call(step, "etcd_member", member_id=f"0x{step.run.move['id']}", state="absent"))


@writes(MOVE_HOST)
def wipe(step: Step) -> Result:
    run = step.run
    # A configured host that has neither data nor the marker has lost its data.
    marker = (
        [] if run.desired["is_foreign"] else [Call("etcd_host_files", {"files": [run.desired["unfinished_marker"]]})]
    )
    step.calls(*stop_calls(run), *marker)
    discard.keep(step)
    return {"deleted": step.remove(*run.desired["data_paths"])}


@writes(MOVE_QUERY_HOST)
def update_peer_urls(step: Step) -> Result:
    """If the restarted member is unreachable at its new URLs, the next task rolls it back."""
    move = step.run.move
    call = waiting_call(step, "etcd_member", member_id=f"0x{move['id']}", peer_urls=move["peer_urls"])
    result = step.call(call._replace(required=False))
    is_unreachable = result.get("refusal", {}).get("code") == "peer_url_unreachable"
    if result.get("failed") and not (move["is_restarted"] and is_unreachable):
        raise End(result)
    return tolerated(result)


@writes(MOVE_HOST)
def commit_peer_urls(step: Step) -> Result:
    """Once the cluster has the new peer URLs, the previous files must not be restored."""
    move, update = step.run.move, step.run.update
    step.when(move["is_restarted"], "the member was restarted with its new peer URLs")
    if "refusal" in update:
        return step.call(change.call(step, "rolled_back", cause=update["msg"].strip(".")))
    return step.calls(gate(step, "running", move["name"]), change.call(step, "committed"))[-1]
