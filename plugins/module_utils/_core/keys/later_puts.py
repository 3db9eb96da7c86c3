# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Finds the selected keys that were put after a backup and then deleted. The backup lacks their last values."""

from __future__ import annotations

import binascii
import functools
import typing as t
from dataclasses import dataclass

from ..records.keys import DeletionData, KeyCount, LostPutsData
from .existing import KeySample
from .kubernetes.layout import Layout
from .patterns import Selection, printable
from .restore import SHOWN_NAMES
from .writes import Write

# Bounds the memory. Once further keys are put, any deletion of a selected key may have lost a put.
MAX_KEYS = 10_000


def checksum(value: bytes, lease: int) -> int:
    return binascii.crc32(b"%d:%s" % (lease, value))


@dataclass
class _Puts:
    """The entries of the first and the last put to a key, and of the deletion that has followed them, or 0."""

    key: bytes
    first: int
    last: int
    lease: int = 0
    deleted: int = 0


class LaterPuts:
    """A search of the writes since a backup. `saved` has the checksums of selected keys in the backup."""

    def __init__(self, selection: Selection, saved: t.Mapping[bytes, int], layout: Layout) -> None:
        self._selection = selection
        self._saved = saved
        self._layout = layout
        self._puts: dict[bytes, _Puts] = {}
        self._present = KeySample()
        self._keys_by_lease: dict[int, set[bytes]] = {}
        # Stands for all keys beyond MAX_KEYS.
        self._surplus: _Puts | None = None
        self._selection_of = functools.lru_cache(maxsize=None)(Selection)

    def put(self, write: Write, value: bytes, lease: int) -> None:
        if write.is_terminating or not self._selection.matches(write.key):
            return
        earlier = self._puts.get(write.key)
        if earlier and earlier.deleted and write.is_update:
            # The request has failed, because it requires the key to exist.
            return
        self._forget(write.key)
        if write.key in self._saved and self._saved[write.key] == checksum(value, lease):
            return
        if len(self._puts) >= MAX_KEYS:
            self._surplus = self._surplus or _Puts(b"", write.entry, write.entry)
            return
        first = earlier.first if earlier and not earlier.deleted else write.entry
        self._puts[write.key] = _Puts(write.key, first, write.entry, lease)
        self._present.put(write.key)
        if lease:
            self._keys_by_lease.setdefault(lease, set()).add(write.key)

    def delete(self, write: Write) -> None:
        if not self._selection.may_overlap(write.key, write.range_end):
            return
        for puts in filter(None, map(self._puts.get, self._present.delete(write.key, write.range_end))):
            puts.deleted = write.entry
        if self._surplus and (write.range_end or write.key not in self._puts):
            self._surplus.deleted = self._surplus.deleted or write.entry

    def revoke(self, lease: int) -> None:
        """Forgets the keys of a lease that has ended, because no restore can bring them back."""
        for key in list(self._keys_by_lease.get(lease, ())):
            self._forget(key)

    def finish(self, groups: t.Sequence[DeletionData]) -> LostPutsData | None:
        """Returns the lost puts, or None. `groups` are the deletions of selected keys, the most notable first."""
        # A put and a deletion in one entry are the two branches of a transaction.
        deleted = [puts for puts in self._puts.values() if puts.first < puts.deleted]
        lost = [puts for puts in deleted if not self._is_part_of_deletion(puts, puts.first, groups)]
        surplus = [self._surplus] if self._surplus and self._surplus.deleted else []
        earliest = min(lost + surplus, key=lambda puts: puts.first, default=None)
        if earliest is None:
            return None
        stops = (group["until"] or 0 for group in groups)
        until = next((stop for stop in stops if stop >= earliest.first), earliest.deleted - 1)
        left = [puts for puts in lost if not self._has_last_value(puts, until, groups)]
        return {"keys": _count(lost), "may_have_more": bool(surplus), "until": until, "left": _count(left)}

    def _forget(self, key: bytes) -> None:
        puts = self._puts.pop(key, None)
        self._present.delete(key)
        if puts and puts.lease:
            self._keys_by_lease[puts.lease].remove(key)
            if not self._keys_by_lease[puts.lease]:
                del self._keys_by_lease[puts.lease]

    def _has_last_value(self, puts: _Puts, until: int, groups: t.Sequence[DeletionData]) -> bool:
        """Returns whether a replay to the entry `until` has the key as it was before its deletion."""
        if not puts.first <= until < puts.deleted:
            return False
        return puts.last <= until or self._is_part_of_deletion(puts, puts.last, groups)

    def _is_part_of_deletion(self, puts: _Puts, entry: int, groups: t.Sequence[DeletionData]) -> bool:
        """Returns whether Kubernetes was deleting the object at a put's entry. That put is a mark or a status."""
        during = [group for group in groups if (group["until"] or 0) < entry < puts.deleted <= group["last_index"]]
        is_covered = any(self._selection_of(tuple(group["patterns"])).matches(puts.key) for group in during)
        return is_covered and self._layout.parse(puts.key) is not None


def _count(lost: t.Sequence[_Puts]) -> KeyCount:
    return {"count": len(lost), "names": [printable(puts.key) for puts in lost[:SHOWN_NAMES]]}
