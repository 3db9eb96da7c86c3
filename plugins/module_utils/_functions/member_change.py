# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""member_change: stages, activates, commits or rolls back a change to a member's files."""

from __future__ import annotations

import os
import typing as t

from .._client.errors import EtcdError
from .._operations.cluster.exceptions import Refused
from .._operations.discovery.schedule import is_role_file
from .._operations.host.atomic import flush
from .._operations.host.history import encode_history
from .._operations.host.host_files import HostFileProblem
from .._operations.host.proc import replaced_binary
from .._operations.host.programs import run_in_task
from .._operations.host.restart_loop import find_running_service
from .._operations.host.service import find_service
from .._operations.service.activation import ALWAYS, IF_CHANGED, UNLESS_READY, Activation
from .._operations.service.staged_files import Change
from . import change_checks, etcd_host_files
from .advice_context import render_for_task
from .change_access import locked_change, require_lease
from .etcd_module import VERBATIM, UnloggedModule, validate_options
from .results import Result, failure_result, run_module

if t.TYPE_CHECKING:
    from ansible.module_utils.basic import AnsibleModule

OPTIONS: dict[str, t.Any] = {
    **etcd_host_files.OPTIONS,
    "record": {"type": "path", "required": True},
    "state": {
        "type": "str",
        "required": True,
        "choices": ["staged", "activated", "started", "committed", "rolled_back", "absent"],
    },
    "service": {"type": "str", "default": "etcd"},
    "program": {"type": "path"},
    "settings_file": {"type": "path"},
    "data_dir": {"type": "path"},
    "live_files": {"type": "list", "elements": "dict", "default": [], **VERBATIM},
    "history": {"type": "dict", **VERBATIM},
    "only": {"type": "list", "elements": "path", **VERBATIM},
    "obsolete": {"type": "list", "elements": "path", "default": [], **VERBATIM},
    "restart": {"type": "str", "default": UNLESS_READY, "choices": [ALWAYS, IF_CHANGED, UNLESS_READY]},
    "peer_urls": {"type": "list", "elements": "str", "default": []},
    "listen_urls": {"type": "list", "elements": "str"},
    "certificates": {"type": "list", "elements": "dict", "default": [], **VERBATIM},
    "preflight": {"type": "dict", **VERBATIM},
    "always_test": {"type": "bool", "default": False},
    "handshakes": {"type": "dict", **VERBATIM},
    "cause": {"type": "str"},
    "run_id": {"type": "str"},
    "wait_timeout": {"type": "float", "default": 120.0},
}
REQUIRED_IF = (
    ("state", "staged", ("program", "settings_file", "data_dir")),
    ("state", "started", ("listen_urls",)),
    ("state", "rolled_back", ("cause",)),
)


def main() -> None:
    module = UnloggedModule(argument_spec=OPTIONS, required_if=REQUIRED_IF, supports_check_mode=True)
    run_module(module, lambda: change_member(module))


def change_member(module: AnsibleModule) -> Result:
    """Takes a change to the member's files to `state`, such as staged or committed. Raises EtcdError, Refused."""
    params = module.params
    with locked_change(module, params["record"]) as change:
        if params["run_id"]:
            require_lease(module, params["service"])
        if params["state"] == "staged":
            result = _stage_files(module, change)
            result["changed"] |= _remove_obsolete(params["obsolete"], module.check_mode)
            result["warnings"] = _check_staged_files(module, change, result["changed"])
        elif module.check_mode:
            would_start = params["state"] == "started" and not find_running_service(run_in_task, change.service).pid
            result = {"changed": would_start or os.path.exists(change.record)}
        else:
            result = _apply_change(module, change)
        pending = os.path.exists(change.record)
        return {
            **result,
            "pending": pending,
            "staged": change.staged,
            "record": change.record,
            "service": change.service,
        }


def _apply_change(module: AnsibleModule, change: Change) -> Result:
    """Verifies `handshakes`, writes `live_files`, takes the change to `state`, and updates the host's history."""
    if module.params["handshakes"]:
        change_checks.verify_handshakes(module)
    results = [
        _write_files(module, module.params["live_files"]),
        _advance_change(module, change),
        _record_history(module),
    ]
    diffs = []
    for result in results:
        diffs += result.get("diff", ())
    return {"changed": any(result["changed"] for result in results), "diff": diffs}


