# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The API for the role's steps: read the run's state, run modules on the host, and end the task."""

from __future__ import annotations

import contextlib
import typing as t

from ansible.plugins.loader import lookup_loader

from ..module_utils._client.errors import EtcdError
from ..module_utils._core.output.report import refusal_result
from ..module_utils._core.refusals.advice import PROBE_VARIABLE
from ..module_utils._core.refusals.failure import Failure
from ..module_utils._core.refusals.refusal import Refusal, combine_refusals
from ..module_utils._core.role.run.group import connection, lost_vote_ids
from ..module_utils._core.role.run.state import Run
from ..module_utils._core.state.votes import LOST_VOTES_VARIABLE
from ..module_utils._functions.failures import failure_result as error_result
from ..module_utils._operations.backup.encrypted import Identity
from . import _plaintext
from ._action import Action, Result, show
from ._compat import as_data
from ._progress import progress
from ._scope import Scope


class Call(t.NamedTuple):
    """A module and its arguments. A name without dots is a module of this collection."""

    module: str
    args: t.Mapping[str, t.Any]
    # Forces check mode. Nothing turns it off.
    check_mode: bool = False
    # Whether a failure of the module ends the step.
    required: bool = True
    # Another host than that of the step. The module can only read there.
    host: str = ""


class End(Exception):
    """The exception that ends a step early, with the task's result."""

    def __init__(self, result: Result) -> None:
        super().__init__()
        self.result = result


