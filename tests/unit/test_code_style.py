# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Style rules that ruff does not have."""

from __future__ import annotations

import ast
from pathlib import Path

import pytest

ROOT = Path(__file__).resolve().parents[2]


def is_conditional(node: ast.AST) -> bool:
    """Returns whether an expression contains `a if condition else b`, other than to compute an item or a sort key."""
    if isinstance(node, ast.IfExp):
        return True
    if isinstance(node, (ast.Lambda, ast.GeneratorExp, ast.ListComp, ast.SetComp, ast.DictComp)):
        return False
    return any(is_conditional(child) for child in ast.iter_child_nodes(node))


def hidden_conditions(source: str) -> list[int]:
    """Returns the lines on which a `for` statement or a `yield from` iterates over a conditional expression."""
    lines = []
    for node in ast.walk(ast.parse(source)):
        if isinstance(node, (ast.For, ast.AsyncFor)) and is_conditional(node.iter):
            lines.append(node.lineno)
        if isinstance(node, ast.YieldFrom) and is_conditional(node.value):
            lines.append(node.lineno)
    return lines


@pytest.mark.parametrize(
    "source",
    [
        "for path in () if check_mode else paths: remove(path)",
        "for path in sorted(paths if due else ()): remove(path)",
        "for path, mode in (modes if due else {}).items(): chmod(path, mode)",
        "yield from problems() if due else ()",
    ],
)
def test_hidden_condition_is_found(source: str) -> None:
    assert hidden_conditions(source) == [1]


@pytest.mark.parametrize(
    "source",
    [
        "for path in paths: print(path if verbose else path.name)",
        "for path in sorted(paths, key=lambda path: 0 if path.is_dir() else 1): print(path)",
        "yield from (path if verbose else path.name for path in paths)",
    ],
)
def test_condition_on_a_single_item_is_allowed(source: str) -> None:
    assert hidden_conditions(source) == []


@pytest.mark.slow
@pytest.mark.parametrize("tree", ["plugins", "tools", "tests/testbed"])
def test_no_condition_is_hidden_in_a_loop_header_or_yield_from(tree: str) -> None:
    found = [
        f"{path.relative_to(ROOT)}:{line}"
        for path in sorted((ROOT / tree).rglob("*.py"))
        for line in hidden_conditions(path.read_text())
    ]
    assert not found, "Use an if statement or an early return, which branch coverage also measures."
