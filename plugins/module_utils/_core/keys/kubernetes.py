# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# Note that this module util is **PRIVATE** to the collection. It can have breaking changes at any time.
# Do not use this from other collections or standalone plugins/modules!
"""Kubernetes' key layout, and the deletion of a namespace. Only the grouping of deletions uses this file.

An object is at ROOT/RESOURCE/NAMESPACE/NAME. RESOURCE has two parts for Services and for custom resources. A namespace
is at ROOT/namespaces/NAME. Its deletion begins with a put that marks it, and ends when that key is deleted.
"""

from __future__ import annotations

import re
import typing as t
from dataclasses import dataclass

from .bursts import NEAR
from .existing import Recent
from .groups import Deletion, Group, Ranking, Scope
from .patterns import escaped

_DEFAULT_ROOT = b"/registry/"
_NAMESPACES = b"namespaces/"
_NAMESPACE_KEY = re.compile(rb"(.*/)namespaces/([a-z0-9-]+)")
_OBJECT = re.compile(rb"((?:services/|[^/.]*\.[^/]*/)?[^/]+/)(?:([^/]+)/)?[^/]+")
_MAX_ROOTS = 100
_MAX_OPEN_NAMESPACES = 2000


def namespace_of(key: bytes) -> Scope | None:
    """Returns the namespace whose own key this can be."""
    match = _NAMESPACE_KEY.fullmatch(key) if _NAMESPACES in key else None
    return Scope(match[1], match[2]) if match else None


class Layout:
    """Learns the API servers' `--etcd-prefix` and the resources from the keys."""

    def __init__(self, roots: t.Iterable[bytes] = ()) -> None:
        self.roots = {_DEFAULT_ROOT, *roots}
        self._resources: Recent[bytes, bytes] = Recent()

    def add_object(self, key: bytes) -> None:
        """Takes a key whose value is a Kubernetes object."""
        namespace = namespace_of(key)
        if namespace and len(self.roots) < _MAX_ROOTS and not self._root_of(key):
            self.roots.add(namespace.prefix)

    def scopes(self, key: bytes) -> tuple[Scope, ...]:
        """Returns the scopes of an object, the narrowest first. Another key has none."""
        root = self._root_of(key)
        match = _OBJECT.fullmatch(key, len(root)) if root else None
        if not match:
            return ()
        resource = root + match[1]
        self._resources.store(resource, root)
        if match[2]:
            return Scope(resource + match[2] + b"/"), Scope(root, match[2]), Scope(resource)
        if match[1] == _NAMESPACES:
            return Scope(resource), Scope(root, key[len(resource) :])
        return (Scope(resource),)

    def patterns(self, scope: Scope) -> list[str]:
        """Returns the patterns of a namespace. If a resource has its name, a wildcard would select other namespaces."""
        root = escaped(scope.prefix)
        name = escaped(scope.namespace)
        resources = sorted(escaped(path) for path, parent in self._resources.items.items() if parent == scope.prefix)
        if not any(resource[len(root) :].endswith(f"/{name}/") for resource in resources):
            resources = [f"{root}*/"]
        return [f"{root}namespaces/{name}", *(f"{resource}{name}/*" for resource in resources)]

    def _root_of(self, key: bytes) -> bytes:
        return max(filter(key.startswith, self.roots), default=b"")


@dataclass
class _Termination:
    """Unless `is_certain`, the namespace's value is encrypted, and the put at `begun` may be any update."""

    begun: int
    is_certain: bool
    group: Group | None = None
    has_later_puts: bool = False
    is_finished: bool = False


class Namespaces:
    """Follows the namespaces that are being deleted. `marked` has those that the backup already shows as such."""

    def __init__(self, marked: t.Iterable[Scope], ranking: Ranking) -> None:
        self._ranking = ranking
        self._open: Recent[Scope, _Termination] = Recent(_MAX_OPEN_NAMESPACES)
        for scope in marked:
            self._open.store(scope, _Termination(0, is_certain=True))

    def put_namespace(self, scope: Scope, entry: int, is_new: bool, is_terminating: bool | None) -> None:
        found = self._open.items.get(scope)
        is_active = is_terminating is False or (is_new and not is_terminating)
        if found and not is_active and _continues(found, entry):
            return
        self._close(self._open.items.pop(scope, None))
        if not is_active:
            self._close(self._open.store(scope, _Termination(entry, bool(is_terminating))))

    def put_object(self, scope: Scope, entry: int, is_new: bool) -> None:
        """A marked namespace accepts no new objects, apart from requests that were already under way."""
        found = self._open.items.get(scope)
        if found is None or found.is_certain:
            return
        found.has_later_puts = True
        if is_new and (found.group or entry - found.begun > NEAR):
            self._close(self._open.items.pop(scope))

    def delete(self, scope: Scope, deletion: Deletion) -> bool:
        """Returns whether the deletion certainly belongs to that of the namespace."""
        found = self._open.items.get(scope)
        if found is None:
            return False
        group = found.group or Group(scope, deletion, found.begun, is_namespace=True)
        found.group = group.extended(deletion)
        found.is_finished |= namespace_of(deletion.key) == scope
        return found.is_certain

    def close(self) -> None:
        for found in self._open.items.values():
            self._close(found)

    def _close(self, found: _Termination | None) -> None:
        if found and found.group and (found.is_certain or found.is_finished):
            self._ranking.add(found.group)


def _continues(found: _Termination, entry: int) -> bool:
    """Whether another put to the namespace is a status update. Its controller first deletes the contents."""
    if found.is_certain or found.group:
        return True
    return entry - found.begun <= NEAR and not found.has_later_puts
