# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A host's addresses and routes."""

from __future__ import annotations

import ipaddress
import typing as t
from dataclasses import dataclass

from .member_address import is_routable

Data = t.Mapping[str, t.Any]


class Address(t.NamedTuple):
    """An IP address of a network interface.

    `names` has the interface and its label. A temporary or deprecated address also counts as secondary.
    """

    ip: str
    subnet: str
    names: tuple[str, ...]
    is_secondary: bool


def network_contains(network: str, ip: str) -> bool:
    return ipaddress.ip_address(ip) in ipaddress.ip_network(network, strict=False)


@dataclass(frozen=True)
class HostNetwork:
    """A host's addresses and routes. `interfaces` has them as host_discovery returns them; None if unknown.

    `login` is the address to which Ansible connects, and `gathered` that of the default route in Ansible's facts. Each
    is empty unless it is an IP address that other hosts can use.
    """

    interfaces: Data | None
    login: str = ""
    gathered: str = ""

    @property
    def addresses(self) -> list[Address]:
        """The addresses of this host that other hosts can use."""
        routable = []
        for entry in (self.interfaces or {}).get("addresses", ()):
            ip = entry["address"].partition("/")[0]
            if is_routable(ip):
                routable.append(Address(ip, entry["address"], (entry["interface"], entry["label"]), entry["secondary"]))
        return routable

    def lacks(self, ip: str) -> bool:
        """Returns whether the host is known not to have the address."""
        if self.interfaces is None:
            return False
        own_networks = (*(address.ip for address in self.addresses), *self.interfaces["local"])
        return not any(network_contains(network, ip) for network in own_networks)

    def default_address(self, *, must_be_local: bool) -> str:
        """Returns the address to which Ansible connects, or else that of the default route; empty if there is none.

        With `must_be_local`, Ansible's address counts only if it may be on one of the host's interfaces.
        """
        if not self.login or (must_be_local and self.lacks(self.login)):
            return self.default_source
        return self.login

    @property
    def default_source(self) -> str:
        """The address of the default route, IPv4 before IPv6; empty if there is none."""
        routes = [route for route in self._routes if route["destination"].endswith("/0")]
        routes.sort(key=lambda route: (":" in route["destination"], route["metric"]))
        for route in routes:
            source = self._source_address(route)
            if source:
                return source
        return self.gathered

    def source_for(self, ip: str) -> str:
        """Returns the address from which the host reaches `ip`; empty without a route."""
        routes = [route for route in self._routes if network_contains(route["destination"], ip)]
        if not routes:
            return ""
        # The longest prefix wins, and then the lowest metric.
        routes.sort(key=lambda route: (-int(route["destination"].partition("/")[2]), route["metric"]))
        return self._source_address(routes[0])

    @property
    def _routes(self) -> list[Data]:
        return list((self.interfaces or {}).get("routes", ()))

    def _source_address(self, route: Data) -> str:
        """Returns the address from which the host sends over a route; empty if other hosts can use none."""
        if is_routable(route["source"]):
            return str(route["source"])
        is_ipv6 = ":" in route["destination"]
        gateway = route["gateway"]
        on_interface = [address for address in self.addresses if address.names[0] == route["interface"]]
        candidates = [address for address in on_interface if (":" in address.ip) == is_ipv6]
        if not candidates:
            return ""
        # Primary addresses come first, and among them those in the gateway's subnet.
        candidates.sort(
            key=lambda address: (address.is_secondary, not (gateway and network_contains(address.subnet, gateway)))
        )
        return candidates[0].ip

    def __str__(self) -> str:
        if self.interfaces is None:
            return "its interfaces cannot be read"
        subnets = ", ".join(f"{address.subnet} on {address.names[0]}" for address in self.addresses)
        return f"it has {subnets or 'no address'}"
