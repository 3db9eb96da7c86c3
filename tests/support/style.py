# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Style rules that ruff does not have. Each takes a syntax node, and returns its problem or an empty string."""

from __future__ import annotations

import ast
import re
from collections.abc import Callable, Iterable

Rule = Callable[[ast.AST], str]

_VAGUE_NAMES = {"one", "ones", "other", "each", "it", "thing"}
_COMPREHENSIONS = (ast.GeneratorExp, ast.ListComp, ast.SetComp, ast.DictComp)
_BUILTIN_GENERICS = {"dict", "frozenset", "list", "set", "tuple", "type"}
# Words that end like a verb in the third person, and often begin an aside.
_NOT_VERBS = {"Always", "As", "Besides", "Hosts", "Its", "Members", "Others", "Perhaps", "This", "Thus", "Unless"}
_EMPTY_STEP = re.compile(
    r"\b(fix|correct|resolve|solve|repair) ((the|that|this) (problem|cause|error|issue)s?\b(?! of)|that\b(?! \w)"
    r"|that (first|or)\b)|^(fix|correct) (it|this)[.,]",
    re.IGNORECASE,
)


def vague_name(node: ast.AST) -> str:
    """Rejects a variable or parameter whose name does not say what it holds."""
    names = set()
    if isinstance(node, ast.Name) and isinstance(node.ctx, ast.Store):
        names = {node.id}
    if isinstance(node, (ast.FunctionDef, ast.Lambda)) and not _is_binary_method(node):
        names = {parameter.arg for parameter in ast.walk(node.args) if isinstance(parameter, ast.arg)}
    if names & _VAGUE_NAMES:
        return f"name `{min(names & _VAGUE_NAMES)}` for what it holds"
    return ""


def parallel_assignment(node: ast.AST) -> str:
    """Rejects `a, b = 1, 2` and `a = b = 0`."""
    if not isinstance(node, ast.Assign):
        return ""
    is_parallel = isinstance(node.targets[0], ast.Tuple) and isinstance(node.value, ast.Tuple)
    if is_parallel or len(node.targets) > 1:
        return "write one assignment per line"
    return ""


def condition_in_loop_header(node: ast.AST) -> str:
    """Rejects a `for` statement or a `yield from` over a conditional expression, which branch coverage cannot see."""
    if isinstance(node, (ast.For, ast.AsyncFor)) and _has_condition(node.iter):
        return "move the condition out of the loop header"
    if isinstance(node, ast.YieldFrom) and _has_condition(node.value):
        return "move the condition out of `yield from`"
    return ""


def stacked_condition(node: ast.AST) -> str:
    """Rejects a conditional expression that is unpacked, formatted, iterated over or part of another one."""
    operands = []
    if isinstance(node, (ast.Starred, ast.IfExp, ast.FormattedValue)):
        operands = list(ast.iter_child_nodes(node))
    if isinstance(node, ast.Dict):
        operands = [value for key, value in zip(node.keys, node.values) if key is None]
    if isinstance(node, _COMPREHENSIONS):
        operands = [generator.iter for generator in node.generators]
    if any(_has_condition(operand) for operand in operands):
        return "write the condition as an if statement, or name its value"
    return ""


def assignment_as_loop(node: ast.AST) -> str:
    """Rejects `for name in [value]` in a comprehension."""
    if not isinstance(node, _COMPREHENSIONS):
        return ""
    for generator in node.generators:
        if isinstance(generator.iter, (ast.List, ast.Tuple)) and len(generator.iter.elts) == 1:
            return "write a for statement with an assignment"
    return ""


def docstring_without_verb(node: ast.AST) -> str:
    """Rejects a function's docstring unless its first word looks like "Returns". A property may name its value."""
    if not isinstance(node, ast.FunctionDef):
        return ""
    docstring = ast.get_docstring(node)
    if not docstring or any(ast.unparse(decorator).endswith("property") for decorator in node.decorator_list):
        return ""
    word = docstring.split()[0].rstrip(",")
    if word.isalpha() and word.istitle() and word.endswith("s") and word not in _NOT_VERBS:
        return ""
    return 'begin the docstring with what the function does, such as "Returns ..."'


def empty_next_step(node: ast.AST) -> str:
    """Rejects a message that says to fix a problem without saying how."""
    if isinstance(node, ast.Constant) and isinstance(node.value, str) and _EMPTY_STEP.search(node.value):
        return "say what to change or where to look; for a file error, use file_step"
    return ""


def evaluated_generic(node: ast.AST) -> str:
    """Rejects a type such as `dict[str, int]` outside an annotation, because Python 3.8 cannot evaluate it."""
    operands = []
    if isinstance(node, ast.Call):
        operands = [node.func, *node.args]
    if isinstance(node, ast.Assign):
        operands = list(ast.walk(node.value))
    if isinstance(node, ast.ClassDef):
        operands = node.bases
    for operand in operands:
        if isinstance(operand, ast.Subscript) and getattr(operand.value, "id", "") in _BUILTIN_GENERICS:
            return "use an annotation, or a type from the typing module"
    return ""


STRUCTURE = (parallel_assignment, condition_in_loop_header, stacked_condition, assignment_as_loop)
WORDING = (vague_name, docstring_without_verb)


def style_problems(source: str, rules: Iterable[Rule]) -> list[tuple[int, str]]:
    """Returns the line and the problem for each broken rule."""
    problems = []
    for node in ast.walk(ast.parse(source)):
        for rule in rules:
            problem = rule(node)
            if problem:
                problems.append((node.lineno, problem))
    return sorted(problems)


def _is_binary_method(node: ast.FunctionDef | ast.Lambda) -> bool:
    """Returns whether the parameters are `self` and `other`, which is the convention of methods such as `__eq__`."""
    return [parameter.arg for parameter in node.args.args] == ["self", "other"]


def _has_condition(node: ast.AST) -> bool:
    """Returns whether an expression contains `a if condition else b`, other than to compute an item or a sort key."""
    if isinstance(node, ast.IfExp):
        return True
    if isinstance(node, (ast.Lambda, *_COMPREHENSIONS)):
        return False
    return any(_has_condition(child) for child in ast.iter_child_nodes(node))
