# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Kubernetes' key layout.

An object is at ROOT/RESOURCE/NAMESPACE/NAME, or at ROOT/RESOURCE/NAME. RESOURCE has two parts for Services and for
custom resources. Namespaces and CustomResourceDefinitions are containers: their deletion removes the objects in them.

An aggregated API server may store its objects below another prefix, an extension. Their namespaces are below ROOT.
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
_OPENSHIFT_ROOT = b"/kubernetes.io/"
_OPENSHIFT_EXTENSION = b"/openshift.io/"
_SEPARATOR = re.compile(rb"(?<=[^/])/")
_NAMESPACE_KEY = re.compile(rb"(.*/)namespaces/[a-z0-9-]+")
_OBJECT = re.compile(rb"((?:services/|[^/.]*\.[^/]*/)?[^/]+/)(?:([^/]+)/)?([^/]+)")
_MAX_ROOTS = 100


class ObjectKey(t.NamedTuple):
    """The parts of the etcd key of a Kubernetes object.

    `root` is kube-apiserver's `--etcd-prefix`, and the key begins with `extension` instead if that is set. They and
    `resource` end with a slash, and `namespace` may be empty.
    """

    root: bytes
    resource: bytes
    namespace: bytes
    name: bytes
    extension: bytes = b""

    @property
    def is_container(self) -> bool:
        """Whether the object is a namespace or a CRD, whose deletion removes other objects too."""
        return self.resource in (NAMESPACES, DEFINITIONS) and not (self.namespace or self.extension)

    @property
    def is_derived(self) -> bool:
        """Whether a controller usually manages the object."""
        return self.resource in _DERIVED_RESOURCES or (self.resource, self.name) in _DERIVED_OBJECTS

    @property
    def prefixes(self) -> tuple[bytes, ...]:
        """The key prefixes of the object's resource: in its namespace if it has one, and in the whole cluster."""
        everywhere = (self.extension or self.root) + self.resource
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
        if b"." in group and not self.extension:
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
    """A parser for the keys of Kubernetes objects, which learns the resources, the `roots` and the `extensions`."""

    def __init__(self, roots: t.Iterable[bytes] = (), extensions: t.Iterable[bytes] = ()) -> None:
        self.roots = {_DEFAULT_ROOT, *roots}
        self.extensions = {_OPENSHIFT_EXTENSION, *extensions}
        self._resources: Recent[tuple[bytes, bytes], None] = Recent()

    def add_object(self, key: bytes) -> None:
        """Learns an API server's key prefix from the key of a Kubernetes object, if the object is a namespace."""
        # Below a root, the object may be in a namespace that is called "namespaces".
        if NAMESPACES in key and not self._root_of(key):
            self.add_namespace(key)

    def add_namespace(self, key: bytes) -> None:
        """Learns an API server's key prefix from the key of a namespace."""
        match = _NAMESPACE_KEY.fullmatch(key)
        if match and len(self.roots) < _MAX_ROOTS and match[1] != _OPENSHIFT_EXTENSION:
            self.roots.add(match[1])

    def add_extension(self, key: bytes) -> None:
        """Learns an extension from the key of a Kubernetes object: its first directory that leads to no root."""
        if self._root_of(key) or len(self.extensions) >= _MAX_ROOTS:
            return
        for separator in _SEPARATOR.finditer(key):
            directory = key[: separator.end()]
            if not self._leads_to_root(directory):
                self.extensions.add(directory)
                return

    def parse(self, key: bytes) -> ObjectKey | None:
        """Returns the parts of a Kubernetes object's key, and remembers its resource. None for any other key."""
        root = self._root_of(key)
        extension = b"" if root else self._extension_of(key)
        if extension:
            root = self._root_beside(extension)
        match = root and _OBJECT.fullmatch(key, len(extension or root))
        if not match:
            return None
        self._resources.store((extension or root, match[1]), None)
        return ObjectKey(root, match[1], match[2] or b"", match[3], extension)

    def parts(self, key: bytes) -> ObjectKey:
        """Returns the parts of a key that is known to belong to a Kubernetes object."""
        return t.cast(ObjectKey, self.parse(key))

    def patterns(self, container: ObjectKey, extensions: t.Iterable[bytes] = ()) -> list[str]:
        """Returns the key patterns that select a namespace or CRD, and its objects below the root and `extensions`."""
        root = exact_pattern(container.root)
        name = exact_pattern(container.name)
        patterns = [f"{root}{exact_pattern(container.resource)}{name}"]
        if container.resource == DEFINITIONS:
            plural, _dot, group = name.partition(".")
            return [*patterns, f"{root}{group}/{plural}/*"]
        for prefix in (container.root, *sorted(extensions)):
            patterns += self._namespace_patterns(prefix, name)
        return patterns

    def extensions_of(self, root: bytes) -> set[bytes]:
        """Returns the extensions that may have objects in the namespaces of a root."""
        used = self.extensions if root == _OPENSHIFT_ROOT else self.extensions - {_OPENSHIFT_EXTENSION}
        return {prefix for prefix in used if self._extension_of(prefix) and self._root_beside(prefix) == root}

    def _namespace_patterns(self, prefix: bytes, name: str) -> list[str]:
        """Returns the key patterns that select the objects of the namespace `name` below a root or an extension."""
        resources = sorted(exact_pattern(resource) for parent, resource in self._resources.items if parent == prefix)
        if any(resource.endswith(f"/{name}/") for resource in resources):
            # A wildcard would select the resource of that name in all namespaces.
            return [f"{exact_pattern(prefix)}{resource}{name}/*" for resource in resources]
        return [f"{exact_pattern(prefix)}*/{name}/*"]

    def _root_of(self, key: bytes) -> bytes:
        """Returns the longest known `--etcd-prefix` with which the key begins; empty if there is none."""
        return max(filter(key.startswith, self.roots), default=b"")

    def _extension_of(self, key: bytes) -> bytes:
        """Returns the extension with which the key begins; empty if there is none."""
        # Objects may precede the first namespace, and then their root has looked like an extension.
        extensions = filter(key.startswith, self.extensions)
        return max((extension for extension in extensions if not self._leads_to_root(extension)), default=b"")

    def _leads_to_root(self, directory: bytes) -> bool:
        return any(root.startswith(directory) for root in self.roots)

    def _root_beside(self, extension: bytes) -> bytes:
        """Returns the root that most likely has the namespaces of an extension. Clusters may share one etcd."""
        parent = extension[:-1].rpartition(b"/")[0] + b"/"
        # The default root is assumed, and may be unused.
        return max(
            self.roots, key=lambda root: (root.startswith(parent), root == _OPENSHIFT_ROOT, root != _DEFAULT_ROOT, root)
        )
