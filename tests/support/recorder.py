# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Runs one step of the role through the action `role_step`, and records the modules that it calls.

It simulates no host: a module's result is a default from module_results.py, with the fields that the test gives.
Only etcd_host_info follows the state: it finds each host as the run has inspected it.
"""

from __future__ import annotations

import contextlib
import functools
import json
import tempfile
from collections import Counter
from dataclasses import dataclass
from pathlib import Path
from types import SimpleNamespace
from unittest import mock

from ansible.module_utils.common.arg_spec import ArgumentSpecValidator
from ansible_collections.quorum.etcd.plugins.action import role_step, role_summary
from ansible_collections.quorum.etcd.plugins.module_utils._core.options.converters import size
from ansible_collections.quorum.etcd.plugins.module_utils._core.refusals.advice import PLAYBOOK, render_advice
from ansible_collections.quorum.etcd.plugins.module_utils._core.role.run.state import PREFIX
from ansible_collections.quorum.etcd.plugins.module_utils._core.service.jobs import KINDS
from ansible_collections.quorum.etcd.plugins.plugin_utils import _leases, _plaintext, _step
from ansible_collections.quorum.etcd.plugins.plugin_utils._steps import change, lease, members

from tests.support import module_results
from tests.support.documentation import argument_spec, errors_of_result

CONTROLLER = "localhost"
RUN_ID = "this-run"
SUMMARY = "reports.summarize"
HELD = _leases.Held("etcd", "/run/lease", ttl=420, wait_timeout=120, previous_run="", renewed_at=0, has_unit=False)
_CA_ACCESS = {"directory": "0700", "group": None, "key": "0600"}
# What Ansible would render from the role's vars/main.
ROLE_VARIABLES = {
    **{f"{name}_text": name for name in ("settings", "unit", "needrestart")},
    "environment": {},
    "former_ca_dirs": [],
    "raw_clients": [],
    "inventory_dirs": ["/inventory"],
    "inventory_paths": {"variables": "/inventory"},
    "job_program": "program",
    "job_units": [{"name": name, "texts": ["unit", "timer"]} for name in KINDS],
}


@dataclass(frozen=True)
class ModuleCall:
    """A recorded call of a module. `module` is the name without its namespace."""

    module: str
    args: dict
    host: str
    check_mode: bool
    is_secret: bool
    environment: dict

    @property
    def text(self):
        """A command line, or the module with its state."""
        return " ".join(self.args.get("argv") or filter(None, (self.module, module_results.variant(self.args))))

    @property
    def label(self):
        return " ".join(self.text.split()[:2])

    def matches(self, words):
        """Returns whether the call's text begins with these whole words."""
        return f"{self.text} ".startswith(f"{words} ")


