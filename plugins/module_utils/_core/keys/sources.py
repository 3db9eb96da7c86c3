# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Follows the selected keys through the writes of a snapshot's history, or of increments and a WAL."""

from __future__ import annotations

import bisect
import functools
import heapq
import itertools
import math
import typing as t

from ..records.keys import DeletionData
from ..state.partitions import Item, Partitions
from .patterns import TO_THE_END, Selection
from .writes import Write


class Put(t.NamedTuple):
    """The last put to a key. Its value exists from `position` until just before `ended`.

    It ends with a deletion, which makes it `is_gone`, or with Kubernetes' mark for one. Without a `checksum`, the
    source has only the key's deletion.
    """

    position: int = 0
    checksum: int | None = None
    lease: int = 0
    # The put follows the backup from which keys are restored.
    is_later: bool = False
    ended: float = math.inf
    is_gone: bool = False
    # A later request has deleted this key alone, and not as part of a range.
    has_own_deletion: bool = False

    @property
    def exists(self) -> bool:
        return self.ended == math.inf

    def has_value_of(self, other: Put) -> bool:
        return (self.checksum, self.lease) == (other.checksum, other.lease)

    def ended_by(self, position: int) -> Put:
        return self._replace(ended=min(position, self.ended))


class Extent(t.NamedTuple):
    """The states of a source. The role's `variable` selects one in the file `path`, which is "" for the cluster.

    `first` is the position of its first state, and the writes after `since` follow the backup to restore from.
    """

    path: str
    variable: str
    first: int
    since: int


class Source:
    """The writes to the selected keys up to the position `last`. They follow the last state of any `base`.

    The empty `storage` gets them. `groups` are the groups of deletions in them, if a search has found those.
    """

    def __init__(self, selection: Selection, extent: Extent, storage: Partitions, base: Source | None = None) -> None:
        self.selection = selection
        self.extent = extent
        self.last = extent.first
        self.groups: t.Sequence[DeletionData] = ()
        self.revoked_leases: set[int] = set()
        self._base = base
        # Each item has a serial number, and the fields of a Write.
        self._writes = storage
        self._ranges: list[Item] = []
        self._numbers = itertools.count()
        self._selection_of = functools.lru_cache(maxsize=None)(Selection)

    def add(self, write: Write) -> None:
        """Processes the next write."""
        self.last = max(self.last, write.entry)
        if write.is_revocation:
            self.revoked_leases.add(write.lease)
        elif write.range_end and self.selection.may_overlap(write.key, write.range_end):
            self._ranges.append((next(self._numbers), *write))
        elif not write.range_end and self.selection.matches(write.key):
            self._writes.add(write.key, (next(self._numbers), *write))

    def partitions(self, until: float = math.inf) -> t.Iterator[dict[bytes, Put]]:
        """Yields the last puts up to the position `until` by key, for one partition of the keys at a time."""
        bases = self._base.partitions() if self._base else itertools.repeat({})
        for base, writes in zip(bases, self._writes):
            first = self.extent.first
            existing = {key: put._replace(position=first) for key, put in base.items() if put.exists}
            keys = _Keys(existing, self.extent.since)
            for _number, *fields in heapq.merge(writes, self._ranges):
                write = Write(*fields)
                if write.entry > until:
                    continue
                if write.is_put:
                    keys.put(write, self._end_of_deletion(write))
                else:
                    keys.delete(write)
            yield keys.puts

    def _end_of_deletion(self, put: Write) -> int:
        """Returns the last position at which a deletion of the key shows that the put was a part of that deletion."""
        for group in self.groups:
            is_during = (group["until"] or 0) < put.entry < group["last_index"]
            is_kubernetes = put.is_object or group["namespaces"]
            if is_during and is_kubernetes and self._selection_of(tuple(group["patterns"])).matches(put.key):
                # This is a status, or a mark that is encrypted.
                return group["last_index"]
        # A put and a deletion in one entry are the two branches of a transaction.
        return put.entry


class _Keys:
    """The last `puts` to some keys, while the writes are applied to them."""

    def __init__(self, puts: dict[bytes, Put], since: int) -> None:
        self.puts = puts
        self._since = since
        self._existing = sorted(puts)
        # The put that is the key's last one again if the key is deleted up to some position, after that position.
        self._replaced: dict[bytes, tuple[int, Put]] = {}

    def put(self, write: Write, end_of_deletion: int) -> None:
        earlier = self.puts.get(write.key, Put())
        if write.is_update and earlier.is_gone:
            # The request has failed, because it requires the key to exist.
            return
        if write.key not in self.puts or earlier.is_gone:
            bisect.insort(self._existing, write.key)
        if write.is_terminating:
            self.puts[write.key] = earlier.ended_by(write.entry)._replace(is_gone=False)
            return
        if self._replaced.get(write.key, (0,))[0] < write.entry:
            self._replaced[write.key] = end_of_deletion, earlier.ended_by(write.entry)
        self.puts[write.key] = Put(write.entry, write.checksum, write.lease, write.entry > self._since)

    def delete(self, write: Write) -> None:
        start = bisect.bisect_left(self._existing, write.key)
        end = len(self._existing)
        if write.range_end != TO_THE_END:
            end = bisect.bisect_left(self._existing, write.range_end or write.key + b"\0")
        # A client also releases a lock that an accident has already deleted.
        deleted = self._existing[start:end] if write.range_end else [write.key]
        del self._existing[start:end]
        for key in deleted:
            end_of_deletion, replaced = self._replaced.pop(key, (0, Put()))
            put = replaced if write.entry <= end_of_deletion else self.puts.get(key, Put())
            is_own = write.entry > self._since and not (write.range_end or write.is_bulk)
            self.puts[key] = put.ended_by(write.entry)._replace(
                is_gone=True, has_own_deletion=put.has_own_deletion or is_own
            )
