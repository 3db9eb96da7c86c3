# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Known etcd membership bugs. The suite must detect each on affected versions, and pass on fixed ones."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any

import tomllib

from etcd_testbed.catalogue import minor, numbers

from .carry_out import Report, carry_out, steps_of
from .plan import Plan, Setting, Step

RECORD = Path(__file__).with_name("track_record.toml")
NOT_REPLAYED = "not_replayed"
SEED = "track record"


@dataclass(frozen=True)
class Bug:
    """An entry of track_record.toml, which documents the fields."""

    name: str
    title: str
    issues: tuple[int, ...]
    affected: tuple[str, ...]
    history: tuple[str, ...]
    violates: tuple[str, ...]
    advice: str
    since: str = "3.3"
    setting: Mapping[str, Any] = field(default_factory=dict)
    is_race: bool = False
    fetch: tuple[str, ...] = ()
    measured: Mapping[str, str] = field(default_factory=dict)

    @property
    def is_replayed_by_ci(self) -> bool:
        """Whether the history is deterministic and needs no additional etcd version, as CI requires."""
        return not self.is_race and not self.fetch

    def concerns(self, release: str) -> bool:
        """Returns whether this etcd version supports every step of the history."""
        return numbers(release) >= numbers(self.since)

    def is_in(self, release: str) -> bool:
        """Returns whether the bug affects this etcd version."""
        return any(_within(release, span) for span in self.affected)

    def plan(self, release: str) -> Plan:
        setting = Setting(release, through="etcd", **{"size": 1, **self.setting})
        return Plan(setting, tuple(map(Step.parse, self.history)))

    def replay(self, release: str) -> Report:
        plan = self.plan(release)
        return carry_out(plan.setting, steps_of(plan), SEED)


@dataclass(frozen=True)
class NotReplayed:
    """A bug without reproduction steps."""

    title: str
    issues: tuple[int, ...]
    reason: str
    affected: tuple[str, ...] = ()


def _within(release: str, span: str) -> bool:
    """Returns whether the version is in `span`: a minor such as 3.4, or an inclusive range such as 3.5.1-3.5.19."""
    first, _to, last = span.partition("-")
    return numbers(first) <= numbers(release) <= numbers(last) if last else minor(release) == span


def bugs() -> dict[str, Bug]:
    """Returns the bugs that have reproduction steps, by name."""
    return {name: Bug(name, **_with_tuples(row)) for name, row in _record().items() if name != NOT_REPLAYED}


def not_replayed() -> list[NotReplayed]:
    return [NotReplayed(**_with_tuples(row)) for row in _record()[NOT_REPLAYED]]


def _record() -> dict[str, Any]:
    return tomllib.loads(RECORD.read_text(encoding="utf-8"))


def _with_tuples(row: Mapping[str, Any]) -> dict[str, Any]:
    return {key: tuple(value) if isinstance(value, list) else value for key, value in row.items()}


@dataclass(frozen=True)
class Cell:
    """The results of replaying one bug on one etcd version."""

    bug: Bug
    release: str
    reports: Sequence[Report]

    @property
    def hits(self) -> int:
        """The number of runs that reproduced the bug."""
        return sum(1 for report in self.reports if report.violation and report.violation.code in self.bug.violates)

    @property
    def others(self) -> list[str]:
        """Violations that this bug does not explain."""
        return [
            str(report.violation)
            for report in self.reports
            if report.violation and report.violation.code not in self.bug.violates
        ]

    @property
    def is_as_recorded(self) -> bool:
        """Whether the results match track_record.toml. A race may fail to reproduce on an affected version."""
        if self.others:
            return False
        if self.bug.is_in(self.release):
            return self.bug.is_race or self.hits == len(self.reports)
        return self.hits == 0
