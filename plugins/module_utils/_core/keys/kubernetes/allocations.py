# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The values that Kubernetes gives to one object at a time. A put into etcd bypasses their allocators.

None of them resolves a duplicate. See Kubernetes 1.34: pkg/registry/core/service, pkg/controller/nodeipam,
pkg/controller/volume/persistentvolume, the scheduler's plugin dynamicresources, and the naming controller of
apiextensions-apiserver.
"""

from __future__ import annotations

import ipaddress
import typing as t

from .layout import CLAIMS, DEFINITIONS, ObjectKey

Fields = t.Mapping[str, t.Any]

POD_RANGE = "Pod CIDR"
CLAIM = "volume claim"
SERVICES = b"services/specs/"
CLUSTER_IP = "cluster IP"
_VOLUME = "volume"
ADDRESSES = b"ipaddresses/"
_VOLUMES = b"persistentvolumes/"


class Allocation(t.NamedTuple):
    """A value of some kind, and the key of the object that holds it. An object may record another's allocation."""

    kind: str
    value: str
    holder: bytes


def _of_service(key: bytes, _parts: ObjectKey, fields: Fields) -> t.Iterator[Allocation]:
    spec = fields["spec"]
    for address in spec.get("clusterIPs") or [spec.get("clusterIP")]:
        if address and address != "None":
            yield Allocation(CLUSTER_IP, str(ipaddress.ip_address(address)), key)
    # All protocols share one range of ports.
    ports = [port.get("nodePort") for port in spec.get("ports") or ()]
    for port in filter(None, [*ports, spec.get("healthCheckNodePort")]):
        yield Allocation("node port", str(port), key)


def _of_address(key: bytes, parts: ObjectKey, fields: Fields) -> t.Iterator[Allocation]:
    parent = fields["spec"]["parentRef"]
    holder = parts.root + SERVICES + _namespaced_name(parent).encode() if parent["resource"] == "services" else key
    yield Allocation(CLUSTER_IP, str(ipaddress.ip_address(parts.name.decode())), holder)


def _of_node(key: bytes, _parts: ObjectKey, fields: Fields) -> t.Iterator[Allocation]:
    spec = fields.get("spec") or {}
    for network in filter(None, spec.get("podCIDRs") or [spec.get("podCIDR")]):
        yield Allocation(POD_RANGE, str(ipaddress.ip_network(network, strict=False)), key)


def _of_claim(key: bytes, parts: ObjectKey, fields: Fields) -> t.Iterator[Allocation]:
    name = (parts.namespace + b"/" + parts.name).decode()
    volume = fields["spec"].get("volumeName")
    if volume:
        yield Allocation(_VOLUME, str(volume), key)
        yield Allocation(CLAIM, name, parts.root + _VOLUMES + volume.encode())
    else:
        # A volume that was bound to an earlier claim of this name would be released, and perhaps deleted.
        yield Allocation(CLAIM, name, key)


def _of_volume(key: bytes, parts: ObjectKey, fields: Fields) -> t.Iterator[Allocation]:
    reference = fields["spec"].get("claimRef")
    if not reference:
        return
    claim = _namespaced_name(reference)
    yield Allocation(_VOLUME, parts.name.decode(), parts.root + CLAIMS + claim.encode())
    # A released volume still names its former claim.
    if (fields.get("status") or {}).get("phase") == "Bound":
        yield Allocation(CLAIM, claim, key)


def _of_resource_claim(key: bytes, _parts: ObjectKey, fields: Fields) -> t.Iterator[Allocation]:
    allocation = (fields.get("status") or {}).get("allocation")
    if not allocation:
        return
    for result in allocation["devices"].get("results") or ():
        if not (result.get("adminAccess") or result.get("shareID")):
            yield Allocation("device", f"{result['driver']}/{result['pool']}/{result['device']}", key)


def _of_definition(key: bytes, _parts: ObjectKey, fields: Fields) -> t.Iterator[Allocation]:
    group = fields["spec"]["group"]
    names = (fields.get("status") or {}).get("acceptedNames") or {}
    for name in filter(None, [names.get("plural"), names.get("singular"), *(names.get("shortNames") or ())]):
        yield Allocation("resource name", f"{name}.{group}", key)
    for kind in filter(None, [names.get("kind"), names.get("listKind")]):
        yield Allocation("kind", f"{kind}.{group}", key)


def _namespaced_name(reference: Fields) -> str:
    return f"{reference['namespace']}/{reference['name']}"


class Resource(t.NamedTuple):
    """A resource with allocations: its Protobuf message, and the other resource that records the same values."""

    message: str
    read: t.Callable[[bytes, ObjectKey, Fields], t.Iterator[Allocation]]
    counterparts: tuple[bytes, ...] = ()


RESOURCES = {
    SERVICES: Resource("Service", _of_service, (ADDRESSES,)),
    ADDRESSES: Resource("IPAddress", _of_address, (SERVICES,)),
    b"minions/": Resource("Node", _of_node),
    CLAIMS: Resource("PersistentVolumeClaim", _of_claim, (_VOLUMES,)),
    _VOLUMES: Resource("PersistentVolume", _of_volume, (CLAIMS,)),
    b"resourceclaims/": Resource("ResourceClaim", _of_resource_claim),
    DEFINITIONS: Resource("", _of_definition),
}


def allocations_of(key: bytes, parts: ObjectKey, fields: Fields) -> set[Allocation] | None:
    """Returns the allocations that an object of one of the RESOURCES records, or None if its fields are invalid."""
    try:
        return set(RESOURCES[parts.resource].read(key, parts, fields))
    except (AttributeError, KeyError, TypeError, ValueError):
        return None
