# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Decides which history a cluster has continued if its increments fork, as after a return to a VM snapshot.

Both histories have the same IDs, and overlapping indexes. Only the times of the increments tell them apart.
"""

from __future__ import annotations

import math
import typing as t

from .increments import Header
from .target import period_text

_NAMED_FILES = 50


class Conflict(t.NamedTuple):
    """An increment, `rival`, whose history is not that of a chain.

    `used` is the chain's first increment that it contradicts, or None if it contradicts the backup itself.
    """

    used: Header | None
    rival: Header


class Fork(t.NamedTuple):
    """The increments of a chain from the first that is contradicted, and the conflicts with the other histories."""

    own: t.Sequence[Header]
    conflicts: t.Sequence[Conflict]

    @property
    def others(self) -> list[Header]:
        return [conflict.rival for conflict in self.conflicts]

    @property
    def newer(self) -> list[Header]:
        """The increments of the other histories that were not saved before the chain parted from them."""
        return [rival for used, rival in self.conflicts if used is None or rival.not_after >= used.not_after]

    @property
    def is_resolved(self) -> bool:
        """Whether the other histories had ended before the chain's own began, by clocks that have not stepped back."""
        return not self.newer and not any(header.clock_stepped_back for header in (*self.own, *self.others))

    @property
    def first_end(self) -> int:
        """The last entry of the first increment that is not known to be in both histories."""
        return min(header.last for header in (*self.own, *self.others))

    @property
    def text(self) -> str:
        """A clause that names both histories, and the abandoned one if that is known."""
        if self.is_resolved:
            return f"the cluster has abandoned {_span(self.others)}, and continued with {_span(self.own)}"
        if self.own:
            return f"the increments have two histories: {_files(self.own)}, and {_files(self.others)}"
        return f"this backup does not fit {_files(self.others)}"


def fork_of(chain: t.Sequence[Header], conflicts: t.Iterable[Conflict], later: t.Iterable[Header] = ()) -> Fork | None:
    """Returns the fork that the conflicts show in a chain of increments, if any.

    `later` are the increments after the chain's end. They belong to another history if they continue one, or if they
    were saved before the chain's own began.
    """
    traced: dict[Header, Header | None] = {rival: used for used, rival in conflicts}
    if not traced:
        return None
    newest = max(filter(None, traced.values()), key=lambda used: used.not_after, default=None)
    parted_at: dict[str, Header | None] = {}
    for header in sorted({*traced, *later}, key=lambda header: header.name):
        if header.previous_digest in parted_at:
            traced[header] = parted_at[header.previous_digest]
        elif newest and header.not_after < newest.not_after:
            traced.setdefault(header, newest)
        if header in traced:
            parted_at[header.last_digest] = traced[header]
    first_index = min(used.last if used else 0 for used in traced.values())
    own = [header for header in chain if header.last >= first_index]
    return Fork(own, [Conflict(used, rival) for rival, used in traced.items()])


def of_same_lifetime(
    headers: t.Sequence[Header], chain: t.Sequence[Header], start: int, taken_at: float
) -> set[Header]:
    """Returns the increments without those of an earlier or a later cluster that has the same IDs.

    The chain continues a backup that ends with the entry `start`, and was taken in the second `taken_at`.
    """
    seen_at = taken_at + 1
    if chain:
        taken_at = max(taken_at, chain[0].base.finished_at)
        seen_at = chain[0].not_after
    lowest = min([start, *(header.base.raft_index for header in headers if header.base.finished_at <= seen_at)])
    # A cluster that was created again, or restored with etcdutl, counts its entries from the start, after a gap.
    after_gap = (header.base for header in headers if not header.previous_digest)
    restarts = (base.finished_at for base in after_gap if base.finished_at > seen_at and base.raft_index <= lowest)
    ended_at = min(restarts, default=math.inf)
    bases = {header.base for header in chain}
    return {
        header
        for header in headers
        if header.base in bases or (header.not_after >= taken_at and header.base.finished_at < ended_at)
    }


def _span(headers: t.Sequence[Header]) -> str:
    """Returns the period of a history's increments, and the name of the last."""
    last = max(headers, key=lambda header: header.not_after)
    period = period_text(min(header.not_after for header in headers), last.not_after)
    return f"the history that ends with {last.name.text}, saved {period}"


def _files(headers: t.Sequence[Header]) -> str:
    """Returns the period of a history's increments, and their names."""
    names = sorted({header.name.text for header in headers})
    more = f" and {len(names) - _NAMED_FILES} more" if len(names) > _NAMED_FILES else ""
    return f"{_span(headers)} ({', '.join(names[:_NAMED_FILES])}{more})"
