# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Finds the puts to selected keys that later sources have, and that both a backup and the running cluster lack."""

from __future__ import annotations

import bisect
import math
import typing as t
from dataclasses import dataclass, replace

from .later_puts import checksum
from .patterns import TO_THE_END, Selection


@dataclass
class Put:
    """The last put to a key. Its value exists from `position` until just before `deleted`."""

    position: int
    checksum: int
    lease: int
    deleted: float = math.inf


class Source:
    """The last puts to the selected keys in the snapshot `path`, or in its increments. The cluster itself has no path.

    The role's `variable` selects one of its states, from the position `first` to `last`.
    """

    def __init__(self, selection: Selection, path: str, variable: str, first: int, last: int) -> None:
        self.path = path
        self.variable = variable
        self.puts: dict[bytes, Put] = {}
        # The last position, and those just before a deletion.
        self.stops = {last}
        self._selection = selection
        self._first = first

    def put(self, position: int, key: bytes, value: bytes, lease: int) -> None:
        if self._selection.matches(key):
            self.puts[key] = Put(position, checksum(value, lease), lease)

    def delete(self, position: int, key: bytes, range_end: bytes = b"") -> None:
        if not self._selection.may_overlap(key, range_end):
            return
        self.stops.add(max(position - 1, self._first))
        keys = [key]
        if range_end:
            keys = [name for name in self.puts if key <= name and (name < range_end or range_end == TO_THE_END)]
        for put in filter(None, map(self.puts.get, keys)):
            put.deleted = min(put.deleted, position)

    def continued(self, first: int, last: int) -> Source:
        """Returns the source for the entries `first` to `last`, which begins with this snapshot's last state."""
        source = Source(self._selection, self.path, "restore_until", first, last)
        source.puts = {key: replace(self.puts[key], position=first) for key in self.values()}
        return source

    def values(self) -> dict[bytes, int]:
        """Returns the checksums of the keys in the last state."""
        return {key: put.checksum for key, put in self.puts.items() if put.deleted == math.inf}


def lost_values(
    sources: t.Iterable[Source], saved: t.Mapping[bytes, int], present: t.Container[bytes], leases: t.Container[int]
) -> dict[bytes, int]:
    """Returns the checksums of the last values that a restore of the `saved` ones would lack.

    `sources` are in the order of time. `present` and `leases` are the cluster's keys and leases.
    """
    last_puts = {key: put for source in sources for key, put in source.puts.items()}
    return {
        key: put.checksum
        for key, put in last_puts.items()
        if key not in present and put.checksum != saved.get(key) and (not put.lease or put.lease in leases)
    }


def best_state(source: Source, lost: t.Mapping[bytes, int]) -> tuple[int, set[bytes]]:
    """Returns the first of a source's stops that has the most of the lost values, and their keys."""
    puts = {key: put for key, put in source.puts.items() if put.checksum == lost.get(key)}
    starts = sorted(put.position for put in puts.values())
    ends = sorted(put.deleted for put in puts.values())
    stop = max(sorted(source.stops), key=lambda stop: bisect.bisect(starts, stop) - bisect.bisect(ends, stop))
    return stop, {key for key, put in puts.items() if put.position <= stop < put.deleted}
