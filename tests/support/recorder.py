# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Runs one step of the role through the action `role_step`, and records the functions and modules it calls.

It simulates no host: a call's result is a default from module_results.py, with the fields that the test gives.
Only host_info follows the state: it finds each host as the run has inspected it.
"""

from __future__ import annotations

import contextlib
import functools
import inspect
import json
import shutil
import tempfile
from collections import Counter
from dataclasses import dataclass, field
from pathlib import Path
from types import SimpleNamespace
from unittest import mock

from ansible_collections.quorum.etcd.plugins.action import role_step
from ansible_collections.quorum.etcd.plugins.module_utils._core.deploy.run_lease import Holder
from ansible_collections.quorum.etcd.plugins.module_utils._core.options.converters import size
from ansible_collections.quorum.etcd.plugins.module_utils._core.refusals.advice import PLAYBOOK, render_advice
from ansible_collections.quorum.etcd.plugins.module_utils._core.role.run.state import PREFIX
from ansible_collections.quorum.etcd.plugins.module_utils._core.service.jobs import KINDS
from ansible_collections.quorum.etcd.plugins.module_utils._functions.runner import function_named
from ansible_collections.quorum.etcd.plugins.plugin_utils import _inventory_variables, _leases, _plaintext, _step
from ansible_collections.quorum.etcd.plugins.plugin_utils._steps import backup, change, lease, members

from tests.support import module_results

CONTROLLER = "localhost"
RUN_ID = "this-run"
THIS_RUN = Holder(RUN_ID, "controller", "user", "site.yml", "play", "2027-01-01T00:00:00Z", 1, "1", "boot", "pid:[1]")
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
    """A recorded call of a function, or of one of Ansible's modules.

    `module` is the function's file, or the module without its namespace. `args` omits what is empty by default, and
    the run's own `holder`. `upload` is the file that the step has just copied to the host. Calls with the same `start`
    share a process.
    """

    module: str
    function: str
    args: dict
    host: str
    check_mode: bool
    is_secret: bool
    environment: dict
    upload: str = field(default="", compare=False)
    start: int = field(default=0, compare=False)

    @property
    def variant(self):
        return module_results.variant(self.module, self.function, self.args)

    @property
    def text(self):
        """A command line, or the module with its variant."""
        return " ".join(self.args.get("argv") or filter(None, (self.module, self.variant)))

    @property
    def label(self):
        return " ".join(self.text.split()[:2])

    def matches(self, words):
        """Returns whether the call's text begins with these whole words."""
        return f"{self.text} ".startswith(f"{words} ")


