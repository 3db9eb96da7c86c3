# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The API for the role's steps: read the run's state, run functions on the host, and end the task."""

from __future__ import annotations

import contextlib
import itertools
import typing as t

from ansible.plugins.loader import lookup_loader

from ..module_utils._client.errors import EtcdError
from ..module_utils._core.output.report import refusal_result
from ..module_utils._core.records.connection import ConnectionOptions
from ..module_utils._core.refusals.failure import Failure
from ..module_utils._core.refusals.refusal import Refusal, combine_refusals
from ..module_utils._core.role.run.group import connection
from ..module_utils._core.role.run.state import Run
from ..module_utils._functions import commands, host_cleanup, probes
from ..module_utils._functions.failures import failure_result
from ..module_utils._operations.backup.encrypted import Identity
from . import _plaintext, _vault
from ._action import Action, show
from ._call import Call
from ._compat import Data, as_data
from ._pem_files import read_pem
from ._progress import progress
from ._scope import Scope
from ._staging import Staging
from ._target import Target, call_in_process

Result = t.Mapping[str, t.Any]
Returned = t.TypeVar("Returned", bound=Result)


class End(Exception):
    """The exception that ends a step early, with the task's result."""

    def __init__(self, result: Result) -> None:
        super().__init__()
        self.result = dict(result)


class Aborted(Exception):
    """The exception for the failure of a deferred call. Unlike End, no step may handle it."""

    def __init__(self, result: Result) -> None:
        super().__init__()
        self.result = dict(result)


class _Deferred(t.NamedTuple):
    host: str
    call: Call[Result]
    on_success: t.Callable[[], None]


