# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Validates, normalises and compares peer URLs.

etcd does not validate a member update, and a malformed URL makes every other member panic on each start (etcd
server/etcdserver/api/rafthttp/transport.go UpdatePeer; 3.4 to 3.7). Every URL therefore passes through `normalise`
before it reaches a client adapter.
"""

from __future__ import annotations

import ipaddress
import re
import typing as t

_URL = re.compile(
    r"(?P<scheme>(?i:https?))://(?P<host>\[[^\[\]/?#@]+\]|[^\[\]:/?#@]*)(?::(?P<port>[^:/?#@]*))?(?P<rest>.*)",
    re.DOTALL,
)
_HOST_NAME = re.compile(
    r"(?=.{1,253}\.?$)([a-z0-9_]([a-z0-9_-]{0,61}[a-z0-9_])?)(\.[a-z0-9_]([a-z0-9_-]{0,61}[a-z0-9_])?)*\.?"
)
_ANY_IPV4 = ".".join("0000")
# Valid for listening, but not for advertising.
WILDCARD_ADDRESSES = (_ANY_IPV4, "[::]")
_LOOPBACK = re.compile(r"(localhost|127\.[0-9.]+|\[::1\])(:|$)")
_IPV6 = re.compile(r"[0-9a-f:.]+", re.IGNORECASE)
_ZONE = re.compile(r"[A-Za-z0-9_.~-]+")
_PORT = re.compile(r"[0-9]{1,5}")
_FORMAT_HINT = "use scheme://host:port with http or https, for example https://10.0.0.4:2380"


class InvalidPeerURLError(ValueError):
    """A peer URL, or a list of them, that must not be sent to etcd."""


def normalise(peer_urls: list[str] | tuple[str, ...]) -> tuple[str, ...]:
    """Returns the URLs normalised and sorted.

    Raises InvalidPeerURLError for an empty list, an invalid URL or a duplicate.
    """
    if not peer_urls:
        raise InvalidPeerURLError(f"the list of peer URLs is empty; {_FORMAT_HINT}")
    urls = sorted(normalise_url(url) for url in peer_urls)
    for url, next_url in zip(urls, urls[1:]):
        if url == next_url:
            raise InvalidPeerURLError(f"the peer URL {url} is given twice; give each address once")
    return tuple(urls)


def normalise_url(url: str) -> str:
    """Returns the URL as `scheme://host:port`: in lowercase, with IPv6 compressed, and without a trailing slash.

    Raises InvalidPeerURLError.
    """
    text = str(url).strip()
    match = _URL.fullmatch(text)
    if not match:
        raise InvalidPeerURLError(f"{url!r} is not a peer URL: {_syntax_error(text)}; {_FORMAT_HINT}")
    problem = _parts_error(match)
    if problem:
        raise InvalidPeerURLError(f"{url!r} is not a peer URL: {problem}; {_FORMAT_HINT}")
    return f"{match['scheme'].lower()}://{_normalise_host(match['host'])}:{int(match['port'])}"


def url_error(url: str, to_listen: bool = False) -> str:
    """Returns the reason why a member URL is invalid, or an empty string.

    A listen URL (`to_listen`) needs an IP address, which may be a wildcard, instead of a host name.
    """
    text = url.strip()
    match = _URL.fullmatch(text)
    if not match:
        return f"{_syntax_error(text)}; {_FORMAT_HINT}"
    host = match["host"]
    if to_listen and host in WILDCARD_ADDRESSES:
        # A wildcard is valid here, so check the other parts with an ordinary address in its place.
        match = _URL.fullmatch(text.replace(host, "127.0.0.1", 1)) or match
    problem = _parts_error(match)
    if problem:
        return f"{problem}; {_FORMAT_HINT}"
    # localhost is the only host name that etcd binds to (server/embed/config.go checkBindURLs).
    is_address = host.startswith("[") or host.lower() == "localhost" or re.fullmatch(r"[0-9.]+", host)
    if is_address or not to_listen:
        return ""
    return (
        f"{host!r} is a host name, but etcd listens only on IP addresses; use one of the host's addresses, or 0.0.0.0 "
        "or [::] for all of them"
    )


def comparable_urls(peer_urls: list[str] | tuple[str, ...]) -> frozenset[str]:
    """Returns the set of the normalized URLs. An invalid URL, which a cluster may have stored, is only stripped."""
    return frozenset(_comparable_url(url) for url in peer_urls)


def are_loopback(peer_urls: t.Sequence[str]) -> bool:
    return bool(peer_urls) and all(_LOOPBACK.match(address) for address in addresses(tuple(peer_urls)))


def addresses(peer_urls: list[str] | tuple[str, ...]) -> frozenset[str]:
    """Returns the `host:port` of each URL. Two members cannot share such an address, whatever the scheme."""
    return frozenset(url.split("://", 1)[-1] for url in comparable_urls(peer_urls))


def hosts_in(peer_urls: tuple[str, ...]) -> set[str]:
    return {address.rpartition(":")[0] for address in addresses(peer_urls)}


def _comparable_url(url: str) -> str:
    try:
        return normalise_url(url)
    except InvalidPeerURLError:
        return url.strip()


def _syntax_error(text: str) -> str:
    """Returns the problem with a text that does not begin with http:// or https://."""
    if not text:
        return "it is empty"
    if "://" not in text:
        return "it has no scheme"
    return "the scheme is {!r}".format(text.split("://", 1)[0])


