# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Finds the increments (files of archived WAL entries) of other histories than that of a backup and its chain."""

from __future__ import annotations

import bisect
import typing as t

from ..._core.archive.forks import Conflict
from ..._core.archive.increments import Header
from ..._core.archive.selection import IncrementSelection
from .chain import Chain, continues
from .found_increments import FoundIncrements


class ChainComparison:
    """A comparison of a chain with the increments that it does not use. Methods raise Unusable."""

    def __init__(self, chain: Chain, found: FoundIncrements, selection: IncrementSelection) -> None:
        self._chain = chain
        self._found = found
        self._selection = selection
        self._ends = [header.last for header in chain.headers]

    def among(self, headers: t.Sequence[Header]) -> t.Iterator[Conflict]:
        """Yields a conflict for each of these increments that contradicts the chain or its backup."""
        chain = self._chain
        continued = {header.previous_digest for header in (*headers, *chain.headers)}
        for header in headers:
            if chain.headers and header.last >= chain.headers[0].first - 1:
                used = self._first_contradicted(header)
                if used:
                    yield Conflict(used, header)
            elif (header.last > chain.start or header.last_digest not in continued) and self._has_left_backup(header):
                yield Conflict(None, header)

    def _first_contradicted(self, other: Header) -> Header | None:
        """Returns the chain's first increment with which `other` disagrees, if any."""
        first = bisect.bisect_left(self._ends, other.first - 1)
        overlapping = self._chain.headers[first : bisect.bisect_left(self._ends, other.last) + 1]
        # If they have the same write, they also have the same earlier ones.
        if not (overlapping and self._disagree(overlapping[-1], other)):
            return None
        return next(used for used in overlapping if self._disagree(used, other))

    def _disagree(self, *pair: Header) -> bool:
        """Returns whether the increment that ends later has another write where the other one ends."""
        shorter, longer = sorted(pair, key=lambda header: header.last)
        if shorter.last == longer.last:
            return shorter.last_digest != longer.last_digest
        if shorter.last < longer.first and not longer.previous_digest:
            # The first increment after a gap does not say what precedes it.
            return False
        with self._found.open_copy(longer) as increment:
            return not continues(increment, shorter)

    def _has_left_backup(self, header: Header) -> bool:
        """Returns whether an increment that the chain does not overlap is newer than it, and of another history."""
        chain = self._chain
        if chain.headers:
            # A member saves its entries in order.
            is_of_member = any(used.member_id == header.member_id for used in chain.headers)
            is_newer = header.not_after > chain.timeline.ends_at
            return is_newer and (is_of_member or not chain.has_terms_of_backup(header))
        if header.last > chain.start:
            meets_backup = header.first <= (chain.start + 1 if header.previous_digest else chain.start)
            return meets_backup and not (chain.continues_backup(header) or chain.may_continue_backup(header))
        taken_at = self._selection.taken_at
        # The backup's time is rounded down. An increment that was saved after it must have all its writes.
        if taken_at is None or header.not_after - 1 <= taken_at:
            return False
        # Or else its member was stopped or cut off, or has a wrong clock.
        if chain.precedes_backup(header):
            return False
        checkpoint = header.checkpoint
        if checkpoint and checkpoint.index == header.last and checkpoint.revision != chain.ending.revision:
            return True
        ends_with_put = any(put.age == 0 for put in chain.ending.puts)
        return not (chain.continues_backup(header) if ends_with_put else chain.has_terms_of_backup(header))
