# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The store at each revision, replayed from the voters' data."""

from __future__ import annotations

from bisect import bisect_right
from collections import defaultdict
from collections.abc import Iterator

from .history import Change, History, Stored, Transaction


class Store:
    """All versions of the drivers' keys: after revision ``first``, up to revision ``last``."""

    def __init__(self, history: History) -> None:
        """Replays the first voter's transactions. The run's watches supply those that have been compacted since."""
        voter = history.replicas[0]
        by_revision = {txn.revision: txn for watch in history.watches for txn in watch.transactions}
        by_revision.update((txn.revision, txn) for txn in voter.watch.transactions)
        self.last = voter.watch.transactions[-1].revision if voter.watch.transactions else max(voter.compacted, 1)
        first = self.last
        while first in by_revision:
            first -= 1
        is_whole = first <= max(history.begins, 1)
        self.first = first if is_whole else voter.compacted
        self._by_revision = by_revision
        self._prefix = history.prefix
        self._revisions: defaultdict[str, list[int]] = defaultdict(list)
        self._versions: defaultdict[str, list[Stored | None]] = defaultdict(list)
        for key, stored in ({} if is_whole else voter.base).items():
            self._add(key, self.first, stored)
        for transaction in self.transactions():
            for change in transaction.changes:
                self._add(change.key, transaction.revision, _stored(change, transaction.revision))
        self.attached: defaultdict[int, list[tuple[str, int]]] = defaultdict(list)
        """For each lease the keys that were attached to it, and at which revision."""
        for revision, change in self.changes():
            if change.lease:
                self.attached[change.lease].append((change.key, revision))

    def _add(self, key: str, revision: int, stored: Stored | None) -> None:
        if key.startswith(self._prefix):
            self._revisions[key].append(revision)
            self._versions[key].append(stored)

    def transactions(self) -> Iterator[Transaction]:
        """Yields the transactions in revision order, except those lost to compaction."""
        return (
            self._by_revision[revision]
            for revision in range(self.first + 1, self.last + 1)
            if revision in self._by_revision
        )

    def changes(self) -> Iterator[tuple[int, Change]]:
        """Yields the revision and the change for each change to the drivers' keys."""
        for transaction in self.transactions():
            for change in transaction.changes:
                if change.key.startswith(self._prefix):
                    yield transaction.revision, change

    def at(self, key: str, revision: int) -> Stored | None:
        """Returns the key's version at `revision`, or None if it was absent. `revision` must be at least ``first``."""
        position = bisect_right(self._revisions[key], revision) if key in self._revisions else 0
        return self._versions[key][position - 1] if position else None

    def transaction(self, revision: int) -> Transaction | None:
        """Returns the transaction at this revision, or None if it was compacted or does not exist."""
        return self._by_revision.get(revision) if self.first < revision <= self.last else None


def _stored(change: Change, revision: int) -> Stored | None:
    return None if change.value is None else Stored(change.value, revision, change.lease)
