# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Finds the calls in the source of the steps, so that a call or argument that no test reaches is known too."""

from __future__ import annotations

import ast
from collections.abc import Iterator, Mapping
from dataclasses import dataclass
from pathlib import Path

_BUILDERS = ("Call", "discover", "step.module", "step.command", "step.query", "step.remove", "step.free_bytes")
# These parameters of Call and of Step's methods are not sent to the function or module.
_OWN_PARAMETERS = {
    "step.module": {"name", "args", "check_mode", "required", "host"},
    "step.command": {"changes", "required"},
    "step.query": {"required"},
}


@dataclass(frozen=True, order=True)
class Site:
    """An expression that builds a call of a function or module. Its file and its end identify it in a stack frame."""

    file: str
    line: int
    end: tuple[int, int]
    function: str
    # The argument names that can be read from the function's source.
    written: tuple[str, ...]
    # The function takes `**args`, so each of its callers is a site of its own.
    forwards: bool


def find_sites(directory: Path) -> list[Site]:
    """Returns the expressions that build calls in the Python files of the directory."""
    functions = {}
    for path in sorted(directory.glob("*.py")):
        tree = ast.parse(path.read_text(encoding="utf-8"))
        for node in tree.body:
            if isinstance(node, ast.FunctionDef):
                functions[f"{path.stem}.{node.name}"] = (node, _imported_functions(tree))
    builders = {name: _OWN_PARAMETERS.get(name, set()) for name in _BUILDERS}
    while True:
        sites = [site for name, definition in functions.items() for site in _sites_in(name, *definition, builders)]
        forwarders = {site.function for site in sites if site.forwards} - set(builders)
        if not forwarders:
            return sorted(sites)
        for name in forwarders:
            parameters = functions[name][0].args
            builders[name] = {parameter.arg for parameter in (*parameters.args, *parameters.kwonlyargs)}


def _imported_functions(tree: ast.Module) -> dict[str, str]:
    """Returns the full names of the functions that a file imports from the other steps."""
    names = {}
    for node in tree.body:
        if isinstance(node, ast.ImportFrom) and node.level == 1 and node.module:
            for alias in node.names:
                names[alias.asname or alias.name] = f"{node.module}.{alias.name}"
    return names


def _sites_in(
    name: str, function: ast.FunctionDef, imported: Mapping[str, str], builders: Mapping[str, set[str]]
) -> Iterator[Site]:
    """Yields the expressions in a function that build a call or replace its arguments.

    `builders` maps each function that builds a call to its parameters that are not sent.
    """
    stem = name.partition(".")[0]
    for node in ast.walk(function):
        if not isinstance(node, ast.Call):
            continue
        callee = ast.unparse(node.func)
        builder = next((full for full in (imported.get(callee, callee), f"{stem}.{callee}") if full in builders), "")
        if not (builder or callee.endswith(".with_args")):
            continue
        written = {keyword.arg for keyword in node.keywords if keyword.arg} - builders.get(builder, set())
        dictionaries = [keyword.value for keyword in node.keywords if keyword.arg is None]
        if builder == "step.module":
            dictionaries += node.args[1:2]
        for dictionary in dictionaries:
            written.update(_literal_keys(dictionary, function))
        end = (node.end_lineno or 0, node.end_col_offset or 0)
        yield Site(f"{stem}.py", node.lineno, end, name, tuple(sorted(written)), function.args.kwarg is not None)


def _literal_keys(node: ast.expr, function: ast.FunctionDef) -> Iterator[str]:
    """Yields the literal keys of a dictionary, through `**`, both sides of a condition, and local variables."""
    if isinstance(node, ast.Dict):
        for key, value in zip(node.keys, node.values):
            if key is None:
                yield from _literal_keys(value, function)
            elif isinstance(key, ast.Constant):
                yield str(key.value)
    elif isinstance(node, ast.IfExp):
        yield from _literal_keys(node.body, function)
        yield from _literal_keys(node.orelse, function)
    elif isinstance(node, ast.Name):
        assigned = _last_assigned_value(node, function)
        if assigned is not None:
            yield from _literal_keys(assigned, function)


def _last_assigned_value(variable: ast.Name, function: ast.FunctionDef) -> ast.expr | None:
    """Returns the value of the nearest assignment to the variable above its use."""
    values = []
    for node in ast.walk(function):
        if isinstance(node, (ast.Assign, ast.AnnAssign)) and node.value is not None:
            target = node.targets[0] if isinstance(node, ast.Assign) else node.target
            if ast.unparse(target) == variable.id and (node.end_lineno or 0) < variable.lineno:
                values.append(node.value)
    return max(values, key=lambda value: value.lineno, default=None)