class Step:
    """One task's execution of a step. Runs modules within its scope, and collects their changes, diffs and warnings."""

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
        self._facts: Result = {}
        self._notes: Result = {}

    def result(self, returned: t.Mapping[str, t.Any]) -> Result:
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
        raise End({"failed": True, **error_result(error)})

    def warn(self, message: str) -> None:
        self._collected["warnings"].append(message)

    show = staticmethod(show)

    def add_plan(self, text: str) -> None:
        """Marks the task as changed and shows `text` as its diff, for a change that no module has planned."""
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

    def etcd(self, module: str, **args: t.Any) -> Call:
        """Returns a call of a module, with the options that connect it to the cluster. Does not run the call."""
        return Call(module, {**connection(self.run, self.host), **args})

    def call(self, call: Call) -> Result:
        """Runs a module, and returns its result. The failure of a required call ends the step.

        The module runs in check mode if the step may not write, or the call requests check mode or another host.
        """
        only_reads = call.check_mode or bool(call.host) or not self.may_write
        return self._collect(self._execute(call, only_reads), call.required)

    def probe(self, call: Call) -> Result:
        """Runs a module in check mode, without adding its changes, diffs and warnings to the task's."""
        # Newer versions of Ansible collect a module's warnings before the action sees its result.
        with self.environment(**{PROBE_VARIABLE: "1"}):
            result = self._execute(call, check_mode=True)
        return self._collect({**result, "changed": False, "warnings": []}, call.required)

    def calls(self, *calls: Call) -> list[Result]:
        """Runs the calls in order, and returns their results. Fails with the first required call that fails."""
        return [self.call(call) for call in calls]

    def query(self, *argv: str, required: bool = True, **args: t.Any) -> Result:
        """Runs a command that changes nothing, also in check mode. Its output is untranslated."""
        with self.environment(LC_ALL="C"):
            result = self._execute(Call("ansible.legacy.command", {"argv": list(argv), **args}), check_mode=False)
        # Without an exit code, the command has not run.
        return self._collect({**result, "changed": False}, required or "rc" not in result)

    def command(self, *argv: str, changes: bool = True, **args: t.Any) -> Result:
        """Runs a command if the step may write. With `changes=False`, the caller reports any change."""
        self.changed |= changes
        if not self.may_write:
            return {"rc": 0, "stdout": "", "stderr": ""}
        return self.query(*argv, **args)

    def remove(self, *paths: str) -> list[str]:
        """Deletes files or directories on the step's host, and returns the paths that existed."""
        return list(self.call(Call("host_cleanup", {"paths": list(paths)}))["deleted"])

    def free_bytes(self, path: str) -> int:
        return int(self.query("df", "--block-size=1", "--output=avail", path)["stdout_lines"][-1])

    def lookup(self, name: str, term: str, **options: t.Any) -> str:
        """Runs the lookup plugin `name` for one term, and returns the result as text."""
        plugin = lookup_loader.get(name, loader=self._action._loader, templar=self._action._templar)
        variables = {**self.variables, "ansible_search_path": self.task.get_search_path()}
        return str(plugin.run([term], variables=variables, **options)[0])

    def identity(self) -> Identity:
        """Returns the age identity that decrypts backups."""
        return _plaintext.identity(self.run.options["backup_identity"], self._action)

    @contextlib.contextmanager
    def on(self, host: str) -> t.Iterator[None]:
        """Runs the calls within the block on another host."""
        before = self.host, dict(self._notes)
        self.host = host
        try:
            yield
        finally:
            self.host, self._notes = before

    @contextlib.contextmanager
    def environment(self, **variables: str) -> t.Iterator[None]:
        """Sets environment variables for the modules that run within the block."""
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
        """Keeps what the modules read and write out of diffs and verbose output."""
        before = self.task.no_log, self.task.diff
        self.task.no_log = True
        self.task.diff = False
        try:
            yield
        finally:
            self.task.no_log, self.task.diff = before

    def _arguments(self, call: Call) -> Result:
        """Returns the call's arguments that are not None, merged over the play's `module_defaults`."""
        name = _full_name(call.module).replace("ansible.legacy.", "ansible.builtin.")
        arguments: Result = {}
        # The user may have set a lock timeout for apt, for example.
        for defaults in self.task.module_defaults or ():
            if name in defaults:
                arguments.update(self._action._templar.template(defaults[name]).items())
        arguments.update({key: value for key, value in call.args.items() if value is not None})
        return arguments

    def _execute(self, call: Call, check_mode: bool) -> Result:
        """Runs the call on its host while showing progress, and returns the raw result."""
        if call.host:
            target = self._action.target(call.host)
        elif self.on_controller:
            target = self._action.controller
        else:
            target = self._action.target(self.host, self._place.is_ca_host)
        host = target.variables["inventory_hostname"]
        with progress(lambda: f"{self.task.name}: in progress on {host}"), self._sharing_lost_votes(call):
            result = target.run(_full_name(call.module), self._arguments(call), check_mode)
        # Ansible attributes the result and its facts to the task's host.
        if target.connection is self._action._connection:
            self._facts.update(result.get("ansible_facts", {}))
        elif not call.host:
            self._notes["ran_on"] = host
        return result

    def _sharing_lost_votes(self, call: Call) -> t.ContextManager[None]:
        """Returns a context that tells a module which members have lost their vote, if it queries the cluster.

        Such a module cannot read the members' databases itself.
        """
        member_ids = lost_vote_ids(self.run) if "endpoints" in call.args else []
        if not member_ids:
            return contextlib.nullcontext()
        return self.environment(**{LOST_VOTES_VARIABLE: " ".join(member_ids)})

    def _collect(self, result: Result, required: bool = True) -> Result:
        """Moves a result's warnings and diff to the step, and returns the rest. A `required` failure ends the step."""
        result.pop("invocation", None)
        self._collected["warnings"] += result.pop("warnings", ())
        diff = result.pop("diff", None)
        if result.get("changed"):
            self.changed = True
            if isinstance(diff, list):
                self._collected["diff"] += diff
            elif diff:
                self._collected["diff"].append(diff)
        # Ansible itself treats an exit code as a failure.
        if required and (result.get("failed") or result.get("rc")):
            raise End({**result, "failed": True})
        return result


def without_failure(result: Result) -> Result:
    """Returns the result without the fields that would fail the task, so that a later task can evaluate it."""
    return {name: value for name, value in result.items() if name not in ("failed", "exception")}


def _full_name(module: str) -> str:
    return module if "." in module else f"quorum.etcd.{module}"
