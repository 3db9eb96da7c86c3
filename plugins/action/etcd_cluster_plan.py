# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

import typing as t

from ansible.utils.display import Display
from ansible_collections.quorum.etcd.plugins.plugin_utils._action import Action, Result

# Strategies that run `run_once` on every host (ansible-core lib/ansible/plugins/strategy/free.py).
WITHOUT_RUN_ONCE = ("free", "host_pinned")


class ActionModule(Action):
    """Runs the module, unless the play would make each of its hosts carry out a plan of its own."""

    _supports_check_mode = True

    def execute(self, task_vars: dict[str, t.Any]) -> Result:
        strategy = str(self._task.get_play().strategy)
        if self._task.run_once and strategy.rpartition(".")[2] in WITHOUT_RUN_ONCE:
            return {"failed": True, "msg": _refusal(strategy)}
        planned: Result = self._execute_module(task_vars=task_vars, wrap_async=self._task.async_val)
        # Of a plan that is refused nothing is shown as a difference.
        if planned.get("failed") and planned.get("text"):
            Display().display(planned["text"])
        return planned


def _refusal(strategy: str) -> str:
    return (
        f"The play runs with strategy {strategy}, which ignores run_once, so every host would apply the plan for the "
        "whole group. Set strategy: linear for this play, or in ansible.cfg."
    )
