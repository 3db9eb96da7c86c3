# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""member_service: controls a member's systemd unit or static pod."""

from __future__ import annotations

import typing as t

from .._client.errors import RESTART_FAILED, EtcdError
from .._core.refusals.refusal import PATH_UNUSABLE, Refusal
from .._operations.cluster.exceptions import Refused
from .._operations.data.rejoin import Rejoin
from .._operations.host.atomic import flush, replace_file
from .._operations.host.programs import Runner, run_in_task
from .._operations.host.restart_loop import settled
from .._operations.host.service import find_service
from .._operations.restore.paths import resolve_layout
from .._operations.restore.swap import require_stopped, staged_database, swap
from .._operations.service.dependents import record_dependents, start_dependents, stopped_dependents
from .._operations.service.supervisor import supervisor_of
from .._operations.service.unit_control import change_links, systemctl
from .etcd_module import EtcdModule
from .results import Result, run_module

_DEPENDENTS_RECORDED = "dependents_recorded"
_DEPENDENTS_STARTED = "dependents_started"
_ENABLED = "enabled"
_FENCED = "fenced"
_JOINED = "joined"
_RESTORED = "restored"
STATES = [
    "started",
    "stopped",
    _ENABLED,
    "disabled",
    _DEPENDENTS_RECORDED,
    _DEPENDENTS_STARTED,
    _FENCED,
    _JOINED,
    _RESTORED,
]
REQUIRED_IF = [
    ("state", _FENCED, ["data_dir"]),
    *(("state", state, ["data_dir", "member_id", "cluster_id"]) for state in (_JOINED, _RESTORED)),
]


def main() -> None:
    module = EtcdModule(
        argument_spec={
            "state": {"type": "str", "required": True, "choices": STATES},
            "service": {"type": "str", "default": "etcd"},
            "manifest": {"type": "path"},
            "data_dir": {"type": "path"},
            "wal_dir": {"type": "path"},
            "user": {"type": "str", "default": "root"},
            "member_id": {"type": "str", "context": {"form": "hex_id"}},
            "cluster_id": {"type": "str", "context": {"form": "hex_id"}},
            "kill": {"type": "bool", "default": False},
            "marker": {"type": "dict"},
            "wait_timeout": {"type": "float", "default": 120.0},
        },
        required_if=REQUIRED_IF,
        supports_check_mode=True,
    )
    run_module(module, lambda: control_service(module.params, run_in_task, module.check_mode))


def control_service(params: t.Mapping[str, t.Any], run: Runner, check_mode: bool) -> Result:
    """Takes the member's systemd unit or static pod to the requested `state`. Raises EtcdError, Refused."""
    state = params["state"]
    if state in (_DEPENDENTS_RECORDED, _DEPENDENTS_STARTED):
        return _control_dependents(params, run, check_mode)
    if state == _FENCED:
        return _fence(params, check_mode)
    if state == _JOINED:
        return _join(params, run, check_mode)
    if state == _ENABLED:
        return _enable_unit(params, run, check_mode)
    if state == _RESTORED:
        return _activate_restored_data(params, check_mode)
    return _start_or_stop(params, state, run, check_mode)


def _start_or_stop(params: t.Mapping[str, t.Any], state: str, run: Runner, check_mode: bool) -> Result:
    """Takes the unit or static pod to `state`: started, stopped or disabled. Stopping a pod also disables it."""
    name = params["manifest"] or params["service"]
    is_pod = bool(params["manifest"])
    supervisor = supervisor_of(run, params["service"], params["manifest"], params["data_dir"])
    service = settled(supervisor.find) if state == "started" else supervisor.find()
    # A unit between two attempts has no process, and neither has a pod.
    is_active = service.state not in ("inactive", "failed")
    must_disable = service.is_enabled and (state == "disabled" or is_pod)
    if state == "started":
        changed = not service.pid or (is_pod and not service.is_enabled)
    else:
        changed = service.is_known and (is_active or must_disable)

    try:
        if changed and not check_mode:
            if state == "started":
                supervisor.start(params["wait_timeout"])
            else:
                supervisor.stop(params["wait_timeout"], must_disable, kill=bool(params.get("kill")))
    except OSError as error:
        message = f"cannot control {name}: {error.strerror}"
        raise EtcdError(RESTART_FAILED, message, next_step="Check the path, and run the task with become.") from error

    before = state
    if changed:
        before = "started" if is_active else "stopped"
    return {"changed": changed, "diff": {"before": f"{name}: {before}\n", "after": f"{name}: {state}\n"}}