def _parts_error(match: re.Match[str]) -> str:
    """Returns the first problem with the host, the port or the rest of a parsed URL; empty if it is valid."""
    host = match["host"]
    port = match["port"]
    rest = match["rest"]
    if "@" in rest:
        return "it contains user information"
    if rest.startswith(":"):
        return "it has too many colons (an IPv6 address must be in brackets)"
    if not host:
        return "it has no host"
    if port is None and rest in ("", "/"):
        return "it has no port"
    if rest not in ("", "/"):
        return f"it has unexpected text {rest!r} after the port"
    if not _PORT.fullmatch(port or "") or not 1 <= int(port) <= 65535:
        return f"the port {port!r} is not a number from 1 to 65535"
    return _host_error(host)


def _host_error(host: str) -> str:
    """Returns why a member cannot advertise this host name or address; empty if it can."""
    if host.startswith("["):
        return _ipv6_error(host[1:-1])
    if not _HOST_NAME.fullmatch(host.lower()):
        return f"the host {host!r} is neither a host name nor an address"
    if re.fullmatch(r"[0-9.]+", host):
        octets = host.split(".")
        if len(octets) != 4 or not all(map(_is_valid_octet, octets)):
            return f"the host {host!r} is not an IPv4 address"
        if host == _ANY_IPV4:
            return "0.0.0.0 is a wildcard listen address, which other members cannot reach"
    return ""


def _is_valid_octet(digits: str) -> bool:
    has_leading_zero = len(digits) > 1 and digits[0] == "0"
    return bool(digits) and int(digits) <= 255 and not has_leading_zero


def _ipv6_error(text: str) -> str:
    """Returns why a member cannot advertise this IPv6 address, which is given without brackets; empty if it can."""
    address, zone_separator, zone = text.partition("%25")
    if zone_separator and not _ZONE.fullmatch(zone):
        return f"the IPv6 zone {zone!r} is invalid"
    compressed = _compressed_ipv6(address)
    if compressed is None:
        return f"{text!r} is not an IPv6 address"
    if compressed == "::":
        return "[::] is a wildcard listen address, which other members cannot reach"
    return ""


def _compressed_ipv6(address: str) -> str | None:
    """Returns the shortest form of an IPv6 address without a zone, or None if the address is invalid."""
    # Python 3.9 and later accept `fe80::1%eth0`. Go does not: in a URL, the zone follows %25.
    if not _IPV6.fullmatch(address):
        return None
    try:
        return ipaddress.IPv6Address(address).compressed
    except ValueError:
        return None


def _normalise_host(host: str) -> str:
    if not host.startswith("["):
        return host.lower()
    address, percent, zone = host[1:-1].partition("%25")
    return f"[{_compressed_ipv6(address)}{percent}{zone}]"
