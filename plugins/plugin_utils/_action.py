# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# Note that this plugin util is **PRIVATE** to the collection. It can have breaking changes at any time.
# Do not use this from other collections or standalone plugins/modules!
"""The base of the action plugins, which renders advice for the task's context and shortens failures in playbooks."""

from __future__ import annotations

import contextlib
import gc
import typing as t

from ansible import constants
from ansible.errors import AnsibleActionFail, AnsibleError
from ansible.plugins.action import ActionBase
from ansible.utils.display import Display
from ansible_collections.quorum.etcd.plugins.module_utils._core.output.failure_text import brief_result, failure_text
from ansible_collections.quorum.etcd.plugins.module_utils._core.refusals import advice
from ansible_collections.quorum.etcd.plugins.module_utils._core.role.state import EXCLUDED_HOST, OPTIONS, is_foreign
from ansible_collections.quorum.etcd.plugins.plugin_utils._excluded import as_excluded_host

Result = t.Dict[str, t.Any]

ROLE = "quorum.etcd.etcd_cluster"
# Set by the playbooks, whose results no `rescue` of a user can read.
IN_PLAYBOOK = "etcd_cluster__play_hosts"
# Set by a step for an action whose failure it handles.
READS_FAILURE = "etcd_cluster__reads_failure"


class _Failure(AnsibleActionFail):  # type: ignore[misc]
    """Keeps the message of its result, which Ansible would replace with the whole text."""

    @property
    def result_contribution(self) -> Result:
        return t.cast(Result, self._result)


class Action(ActionBase):  # type: ignore[misc]
    """Subclasses implement `execute`."""

    def execute(self, task_vars: dict[str, t.Any]) -> Result:
        raise NotImplementedError

    def run(self, tmp: str | None = None, task_vars: dict[str, t.Any] | None = None) -> Result:
        variables = task_vars or {}
        context = self._advice_context(variables)
        if context != advice.MODULE:
            # The worker ends with its task. Collections would take a third of the time that it needs to pack a module.
            gc.disable()
            self._prefer_pipelining(variables)
            given = self._task.environment or []
            self._task.environment = [
                *(given if isinstance(given, list) else [given]),
                # An unbuffered Python would read a pipelined module one byte at a time.
                {advice.CONTEXT_VARIABLE: context, "PYTHONUNBUFFERED": ""},
            ]
        result: Result = advice.worded({**super().run(tmp, task_vars), **self._execute_for_host(variables)}, context)
        if result.get("failed") and "module_stderr" not in result and self._is_brief(variables):
            # Since 2.19, Ansible prints the text of a failure itself.
            if hasattr(AnsibleActionFail, "result_contribution"):
                raise _Failure(failure_text(result), result=brief_result(result))
            Display().error(failure_text(result), wrap_text=False)
            return brief_result(result)
        return result

    def _execute_for_host(self, variables: dict[str, t.Any]) -> Result:
        if variables.get(EXCLUDED_HOST) in (None, variables.get("inventory_hostname")):
            return self.execute(variables)
        return as_excluded_host(self.execute, variables, self._templar)

    def _prefer_pipelining(self, task_vars: dict[str, t.Any]) -> None:
        """It halves the time of the role's tasks. Any setting of the user wins."""
        variables = task_vars.get("ansible_delegated_vars", {}).get(self._task.delegate_to, task_vars)
        with contextlib.suppress(KeyError, AnsibleError):
            if self._connection.get_option_and_origin("pipelining", variables)[1] == "default":
                self._connection.set_option("pipelining", True)

    def _advice_context(self, task_vars: dict[str, t.Any]) -> str:
        """A task that runs once has the variables of the play's first host, which may be unreachable or new."""
        if task_vars.get("ansible_role_name") != ROLE:
            return advice.MODULE
        delegates = task_vars.get("ansible_delegated_vars", {}).values()
        options = [variables.get(OPTIONS, {}) for variables in (task_vars, *delegates)]
        return advice.FOREIGN if any(map(is_foreign, options)) else advice.PLAYBOOK

    def _is_brief(self, task_vars: dict[str, t.Any]) -> bool:
        """The default callback would print the whole result as one line. Other callbacks, and -v, get all of it."""
        is_default = constants.DEFAULT_STDOUT_CALLBACK in ("default", "ansible.builtin.default")
        is_read = task_vars.get(READS_FAILURE, self._task.ignore_errors or self._task.no_log)
        return is_default and IN_PLAYBOOK in task_vars and not is_read and not Display().verbosity
