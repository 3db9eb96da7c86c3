# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The execution of functions and modules on the task's host, on another host, or on the controller.

`delegate_to` cannot do that safely. It evaluates the other host's connection variables with the `inventory_hostname` of
the task's host, and it applies group and extra variables to the controller.
"""

from __future__ import annotations

import contextlib
import hashlib
import json
import os
import re
import sys
import typing as t
from pathlib import Path

from ansible import constants
from ansible.errors import AnsibleError
from ansible.playbook.play_context import PlayContext
from ansible.plugins import loader as plugin_loader
from ansible.template import Templar
from ansible.utils.display import Display

from ..module_utils._core.output.report import refusal_result
from ..module_utils._core.refusals.refusal import TOO_LITTLE_ROOM, Refusal
from ..module_utils._core.role.run.requirements import check_host_python
from ..module_utils._functions.runner import Request, run_requests
from . import _bundle
from ._compat import Data, as_data, exception_text, has_default_value, host_connection, host_variables, new_connection
from ._secrecy import conceal_commands, redacted_failure
from ._staging import Staging

# Set for an action that another one runs. The caller handles its failure, and has selected the wording of advice.
CALLER_CONTEXT = "etcd_cluster__caller_context"
CONTROLLER_CONNECTION = "quorum.etcd.controller"
_CARRIER = "quorum.etcd.host_functions"
_NORMAL = "ansible.legacy.normal"
_PYTHON = "ansible_python_interpreter"
_PYTHON_FACTS = {"gather_subset": ["!all", "!min", "python"]}
_NO_ROOM = re.compile("No usable temporary directory|No space left on device")
_MEMORY_DIR = "/dev/shm"  # noqa: S108  # Ansible creates a private directory in it


class Target(t.NamedTuple):
    """A machine on which the action plugin `caller` runs functions and modules, with its connection and variables."""

    caller: t.Any
    connection: t.Any
    play_context: t.Any
    templar: t.Any
    variables: Data

    def call(self, requests: t.Sequence[Request]) -> list[Data]:
        """Runs functions in one new Python process until a required one fails, and returns their results.

        If that process itself fails, each call has its failure as the result.
        """
        logs = not constants.DEFAULT_NO_TARGET_SYSLOG and self.connection.ansible_name != CONTROLLER_CONNECTION
        args = {
            "sources": _cached_sources({request["name"].partition(".")[0] for request in requests}),
            "request": _bundle.encode({"requests": requests, "context": self.caller.context, "logs": logs}),
        }
        names = ", ".join(request["name"] for request in requests)
        Display().vvv(f"CALL {names}", host=self.variables["inventory_hostname"])
        conceal_commands(self.connection)
        result = self._run(_CARRIER, args, check_mode=False, environment={})
        if "output" not in result:
            return [self._explain_crash(names, result, exception_text(result) or _last_error_line(result))] * len(
                requests
            )
        return _parse_results(result["output"])

    def staging(self, **options: str) -> Staging:
        """Creates a temporary directory on the host, for the transfer of one file."""
        conceal_commands(self.connection)
        return Staging(self._action(_NORMAL, self._task()), self.variables, **options)

    def run(self, name: str, args: Data, check_mode: bool) -> Data:
        """Runs a module or its action plugin with the keywords of the caller's task, and returns the result.

        Retries in /dev/shm if the host has no room to unpack the module, and explains a crash of the module.
        """
        conceal_commands(self.connection)
        result = self._run(name, args, check_mode, {})
        if _could_not_unpack(result):
            result = self._run(name, args, check_mode, {"TMPDIR": _MEMORY_DIR})
        if _could_not_unpack(result):
            host = self.variables["inventory_hostname"]
            message = f"Ansible cannot run on {host}: /tmp and {_MEMORY_DIR} are full or read-only"
            return {"failed": True, **refusal_result(Refusal(TOO_LITTLE_ROOM, message, "Free 10 MB in either."))}
        error = exception_text(result) if result.get("failed") else ""
        return self._explain_crash(name, result, error) if error else redacted_failure(result)

    def _explain_crash(self, name: str, result: Data, error: str) -> Data:
        """Returns the failure of a process that has ended with `error`, or the refusal of an old Python."""
        unsupported = self._check_python()
        if unsupported:
            return {"failed": True, **refusal_result(unsupported)}
        hint = " Run this as root (become)." if "Permission denied" in error else ""
        message = f"{name} has failed on {self.variables['inventory_hostname']}: {error}.{hint}"
        return redacted_failure({**result, "failed": True, "msg": message})

    def _check_python(self) -> Refusal | None:
        """Refuses a host whose Python is too old. Returns None if the version is supported or unknown."""
        # Ansible's own module also runs on older versions of Python.
        result = self._run("ansible.legacy.setup", _PYTHON_FACTS, check_mode=True, environment={})
        python = result.get("ansible_facts", {}).get("ansible_python")
        if not python:
            return None
        version = "{major}.{minor}".format(**python["version"])
        return check_host_python(self.variables["inventory_hostname"], python["executable"], version)

    def _run(self, name: str, args: Data, check_mode: bool, environment: Data) -> Data:
        """Runs the module or its action plugin once, in a copy of the caller's task."""
        task = self._task()
        task.action = name
        task.args = as_data(args)
        task.check_mode = check_mode
        if environment:
            task.environment = [*(task.environment or ()), environment]
        # Pipelining halves the time of a task. Any setting of the user wins.
        with contextlib.suppress(KeyError, AnsibleError):
            if has_default_value(self.connection, "pipelining", self.variables):
                self.connection.set_option("pipelining", value=True)
        action = self._action(name if plugin_loader.action_loader.has_plugin(name) else _NORMAL, task)
        try:
            return t.cast(Data, action.run(task_vars={**self.variables, CALLER_CONTEXT: self.caller.context}))
        finally:
            action.cleanup()

    def _task(self) -> t.Any:
        task = self.caller._task.copy(exclude_tasks=True)
        if self.connection is not self.caller._connection:
            task.delegate_to = None
        return task

    def _action(self, name: str, task: t.Any) -> t.Any:
        return plugin_loader.action_loader.get(
            name,
            task=task,
            connection=self.connection,
            play_context=self.play_context,
            loader=self.caller._loader,
            templar=self.templar,
            shared_loader_obj=plugin_loader,
        )


