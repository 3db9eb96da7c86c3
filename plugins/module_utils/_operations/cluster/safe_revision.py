# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Finds a revision at which a compaction loses no key. It only reads past revisions, so clients may keep writing."""

from __future__ import annotations

import typing as t

from ..._client import errors, transactions
from ..._client.errors import EtcdError
from ..._core.health.compaction import candidate_revisions, keys_per_page, may_lose_keys

if t.TYPE_CHECKING:
    from ..._client.endpoint import Endpoint
    from ..._core.state.model import Cluster

_FIRST_KEY = b"\0"
_PAGE_TIMEOUT_SECONDS = 60.0


def find_safe_revision(endpoint: Endpoint, cluster: Cluster, newest: int) -> int | None:
    """Returns `newest` or an earlier revision that is safe or already compacted, or else None. Raises EtcdError."""
    if not may_lose_keys(cluster):
        return newest
    db_size = max(status.db_size for status in cluster.statuses)
    for revision in candidate_revisions(newest):
        try:
            if not _recreates_a_key(endpoint, revision, db_size):
                return revision
        except EtcdError as error:
            if error.code != errors.COMPACTED_REVISION:
                raise
            # The revision before it is gone, so etcd will reject a compaction at this one.
            return revision
    return None


def _recreates_a_key(endpoint: Endpoint, revision: int, db_size: int) -> bool:
    """Returns whether the transaction at `revision` has deleted a key and put it again."""
    key_count = endpoint.txn(transactions.list_keys(_FIRST_KEY, revision - 1, 1), _PAGE_TIMEOUT_SECONDS).total
    created = _created_keys(endpoint, revision, keys_per_page(key_count, db_size))
    return any(endpoint.txn(transactions.read_at_revision(key, revision - 1)).found for key in created)


def _created_keys(endpoint: Endpoint, revision: int, limit: int) -> t.Iterator[bytes]:
    """Yields the keys that were created at `revision`. Lists at most `limit` keys with each request."""
    # With the filter min_create_revision, etcd would ignore the limit and load the whole keyspace into memory.
    start = _FIRST_KEY
    while True:
        try:
            page = endpoint.txn(transactions.list_keys(start, revision, limit), _PAGE_TIMEOUT_SECONDS).found
        except EtcdError as error:
            if limit == 1 or error.code in (errors.COMPACTED_REVISION, *errors.UNCERTAIN):
                raise
            # The keys may be too long for one response. Any other error occurs again.
            limit //= 2
            continue
        yield from (key for key, stored in page.items() if stored.create_revision == revision)
        if len(page) < limit:
            return
        start = max(page) + b"\0"
