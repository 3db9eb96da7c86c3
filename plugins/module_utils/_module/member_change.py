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
from .._operations.host.history import completed
from .._operations.host.host_files import HostFileProblem
from .._operations.host.proc import replaced_binary
from .._operations.host.service import find_service
from .._operations.service.activation import ALWAYS, IF_CHANGED, UNLESS_READY, Activation
from .._operations.service.staged_files import Change
from . import change_checks, etcd_host_files
from .advice_context import in_context
from .change_access import opened, require_lease
from .commands import runner_of
from .etcd_module import VERBATIM, UnloggedModule, validated
from .results import Result, failure, run_module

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
    """Takes the change to the requested state. Raises EtcdError, Refused."""
    params = module.params
    with opened(module, params["record"]) as change:
        if params["run_id"]:
            require_lease(module, params["service"])
        if params["state"] == "staged":
            result = _stage(module, change)
            result["changed"] |= _remove_obsolete(params["obsolete"], module.check_mode)
            result["warnings"] = _test(module, change, result["changed"])
        elif module.check_mode:
            would_start = params["state"] == "started" and not find_service(runner_of(module), change.service).pid
            result = {"changed": would_start or os.path.exists(change.record)}
        else:
            if params["handshakes"]:
                change_checks.verify_handshakes(module)
            written = _write(module, params["live_files"])
            results = [written, _advance(module, change), _record_history(module)]
            diffs = [diff for one in results for diff in one.get("diff", ())]
            result = {"changed": any(one["changed"] for one in results), "diff": diffs}
        pending = os.path.exists(change.record)
        return {
            **result,
            "pending": pending,
            "staged": change.staged,
            "record": change.record,
            "service": change.service,
        }


def _write(module: AnsibleModule, files: list[Result], directories: t.Sequence[Result] = ()) -> Result:
    options = validated(module, etcd_host_files.OPTIONS, {"files": files, "directories": list(directories)})
    return etcd_host_files.settled(options, check=False)


def _record_history(module: AnsibleModule) -> Result:
    given = module.params["history"]
    text = completed(given["record"], given["data_dir"], given["wal_dir"] or "") if given else ""
    if not text:
        return {"changed": False}
    return _write(module, [{"path": given["path"], "content": text}], [{"path": os.path.dirname(given["path"])}])


def _stage(module: AnsibleModule, change: Change) -> Result:
    params = module.params
    result = etcd_host_files.settled(params, check=True)
    for diff in result["diff"]:
        # Its variables may be secrets. The plan lists what changes.
        if diff["before"] and diff["before_header"].endswith(".service") and not is_role_file(diff["before_header"]):
            diff["before"] = "the unit of another tool\n"
    if module.check_mode:
        return result
    if not result["changed"] and not replaced_binary(find_service(runner_of(module), change.service).pid):
        change.discard()
        return result
    change.program, change.settings_file, change.data_dir = (
        params["program"],
        params["settings_file"],
        params["data_dir"],
    )
    directories, files, binaries = etcd_host_files.wanted_files(params)
    changed = result["changed_paths"]
    try:
        change.stage(
            [one for one in directories if one.path in changed],
            [one for one in files if one.path in changed],
            [one for one in binaries if one.path in changed],
        )
    except (OSError, HostFileProblem):
        change.discard()
        raise
    return result


def _test(module: AnsibleModule, change: Change, is_changed: bool) -> list[str]:
    """Returns warnings. Files that fail a check do not stay staged."""
    params = module.params
    try:
        if params["certificates"] and not module.check_mode:
            change_checks.check_certificates(module, change.staged)
        is_tested = params["preflight"] and (is_changed or params["always_test"])
        return change_checks.run_preflight(module, {} if module.check_mode else change.staged) if is_tested else []
    except (EtcdError, Refused):
        if not module.check_mode:
            change.discard()
        raise


def _remove_obsolete(paths: t.Sequence[str], check: bool) -> bool:
    """Returns whether there was anything to remove. Paths in a directory that is a symbolic link are left alone."""
    changed = False
    for path in paths:
        is_directory = os.path.isdir(path)
        is_linked = os.path.islink(path) or os.path.islink(os.path.dirname(path))
        if is_linked or not os.path.exists(path) or (is_directory and os.listdir(path)):
            continue
        changed = True
        if not check:
            (os.rmdir if is_directory else os.unlink)(path)
            flush(path)
    return changed


def _advance(module: AnsibleModule, change: Change) -> Result:
    params = module.params
    state, activation = params["state"], Activation(runner_of(module), change, params["wait_timeout"])
    if state == "activated":
        return {"changed": bool(change.activate(params["only"]))}
    if state == "started":
        return {"changed": activation.start(params["restart"], params["peer_urls"], params["listen_urls"])}
    if state == "committed":
        return {"changed": bool(activation.commit(params["only"]))}
    if state == "rolled_back":
        raise activation.roll_back(params["cause"])
    existed = os.path.exists(change.record)
    try:
        activation.resolve()
    except EtcdError as error:
        # The caller has failed already, or is about to plan the repair.
        module.warn(in_context(failure(error)["msg"]))
    return {"changed": existed}
