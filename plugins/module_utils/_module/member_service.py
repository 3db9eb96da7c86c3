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
from .._operations.host.programs import Runner
from .._operations.host.service import find_service
from .._operations.restore.paths import resolve_layout
from .._operations.restore.swap import require_stopped, staged_database, swap
from .._operations.service.dependents import record_dependents, start_dependents, stopped_dependents
from .._operations.service.supervisor import supervisor_of
from .._operations.service.unit_control import change_links, systemctl
from .commands import runner_of
from .etcd_module import EtcdModule
from .results import Result, run_module

_RECORDED, _RESUMED = "dependents_recorded", "dependents_started"
_ENABLED, _FENCED, _JOINED, _RESTORED = "enabled", "fenced", "joined", "restored"
STATES = ["started", "stopped", _ENABLED, "disabled", _RECORDED, _RESUMED, _FENCED, _JOINED, _RESTORED]
REQUIRED_IF = [
    ("state", _FENCED, ["data_dir"]),
    *(("state", one, ["data_dir", "member_id", "cluster_id"]) for one in (_JOINED, _RESTORED)),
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
    run_module(module, lambda: control_service(module.params, runner_of(module), module.check_mode))


def control_service(params: t.Mapping[str, t.Any], run: Runner, check_mode: bool) -> Result:
    """Raises EtcdError, Refused."""
    name, state, seconds = params["manifest"] or params["service"], params["state"], params["wait_timeout"]
    if state in (_RECORDED, _RESUMED):
        return _dependents(params, run, check_mode)
    if state in (_FENCED, _JOINED):
        return _rejoin(params, run, check_mode)
    if state == _ENABLED:
        return _enable(params, run, check_mode)
    if state == _RESTORED:
        return _activate(params, check_mode)
    supervisor = supervisor_of(run, params["service"], params["manifest"], params["data_dir"])
    found = supervisor.find()
    # A unit between two attempts has no process, and neither has a pod.
    is_active = found.state not in ("inactive", "failed")
    disables = found.is_enabled and (state == "disabled" or bool(params["manifest"]))
    is_parked = bool(params["manifest"]) and not found.is_enabled
    changed = (not found.pid or is_parked) if state == "started" else found.is_known and (is_active or disables)
    try:
        if changed and not check_mode and state == "started":
            supervisor.start(seconds)
        elif changed and not check_mode:
            supervisor.stop(seconds, disables, kill=bool(params.get("kill")))
    except OSError as error:
        message = f"cannot control {name}: {error.strerror}"
        raise EtcdError(RESTART_FAILED, message, next_step="Check the path, and run the task with become.") from error
    before = state if not changed else "started" if is_active else "stopped"
    return {"changed": changed, "diff": {"before": f"{name}: {before}\n", "after": f"{name}: {state}\n"}}


def _enable(params: t.Mapping[str, t.Any], run: Runner, check_mode: bool) -> Result:
    if params["manifest"]:
        raise EtcdError(RESTART_FAILED, "a static pod cannot be enabled", next_step="Use state=started.")
    name = params["service"]
    found = find_service(run, name)
    # systemd does not report that a reload is needed if the unit file was missing at the last load.
    reloads = found.needs_reload or not found.is_known
    if reloads and not check_mode:
        systemctl(run, "daemon-reload")
    if not found.is_enabled and not check_mode:
        change_links(run, "enable", name)
    before = (_ENABLED if found.is_enabled else "disabled") + (", needs daemon-reload" if reloads else "")
    diff = {"before": f"{name}: {before}\n", "after": f"{name}: {_ENABLED}\n"}
    return {"changed": reloads or not found.is_enabled, "diff": diff}


def _rejoin(params: t.Mapping[str, t.Any], run: Runner, check_mode: bool) -> Result:
    data, state = Rejoin(params["data_dir"], params["wal_dir"] or "", params["user"]), params["state"]
    identity = [int(params[name], 16) for name in ("member_id", "cluster_id") if state == _JOINED]
    try:
        changed = not data.belongs_to(*identity) if identity else data.can_bootstrap
        if changed and not check_mode and identity:
            control_service({**params, "state": "stopped"}, run, check_mode)
            data.join(*identity)
        elif changed and not check_mode:
            data.fence()
        elif not check_mode:
            # A run may have been killed right after its last rename.
            flush(data.wal)
    except OSError as error:
        raise _unusable(error, data.data_dir) from error
    started = control_service({**params, "state": "started"}, run, check_mode) if identity else {"changed": False}
    diff = {"before": "", "after": f"{data.data_dir}: {state}\n" if changed else ""}
    return {"changed": changed or started["changed"], "diff": diff}


def _activate(params: t.Mapping[str, t.Any], check_mode: bool) -> Result:
    layout, marker = resolve_layout(params["data_dir"], params["wal_dir"] or ""), params["marker"]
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
        raise _unusable(error, layout.data_dir) from error
    diff = {"before": "", "after": f"{layout.data_dir}: cluster {params['cluster_id']}\n"}
    return {"changed": True, "kept": list(kept), "diff": diff}


def _unusable(error: OSError, data_dir: str) -> Refused:
    message = f"cannot prepare {error.filename or data_dir}: {error.strerror}"
    return Refused(Refusal(PATH_UNUSABLE, message, "Repair the disk or the path, then run this again."))


def _dependents(params: t.Mapping[str, t.Any], run: Runner, check_mode: bool) -> Result:
    service = params["service"]
    if params["state"] == _RECORDED:
        return {"changed": not check_mode and bool(record_dependents(run, service))}
    units = stopped_dependents(run, service) if check_mode else start_dependents(run, service, params["wait_timeout"])
    before, after = ("".join(f"{unit}: {state}\n" for unit in units) for state in ("stopped", "started"))
    return {"changed": bool(units), "diff": {"before": before, "after": after}}