class Recorder:
    """A fake of the action plugin and its connections, which records the module calls of one run.

    `answers` has results by the first words of a call's text; the longest match applies. An answer is the fields that
    differ from the default, a complete failure, an exception, a function of the call, or a list for successive calls.
    `failing` is the index of a call that fails. Each call takes `seconds` on the steps' clock.
    """

    def __init__(self, variables, answers=None, leases=None, seconds=0, failing=None, **keywords):
        hostvars = {host: _complete_variables(host_variables) for host, host_variables in variables["hostvars"].items()}
        self.variables = {**_complete_variables(variables), "hostvars": hostvars}
        self.answers, self.leases, self.seconds, self.failing = answers or {}, leases or {}, seconds, failing
        self.calls, self.shown, self.result, self.now, self._uses = [], [], {}, 0, Counter()
        self._task = _fake_task(**keywords)
        self._templar = SimpleNamespace(template=lambda value: value, available_variables={})
        self._connection, self._loader = variables["inventory_hostname"], None
        self.controller = self.target(CONTROLLER)

    def run(self, name, **options):
        """Runs the step with this name, stores its `result`, and returns the recorder."""
        self._arguments = {"name": name, "options": options}
        action = role_summary if name == SUMMARY else role_step
        with self._environment():
            for host, held in self.leases.items():
                _leases.store(host, held)
            self.result = render_advice(action.ActionModule.execute(self, self.variables), PLAYBOOK)
            self.leases = {host: _leases.find(host) for host in _leases.hosts()}
        return self

    @property
    def labels(self):
        return [call.label for call in self.calls]

    @property
    def outcome(self):
        """The step's outcome: `ok`, `idle` if its condition is false, or else the failure's code or `failed`."""
        if self.result.get("failed"):
            return (self.result.get("refusal") or self.result.get("error") or {}).get("code", "failed")
        return "idle" if "skip_reason" in self.result else "ok"

    @property
    def warnings(self):
        return self.result.get("warnings", [])

    def all(self, words):
        """Returns the calls that begin with these words."""
        return [call for call in self.calls if call.matches(words)]

    def args(self, words):
        """Returns the arguments of the only call that begins with these words."""
        (call,) = self.all(words)
        return call.args

    def validate_argument_spec(self, argument_spec):
        return None, self._arguments

    def target(self, host, is_ca_host=False):
        def run(name, args, check_mode):
            return self._call(host, name, args, check_mode)

        return SimpleNamespace(connection=host, variables={"inventory_hostname": host}, run=run)

    def _call(self, host, name, args, check_mode):
        """Records a module call and returns its result. Validates both if the module belongs to this collection."""
        task, module, is_ours = self._task, name.rpartition(".")[2], name.startswith("quorum.etcd.")
        environment = {key: value for variables in task.environment for key, value in variables.items()}
        call = ModuleCall(
            module, _json_round_trip(args), host, bool(check_mode), task.no_log and not task.diff, environment
        )
        answer, is_failing = self._answer(call), len(self.calls) == self.failing
        self.calls.append(call)
        self.now += self.seconds
        result = _json_round_trip(_failure(call) if is_failing else self._result(call, answer))
        if "stdout" in result:
            result["stdout_lines"] = result["stdout"].splitlines()
        if is_ours:
            errors = [*_errors_of_arguments(module, json.dumps(args)), *errors_of_result(module, result)]
            assert not errors, f"{call.text}: {errors}"
        return result

    def _answer(self, call):
        """Returns the test's answer for a call, or {}. The last answer of a list repeats."""
        words = max(filter(call.matches, self.answers), key=len, default=None)
        answer = self.answers.get(words, {})
        if isinstance(answer, list):
            answer = answer[min(self._uses[words], len(answer) - 1)]
            self._uses[words] += 1
        return answer

    def _result(self, call, answer):
        """Returns the module's default result with the answer's fields merged in, unless the answer is a failure."""
        if isinstance(answer, Exception):
            raise answer
        fields = answer(call) if callable(answer) else answer
        if fields.get("failed"):
            return fields
        result = module_results.default_result(call.module, call.args)
        if call.module == "etcd_host_info":
            result = module_results.merged(result, module_results.inspection(self._observed(call.host)))
        return module_results.merged(result, {"failed": False, **fields})

    def _observed(self, host):
        return self.variables["hostvars"].get(host, {}).get(f"{PREFIX}observed", {})

    def _lookup(self, path):
        answer = self.answers.get("lookup", f"content of {path}")
        if isinstance(answer, Exception):
            raise answer
        return answer

    def _sleep(self, seconds):
        self.now += seconds

    @contextlib.contextmanager
    def _environment(self):
        """Replaces the clock, the lookups, the screen and the temporary directories."""
        clock = SimpleNamespace(monotonic=lambda: self.now, sleep=self._sleep)
        with contextlib.ExitStack() as stack:
            directory = Path(stack.enter_context(tempfile.TemporaryDirectory()))
            for owner, name, value in (
                (_leases, "_directory", lambda: directory),
                (_plaintext, "_own", lambda: directory / "plaintext"),
                (_leases, "uptime", clock.monotonic),
                (_leases, "replace_file", lambda path, text, *_more: Path(path).write_text(text)),
                (lease, "this_run", lambda _task: SimpleNamespace(run_id=RUN_ID)),
                (members, "time", clock),
                (members, "report", self.shown.append),
                (change, "time", clock),
                (_step.Step, "lookup", lambda _step, _name, term, **_options: self._lookup(term)),
                (_step.Step, "show", lambda _step, text: self.shown.append(text) or {"text": text}),
            ):
                stack.enter_context(mock.patch.object(owner, name, value))
            yield


def _complete_variables(variables):
    """Returns the variables plus those that steps need and that the unit tests' state builder leaves out."""
    completed = {**{PREFIX + name: value for name, value in ROLE_VARIABLES.items()}, **variables}
    for name, key, complete in (
        ("options", "desired", _with_parsed_size),
        ("observed", "host", lambda result: {"time": 0, **result, "host": module_results.inspection(result)["host"]}),
        ("ca", "exists", lambda result: {"elsewhere": {}, "access": _CA_ACCESS, **result}),
    ):
        if key in (completed.get(PREFIX + name) or ()):
            completed[PREFIX + name] = complete(completed[PREFIX + name])
    return completed


def _with_parsed_size(options):
    """Returns the options with `restore_max_size` in bytes. The state builder leaves the role's defaults unparsed."""
    return {**options, "restore_max_size": size(options["restore_max_size"])}


def _fake_task(check_mode=False, ignore_errors=False, strategy="linear"):
    play = SimpleNamespace(strategy=strategy)
    keywords = {"run_once": True, "no_log": False, "diff": True, "environment": [], "module_defaults": []}
    return SimpleNamespace(
        name="task", become=True, check_mode=check_mode, ignore_errors=ignore_errors, get_play=lambda: play, **keywords
    )


@functools.cache
def _validator(module):
    specification = argument_spec(module)
    relations = {name: rule for name, rule in specification.items() if name.startswith(("mutually_", "required_"))}
    return ArgumentSpecValidator(specification["argument_spec"], **relations)


@functools.cache
def _errors_of_arguments(module, args_json):
    return _validator(module).validate(json.loads(args_json)).error_messages


def _failure(call):
    return module_results.output(rc=2) if call.module == "command" else {"failed": True, "msg": "It has failed."}


def _json_round_trip(value):
    return json.loads(json.dumps(value))
