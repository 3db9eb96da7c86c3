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

COLLECTION = "quorum.etcd"
ROOT = Path(__file__).resolve().parents[2]
# These internal modules have only a short description, and no ansible-test target.
PRIVATE_PLUGINS = frozenset({"host_functions", "role_step"})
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
    """The exception that aborts a module's main() once it has passed its arguments to AnsibleModule."""


def module_files() -> list[Path]:
    """Returns the files of the modules that have full documentation."""
    return sorted(path for path in (ROOT / "plugins" / "modules").glob("[!_]*.py") if path.stem not in PRIVATE_PLUGINS)


@functools.cache
def _all_documentation() -> Mapping[str, Any]:
    """Returns the ansible-doc output for all public modules."""
    names = [f"{COLLECTION}.{path.stem}" for path in module_files()]
    command = [str(Path(sys.executable).with_name("ansible-doc")), "--type", "module", "--json", *names]
    environment = {
        **os.environ,
        "ANSIBLE_COLLECTIONS_PATH": str(ROOT / ".cache" / "collections"),
        "ANSIBLE_HOME": str(ROOT / ".ansible"),
    }
    # A subprocess is needed because Ansible installs its own import hook.
    process = subprocess.run(command, env=environment, capture_output=True, text=True, check=False, timeout=60)
    if process.returncode or not names:
        raise RuntimeError(
            f"ansible-doc cannot read the modules ({', '.join(names) or 'there are none'}):\n{process.stderr}"
        )
    return json.loads(process.stdout)


@functools.cache
def read(name: str) -> Documented:
    """Returns the documentation of one module, as ansible-doc sees it."""
    blocks = _all_documentation()[f"{COLLECTION}.{name}"]
    unmerged = load_yaml(_import_module(name).DOCUMENTATION)
    return Documented(
        name, blocks["doc"], blocks["examples"], blocks["return"] or {}, unmerged["extends_documentation_fragment"]
    )


def _import_module(name: str) -> Any:
    return importlib.import_module(f"ansible_collections.{COLLECTION}.plugins.modules.{name}")


def _constructor_call(name: str) -> Any:
    """Returns a module's call of AnsibleModule's constructor, or None if the module is the stub of an action."""
    spy = mock.patch.object(basic.AnsibleModule, "__init__", autospec=True, side_effect=_SpecificationSeen)
    main = getattr(_import_module(name), "main", lambda: None)
    with spy as constructor, contextlib.suppress(_SpecificationSeen):
        main()
    return constructor.call_args


def module_class(name: str) -> type | None:
    call = _constructor_call(name)
    return type(call.args[0]) if call else None


def argument_spec(name: str) -> Mapping[str, Any]:
    """Returns the keyword arguments (`argument_spec`, `required_one_of`, ...) that a module gives to AnsibleModule."""
    if not hasattr(_import_module(name), "main"):
        action = importlib.import_module(f"ansible_collections.{COLLECTION}.plugins.action.{name}")
        return {"argument_spec": action.ARGUMENTS, "supports_check_mode": action.ActionModule._supports_check_mode}
    call = _constructor_call(name)
    arguments = dict(call.kwargs)
    if len(call.args) > 1:
        arguments["argument_spec"] = call.args[1]
    return arguments


def tasks_in(document: Any) -> Iterator[Mapping[str, Any]]:
    """Yields every task in a list of tasks or plays, including those in blocks."""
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
    """Returns the module that a task runs: its only key that is not a keyword."""
    actions = [key for key in task if key not in KEYWORDS and not key.startswith("with_")]
    if len(actions) != 1:
        raise ValueError(
            f"this task has {len(actions)} actions ({', '.join(actions)}) where it must have one: {dict(task)}"
        )
    return actions[0]


def examples_of(documented: Documented) -> list[Mapping[str, Any]]:
    return list(tasks_in(yaml.load(documented.examples, Loader=yaml.SafeLoader)))


def defaults_in(document: Any) -> Iterator[tuple[str, Mapping[str, Any]]]:
    """Yields each module or group in the module_defaults of an example's plays and blocks, with its defaults."""
    for entry in document or []:
        yield from (entry.get("module_defaults") or {}).items()
        for section in ("tasks", "block"):
            yield from defaults_in(entry.get(section))


def _fill_templates(value: Any, option: Mapping[str, Any]) -> Any:
    """Returns the value with samples in place of its templates, so that the task can be validated."""
    if isinstance(value, str) and "{{" in value:
        choices = option.get("choices")
        return choices[0] if choices else SAMPLES[option.get("type", "str")]
    if isinstance(value, list):
        return [
            _fill_templates(element, {"type": option.get("elements", "raw"), "choices": option.get("choices")})
            for element in value
        ]
    return value


def errors_of_arguments(name: str, arguments: Mapping[str, Any] | None, partial: bool = False) -> list[str]:
    """Returns the errors from validating a module's arguments. With `partial`, required options may be missing."""
    specification = argument_spec(name)
    options = specification["argument_spec"]
    if partial:
        options = {option: {**rule, "required": False} for option, rule in options.items()}
    relations = {} if partial else {key: specification[key] for key in _RELATIONS if specification.get(key)}
    filled = {key: _fill_templates(value, options.get(key, {})) for key, value in (arguments or {}).items()}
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
    """Returns the undocumented keys and type mismatches in the returned value of `key`. `inside` is its parent path."""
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
        mismatch
        for part in parts
        if isinstance(part, dict)
        for inner_key, inner_value in part.items()
        if inner_key not in FOR_THE_ROLE
        for mismatch in contradictions(inner_value, contains, inner_key, f"{where}.")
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
FOR_THE_ROLE = ("_remedies", "_explains")
"""The private keys of refusals, errors and findings."""
# docs/reference/refusals.md describes these for all modules.
ADDED_BY_A_FAILURE = ("done", "error", "refusal", "waits")


@functools.cache
def _return_block(name: str) -> Mapping[str, Any]:
    """Returns a module's parsed RETURN block. Unlike `read`, this is fast and includes the private modules."""
    return load_yaml(getattr(_import_module(name), "RETURN", "")) or {}


def errors_of_result(name: str, result: Mapping[str, Any]) -> list[str]:
    """Returns the differences between an actual module result and its RETURN block."""
    returns = _return_block(name)
    common = {key: _return_block("etcd_member")[key] for key in ADDED_BY_A_FAILURE if result.get("failed")}
    mismatches = [
        mismatch
        for key, value in result.items()
        if key in returns or key not in ADDED_BY_ANSIBLE
        for mismatch in contradictions(value, {**common, **returns}, key)
    ]
    # A failure without a code is a rejected option, with which the module has not run.
    has_code = "refusal" in result or "error" in result
    promised = {"always", "success"} if not result.get("failed") else {"always"} if has_code else set()
    missing = [
        f"{key}: documented as returned {entry['returned']}, is missing"
        for key, entry in returns.items()
        if entry["returned"] in promised and key not in result
    ]
    return mismatches + missing
