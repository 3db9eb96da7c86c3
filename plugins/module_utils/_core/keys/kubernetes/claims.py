# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Finds the objects that a restore must leave out together with a PersistentVolumeClaim.

A StatefulSet creates a missing claim anew, and so does any owner, such as a Pod with an ephemeral volume or an
operator's custom resource. The garbage collector deletes the dependents of whatever is left out.
"""

from __future__ import annotations

import re
import typing as t
from collections import defaultdict

from .allocations import Fields
from .layout import CLAIMS, DEFINITIONS, NAMESPACES, ObjectKey
from .objects import Metadata

# Other API groups have such a resource too, with the same fields.
STATEFUL_SETS = b"statefulsets/"
# These owners create no dependent, or one with a new name.
_HARMLESS_OWNERS = (NAMESPACES, DEFINITIONS, b"replicasets/", b"controllers/", b"daemonsets/", b"jobs/")


class ClaimUsers:
    """The objects to restore in one Kubernetes cluster, with their ownership and their claim templates."""

    def __init__(self) -> None:
        self._objects: dict[bytes, tuple[ObjectKey, Metadata]] = {}
        self._creators: dict[str, bytes] = {}
        self._dependents: dict[str, list[bytes]] = defaultdict(list)
        # The pattern of each StatefulSet's claim names, by namespace and key.
        self._claim_names: dict[bytes, dict[bytes, re.Pattern[bytes]]] = defaultdict(dict)

    def add(self, key: bytes, parts: ObjectKey, metadata: Metadata) -> None:
        self._objects[key] = (parts, metadata)
        if parts.resource not in _HARMLESS_OWNERS:
            self._creators[metadata.uid] = key
        for owner in metadata.owners:
            self._dependents[owner].append(key)

    def add_templates(self, key: bytes, parts: ObjectKey, fields: Fields) -> None:
        """Notes the claims of a StatefulSet, which are named TEMPLATE-SET-ORDINAL."""
        try:
            templates = fields["spec"].get("volumeClaimTemplates") or ()
            names = [re.escape(template["metadata"]["name"].encode()) for template in templates]
        except (AttributeError, KeyError, TypeError):
            # An encrypted StatefulSet may have any template.
            names = [b".+"]
        self._claim_names[parts.namespace][key] = re.compile(
            rb"(%s)-%s-\d+" % (b"|".join(names), re.escape(parts.name))
        )

    def left_out_with(self, claims: t.Iterable[bytes]) -> set[bytes]:
        """Returns the claims, the objects that would create them anew, and those that would be left without owners."""
        keys: set[bytes] = set()
        uids: set[str] = set()
        pending = list(claims)
        while pending:
            key = pending.pop()
            if key in keys or key not in self._objects:
                continue
            parts, metadata = self._objects[key]
            keys.add(key)
            uids.add(metadata.uid)
            pending += [self._creators[owner] for owner in metadata.owners if owner in self._creators]
            dependents = self._dependents[metadata.uid]
            pending += [dependent for dependent in dependents if uids.issuperset(self._objects[dependent][1].owners)]
            if parts.resource == CLAIMS:
                sets = self._claim_names[parts.namespace]
                pending += [creator for creator, names in sets.items() if names.fullmatch(parts.name)]
        return keys