def _enable_unit(params: t.Mapping[str, t.Any], run: Runner, check_mode: bool) -> Result:
    """Makes the unit start at boot, and reloads systemd if needed. Raises EtcdError for a static pod."""
    if params["manifest"]:
        raise EtcdError(RESTART_FAILED, "a static pod cannot be enabled", next_step="Use state=started.")
    name = params["service"]
    service = find_service(run, name)
    # systemd does not report that a reload is needed if the unit file was missing at the last load.
    needs_reload = service.needs_reload or not service.is_known
    if needs_reload and not check_mode:
        systemctl(run, "daemon-reload")
    if not service.is_enabled and not check_mode:
        change_links(run, "enable", name)
    before = _ENABLED if service.is_enabled else "disabled"
    if needs_reload:
        before += ", needs daemon-reload"
    diff = {"before": f"{name}: {before}\n", "after": f"{name}: {_ENABLED}\n"}
    return {"changed": needs_reload or not service.is_enabled, "diff": diff}


def _fence(params: t.Mapping[str, t.Any], check_mode: bool) -> Result:
    """Keeps an etcd that has no WAL from starting, so that it cannot bootstrap a cluster."""
    data = Rejoin(params["data_dir"], params["wal_dir"] or "", params["user"])
    try:
        needs_fence = data.can_bootstrap
        if not check_mode:
            if needs_fence:
                data.fence()
            else:
                # A run may have been killed right after its last rename.
                flush(data.wal)
    except OSError as error:
        raise _path_refusal(error, data.data_dir) from error
    after = f"{data.data_dir}: {_FENCED}\n" if needs_fence else ""
    return {"changed": needs_fence, "diff": {"before": "", "after": after}}


def _join(params: t.Mapping[str, t.Any], run: Runner, check_mode: bool) -> Result:
    """Starts etcd as the member `member_id`. If the data is not that member's, first stops etcd and wipes the data."""
    data = Rejoin(params["data_dir"], params["wal_dir"] or "", params["user"])
    member_id = int(params["member_id"], 16)
    cluster_id = int(params["cluster_id"], 16)
    try:
        replaces_data = not data.belongs_to(member_id, cluster_id)
        if not check_mode:
            if replaces_data:
                _start_or_stop(params, "stopped", run, check_mode)
                data.join(member_id, cluster_id)
            else:
                # A run may have been killed right after its last rename.
                flush(data.wal)
    except OSError as error:
        raise _path_refusal(error, data.data_dir) from error
    start_result = _start_or_stop(params, "started", run, check_mode)
    after = f"{data.data_dir}: {_JOINED}\n" if replaces_data else ""
    return {"changed": replaces_data or start_result["changed"], "diff": {"before": "", "after": after}}


def _activate_restored_data(params: t.Mapping[str, t.Any], check_mode: bool) -> Result:
    """Moves the staged data of a restore into place, unless it is there already. `kept` lists the renamed old data.

    Raises Refused if the staged data is missing, etcd is running, or a path is unusable.
    """
    layout = resolve_layout(params["data_dir"], params["wal_dir"] or "")
    marker = params["marker"]
    identity = int(params["member_id"], 16), int(params["cluster_id"], 16)
    try:
        if Rejoin(layout.data_dir, layout.wal_dir).belongs_to(*identity):
            if not check_mode:
                # A run may have been killed right after its last rename.
                flush(*layout.replaced)
            return {"changed": False, "kept": []}
        if not staged_database(layout, identity):
            message = f"the staged data of cluster {params['cluster_id']} is missing in {layout.data_dir}"
            raise Refused(Refusal(PATH_UNUSABLE, message, "Run this again to stage it."))
        if not check_mode:
            require_stopped(layout)
        if marker and not check_mode:
            replace_file(marker["path"], marker["content"], 0o644)
        kept = swap(layout, check_mode)
    except OSError as error:
        raise _path_refusal(error, layout.data_dir) from error
    diff = {"before": "", "after": f"{layout.data_dir}: cluster {params['cluster_id']}\n"}
    return {"changed": True, "kept": list(kept), "diff": diff}


def _path_refusal(error: OSError, data_dir: str) -> Refused:
    message = f"cannot prepare {error.filename or data_dir}: {error.strerror}"
    return Refused(Refusal(PATH_UNUSABLE, message, "Repair the disk or the path, then run this again."))


def _control_dependents(params: t.Mapping[str, t.Any], run: Runner, check_mode: bool) -> Result:
    """Records the active units that systemd stops together with etcd, or starts the recorded units again."""
    service = params["service"]
    if params["state"] == _DEPENDENTS_RECORDED:
        return {"changed": not check_mode and bool(record_dependents(run, service))}
    units = stopped_dependents(run, service) if check_mode else start_dependents(run, service, params["wait_timeout"])
    before = "".join(f"{unit}: stopped\n" for unit in units)
    after = "".join(f"{unit}: started\n" for unit in units)
    return {"changed": bool(units), "diff": {"before": before, "after": after}}
