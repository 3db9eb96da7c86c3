# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

import time
import typing as t

from ansible_collections.quorum.etcd.plugins.plugin_utils._action import ROLE, Action, Result
from ansible_collections.quorum.etcd.plugins.plugin_utils._progress import INTERVAL_SECONDS, progress, report


def _describe(position: Result) -> str:
    if not position:
        return "The learner is not ready"
    if position["raft_index"] is None:
        return "The learner does not respond yet"
    return "The learner has {raft_index} of {leader_raft_index} raft entries ({percent}%)".format(**position)


class ActionModule(Action):
    """Runs a module as Ansible would, and shows its progress inside the role.

    meta/runtime.yml routes the other modules that wait or refuse to this action too.
    """

    _supports_async = True

    def execute(self, task_vars: dict[str, t.Any]) -> Result:
        if task_vars.get("ansible_role_name") != ROLE or self._task.async_val:
            wrap_async = self._task.async_val and not self._connection.has_native_async
            return t.cast(Result, self._execute_module(task_vars=task_vars, wrap_async=wrap_async))
        if self._task.args.get("state") == "promoted":
            return self._promote(task_vars)
        return self._run_with_progress(self._task.args, task_vars)

    def _run_with_progress(self, arguments: Result, task_vars: dict[str, t.Any]) -> Result:
        with progress(
            lambda: f"{self._task.name}: in progress on {self._task.delegate_to or task_vars['inventory_hostname']}"
        ):
            return t.cast(Result, self._execute_module(module_args=dict(arguments), task_vars=task_vars))

    def _promote(self, task_vars: dict[str, t.Any]) -> Result:
        """Waits in short attempts while the learner advances, and shows the refusal of each.

        The last attempt gets the remaining time, so that the module can detect a stall.
        """
        began, limit = time.monotonic(), float(self._task.args.get("wait_timeout") or 0)
        changed = False
        positions: list[int | None] = []
        while limit - (time.monotonic() - began) > 2 * INTERVAL_SECONDS and len(positions) == len(set(positions)):
            started, arguments = time.monotonic(), {**self._task.args, "wait_timeout": INTERVAL_SECONDS}
            result: Result = self._execute_module(module_args=arguments, task_vars=task_vars)
            changed = changed or result.get("changed", False)
            if not result.get("failed") or time.monotonic() - started < INTERVAL_SECONDS:
                return {**result, "changed": changed}
            position = result.get("refusal", {}).get("progress", {})
            report(_describe(position), time.monotonic() - began)
            positions.append(position.get("raft_index"))
        remaining = {"wait_timeout": max(limit - (time.monotonic() - began), 1)} if positions else {}
        result = self._run_with_progress({**self._task.args, **remaining}, task_vars)
        return {**result, "changed": changed or result.get("changed", False)}
