# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Orders the Kubernetes objects of a restore, and checks afterward that Kubernetes has not deleted them again."""

from __future__ import annotations

import typing as t

from .layout import CLAIMS, ObjectKey

# Bounds the memory. Further objects keep the order of their creation.
_MAX_OBJECTS = 100_000
# Owner references can form a cycle.
_MAX_OWNER_DEPTH = 6
_CONTAINERS_FIRST = -2
_CLAIMS_NEXT = -1
# An earlier restore gives many keys one revision. An encrypted object then follows those that may own it.
_AFTER_EVERY_UID = "~"
# The API server registers an APIService itself when a CustomResourceDefinition returns.
_API_SERVICES = b"apiregistration.k8s.io/apiservices/"


class Metadata(t.NamedTuple):
    """The metadata of a Kubernetes object. `owners` has UIDs. If it `is_encrypted`, the other fields are unknown."""

    uid: str = ""
    owners: tuple[str, ...] = ()
    is_terminating: bool = False
    is_encrypted: bool = False

    @property
    def may_have_owners(self) -> bool:
        return self.is_encrypted or bool(self.owners)


class WriteOrder:
    """The order in which to restore Kubernetes objects: by creation, unless a controller would act on a partial state.

    The garbage collector deletes a dependent that precedes its owner, which may be the younger of the two. An owner
    replaces a dependent that is late. So dependents follow their owners directly.
    """

    def __init__(self) -> None:
        self._uids: dict[bytes, str] = {}
        # The position without regard to owners, and the owners, by UID.
        self._objects: dict[str, tuple[int, tuple[str, ...]]] = {}

    def add(self, key: bytes, parts: ObjectKey, metadata: Metadata, create_revision: int) -> None:
        """Registers an object to restore. Namespaces and CRDs go first, followed by PersistentVolumeClaims."""
        if metadata.is_encrypted or len(self._objects) >= _MAX_OBJECTS:
            return
        position = create_revision
        if parts.is_container:
            position = _CONTAINERS_FIRST
        elif parts.resource == CLAIMS:
            # A StatefulSet would create an empty claim with the same name, even one that it does not own.
            position = _CLAIMS_NEXT
        self._uids[key] = metadata.uid
        self._objects[metadata.uid] = (position, metadata.owners)

    def position(self, key: bytes, create_revision: int) -> tuple[int, str, int]:
        """Returns an object's sort key: the position and UID of its topmost owner, and its depth below that owner."""
        if key not in self._uids:
            return create_revision, _AFTER_EVERY_UID, 0
        return self._position_of(self._uids[key], _MAX_OWNER_DEPTH)

    def _position_of(self, uid: str, remaining_depth: int) -> tuple[int, str, int]:
        """Returns the sort key of an object, following at most `remaining_depth` levels of owner references."""
        position, owners = self._objects[uid]
        restored_owners = [owner for owner in owners if owner in self._objects]
        if not restored_owners or remaining_depth == 0:
            return position, uid, 0
        position, topmost, depth = max(self._position_of(owner, remaining_depth - 1) for owner in restored_owners)
        return position, topmost, depth + 1


def has_stayed(key: bytes, restored: Metadata, live: Metadata | None) -> bool:
    """Returns whether a restored object is still there: not missing, marked for deletion, or replaced by a namesake."""
    if live is None or live.is_terminating:
        return False
    if _API_SERVICES in key:
        return True
    return restored.is_encrypted or live.is_encrypted or live.uid == restored.uid
