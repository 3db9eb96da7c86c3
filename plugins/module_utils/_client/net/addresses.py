# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Parses endpoints: `http://10.0.0.1:2379`, `https://[::1]:2379` and, like etcdctl, `10.0.0.1:2379`."""

from __future__ import annotations

import re
import typing as t

_FORMS = "http://host:port or https://host:port (an IPv6 address in brackets)"
_URL = re.compile(r"(?:(?P<scheme>[A-Za-z][A-Za-z0-9+.-]*)://)?(?P<authority>[^/?#]*)(?P<rest>.*)", re.DOTALL)
_AUTHORITY = re.compile(
    r"(?:\[(?P<ipv6>[0-9A-Fa-f:.]+(?:%[A-Za-z0-9._~%-]+)?)\]|(?P<host>[\w.-]+))(?::(?P<port>[^:]*))?", re.ASCII
)


class InvalidEndpoint(ValueError):
    """The string is not a valid endpoint. The message states the problem and the accepted format."""


class Address(t.NamedTuple):
    """A parsed client or peer URL. `host` has no brackets, and an IPv6 zone is unescaped (`fe80::1%eth0`)."""

    scheme: str
    host: str
    port: int

    @property
    def is_tls(self) -> bool:
        return self.scheme == "https"

    @property
    def host_and_port(self) -> str:
        if ":" in self.host:
            return f"[{self.host}]:{self.port}"
        return f"{self.host}:{self.port}"

    @property
    def url(self) -> str:
        return f"{self.scheme}://{self.host_and_port}"


def parse_endpoint(text: str, default_scheme: str = "http") -> Address:
    """Parses an endpoint, using `default_scheme` if it has no scheme. Raises InvalidEndpoint."""
    endpoint = text.strip()
    match = _URL.fullmatch(endpoint)
    if not endpoint or match is None:
        raise InvalidEndpoint(f"an endpoint is empty: use {_FORMS}")
    if "@" in match.group("authority"):
        raise InvalidEndpoint("an endpoint contains a user name: use the username and password options instead")
    if "," in endpoint:
        raise InvalidEndpoint(f"endpoint {endpoint!r} contains several endpoints: list each one separately")
    scheme = (match.group("scheme") or default_scheme).lower()
    if scheme not in ("http", "https"):
        raise InvalidEndpoint(f"endpoint {endpoint!r} has the scheme {scheme!r}: use {_FORMS}")
    if match.group("rest") not in ("", "/"):
        raise InvalidEndpoint(
            "endpoint {!r} has {!r} after its port: use {}".format(endpoint, match.group("rest"), _FORMS)
        )
    authority = _AUTHORITY.fullmatch(match.group("authority"))
    if authority is None:
        raise InvalidEndpoint(f"endpoint {endpoint!r} has no valid host: use {_FORMS}")
    host = authority.group("ipv6") or authority.group("host")
    return Address(scheme, host.replace("%25", "%"), _parse_port(endpoint, authority.group("port")))


def _parse_port(endpoint: str, port: str | None) -> int:
    if port is None:
        raise InvalidEndpoint(f"endpoint {endpoint!r} has no port: add one (etcd's default is 2379)")
    if not re.fullmatch("[0-9]{1,5}", port) or not 1 <= int(port) <= 65535:
        raise InvalidEndpoint(f"endpoint {endpoint!r} has the port {port!r}: it must be a number from 1 to 65535")
    return int(port)
