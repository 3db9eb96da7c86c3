# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# Note that this plugin util is **PRIVATE** to the collection. It can have breaking changes at any time.
# Do not use this from other collections or standalone plugins/modules!
"""The API for the role's steps: read the run's state, run modules on the host, and end the task."""

from __future__ import annotations

import contextlib
import typing as t
from functools import cached_property

from ansible import constants
from ansible.plugins.loader import action_loader, lookup_loader
from ansible.utils.display import Display

from ..module_utils._core.output.report import refusal_result
from ..module_utils._core.refusals.refusal import Refusal
from ..module_utils._core.role.group import connection
from ..module_utils._core.role.state import Run
from ..module_utils._module.role_host import MODULES
from ._action import READS_FAILURE, Action, Result
from ._host_code import with_code
from ._progress import progress
from ._templating import as_data


class Call(t.NamedTuple):
    """A module and its arguments. A name without dots is a module of this collection."""

    module: str
    args: t.Mapping[str, t.Any]
    check_mode: bool | None = None
    required: bool = True


class End(Exception):
    """Ends the task with a result."""

    def __init__(self, result: Result) -> None:
        super().__init__()
        self.result = result


class Step:
    """Collects the changes, diffs and warnings of the modules that it runs."""

    def __init__(self, action: Action, variables: dict[str, t.Any]) -> None:
        self.action, self.variables, self.task = action, variables, action._task
        # The host on which modules run.
        self.host: str = str(self.task.delegate_to or variables["inventory_hostname"])
        self.changed = False
        self.time = 0.0
        self._collected: dict[str, list[t.Any]] = {"because": [], "diff": [], "warnings": []}
        self.facts: Result = {}
        self._skip: Result = {}

    @cached_property
    def run(self) -> Run:
        return Run(self.variables, self.action._templar.template)

    def result(self, returned: t.Mapping[str, t.Any]) -> Result:
        # It may be an earlier result, whose task was skipped.
        replaced = (*self._collected, "ansible_facts", "skipped", "skip_reason")
        own = {**{name: value for name, value in returned.items() if name not in replaced}, **self._skip}
        collected: Result = {name: found for name, found in self._collected.items() if found}
        if len(self._collected["diff"]) == 1:
            collected["diff"] = self._collected["diff"][0]
        return {**own, **collected, **({"ansible_facts": self.facts} if self.facts else {}), "changed": self.changed}

    def when(self, is_true: t.Any, condition: str, keep: t.Mapping[str, t.Any] | None = None) -> None:
        """Skips the task unless the condition holds. -v shows it either way. `keep` stays registered after a skip."""
        if not is_true:
            self._skip = {"skipped": True, "skip_reason": f"Not the case: {condition}"}
            raise End(dict(keep or {}))
        self._collected["because"].append(condition)

    def require(self, problems: t.Iterable[str | Refusal]) -> None:
        """Fails with the first refusal, or else with all messages."""
        found = list(problems)
        for refusal in (one for one in found if isinstance(one, Refusal)):
            raise End({"failed": True, **refusal_result(refusal)})
        if found:
            self.fail("\n".join(map(str, found)))

    def fail(self, message: str) -> t.NoReturn:
        raise End({"failed": True, "msg": message})

    def warn(self, message: str) -> None:
        self._collected["warnings"].append(message)

    def show(self, text: str) -> Result:
        """Text would corrupt the output of a JSON callback, which gets it in the result."""
        if text:
            Display().display(text.rstrip("\n"), stderr="json" in constants.DEFAULT_STDOUT_CALLBACK)
        return {"text": text}

    def etcd(self, module: str, **args: t.Any) -> Call:
        """A call of a module that connects to the cluster."""
        return Call(module, {**connection(self.run, self.host), **args})

    def call(self, call: Call) -> Result:
        return self.calls(call)[0]

    def calls(self, *calls: Call) -> list[Result]:
        """Fails with the first required call that fails. Calls that role_host supports share one process."""
        calls = tuple(one._replace(args=self._arguments(one)) for one in calls)
        with progress(lambda: f"{self.task.name}: in progress on {self.host}"):
            if calls and all(one.module in MODULES for one in calls):
                batch = self._execute(Call("role_host", with_code([one._asdict() for one in calls])))
                if "results" not in batch:
                    raise End(batch)
                self._collect({name: batch[name] for name in ("warnings", "ansible_facts") if name in batch})
                self.time, results = batch["time"], iter(batch["results"])
            else:
                results = map(self._execute, calls)
            return [self._collect(result, one.required) for one, result in zip(calls, results)]

    def delegate(self, call: Call) -> Result:
        """Runs another action plugin."""
        task, outer = self.task.copy(), self.action
        task.action, task.args = _full_name(call.module), as_data(self._arguments(call))
        task.check_mode = self.task.check_mode if call.check_mode is None else call.check_mode
        action = action_loader.get(
            task.action,
            task=task,
            connection=outer._connection,
            play_context=outer._play_context,
            loader=outer._loader,
            templar=outer._templar,
            shared_loader_obj=outer._shared_loader_obj,
        )
        try:
            return self._collect(action.run(task_vars={**self.variables, READS_FAILURE: True}), call.required)
        finally:
            action.cleanup()

    def command(self, *argv: str, changes: bool = False, required: bool = True, **args: t.Any) -> Result:
        """Runs also in check mode, with untranslated output."""
        call, changed = Call("ansible.legacy.command", {"argv": list(argv), **args}, False, required), self.changed
        try:
            with self.environment(LC_ALL="C"):
                return self.call(call)
        finally:
            self.changed = changed or changes

    def remove(self, *paths: str) -> list[str]:
        """Returns those that existed."""
        results = self.calls(*(Call("ansible.legacy.file", {"path": path, "state": "absent"}) for path in paths))
        return [path for path, result in zip(paths, results) if result["changed"]]

    def free_bytes(self, path: str) -> int:
        return int(self.command("df", "--block-size=1", "--output=avail", path)["stdout_lines"][-1])

    def lookup(self, name: str, term: str, **options: t.Any) -> str:
        plugin = lookup_loader.get(name, loader=self.action._loader, templar=self.action._templar)
        variables = {**self.variables, "ansible_search_path": self.task.get_search_path()}
        return str(plugin.run([term], variables=variables, **options)[0])

    @contextlib.contextmanager
    def environment(self, **variables: str) -> t.Iterator[None]:
        before = self.task.environment
        self.task.environment = [*before, as_data(variables)]
        try:
            yield
        finally:
            self.task.environment = before

    @contextlib.contextmanager
    def secret(self) -> t.Iterator[None]:
        """Keeps what the modules read and write out of diffs and verbose output."""
        before = self.task.no_log, self.task.diff
        self.task.no_log, self.task.diff = True, False
        try:
            yield
        finally:
            self.task.no_log, self.task.diff = before

    def _arguments(self, call: Call) -> Result:
        """The module_defaults of the user's play apply, such as a lock timeout for apt."""
        name = _full_name(call.module).replace("ansible.legacy.", "ansible.builtin.")
        defaults = (self.action._templar.template(one[name]) for one in self.task.module_defaults or () if name in one)
        given = {key: value for key, value in call.args.items() if value is not None}
        return {**{key: value for one in defaults for key, value in one.items()}, **given}

    def _execute(self, call: Call) -> Result:
        before = self.task.check_mode
        self.task.check_mode = before if call.check_mode is None else call.check_mode
        try:
            result: Result = self.action._execute_module(
                _full_name(call.module), dict(call.args), task_vars=self.variables
            )
        finally:
            self.task.check_mode = before
        return result

    def _collect(self, result: Result, required: bool = True) -> Result:
        result.pop("invocation", None)
        self.facts.update(result.pop("ansible_facts", {}))
        self._collected["warnings"] += result.pop("warnings", ())
        diff = result.pop("diff", None)
        if result.get("changed"):
            self.changed = True
            self._collected["diff"] += diff if isinstance(diff, list) else [diff] if diff else []
        # Ansible itself treats an exit code as a failure.
        if required and (result.get("failed") or result.get("rc")):
            raise End({**result, "failed": True})
        return result


def tolerated(result: Result) -> Result:
    """A result that a later task reads, without its failure."""
    return {name: value for name, value in result.items() if name not in ("failed", "exception")}


def _full_name(module: str) -> str:
    return module if "." in module else f"quorum.etcd.{module}"
