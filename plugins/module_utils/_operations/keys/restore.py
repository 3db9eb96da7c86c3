# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Plans the writes of a key restore in one pass over the selected keys, and applies them in another."""

from __future__ import annotations

import typing as t

from ..._client import errors
from ..._client.errors import EtcdError
from ..._core.keys import restore as rules
from ..._core.keys.patterns import printable
from ..._core.keys.restore import Record, Tally
from ..._core.records.keys import Outcomes
from .keyspace import OVER_LIMIT, Keyspace
from .kubernetes import PlanReview, may_have_owners
from .spool import create, read_records, write_record


def plan_writes(
    keyspace: Keyspace, selected: str, dest: str, may_overwrite: bool, review: PlanReview
) -> tuple[Outcomes, int]:
    """Saves the records to write, each with its guard. Also returns their size. Changes nothing in the cluster."""
    tally = Tally()
    size = 0
    with open(selected, "rb") as source, create(dest) as plan:
        for batch in keyspace.batches(read_records(source)):
            for record, live in zip(batch, keyspace.compare(batch)):
                is_lease_gone = not live.has_same_value and keyspace.is_lease_gone(record.lease)
                outcome = review.add(record, rules.plan_key(live, is_lease_gone, may_overwrite))
                tally.add(outcome, record.key)
                if outcome in (rules.CREATE, rules.OVERWRITE):
                    write_record(plan, record._replace(mod_revision=live.mod_revision))
                    size += record.size
    return tally.outcomes, size


class Writer:
    """Applies a plan. `tally` is also valid after a failure."""

    def __init__(self, keyspace: Keyspace) -> None:
        self._keyspace = keyspace
        self.tally = Tally()

    def write(self, records: t.Iterable[Record], backup_revision: int | None = None) -> None:
        """Overwrites no value that is newer than the backup, if there is one. Raises Refused and EtcdError."""
        for batch in self._keyspace.batches(self._backed_up(records, backup_revision), is_attached=may_have_owners):
            remaining = batch
            while remaining:
                remaining = self._attempt(remaining)

    def _backed_up(self, records: t.Iterable[Record], revision: int | None) -> t.Iterator[Record]:
        for record in records:
            if revision is not None and record.mod_revision > revision:
                self.tally.add(rules.CHANGED_SINCE_PLAN, record.key)
            else:
                yield record

    def _attempt(self, batch: list[Record]) -> list[Record]:
        """Sends one transaction. Returns the records to send again, which are always fewer."""
        retries = self._keyspace.retries
        try:
            revision = self._keyspace.put(batch)
        except EtcdError as error:
            if error.code == errors.LEASE_NOT_FOUND:
                return self._split(batch, rules.LEASE_GONE)
            if error.code not in OVER_LIMIT:
                raise
            if len(batch) > 1:
                self._keyspace.shrink(batch, error.code)
            return self._split(batch, rules.TOO_LARGE)
        if revision:
            self._read_back(batch, revision)
            return []
        remaining = self._unchanged(batch, was_retried=self._keyspace.retries > retries)
        # A client may have created a key and deleted it again.
        return remaining if len(remaining) < len(batch) else self._split(batch, rules.CHANGED_SINCE_PLAN)

    def _split(self, batch: list[Record], outcome: str) -> list[Record]:
        """Writes the first half of a rejected batch, and returns the second. A single key gets the outcome."""
        if len(batch) == 1:
            self.tally.add(outcome, batch[0].key)
            return []
        middle = len(batch) // 2
        self.write(batch[:middle])
        return batch[middle:]

    def _unchanged(self, batch: list[Record], was_retried: bool) -> list[Record]:
        """After a lost response, the guards fail because the first attempt has succeeded."""
        remaining = []
        for record, live in zip(batch, self._keyspace.compare(batch)):
            if live.mod_revision == record.mod_revision:
                remaining.append(record)
            elif live.has_same_value and was_retried:
                self._count_written(record)
            else:
                self.tally.add(rules.CHANGED_SINCE_PLAN, record.key)
        return remaining

    def _count_written(self, record: Record) -> None:
        self.tally.add(rules.OVERWRITE if record.mod_revision else rules.CREATE, record.key)

    def _read_back(self, batch: list[Record], revision: int) -> None:
        for record in batch:
            self._count_written(record)
        for record, live in zip(batch, self._keyspace.compare(batch)):
            if live.has_same_value:
                continue
            is_deleted = not live.mod_revision and self._keyspace.was_written(record.key, revision)
            if not (is_deleted or live.mod_revision > revision):
                raise EtcdError(
                    errors.VERIFICATION_FAILED,
                    f"etcd has acknowledged {printable(record.key)} at revision {revision}, but does not return it",
                    next_step="Compare the members' data with quorum.etcd.check, and then run this again.",
                )
            self.tally.add(rules.CHANGED_AGAIN, record.key)
