# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reads the restored keys again, after their clients have had time to react."""

from __future__ import annotations

import typing as t

from ..._core.keys import restore as rules
from ..._core.keys.kubernetes.conflicts import SLOW_ALLOCATOR
from ..._core.keys.kubernetes.layout import Layout
from ..._core.keys.kubernetes.objects import has_stayed
from ..._core.keys.restore import Live, Record, Tally
from ..._core.records.keys import ConflictData
from .conflicts import ConflictSearch
from .keyspace import Keyspace
from .kubernetes import metadata_of

_SECONDS_FOR_KEYS = 3
# The garbage collector can take 15 seconds.
_SECONDS_FOR_OBJECTS = 20


def settling_seconds(records: t.Iterable[Record]) -> int:
    """Returns how long clients get to react to the restored keys before the keys are read again."""
    if any(metadata_of(record.value) for record in records):
        return _SECONDS_FOR_OBJECTS
    return _SECONDS_FOR_KEYS


def count_gone(keyspace: Keyspace, records: t.Iterable[Record], layout: Layout, tally: Tally) -> None:
    """Adds the planned keys that the cluster no longer has to the tally. Raises Refused and EtcdError."""
    for batch in keyspace.batches(records):
        for record, live in zip(batch, keyspace.compare(batch)):
            if not _is_gone(keyspace, record, live):
                continue
            parts = layout.parse(record.key)
            is_expendable = metadata_of(record.value) is None or (parts and parts.is_derived)
            if is_expendable:
                tally.add(rules.GONE, record.key)
            else:
                tally.add(rules.OBJECT_LOST, record.key)


def has_any_stayed(keyspace: Keyspace, records: t.Iterable[Record], skipped: t.Container[bytes]) -> bool:
    """Returns whether the cluster has any selected key as in the source. Raises Refused and EtcdError."""
    for batch in keyspace.batches(records):
        for record, live in zip(batch, keyspace.compare(batch)):
            # Controllers update an object as soon as it is back.
            is_written_object = record.is_write and record.key not in skipped and metadata_of(record.value)
            if live.has_same_value or (
                is_written_object and live.mod_revision and not _is_gone(keyspace, record, live)
            ):
                return True
    return False


def find_new_conflicts(
    keyspace: Keyspace, records: t.Iterable[Record], layout: Layout
) -> tuple[list[ConflictData], list[str]]:
    """Returns the values that the written objects share with others, and warnings. Raises Refused and EtcdError.

    Kubernetes may have given a value away since the plan, because it learns of a restored object only after a while.
    """
    search = ConflictSearch(keyspace, layout)
    for record in records:
        search.add_written(record.key)
    return search.search(), [SLOW_ALLOCATOR] if search.has_services else []


def _is_gone(keyspace: Keyspace, record: Record, live: Live) -> bool:
    """Returns whether a restored key is missing again, other than by the end of its lease.

    A Kubernetes object also counts as gone if it is marked for deletion, or was replaced by another of its name.
    """
    if not live.mod_revision:
        # A key is meant to end with its lease.
        return not keyspace.is_lease_gone(record.lease)
    restored = metadata_of(record.value)
    if restored is None:
        return False
    value = record.value if live.has_same_value else keyspace.read(record.key)
    return not has_stayed(record.key, restored, metadata_of(value))
