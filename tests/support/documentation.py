# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Compares a module's documented options, examples and return values with its code."""

from __future__ import annotations

import contextlib
import functools
import importlib
import json
import os
import subprocess
import sys
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass
from pathlib import Path
from typing import Any
from unittest import mock

import yaml
from ansible.module_utils import basic
from ansible.module_utils.common.arg_spec import ArgumentSpecValidator
from ansible.playbook.block import Block
from ansible.playbook.play import Play
from ansible.playbook.task import Task

from tests.support.fast_yaml import load_yaml
from tools.interface.extract import PRIVATE_PLUGINS

COLLECTION = "quorum.etcd"
ROOT = Path(__file__).resolve().parents[2]
KEYWORDS = {*Task.fattributes, *Block.fattributes, *Play.fattributes, "local_action", "register"}
SAMPLES: Mapping[str, Any] = {
    "bool": True,
    "dict": {},
    "float": 1.5,
    "int": 1,
    "list": ["templated"],
    "path": "/templated",
    "raw": "templated",
    "str": "templated",
}
JSON_TYPES: Mapping[str, tuple[type, ...]] = {
    "bool": (bool,),
    "dict": (dict,),
    "float": (float, int),
    "int": (int,),
    "list": (list,),
    "str": (str,),
}


@dataclass(frozen=True)
class Documented:
    """A module's three blocks of documentation, with its fragments merged in."""

    name: str
    documentation: Mapping[str, Any]
    examples: str
    returns: Mapping[str, Any]
    fragments: Sequence[str]

    @property
    def is_internal(self) -> bool:
        return self.documentation["short_description"].startswith("Internal: ")


class _SpecificationSeen(BaseException):
    """Aborts a module's main() once it has passed its arguments to AnsibleModule."""


def module_files() -> list[Path]:
    """The modules that belong to the public interface."""
    return sorted(path for path in (ROOT / "plugins" / "modules").glob("[!_]*.py") if path.stem not in PRIVATE_PLUGINS)


@functools.cache
def _all_documentation() -> Mapping[str, Any]:
    """The ansible-doc output for all modules. Uses a subprocess, because Ansible installs its own import hook."""
    names = [f"{COLLECTION}.{path.stem}" for path in module_files()]
    command = [str(Path(sys.executable).with_name("ansible-doc")), "--type", "module", "--json", *names]
    environment = {
        **os.environ,
        "ANSIBLE_COLLECTIONS_PATH": str(ROOT / ".cache" / "collections"),
        "ANSIBLE_HOME": str(ROOT / ".ansible"),
        # Some of the modules are deprecated.
        "ANSIBLE_DEPRECATION_WARNINGS": "false",
    }
    done = subprocess.run(command, env=environment, capture_output=True, text=True, check=False, timeout=60)
    if done.returncode or not names:
        raise RuntimeError(
            f"ansible-doc cannot read the modules ({', '.join(names) or 'there are none'}):\n{done.stderr}"
        )
    return json.loads(done.stdout)


@functools.cache
def read(name: str) -> Documented:
    """The documentation of one module, as ansible-doc sees it."""
    blocks = _all_documentation()[f"{COLLECTION}.{name}"]
    own = load_yaml(_imported(name).DOCUMENTATION)
    return Documented(
        name, blocks["doc"], blocks["examples"], blocks["return"] or {}, own["extends_documentation_fragment"]
    )


def _imported(name: str) -> Any:
    return importlib.import_module(f"ansible_collections.{COLLECTION}.plugins.modules.{name}")


def _construction(name: str) -> Any:
    """The call of AnsibleModule's constructor that a module makes. None for the stub of an action."""
    spy = mock.patch.object(basic.AnsibleModule, "__init__", autospec=True, side_effect=_SpecificationSeen)
    main = getattr(_imported(name), "main", lambda: None)
    with spy as constructor, contextlib.suppress(_SpecificationSeen):
        main()
    return constructor.call_args


def module_class(name: str) -> type | None:
    call = _construction(name)
    return type(call.args[0]) if call else None


def argument_spec(name: str) -> Mapping[str, Any]:
    """The keyword arguments (`argument_spec`, `required_one_of`, ...) that a module gives to AnsibleModule."""
    if not hasattr(_imported(name), "main"):
        action = importlib.import_module(f"ansible_collections.{COLLECTION}.plugins.action.{name}")
        return {"argument_spec": action.ARGUMENTS, "supports_check_mode": action.ActionModule._supports_check_mode}
    call = _construction(name)
    arguments = dict(call.kwargs)
    if len(call.args) > 1:
        arguments["argument_spec"] = call.args[1]
    return arguments


def tasks_in(document: Any) -> Iterator[Mapping[str, Any]]:
    """Every task in a list of tasks or plays, including those in blocks."""
    for entry in document or []:
        sections = [
            entry[section]
            for section in ("pre_tasks", "tasks", "post_tasks", "handlers", "block", "rescue", "always")
            if section in entry
        ]
        if not sections and "hosts" not in entry:
            yield entry
        for section in sections:
            yield from tasks_in(section)


