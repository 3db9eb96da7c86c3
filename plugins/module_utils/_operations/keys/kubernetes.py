# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reads what a key restore must know about Kubernetes, from the source and from the cluster.

A root is the key prefix of a Kubernetes cluster, such as /registry/. A container is a Namespace or a
CustomResourceDefinition, whose deletion removes the objects in it.
"""

from __future__ import annotations

import math
import typing as t

from ..._core.keys import restore as rules
from ..._core.keys.kubernetes import collector
from ..._core.keys.kubernetes.layout import MANAGER_LEASE, NAMESPACES, Layout, may_be_container
from ..._core.keys.kubernetes.objects import Metadata
from ..._core.keys.restore import Record, Tally
from ..._core.records.keys import OwnedData
from ..._core.refusals.refusal import Refusal
from ..._formats import kubernetes_objects
from ..._formats.bbolt.key_count import Version
from ..._formats.wire_format import decode

# The holder of kube-controller-manager's lease, by the root in hexadecimal.
Managers = t.Dict[str, str]
# Returns the value of a key in the cluster.
Read = t.Callable[[bytes], t.Optional[bytes]]


def metadata_of(value: bytes | None) -> Metadata | None:
    """Returns the metadata of a stored Kubernetes object, or None for any other value."""
    if value is None:
        return None
    if kubernetes_objects.is_encrypted(value):
        return Metadata(is_encrypted=True)
    fields = kubernetes_objects.read_metadata(value)
    if not fields:
        return None
    return Metadata(*fields)


def may_have_owners(record: Record) -> bool:
    """Returns whether the record is a Kubernetes object that may have owner references."""
    metadata = metadata_of(record.value)
    return bool(metadata and metadata.may_have_owners)


def layout_of(managers: Managers) -> Layout:
    """Returns the key layout of the Kubernetes clusters whose key prefixes are the keys of `managers`."""
    return Layout(map(bytes.fromhex, managers))


class SourceReader:
    """A collector of facts about Kubernetes from the records of a database.

    It finds the key prefixes of Kubernetes clusters (`layout`), the Namespaces and CustomResourceDefinitions that are
    marked for deletion (`marked`), and the holders of kube-controller-manager's lease (`managers`). The last two are
    as of `revision`, or of the database's end for None.
    """

    def __init__(self, revision: int | None = None) -> None:
        self._revision = math.inf if revision is None else revision
        self.layout = Layout()
        self.marked: set[bytes] = set()
        self._holders: dict[bytes, str] = {}

    @property
    def managers(self) -> Managers:
        """The holder of kube-controller-manager's lease, by the Kubernetes key prefix in hexadecimal."""
        return {root.hex(): self._holders.get(root + MANAGER_LEASE, collector.UNKNOWN) for root in self.layout.roots}

    def is_later(self, version: Version) -> bool:
        """Returns whether a put or a deletion has followed the state that is read."""
        return version.revision > self._revision

    def add(self, version: Version) -> None:
        """Updates the facts with a put or a deletion. The versions must be added the oldest first."""
        is_lease = version.key.endswith(MANAGER_LEASE)
        is_tracked = is_lease or may_be_container(version.key)
        if not (is_tracked or self._may_show_extension(version)):
            return
        value = decode("KeyValue", version.read()).get("value", b"")
        if kubernetes_objects.is_namespace(value):
            self.layout.add_namespace(version.key)
        elif kubernetes_objects.is_object(value):
            self.layout.add_object(version.key)
            self.layout.add_extension(version.key)
        if not is_tracked or self.is_later(version):
            return
        if is_lease:
            self._holders[version.key] = kubernetes_objects.lease_holder(value)
        if kubernetes_objects.is_terminating(value):
            self.marked.add(version.key)
        else:
            self.marked.discard(version.key)

    def _may_show_extension(self, version: Version) -> bool:
        is_below_root = version.key.startswith(tuple(self.layout.roots))
        return not is_below_root and kubernetes_objects.may_contain_object(version.read())


class PlanReview:
    """A review of a key restore's plan, which finds the objects that Kubernetes may delete again."""

    def __init__(self, read: Read, managers: Managers) -> None:
        self._read = read
        self._managers = managers
        self._layout = layout_of(managers)
        # The objects to restore that may have owners, by root.
        self._owned = Tally()
        # The containers of the objects to restore.
        self._needed_containers: set[bytes] = set()
        # The selected containers: their state in the source, and what becomes of them.
        self._selected_containers: dict[bytes, tuple[Metadata, str]] = {}

    def add(self, record: Record, outcome: str) -> str:
        """Notes the outcome that is planned for a record, and returns the outcome to report.

        That is TERMINATING for an object that stays marked for deletion, and otherwise the planned outcome.
        """
        metadata = metadata_of(record.value)
        if metadata is None:
            return outcome
        if kubernetes_objects.is_object(record.value):
            self._layout.add_extension(record.key)
        parts = self._layout.parse(record.key)
        if parts and parts.is_container:
            self._selected_containers[record.key] = (metadata, outcome)
        is_marked = outcome in (rules.DIFFERENT, rules.OVERWRITE) and self._is_terminating_in_cluster(record.key)
        if outcome != rules.CREATE and not is_marked:
            return outcome
        if parts:
            self._needed_containers.update(parts.containers)
        if outcome == rules.DIFFERENT:
            return rules.TERMINATING
        if metadata.may_have_owners:
            root = parts.root.hex() if parts else ""
            self._owned.add(root, record.key)
        return outcome

    def check_containers(self, accept: t.Sequence[str]) -> Refusal | None:
        """Refuses the plan if a restored object's Namespace or CRD would be marked for deletion afterwards."""
        for key in sorted(self._needed_containers):
            in_source, outcome = self._selected_containers.get(key, (Metadata(), ""))
            if in_source.is_terminating and outcome != rules.DIFFERENT:
                return collector.terminating_in_source(self._layout.parts(key))
            if outcome != rules.OVERWRITE and self._is_terminating_in_cluster(key):
                is_selected = key in self._selected_containers
                return collector.still_terminating(key, self._layout.parts(key), is_selected, accept)
        return None

    def warnings(self) -> t.Iterator[str]:
        """Yields a warning for each restored object's Namespace that is neither selected nor in the cluster."""
        for key in sorted(self._needed_containers - self._selected_containers.keys()):
            container = self._layout.parts(key)
            if container.resource == NAMESPACES and self._read(key) is None:
                yield collector.missing_namespace(container)

    def owned(self) -> t.Iterator[OwnedData]:
        """Yields, for each Kubernetes cluster, the restored objects that may have owners.

        Each result also names the holder of kube-controller-manager's lease, now and in the source.
        """
        for root, keys in self._owned.outcomes.items():
            lease = self._read(bytes.fromhex(root) + MANAGER_LEASE) if root else None
            yield {
                "keys": keys,
                "holder": kubernetes_objects.lease_holder(lease or b""),
                "source_holder": self._managers.get(root, collector.UNKNOWN),
            }

    def _is_terminating_in_cluster(self, key: bytes) -> bool:
        return bool(kubernetes_objects.is_terminating(self._read(key) or b""))
