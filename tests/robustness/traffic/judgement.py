# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Checks etcd's responses against the store at their revision and against real-time order, in O(n log n).

No search is needed, because etcd reveals its own order: each response carries the store's revision, and a watch reports
the changes at each revision. That order also shows whether an operation with an unknown outcome was applied.
"""

from __future__ import annotations

from bisect import bisect_left
from collections import Counter, defaultdict
from collections.abc import Callable, Iterable, Iterator, Mapping
from dataclasses import dataclass
from itertools import pairwise

from etcd_testbed.revisions import ToldRevisions

from .history import Change, History, Operation, Transaction, Watch
from .store import Store

LINEARIZABLE = "P1"
SAME_DATA = "P20"
WATCHES = "P30"
LEASES = "leases"
"""The property that leases last for their TTL and expire atomically.

etcd violates it if a leader is paused for longer than the TTL: the leader may then revoke leases that were renewed in
the meantime (etcd issue 15247, still present in 3.5.30).
"""
ENOUGH = "enough traffic"

LEAST_WRITES = 20
LINEARIZABLE_KINDS = frozenset(("put", "cas", "delete", "read", "grant", "revoke"))
"""The operations that must see every revision acknowledged before they started."""


@dataclass(frozen=True)
class Violation:
    """A breach of one of etcd's guarantees."""

    property: str
    """The code of the violated property.

    ``P1``: reads and writes are linearizable. ``P20``: all members have the same data. ``P30``: watches are ordered,
    unique, atomic and resumable. ``leases``: leases last for their TTL and expire atomically. ``enough traffic``: the
    run has enough writes to be meaningful.
    """
    text: str
    """The description, with revisions and with times in seconds since the first operation."""

    def __str__(self) -> str:
        return f"{self.property}: {self.text}"


def check(history: History, least_writes: int = LEAST_WRITES) -> list[Violation]:
    """Returns all violations in the history. Having fewer than ``least_writes`` acknowledged writes is one too."""
    if not history.replicas:
        raise ValueError("this history has no replicas: without what the voters have, there is nothing to judge by")
    judgement = _Judgement(history)
    return [
        *_check_write_count(history, judgement.store, least_writes),
        *_check_replicas(history, judgement.store),
        *_check_watches(history, judgement.store),
        *judgement.violations(),
    ]


def _check_write_count(history: History, store: Store, least: int) -> Iterator[Violation]:
    """Yields a violation if too few writes can be checked. Those compacted before any watch saw them do not count."""
    writes = sum(op.revision > store.first for op in history.acknowledged_writes)
    if writes < least:
        yield Violation(
            ENOUGH, f"{writes} acknowledged writes can be judged, and a run needs {least} to prove anything"
        )


# -- members and watches -----------------------------------------------------------------------------------------------


def _check_replicas(history: History, store: Store) -> Iterator[Violation]:
    first = history.replicas[0]
    for replica in history.replicas[1:]:
        for method, value in replica.hashes.items():
            if first.hashes.get(method, value) != value:
                yield Violation(
                    SAME_DATA,
                    f"the hash {method} at revision {store.last} is {first.hashes[method]} at {first.watch.member} and "
                    f"{value} at {replica.watch.member}",
                )
    for replica in history.replicas:
        yield from _check_watch_contents(SAME_DATA, replica.watch, store)
        yield from _check_watch_order(replica.watch)


def _check_watches(history: History, store: Store) -> Iterator[Violation]:
    for watch in history.watches:
        yield from _check_watch_order(watch)
        yield from _check_watch_contents(WATCHES, watch, store)


def _check_watch_order(watch: Watch) -> Iterator[Violation]:
    """Yields a violation for each revision that a watch on all keys skipped, repeated, split or reordered."""
    # A new store begins with revision 1, at which nothing happened.
    revisions = [max(watch.start, 2) - 1, *(transaction.revision for transaction in watch.transactions)]
    for earlier, later in pairwise(revisions):
        if later != earlier + 1:
            what = "again or in parts" if later == earlier else "too late" if later < earlier else "too early"
            yield Violation(
                WATCHES,
                f"a watch at {watch.member} from revision {watch.start} on delivered revision {later} {what}, after "
                f"revision {earlier}",
            )


def _check_watch_contents(property_id: str, watch: Watch, store: Store) -> Iterator[Violation]:
    for txn in watch.transactions:
        known = store.transaction(txn.revision)
        if txn.revision > store.last:
            yield Violation(
                property_id,
                f"{watch.member} delivered revision {txn.revision}, {_format_txn(txn)}, and the voters end "
                f"with revision {store.last}",
            )
        elif known is not None and known != txn:
            yield Violation(
                property_id,
                f"at revision {txn.revision} {watch.member} has {_format_txn(txn)}, and other members have "
                f"{_format_txn(known)}",
            )


