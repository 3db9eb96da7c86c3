# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Takes an inventory through the role's defaults and parser to a step, and reads what a call or file receives."""

from __future__ import annotations

import functools
import json
from collections.abc import Callable
from dataclasses import dataclass, field, replace

from ansible_collections.quorum.etcd.plugins.module_utils._core.options.validation import typed_problems
from ansible_collections.quorum.etcd.plugins.module_utils._core.options.variables import PREFIX
from ansible_collections.quorum.etcd.plugins.plugin_utils._role_variables import RoleVariables

from tests.support.recorder import Recorder
from tests.unit.plugins.module_utils._core.role.runs import HOSTS, Run
from tests.unit.plugins.plugin_utils._steps.arguments.cluster import set_options
from tests.unit.plugins.plugin_utils._steps.variables.templating import Templar, role_variables

_HOST = {
    "inventory_hostname": "h1",
    "etcd_cluster_member_name": "n1",
    "etcd_cluster__inventory_dirs": ["/inventory"],
    "etcd_cluster__inventory_paths": {"files": "/inventory", "ca": "/inventory/ca", "variables": "/inventory"},
    "etcd_cluster__former_ca_dirs": [],
}


@dataclass(frozen=True, eq=False)
class Receiver:
    """A function, a module or a file in a step on h1.

    `read` takes its values from the recorder. `prepare` gives the run the state in which the step has work, and
    `inventory` has the other variables that it needs for that.
    """

    entry_point: str
    step: str
    read: Callable
    prepare: Callable | None = None
    inventory: dict = field(default_factory=dict)
    answers: dict = field(default_factory=dict)

    def gets(self, path, value):
        """Returns the expectation that the value arrives at the path, whose keys and indexes are joined by dots."""
        return self, path, value

    def given(self, **inventory):
        """Returns this receiver with further variables."""
        return replace(self, inventory={**self.inventory, **inventory})

    def receive(self, path, variables):
        """Returns what arrives at the path if the inventory also has these variables, or None."""
        inventory = json.dumps({**self.inventory, **variables})
        found = self.read(_run_step(self.entry_point, self.step, self.prepare, inventory, json.dumps(self.answers)))
        for key in path.split("."):
            if not found:
                return None
            found = found[int(key)] if isinstance(found, list) else found.get(key)
        return found


@functools.cache
def _parse(inventory_json):
    """Returns the task's variables and the parsed options. The inventory must be valid."""
    inventory = json.loads(inventory_json)
    variables = {**role_variables(), **_HOST, **{PREFIX + name: value for name, value in inventory.items()}}
    parsed = RoleVariables(variables, Templar(variables), None).parse("10.0.0.1")
    given = {name: value for name, value in parsed.values.items() if name.removeprefix(PREFIX) in inventory}
    problems = typed_problems(given, parsed.errors)
    assert not problems, problems
    options = {name.removeprefix(PREFIX): value for name, value in parsed.values.items()}
    return variables, {**options, "explicit": list(inventory)}


@functools.cache
def _run_step(entry_point, name, prepare, inventory_json, answers_json):
    variables, options = _parse(inventory_json)
    run = Run(entry_point)
    run.variables["groups"][options["group"]] = list(HOSTS)
    set_options(run, "h1", options)
    for host in HOSTS:
        run.observed(host)["history"]["record"]["name"] = options["name"]
        run.observed(host)["history"]["unit_name"] = options["name"]
    if prepare:
        prepare(run)
    recorder = Recorder({**run.context()._variables, **variables}, json.loads(answers_json), ignore_errors=True)
    recorder._templar = Templar(recorder.variables)
    return recorder.run(name)


def module(words, index=0):
    """Reads the arguments of a call. `ran_on` is its host, and `upload` the file that was copied there for it."""

    def read(step):
        calls = step.all(words)
        return {**calls[index].args, "ran_on": calls[index].host, "upload": calls[index].upload} if calls else {}

    return read


def file(suffix):
    """Reads the `NAME=value` lines or the JSON of a file that the step writes, and its `path` and `content`."""

    def read(step):
        for call in step.calls:
            for entry in call.args.get("files", ()):
                if entry["path"].endswith(suffix):
                    text = entry.get("content") or call.args["secrets"][entry["path"]]
                    return {**entry, "content": text, **_values_in(text, suffix)}
        return {}

    return read


def _values_in(text, suffix):
    lines = [line for line in text.splitlines() if not line.startswith("#")]
    if suffix.endswith(".conf"):
        return json.loads("\n".join(lines))
    assignments = (line.partition("=") for line in lines)
    return {name: value.strip('"') for name, _sign, value in assignments}


def duration(step):
    """Reads how long the step has waited."""
    return {"seconds": step.now}


def result(step):
    """Reads the result of a step that decides which tasks run."""
    return step.result
