# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Finds the puts to selected keys that later sources have, and that both a backup and the running cluster lack."""

from __future__ import annotations

import bisect
import itertools
import math
import typing as t

from ..state.partitions import Partitions
from .later_puts import checksum
from .patterns import TO_THE_END, Selection


class Put(t.NamedTuple):
    """The last put to a key. Its value exists from `position` until just before `deleted`."""

    position: int
    checksum: int
    lease: int
    deleted: float = math.inf

    def deleted_by(self, position: float) -> Put:
        return self._replace(deleted=position) if position < self.deleted else self


class Source:
    """The last puts to the selected keys in the snapshot `path`, or in its increments. The cluster itself has no path.

    The role's `variable` selects one of its states, from the position `first` to `last`. The empty `storage` gets
    the writes.
    """

    def __init__(
        self, selection: Selection, path: str, variable: str, first: int, last: int, storage: Partitions
    ) -> None:
        self.path = path
        self.variable = variable
        self._selection = selection
        self._first = first
        self._last = last
        # Each has the key, the position, the checksum or None for a deletion, the lease, and the next range's number.
        self._writes = storage
        self._ranges: list[tuple[int, bytes, bytes]] = []

    def put(self, position: int, key: bytes, value: bytes, lease: int) -> None:
        if self._selection.matches(key):
            self._writes.add(key, (key, position, checksum(value, lease), lease, len(self._ranges)))

    def delete(self, position: int, key: bytes, range_end: bytes = b"") -> None:
        if not self._selection.may_overlap(key, range_end):
            return
        if range_end:
            self._ranges.append((position, key, range_end))
        else:
            self._writes.add(key, (key, position, None, 0, 0))

    def continued(self, first: int, last: int, storage: Partitions) -> Source:
        """Returns the source for the entries `first` to `last`, which begins with this snapshot's last state."""
        for puts in self.partitions():
            for key, put in _present(puts).items():
                storage.add(key, (key, first, put.checksum, put.lease, 0))
        return Source(self._selection, self.path, "restore_until", first, last, storage)

    def stops(self) -> t.Iterator[int]:
        """Yields the last position, and those just before a deletion."""
        yield self._last
        deletions = (position for writes in self._writes for _key, position, value, *_rest in writes if value is None)
        for position in itertools.chain(deletions, (position for position, _start, _end in self._ranges)):
            yield max(position - 1, self._first)

    def partitions(self) -> t.Iterator[dict[bytes, Put]]:
        """Yields the last puts by key, for one partition of the keys at a time."""
        for writes in self._writes:
            puts = {}
            next_ranges = {}
            for key, position, value, lease, next_range in writes:
                if value is not None:
                    puts[key] = Put(position, value, lease)
                    next_ranges[key] = next_range
                elif key in puts:
                    puts[key] = puts[key].deleted_by(position)
            yield {key: put.deleted_by(self._range_deletion(key, next_ranges[key])) for key, put in puts.items()}

    def _range_deletion(self, key: bytes, next_range: int) -> float:
        """Returns the position at which the range with this number, or a later one, has first deleted a key."""
        for position, start, end in self._ranges[next_range:]:
            if start <= key and (key < end or end == TO_THE_END):
                return position
        return math.inf


def _present(puts: t.Mapping[bytes, Put]) -> dict[bytes, Put]:
    return {key: put for key, put in puts.items() if put.deleted == math.inf}


def lost_values(
    sources: t.Iterable[Source], backup: Source, cluster: Source, leases: t.Container[int]
) -> dict[bytes, int]:
    """Returns the checksums of the last values that the cluster would lack after a restore of the backup's.

    `sources` are in the order of time. `leases` are the cluster's.
    """
    lost = {}
    for saved_puts, live_puts, *later in zip(*(source.partitions() for source in (backup, cluster, *sources))):
        saved = {key: put.checksum for key, put in _present(saved_puts).items()}
        present = _present(live_puts)
        last_puts = {key: put for puts in later for key, put in puts.items()}
        for key, put in last_puts.items():
            if key not in present and put.checksum != saved.get(key) and (not put.lease or put.lease in leases):
                lost[key] = put.checksum
    return lost


def best_state(source: Source, lost: t.Mapping[bytes, int]) -> tuple[int, set[bytes]]:
    """Returns the first of a source's stops that has the most of the lost values, and their keys."""
    puts = {key: put for part in source.partitions() for key, put in part.items() if put.checksum == lost.get(key)}
    starts = sorted(put.position for put in puts.values())
    ends = sorted(put.deleted for put in puts.values())
    stop = max(source.stops(), key=lambda stop: (bisect.bisect(starts, stop) - bisect.bisect(ends, stop), -stop))
    return stop, {key for key, put in puts.items() if put.position <= stop < put.deleted}
