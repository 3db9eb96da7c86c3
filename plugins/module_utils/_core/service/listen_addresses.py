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
from .preflight import PreflightFailed, correction

LOOPBACK = "127.0.0.1"
# Matches malformed URLs too, so that they can be rewritten and left for etcd to reject.
URL = re.compile(
    r"\s*(?P<scheme>\w+)://(?:[^/?#]*@)?(?P<address>(?P<host>\[[^]]*\]|[^:/?#]*)(?::(?P<port>[0-9]+))?)", re.ASCII
)
_CLIENTS = "ETCD_LISTEN_CLIENT_URLS"


class ListenAddress(t.NamedTuple):
    ip: str
    port: int
    url: str = ""
    setting: str = ""

    @property
    def is_wildcard(self) -> bool:
        return ipaddress.ip_address(self.ip).is_unspecified

    def overlaps(self, other: ListenAddress) -> bool:
        """Go binds either wildcard address for both IPv4 and IPv6."""
        return self.port == other.port != 0 and (self.ip == other.ip or self.is_wildcard or other.is_wildcard)


def bind_ip(host: str) -> str:
    """The IP address that etcd binds for the host of a URL; empty for a name, which etcd rejects."""
    try:
        address = ipaddress.ip_address(LOOPBACK if host == "localhost" else host.strip("[]"))
    except ValueError:
        return ""
    return str(getattr(address, "ipv4_mapped", None) or address)


def listen_addresses(settings: t.Mapping[str, str]) -> list[ListenAddress]:
    """One address for each socket. Raises PreflightFailed if two of them cannot be bound together."""
    sockets = {}
    for name in (name for name in settings if name.startswith("ETCD_LISTEN_")):
        for url in filter(None, map(URL.match, settings[name].split(","))):
            if url["scheme"].lower() in ("http", "https") and url["port"] and bind_ip(url["host"]):
                # Only client URLs share a socket between http and https.
                key = (name, url["address"], "" if name == _CLIENTS else url["scheme"])
                sockets[key] = ListenAddress(bind_ip(url["host"]), int(url["port"]), url.string, name)
    reuses_ports = is_on(settings.get("ETCD_SOCKET_REUSE_PORT", ""))
    for one, other in itertools.combinations(sockets.values(), 2):
        if one.overlaps(other) and not (reuses_ports and one.setting == other.setting):
            raise PreflightFailed(
                f"cannot listen on both {one.url} and {other.url}: address already in use",
                correction((one.setting, other.setting)),
            )
    return list(sockets.values())
