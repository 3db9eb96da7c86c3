# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

import contextlib
import typing as t

from ansible.errors import AnsibleError
from ansible.plugins.action import ActionBase

from ..plugin_utils._compat import as_data

ARGUMENTS = {
    "variables": {"type": "list", "elements": "str", "required": True},
    "problems": {"type": "str", "required": True},
}


class ActionModule(ActionBase):  # type: ignore[misc]
    """The action that evaluates variables once. Ansible would evaluate them again at every reference."""

    TRANSFERS_FILES = False
    _requires_connection = False

    def run(self, tmp: str | None = None, task_vars: dict[str, t.Any] | None = None) -> dict[str, t.Any]:
        """Returns the values of `variables`, or fails with any messages in the variable that `problems` names."""
        result = super().run(tmp, task_vars)
        _valid, arguments = self.validate_argument_spec(argument_spec=ARGUMENTS)
        variables = {**(task_vars or {}), "ansible_search_path": self._task.get_search_path()}
        values: dict[str, t.Any] = {}
        for name in arguments["variables"]:
            # A task that needs the variable evaluates it again, and fails with the same message.
            with contextlib.suppress(AnsibleError):
                values[name] = as_data(self._evaluate_variable(name, variables))
                variables[name] = values[name]
        problems = self._evaluate_variable(arguments["problems"], variables)
        if problems:
            return {**result, "failed": True, "msg": "\n".join(problems)}
        return {**result, "changed": False, "evaluated": values, "_ansible_verbose_override": True}

    def _evaluate_variable(self, name: str, variables: dict[str, t.Any]) -> t.Any:
        if name not in variables:
            raise AnsibleError(f"There is no variable {name}.")
        return self._templar.copy_with_new_env(available_variables=variables).template(variables[name])
