# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Compares the allocated values of the Kubernetes objects to restore with those of the objects in the cluster."""

from __future__ import annotations

import typing as t
from collections import defaultdict

from ..._core.keys import restore as rules
from ..._core.keys.kubernetes.allocations import RESOURCES, SERVICES, Allocation, allocations_of
from ..._core.keys.kubernetes.claims import STATEFUL_SETS
from ..._core.keys.kubernetes.conflicts import Conflicts, is_reassigned
from ..._core.keys.kubernetes.layout import CLAIMS, Layout, ObjectKey
from ..._core.keys.restore import Record, Tally
from ..._core.records.keys import ConflictData
from ..._formats.kubernetes_objects import read_object
from .keyspace import Keyspace
from .kubernetes import metadata_of


class ConflictSearch:
    """A search for the values that restored objects share with others. The methods raise Refused and EtcdError."""

    def __init__(self, keyspace: Keyspace, layout: Layout) -> None:
        self._keyspace = keyspace
        self._layout = layout
        # Both by root.
        self._conflicts: dict[bytes, Conflicts] = defaultdict(lambda: Conflicts(layout))
        self._resources: dict[bytes, set[bytes]] = defaultdict(set)
        self._unreadable = Tally()

    def add(self, record: Record, outcome: str) -> str:
        """Notes the outcome that is planned for a record, and returns the outcome to report, such as REASSIGNED."""
        parts = self._parts_with_allocations(record.key)
        if parts is None:
            return outcome
        if outcome == rules.DIFFERENT:
            restored = read_allocations(record.key, parts, record.value)
            live = read_allocations(record.key, parts, self._keyspace.read(record.key) or b"")
            return rules.REASSIGNED if is_reassigned(restored or (), live or ()) else outcome
        if outcome in (rules.CREATE, rules.OVERWRITE):
            self._add_restored(record, parts)
        if outcome == rules.CREATE and parts.resource == CLAIMS:
            self._conflicts[parts.root].missing_claims.add(record.key)
        return outcome

    def add_present(self, record: Record) -> None:
        """Notes a key of the plan, with the value that it has now. An interrupted run may have written a Service."""
        parts = self._parts_with_allocations(record.key)
        if parts and (record.is_write or parts.resource == SERVICES):
            value = self._keyspace.read(record.key)
            if value:
                self._add_restored(record._replace(value=value), parts)

    def search(self, writes: t.Iterable[Record] = ()) -> list[ConflictData]:
        """Reads the cluster's objects that could have the values of the added records, and returns the conflicts.

        If a claim has one, its patterns include those of the planned `writes` that must be left out with it.
        """
        for root, resources in sorted(self._resources.items()):
            for resource in sorted(resources):
                self._compare_live(self._conflicts[root], root + resource)
        if any(conflicts.has_omitted_claims() for conflicts in self._conflicts.values()):
            for record in writes:
                self._add_claim_user(record)
        return [conflict for root in sorted(self._resources) for conflict in self._conflicts[root].found()]

    def warnings(self) -> t.Iterator[str]:
        """Yields warnings about the objects that the search could not read."""
        for place, keys in self._unreadable.outcomes.items():
            yield (
                f"Not checked for duplicate IP addresses, ports, volumes or names: {rules.describe_key_count(keys)} "
                f"{place}. Such an object is encrypted or cannot be decoded, so compare it with kubectl."
            )

    def _add_restored(self, record: Record, parts: ObjectKey) -> None:
        restored = self._allocations("to restore", record.key, parts, record.value)
        self._conflicts[parts.root].add_restored(record.key, restored, record.is_write)
        if restored:
            self._resources[parts.root].update((parts.resource, *RESOURCES[parts.resource].counterparts))

    def _add_claim_user(self, record: Record) -> None:
        parts = self._layout.parse(record.key)
        metadata = metadata_of(record.value)
        if not (parts and metadata):
            return
        users = self._conflicts[parts.root].claim_users
        users.add(record.key, parts, metadata)
        if parts.resource.endswith(STATEFUL_SETS):
            users.add_templates(record.key, parts, read_object(record.value, "StatefulSet") or {})

    def _compare_live(self, conflicts: Conflicts, prefix: bytes) -> None:
        for key, value in self._keyspace.read_prefix(prefix):
            parts = self._parts_with_allocations(key)
            if parts:
                conflicts.add_live(self._allocations("in the cluster", key, parts, value))

    def _parts_with_allocations(self, key: bytes) -> ObjectKey | None:
        """Returns the parts of an object's key, or None unless its resource has allocated values."""
        parts = self._layout.parse(key)
        if parts and parts.resource in RESOURCES and not parts.extension:
            return parts
        return None

    def _allocations(self, place: str, key: bytes, parts: ObjectKey, value: bytes) -> set[Allocation]:
        """Returns an object's allocations. If it is unreadable, returns none, and notes it under `place`."""
        allocations = read_allocations(key, parts, value)
        if allocations is None:
            self._unreadable.add(place, key)
        return allocations or set()


def read_allocations(key: bytes, parts: ObjectKey, value: bytes) -> set[Allocation] | None:
    """Returns the allocations that a stored object records, or None if it is encrypted or cannot be decoded."""
    fields = read_object(value, RESOURCES[parts.resource].message)
    return None if fields is None else allocations_of(key, parts, fields)
