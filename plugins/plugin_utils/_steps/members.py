# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The steps that start, stop, add and remove members."""

from __future__ import annotations

import time
import typing as t
from urllib.parse import urlsplit

from ...module_utils._core.records.desired import FileData
from ...module_utils._core.refusals.failure import VERIFICATION_FAILED, Failure
from ...module_utils._core.refusals.refusal import AMBIGUOUS_NAME
from ...module_utils._core.role.existing.selection import manifest_copies
from ...module_utils._core.role.install.files import first_start_file
from ...module_utils._core.role.run import pending
from ...module_utils._core.role.run.group import other_host, query_host
from ...module_utils._core.role.run.sequence import is_last_membership_change
from ...module_utils._core.role.run.state import Run
from ...module_utils._core.state.versions import is_same_release
from ...module_utils._functions import (
    etcd_downgrade,
    etcd_gate,
    etcd_member,
    etcd_restart,
    host_files,
    host_info,
    member_change,
    member_service,
    probes,
)
from .._call import Call
from .._progress import INTERVAL_SECONDS, report
from .._scope import EACH_HOST, MOVE_HOST, MOVE_OTHER_HOST, MOVE_QUERY_HOST, writes
from .._step import End, Result, Step, without_failure
from . import change, discard, lease, packages
from .cluster import waiting

_REACH_SECONDS = 10
_SNAPSHOT_RETRIES = 30


class Unit(t.TypedDict):
    service: str
    manifest: str
    data_dir: str
    wait_timeout: float


def unit_of(run: Run) -> Unit:
    """Returns the arguments with which a function controls the member's unit or static pod."""
    options = run.options
    return {
        "service": options["service"],
        "manifest": run.desired["manifest"],
        "data_dir": options["data_dir"],
        "wait_timeout": options["wait_timeout"],
    }


def gate_call(step: Step, state: str, name: str = "", accept: t.Sequence[str] = ()) -> Call[Result]:
    """Returns the call that waits until the member `name`, or else every member, is in `state`."""
    return Call(
        etcd_gate.pass_gate,
        connection=step.connection,
        state=state,
        name=name,
        # The role's own names are those of members, never of hosts.
        accept=[*accept, AMBIGUOUS_NAME],
        wait_timeout=step.run.options["wait_timeout"],
    )


def stop_calls(run: Run, kill: bool = False) -> list[Call[Result]]:
    """Returns the call that stops the member, and for `remove` also disables it. Empty if there is no such service."""
    if not run.observed["service"]["known"]:
        return []
    copies = manifest_copies(run.options["instance"], run.desired["manifest"])
    disable = run.operation.removes_member
    return [Call(member_service.stop, **unit_of(run), manifest_copies=copies, kill=kill, disable=disable)]


def _start_call(
    step: Step, restart: str, peer_urls: t.Sequence[str] = (), live_files: t.Sequence[FileData] = ()
) -> Call[Result]:
    """Returns the call that starts the member. `restart` says when a running one is restarted.

    The call does not wait until the member is ready: that needs quorum, and Ansible may not start all hosts at once.
    """
    if step.run.desired["is_foreign"]:
        return Call(member_service.start, **unit_of(step.run))
    return Call(
        member_change.start,
        change=change.change_of(step),
        restart=restart,
        listen_urls=step.run.options["listen_peer_urls"],
        peer_urls=list(peer_urls),
        live_files=list(live_files),
    )


@writes(EACH_HOST)
def start(step: Step) -> Result:
    """Starts several members at once: the stopped ones, or all those of a new or restored cluster."""
    run = step.run
    action = run.move["action"]
    if action == "start_existing":
        step.when(run.member_name in run.plan["start"], "this host's member is stopped")
        registered = []
        for member in run.plan["members"]:
            if member["name"] == run.member_name:
                registered += member["peer_urls"]
        # A member that is ready but does not respond may still vote, so several are never restarted together.
        mode = "if_changed" if len(run.plan["start"]) == 1 else "unless_ready"
        return step.call(_start_call(step, mode, peer_urls=registered))
    if action != "bootstrap":
        return step.call(_start_call(step, "unless_ready"))
    settings = {
        "ETCD_INITIAL_CLUSTER": run.plan["initial_cluster"],
        "ETCD_INITIAL_CLUSTER_STATE": "new",
        "ETCD_INITIAL_CLUSTER_TOKEN": run.options["name"],
    }
    file = first_start_file(run, settings)
    return step.call(_start_call(step, "unless_ready", live_files=[file]))


