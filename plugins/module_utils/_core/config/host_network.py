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
    """`names` has the interface and its label. A secondary address is also a temporary or deprecated one."""

    ip: str
    subnet: str
    names: tuple[str, ...]
    is_secondary: bool


def contains(network: str, ip: str) -> bool:
    return ipaddress.ip_address(ip) in ipaddress.ip_network(network, strict=False)


@dataclass(frozen=True)
class HostNetwork:
    """`interfaces` is the return value of member_discovery_info, or None if unknown.

    `login` is the address to which Ansible connects, and `gathered` that of the default route in Ansible's facts. Each
    is empty unless it is an IP address that other hosts can use.
    """

    interfaces: Data | None
    login: str = ""
    gathered: str = ""

    @property
    def addresses(self) -> list[Address]:
        """Those that other hosts can use."""
        return [
            Address(ip, one["address"], (one["interface"], one["label"]), one["secondary"])
            for one in (self.interfaces or {}).get("addresses", ())
            for ip in [one["address"].partition("/")[0]]
            if is_routable(ip)
        ]

    def lacks(self, ip: str) -> bool:
        """Whether the host is known not to have the address."""
        if self.interfaces is None:
            return False
        own = (*(one.ip for one in self.addresses), *self.interfaces["local"])
        return not any(contains(network, ip) for network in own)

    def default_address(self, *, must_be_local: bool) -> str:
        """The address of a member that has no others to follow; empty if there is none."""
        is_usable = self.login and not (must_be_local and self.lacks(self.login))
        return self.login if is_usable else self.default_source

    @property
    def default_source(self) -> str:
        """The address of the default route, IPv4 before IPv6; empty if there is none."""
        routes = [route for route in self._routes if route["destination"].endswith("/0")]
        routes.sort(key=lambda route: (":" in route["destination"], route["metric"]))
        return next(filter(None, map(self._source, routes)), self.gathered)

    def source_for(self, ip: str) -> str:
        """The address from which the host reaches `ip`; empty without a route."""
        routes = [route for route in self._routes if contains(route["destination"], ip)]
        routes.sort(key=lambda route: (-int(route["destination"].partition("/")[2]), route["metric"]))
        return self._source(routes[0]) if routes else ""

    @property
    def _routes(self) -> list[Data]:
        return list((self.interfaces or {}).get("routes", ()))

    def _source(self, route: Data) -> str:
        if is_routable(route["source"]):
            return str(route["source"])
        is_ipv6, gateway = ":" in route["destination"], route["gateway"]
        found = [one for one in self.addresses if one.names[0] == route["interface"] and (":" in one.ip) == is_ipv6]
        found.sort(key=lambda one: (one.is_secondary, not (gateway and contains(one.subnet, gateway))))
        return found[0].ip if found else ""

    def __str__(self) -> str:
        if self.interfaces is None:
            return "its interfaces cannot be read"
        return f"it has {', '.join(f'{one.subnet} on {one.names[0]}' for one in self.addresses) or 'no address'}"
