# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Visits every state and all that its advice leads to, and looks for advice that goes in a circle."""

from __future__ import annotations

from collections import defaultdict
from dataclasses import dataclass, field

import graphlib

from .judge import Broken, judge

CIRCLE = "the steps repeat a state"
_MOST_SHOWN = 3


@dataclass
class Found:
    """`successors` has every visited state. One without any is healthy, unless it is among the broken ones."""

    initial: int
    successors: dict = field(default_factory=dict)
    broken: list = field(default_factory=list)

    def __str__(self):
        steps = sum(map(len, self.successors.values()))
        sizes = f"{self.initial:,} initial states, {len(self.successors):,} visited, {steps:,} steps"
        lines = [f"{sizes}, {len(self.broken):,} violations"]
        by_requirement = defaultdict(list)
        for broken in self.broken:
            by_requirement[broken.requirement].append(broken)
        for requirement, examples in by_requirement.items():
            lines.append(f"{requirement}: {len(examples):,}, such as")
            lines += [f"  {example.state}: {example.details}" for example in examples[:_MOST_SHOWN]]
        return "\n".join(lines)


def search(initial, map_states=map, tell=lambda _text: None):
    """`map_states` may judge the states in several processes."""
    found = Found(len(initial))
    pending = initial
    while pending:
        for state, (successors, broken) in zip(pending, map_states(judge, pending), strict=True):
            found.successors[state] = successors
            found.broken += broken
            tell(f"{len(found.successors):,} states, {len(found.broken):,} violations")
        pending = sorted({state for known in pending for state in found.successors[known]} - found.successors.keys())
    try:
        graphlib.TopologicalSorter(found.successors).prepare()
    except graphlib.CycleError as error:
        circle = error.args[1][::-1]
        found.broken.append(Broken(CIRCLE, circle[0], " -> ".join(map(str, circle[1:]))))
    return found
