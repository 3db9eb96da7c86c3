# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Replicates every change from one cluster to another, exactly once and in order, across membership changes."""

from __future__ import annotations

import itertools
import math
from collections.abc import Iterator, Sequence
from concurrent.futures import ThreadPoolExecutor
from types import TracebackType
from typing import Any

from etcd_testbed import Cluster, waiting
from etcd_testbed.gateway import GatewayError, decoded, encoded
from tests.robustness.traffic.endpoints import live_members
from tests.robustness.traffic.history import Change, Transaction
from tests.robustness.traffic.watching import ALL_KEYS, messages

REVISION = "mirror/revision"
"""The key in the target that holds the last fully replicated revision of the source."""
MOST_CHANGES = 100
"""The maximum number of changes per transaction. etcd allows 128 operations (--max-txn-ops)."""
QUIET_SECONDS = 0.5
"""The idle time after which the watch moves to another member, because a removed member stays silent forever."""
REQUEST_SECONDS = 0.5
RECOVERY_SECONDS = 20.0
"""The time allowed for the target to elect a leader on a busy machine."""


class AnotherMirror(Exception):
    """Another writer has changed the replicated revision in the target."""


class Mirror:
    """A context manager that replicates the source to the target in the background.

    The progress is stored in the target, in the same transaction as the changes. The next mirror resumes from there,
    and a late or duplicate request has no effect.
    """

    def __init__(self, source: Cluster, target: Cluster) -> None:
        self._source = source
        self._target = target
        self._sources = live_members(source)
        self._targets = live_members(target)
        self._turns = itertools.count()
        self._last = math.inf
        self._thread = ThreadPoolExecutor(1, "mirror")
        self.revision = int(target.get(REVISION) or 0)
        """The last fully replicated revision of the source."""
        self.changes = 0
        """The number of changes that this mirror has applied to the target."""

    def copy(self, revision: int) -> int:
        """Copies the source's keys at `revision` to the empty target, and returns their number."""
        self._target.put(REVISION, str(self.revision))
        copied = tuple(Change(key, value) for key, value in contents(self._source, revision))
        self._replicate(Transaction(revision, copied))
        return len(copied)

    def __enter__(self) -> Mirror:
        self._running = self._thread.submit(self._follow)
        return self

    def __exit__(
        self, kind: type[BaseException] | None, problem: BaseException | None, trace: TracebackType | None
    ) -> None:
        self._last = 0
        self._thread.shutdown()

    def finish(self, revision: int) -> None:
        """Waits until `revision` is replicated, and stops replicating."""
        self._last = revision
        self._running.result()

    def _follow(self) -> None:
        while self.revision < self._last:
            for member in self._sources():
                try:
                    for delivered in messages(self._source.gateway_of(member.url), self.revision + 1, QUIET_SECONDS):
                        for transaction in delivered:
                            self._replicate(transaction)
                        if self.revision >= self._last:
                            return
                except (OSError, GatewayError):
                    continue

    def _replicate(self, transaction: Transaction) -> None:
        """Applies a transaction to the target, in chunks if it is too large. The last chunk records the revision."""
        *parts, last = _chunks(transaction.changes)
        for part in parts:
            self._commit(part, self.revision)
        self._commit(last, transaction.revision)
        self.revision = transaction.revision
        self.changes += len(transaction.changes)

    def _commit(self, changes: Sequence[Change], revision: int) -> None:
        request = {
            "compare": [_revision_guard(self.revision)],
            "success": [*map(_operation, changes), _operation(Change(REVISION, str(revision)))],
            "failure": [{"request_range": {"key": encoded(REVISION)}}],
        }
        what = f"the target to take revision {revision}"
        answer = waiting.for_answer(what, lambda: self._send_to_target(request), RECOVERY_SECONDS)
        if not answer.get("succeeded"):
            # An earlier attempt may have succeeded although its response was lost.
            stored_revision = decoded(answer["responses"][0]["response_range"]["kvs"][0]["value"])
            if stored_revision != str(revision):
                raise AnotherMirror(f"the target is at revision {stored_revision}, and was left at {self.revision}")

    def _send_to_target(self, request: dict[str, Any]) -> dict[str, Any]:
        """Sends a transaction to the target's next member in turn, because the previous one may be down."""
        members = self._targets()
        member = members[next(self._turns) % len(members)]
        return self._target.gateway_of(member.url).call("/kv/txn", request, REQUEST_SECONDS)


def contents(cluster: Cluster, revision: int = 0) -> Iterator[tuple[str, str]]:
    """Yields each key except REVISION with its value, from a linearizable read at `revision` (0 means the latest)."""
    answer = cluster.leader.gateway.call("/kv/range", {**ALL_KEYS, "revision": revision})
    for record in answer.get("kvs", []):
        if (key := decoded(record["key"])) != REVISION:
            yield key, decoded(record.get("value", ""))


def _chunks(changes: Sequence[Change]) -> list[Sequence[Change]]:
    return [changes[start : start + MOST_CHANGES] for start in range(0, len(changes), MOST_CHANGES)] or [()]


def _revision_guard(revision: int) -> dict[str, str]:
    return {"key": encoded(REVISION), "target": "VALUE", "result": "EQUAL", "value": encoded(str(revision))}


def _operation(change: Change) -> dict[str, Any]:
    if change.value is None:
        return {"request_delete_range": {"key": encoded(change.key)}}
    return {"request_put": {"key": encoded(change.key), "value": encoded(change.value)}}
