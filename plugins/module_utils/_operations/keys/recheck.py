# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reads the restored keys again, after their clients have had time to react."""

from __future__ import annotations

import functools
import typing as t

from ..._core.keys import restore as rules
from ..._core.keys.kubernetes.allocations import ADDRESSES, CLUSTER_IP, SERVICES
from ..._core.keys.kubernetes.layout import Layout, ObjectKey
from ..._core.keys.kubernetes.objects import has_stayed
from ..._core.keys.kubernetes.reservations import REPAIR_SECONDS, Allocators
from ..._core.keys.restore import Live, Record, Tally
from ..._core.records.keys import ConflictData
from ..._formats.kubernetes_objects import read_object
from ..cluster.waiting import Clock
from .conflicts import ConflictSearch, read_allocations
from .keyspace import Keyspace
from .kubernetes import metadata_of

_SECONDS_FOR_KEYS = 3
# The garbage collector can take 15 seconds.
_SECONDS_FOR_OBJECTS = 20
_POLL_SECONDS = 2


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


def await_reservations(
    keyspace: Keyspace, clock: Clock, records: t.Iterable[Record], layout: Layout, wait_timeout: float
) -> list[bytes]:
    """Waits until Kubernetes has reserved the node ports and cluster IPs of the Services among the records.

    Returns the Services that still lack that, `wait_timeout` after a repair was due. Raises Refused and EtcdError.
    """
    parsed = ((record.key, layout.parse(record.key)) for record in records)
    services = {key: parts for key, parts in parsed if parts and parts.resource == SERVICES}
    started = clock.monotonic()
    while True:
        waited = clock.monotonic() - started
        allocators = functools.lru_cache(maxsize=None)(lambda root: _read_allocators(keyspace, root))
        for key, parts in list(services.items()):
            free = _free_values(keyspace, key, parts, allocators(parts.root))
            # What cannot be read counts as reserved once a repair was due.
            if True not in free and (None not in free or waited >= REPAIR_SECONDS):
                del services[key]
        if not services or waited >= REPAIR_SECONDS + wait_timeout:
            return list(services)
        clock.sleep(_POLL_SECONDS)


def _read_allocators(keyspace: Keyspace, root: bytes) -> Allocators:
    return Allocators(
        [read_object(value, "RangeAllocation") or {} for _key, value in keyspace.read_prefix(root + b"ranges/")],
        [read_object(value, "ServiceCIDR") or {} for _key, value in keyspace.read_prefix(root + b"servicecidrs/")],
    )


def _free_values(keyspace: Keyspace, key: bytes, parts: ObjectKey, allocators: Allocators) -> list[bool | None]:
    """Returns for each value that a Service has now whether another one could get it; None if that is unknown."""
    value = keyspace.read(key)
    allocations = read_allocations(key, parts, value) if value else set()
    if allocations is None:
        return [None]
    free = []
    for allocation in allocations:
        address = allocation.kind == CLUSTER_IP and keyspace.read(parts.root + ADDRESSES + allocation.value.encode())
        free.append(allocators.is_free(allocation, has_ip_address=bool(address)))
    return free


def find_new_conflicts(keyspace: Keyspace, records: t.Iterable[Record], layout: Layout) -> list[ConflictData]:
    """Returns the values that written objects and selected Services share with others. Raises Refused and EtcdError.

    Kubernetes may have given a value away since the plan, because it learns of a restored object only after a while.
    """
    search = ConflictSearch(keyspace, layout)
    for record in records:
        search.add_present(record)
    return search.search()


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