def call_in_process(requests: t.Sequence[Request], context: str) -> list[Data]:
    """Runs functions on the controller like `Target.call`, in the task's own process."""
    return _parse_results(run_requests(json.loads(json.dumps(requests)), context, logs=False))


def _parse_results(output: str) -> list[Data]:
    """Returns the results in the runner's output, whose text is never a template. -vvv shows any traceback."""
    results = json.loads(output)
    for result in results:
        if "traceback" in result:
            Display().vvv(result.pop("traceback"))
    return [redacted_failure(as_data(result)) for result in results]


def _cached_sources(files: t.Collection[str]) -> str:
    """Returns the encoded source for these files of `_functions`. The tasks of a run share it, as they do modules."""
    key = hashlib.sha256(" ".join(sorted(files)).encode()).hexdigest()
    path = Path(constants.DEFAULT_LOCAL_TMP, f"quorum-etcd-sources-{key}")
    if path.exists():
        return path.read_text("ascii")
    text = _bundle.function_sources(files)
    # The cleanup after a full disk on the controller needs calls too.
    with contextlib.suppress(OSError):
        partial = path.with_suffix(f".{os.getpid()}")
        partial.write_text(text, "ascii")
        partial.replace(path)
    return text


def _last_error_line(result: Data) -> str:
    """Returns the last line that a failed module has printed as an error, or else Ansible's message."""
    return str(result.get("module_stderr") or "").strip().rpartition("\n")[2] or str(result.get("msg")).rstrip(".")


def _could_not_unpack(result: Data) -> bool:
    """Returns whether Ansible's wrapper lacked disk space to unpack the module, which then has not begun."""
    output = f"{result.get('module_stdout', '')}{result.get('module_stderr', '')}"
    return bool(_NO_ROOM.search(output)) and "_ansiballz_main" in output and "invoke_module" not in output


def host_target(caller: t.Any, host: str, is_ca_host: bool) -> Target:
    """Returns a target with the connection and the variables that a play on `host` would have.

    The CA host is used with `become`, and with the inventory's interpreter for it, which has `cryptography`.
    """
    task = caller._task.copy(exclude_tasks=True)
    task.delegate_to = None
    task.become = is_ca_host or task.become
    variables = host_variables(task, caller._templar, host)
    if is_ca_host:
        variables[_PYTHON] = variables["hostvars"][host].get(_PYTHON, "auto")
    templar = Templar(loader=caller._loader, variables=variables)
    return Target(caller, *host_connection(task, templar), templar, variables)


def controller_target(caller: t.Any) -> Target:
    """Returns a target for the controller, to which no variable of the user applies."""
    context = PlayContext()
    connection = new_connection(CONTROLLER_CONNECTION, context)
    variables = {"inventory_hostname": "localhost", _PYTHON: as_data(sys.executable)}
    return Target(caller, connection, context, caller._templar, variables)
