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

_HEADER, _ATTRIBUTE = struct.Struct("=IHHII"), struct.Struct("=HH")
_ADDRESS, _ROUTE, _NEXT_HOP = struct.Struct("=BBBBI"), struct.Struct("=BBBBBBBBI"), struct.Struct("=HBBI")
_NLMSG_ERROR, _NLMSG_DONE, _RTM_GETADDR, _RTM_GETROUTE = 2, 3, 22, 26
_NLM_F_REQUEST_DUMP = 0x301
_IFA_ADDRESS, _IFA_LOCAL, _IFA_LABEL = 1, 2, 3
# IFA_F_SECONDARY (which is IFA_F_TEMPORARY for IPv6), IFA_F_DADFAILED and IFA_F_DEPRECATED.
_SECONDARY_FLAGS = 0x01 | 0x08 | 0x20
_RTA_DST, _RTA_OIF, _RTA_GATEWAY, _RTA_PRIORITY, _RTA_PREFSRC, _RTA_MULTIPATH = 1, 4, 5, 6, 7, 9
_RTN_UNICAST, _RTN_LOCAL, _RT_TABLE_MAIN = 1, 2, 254
_UNSPECIFIED: t.Mapping[int, str] = {socket.AF_INET: "0.0.0.0", socket.AF_INET6: "::"}  # noqa: S104
_TIMEOUT_SECONDS = 10


def describe_interfaces() -> Data | None:
    """See the return value `interfaces` of member_discovery_info. None if the kernel cannot be queried."""
    try:
        names = dict(socket.if_nameindex())
        addresses = [_address(*message, names) for message in _dump(_RTM_GETADDR, _ADDRESS)]
        routes = [_route(*message, names) for message in _dump(_RTM_GETROUTE, _ROUTE)]
    except (AttributeError, OSError):
        return None
    # A host for containers has a link-local address and a route for each of them.
    addresses = [one for one in addresses if not one["address"].startswith("fe80:")]
    used = {one["interface"] for one in addresses}
    return {
        "addresses": addresses,
        "routes": [one for kind, one in routes if kind == _RTN_UNICAST and (one["source"] or one["interface"] in used)],
        "local": [
            one["destination"]
            for kind, one in routes
            if kind == _RTN_LOCAL and not one["destination"].startswith("fe80:")
        ],
    }


def _address(fields: tuple[int, ...], values: dict[int, bytes], names: t.Mapping[int, str]) -> Data:
    family, length, flags, _scope, index = fields
    # On a point-to-point link, IFA_ADDRESS is the other end.
    address = socket.inet_ntop(family, values.get(_IFA_LOCAL) or values[_IFA_ADDRESS])
    return {
        "address": f"{address}/{length}",
        "interface": names.get(index, ""),
        "label": os.fsdecode(values.get(_IFA_LABEL, b"").rstrip(b"\0")),
        "secondary": bool(flags & _SECONDARY_FLAGS),
    }


def _route(fields: tuple[int, ...], values: dict[int, bytes], names: t.Mapping[int, str]) -> tuple[int, Data]:
    """The route with its type, which is 0 for a unicast route outside the main table."""
    family, length, _source_length, _tos, table, _protocol, _scope, kind, _flags = fields

    def address(attribute: int) -> str:
        return socket.inet_ntop(family, values[attribute]) if attribute in values else ""

    def number(attribute: int) -> int:
        return int(struct.unpack("=I", values[attribute])[0]) if attribute in values else 0

    index = _NEXT_HOP.unpack_from(values[_RTA_MULTIPATH])[3] if _RTA_MULTIPATH in values else number(_RTA_OIF)
    return kind if table == _RT_TABLE_MAIN or kind == _RTN_LOCAL else 0, {
        "destination": f"{address(_RTA_DST) or _UNSPECIFIED[family]}/{length}",
        "interface": names.get(index, ""),
        "gateway": address(_RTA_GATEWAY),
        "source": address(_RTA_PREFSRC),
        "metric": number(_RTA_PRIORITY),
    }


def _dump(request: int, layout: struct.Struct) -> t.Iterator[tuple[tuple[int, ...], dict[int, bytes]]]:
    """The fixed fields and the attributes of each IPv4 and IPv6 entry."""
    with socket.socket(socket.AF_NETLINK, socket.SOCK_RAW, socket.NETLINK_ROUTE) as kernel:
        kernel.settimeout(_TIMEOUT_SECONDS)
        kernel.send(_HEADER.pack(_HEADER.size + layout.size, request, _NLM_F_REQUEST_DUMP, 1, 0) + bytes(layout.size))
        while True:
            for kind, body in _records(kernel.recv(1 << 16), _HEADER):
                if kind == _NLMSG_DONE:
                    return
                if kind == _NLMSG_ERROR:
                    raise OSError(-struct.unpack_from("=i", body)[0], "the kernel refused the request")
                if body[0] in _UNSPECIFIED:
                    yield layout.unpack_from(body), dict(_records(body[layout.size :], _ATTRIBUTE))


def _records(data: bytes, header: struct.Struct) -> t.Iterator[tuple[int, bytes]]:
    """Messages and attributes both begin with their length and type, and are aligned to four bytes."""
    offset = 0
    while offset + header.size <= len(data):
        length, kind = header.unpack_from(data, offset)[:2]
        yield kind, data[offset + header.size : offset + length]
        offset += max(header.size, (length + 3) & ~3)
