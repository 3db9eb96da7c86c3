# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""etcd_host_lease: takes, renews or releases the lease on a host."""

from __future__ import annotations

import re
import typing as t

from .._core.deploy import run_lease
from .._core.deploy.run_lease import Holder, Instant, Lease, holder_from_dict, holder_to_dict
from .._core.refusals.refusal import Refusal
from .._operations.host.atomic import flush, flush_tree
from .._operations.host.stored_format import warning_text
from .._operations.lease.lease_file import DIRECTORY, Decision, LeaseProblem, update_lease
from .advice_context import render_for_task
from .etcd_module import EtcdModule

if t.TYPE_CHECKING:
    from ansible.module_utils.basic import AnsibleModule

_TEXT = {"type": "str", "required": True}
_PATHS = {"type": "list", "elements": "path", "default": []}
OPTIONS: dict[str, t.Any] = {
    "name": _TEXT,
    "state": {"type": "str", "choices": ["present", "renewed", "absent"], "default": "present"},
    "ttl": {"type": "float", "default": 420.0},
    "wait_timeout": {"type": "float", "default": 0.0},
    "directory": {"type": "path", "default": DIRECTORY},
    "last": {"type": "dict", "default": {}},
    "dead_run": {"type": "str", "default": ""},
    "flush": {"type": "dict", "options": {"paths": _PATHS, "trees": _PATHS}},
    "holder": {
        "type": "dict",
        "context": {"form": "verbatim"},
        "options": {
            "run_id": _TEXT,
            "host": _TEXT,
            "user": _TEXT,
            "playbook": _TEXT,
            "play": _TEXT,
            "since": _TEXT,
            "process": {"type": "int", "required": True},
            "process_start": _TEXT,
            "boot_id": _TEXT,
            "pid_namespace": _TEXT,
        },
    },
}


def main() -> None:
    module = EtcdModule(argument_spec=OPTIONS, supports_check_mode=True)
    ensure_lease(module)


def ensure_lease(module: AnsibleModule) -> None:
    """Takes, renews or releases the host's run lease, and exits the module. Fails if another run holds the lease."""
    params = module.params
    previous_holders: list[Holder] = []

    def decide(current: Lease | None, now: Instant) -> Decision:
        if current:
            previous_holders.append(current.holder)
        return _decide_lease(params, holder_from_dict(params["holder"]), current, now)

    flush_result: dict[str, str] = {}
    try:
        _validate_options(params)
        if params["flush"] and not module.check_mode:
            flush_result = _flush_paths(module)
        decision = update_lease(params["directory"], params["name"], decide, module.check_mode)
    except LeaseProblem as problem:
        module.fail_json(msg=f"{problem}.")
    if isinstance(decision, Refusal) and params["state"] == "absent":
        # There is nothing to release, and a failed cleanup would hide the result of the run.
        module.warn(warning_text(decision))
        module.exit_json(changed=False, holder=None, **flush_result)
    elif isinstance(decision, Refusal):
        module.fail_json(
            msg=f"Refused ({decision.code}): {decision.message}. {render_for_task(decision.next_step)}",
            refusal=_refusal_data(decision),
            holder=holder_to_dict(previous_holders[0]) if previous_holders else None,
        )
    elif decision is None or decision.is_released:
        module.exit_json(changed=False, holder=None, **flush_result)
    else:
        module.exit_json(
            changed=False,
            holder=holder_to_dict(decision.holder),
            directory=params["directory"],
            previous_run=previous_holders[0].run_id if previous_holders else "",
            **flush_result,
        )


def _flush_paths(module: AnsibleModule) -> dict[str, str]:
    """Flushes the paths in the option `flush` to disk. Returns `flush_error` after a failure, and otherwise nothing."""
    try:
        flush(*module.params["flush"]["paths"])
        for directory in module.params["flush"]["trees"]:
            flush_tree(directory)
    except OSError as error:
        module.warn(
            f"Cannot write {error.filename} to disk: {error.strerror}. The changes on this host may not survive a "
            "power loss. Check the kernel log and the disk."
        )
        # Not raised, so that a failed disk cannot keep the lease held.
        return {"flush_error": f"{error.filename}: {error.strerror}"}
    return {}


def _refusal_data(refusal: Refusal) -> dict[str, t.Any]:
    """Returns a refusal as the result field `refusal`.

    This repeats the format of `_core/output/report.py`, whose import would load half of the core before each move.
    """
    return {
        "code": refusal.code,
        "message": refusal.message,
        "arithmetic": {"before": None, "after": None},
        "next_step": render_for_task(refusal.next_step),
    }


def _decide_lease(params: t.Mapping[str, t.Any], holder: Holder, current: Lease | None, now: Instant) -> Decision:
    """Returns the lease after `holder` has released, renewed or taken it, as `state` requests, or a refusal."""
    if params["state"] == "absent":
        return run_lease.release(current, holder)
    if params["state"] == "renewed":
        return run_lease.renew(current, holder, params["ttl"], now)
    return run_lease.take(current, holder, params["ttl"], now, params["dead_run"])


def _validate_options(params: t.Mapping[str, t.Any]) -> None:
    if not re.fullmatch(r"[A-Za-z0-9_@:][A-Za-z0-9_@:.\\-]*", params["name"]):
        raise LeaseProblem(
            f"{params['name']!r} is not a valid unit name. Use the name of the systemd unit, such as etcd"
        )
    if not 1 <= params["ttl"] < float("inf"):
        raise LeaseProblem(f"ttl is {params['ttl']:g}: it must be a number of at least 1")
    if params["holder"] is None:
        raise LeaseProblem(
            "holder is missing. The action plugin of this module sets it: run the module in a playbook, as "
            "quorum.etcd.etcd_host_lease"
        )
