# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Searches a snapshot's own history for deletions: the writes since its last compaction. Changes nothing."""

from __future__ import annotations

import typing as t

from ..._core.keys.kubernetes.layout import MANAGER_LEASE
from ..._core.records.keys import KeyHistoryData
from ..._formats.bbolt.database_content import read_content
from ..._formats.kubernetes_objects import lease_renewal
from ..._formats.raft.key_writes import LoggedWrite
from ..._formats.wire_format import Fields
from ..data.database_file import open_database
from .outline import outline_of
from .search import Search
from .sources import read_leases, stored_writes

# Bounds the memory. The expiry of further keys is listed as a deletion.
_MAX_EXPIRING_KEYS = 200_000


class _ExpiringKeys:
    """The keys whose lease has ended before the snapshot. Their deletions are no accidents, and cannot be undone."""

    def __init__(self, leases: t.Container[int]) -> None:
        self._leases = leases
        self._hashes: set[int] = set()

    def add(self, fields: Fields) -> bool:
        """Records a put or a deletion. Returns whether the key had such a lease until then."""
        key_hash = hash(fields["key"])
        was_expiring = key_hash in self._hashes
        self._hashes.discard(key_hash)
        lease = fields.get("lease", 0)
        if lease and lease not in self._leases and len(self._hashes) < _MAX_EXPIRING_KEYS:
            self._hashes.add(key_hash)
        return was_expiring


def search_history(snapshot: str, patterns: t.Sequence[str] = (), source_revision: int | None = None) -> KeyHistoryData:
    """Returns the groups of deletions in a verified snapshot, and the writes to the keys that match `patterns`.

    `source_revision` is that of the keys to restore, if it is known. Raises OSError.
    """
    with open_database(snapshot) as (read_at, _size, _in_use):
        content = read_content(read_at)
        first = max(content.compacted_revision or 0, 1)
        last = content.revision or first
        search = Search(outline_of(snapshot, patterns, first), patterns, source_revision or 0)
        expiring = _ExpiringKeys(read_leases(snapshot))
        begins_at = 0
        for revision, fields, is_deletion, is_bulk in stored_writes(read_at, last):
            was_expiring = expiring.add(fields)
            value = None if is_deletion else fields.get("value", b"")
            if revision <= first:
                if value and fields["key"].endswith(MANAGER_LEASE):
                    begins_at = max(begins_at, lease_renewal(value))
            elif not (is_deletion and was_expiring):
                is_update = fields.get("create_revision", revision) < revision
                search.add(LoggedWrite(revision, "", fields["key"], b"", value, is_update), is_bulk)
    return {**search.finish(), "first_revision": first, "last_revision": last, "begins_at": begins_at}
