# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reads the leases in a database, with the number of keys that each would delete (etcd 3.7.3 server/lease)."""

from __future__ import annotations

import typing as t
from collections import Counter

from .database import ReadAt
from .database_pages import Database
from .database_records import attached_lease, lease_ttl
from .database_walk import Content, walk
from .key_count import read_key


class Lease(t.NamedTuple):
    """A lease with its granted TTL in seconds. etcd does not store when a lease was last renewed."""

    ttl: int
    lease_id: int
    key_count: int


def read_leases(read_at: ReadAt) -> list[Lease]:
    """Returns the leases, the shortest first. Raises InvalidDatabase and DamagedPage."""
    if not any(Database(read_at).items(b"lease")):
        return []
    ttls: dict[int, int] = {}
    lease_of_key: dict[bytes, int] = {}

    def add_lease(key: bytes, content: Content, start: int, end: int) -> None:
        ttls[int.from_bytes(key, "big")] = lease_ttl(content, start, end)

    def add_version(_revision: bytes, content: Content, start: int, end: int) -> None:
        lease_id = attached_lease(content, start, end)
        if lease_id:
            lease_of_key[read_key(content, start)] = lease_id
        elif lease_of_key and start < end:
            lease_of_key.pop(read_key(content, start), None)

    walk(read_at, {b"key": add_version, b"lease": add_lease})
    key_counts = Counter(lease_of_key.values())
    return sorted(Lease(ttl, lease_id, key_counts[lease_id]) for lease_id, ttl in ttls.items())
