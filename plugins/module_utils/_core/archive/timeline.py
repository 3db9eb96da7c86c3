# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Finds the last archived entry that is known to precede a time. The WAL itself has no times."""

from __future__ import annotations

import typing as t

from ..records.snapshots import MomentData
from .increments import Header


class Timeline:
    """A search for the last archived entry that is known to precede the Unix time `target`, if one is given.

    Add the increments that continue the entry `start`, in order; `moment` then has the result. `begins_at` and
    `ends_at` are the earliest and the latest target that can be selected.
    """

    def __init__(self, start: int, target: float | None) -> None:
        self.begins_at = 0.0
        self.ends_at = 0.0
        self.clock_stepped_back = False
        self.moment: MomentData | None = None
        self._start = start
        self._target = target

    def add(self, header: Header) -> None:
        """Extends the timeline by the next increment."""
        if not self.begins_at and header.base.raft_index >= self._start:
            self._add_bound(self._start, header.base.finished_at, not_before=0)
        self.clock_stepped_back |= header.clock_stepped_back
        self._add_bound(header.last, header.not_after, header.not_before)

    @property
    def has_passed_target(self) -> bool:
        return self._target is not None and self.ends_at > self._target

    def current_at(self, added: t.Sequence[Header], until: str) -> float:
        """Returns a Unix time at which the cluster had no later write than the target; 0 if no increment shows one."""
        if self.moment:
            added = [header for header in added if header.first <= self.moment["index"] + 1]
        elif until.isdigit():
            added = [header for header in added if header.first <= int(until) + 1]
        return max((header.not_before for header in added), default=0)

    def _add_bound(self, index: int, not_after: float, not_before: float) -> None:
        """Records that the next entries, up to `index`, were written between two Unix times, and updates `moment`."""
        # Once the clock has shown the target, no later entry is known to precede it, even if the clock steps back.
        was_passed = self.has_passed_target
        self.begins_at = self.begins_at or not_after
        self.ends_at = max(self.ends_at, not_after)
        if self._target is None or was_passed:
            return
        if not_after <= self._target:
            self.moment = {"index": index, "next_index": index, "uncertain_since": not_after}
        elif self.moment:
            self.moment["next_index"] = index
            self.moment["uncertain_since"] = not_before
