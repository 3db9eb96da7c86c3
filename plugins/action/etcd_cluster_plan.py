# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

import typing as t

from ..module_utils._core.output.report import refusal_result
from ..plugin_utils._action import Action, Result, show
from ..plugin_utils._play import strategy_problems


class ActionModule(Action):
    """The action of the planning modules. It refuses a play strategy with which each host would apply its own plan."""

    _supports_check_mode = True

    def execute(self, task_vars: dict[str, t.Any]) -> Result:
        for problem in strategy_problems(self._task):
            return {"failed": True, **refusal_result(problem)}
        result: Result = self._execute_module(task_vars=task_vars, wrap_async=self._task.async_val)
        # Ansible shows no diff for a refused plan.
        if result.get("failed"):
            show(result.get("text", ""))
        return result
