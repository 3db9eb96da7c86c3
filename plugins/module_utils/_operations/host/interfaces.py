# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reads the host's IP addresses and routes from the kernel (rtnetlink(7)). No packet is sent."""

from __future__ import annotations

import os
import socket
import struct
import typing as t

Data = t.Dict[str, t.Any]

_HEADER = struct.Struct("=IHHII")
_ATTRIBUTE = struct.Struct("=HH")
_ADDRESS = struct.Struct("=BBBBI")
_ROUTE = struct.Struct("=BBBBBBBBI")
_NEXT_HOP = struct.Struct("=HBBI")
_NLMSG_ERROR = 2
_NLMSG_DONE = 3
_RTM_GETADDR = 22
_RTM_GETROUTE = 26
_NLM_F_REQUEST_DUMP = 0x301
_IFA_ADDRESS = 1
_IFA_LOCAL = 2
_IFA_LABEL = 3
# IFA_F_SECONDARY (which is IFA_F_TEMPORARY for IPv6), IFA_F_DADFAILED and IFA_F_DEPRECATED.
_SECONDARY_FLAGS = 0x01 | 0x08 | 0x20
_RTA_DST = 1
_RTA_OIF = 4
_RTA_GATEWAY = 5
_RTA_PRIORITY = 6
_RTA_PREFSRC = 7
_RTA_MULTIPATH = 9
_RTN_UNICAST = 1
_RTN_LOCAL = 2
_RT_TABLE_MAIN = 254
_UNSPECIFIED: t.Mapping[int, str] = {socket.AF_INET: "0.0.0.0", socket.AF_INET6: "::"}  # noqa: S104
_LINK_LOCAL_PREFIX = "fe80:"
_RECEIVE_BYTES = 1 << 16
_TIMEOUT_SECONDS = 10


def describe_interfaces() -> Data | None:
    """Returns the host's `addresses`, unicast `routes` and `local` destinations; None if the kernel cannot be queried.

    `_core/config/host_network.py` reads the fields.
    """
    try:
        names = dict(socket.if_nameindex())
        addresses = [_parse_address(*message, names) for message in _dump(_RTM_GETADDR, _ADDRESS)]
        routes = [_parse_route(*message, names) for message in _dump(_RTM_GETROUTE, _ROUTE)]
    except (AttributeError, OSError):
        return None
    # A host for containers has a link-local address and a route for each of them.
    addresses = [address for address in addresses if not address["address"].startswith(_LINK_LOCAL_PREFIX)]
    used_interfaces = {address["interface"] for address in addresses}
    unicast_routes = []
    local_destinations = []
    for kind, route in routes:
        if kind == _RTN_UNICAST and (route["source"] or route["interface"] in used_interfaces):
            unicast_routes.append(route)
        elif kind == _RTN_LOCAL and not route["destination"].startswith(_LINK_LOCAL_PREFIX):
            local_destinations.append(route["destination"])
    return {"addresses": addresses, "routes": unicast_routes, "local": local_destinations}


def _parse_address(fields: tuple[int, ...], attributes: dict[int, bytes], names: t.Mapping[int, str]) -> Data:
    """Parses a netlink address message. `names` are the interface names by index."""
    family, prefix_length, flags, _scope, index = fields
    # On a point-to-point link, IFA_ADDRESS is the other end.
    address = socket.inet_ntop(family, attributes.get(_IFA_LOCAL) or attributes[_IFA_ADDRESS])
    return {
        "address": f"{address}/{prefix_length}",
        "interface": names.get(index, ""),
        "label": os.fsdecode(attributes.get(_IFA_LABEL, b"").rstrip(b"\0")),
        "secondary": bool(flags & _SECONDARY_FLAGS),
    }


def _parse_route(fields: tuple[int, ...], attributes: dict[int, bytes], names: t.Mapping[int, str]) -> tuple[int, Data]:
    """Parses a netlink route message into its type and the route. `names` are the interface names by index.

    The type is 0 for a route that is neither local nor in the main table.
    """
    family, prefix_length, _source_length, _tos, table, _protocol, _scope, kind, _flags = fields

    def address(attribute: int) -> str:
        if attribute not in attributes:
            return ""
        return socket.inet_ntop(family, attributes[attribute])

    def number(attribute: int) -> int:
        if attribute not in attributes:
            return 0
        return int(struct.unpack("=I", attributes[attribute])[0])

    if _RTA_MULTIPATH in attributes:
        _hop_length, _hop_flags, _hops, index = _NEXT_HOP.unpack_from(attributes[_RTA_MULTIPATH])
    else:
        index = number(_RTA_OIF)
    if table != _RT_TABLE_MAIN and kind != _RTN_LOCAL:
        kind = 0
    return kind, {
        "destination": f"{address(_RTA_DST) or _UNSPECIFIED[family]}/{prefix_length}",
        "interface": names.get(index, ""),
        "gateway": address(_RTA_GATEWAY),
        "source": address(_RTA_PREFSRC),
        "metric": number(_RTA_PRIORITY),
    }


def _dump(request: int, layout: struct.Struct) -> t.Iterator[tuple[tuple[int, ...], dict[int, bytes]]]:
    """Sends a netlink dump request, and yields the fixed fields and the attributes of each IPv4 and IPv6 entry."""
    with socket.socket(socket.AF_NETLINK, socket.SOCK_RAW, socket.NETLINK_ROUTE) as kernel:
        kernel.settimeout(_TIMEOUT_SECONDS)
        kernel.send(_HEADER.pack(_HEADER.size + layout.size, request, _NLM_F_REQUEST_DUMP, 1, 0) + bytes(layout.size))
        while True:
            for kind, body in _split_records(kernel.recv(_RECEIVE_BYTES), _HEADER):
                if kind == _NLMSG_DONE:
                    return
                if kind == _NLMSG_ERROR:
                    raise OSError(-struct.unpack_from("=i", body)[0], "the kernel refused the request")
                family = body[0]
                if family in _UNSPECIFIED:
                    yield layout.unpack_from(body), dict(_split_records(body[layout.size :], _ATTRIBUTE))


def _split_records(data: bytes, header: struct.Struct) -> t.Iterator[tuple[int, bytes]]:
    """Yields the type and the body of each netlink message or attribute in `data`.

    Both begin with their length and type, and are aligned to four bytes.
    """
    offset = 0
    while offset + header.size <= len(data):
        length, kind = header.unpack_from(data, offset)[:2]
        yield kind, data[offset + header.size : offset + length]
        offset += max(header.size, (length + 3) & ~3)
