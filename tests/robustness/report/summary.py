# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Aggregates histories: how often each property was checked, and which action ran in which cluster state."""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterable
from dataclasses import dataclass, field
from itertools import groupby

from ..actions import ACTIONS
from ..properties import AFTER_SPECIAL_STEPS, ALWAYS, SOMETIMES, Count
from .history import ClusterState, History, Verdict

MOST_SHOWN = 3
"""The maximum number of findings per violated property that get their own page."""


@dataclass(frozen=True)
class Property:
    """A row of the property table. `result` is `good`, `bad`, or `open` if there is no evidence."""

    code: str
    sentence: str
    result: str
    verdict: str


@dataclass(frozen=True)
class Cell:
    """The outcome counts of one action in one cluster state."""

    done: int
    refused: int
    violated: int

    @property
    def heat(self) -> int:
        """The heat map level, from 0 (never executed) to 4 (eight times or more)."""
        return min(4, (self.done + self.refused + self.violated).bit_length())


@dataclass
class Release:
    """The totals for one etcd version. `longest` is the passing history with the most steps."""

    version: str
    runs: int = 0
    steps: int = 0
    findings: int = 0
    longest: History | None = None

    def add(self, history: History) -> None:
        self.runs += 1
        self.steps += len(history.plan)
        if history.is_finding:
            self.findings += 1
        elif self.longest is None or len(history.plan) > len(self.longest.plan):
            self.longest = history


@dataclass
class Summary:
    """The totals of one or more histories. Skipped steps count as steps, but not toward the coverage of states."""

    runs: int = 0
    steps: int = 0
    seconds: float = 0.0
    counts: dict[str, Count] = field(default_factory=dict)
    met: Counter[tuple[ClusterState, str, Verdict]] = field(default_factory=Counter)
    findings: list[History] = field(default_factory=list)
    by_release: dict[str, Release] = field(default_factory=dict)

    @classmethod
    def of(cls, histories: Iterable[History]) -> Summary:
        summary = cls()
        for history in histories:
            summary.add(history)
        return summary

    def add(self, history: History) -> None:
        self.runs += 1
        self.steps += len(history.plan)
        self.seconds += history.seconds
        self.met.update((ClusterState.of(step.before), step.action, step.verdict) for step in history.plan)
        for code, count in history.counts.items():
            total = self.counts.setdefault(code, Count())
            total.checked += count.checked
            total.met += count.met
        version = history.setting.release
        self.by_release.setdefault(version, Release(version)).add(history)
        if history.is_finding:
            self.findings.append(history)

    @property
    def releases(self) -> list[Release]:
        """The totals for each etcd version, oldest first."""
        return sorted(self.by_release.values(), key=lambda release: [int(part) for part in release.version.split(".")])

    @property
    def kinds(self) -> list[tuple[str, list[History]]]:
        """The findings grouped by violated property, with the shortest history first in each group."""
        by_length = sorted(self.findings, key=lambda history: (history.found, len(history.plan)))
        return [(kind, list(histories)) for kind, histories in groupby(by_length, lambda history: history.found)]

    @property
    def shown(self) -> list[History]:
        """The histories that get a page: the shortest of each kind of finding, and a passing one per version."""
        findings = [history for _kind, histories in self.kinds for history in histories[:MOST_SHOWN]]
        return findings + [release.longest for release in self.releases if release.longest]

    @property
    def states(self) -> list[ClusterState]:
        """The cluster states in which at least one step was executed."""
        return sorted({state for state, _action, verdict in self.met if verdict is not Verdict.PASSED_OVER})

    @property
    def actions(self) -> list[str]:
        """The executed actions in the order of ACTIONS. For several runs, also the random actions that never ran."""
        taken = {action for _state, action, _verdict in self.met}
        known = [name for name, action in ACTIONS.items() if name in taken or (action.weight and self.runs > 1)]
        return known + sorted(taken - set(known))

    def cell(self, state: ClusterState, action: str) -> Cell:
        done, refused, violated = (
            self.met[state, action, verdict] for verdict in (Verdict.DONE, Verdict.REFUSED, Verdict.VIOLATED)
        )
        return Cell(done, refused, violated)

    @property
    def always(self) -> list[Property]:
        """The rows for the invariants. Those of scripted steps are included only if they were checked."""
        violated = Counter(history.violated for history in self.findings)
        special = {code: text for code, text in AFTER_SPECIAL_STEPS.items() if code in self.counts or violated[code]}
        return [_always(code, text, self._count(code), violated[code]) for code, text in (ALWAYS | special).items()]

    @property
    def sometimes(self) -> list[Property]:
        return [_sometimes(code, text, self._count(code)) for code, text in SOMETIMES.items()]

    def _count(self, code: str) -> Count:
        return self.counts.get(code, Count())


def _always(code: str, sentence: str, count: Count, violated: int) -> Property:
    if violated:
        return Property(code, sentence, "bad", f"violated {violated}×, held {count.met}×")
    if not count.met:
        return Property(code, sentence, "open", "never checked")
    return Property(code, sentence, "good", f"held {count.met}×")


def _sometimes(code: str, sentence: str, count: Count) -> Property:
    if not count.met:
        return Property(code, sentence, "open", "did not happen")
    among = f" in {count.checked} tries" if count.checked > count.met else ""
    return Property(code, sentence, "good", f"happened {count.met}×{among}")
