# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The same history on two releases: how far it is the same, where they first answer differently, and which rule of the
collection's own table says so.
"""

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
"""What may make releases differ, by the action that shows it."""
TELLING_NOTHING = (PASSED_OVER, *UNKNOWN_OUTCOME)
"""Words of an outcome that says nothing of the release."""


@dataclass(frozen=True)
class Difference:
    """The first step that ended differently. `rule` is None where the collection knows nothing of it."""

    step: Step
    releases: tuple[str, str]
    outcomes: tuple[str, str]
    rule: VersionRule | None

    def __str__(self) -> str:
        said = "; ".join(
            f"etcd {release}: {outcome}" for release, outcome in zip(self.releases, self.outcomes, strict=True)
        )
        return f"{self.step}: {said} ({self.rule.summary if self.rule else 'no rule says so'})"


@dataclass(frozen=True)
class Comparison:
    """`compared` are the first steps, which were the same question to both releases."""

    compared: int
    steps: int
    difference: Difference | None = None

    def __str__(self) -> str:
        return f"{self.compared} of {self.steps} steps compared, {self.difference or 'no difference'}"


def compare(one: Report, other: Report) -> Comparison:
    """Who leads is chance, and a step may be about the leader: once another kind of member is down, or gone, nothing is
    to be learned from the rest. The same is so after a difference.
    """
    releases = one.plan.setting.release, other.plan.setting.release
    pairs = zip_longest(map(_kinds, one.members), map(_kinds, other.members))
    compared, steps = 0, len(one.plan.steps)
    for step, *outcomes in zip(one.plan.steps, _outcomes(one), _outcomes(other), strict=False):
        if outcomes[0] != outcomes[1]:
            if any(words in outcome for words in TELLING_NOTHING for outcome in outcomes):
                break
            difference = Difference(step, releases, (outcomes[0], outcomes[1]), _rule(step, releases))
            return Comparison(compared + 1, steps, difference)
        compared += 1
        mine, its = next(pairs, (None, None))
        if mine != its:
            break
    return Comparison(compared, steps)


def _kinds(members: Mapping[str, Mapping[str, str]]) -> list[tuple[str, str]]:
    """How many members are in which role and state. Which of several followers was killed makes no difference."""
    return sorted((host["role"], host["state"]) for host in members.values() if host["role"])


def _outcomes(report: Report) -> Iterator[str]:
    """In etcd's words: the number of an error may change with a release, and the collection does not go by it."""
    yield from (re.sub(r" \(HTTP \d+, code \d+\)", "", outcome) for outcome in report.outcomes)
    if report.violation:
        yield str(report.violation)


def _rule(step: Step, releases: tuple[str, str]) -> VersionRule | None:
    return next((rule for rule in RULES.get(step.action, ()) if len(versions.affected(rule, releases)) == 1), None)
