# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The base of the action plugins, which renders advice for the task's context and shortens failures in playbooks."""

from __future__ import annotations

import contextlib
import gc
import typing as t
from functools import cached_property

from ansible import constants
from ansible.plugins.action import ActionBase
from ansible.utils.display import Display

from ..module_utils._core.output.failure_text import brief_result, failure_text
from ..module_utils._core.output.report import refusal_result
from ..module_utils._core.refusals import advice
from ..module_utils._core.role.run.consents import with_earlier_consents
from ..module_utils._core.role.run.play import task_skipped
from ..module_utils._core.role.run.requirements import check_ansible_core
from ..module_utils._core.role.run.state import EXCLUDED_HOST, OPTIONS, MissingState, Run, is_foreign
from ._compat import ANSIBLE_VERSION, fail_with_text, overlooked_failures
from ._excluded import as_excluded_host
from ._progress import task_start
from ._secrecy import conceal_commands, hidden_if_sensitive, without_credentials
from ._target import CALLER_CONTEXT, Target, controller, other_host

Result = t.Dict[str, t.Any]

ROLE = "quorum.etcd.etcd_cluster"
# Set by the playbooks, whose results no `rescue` of a user can read.
IN_PLAYBOOK = "etcd_cluster__play_hosts"
# Allocations between garbage collections in a task's process, which ends with the task. With Python's default, the
# collector scans the syntax trees of a module many times while Ansible packs it.
_GC_THRESHOLD = 500_000


class Action(ActionBase):  # type: ignore[misc]
    """Subclasses implement `execute`."""

    def execute(self, task_vars: dict[str, t.Any]) -> Result:
        raise NotImplementedError

    def run(self, tmp: str | None = None, task_vars: dict[str, t.Any] | None = None) -> Result:
        unsupported = check_ansible_core(ANSIBLE_VERSION)
        if unsupported:
            return {"failed": True, **refusal_result(unsupported)}
        variables = task_vars or {}
        gc.set_threshold(_GC_THRESHOLD)
        task_start()
        conceal_commands(self._connection)
        self.context = variables.get(CALLER_CONTEXT) or self._advice_context(variables)
        if self.context != advice.MODULE and CALLER_CONTEXT not in variables:
            failed_hosts = overlooked_failures(self._task, variables["inventory_hostname"])
            if failed_hosts:
                return {"failed": True, "msg": f"Stopped because of the failure on {', '.join(failed_hosts)}."}
        if self.context != advice.MODULE:
            given = self._task.environment or []
            self._task.environment = [
                *(given if isinstance(given, list) else [given]),
                # An unbuffered Python would read a pipelined module one byte at a time.
                {advice.CONTEXT_VARIABLE: self.context, "PYTHONUNBUFFERED": ""},
            ]
        own = Target(self, self._connection, self._play_context, self._templar, variables)
        self._targets = {(variables.get("inventory_hostname"), False): own}
        with contextlib.ExitStack() as self._connections:
            result: Result = {**super().run(tmp, task_vars), **self._execute(variables)}
        is_in_role = self.context != advice.MODULE
        if result.get("failed") and is_in_role:
            result = with_earlier_consents(result, self.options(variables), self.context)
        result = advice.worded(result, self.context, keeps_remedies=is_in_role and CALLER_CONTEXT in variables)
        if result.get("failed") and "module_stderr" not in result and self._is_brief(variables):
            return fail_with_text(failure_text(result), brief_result(result))
        if CALLER_CONTEXT in variables:
            return result
        return without_credentials(result) if EXCLUDED_HOST in variables else hidden_if_sensitive(result)

    def options(self, task_vars: dict[str, t.Any]) -> t.Mapping[str, t.Any]:
        """The role's options, as far as they are known."""
        return task_vars.get(OPTIONS) or {}

    def target(self, host: str, is_ca_host: bool = False) -> Target:
        if (host, is_ca_host) not in self._targets:
            self._targets[host, is_ca_host] = other = other_host(self, host, is_ca_host)
            self._connections.callback(other.connection.close)
        return self._targets[host, is_ca_host]

    @cached_property
    def controller(self) -> Target:
        return controller(self)

    def _execute(self, variables: dict[str, t.Any]) -> Result:
        try:
            if EXCLUDED_HOST not in variables:
                return self.execute(variables)
            of_host = self.target(variables[EXCLUDED_HOST]).variables
            return as_excluded_host(self.execute, variables, of_host, self._templar)
        except MissingState as missing:
            return {"failed": True, **refusal_result(task_skipped(str(missing)))}

    def _advice_context(self, task_vars: dict[str, t.Any]) -> str:
        """A task that runs once has the variables of the play's first host, which may be unreachable or new."""
        if task_vars.get("ansible_role_name") != ROLE:
            return advice.MODULE
        run = Run(task_vars, self._templar.template)
        hosts = run.batch if self._task.run_once else [run.host]
        return advice.FOREIGN if any(is_foreign(run.of(host).maybe_options) for host in hosts) else advice.PLAYBOOK

    def _is_brief(self, task_vars: dict[str, t.Any]) -> bool:
        """The default callback would print the whole result as one line. Other callbacks, and -v, get all of it."""
        is_default = constants.DEFAULT_STDOUT_CALLBACK in ("default", "ansible.builtin.default")
        is_read = CALLER_CONTEXT in task_vars or self._task.ignore_errors or self._task.no_log
        return is_default and IN_PLAYBOOK in task_vars and not is_read and not Display().verbosity


def show(text: str) -> Result:
    """Text would corrupt the output of a JSON callback, which gets it in the result."""
    if text:
        Display().display(text.rstrip("\n"), stderr="json" in constants.DEFAULT_STDOUT_CALLBACK)
    return {"text": text}
