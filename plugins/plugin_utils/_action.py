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
from ._target import CALLER_CONTEXT, Target, controller_target, host_target

Result = t.Dict[str, t.Any]

ROLE = "quorum.etcd.etcd_cluster"
# Set by the playbooks, whose results no `rescue` of a user can read.
IN_PLAYBOOK = "etcd_cluster__play_hosts"
# Allocations between garbage collections in a task's process, which ends with the task. With Python's default, the
# collector scans the syntax trees of a module many times while Ansible packs it.
_GC_THRESHOLD = 500_000


class Action(ActionBase):  # type: ignore[misc]
    """An action plugin that can run modules on other hosts and hides secrets. Subclasses implement `execute`."""

    def execute(self, task_vars: dict[str, t.Any]) -> Result:
        """Does the work of the action, and returns the task's result."""
        raise NotImplementedError

    def run(self, tmp: str | None = None, task_vars: dict[str, t.Any] | None = None) -> Result:
        """Prepares the task and its connection, calls `execute`, and returns the result as the user should see it."""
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
            self._buffer_input()
        own_target = Target(self, self._connection, self._play_context, self._templar, variables)
        self._targets = {(variables.get("inventory_hostname"), False): own_target}
        with contextlib.ExitStack() as self._connections:
            result: Result = {**super().run(tmp, task_vars), **self._execute(variables)}
        return self._present_result(result, variables)

    def _buffer_input(self) -> None:
        """Turns off PYTHONUNBUFFERED on the hosts, with which Python would read a pipelined module byte by byte."""
        environment = self._task.environment or []
        if not isinstance(environment, list):
            environment = [environment]
        self._task.environment = [*environment, {"PYTHONUNBUFFERED": ""}]

    def _present_result(self, result: Result, variables: dict[str, t.Any]) -> Result:
        """Returns the result with its advice worded for the context, a failure shortened, and secrets hidden."""
        is_in_role = self.context != advice.MODULE
        is_called_by_action = CALLER_CONTEXT in variables
        if result.get("failed") and is_in_role:
            result = with_earlier_consents(result, self.options(variables), self.context)
        result = advice.render_advice(result, self.context, keeps_remedies=is_in_role and is_called_by_action)
        if result.get("failed") and "module_stderr" not in result and self._shortens_failure(variables):
            return fail_with_text(failure_text(result), brief_result(result))
        if is_called_by_action:
            return result
        if EXCLUDED_HOST in variables:
            return without_credentials(result)
        return hidden_if_sensitive(result)

    def options(self, task_vars: dict[str, t.Any]) -> t.Mapping[str, t.Any]:
        """Returns the role's registered options, or {} if they are not known yet."""
        return task_vars.get(OPTIONS) or {}

    def target(self, host: str, is_ca_host: bool = False) -> Target:
        """Returns the target that runs modules on `host`. Its connection is reused until the task ends."""
        if (host, is_ca_host) not in self._targets:
            target = host_target(self, host, is_ca_host)
            self._targets[host, is_ca_host] = target
            self._connections.callback(target.connection.close)
        return self._targets[host, is_ca_host]

    @cached_property
    def controller(self) -> Target:
        return controller_target(self)

    def _execute(self, variables: dict[str, t.Any]) -> Result:
        """Calls `execute`, with the variables of a host outside --limit if the task stands in for such a host.

        Returns a refusal if the action needs the result of an earlier task that was skipped.
        """
        try:
            if EXCLUDED_HOST not in variables:
                return self.execute(variables)
            host_variables = self.target(variables[EXCLUDED_HOST]).variables
            return as_excluded_host(self.execute, variables, host_variables, self._templar)
        except MissingState as missing:
            return {"failed": True, **refusal_result(task_skipped(str(missing)))}

    def _advice_context(self, task_vars: dict[str, t.Any]) -> str:
        """Returns how to word advice: MODULE outside the role, FOREIGN for another tool's cluster, or else PLAYBOOK."""
        if task_vars.get("ansible_role_name") != ROLE:
            return advice.MODULE
        run = Run(task_vars, self._templar.template)
        # A task that runs once has the variables of the play's first host, which may be unreachable or new.
        hosts = run.batch if self._task.run_once else [run.host]
        if any(is_foreign(run.of(host).maybe_options) for host in hosts):
            return advice.FOREIGN
        return advice.PLAYBOOK

    def _shortens_failure(self, task_vars: dict[str, t.Any]) -> bool:
        """Returns whether to print a failure as a short text, instead of the whole result."""
        # The default callback would print the whole result as one line. Other callbacks, and -v, get all of it.
        has_default_callback = constants.DEFAULT_STDOUT_CALLBACK in ("default", "ansible.builtin.default")
        keeps_result = CALLER_CONTEXT in task_vars or self._task.ignore_errors or self._task.no_log
        return has_default_callback and IN_PLAYBOOK in task_vars and not keeps_result and not Display().verbosity


def show_warnings(warnings: t.Iterable[str]) -> None:
    for warning in warnings:
        Display().warning(warning)


def show(text: str) -> Result:
    """Prints a text for the user, and returns it as the field `text` of a result."""
    if text:
        # Text on standard output would corrupt the output of a JSON callback, which gets it in the result.
        Display().display(text.rstrip("\n"), stderr="json" in constants.DEFAULT_STDOUT_CALLBACK)
    return {"text": text}