def _format_txn(transaction: Transaction) -> str:
    return ", ".join(
        f"{change.key} deleted" if change.value is None else f"{change.key}={change.value}"
        for change in transaction.changes
    )


# -- operations --------------------------------------------------------------------------------------------------------


class _Judgement:
    """The checks of each client operation against the replayed store."""

    def __init__(self, history: History) -> None:
        self.store = Store(history)
        self._operations = history.operations
        self._began = history.operations[0].called if history.operations else 0.0
        self._observed_revisions = ToldRevisions(
            (op.answered or op.called, op.revision) for op in history.operations if op.outcome == "acknowledged"
        )
        self._written: defaultdict[str, list[tuple[int, Change]]] = defaultdict(list)
        self._deleted: dict[tuple[str, int], Change] = {}
        for revision, change in self.store.changes():
            if change.value is None:
                self._deleted[change.key, revision] = change
            else:
                self._written[change.value].append((revision, change))

    def violations(self) -> Iterator[Violation]:
        for op in self._operations:
            if op.outcome == "acknowledged":
                yield from self._check_revision(op)
            if op.wrote:
                yield from self._check_write(op)
            if op.outcome == "acknowledged" and self.store.first < op.revision <= self.store.last:
                yield from _RULES.get(op.kind, _no_check)(self, op)
        yield from self._check_phantom_writes()
        yield from self._check_unexplained_deletions()

    def _violation(self, op: Operation, text: str, property_id: str = LINEARIZABLE) -> Violation:
        answered = "unanswered" if op.answered is None else f"to {op.answered - self._began:.3f} s"
        return Violation(
            property_id,
            f"{op.kind} of {op.key or f'lease {op.lease}'} by {op.driver} at {op.member}, "
            f"{op.called - self._began:.3f} {answered}: {text}",
        )

    def _check_revision(self, op: Operation) -> Iterator[Violation]:
        """Yields a violation if the response's revision was already outdated at the request, or no voter has it."""
        known = self._observed_revisions.before(op.called)
        if op.kind in LINEARIZABLE_KINDS and op.revision < known + op.changed:
            yield self._violation(op, f"answered at revision {op.revision}, after revision {known} was known")
        if op.revision > self.store.last:
            yield self._violation(
                op,
                f"answered at revision {op.revision}, and the voters end with revision {self.store.last}",
            )

    def _check_write(self, op: Operation) -> Iterator[Violation]:
        """Yields violations unless the write was applied as reported, at most once, and not before it was sent."""
        revisions = [revision for revision, change in self._written.get(op.wrote, ()) if change.key == op.key]
        if len(revisions) > 1:
            yield self._violation(op, f"carried out {len(revisions)} times, at revisions {_joined(revisions)}")
        if op.outcome == "acknowledged" and op.revision > self.store.first:
            expected = [op.revision] if op.changed else []
            if revisions[:1] != expected:
                yield self._violation(
                    op,
                    f"acknowledged {'at' if op.changed else 'as not carried out, at'} revision {op.revision}, and "
                    f"the voters have it {'at revision ' + _joined(revisions) if revisions else 'nowhere'}",
                )
        if op.outcome == "failed" and revisions:
            yield self._violation(
                op,
                f"refused ({op.problem}), and carried out all the same at revision {_joined(revisions)}",
            )
        known = self._observed_revisions.before(op.called)
        for revision in revisions:
            if revision <= known:
                yield self._violation(op, f"carried out at revision {revision}, when revision {known} was known")
            if op.kind == "cas":
                yield from self._check_applied_cas(op, revision)

    def _check_applied_cas(self, op: Operation, revision: int) -> Iterator[Violation]:
        before = self.store.at(op.key, revision - 1)
        actual = before.revision if before else 0
        if actual != op.expected:
            yield self._violation(
                op,
                f"carried out at revision {revision} on revision {actual} of the key, and demanded {op.expected}",
            )

    def _check_read(self, op: Operation) -> Iterator[Violation]:
        """Yields a violation if the result, including a missing key, differs from the store at that revision."""
        stored = self.store.at(op.key, op.revision)
        value, revision = (stored.value, stored.revision) if stored else (None, 0)
        if (op.found, op.found_at) != (value, revision):
            yield self._violation(
                op,
                f"found {_version(op.found, op.found_at)} at revision {op.revision}, where the key was "
                f"{_version(value, revision)}",
            )

    def _check_rejected_cas(self, op: Operation) -> Iterator[Violation]:
        if op.changed:
            return
        yield from self._check_read(op)
        if op.found_at == op.expected:
            yield self._violation(op, f"refused, though the key had the demanded revision {op.expected}")

    def _check_delete(self, op: Operation) -> Iterator[Violation]:
        if op.changed and (op.key, op.revision) not in self._deleted:
            yield self._violation(op, f"acknowledged at revision {op.revision}, and the voters do not have it there")
        stored = self.store.at(op.key, op.revision)
        if not op.changed and stored:
            yield self._violation(
                op,
                f"found no key at revision {op.revision}, where it was {_version(stored.value, stored.revision)}",
            )

    def _check_phantom_writes(self) -> Iterator[Violation]:
        requested = {(op.key, op.wrote) for op in self._operations if op.wrote}
        for value, written in self._written.items():
            for revision, change in written:
                if (change.key, value) not in requested:
                    yield Violation(LINEARIZABLE, f"revision {revision} has {change.key}={value}, which nobody wrote")

    # -- deletions that no acknowledged delete made --------------------------------------------------------------------

    def _check_unexplained_deletions(self) -> Iterator[Violation]:
        """Yields a violation for each deletion that no ended lease and no acknowledged or unknown delete explains."""
        answered = {
            (op.key, op.revision)
            for op in self._operations
            if op.kind == "delete" and op.outcome == "acknowledged" and op.changed
        }
        unknown: defaultdict[str, list[int]] = defaultdict(list)
        for op in self._operations:
            if op.kind == "delete" and op.outcome == "unknown":
                unknown[op.key].append(
                    self._observed_revisions.before(op.called)
                )  # in ascending order, as the calls are
        used: Counter[str] = Counter()
        leases = _Leases(self._operations, self._observed_revisions)
        for key, revision in self._deleted:
            if (key, revision) in answered:
                continue
            before = self.store.at(key, revision - 1)
            problem = leases.why_still_alive(before.lease, revision) if before and before.lease else "no lease"
            if not problem:
                continue
            # Each unknown delete happens once at the most; the order of revisions makes this greedy choice right.
            if bisect_left(unknown[key], revision) > used[key]:
                used[key] += 1
            else:
                yield Violation(
                    LEASES if before and before.lease else LINEARIZABLE,
                    f"revision {revision} deletes {key}, which nobody asked for: {problem}",
                )

    def _check_revoke(self, op: Operation) -> Iterator[Violation]:
        """Yields a violation for each key that is still attached to the revoked lease."""
        for key, revision in self.store.attached.get(op.lease, ()):
            stored = self.store.at(key, op.revision)
            if revision <= op.revision and stored and stored.lease == op.lease:
                yield self._violation(op, f"acknowledged at revision {op.revision}, where it still has {key}", LEASES)