class Step:
    """One task's execution of a step. Runs calls within its scope, and collects their changes, diffs and warnings."""

    def __init__(self, action: Action, variables: dict[str, t.Any], scope: Scope) -> None:
        self._action = action
        self.variables = variables
        self.task = action._task
        self._place = scope.place
        run = Run(variables, action._templar.template)
        self.run = run
        host = run.host if scope.place.condition else scope.place.host(run)
        self.host = host or run.host
        self.on_controller = host is None
        is_read_only = self.task.check_mode or (run.maybe_options and run.desired["read_only"])
        self.may_write = scope.writes and not is_read_only
        self.changed = False
        self._collected: dict[str, list[t.Any]] = {"because": [], "diff": [], "warnings": []}
        self._facts: Data = {}
        self._notes: Data = {}
        self._deferred: _Deferred | None = None

    def result(self, returned: Result) -> Data:
        """Returns the task's result: what the step has returned, with the changes, diffs and warnings of its calls."""
        # `returned` may be the result of an earlier task. Only Ansible itself may report a task as skipped.
        replaced = (*self._collected, "ansible_facts", "ran_on", "skipped", "skip_reason")
        result = {name: value for name, value in returned.items() if name not in replaced}
        result.update(self._notes)
        result.update({name: values for name, values in self._collected.items() if values})
        if len(self._collected["diff"]) == 1:
            result["diff"] = self._collected["diff"][0]
        if self._facts:
            result["ansible_facts"] = self._facts
        result["changed"] = self.changed
        return result

    def when(self, is_true: t.Any, condition: str, keep: t.Mapping[str, t.Any] | None = None) -> None:
        """Ends the step with the result `keep` unless `is_true`. Either way, -v shows the text `condition`."""
        if not is_true:
            self._notes = {"skip_reason": f"Not the case: {condition}"}
            raise End(dict(keep or {}))
        self._collected["because"].append(condition)

    def require(self, refusals: t.Iterable[Refusal]) -> None:
        """Fails the step if there are any refusals. Reports all of them, under the code of the first."""
        all_refusals = list(refusals)
        if all_refusals:
            self.refuse(combine_refusals(all_refusals))

    def refuse(self, refusal: Refusal) -> t.NoReturn:
        raise End({"failed": True, **refusal_result(refusal)})

    def verify(self, failure: Failure | None) -> None:
        """Ends the step with the error that a check has returned. Does nothing for None."""
        if failure:
            self.fail(failure)

    def discard_changes(self) -> None:
        """Forgets the changes and diffs collected so far, because the plan that they show is refused."""
        self.changed = False
        self._collected["diff"].clear()

    def fail(self, failure: Failure) -> t.NoReturn:
        error = EtcdError(failure.code, failure.message, next_step=failure.next_step)
        raise End({"failed": True, **failure_result(error)})

    def warn(self, *messages: str) -> None:
        self._collected["warnings"] += messages

    show = staticmethod(show)

    def add_plan(self, text: str) -> None:
        """Marks the task as changed and shows `text` as its diff, for a change that no call has planned."""
        self.changed = True
        self._collected["diff"].append({"prepared": text})

    @property
    def has_plan(self) -> bool:
        """Whether Ansible will show a plan as the diff of this task."""
        return any("prepared" in diff for diff in self._collected["diff"])

    def extend_plan(self, text: str) -> None:
        """Appends text to the plan that the task shows as its diff. Does nothing if the task has no such diff."""
        for diff in self._collected["diff"]:
            if "prepared" in diff:
                diff["prepared"] += text
                return

    @property
    def context(self) -> str:
        """For whom advice is worded."""
        return str(self._action.context)

    @property
    def connection(self) -> ConnectionOptions:
        """The argument with which a function on the step's host connects to the cluster."""
        return connection(self.run, self.host)

    @property
    def is_local(self) -> bool:
        """Whether the step's host is the controller, also if the inventory names it."""
        return self.on_controller or self._target().connection.transport == "local"

    def call(self, call: Call[Returned]) -> Returned:
        """Runs a function, and returns its result. The failure of a required call ends the step.

        The function runs in check mode if the step may not write, or the call requests check mode or another host.
        """
        return t.cast(Returned, self.calls(call)[0])

    def calls(self, *calls: Call[Result]) -> list[Data]:
        """Runs the calls in order, like `call`. Successive calls on one host share a start of Python."""
        results = []
        for _host, group in itertools.groupby(calls, lambda call: call.host):
            same_host = list(group)
            results += [self.collect(result, call.required) for call, result in zip(same_host, self.start(*same_host))]
        return results

    def probe(self, call: Call[Returned]) -> Returned:
        """Runs a function in check mode, without adding its changes, diffs and warnings to the task's."""
        (result,) = self.start(call.in_check_mode())
        return t.cast(Returned, self.collect({**result, "changed": False, "warnings": []}, call.required))

    def start(self, *calls: Call[Result]) -> list[Data]:
        """Runs calls on one host until a required one fails, and returns their results without collecting them.

        The controller runs them in this process.
        """
        host = calls[0].host
        if self.on_controller and not host:
            self._notes["ran_on"] = "localhost"
            return call_in_process([call.request(self.may_write) for call in calls], self.context)
        if host or not (self._deferred and self._deferred.host == self.host):
            self.send_deferred()
        return self._send(self._target(host), calls)

    def start_separately(self, call: Call[Result], describe: t.Callable[[], str]) -> Data:
        """Runs a call like `start`, but in a new process even on the controller. `describe` gives its progress."""
        with progress(describe):
            return self._target().call([call.request(self.may_write)])[0]

    def defer(self, call: Call[Result], on_success: t.Callable[[], None]) -> None:
        """Lets a call join the next start on the step's host. It precedes anything else that the step runs."""
        self.send_deferred()
        self._deferred = _Deferred(self.host, call, on_success)

    def send_deferred(self) -> None:
        """Runs any deferred call now. Raises Aborted if it fails."""
        if self._deferred:
            with self.on(self._deferred.host):
                self._send(self._target(), ())

    def collect(self, result: Result, required: bool = True) -> Data:
        """Moves a result's warnings and diff to the step, and returns the rest. A `required` failure ends the step."""
        self._collected["warnings"] += result.get("warnings", ())
        diff = result.get("diff")
        if result.get("changed"):
            self.changed = True
            if isinstance(diff, list):
                self._collected["diff"] += diff
            elif diff:
                self._collected["diff"].append(diff)
        rest = {name: value for name, value in result.items() if name not in ("invocation", "warnings", "diff")}
        if required and result.get("failed"):
            raise End(rest)
        return rest

    def module(self, name: str, args: Data, required: bool = True, check_mode: bool = False, host: str = "") -> Data:
        """Runs a module, such as ansible.builtin.apt, like `call`. The play's `module_defaults` apply to it."""
        self.send_deferred()
        arguments: Data = {}
        # The user may have set a lock timeout for apt, for example.
        for defaults in self.task.module_defaults or ():
            if name in defaults:
                arguments.update(self._action._templar.template(defaults[name]).items())
        arguments.update({key: value for key, value in args.items() if value is not None})
        target = self._target(host)
        only_reads = check_mode or bool(host) or not self.may_write
        with self._showing_progress(target):
            result = target.run(name.replace("ansible.builtin.", "ansible.legacy."), arguments, only_reads)
        # Ansible attributes the result and its facts to the task's host.
        if target.connection is self._action._connection:
            self._facts.update(result.get("ansible_facts", {}))
        # Ansible itself treats an exit code as a failure.
        return self.collect({**result, "failed": bool(result.get("failed") or result.get("rc"))}, required)

    def staging(self, host: str = "", **options: str) -> Staging:
        """Returns the context for the transfer of a file to or from the step's host, or another one."""
        self.send_deferred()
        return self._target(host).staging(**options)

    def query(self, *argv: str, required: bool = True) -> commands.Completed:
        """Runs a command that changes nothing, also in check mode."""
        return self._run_command(Call(commands.query, argv=list(argv)), required)

    def command(self, *argv: str, changes: bool = True, required: bool = True) -> commands.Completed:
        """Runs a command if the step may write. With `changes=False`, the caller reports any change."""
        if not self.may_write:
            self.changed |= changes
            return {"rc": 0, "stdout": "", "stderr": ""}
        return self._run_command(Call(commands.run, argv=list(argv), changes=changes), required)

    def remove(self, *paths: str) -> list[str]:
        """Deletes files or directories on the step's host, and returns the paths that existed."""
        return self.call(Call(host_cleanup.clean_up, paths=list(paths)))["deleted"]

    def free_bytes(self, path: str) -> int:
        return self.call(Call(probes.free_space, directory=path))["free"]

    def vaulted_text(self, path: str) -> str:
        """Returns the text of a file on the controller that is in Ansible Vault. It is decrypted in memory only."""
        plugin = lookup_loader.get("ansible.builtin.file", loader=self._action._loader, templar=self._action._templar)
        return str(plugin.run([path], variables=self._search_variables(), rstrip=False)[0])

    def encrypt_like(self, text: str, path: str) -> str | None:
        """Returns the text in Ansible Vault, like the controller's file at `path`. None without that file's secret."""
        return _vault.encrypt_like(text, path, self._action._loader)

    def ca_bundle(self, path: str) -> str:
        """Returns the normalized text of a CA bundle on the controller."""
        return read_pem(path, "bundle", self._action._loader, self._action._templar, self._search_variables())

    def identity(self) -> Identity:
        """Returns the age identity that decrypts backups."""
        return _plaintext.identity(self.run.options["backup_identity"], self._action)

    @contextlib.contextmanager
    def on(self, host: str) -> t.Iterator[None]:
        """Runs the calls within the block on another host."""
        before = self.host, self.on_controller, dict(self._notes)
        self.host = host
        self.on_controller = False
        try:
            yield
        finally:
            self.host, self.on_controller, self._notes = before

    @contextlib.contextmanager
    def environment(self, **variables: str) -> t.Iterator[None]:
        """Sets environment variables for what runs on a host within the block."""
        before = self.task.environment
        self.task.environment = [*(before or ()), as_data(variables)]
        try:
            yield
        finally:
            self.task.environment = before

    @contextlib.contextmanager
    def rendering(self, run: Run) -> t.Iterator[None]:
        """Lets the role's templates see the results from `Run.updated` within the block, not the registered ones."""
        templar = self._action._templar
        before = templar.available_variables
        templar.available_variables = {**before, **as_data(run.updates)}
        try:
            yield
        finally:
            templar.available_variables = before

    @contextlib.contextmanager
    def secret(self) -> t.Iterator[None]:
        """Keeps what Ansible's modules read and write out of diffs and verbose output."""
        before = self.task.no_log, self.task.diff
        self.task.no_log = True
        self.task.diff = False
        try:
            yield
        finally:
            self.task.no_log, self.task.diff = before

    def _search_variables(self) -> Data:
        return {**self.variables, "ansible_search_path": self.task.get_search_path()}

    def _run_command(self, call: Call[commands.Completed], required: bool) -> commands.Completed:
        result = self.call(call.optional(not required))
        if "rc" not in result:
            # Python has not started, so nothing is known about the command.
            raise End(result)
        return result

    def _target(self, host: str = "") -> Target:
        """Returns the target for another host, or else for the step's own, which is noted unless it is the task's."""
        if host:
            return self._action.target(host)
        if self.on_controller:
            target = self._action.controller
        else:
            target = self._action.target(self.host, self._place.is_ca_host)
        if target.connection is not self._action._connection:
            self._notes["ran_on"] = target.variables["inventory_hostname"]
        return target

    def _showing_progress(self, target: Target) -> t.ContextManager[None]:
        return progress(lambda: f"{self.task.name}: in progress on {target.variables['inventory_hostname']}")

    def _send(self, target: Target, calls: t.Sequence[Call[Result]]) -> list[Data]:
        """Runs any deferred call and then the calls in one start of Python. Returns the results of the latter."""
        deferred = self._deferred
        self._deferred = None
        if deferred:
            calls = [deferred.call, *calls]
        requests = [call.request(self.may_write) for call in calls]
        with self._showing_progress(target):
            results = target.call(requests)
        if deferred:
            if results[0].get("failed"):
                raise Aborted(results[0])
            deferred.on_success()
            del results[0]
        return results


def without_failure(result: Result) -> Data:
    """Returns the result without the fields that would fail the task, so that a later task can evaluate it."""
    return {name: value for name, value in result.items() if name not in ("failed", "exception")}
