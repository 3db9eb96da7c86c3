# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The properties that must hold always, or at least once.

Each check is counted and reported to the Antithesis SDK, which does nothing unless it runs on that platform or
ANTITHESIS_SDK_LOCAL_OUTPUT names a file.
"""

from __future__ import annotations

import re
from collections.abc import Mapping
from dataclasses import dataclass, field

import antithesis.assertions

STEP_ENDS = "P38"
ALWAYS: dict[str, str] = {
    "P1": "a read shows every write that was acknowledged before",
    "P2": "the member list is what was made of it",
    "P3": "a refused change changes nothing",
    "P4": "nobody changes role unasked",
    "P5": "a member's own status agrees with the list",
    "P8": "a learner that never started is not promoted",
    "P9": "a change that the release's rules allow is made, and no other",
    "P10": "no accepted change costs a quorum",
    "P20": "all members hold the same data",
    "P25": "no member ends unasked",
    "P26": "each member has stored the members as the list has them",
    "P28": "there is no alarm without a cause",
    "P30": "a watch delivers every change once, whole and in order",
    "P31": "check mode says what is done",
    "P32": "a second run changes nothing",
    "P33": "a lease lasts as long as was promised, and ends as a whole",
    "P34": "clients can write while there is a quorum",
    "P37": "nothing harmless is refused for the quorum's sake",
    STEP_ENDS: "a step comes to its end, and is answered",
    "P40": "the reported number of voters can be stopped",
    "P41": "no reachable member is refused as unreachable",
}
AFTER_SPECIAL_STEPS: dict[str, str] = {
    "P12": "a new voter stops writes no longer than an election",
    "P23": "a member serves with the token that it gave",
    "P27": "a lone change is answered within a second",
    "P29": "a cluster that is forced anew has one member",
    "P35": "a member that is asked to end does so",
    "P36": "a new member joins though another one hangs",
    "P39": "each member notes that it was upgraded",
}
"""The properties that only scripted steps check. Random plans never contain those steps."""
SOMETIMES: dict[str, str] = {
    "S1": "a change is refused",
    "S2": "a learner is promoted",
    "S3": "a leader is removed",
    "S4": "a member is replaced",
    "S5": "a change succeeds while a voter is down",
    "S6": "writes go on after a quorum was lost",
    "S7": "a change succeeds while a link is broken",
}
ONLY_THROUGH: dict[str, str] = {"P9": "etcd", **dict.fromkeys(("P31", "P32", "P37", "P40", "P41", "S7"), "collection")}
"""The properties that apply to only one value of `Setting.through`, with that value."""


def sentence(code: str) -> str:
    """Returns the description of a property that must always hold."""
    return {**ALWAYS, **AFTER_SPECIAL_STEPS}[code]


@dataclass
class Count:
    """How often a property was checked and met."""

    checked: int = 0
    met: int = 0


@dataclass(frozen=True)
class Violation:
    """A property that did not hold."""

    code: str
    details: str

    @classmethod
    def parse(cls, words: str) -> Violation:
        """Parses the string form of a violation, as stored in a record."""
        return cls(words.partition(",")[0], words.partition(": ")[2])

    @property
    def kind(self) -> str:
        """A key that is equal for violations with the same cause.

        A step can fail to finish for many reasons, so its key includes what it waited for, without the random numbers.
        """
        cause = self.details.partition("; last saw")[0] if self.code == STEP_ENDS else ""
        return f"{self.code} {re.sub(r'[0-9]+', '', cause)}"

    def __str__(self) -> str:
        return f"{self.code}, {sentence(self.code)}: {self.details}"


class Violated(Exception):
    """Ends a run at its first violation."""

    def __init__(self, violation: Violation) -> None:
        super().__init__(str(violation))
        self.violation = violation


@dataclass
class Properties:
    """The property counters of one run. Violations of `ignored` properties do not end the run."""

    ignored: frozenset[str] = frozenset()
    counts: dict[str, Count] = field(default_factory=dict)

    def always(self, code: str, holds: bool, details: str = "") -> None:
        """Counts a check of an invariant. Raises Violated if it does not hold, unless the property is ignored."""
        self._count(code, holds)
        antithesis.assertions.always(holds, sentence(code), {"details": details})
        if not holds and code not in self.ignored:
            raise Violated(Violation(code, details))

    def sometimes(self, code: str, is_met: bool = True) -> None:
        """Counts a check of a property that must be met at least once across all runs."""
        self._count(code, is_met)
        antithesis.assertions.sometimes(is_met, SOMETIMES[code], {})

    def _count(self, code: str, is_met: bool) -> None:
        count = self.counts.setdefault(code, Count())
        count.checked += 1
        count.met += is_met


def unmet(counts: Mapping[str, Count], through: str) -> list[str]:
    """Returns the codes of the applicable properties that were never checked or never met."""
    wanted = [code for code in (*ALWAYS, *SOMETIMES) if ONLY_THROUGH.get(code, through) == through]
    return [code for code in wanted if not counts.get(code) or not counts[code].met]
