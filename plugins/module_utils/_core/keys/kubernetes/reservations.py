# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Decides whether kube-apiserver can still give the node port or the cluster IP of a restored Service to another one.

It reserves a value with a bit in a RangeAllocation, or with an IPAddress if the cluster has ServiceCIDRs. A periodic
repair adds the missing reservations (pkg/registry/core/service in Kubernetes 1.34).
"""

from __future__ import annotations

import base64
import ipaddress
import typing as t

from .allocations import CLUSTER_IP, Allocation, Fields

REPAIR_SECONDS = 180


class Allocators(t.NamedTuple):
    """The RangeAllocations and the ServiceCIDRs of one cluster. An unreadable one has no fields."""

    bitmaps: list[Fields]
    service_cidrs: list[Fields]

    def is_free(self, allocation: Allocation, has_ip_address: bool) -> bool | None:
        """Returns whether a new Service could get the value, or None if an object that decides it is unreadable."""
        try:
            # The bitmap of an upgraded cluster remains, but is no longer updated.
            if allocation.kind == CLUSTER_IP and self.service_cidrs:
                cidrs = (cidr for fields in self.service_cidrs for cidr in fields["spec"]["cidrs"])
                address = ipaddress.ip_address(allocation.value)
                return not has_ip_address and any(address in ipaddress.ip_network(cidr, strict=False) for cidr in cidrs)
            return any(_is_free_in(bitmap, allocation) for bitmap in self.bitmaps)
        except (KeyError, TypeError, ValueError):
            return None


def _is_free_in(bitmap: Fields, allocation: Allocation) -> bool:
    """Returns whether a RangeAllocation covers the value, and has not reserved it."""
    is_address = allocation.kind == CLUSTER_IP
    if is_address != ("/" in bitmap["range"]):
        return False
    if is_address:
        network = ipaddress.ip_network(bitmap["range"], strict=False)
        # The network's own address has no bit.
        first = int(network[0]) + 1
        last = int(network[-1])
        number = int(ipaddress.ip_address(allocation.value))
    else:
        first, last = map(int, bitmap["range"].split("-"))
        number = int(allocation.value)
    data = bitmap.get("data") or b""
    # JSON has the bytes in Base64.
    bits = int.from_bytes(base64.b64decode(data) if isinstance(data, str) else data, "big")
    return first <= number <= last and not bits >> (number - first) & 1
