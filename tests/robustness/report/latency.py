# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The latency chart of a history: the duration of each write, and the gaps in which none was acknowledged."""

from __future__ import annotations

import math
from collections.abc import Iterable
from dataclasses import dataclass
from itertools import pairwise
from statistics import median

from .history import Write
from .layout import Layout

HEIGHT = 110.0
DECADES = (1.0, 10.0, 100.0, 1000.0, 10000.0)
"""The grid lines of the latency axis, in milliseconds."""
GAP_SECONDS = 0.25
"""The shortest period without an acknowledged write that is shaded."""


@dataclass(frozen=True)
class Gap:
    """A time without an acknowledged write."""

    left: float
    width: float
    seconds: float


class Latency:
    """The chart of writes below the lanes of `layout`, which must have at least one column."""

    def __init__(self, writes: Iterable[Write], layout: Layout) -> None:
        self._layout = layout
        began, ended = layout.columns[0].step.began, layout.columns[-1].step.ended
        self._writes = [write for write in writes if began <= write.at <= ended]
        self.top = layout.bottom + 34
        self.bottom = self.top + HEIGHT

    @property
    def ticks(self) -> list[tuple[float, str]]:
        """The y coordinate and label of each grid line."""
        return [(self._y(ms), f"{ms:g} ms" if ms < 1000 else f"{ms / 1000:g} s") for ms in DECADES]

    def dots(self, is_acknowledged: bool) -> Iterable[tuple[int, int]]:
        """Returns the pixel positions of the writes, without duplicates so that the page size stays bounded."""
        return dict.fromkeys(
            (round(self._layout.x(write.at)), round(self._y(write.latency_ms)))
            for write in self._writes
            if write.is_acknowledged is is_acknowledged
        )

    def _y(self, milliseconds: float) -> float:
        decades = math.log10(min(max(milliseconds, DECADES[0]), DECADES[-1]) / DECADES[0])
        return self.bottom - HEIGHT * decades / (len(DECADES) - 1)

    @property
    def gaps(self) -> list[Gap]:
        """The periods without an acknowledged write, including those at the start and the end of the traffic."""
        x_of = self._layout.x
        acknowledged = (write for write in self._writes if write.is_acknowledged)
        times = [write.at for write in (*self._writes[:1], *acknowledged, *self._writes[-1:])]
        return [
            Gap(x_of(before), x_of(after) - x_of(before), after - before)
            for before, after in pairwise(times)
            if after - before >= GAP_SECONDS
        ]

    @property
    def title(self) -> str:
        """The chart's title: the number of writes and failures, the median latency and the longest gap."""
        acknowledged = [write.latency_ms for write in self._writes if write.is_acknowledged]
        longest = max((gap.seconds for gap in self.gaps), default=0.0)
        return ", ".join(
            (
                f"{len(self._writes)} writes",
                f"{len(self._writes) - len(acknowledged)} failed",
                f"median {median(acknowledged):.1f} ms" if acknowledged else "none acknowledged",
                f"longest gap {longest:.2f} s" if longest else f"no gap of {GAP_SECONDS:g} s",
            )
        )
