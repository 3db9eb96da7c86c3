# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# Note that this module util is **PRIVATE** to the collection. It can have breaking changes at any time.
# Do not use this from other collections or standalone plugins/modules!
"""Estimates in constant memory which keys exist while a WAL is read, as if every request had succeeded."""

from __future__ import annotations

import binascii
import bisect
import typing as t
from collections import OrderedDict

from .patterns import TO_THE_END

_MAX_SAMPLE = 20_000
_MAX_RECENT = 10_000

Key = t.TypeVar("Key")
Value = t.TypeVar("Value")


class Recent(t.Generic[Key, Value]):
    """Keeps the values that were stored last."""

    def __init__(self, limit: int = _MAX_RECENT) -> None:
        self.items: OrderedDict[Key, Value] = OrderedDict()
        self._limit = limit

    def store(self, key: Key, value: Value) -> Value | None:
        """Returns the value that had to make room, if any."""
        self.items[key] = value
        self.items.move_to_end(key)
        return self.items.popitem(last=False)[1] if len(self.items) > self._limit else None


class KeySample:
    """The existing keys whose checksum is a multiple of `scale`, in order."""

    def __init__(self, keys: t.Iterable[bytes] = (), scale: int = 1) -> None:
        self.keys = list(keys)
        self.scale = scale

    def put(self, key: bytes) -> bool | None:
        """Returns whether the key is new, or None if it is outside the sample."""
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

    def delete(self, key: bytes, range_end: bytes = b"") -> int:
        """Returns the estimated number of deleted keys."""
        if not range_end and not self._is_sampled(key):
            return 1
        first = bisect.bisect_left(self.keys, key)
        end = len(self.keys) if range_end == TO_THE_END else bisect.bisect_left(self.keys, range_end or key + b"\0")
        del self.keys[first:end]
        return max(0, end - first) * (self.scale if range_end else 1)

    def _is_sampled(self, key: bytes) -> bool:
        return binascii.crc32(key) % self.scale == 0
