# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reads the leases in a database, with the number of keys that each would delete (etcd 3.7.3 server/lease)."""

from __future__ import annotations

import array
import bisect
import typing as t

from ..spill import SpilledPartitions
from .database import ReadAt
from .database_pages import Database
from .database_records import attached_lease, lease_ttl
from .database_walk import Content, walk
from .key_count import read_key

_ID_RANGE = 1 << 64


class Lease(t.NamedTuple):
    """A lease with its granted TTL in seconds. etcd does not store when a lease was last renewed."""

    ttl: int
    lease_id: int
    key_count: int


class LeaseIds:
    """The IDs of the leases in a database, in 8 bytes each. The constructor raises InvalidDatabase and DamagedPage."""

    def __init__(self, read_at: ReadAt) -> None:
        self.ids = array.array("Q", (_lease_id(key) for key, _record in Database(read_at).items(b"lease")))

    def __contains__(self, lease_id: object) -> bool:
        return isinstance(lease_id, int) and self.position(lease_id) is not None

    def position(self, lease_id: int) -> int | None:
        """Returns the position in `ids` of a signed or unsigned ID, or None."""
        unsigned = lease_id % _ID_RANGE
        position = bisect.bisect_left(self.ids, unsigned)
        return position if unsigned in self.ids[position : position + 1] else None


def read_leases(read_at: ReadAt) -> t.Iterator[Lease]:
    """Yields the leases in the order of their IDs. Raises InvalidDatabase and DamagedPage."""
    leases = LeaseIds(read_at)
    if not leases.ids:
        return
    versions = SpilledPartitions()

    def add_version(_revision: bytes, content: Content, start: int, end: int) -> None:
        if start < end:
            key_hash = hash(read_key(content, start))
            versions.add(key_hash, (key_hash, attached_lease(content, start, end)))

    walk(read_at, {b"key": add_version})
    key_counts = array.array("I", [0]) * len(leases.ids)
    for partition in versions:
        for position in map(leases.position, filter(None, dict(partition).values())):
            if position is not None:
                key_counts[position] += 1
    for (key, record), key_count in zip(Database(read_at).items(b"lease"), key_counts):
        yield Lease(lease_ttl(record, 0, len(record)), _lease_id(key), key_count)


def _lease_id(key: bytes) -> int:
    return int.from_bytes(key, "big") % _ID_RANGE
