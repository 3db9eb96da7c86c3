# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reads the public interface of a checkout, which may be that of an earlier release."""

from __future__ import annotations

import ast
import json
import re
import subprocess
import sys
from collections.abc import Iterator, Mapping
from pathlib import Path
from typing import Any

import yaml

from .snapshot import Interface

Entries = Iterator[tuple[str, dict[str, Any]]]
CODE_TABLES = {"CODES": "refusal", "PUBLIC_CODES": "error"}
# These can change in any release. They have no snapshot entry, ansible-test target or per-module documentation test.
PRIVATE_PLUGINS = frozenset(
    {"ca_files", "expired_certificates", "host_cleanup", "role_step", "root_password_reset"}
    | {"member_backups", "member_data", "member_keys", "member_replay"}
)


def extract(root: Path) -> Interface:
    """Every public name with its properties. A name is that of its parent, a kind and an identifier."""
    return dict(entry for read in (plugins, codes, roles, playbooks, groups, targets, testbed) for entry in read(root))


def plugins(root: Path) -> Entries:
    for path in [*root.glob("plugins/*/[!_]*.py"), *root.glob("extensions/eda/plugins/*/[!_]*.py")]:
        # An action is public through the module of the same name.
        if path.parent.name in ("action", "module_utils") or path.stem in PRIVATE_PLUGINS:
            continue
        name = f"{path.parent.name.removesuffix('s')} {path.stem}"
        constants = _constants(path)
        documentation = _yaml(ast.literal_eval(constants["DOCUMENTATION"]))
        yield name, {}
        for fragment in documentation.get("extends_documentation_fragment", ()):
            if fragment.startswith("quorum.etcd."):
                file, _, section = fragment.removeprefix("quorum.etcd.").partition(".")
                sections = _constants(root / "plugins" / "doc_fragments" / f"{file}.py")
                shared = _yaml(ast.literal_eval(sections[section.upper() or "DOCUMENTATION"]))
                for key, option in shared.get("options", {}).items():
                    own = documentation.setdefault("options", {})
                    own[key] = option | own.get(key, {})
            else:
                yield f"{name} fragment {fragment}", {}
        yield from options(name, documentation.get("options", {}))
        if "RETURN" in constants:
            yield from _returns(name, _yaml(ast.literal_eval(constants["RETURN"])))


def options(parent: str, specification: Mapping[str, Any], kind: str = "option") -> Entries:
    """The options of a documentation block or an argument specification. An alias counts as an option."""
    for key, option in specification.items():
        for spelling in (key, *option.get("aliases", ())):
            name = f"{parent} {kind} {spelling}"
            properties = {"type": "str", **_pick(option, "type", "elements", "default")}
            if option.get("required") and spelling == key:
                properties["required"] = True
            if "choices" in option:
                properties["choices"] = sorted(option["choices"])
            yield name, properties
            yield from options(name, option.get("suboptions") or option.get("options") or {})


def _returns(parent: str, values: Mapping[str, Any]) -> Entries:
    for key, value in values.items():
        yield f"{parent} return {key}", _pick(value, "type", "elements")
        yield from _returns(f"{parent} return {key}", value.get("contains", {}))


def codes(root: Path) -> Entries:
    """The tables are found by name, wherever their files are in module_utils."""
    for path in root.glob("plugins/module_utils/**/*.py"):
        for table in re.findall(rf"^({'|'.join(CODE_TABLES)})\b", path.read_text(), re.MULTILINE):
            constants = _constants(path)
            value = constants[table]
            nodes = value.keys if isinstance(value, ast.Dict) else ast.walk(value)
            for node in nodes:
                code = constants.get(node.id) if isinstance(node, ast.Name) else node
                if isinstance(code, ast.Constant):
                    yield f"{CODE_TABLES[table]} {code.value!s}", {}


def roles(root: Path) -> Entries:
    for role in root.glob("roles/*/"):
        name = f"role {role.name}"
        defaults = _yaml((role / "defaults" / "main.yml").read_text())
        for entry_point, spec in _yaml((role / "meta" / "argument_specs.yml").read_text())["argument_specs"].items():
            if (role / "tasks" / f"{entry_point}.yml").is_file():
                yield f"{name} entry_point {entry_point}", {}
            for key, option in spec["options"].items():
                # Defaults take effect from defaults/main.yml and for the whole role; requirements per entry point.
                yield from options(name, {key: option | {"default": defaults.get(key), "required": False}}, "variable")
                if option.get("required"):
                    yield f"{name} entry_point {entry_point} variable {key}", {"required": True}


def playbooks(root: Path) -> Entries:
    for path in [*root.glob("playbooks/*.yml"), *root.glob("extensions/eda/rulebooks/*.yml")]:
        yield f"{path.parent.name.removesuffix('s')} {path.stem}", {}


def groups(root: Path) -> Entries:
    for group, modules in _yaml((root / "meta" / "runtime.yml").read_text())["action_groups"].items():
        for module in modules:
            yield f"action_group {group} module {module}", {}


def targets(root: Path) -> Entries:
    """The targets that `make help` lists."""
    for target in re.findall(r"^([\w-]+):.*## ", (root / "Makefile").read_text(), re.MULTILINE):
        yield f"make {target}", {}


def testbed(root: Path) -> Entries:
    command = [sys.executable, str(Path(__file__).with_name("inspect_testbed.py")), str(root)]
    yield from json.loads(subprocess.check_output(command)).items()


def _constants(path: Path) -> dict[str, ast.expr]:
    """The values that a file and its classes assign to names."""
    body = ast.parse(path.read_text()).body
    return {
        target.id: node.value
        for top in body
        for node in (top.body if isinstance(top, ast.ClassDef) else [top])
        if isinstance(node, (ast.Assign, ast.AnnAssign)) and node.value is not None
        for target in (node.targets if isinstance(node, ast.Assign) else [node.target])
        if isinstance(target, ast.Name)
    }


def _pick(mapping: Mapping[str, Any], *keys: str) -> dict[str, Any]:
    return {key: mapping[key] for key in keys if mapping.get(key) is not None}


def _yaml(text: str) -> Any:
    return yaml.load(text, Loader=getattr(yaml, "CSafeLoader", yaml.SafeLoader)) or {}  # noqa: S506
