# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

import time
import typing as t

from ansible.utils.display import Display
from ansible_collections.quorum.etcd.plugins.module_utils._core.deploy.run_lease import (
    holder_from_dict,
    holder_to_dict,
    is_fresh,
)
from ansible_collections.quorum.etcd.plugins.module_utils._core.refusals.refusal import RUN_IN_PROGRESS
from ansible_collections.quorum.etcd.plugins.module_utils._module.etcd_host_lease import OPTIONS
from ansible_collections.quorum.etcd.plugins.module_utils._module.option_forms import InvalidOption, parse_options
from ansible_collections.quorum.etcd.plugins.module_utils._operations.lease.controller import (
    is_dead_local_run,
)
from ansible_collections.quorum.etcd.plugins.plugin_utils._action import Action, Result
from ansible_collections.quorum.etcd.plugins.plugin_utils._holder import this_run
from ansible_collections.quorum.etcd.plugins.plugin_utils._leases import uptime

_KEPT = ("holder", "renewed", "directory", "previous_run")
PAUSE = 3.0
# How often a run that waits says so.
SECONDS_OF_SILENCE = 30.0
# Paths are resolved on the host, by the module.
CONTROLLER_OPTIONS = {name: OPTIONS[name] for name in ("state", "ttl", "wait_timeout", "last")}


class ActionModule(Action):
    """Tells the module which run this is, takes over from a dead one of this controller, and waits for a live one.

    A host whose lease this run has only just taken or renewed is not asked again.
    """

    _supports_check_mode = True

    def execute(self, task_vars: dict[str, t.Any]) -> Result:
        try:
            self._task.args = parse_options(CONTROLLER_OPTIONS, self._task.args, Display().warning)
        except InvalidOption as problem:
            return {"failed": True, "msg": str(problem)}
        host, last = self._host(task_vars), self._task.args.pop("last", None) or {}
        if self._is_still_good(host, last):
            return {"changed": False, **{key: last.get(key) for key in _KEPT}}
        now = uptime()
        took = self._take_or_wait(task_vars)
        renewed = {} if took.get("failed") or now is None else {"renewed": {"host": host, "at": now}}
        return {**took, **renewed}

    def _host(self, task_vars: dict[str, t.Any]) -> str:
        return str(self._task.delegate_to or task_vars.get("inventory_hostname"))

    def _is_still_good(self, host: str, last: Result) -> bool:
        """Whether this run has the lease of this host by its last result, too recently for anybody to have taken it."""
        renewed, now = last.get("renewed"), uptime()
        if self._task.check_mode or self._task.args.get("state") == "absent" or not renewed or now is None:
            return False
        ttl = float(self._task.args.get("ttl") or OPTIONS["ttl"]["default"])
        return bool(last.get("holder")) and renewed["host"] == host and is_fresh(now - float(renewed["at"]), ttl)

    def _take_or_wait(self, task_vars: dict[str, t.Any] | None) -> Result:
        began = said = time.monotonic()
        while True:
            tried = self._try(task_vars)
            if self._task.check_mode and "refusal" in tried and tried["holder"]:
                return _as_warning(tried)
            if not _is_in_progress(tried):
                return tried
            now = time.monotonic()
            if now - began >= self._seconds_to_wait():
                return tried
            if said == began or now - said >= SECONDS_OF_SILENCE:
                said = now
                Display().display(self._waiting_words(tried, now - began))
            time.sleep(PAUSE)

    def _try(self, task_vars: dict[str, t.Any] | None) -> Result:
        mine = this_run(self._task)
        arguments = {**self._task.args, "holder": holder_to_dict(mine)}
        tried: Result = self._execute_module(module_args=arguments, task_vars=task_vars)
        if _is_in_progress(tried):
            other = holder_from_dict(tried["holder"])
            if is_dead_local_run(other, mine):
                arguments["dead_run"] = other.run_id
                tried = self._execute_module(module_args=arguments, task_vars=task_vars)
        return tried

    def _seconds_to_wait(self) -> float:
        return float(self._task.args.get("wait_timeout") or 0)

    def _waiting_words(self, tried: Result, seconds: float) -> str:
        return (
            f"Waiting for another run to finish ({seconds:.0f} of at most {self._seconds_to_wait():.0f} s): "
            f"{holder_from_dict(tried['holder'])}"
        )


def _is_in_progress(tried: Result) -> bool:
    return bool((tried.get("refusal") or {}).get("code") == RUN_IN_PROGRESS)


def _as_warning(tried: Result) -> Result:
    words = f"Another run is changing this cluster: {holder_from_dict(tried['holder'])}."
    return {"changed": False, "holder": tried["holder"], "warnings": [words]}
