# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

import time
import typing as t

from ansible.utils.display import Display

from ..module_utils._core.deploy.run_lease import holder_from_dict, holder_to_dict, is_fresh
from ..module_utils._core.refusals.refusal import RUN_IN_PROGRESS
from ..module_utils._functions.host_lease import OPTIONS
from ..module_utils._module.option_forms import InvalidOption, parse_options
from ..module_utils._operations.lease.controller import is_dead_local_run
from ..plugin_utils._action import Action, Result
from ..plugin_utils._leases import this_run, uptime

_REUSED_FIELDS = ("holder", "renewed", "directory", "previous_run")
RETRY_SECONDS = 3.0
# The interval between progress messages while waiting.
PROGRESS_SECONDS = 30.0
# Paths are resolved on the host, by the module.
CONTROLLER_OPTIONS = {name: OPTIONS[name] for name in ("state", "ttl", "wait_timeout", "last")}


class ActionModule(Action):
    """The action that takes, renews or releases a host's run lease, which excludes other playbook runs.

    It identifies this run to the module, takes over from a dead run on this controller, and waits for a live one.
    The host is not contacted if this run has just taken or renewed its lease.
    """

    _supports_check_mode = True

    def execute(self, task_vars: dict[str, t.Any]) -> Result:
        """Updates the host's lease, unless the earlier result in the option `last` shows a recent renewal."""
        try:
            self._task.args = parse_options(CONTROLLER_OPTIONS, self._task.args, Display().warning)
        except InvalidOption as problem:
            return {"failed": True, "msg": str(problem)}
        host = self._target_host(task_vars)
        last_result = self._task.args.pop("last", None) or {}
        if self._is_still_held(host, last_result):
            return {"changed": False, **{key: last_result.get(key) for key in _REUSED_FIELDS}}
        now = uptime()
        result = self._take_or_wait(task_vars)
        if result.get("failed") or now is None:
            return result
        return {**result, "renewed": {"host": host, "at": now}}

    def _target_host(self, task_vars: dict[str, t.Any]) -> str:
        return str(self._task.delegate_to or task_vars.get("inventory_hostname"))

    def _is_still_held(self, host: str, last_result: Result) -> bool:
        """Returns whether this run has renewed the host's lease too recently to have lost it."""
        renewed = last_result.get("renewed")
        now = uptime()
        if self._task.check_mode or self._task.args.get("state") == "absent" or not renewed or now is None:
            return False
        ttl = float(self._task.args.get("ttl") or OPTIONS["ttl"]["default"])
        return bool(last_result.get("holder")) and renewed["host"] == host and is_fresh(now - float(renewed["at"]), ttl)

    def _take_or_wait(self, task_vars: dict[str, t.Any] | None) -> Result:
        """Runs the module until no other run holds the lease, or `wait_timeout` has passed. Check mode only warns."""
        started_at = time.monotonic()
        reported_at = started_at
        while True:
            result = self._request_lease(task_vars)
            if self._task.check_mode and "refusal" in result and result["holder"]:
                return _refusal_as_warning(result)
            if not _is_held_by_other_run(result):
                return result
            now = time.monotonic()
            if now - started_at >= self._seconds_to_wait():
                return result
            if reported_at == started_at or now - reported_at >= PROGRESS_SECONDS:
                reported_at = now
                Display().display(self._waiting_message(result, now - started_at))
            time.sleep(RETRY_SECONDS)

    def _request_lease(self, task_vars: dict[str, t.Any] | None) -> Result:
        """Runs the module for this run. If a dead run on this controller holds the lease, takes the lease over."""
        own_run = this_run(self._task)
        arguments = {**self._task.args, "holder": holder_to_dict(own_run)}
        result: Result = self._execute_module(module_args=arguments, task_vars=task_vars)
        if _is_held_by_other_run(result):
            holder = holder_from_dict(result["holder"])
            if is_dead_local_run(holder, own_run):
                arguments["dead_run"] = holder.run_id
                result = self._execute_module(module_args=arguments, task_vars=task_vars)
        return result

    def _seconds_to_wait(self) -> float:
        return float(self._task.args.get("wait_timeout") or 0)

    def _waiting_message(self, result: Result, seconds: float) -> str:
        return (
            f"Waiting for another run to finish ({seconds:.0f} of at most {self._seconds_to_wait():.0f} s): "
            f"{holder_from_dict(result['holder'])}"
        )


def _is_held_by_other_run(result: Result) -> bool:
    return bool((result.get("refusal") or {}).get("code") == RUN_IN_PROGRESS)


def _refusal_as_warning(result: Result) -> Result:
    message = f"Another run is changing this cluster: {holder_from_dict(result['holder'])}."
    return {"changed": False, "holder": result["holder"], "warnings": [message]}