def _write_files(module: AnsibleModule, files: list[Result], directories: t.Sequence[Result] = ()) -> Result:
    """Writes files and directories in place, without staging. The entries are options of etcd_host_files."""
    options = validate_options(module, etcd_host_files.OPTIONS, {"files": files, "directories": list(directories)})
    return etcd_host_files.ensure_paths(options, check=False)


def _record_history(module: AnsibleModule) -> Result:
    """Writes the record in the option `history` with the cluster ID of the host's data; nothing if there is no data."""
    history = module.params["history"]
    if not history:
        return {"changed": False}
    text = encode_history(history["record"], history["data_dir"], history["wal_dir"] or "")
    if not text:
        return {"changed": False}
    return _write_files(
        module, [{"path": history["path"], "content": text}], [{"path": os.path.dirname(history["path"])}]
    )


def _stage_files(module: AnsibleModule, change: Change) -> Result:
    """Stages the files that differ from the host's, and returns the differences.

    Discards the change if no file differs and the running etcd's binary has not been replaced.
    """
    params = module.params
    result = etcd_host_files.ensure_paths(params, check=True)
    for diff in result["diff"]:
        # The variables in another tool's unit may be secrets. The plan lists what changes.
        if diff["before"] and diff["before_header"].endswith(".service") and not is_role_file(diff["before_header"]):
            diff["before"] = "the unit of another tool\n"
    if module.check_mode:
        return result
    if not result["changed"] and not replaced_binary(find_service(run_in_task, change.service).pid):
        change.discard()
        return result
    change.program = params["program"]
    change.settings_file = params["settings_file"]
    change.data_dir = params["data_dir"]
    directories, files, binaries = etcd_host_files.parse_file_options(params)
    changed_paths = result["changed_paths"]
    try:
        change.stage(
            [directory for directory in directories if directory.path in changed_paths],
            [file for file in files if file.path in changed_paths],
            [binary for binary in binaries if binary.path in changed_paths],
        )
    except (OSError, HostFileProblem):
        change.discard()
        raise
    return result


def _check_staged_files(module: AnsibleModule, change: Change, is_changed: bool) -> list[str]:
    """Runs the certificate and preflight checks, and returns their warnings. A failure discards the staged files."""
    params = module.params
    try:
        if params["certificates"] and not module.check_mode:
            change_checks.check_certificates(module, change.staged)
        needs_preflight = params["preflight"] and (is_changed or params["always_test"])
        if not needs_preflight:
            return []
        staged = {} if module.check_mode else change.staged
        return change_checks.run_preflight(module, staged)
    except (EtcdError, Refused):
        if not module.check_mode:
            change.discard()
        raise


def _remove_obsolete(paths: t.Sequence[str], check_mode: bool) -> bool:
    """Deletes the files and empty directories among `paths`, and returns whether there were any.

    Symbolic links, and paths whose parent is a symbolic link, are left alone.
    """
    changed = False
    for path in paths:
        is_directory = os.path.isdir(path)
        is_linked = os.path.islink(path) or os.path.islink(os.path.dirname(path))
        if is_linked or not os.path.exists(path) or (is_directory and os.listdir(path)):
            continue
        changed = True
        if check_mode:
            continue
        if is_directory:
            os.rmdir(path)
        else:
            os.unlink(path)
        flush(path)
    return changed


def _advance_change(module: AnsibleModule, change: Change) -> Result:
    """Activates, starts, commits or rolls back a staged change, as `state` requests. A rollback always raises."""
    params = module.params
    state = params["state"]
    activation = Activation(run_in_task, change, params["wait_timeout"])
    if state == "activated":
        return {"changed": bool(change.activate(params["only"]))}
    if state == "started":
        return {"changed": activation.start(params["restart"], params["peer_urls"], params["listen_urls"])}
    if state == "committed":
        return {"changed": bool(activation.commit(params["only"]))}
    if state == "rolled_back":
        raise activation.roll_back(params["cause"])
    # The state is `absent`, which ends a change that failed or was interrupted.
    existed = os.path.exists(change.record)
    try:
        activation.resolve()
    except EtcdError as error:
        # The caller has failed already, or is about to plan the repair.
        module.warn(render_for_task(failure_result(error)["msg"]))
    return {"changed": existed}