def action_of(task: Mapping[str, Any]) -> str:
    """The module that a task runs: its only key that is not a keyword."""
    actions = [key for key in task if key not in KEYWORDS and not key.startswith("with_")]
    if len(actions) != 1:
        raise ValueError(
            f"this task has {len(actions)} actions ({', '.join(actions)}) where it must have one: {dict(task)}"
        )
    return actions[0]


def examples_of(documented: Documented) -> list[Mapping[str, Any]]:
    return list(tasks_in(yaml.load(documented.examples, Loader=yaml.SafeLoader)))


def defaults_in(document: Any) -> Iterator[tuple[str, Mapping[str, Any]]]:
    """The module_defaults of an example's plays and blocks."""
    for entry in document or []:
        yield from (entry.get("module_defaults") or {}).items()
        for section in ("tasks", "block"):
            yield from defaults_in(entry.get(section))


def _filled(value: Any, option: Mapping[str, Any]) -> Any:
    """Replace templates with sample values, so that the task can be validated."""
    if isinstance(value, str) and "{{" in value:
        choices = option.get("choices")
        return choices[0] if choices else SAMPLES[option.get("type", "str")]
    if isinstance(value, list):
        return [
            _filled(item, {"type": option.get("elements", "raw"), "choices": option.get("choices")}) for item in value
        ]
    return value


def errors_of_arguments(name: str, arguments: Mapping[str, Any] | None, partial: bool = False) -> list[str]:
    """Validate arguments against the module's specification. With `partial`, required options may be missing."""
    given = argument_spec(name)
    options = given["argument_spec"]
    if partial:
        options = {option: {**rule, "required": False} for option, rule in options.items()}
    relations = {} if partial else {key: given[key] for key in _RELATIONS if given.get(key)}
    filled = {key: _filled(value, options.get(key, {})) for key, value in (arguments or {}).items()}
    return list(ArgumentSpecValidator(options, **relations).validate(filled).error_messages)


_RELATIONS = ("mutually_exclusive", "required_together", "required_one_of", "required_if", "required_by")


def gaps_in_returns(returns: Mapping[str, Any], inside: str = "", needs_samples: bool = True) -> list[str]:
    """Returns the missing fields of RETURN. Only top-level keys need `returned` and a sample."""
    gaps = []
    for key, entry in returns.items():
        wanted = ["description", "type"] if inside else ["description", "type", "returned"]
        gaps += [f"{inside}{key}: no {field}" for field in wanted if not entry.get(field)]
        if needs_samples and "sample" not in entry:
            gaps.append(f"{key}: no sample")
        if "sample" in entry:
            gaps += contradictions(entry["sample"], {key: entry}, key, inside)
        gaps += gaps_in_returns(entry.get("contains") or {}, f"{inside}{key}.", needs_samples=False)
    return gaps


def contradictions(value: Any, returns: Mapping[str, Any], key: str, inside: str = "") -> list[str]:
    """Undocumented keys and type mismatches in a returned value."""
    where = f"{inside}{key}"
    if key not in returns:
        return [f"{where}: returned, not documented"]
    entry = returns[key]
    if value is None:
        return []
    if not isinstance(value, JSON_TYPES.get(entry["type"], (object,))) or (
        isinstance(value, bool) and entry["type"] in ("int", "float")
    ):
        return [f"{where}: documented as {entry['type']}, is {type(value).__name__}"]
    parts = value if isinstance(value, list) else [value]
    contains = entry.get("contains")
    if not contains:
        return []
    return [
        found
        for part in parts
        if isinstance(part, dict)
        for inner, item in part.items()
        if inner not in FOR_THE_ROLE
        for found in contradictions(item, contains, inner, f"{where}.")
    ]


# Ansible's common return values.
ADDED_BY_ANSIBLE = {
    "ansible_facts",
    "changed",
    "deprecations",
    "diff",
    "exception",
    "failed",
    "invocation",
    "msg",
    "warnings",
}
# docs/reference/refusals.md describes these for all modules.
FOR_THE_ROLE = ("_remedies", "_explains")
"""The private keys of refusals, errors and findings."""
ADDED_BY_A_FAILURE = ("done", "error", "refusal", "waits")


@functools.cache
def _returns(name: str) -> Mapping[str, Any]:
    """Unlike `read`, this is fast and includes the private modules."""
    return load_yaml(getattr(_imported(name), "RETURN", "")) or {}


def errors_of_result(name: str, result: Mapping[str, Any]) -> list[str]:
    """Differences between an actual module result and its RETURN block."""
    returns = _returns(name)
    common = {key: _returns("etcd_member")[key] for key in ADDED_BY_A_FAILURE if result.get("failed")}
    unknown = [
        found
        for key, value in result.items()
        if key in returns or key not in ADDED_BY_ANSIBLE
        for found in contradictions(value, {**common, **returns}, key)
    ]
    # A failure without a code is a rejected option, with which the module has not run.
    has_code = "refusal" in result or "error" in result
    promised = {"always", "success"} if not result.get("failed") else {"always"} if has_code else set()
    missing = [
        f"{key}: documented as returned {entry['returned']}, is missing"
        for key, entry in returns.items()
        if entry["returned"] in promised and key not in result
    ]
    return unknown + missing
