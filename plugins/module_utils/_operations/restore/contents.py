# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reads what the plan of a restore needs from a verified snapshot, on the machine that has the file."""

from __future__ import annotations

import os
import typing as t
from collections import Counter

from ..._core.backup.snapshots import Snapshot
from ..._core.records.snapshots import LeaseGroup
from ..._formats.bbolt.database_content import read_content
from ..._formats.bbolt.leases import Lease, read_leases
from ..backup.snapshot_records import snapshot_data, time_text
from ..data.database_file import open_database
from ..data.known_state import stable_put_digests
from .root_password import read_root_hash


class Contents(t.TypedDict):
    """The facts about a snapshot that the plan of a restore needs.

    `root_hash` is the hash of the root password in hexadecimal, or None without authentication. It must not become a
    task's result.
    """

    modified: str
    raft_index: int
    term: int
    auth_revision: int
    put_digests: list[tuple[int, int]]
    origin: str
    leases: list[LeaseGroup]
    database_size: int
    key_count: int | None
    root_hash: str | None


def read_contents(file: str, unpacked: str, key_count: int | None) -> Contents:
    """Describes the snapshot `unpacked`, with the modification time of the original `file`. Raises OSError."""
    with open_database(unpacked) as (read_at, _size, _in_use):
        database = read_content(read_at)
        put_digests = stable_put_digests(read_at, database)
        leases = _group_by_ttl(read_leases(read_at))
    root_hash = read_root_hash(unpacked)
    return {
        "modified": time_text(os.path.getmtime(file)),
        "raft_index": database.consistent_index or 0,
        "term": database.known_term,
        "auth_revision": database.auth_revision or 0,
        "put_digests": put_digests,
        "origin": database.origin,
        "leases": leases,
        "database_size": database.size,
        "key_count": key_count,
        "root_hash": None if root_hash is None else root_hash.hex(),
    }


def _group_by_ttl(leases: t.Iterable[Lease]) -> list[LeaseGroup]:
    key_counts: Counter[int] = Counter()
    for lease in leases:
        key_counts[lease.ttl] += lease.key_count
    return [{"ttl": ttl, "key_count": key_count} for ttl, key_count in sorted(key_counts.items()) if key_count]


def describe_snapshot(snapshot: Snapshot) -> dict[str, t.Any]:
    """Returns `snapshot` and `contents` for a module's result. The snapshot's keys must be counted. Raises OSError."""
    contents = read_contents(snapshot.path, snapshot.path, snapshot.key_count)
    return {"snapshot": snapshot_data(snapshot), "contents": contents}