@writes(EACH_HOST)
def restart_together(step: Step) -> Result:
    """Restarts all members whose CA has expired at the same time, with their new files."""
    step.when(step.run.member_name in step.run.certificate_plan["restart_together"], "this member's CA has expired")
    return step.call(_start_call(step, "if_changed"))


def _reachability_calls(step: Step) -> list[Call[Result]]:
    """Returns the calls with which this host checks that it can reach members that the role has just started."""
    started = (member for member in step.run.everywhere if member.started and not member.desired["is_foreign"])
    return [
        _reachability_call(step, member)
        for member in started
        if step.may_write and member.host != step.host and other_host(member) == step.host
    ]


def _reachability_call(step: Step, run: Run) -> Call[Result]:
    """Returns the call that waits until the step's host can connect to the peer port on the host of `run`."""
    options = run.options
    peer = urlsplit(options["peer_urls"][0])
    client = urlsplit(options["client_urls"][0])
    message = (
        f"etcd is listening on {run.host}, but {step.host} cannot reach it at {options['peer_urls'][0]}. A firewall is "
        f"the likely cause. Allow TCP connections to port {peer.port} from the other members, and to port "
        f"{client.port} from clients. For firewalld and ufw, set etcd_cluster_manage_firewall. If etcd has exited, see "
        f"journalctl --unit {options['service']}."
    )
    return Call(
        probes.await_port, host=peer.hostname or "", port=peer.port or 0, timeout=_REACH_SECONDS, message=message
    )


@writes(MOVE_OTHER_HOST)
def check_reachable(step: Step) -> Result:
    """Verifies from another host that the peer port of the member that was just started is reachable."""
    step.when(_reachability_calls(step), "the role has started a unit, and the cluster has another host")
    return step.calls(*_reachability_calls(step))[-1]


@writes(EACH_HOST)
def await_started(step: Step) -> Result:
    """Waits until the members that were started together are reachable from another host, and healthy."""
    run = step.run
    calls = _reachability_calls(step)
    if step.host == query_host(run) and run.move["action"] != "start_existing":
        calls.append(gate_call(step, "running"))
    elif step.host == query_host(run):
        # A learner to promote, or a member with new peer URLs, is awaited by its later move.
        later = [move["member"]["name"] for move in run.plan["sequence"]]
        calls += [gate_call(step, "started", name) for name in run.plan["start"] if name not in later]
    step.when(calls, "this host checks a member that was started, or queries the cluster")
    return step.calls(*calls)[-1]


@writes(MOVE_HOST)
def restart(step: Step) -> Result:
    """Restarts one member with its staged files. In a version change, also installs any new packages."""
    run = step.run
    if run.move["action"] == "take_snapshot":
        return _take_raft_snapshot(step, _restart_call(step, change_record=""))
    installs_packages = run.options.get("install_from") == "package" and pending.needs_download(run)
    # Staged binaries are started before their packages are installed, so that a rollback needs no old packages.
    is_staged = bool(run.change and run.desired["binary"] in run.change["staged"])
    if installs_packages and not is_staged:
        packages.install_downloaded(step)
        lease.renew(step)
    result = step.call(_restart_call(step, change_record=run.desired["change_record"]))
    if run.desired["version"]:
        _verify_running_version(step, result["version"])
    if installs_packages and is_staged:
        packages.install_downloaded(step)
    return result


def _restart_call(step: Step, change_record: str) -> Call[Result]:
    """Returns the call that restarts the member as soon as the cluster can spare it.

    With `change_record`, it activates the staged files of that change, and can roll them back.
    """
    run = step.run
    return Call(
        etcd_restart.restart_member,
        **waiting(step, AMBIGUOUS_NAME),
        name=run.move["name"],
        service=run.options["service"],
        manifest=run.desired["manifest"],
        data_dir=run.options["data_dir"] if run.desired["is_foreign"] else "",
        run_id=lease.run_id(step),
        change_record=change_record,
        # A member with new peer URLs is awaited in the next move.
        wait_for_return=not run.move["has_new_peer_urls"],
    )


