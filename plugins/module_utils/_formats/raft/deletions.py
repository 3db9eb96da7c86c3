# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# Note that this module util is **PRIVATE** to the collection. It can have breaking changes at any time.
# Do not use this from other collections or standalone plugins/modules!
"""Finds the largest and the latest deletions in WAL entries, in constant memory.

An entry has a key range, but not the number of deleted keys. That is estimated from a sample of the keys, as if every
request had succeeded.
"""

from __future__ import annotations

import bisect
import heapq
import typing as t
import zlib
from collections import deque

from ..wire_format import Fields, decode
from .continuation import data_request, writes

_MAX_SAMPLE = 20_000
# More than are shown, because a later term may overwrite some.
_KEPT = 50
_TO_THE_END = b"\0"


class Deletion(t.NamedTuple):
    """An entry that deletes keys. `key` and `range_end` are those of its largest range."""

    key_count: int
    entry: int
    term: int
    user: str
    key: bytes
    range_end: bytes


class KeySample:
    """The existing keys whose checksum is a multiple of `_scale`."""

    def __init__(self) -> None:
        self._keys: list[bytes] = []
        self._scale = 1

    def put(self, key: bytes) -> None:
        if zlib.crc32(key) % self._scale:
            return
        position = bisect.bisect_left(self._keys, key)
        if self._keys[position : position + 1] != [key]:
            self._keys.insert(position, key)
        if len(self._keys) > _MAX_SAMPLE:
            self._scale *= 2
            self._keys = [one for one in self._keys if not zlib.crc32(one) % self._scale]

    def delete(self, key: bytes, range_end: bytes = b"") -> int:
        """Returns the estimated number of deleted keys."""
        if not range_end and zlib.crc32(key) % self._scale:
            return 1
        first = bisect.bisect_left(self._keys, key)
        end = len(self._keys) if range_end == _TO_THE_END else bisect.bisect_left(self._keys, range_end or key + b"\0")
        del self._keys[first:end]
        return max(0, end - first) * (self._scale if range_end else 1)


class Deletions:
    """`keys` are those that exist before the first entry."""

    def __init__(self, keys: KeySample) -> None:
        self._keys = keys
        self._largest: list[Deletion] = []
        self._latest: deque[Deletion] = deque(maxlen=_KEPT)

    def add(self, entry: Fields) -> None:
        """Raises Malformed."""
        request, ranges = data_request(entry) or {}, []
        for name, content in writes(request):
            fields = decode("KeyRequest" if name == "put" else "DeleteRangeRequest", content)
            key, range_end = fields.get("key", b""), fields.get("range_end", b"")
            if name == "put":
                self._keys.put(key)
            else:
                ranges.append((self._keys.delete(key, range_end), key, range_end))
        if ranges:
            user = decode("RequestHeader", request.get("header", b"")).get("username", "")
            count = sum(one[0] for one in ranges)
            self._note(Deletion(count, entry["Index"], entry.get("Term", 0), user, *max(ranges)[1:]))

    def _note(self, found: Deletion) -> None:
        if found.range_end:
            found = found._replace(key_count=found.key_count + self._if_repeated(found))
        self._latest.append(found)
        (heapq.heappush if len(self._largest) < _KEPT else heapq.heappushpop)(self._largest, found)

    def _if_repeated(self, found: Deletion) -> int:
        """If it deletes nothing after another user or leader had the same request, that one may have failed."""
        same = (one for one in self._largest if (one.key, one.range_end) == (found.key, found.range_end))
        earlier = max(same, key=lambda one: one.entry, default=found)
        is_retry = not found.key_count and (earlier.user, earlier.term) != (found.user, found.term)
        return earlier.key_count if is_retry else 0

    def notable(self, count: int, is_committed: t.Callable[[int, int], bool]) -> list[Deletion]:
        """The `count` largest and the `count` latest, in log order. `is_committed` takes an index and a term."""
        largest, latest = (
            [one for one in some if is_committed(one.entry, one.term)] for some in (self._largest, self._latest)
        )
        return sorted({*heapq.nlargest(count, largest), *latest[-count:]}, key=lambda one: one.entry)