class _Leases:
    """The earliest time and revision at which each of the drivers' leases can have ended."""

    def __init__(self, operations: Iterable[Operation], observed_revisions: ToldRevisions) -> None:
        self._observed_revisions = observed_revisions
        self._revoked: dict[int, int] = {}
        self._lasts_until: dict[int, float] = {}
        for op in operations:
            if op.kind == "revoke" and op.outcome != "failed":
                self._revoked.setdefault(op.lease, observed_revisions.before(op.called))
            elif op.kind in ("grant", "keep alive") and op.outcome == "acknowledged" and op.ttl:
                self._lasts_until[op.lease] = op.called + op.ttl

    def why_still_alive(self, lease: int, revision: int) -> str:
        """Returns why the lease cannot have ended at this revision, or an empty string if it can have."""
        if lease in self._revoked and self._revoked[lease] < revision:
            return ""
        observed_at = self._observed_revisions.first_told(revision)
        expires_at = self._lasts_until.get(lease)
        if observed_at is None or expires_at is None or observed_at >= expires_at:
            return ""
        return f"lease {lease} was promised to last {expires_at - observed_at:.3f} s longer, and nobody revoked it"


def _no_check(_judgement: _Judgement, _operation: Operation) -> Iterable[Violation]:
    return ()


_RULES: Mapping[str, Callable[[_Judgement, Operation], Iterable[Violation]]] = {
    "read": _Judgement._check_read,
    "serializable read": _Judgement._check_read,
    "cas": _Judgement._check_rejected_cas,
    "delete": _Judgement._check_delete,
    "revoke": _Judgement._check_revoke,
}


def _joined(revisions: Iterable[int]) -> str:
    return " and ".join(map(str, revisions))


def _version(value: str | None, revision: int) -> str:
    return "absent" if value is None else f"{value} of revision {revision}"
