# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Estimates in constant memory which keys exist while a WAL is read, as if every request had succeeded."""

from __future__ import annotations

import binascii
import bisect
import typing as t
from collections import OrderedDict

from .patterns import TO_THE_END, Selection
from .writes import Deletion, Write

_MAX_SAMPLE = 20_000
_MAX_RECENT = 10_000

Key = t.TypeVar("Key")
Value = t.TypeVar("Value")


class Recent(t.Generic[Key, Value]):
    """A mapping that keeps only the `limit` most recently stored items."""

    def __init__(self, limit: int = _MAX_RECENT) -> None:
        self.items: OrderedDict[Key, Value] = OrderedDict()
        self._limit = limit

    def store(self, key: Key, value: Value) -> None:
        self.items[key] = value
        self.items.move_to_end(key)
        if len(self.items) > self._limit:
            self.items.popitem(last=False)


class KeySample:
    """A bounded, sorted sample of the existing keys: those whose checksum is a multiple of `scale`."""

    def __init__(self, keys: t.Iterable[bytes] = (), scale: int = 1) -> None:
        self.keys = list(keys)
        self.scale = scale

    def put(self, key: bytes) -> bool | None:
        """Adds a key. Returns whether the key is new, or None if it is outside the sample."""
        if not self._is_sampled(key):
            return None
        position = bisect.bisect_left(self.keys, key)
        if self.keys[position : position + 1] == [key]:
            return False
        self.keys.insert(position, key)
        if len(self.keys) > _MAX_SAMPLE:
            self.scale *= 2
            self.keys = list(filter(self._is_sampled, self.keys))
        return True

    def delete(self, key: bytes, range_end: bytes = b"") -> list[bytes]:
        """Deletes a key or range, and returns its sampled keys. A single unsampled key is assumed to have existed."""
        if not range_end and not self._is_sampled(key):
            return [key]
        first = bisect.bisect_left(self.keys, key)
        end = len(self.keys)
        if range_end != TO_THE_END:
            end = bisect.bisect_left(self.keys, range_end or key + b"\0")
        deleted = self.keys[first:end]
        del self.keys[first:end]
        return deleted

    def has_prefix(self, prefix: bytes) -> bool:
        """Returns whether a sampled key begins with the prefix."""
        position = bisect.bisect_left(self.keys, prefix)
        return any(key.startswith(prefix) for key in self.keys[position : position + 1])

    def _is_sampled(self, key: bytes) -> bool:
        return binascii.crc32(key) % self.scale == 0


class ExistingKeys:
    """An estimate of the existing keys, which tells which keys a request has deleted, and when those were written.

    `selected` has only the keys of the selection, so that it is exact even in a large database.
    """

    def __init__(self, keys: KeySample, selected: KeySample, selection: Selection) -> None:
        self._keys = keys
        self._selected = selected
        self._selection = selection
        self._created: Recent[bytes, int] = Recent()
        self._written: Recent[bytes, int] = Recent()
        # The last deletion of each key or range.
        self._deleted: Recent[tuple[bytes, bytes], Deletion] = Recent()

    def put(self, write: Write) -> bool:
        """Records a put, and returns whether it has created the key."""
        is_missing = self._keys.put(write.key)
        if is_missing is None:
            is_missing = write.key not in self._created.items
        is_new = (is_missing or self.was_deleted(write.key)) and not write.is_update
        if is_new:
            self._deleted.items.pop((write.key, b""), None)
            self._created.store(write.key, write.entry)
        if not write.is_terminating:
            self._written.store(write.key, write.entry)
        if self._selection.matches(write.key):
            self._selected.put(write.key)
        return is_new

    def was_deleted(self, key: bytes) -> bool:
        """Returns whether the key was deleted and not created again. An update does not count: it may have failed."""
        return (key, b"") in self._deleted.items

    def delete(self, write: Write) -> Deletion:
        """Records a delete request, and returns an estimate of how many keys it has deleted and how old they were."""
        keys = self._keys.delete(write.key, write.range_end)
        key_count = len(keys)
        if write.range_end:
            # Each sampled key stands for this many.
            key_count *= self._keys.scale
        created = max((self._created.items.get(key, 0) for key in keys), default=0)
        deletion = Deletion(
            entry=write.entry,
            user=write.user,
            key=write.key,
            range_end=write.range_end,
            key_count=key_count,
            is_selected=self._delete_selected(write),
            # One transaction may put a key in one branch, and delete it in the other.
            created=min(created, write.entry - 1),
            written=max((self._written.items.get(key, 0) for key in keys), default=0),
            begun=write.entry,
            time=write.entry,
            removal_time=write.entry,
            is_bulk=write.is_bulk,
        )
        earlier = self._deleted.items.get((write.key, write.range_end))
        if not keys and earlier and earlier.user != write.user:
            # The same request of the other user may have been denied.
            deletion = deletion._replace(key_count=earlier.key_count, is_selected=earlier.is_selected)
        elif earlier and not write.range_end and deletion.written < earlier.entry:
            # The request is repeated, which the sample shows only for its own keys.
            deletion = deletion._replace(key_count=0)
        if deletion.key_count:
            self._deleted.store((write.key, write.range_end), deletion)
        return deletion

    def _delete_selected(self, write: Write) -> bool:
        """Applies a delete request to the keys that the user has selected. Returns whether it may have deleted any."""
        if not self._selection.may_overlap(write.key, write.range_end):
            return False
        return bool(self._selected.delete(write.key, write.range_end)) or self._selected.scale > 1
