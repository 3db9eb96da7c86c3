# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Kubernetes' key layout.

An object is at ROOT/RESOURCE/NAMESPACE/NAME, or at ROOT/RESOURCE/NAME. RESOURCE has two parts for Services and for
custom resources. Namespaces and CustomResourceDefinitions are containers: their deletion removes the objects in them.
"""

from __future__ import annotations

import re
import typing as t

from ..existing import Recent
from ..patterns import exact_pattern, printable

NAMESPACES = b"namespaces/"
DEFINITIONS = b"apiextensions.k8s.io/customresourcedefinitions/"
CLAIMS = b"persistentvolumeclaims/"
# The key of the lease that the active kube-controller-manager renews every two seconds, relative to a root.
MANAGER_LEASE = b"leases/kube-system/kube-controller-manager"

# The resources whose objects controllers create, replace and delete as a matter of routine.
_DERIVED_RESOURCES = frozenset(
    (
        b"certificatesigningrequests/",
        b"controllerrevisions/",
        b"endpointslices/",
        b"events/",
        b"ipaddresses/",
        b"jobs/",
        b"leases/",
        b"masterleases/",
        b"pods/",
        b"replicasets/",
        b"services/endpoints/",
        b"volumeattachments/",
    )
)
_DERIVED_OBJECTS = ((b"serviceaccounts/", b"default"), (b"configmaps/", b"kube-root-ca.crt"))
_DEFAULT_ROOT = b"/registry/"
_NAMESPACE_KEY = re.compile(rb"(.*/)namespaces/[a-z0-9-]+")
_OBJECT = re.compile(rb"((?:services/|[^/.]*\.[^/]*/)?[^/]+/)(?:([^/]+)/)?([^/]+)")
_MAX_ROOTS = 100


class ObjectKey(t.NamedTuple):
    """The parts of the etcd key of a Kubernetes object.

    `root` is the API server's `--etcd-prefix`. It and `resource` end with a slash, and `namespace` may be empty.
    """

    root: bytes
    resource: bytes
    namespace: bytes
    name: bytes

    @property
    def is_container(self) -> bool:
        """Whether the object is a namespace or a CRD, whose deletion removes other objects too."""
        return self.resource in (NAMESPACES, DEFINITIONS) and not self.namespace

    @property
    def is_derived(self) -> bool:
        """Whether a controller usually manages the object."""
        return self.resource in _DERIVED_RESOURCES or (self.resource, self.name) in _DERIVED_OBJECTS

    @property
    def prefixes(self) -> tuple[bytes, ...]:
        """The key prefixes of the object's resource: in its namespace if it has one, and in the whole cluster."""
        everywhere = self.root + self.resource
        if not self.namespace:
            return (everywhere,)
        return everywhere + self.namespace + b"/", everywhere

    @property
    def containers(self) -> list[bytes]:
        """The keys of the namespace and CRD whose deletion would remove the object; its own key if it is either."""
        if self.is_container:
            return [self.root + self.resource + self.name]
        keys = []
        if self.namespace:
            keys.append(self.root + NAMESPACES + self.namespace)
        group, _slash, plural = self.resource[:-1].partition(b"/")
        if b"." in group:
            keys.append(self.root + DEFINITIONS + plural + b"." + group)
        return keys

    @property
    def label(self) -> str:
        """The kind and the name of a namespace or CRD, for messages."""
        kind = "namespace" if self.resource == NAMESPACES else "CustomResourceDefinition"
        return f"{kind} {printable(self.name)}"


def may_be_container(key: bytes) -> bool:
    """Returns whether a key may be that of a namespace or CRD, without parsing it."""
    return NAMESPACES in key or DEFINITIONS in key


class Layout:
    """A parser for the keys of Kubernetes objects, which learns the resources and `roots` (each `--etcd-prefix`)."""

    def __init__(self, roots: t.Iterable[bytes] = ()) -> None:
        self.roots = {_DEFAULT_ROOT, *roots}
        self._resources: Recent[tuple[bytes, bytes], None] = Recent()

    def add_object(self, key: bytes) -> None:
        """Learns an API server's key prefix from the key of a Kubernetes object, if the object is a namespace."""
        match = NAMESPACES in key and _NAMESPACE_KEY.fullmatch(key)
        if match and len(self.roots) < _MAX_ROOTS and not self._root_of(key):
            self.roots.add(match[1])

    def parse(self, key: bytes) -> ObjectKey | None:
        """Returns the parts of a Kubernetes object's key, and remembers its resource. None for any other key."""
        root = self._root_of(key)
        match = root and _OBJECT.fullmatch(key, len(root))
        if not match:
            return None
        self._resources.store((root, match[1]), None)
        return ObjectKey(root, match[1], match[2] or b"", match[3])

    def parts(self, key: bytes) -> ObjectKey:
        """Returns the parts of a key that is known to belong to a Kubernetes object."""
        return t.cast(ObjectKey, self.parse(key))

    def patterns(self, container: ObjectKey) -> list[str]:
        """Returns the key patterns that select a namespace or CRD, and all objects that belong to it."""
        root = exact_pattern(container.root)
        name = exact_pattern(container.name)
        own = f"{root}{exact_pattern(container.resource)}{name}"
        if container.resource == DEFINITIONS:
            plural, _dot, group = name.partition(".")
            return [own, f"{root}{group}/{plural}/*"]
        resources = sorted(
            exact_pattern(resource) for parent, resource in self._resources.items if parent == container.root
        )
        if any(resource.endswith(f"/{name}/") for resource in resources):
            # A wildcard would select the resource of that name in all namespaces.
            return [own, *(f"{root}{resource}{name}/*" for resource in resources)]
        return [own, f"{root}*/{name}/*"]

    def _root_of(self, key: bytes) -> bytes:
        """Returns the longest known `--etcd-prefix` with which the key begins; empty if there is none."""
        return max(filter(key.startswith, self.roots), default=b"")
