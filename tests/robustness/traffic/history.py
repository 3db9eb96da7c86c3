# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The observations of a run: client operations, watch events, and the final data of each voter."""

from __future__ import annotations

import dataclasses
import json
from collections.abc import Iterable, Mapping
from dataclasses import dataclass
from pathlib import Path
from typing import Any, Literal

Kind = Literal["put", "cas", "delete", "read", "serializable read", "grant", "revoke", "keep alive"]
Outcome = Literal["acknowledged", "failed", "unknown"]
"""The result of a request. `failed` was certainly not applied; `unknown` may have been, or may still be."""


@dataclass(frozen=True, slots=True)
class Operation:
    """A request and its result. Times are ``time.monotonic`` values."""

    kind: Kind
    driver: str
    number: int
    """The sequence number within the driver."""
    member: str
    """The name of the member that the request was sent to."""
    key: str
    called: float
    answered: float | None = None
    """The time at which the response arrived or the driver gave up."""
    outcome: Outcome = "unknown"
    revision: int = 0
    """The store's revision that the answer carried; 0 without an answer."""
    wrote: str = ""
    """The value to write, which no other operation writes."""
    expected: int = 0
    """The modification revision that a ``cas`` requires, or 0 if the key must not exist."""
    changed: bool = False
    """Whether an acknowledged ``put``, ``cas`` or ``delete`` changed the store, by its answer."""
    found: str | None = None
    """The value that was read, or None if the key did not exist. Both are checked."""
    found_at: int = 0
    """The modification revision of what was read; 0 if there was no such key."""
    lease: int = 0
    ttl: int = 0
    """The lease's remaining seconds after a ``grant`` or ``keep alive``, or 0 if it had expired."""
    problem: str = ""
    """The error, if the request was not acknowledged."""

    @property
    def seconds(self) -> float:
        """The duration of the request, or 0 if the driver exited before the response."""
        return 0.0 if self.answered is None else self.answered - self.called


@dataclass(frozen=True, slots=True)
class Change:
    """A transaction's change to one key."""

    key: str
    value: str | None
    """The new value, or None if the key was deleted."""
    lease: int = 0


@dataclass(frozen=True, slots=True)
class Transaction:
    """The changes at one revision, as delivered in one watch message."""

    revision: int
    changes: tuple[Change, ...]


@dataclass(frozen=True, slots=True)
class Watch:
    """The transactions that one watch on all keys delivered, in order of arrival."""

    member: str
    start: int
    """The requested start revision."""
    transactions: tuple[Transaction, ...]


@dataclass(frozen=True, slots=True)
class Stored:
    """One version of a key in the store."""

    value: str
    revision: int
    """The key's modification revision."""
    lease: int = 0


@dataclass(frozen=True, slots=True)
class Replica:
    """A voter's final data: the compacted store, all later transactions, and hashes at the last revision."""

    compacted: int
    """The compacted revision, or 0 if nothing was compacted."""
    base: Mapping[str, Stored]
    """The store at the compacted revision."""
    watch: Watch
    hashes: Mapping[str, str]
    """The hashes of the store by method. Not every etcd version supports every method."""


@dataclass(frozen=True)
class History:
    """The operations, watches and final voter data of a run."""

    prefix: str
    """The key prefix under which only the drivers write."""
    operations: tuple[Operation, ...]
    """The operations, sorted by start time."""
    watches: tuple[Watch, ...] = ()
    """The watches that ran during the traffic."""
    replicas: tuple[Replica, ...] = ()
    begins: int = 1
    """A revision at which none of the drivers' keys existed yet. A new store has revision 1."""

    @property
    def acknowledged_writes(self) -> tuple[Operation, ...]:
        """The successful writes, sorted by response time. The gaps between them are the outages that users notice."""
        writes = [
            operation for operation in self.operations if operation.outcome == "acknowledged" and operation.changed
        ]
        return tuple(sorted(writes, key=lambda operation: operation.answered or operation.called))


def as_line(operation: Operation) -> str:
    """Returns the operation as one line of JSON, omitting fields that have their default value."""
    return json.dumps(
        {
            field.name: value
            for field in dataclasses.fields(operation)
            if (value := getattr(operation, field.name)) != field.default
        }
    )


def read_operations(paths: Iterable[Path]) -> tuple[Operation, ...]:
    """Returns the operations in the drivers' history files, sorted by start time.

    A driver logs a write before sending it and again after the response, so that the writes of a killed driver are
    known. The last line for each operation wins.
    """
    operations: dict[tuple[str, int], Operation] = {}
    for path in paths:
        for line in path.read_text().splitlines(keepends=True):
            # A driver that is killed may leave half a line.
            if line.endswith("\n"):
                record: dict[str, Any] = json.loads(line)
                operations[record["driver"], record["number"]] = Operation(**record)
    return tuple(sorted(operations.values(), key=lambda operation: operation.called))
