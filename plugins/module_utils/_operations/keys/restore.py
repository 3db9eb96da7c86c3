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
from ..._formats.kubernetes_objects import is_object
from .keyspace import OVER_LIMIT, Keyspace
from .kubernetes import may_have_owners
from .spool import create_private_file, read_records, write_record


class Review(t.Protocol):
    def add(self, record: Record, outcome: str) -> str:
        """Notes the planned outcome of a key, and returns it or another one."""


class LeasedKeys:
    """The keys with a lease that a plan `creates`. It leaves out the `released` ones. All are in hexadecimal."""

    def __init__(self, released: t.Iterable[str]) -> None:
        self.creates: list[str] = []
        self._released = set(released)

    def add(self, record: Record, outcome: str) -> str:
        # Kubernetes deletes every object by itself, and those with a lease are Events.
        if outcome != rules.CREATE or not record.lease or is_object(record.value):
            return outcome
        if record.key.hex() in self._released:
            return rules.RELEASED
        self.creates.append(record.key.hex())
        return outcome


def plan_writes(
    keyspace: Keyspace, selected: str, dest: str, may_overwrite: bool, reviews: t.Sequence[Review]
) -> tuple[Outcomes, int]:
    """Compares the records in the file `selected` with the cluster, and saves the plan in the file `dest`.

    Each saved record has its key's current revision as a guard, or NO_WRITE. Returns the planned outcomes, and the size
    of the records to write. Changes nothing in the cluster.
    """
    tally = Tally()
    size = 0
    with open(selected, "rb") as source, create_private_file(dest) as plan:
        for batch in keyspace.batches(read_records(source)):
            for record, live in zip(batch, keyspace.compare(batch)):
                is_lease_gone = not live.has_same_value and keyspace.is_lease_gone(record.lease)
                outcome = rules.plan_key(live, record.lease, is_lease_gone, may_overwrite)
                for review in reviews:
                    outcome = review.add(record, outcome)
                tally.add(outcome, record.key)
                if outcome in (rules.CREATE, rules.OVERWRITE):
                    write_record(plan, record._replace(mod_revision=live.mod_revision))
                    size += record.size
                else:
                    write_record(plan, record._replace(mod_revision=rules.NO_WRITE))
    return tally.outcomes, size


class Writer:
    """The writer of the planned keys of a restore. `tally` counts their outcomes, and is also valid after a failure."""

    def __init__(self, keyspace: Keyspace) -> None:
        self._keyspace = keyspace
        self.tally = Tally()
        self.skipped: set[bytes] = set()

    def write(self, records: t.Iterable[Record], backup_revision: int | None = None) -> None:
        """Writes the records to the cluster, and counts their outcomes. Raises Refused and EtcdError.

        Overwrites no value that is newer than `backup_revision`, if that is given.
        """
        writable = self._skip_newer_than_backup(records, backup_revision)
        for batch in self._keyspace.batches(writable, is_attached=may_have_owners):
            remaining = batch
            while remaining:
                remaining = self._try_write(remaining)

    def _skip_newer_than_backup(self, records: t.Iterable[Record], revision: int | None) -> t.Iterator[Record]:
        """Yields the records that overwrite no value newer than `revision`, and counts the others as changed."""
        for record in records:
            if revision is not None and record.mod_revision > revision:
                self._skip(record, rules.CHANGED_SINCE_PLAN)
            else:
                yield record

    def _try_write(self, batch: list[Record]) -> list[Record]:
        """Tries to write a batch in one transaction. Returns the records to send again, which are always fewer."""
        retries = self._keyspace.retries
        try:
            revision = self._keyspace.put(batch)
        except EtcdError as error:
            if error.code == errors.LEASE_NOT_FOUND:
                return self._write_first_half(batch, rules.LEASE_GONE)
            if error.code not in OVER_LIMIT:
                raise
            if len(batch) > 1:
                self._keyspace.shrink(batch, error.code)
            return self._write_first_half(batch, rules.TOO_LARGE)
        if revision:
            self._read_back(batch, revision)
            return []
        remaining = self._records_to_retry(batch, was_retried=self._keyspace.retries > retries)
        if len(remaining) < len(batch):
            return remaining
        # A client may have created a key and deleted it again.
        return self._write_first_half(batch, rules.CHANGED_SINCE_PLAN)

    def _write_first_half(self, batch: list[Record], outcome: str) -> list[Record]:
        """Writes the first half of a batch that etcd has rejected, and returns the second half.

        A batch of one key cannot be split, so that key is counted under `outcome` and is not written.
        """
        if len(batch) == 1:
            self._skip(batch[0], outcome)
            return []
        middle = len(batch) // 2
        self.write(batch[:middle])
        return batch[middle:]

    def _records_to_retry(self, batch: list[Record], was_retried: bool) -> list[Record]:
        """Returns the records of a failed batch whose keys are unchanged since the plan, and counts the others."""
        remaining = []
        for record, live in zip(batch, self._keyspace.compare(batch)):
            if live.mod_revision == record.mod_revision:
                remaining.append(record)
            elif live.has_same_value and was_retried:
                # After a lost response, the guards fail because the first attempt has succeeded.
                self._count_written(record)
            else:
                self._skip(record, rules.CHANGED_SINCE_PLAN)
        return remaining

    def _skip(self, record: Record, outcome: str) -> None:
        self.tally.add(outcome, record.key)
        self.skipped.add(record.key)

    def _count_written(self, record: Record) -> None:
        """Counts a written key as overwritten if it existed when the restore was planned, or else as created."""
        outcome = rules.OVERWRITE if record.mod_revision else rules.CREATE
        self.tally.add(outcome, record.key)

    def _read_back(self, batch: list[Record], revision: int) -> None:
        """Counts a batch as written at `revision`, and verifies it by reading it again.

        Raises EtcdError if a value is missing although no client has changed or deleted it since.
        """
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
