# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reads and writes keys in a running cluster, within its limits and across a change of its leader."""

from __future__ import annotations

import functools
import typing as t

from ..._client import errors, transactions
from ..._client.errors import EtcdError
from ..._core.keys.patterns import prefix_end
from ..._core.keys.restore import Live, Record, split_index
from ..cluster.changeable import observe_changeable
from ..cluster.safe_revision import find_safe_revision
from ..cluster.waiting import Waiter

if t.TYPE_CHECKING:
    from ..._client.endpoint import Endpoint, TxnResult
    from ..._core.state.model import Cluster
    from ..cluster.endpoint_pool import EndpointPool

Value = t.TypeVar("Value")

# etcd's default for max-txn-ops. etcd does not report its limits, so a batch shrinks when one is rejected.
_BATCH_KEYS = 128
# Far below max-request-bytes, so that other clients' writes do not wait long.
_BATCH_BYTES = 256 * 1024
_PAGE_DIVISOR = 16
_CACHED_LEASES = 1024
_RETRY_SECONDS = 0.2
_TRANSIENT = errors.UNCERTAIN | {errors.TOO_MANY_REQUESTS}
OVER_LIMIT = (errors.TOO_MANY_OPS, errors.TOO_LARGE)


class Keyspace:
    """A client that reads and writes the keys of a running cluster in batches.

    All methods raise Refused and EtcdError. A request is retried for up to `wait_timeout` seconds.
    """

    def __init__(self, pool: EndpointPool, wait_timeout: float) -> None:
        self._pool = pool
        self._wait_timeout = wait_timeout
        self._max_keys = _BATCH_KEYS
        self._max_bytes = _BATCH_BYTES
        self.cluster = self._await_quorum()
        self.retries = 0
        self.is_lease_gone = functools.lru_cache(_CACHED_LEASES)(self._is_lease_gone)

    def batches(
        self, records: t.Iterable[Record], is_attached: t.Callable[[Record], bool] = lambda _record: False
    ) -> t.Iterator[list[Record]]:
        """Yields the records in batches that fit into one transaction.

        A record for which `is_attached` is true stays with its predecessor, as far as the limits allow.
        """
        batch: list[Record] = []
        size = 0
        for record in records:
            batch.append(record)
            size += record.size
            while len(batch) > 1 and (len(batch) > self._max_keys or size > self._max_bytes):
                end = split_index(batch, is_attached)
                yield batch[:end]
                batch = batch[end:]
                size = sum(kept.size for kept in batch)
        if batch:
            yield batch

    def shrink(self, rejected: t.Sequence[Record], code: str) -> None:
        """Limits later batches to half of a batch of several keys that etcd has rejected.

        The error `code` says whether the number of keys or the size in bytes was too large.
        """
        if code == errors.TOO_MANY_OPS:
            self._max_keys = len(rejected) // 2
        else:
            self._max_bytes = sum(record.size for record in rejected) // 2

    def compare(self, batch: t.Sequence[Record]) -> list[Live]:
        """Returns for each record the revision of its key in the cluster, and whether the value there is the same."""
        if len(batch) == 1:
            return [self._compare_one(batch[0])]
        try:
            stored = self._endpoint().txn(transactions.read_values(record.key for record in batch)).found
        except EtcdError as error:
            if error.code == errors.TOO_MANY_OPS:
                self.shrink(batch, error.code)
                comparisons = []
                for smaller_batch in self.batches(batch):
                    comparisons += self.compare(smaller_batch)
                return comparisons
            # The cluster's values may be too large for one response. Any other error occurs again.
            return list(map(self._compare_one, batch))
        comparisons = []
        for key, value, _lease, _revision in batch:
            if key in stored:
                comparisons.append(Live(stored[key].mod_revision, stored[key].value == value, stored[key].lease))
            else:
                comparisons.append(Live())
        return comparisons

    def read(self, key: bytes) -> bytes | None:
        """Returns the value of a key, or None if the key does not exist."""
        stored = self._txn(transactions.read_values([key])).found.get(key)
        return stored.value if stored else None

    def read_prefix(self, prefix: bytes) -> t.Iterator[tuple[bytes, bytes]]:
        """Yields the keys below a prefix with their values. It reads a page at a time, so they are no snapshot."""
        start = prefix
        limit = _BATCH_KEYS
        while True:
            try:
                result = self._txn(transactions.read_range(start, prefix_end(prefix), limit))
            except EtcdError:
                # The values may be too large for one response. Any other error occurs again.
                if limit == 1:
                    raise
                limit = limit // _PAGE_DIVISOR or 1
                continue
            yield from ((key, stored.value) for key, stored in result.found.items())
            if result.total <= len(result.found):
                return
            start = max(result.found) + b"\0"

    def put(self, batch: t.Sequence[Record]) -> int | None:
        """Writes the records in one transaction, provided that each key is still at its record's `mod_revision`.

        Returns the revision of the writes, or None if one of these guards has failed. The guards make a retry safe.
        """
        result = self._txn(transactions.put_guarded(batch))
        return result.revision if result.succeeded else None

    def was_written(self, key: bytes, revision: int) -> bool:
        """Returns whether the history has a put of the key at this revision; True if the revision is compacted."""
        try:
            stored = self._txn(transactions.read_at_revision(key, revision)).found
        except EtcdError as error:
            if error.code != errors.COMPACTED_REVISION:
                raise
            # After a compaction, etcd's acknowledgment of the put is the only evidence.
            return True
        return key in stored and stored[key].mod_revision == revision

    def safe_revision(self) -> int | None:
        """Returns a recent revision at which a compaction loses no key, or None if the search fails."""
        newest = min(status.revision for status in self.cluster.statuses)
        try:
            return find_safe_revision(self._endpoint(), self.cluster, newest)
        except EtcdError:
            return None

    def _compare_one(self, record: Record) -> Live:
        """Compares a record with its key in the cluster. etcd does the comparison, and so need not send the value."""
        try:
            result = self._txn(transactions.compare_value(record.key, record.value, needs_lease=bool(record.lease)))
        except EtcdError as error:
            if error.code != errors.TOO_LARGE:
                raise
            # The put will be rejected too, and is reported then.
            result = self._txn(transactions.read_at_revision(record.key, 0))._replace(succeeded=False)
        stored = result.found.get(record.key)
        if not stored:
            return Live()
        return Live(stored.mod_revision, result.succeeded, stored.lease)

    def _is_lease_gone(self, lease: int) -> bool:
        """Returns whether a lease no longer exists in the cluster; False for 0, which means no lease."""
        return lease != 0 and not self._send(lambda endpoint: endpoint.lease_ttl(lease))

    def _txn(self, request: dict[str, t.Any]) -> TxnResult:
        return self._send(lambda endpoint: endpoint.txn(request))

    def _send(self, request: t.Callable[[Endpoint], Value]) -> Value:
        """Sends a request to a voting member. After a transient error, waits for quorum and retries."""
        clock = self._pool.clock
        deadline = clock.monotonic() + self._wait_timeout
        while True:
            try:
                return request(self._endpoint())
            except EtcdError as error:
                if error.code not in _TRANSIENT or clock.monotonic() >= deadline:
                    raise
            self.retries += 1
            clock.sleep(_RETRY_SECONDS)
            self.cluster = self._await_quorum()

    def _endpoint(self) -> Endpoint:
        """Returns the endpoint of a voting member, preferably the leader."""
        # With quorum, a voting member responds.
        return t.cast("Endpoint", self._pool.voter_endpoint(self.cluster))

    def _await_quorum(self) -> Cluster:
        return observe_changeable(self._pool, Waiter(self._pool.clock, self._wait_timeout, self._wait_timeout))