def _verify_running_version(step: Step, version: str | None) -> None:
    """Fails unless `version`, which the restarted member reports, is the target of the upgrade or downgrade."""
    run = step.run
    if is_same_release(version or "", run.desired["version"]):
        return
    message = (
        f"{run.move['name']} runs etcd {version} after its restart, although {run.desired['binary']} is etcd "
        f"{run.desired['version']}"
    )
    next_step = f"Make the unit start that binary (systemctl cat {run.options['service']}), and run the playbook again."
    step.fail(Failure(VERIFICATION_FAILED, message, next_step))


def _take_raft_snapshot(step: Step, restart_call: Call[Result]) -> Result:
    """Restarts the member so that it takes a Raft snapshot, and waits until that covers the planned WAL entry.

    etcd 3.6 and 3.7 panic on some WAL entries of older versions, but replay only those after the last snapshot.
    """
    run = step.run
    snapshot = run.move["snapshot"]
    # The unit deletes this file when the member is ready, so the setting applies to one start even after a kill.
    setting = first_start_file(run, {"ETCD_SNAPSHOT_COUNT": snapshot["snapshot_count"]})
    inspect_call = Call(host_info.describe_host, **change.member_data_options(run), raft_files=True).optional()
    _written, result, inspection = step.calls(Call(host_files.ensure, files=[setting]), restart_call, inspect_call)
    for _attempt in range(_SNAPSHOT_RETRIES):
        if "host" in inspection and inspection["host"]["raft_files"]["snapshot_index"] >= snapshot["entry"]:
            return result
        time.sleep(1)
        (inspection,) = step.calls(inspect_call)
    message = (
        f"{run.member_name} was restarted but took no snapshot that covers WAL entry {snapshot['entry']}, which etcd "
        f"{run.desired['version']} cannot replay. No member was upgraded"
    )
    next_step = f"Check journalctl --unit {run.options['service']}, and run the playbook again."
    return step.fail(Failure(VERIFICATION_FAILED, message, next_step))


@writes(MOVE_QUERY_HOST)
def enable_downgrade(step: Step) -> Result:
    """Enables the cluster's downgrade to the target version, and waits until every member is ready for it."""
    run = step.run
    call = Call(
        etcd_downgrade.ensure_downgrade,
        connection=step.connection,
        release=run.desired["version"],
        wait_timeout=run.options["wait_timeout"],
    )
    return step.call(call)


@writes(MOVE_HOST)
def fence(step: Step) -> Result:
    """Prevents another tool's member from starting without data while it is rebuilt.

    Without a WAL, that tool's settings could bootstrap a cluster as soon as the member is removed.
    """
    discard.keep(step)
    return step.call(Call(member_service.fence, **change.data_paths(step.run), user=step.run.options["system_user"]))


@writes(MOVE_QUERY_HOST)
def add(step: Step) -> Result:
    """Adds a member to the cluster. The result has its initial cluster, from the live member list."""
    run = step.run
    move = run.move
    call = Call(
        etcd_member.ensure_member,
        # The plan has already checked the members' WALs.
        **waiting(step, "raft_files_unread"),
        name=move["name"],
        peer_urls=move["peer_urls"],
        release=run.of(move["host"]).observed["version"] or "",
    )
    return step.call(call)


@writes(MOVE_HOST)
def join(step: Step) -> Result:
    """Starts the member that was just added. A later step waits until it has caught up."""
    run = step.run
    added = run.joining
    if run.desired["is_foreign"]:
        call = Call(
            member_service.join,
            **unit_of(run),
            wal_dir=run.desired["custom_wal_dir"],
            user=run.options["system_user"],
            member_id=f"0x{added['member']['id']}",
            cluster_id=f"0x{added['cluster_id']}",
        )
        return step.call(call)
    return step.call(_start_call(step, "always", live_files=[first_start_file(run, added["environment"])]))


@writes(MOVE_QUERY_HOST)
def await_voter(step: Step) -> Result:
    """Waits until a voting member is healthy after its first start."""
    move = step.run.move
    return step.call(
        Call(
            etcd_member.ensure_member, **waiting(step), state="promoted", name=move["name"], peer_urls=move["peer_urls"]
        )
    )


