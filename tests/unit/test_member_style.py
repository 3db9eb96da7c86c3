# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Style rules that ruff lacks, for the code and tests of etcd_member, and for the WAL archive."""

from __future__ import annotations

import ast
from pathlib import Path

import pytest

ROOT = Path(__file__).resolve().parents[2]
PATTERNS = (
    "plugins/modules/etcd_member.py",
    "plugins/module_utils/_module/etcd_member.py",
    "plugins/module_utils/*/member/**/*.py",
    "plugins/module_utils/*/archive/*.py",
    "plugins/module_utils/_module/scheduled_archive.py",
    "tests/unit/plugins/module_utils/*/member/**/*.py",
    "tests/integration/modules/test_member_*.py",
)
VAGUE_NAMES = {"one", "other"}


def style_problem(node: ast.AST) -> str:
    """Returns the rule that the node breaks, or an empty string."""
    if isinstance(node, ast.Assign):
        is_parallel = isinstance(node.targets[0], ast.Tuple) and isinstance(node.value, ast.Tuple)
        if is_parallel or len(node.targets) > 1:
            return "write one assignment per line"
    if isinstance(node, ast.Name) and node.id in VAGUE_NAMES:
        return f"name `{node.id}` for what it holds"
    if isinstance(node, (ast.For, ast.comprehension)) and isinstance(node.iter, ast.IfExp):
        return "move the condition out of the loop header"
    if isinstance(node, (ast.Starred, ast.YieldFrom, ast.IfExp)):
        operands = ast.iter_child_nodes(node)
        if any(isinstance(operand, ast.IfExp) for operand in operands):
            return "write the condition as an if statement"
    return ""


def style_problems(source: str) -> list[str]:
    """Returns each broken rule, with the code that breaks it."""
    problems = []
    for node in ast.walk(ast.parse(source)):
        problem = style_problem(node)
        if problem:
            problems.append(f"{problem}: {ast.unparse(node)}")
    return problems


@pytest.mark.parametrize("pattern", PATTERNS)
def test_files_follow_the_style_rules(pattern):
    paths = sorted(ROOT.glob(pattern))
    assert paths
    for path in paths:
        assert style_problems(path.read_text()) == [], path


@pytest.mark.parametrize(
    "source",
    [
        "a, b = 1, 2",
        "a = b = 0",
        "[1 for one in a]",
        "for a in b if c else (): pass",
        "[*(a if b else ())]",
        "a if b else c if d else e",
    ],
)
def test_broken_rule_is_detected(source):
    assert len(style_problems(source)) == 1


def test_unpacking_and_a_simple_conditional_are_allowed():
    assert style_problems("first, second = pair if pair else default") == []