class Recorder:
    """A fake of the action plugin and its connections, which records the calls of one run.

    `answers` has results by the first words of a call's text; the longest match applies. An answer is the fields that
    differ from the default, a complete failure, an exception, a function of the call, or a list for successive calls.
    In an answer, `staged_file` is the file that a fetch then gets.
    `failing` is the index of a call that fails. Each call takes `seconds` on the steps' clock.
    """

    def __init__(self, variables, answers=None, leases=None, seconds=0, failing=None, **keywords):
        hostvars = {host: _complete_variables(host_variables) for host, host_variables in variables["hostvars"].items()}
        self.variables = {**_complete_variables(variables), "hostvars": hostvars}
        self.answers, self.leases, self.seconds, self.failing = answers or {}, leases or {}, seconds, failing
        self.calls, self.shown, self.result, self.now, self._uses = [], [], {}, 0, Counter()
        self._task = _fake_task(**keywords)
        self._templar = SimpleNamespace(template=lambda value: value, available_variables={})
        self._connection, self._loader = _Connection(variables["inventory_hostname"]), None
        self.controller, self.context = self.target(CONTROLLER), PLAYBOOK
        self.starts, self.stagings = 0, []

    def run(self, name, **options):
        """Runs the step with this name, stores its `result`, and returns the recorder."""
        self._arguments = {"name": name, "options": options}
        with self._environment():
            for host, held in self.leases.items():
                _leases.store(host, held)
            self.result = render_advice(role_step.ActionModule.execute(self, self.variables), PLAYBOOK)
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
            return self._call(host, name.rpartition(".")[2], "", args, check_mode)

        def staging(**_options):
            self.stagings.append(FakeStaging(host))
            return self.stagings[-1]

        return SimpleNamespace(
            connection=_Connection(host),
            variables={"inventory_hostname": host},
            run=run,
            call=lambda requests: self._start(host, requests),
            staging=staging,
        )

    def _start(self, host, requests):
        """Answers the calls of one process, until a required one fails."""
        self.starts += 1
        results = []
        for request in requests:
            file, _dot, name = request["name"].partition(".")
            args = _checked_arguments(function_named(request["name"]), request["args"])
            results.append(self._call(host, file, name, args, request["check_mode"]))
            if request["required"] and results[-1].get("failed"):
                break
        return results

    def _call(self, host, module, function, args, check_mode):
        """Records a call and returns its result."""
        task = self._task
        environment = {key: value for variables in task.environment for key, value in variables.items()}
        staging = next((staging for staging in self.stagings if staging.is_open and staging.host == host), None)
        is_secret = task.no_log and not task.diff
        upload = staging.uploaded if staging else ""
        call = ModuleCall(
            module,
            function,
            _json_round_trip(args),
            host,
            bool(check_mode),
            is_secret,
            environment,
            upload,
            self.starts,
        )
        answer, is_failing = self._answer(call), len(self.calls) == self.failing
        self.calls.append(call)
        self.now += self.seconds
        result = _json_round_trip(_failure(call) if is_failing else self._result(call, answer))
        if staging:
            staging.path = module_results.KEPT.get(module, staging.path)
            staging.content = result.pop("staged_file", staging.content)
        return result

    def _save_variables(self, directory, groups, hosts, check_mode):
        args = {"directory": directory, "groups": groups, "hosts": hosts}
        return self._call(CONTROLLER, "inventory_variables", "", args, check_mode)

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
        result = module_results.default_result(call.module, call.variant)
        if call.function == "run":
            result = {**result, "changed": call.args.get("changes", True)}
        if call.module == "host_info":
            result = module_results.merged(result, module_results.inspection(self._observed(call.host)))
        return module_results.merged(result, {"failed": False, **fields})

    def _observed(self, host):
        return self.variables["hostvars"].get(host, {}).get(f"{PREFIX}observed", {})

    def _lookup(self, path):
        answer = self.answers.get("lookup", f"content of {path}")
        if isinstance(answer, Exception):
            raise answer
        return answer

    def _encrypt_like(self, path):
        return f"encrypted like {path}" if self.answers.get("vault_secret", True) else None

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
                (lease, "this_run", lambda _task: THIS_RUN),
                (members, "time", clock),
                (members, "report", self.shown.append),
                (change, "time", clock),
                (lease, "time", clock),
                (backup, "Backups", lambda directory, caller: _FakeBackups(self, directory, caller)),
                (_inventory_variables, "save_variables", self._save_variables),
                (_step, "call_in_process", lambda requests, _context: self._start(CONTROLLER, requests)),
                (_step.Step, "vaulted_text", lambda _step, path: self._lookup(path)),
                (_step.Step, "encrypt_like", lambda _step, _text, path: self._encrypt_like(path)),
                (_step.Step, "ca_bundle", lambda _step, path: self._lookup(path)),
                (_step.Step, "show", lambda _step, text: self.shown.append(text) or {"text": text}),
            ):
                stack.enter_context(mock.patch.object(owner, name, value))
            yield


@functools.cache
class _Connection:
    """The connection to a host. Each host has one object."""

    transport = "ssh"

    def __init__(self, host):
        self.host = host


class FakeStaging:
    """A temporary file on a host. After a call that leaves a result there, its path names that kind of result."""

    def __init__(self, host):
        self.host, self.path = host, module_results.STAGING
        self.uploaded = self.fetched = self.content = ""
        self.is_open, self.is_kept = True, False

    def __enter__(self):
        return self

    def __exit__(self, *_exception):
        self.is_open = False

    def keep(self):
        self.is_kept = True
        return self.path

    def upload(self, source, *_title, **_options):
        self.uploaded = source

    def fetch(self, path, _size):
        self.fetched = path
        if self.content:
            shutil.copyfile(self.content, path)


class _FakeBackups:
    """A backup directory that stores nothing. It adds its own settings to the arguments of the host's call."""

    def __init__(self, recorder, directory, caller):
        self._recorder, self._caller = recorder, caller
        self._settings = {"dest": directory, "identity": caller.identity.path}

    def take(self, stage, storage, rehearses):
        result = stage(module_results.STAGING)
        settings = {**storage._asdict(), "retention": storage.retention[:2], "rehearses": rehearses}
        self._recorder.calls[-1].args["controller"] = _json_round_trip({**self._settings, **settings})
        return result

    def rehearse(self, path, check_room, rehearse, **limits):
        result = check_room(module_results.STAGING, 1)
        if not (result.get("failed") or self._caller.check_mode):
            result = rehearse(module_results.STAGING)
        self._recorder.calls[-1].args["controller"] = {**self._settings, "src": path, **limits}
        return result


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


def _checked_arguments(function, args):
    """Fails unless the function accepts the arguments. Returns them without those that are empty by default."""
    signature = inspect.signature(function)
    signature.bind(**args)
    kept = {}
    for name, value in args.items():
        parameter = signature.parameters[name]
        assert value is not None or "None" in parameter.annotation, f"{function.__name__} gets None for {name}"
        is_own_holder = name == "holder" and value["run_id"] == RUN_ID
        if not (is_own_holder or (value in (None, "") and parameter.default == value)):
            kept[name] = value
    return kept


def _failure(call):
    return module_results.output(rc=2) if call.module == "commands" else {"failed": True, "msg": "It has failed."}


def _json_round_trip(value):
    return json.loads(json.dumps(value))
