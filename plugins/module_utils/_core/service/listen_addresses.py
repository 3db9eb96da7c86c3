# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The TCP addresses that etcd binds for its listen URLs."""

from __future__ import annotations

import ipaddress
import itertools
import re
import typing as t

from ..config.environment import is_on
from .preflight import PreflightFailed, correction_step

LOOPBACK = "127.0.0.1"
# Matches malformed URLs too, so that they can be rewritten and left for etcd to reject.
URL = re.compile(
    r"\s*(?P<scheme>\w+)://(?:[^/?#]*@)?(?P<address>(?P<host>\[[^]]*\]|[^:/?#]*)(?::(?P<port>[0-9]+))?)", re.ASCII
)
_CLIENTS = "ETCD_LISTEN_CLIENT_URLS"


class ListenAddress(t.NamedTuple):
    """A TCP address that etcd binds, with the URL and the ETCD_* variable that it comes from."""

    ip: str
    port: int
    url: str = ""
    setting: str = ""

    @property
    def is_wildcard(self) -> bool:
        return ipaddress.ip_address(self.ip).is_unspecified

    def overlaps(self, address: ListenAddress) -> bool:
        """Returns whether the two addresses cannot both be bound."""
        if self.port != address.port or self.port == 0:
            return False
        # Go binds either wildcard address for both IPv4 and IPv6.
        return self.ip == address.ip or self.is_wildcard or address.is_wildcard


def bind_ip(host: str) -> str:
    """Returns the IP address that etcd binds for the host of a URL; empty for a name, which etcd rejects."""
    if host == "localhost":
        return LOOPBACK
    try:
        address = ipaddress.ip_address(host.strip("[]"))
    except ValueError:
        return ""
    return str(getattr(address, "ipv4_mapped", None) or address)


def listen_addresses(settings: t.Mapping[str, str]) -> list[ListenAddress]:
    """Returns the address of each TCP socket that etcd binds. Raises PreflightFailed if two of them conflict."""
    sockets = {}
    for name, value in settings.items():
        if not name.startswith("ETCD_LISTEN_"):
            continue
        for url in filter(None, map(URL.match, value.split(","))):
            if url["scheme"].lower() in ("http", "https") and url["port"] and bind_ip(url["host"]):
                # Only client URLs share a socket between http and https.
                scheme = "" if name == _CLIENTS else url["scheme"]
                key = (name, url["address"], scheme)
                sockets[key] = ListenAddress(bind_ip(url["host"]), int(url["port"]), url.string, name)
    reuses_ports = is_on(settings.get("ETCD_SOCKET_REUSE_PORT", ""))
    for first, second in itertools.combinations(sockets.values(), 2):
        if first.overlaps(second) and not (reuses_ports and first.setting == second.setting):
            raise PreflightFailed(
                f"cannot listen on both {first.url} and {second.url}: address already in use",
                correction_step((first.setting, second.setting)),
            )
    return list(sockets.values())
