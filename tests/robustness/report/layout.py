# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Computes the pixel positions for the image of a history.

Each step has a column that shows the members after it. The time axis is not linear, because one step takes milliseconds
and another the seconds of an election. It is labeled at each step.
"""

from __future__ import annotations

import math
from bisect import bisect_right
from collections.abc import Callable, Iterator, Sequence
from dataclasses import dataclass, replace
from functools import partial
from itertools import groupby
from typing import Generic, TypeVar

from .history import STEADY, ClusterState, ExecutedStep, History, Host, Verdict

What = TypeVar("What", Host, ClusterState, str)

MOST_COLUMNS = 80
"""The maximum number of steps in the image. A longer history shows only its last steps."""
LEFT = 92.0
"""The x coordinate at which the lanes start, to the right of their names."""
NARROWEST, WIDTH_OF_TEN_TIMES_LONGER, QUICK_SECONDS = 32.0, 22.0, 0.1
DESK, MOST_STRETCHED = 1270.0, 2.2
"""The limits for widening the columns of a short history: a desktop window's width, and a maximum factor."""
LETTER = 7.2
"""The width of an average letter of a step's name."""
LANE = 30.0
MEMBERSHIP = ("add", "correct", "join", "promote", "remove", "replace", "update")


@dataclass(frozen=True)
class Column:
    """The column of one step. `number` counts from 1."""

    number: int
    step: ExecutedStep
    left: float
    width: float

    @property
    def middle(self) -> float:
        return self.left + self.width / 2

    @property
    def right(self) -> float:
        return self.left + self.width

    @property
    def changes_membership(self) -> bool:
        return self.step.words.startswith(MEMBERSHIP) and self.step.verdict is not Verdict.PASSED_OVER


@dataclass(frozen=True)
class Span(Generic[What]):
    """Adjacent columns in which the state of a host or of the cluster did not change."""

    left: float
    width: float
    what: What


@dataclass(frozen=True)
class Lane:
    """The row that shows one host across all columns."""

    name: str
    top: float
    spans: tuple[Span[Host], ...]


class Layout:
    """The positions of the step names, of a lane for each host, and of the count of running voters."""

    def __init__(self, history: History) -> None:
        steps = history.steps[-MOST_COLUMNS:]
        self.left_out = len(history.steps) - len(steps)
        self.columns = tuple(_columns(steps, self.left_out + 1))
        self._began = [step.began for step in steps]
        self.right = self.columns[-1].right if self.columns else LEFT
        self.edge = max([self.right, *(column.middle + _label_extent(column.step) for column in self.columns)]) + 4
        """The right edge of the image, including the slanted step names."""
        self.head = max(map(_label_extent, steps), default=0.0) + 14
        """The y coordinate of the verdicts, below the step names."""
        self.lanes = tuple(self._lanes(self.head + 16))
        self.links_top = self.head + 16 + len(self.lanes) * LANE
        links = _spans(self.columns, lambda step: step.links)
        self.bad_links = tuple(span for span in links if span.what != STEADY)
        """The spans with slow or lossy links, which get their own lane if there are any."""
        self.voters_top = self.links_top + (LANE if self.bad_links else 0)
        self.voters = _spans(self.columns, lambda step: replace(ClusterState.of(step.after), learners=0))
        self.bottom = self.voters_top + LANE

    def _lanes(self, top: float) -> Iterator[Lane]:
        members = {name for column in self.columns for name, host in column.step.after.items() if host.label}
        # etcd2 comes before etcd10.
        for number, name in enumerate(sorted(members, key=lambda name: (len(name), name))):
            yield Lane(name, top + number * LANE, _spans(self.columns, partial(_host_after, name)))

    def x(self, at: float) -> float:
        """Returns the x coordinate for a time in seconds since the start of the run."""
        column = self.columns[max(0, bisect_right(self._began, at) - 1)]
        lasted = column.step.ended - column.step.began
        share = (at - column.step.began) / lasted if lasted else 0.0
        return column.left + column.width * min(1.0, max(0.0, share))

    @property
    def violated(self) -> Column | None:
        return next((column for column in self.columns if column.step.verdict is Verdict.VIOLATED), None)


def fits(text: str, width: float) -> bool:
    """Returns whether the text fits into a bar of this width."""
    return len(text) * 6.2 + 8 <= width


def _columns(steps: Sequence[ExecutedStep], first: int) -> Iterator[Column]:
    widths = [_width(step) for step in steps]
    stretched = min(MOST_STRETCHED, max(1.0, (DESK - LEFT) / (sum(widths) or 1.0)))
    left = LEFT
    for number, (step, width) in enumerate(zip(steps, widths, strict=True), first):
        yield Column(number, step, left, width * stretched)
        left += width * stretched


def _width(step: ExecutedStep) -> float:
    longer = math.log10(max(1.0, (step.ended - step.began) / QUICK_SECONDS))
    return NARROWEST + WIDTH_OF_TEN_TIMES_LONGER * longer


def _label_extent(step: ExecutedStep) -> float:
    """Returns the width, which is also the height, of a step's name rotated by 45 degrees."""
    return len(step.words) * LETTER * math.sqrt(0.5)


def _host_after(name: str, step: ExecutedStep) -> Host:
    return step.after.get(name, Host())


def _spans(columns: Sequence[Column], what: Callable[[ExecutedStep], What]) -> tuple[Span[What], ...]:
    groups = ((value, list(group)) for value, group in groupby(columns, lambda column: what(column.step)))
    return tuple(Span(group[0].left, group[-1].right - group[0].left, value) for value, group in groups)