@writes(MOVE_QUERY_HOST)
def promote(step: Step) -> Result:
    """Promotes a learner once it has caught up, and shows its progress meanwhile.

    Waits in short attempts while the learner advances. The last attempt gets the remaining time, so that it can
    detect a stall.
    """
    move = step.run.move
    options = step.run.options
    began = time.monotonic()

    def promotion_call(seconds: float) -> Call[Result]:
        return Call(
            etcd_member.ensure_member,
            connection=step.connection,
            state="promoted",
            name=move["name"],
            peer_urls=move["peer_urls"],
            accept=options["accept"],
            wait_timeout=seconds,
            stall_timeout=options["stall_timeout"],
        )

    def seconds_left() -> float:
        return float(options["wait_timeout"] - (time.monotonic() - began))

    if options["wait_timeout"] <= 2 * INTERVAL_SECONDS:
        return step.call(promotion_call(options["wait_timeout"]))
    positions: list[int | None] = []
    # A position that occurs twice means that the learner no longer advances.
    while seconds_left() > 2 * INTERVAL_SECONDS and len(positions) == len(set(positions)):
        attempt_began = time.monotonic()
        result = step.call(promotion_call(INTERVAL_SECONDS).optional())
        if not result.get("failed") or time.monotonic() - attempt_began < INTERVAL_SECONDS:
            return result
        refusal = result.get("refusal", {})
        if refusal.get("code") == "peer_url_unreachable":
            report("The voting members cannot connect to the learner")
            return step.call(promotion_call(max(seconds_left(), 1)))
        position = refusal.get("progress", {})
        report(learner_progress(position))
        if not position.get("receiving_snapshot"):
            positions.append(position.get("raft_index"))
    return step.call(promotion_call(max(seconds_left(), 1)))


def learner_progress(position: Result) -> str:
    """Returns a line on how far a learner has caught up. `position` is the `progress` of a refused promotion."""
    if not position:
        return "The learner is not ready"
    if position.get("receiving_snapshot"):
        return "The learner is receiving a snapshot from the leader"
    if position["raft_index"] is None:
        return "The learner does not respond yet"
    return "The learner has {raft_index} of {leader_raft_index} raft entries ({percent}%)".format(**position)


@writes(MOVE_HOST)
def stop(step: Step) -> Result:
    """Stops a member before its removal, as soon as the cluster can spare it."""
    step.calls(gate_call(step, "stoppable", step.run.member_name), *stop_calls(step.run))
    return {}


@writes(MOVE_QUERY_HOST)
def remove(step: Step) -> Result:
    """Removes a member from the cluster."""
    call = Call(
        etcd_member.ensure_member,
        **waiting(step),
        state="absent",
        member_id=f"0x{step.run.move['id']}",
        is_interim=not is_last_membership_change(step.run),
    )
    return step.call(call)


@writes(MOVE_HOST)
def wipe(step: Step) -> Result:
    """Stops the member and deletes its data, after setting aside what the plan keeps. Returns the deleted paths."""
    run = step.run
    calls = stop_calls(run)
    if not run.desired["is_foreign"]:
        # A configured host that has neither data nor the marker has lost its data.
        calls.append(Call(host_files.ensure, files=[run.desired["unfinished_marker"]]))
    step.calls(*calls)
    discard.keep(step)
    return {"deleted": step.remove(*run.desired["data_paths"])}


@writes(MOVE_QUERY_HOST)
def update_peer_urls(step: Step) -> Result:
    """Registers a member's new peer URLs with the cluster."""
    move = step.run.move
    call: Call[Result] = Call(
        etcd_member.ensure_member, **waiting(step), member_id=f"0x{move['id']}", peer_urls=move["peer_urls"]
    )
    result = step.call(call.optional())
    is_unreachable = result.get("refusal", {}).get("code") == "peer_url_unreachable"
    # If the restarted member is unreachable at its new URLs, the next task rolls it back.
    if result.get("failed") and not (move["is_restarted"] and is_unreachable):
        raise End(result)
    return without_failure(result)


@writes(MOVE_HOST)
def commit_peer_urls(step: Step) -> Result:
    """Commits the files of a member that was restarted with new peer URLs, or rolls back if those were refused."""
    move = step.run.move
    update = step.run.update
    step.when(move["is_restarted"], "the member was restarted with its new peer URLs")
    if "refusal" in update:
        return step.call(Call(member_change.roll_back, change=change.change_of(step), cause=update["msg"].strip(".")))
    # Once the cluster has the new peer URLs, the previous files must not be restored.
    return step.calls(
        gate_call(step, "running", move["name"]), Call(member_change.commit, change=change.change_of(step))
    )[-1]
