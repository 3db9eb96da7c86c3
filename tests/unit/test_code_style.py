# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Applies the style rules that ruff does not have."""

from __future__ import annotations

from pathlib import Path

import pytest

from tests.support import style
from tests.support.style import STRUCTURE, WORDING, style_problems

ROOT = Path(__file__).resolve().parents[2]
RULES_BY_PATTERN = {
    "plugins/**/*.py": (*STRUCTURE, *WORDING, style.evaluated_generic, style.empty_next_step),
    "tests/integration/modules/test_member_*.py": (*STRUCTURE, style.vague_name),
    "tests/unit/plugins/module_utils/*/member/**/*.py": (*STRUCTURE, style.vague_name),
    "tests/robustness/**/*.py": WORDING,
    "tests/support/**/*.py": WORDING,
    "tests/testbed/**/*.py": (style.condition_in_loop_header, *WORDING),
    "tools/**/*.py": (style.condition_in_loop_header,),
    "tools/mutation/**/*.py": WORDING,
}


@pytest.mark.slow
@pytest.mark.parametrize("pattern", RULES_BY_PATTERN)
def test_files_follow_the_style_rules(pattern):
    paths = sorted(ROOT.glob(pattern))
    assert paths
    problems = []
    for path in paths:
        for line, problem in style_problems(path.read_text(), RULES_BY_PATTERN[pattern]):
            problems.append(f"{path.relative_to(ROOT)}:{line}: {problem}")
    assert not problems, "\n".join(problems)


@pytest.mark.parametrize(
    ("rule", "source"),
    [
        (style.parallel_assignment, "a, b = 1, 2"),
        (style.parallel_assignment, "a = b = 0"),
        (style.vague_name, "[1 for one in a]"),
        (style.vague_name, "sorted(a, key=lambda one: 1)"),
        (style.vague_name, "def agree(copy, other): pass"),
        (style.condition_in_loop_header, "for path in () if check_mode else paths: remove(path)"),
        (style.condition_in_loop_header, "for path in sorted(paths if due else ()): remove(path)"),
        (style.condition_in_loop_header, "for path, mode in (modes if due else {}).items(): chmod(path, mode)"),
        (style.condition_in_loop_header, "yield from problems() if due else ()"),
        (style.stacked_condition, "[*(a if b else ())]"),
        (style.stacked_condition, "{**(a if b else {})}"),
        (style.stacked_condition, "a if b else c if d else e"),
        (style.stacked_condition, "f'{a if b else c}'"),
        (style.stacked_condition, "[a for a in (b if c else ())]"),
        (style.evaluated_generic, "dict[str, None]()"),
        (style.evaluated_generic, "t.cast(list[str], names)"),
        (style.evaluated_generic, "Names = t.Optional[list[str]]"),
        (style.evaluated_generic, "class Names(list[str]): pass"),
        (style.empty_next_step, "'Fix the problem, then run this again.'"),
        (style.empty_next_step, "f'{error}. Correct that, then run this again.'"),
        (style.empty_next_step, "'Correct that'"),
        (style.empty_next_step, "'Resolve the cause, and run {}.'"),
        (style.assignment_as_loop, "[member for host in hosts for member in [member_of(host)]]"),
        (style.docstring_without_verb, "def watch(): 'The other types are recognized by their program.'"),
        (style.docstring_without_verb, "def watch(): 'Its path, if any.'"),
    ],
)
def test_broken_rule_is_detected(rule, source):
    assert len(style_problems(source, [rule])) == 1


@pytest.mark.parametrize(
    "source",
    [
        "first, second = pair if pair else default",
        "for path in paths: print(path if verbose else path.name)",
        "for path in sorted(paths, key=lambda path: 0 if path.is_dir() else 1): print(path)",
        "yield from (path if verbose else path.name for path in paths)",
        "def __eq__(self, other): return self.name == other.name",
        "def seconds_to_watch(): 'Returns how long to watch.'",
        "@property\ndef voters(self): 'The members that can vote.'",
    ],
)
def test_ordinary_code_is_allowed(source):
    assert style_problems(source, (*STRUCTURE, *WORDING)) == []
