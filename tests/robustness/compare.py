# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Finds the first step at which a history differs on two etcd versions, and the version rule that explains it."""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping
from dataclasses import dataclass
from itertools import zip_longest

from ansible_collections.quorum.etcd.plugins.module_utils._core.state import versions
from ansible_collections.quorum.etcd.plugins.module_utils._core.state.versions import VersionRule

from .carry_out import PASSED_OVER, Report
from .operator import UNKNOWN_OUTCOME
from .plan import Step

RULES: dict[str, tuple[VersionRule, ...]] = {
    "add learner": (versions.ADD_NEEDS_EVERY_VOTER, versions.LEARNERS_UNSUPPORTED),
    "add voter": (versions.ADD_NEEDS_EVERY_VOTER,),
    "update": (versions.UPDATE_TURNS_LEARNER_INTO_VOTER,),
    "replace dead": (versions.ADD_NEEDS_EVERY_VOTER, versions.LEARNERS_UNSUPPORTED),
}
"""The version rules that can explain different outcomes, by action."""
INCONCLUSIVE_OUTCOMES = (PASSED_OVER, *UNKNOWN_OUTCOME)
"""Substrings of outcomes that reveal nothing about the etcd version."""


@dataclass(frozen=True)
class Difference:
    """The first step with different outcomes. `rule` is None if no version rule of the collection explains it."""

    step: Step
    releases: tuple[str, str]
    outcomes: tuple[str, str]
    rule: VersionRule | None

    def __str__(self) -> str:
        descriptions = "; ".join(
            f"etcd {release}: {outcome}" for release, outcome in zip(self.releases, self.outcomes, strict=True)
        )
        return f"{self.step}: {descriptions} ({self.rule.summary if self.rule else 'no rule says so'})"


@dataclass(frozen=True)
class Comparison:
    """The result of comparing two runs. `compared` counts the initial steps that ran in equivalent cluster states."""

    compared: int
    steps: int
    difference: Difference | None = None

    def __str__(self) -> str:
        return f"{self.compared} of {self.steps} steps compared, {self.difference or 'no difference'}"


def compare(first: Report, second: Report) -> Comparison:
    """Compares two runs of the same plan, up to the first difference in outcome or cluster state.

    Elections are random and a step may target the leader, so the states can diverge. Later steps are not comparable.
    """
    releases = first.plan.setting.release, second.plan.setting.release
    pairs = zip_longest(map(_roles_and_states, first.members), map(_roles_and_states, second.members))
    compared, steps = 0, len(first.plan.steps)
    for step, *outcomes in zip(first.plan.steps, _outcomes(first), _outcomes(second), strict=False):
        if outcomes[0] != outcomes[1]:
            if any(words in outcome for words in INCONCLUSIVE_OUTCOMES for outcome in outcomes):
                break
            difference = Difference(step, releases, (outcomes[0], outcomes[1]), _explaining_rule(step, releases))
            return Comparison(compared + 1, steps, difference)
        compared += 1
        first_state, second_state = next(pairs, (None, None))
        if first_state != second_state:
            break
    return Comparison(compared, steps)


def _roles_and_states(members: Mapping[str, Mapping[str, str]]) -> list[tuple[str, str]]:
    """Returns the sorted (role, state) pairs of the members, so that it does not matter which follower was killed."""
    return sorted((host["role"], host["state"]) for host in members.values() if host["role"])


def _outcomes(report: Report) -> Iterator[str]:
    """Yields each outcome, then any violation. Strips error codes, which vary by version and the collection ignores."""
    yield from (re.sub(r" \(HTTP \d+, code \d+\)", "", outcome) for outcome in report.outcomes)
    if report.violation:
        yield str(report.violation)


def _explaining_rule(step: Step, releases: tuple[str, str]) -> VersionRule | None:
    """Returns the rule for this step that affects exactly one of the two versions, or None."""
    return next((rule for rule in RULES.get(step.action, ()) if len(versions.affected(rule, releases)) == 1), None)
