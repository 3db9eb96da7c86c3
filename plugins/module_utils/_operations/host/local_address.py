# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Determines whether an IP address is assigned to this host."""

from __future__ import annotations

import errno
import ipaddress
import socket

_DISCARD_PORT = 9
_NOT_ASSIGNED = (errno.EADDRNOTAVAIL, errno.EAFNOSUPPORT, errno.EHOSTUNREACH, errno.EINVAL, errno.ENETUNREACH)


def is_local(address: str) -> bool:
    """Returns whether this host has the IP address, without sending a packet. Raises OSError if that is unclear."""
    family = socket.AF_INET6 if ":" in address else socket.AF_INET
    try:
        with socket.socket(family, socket.SOCK_DGRAM) as bound, socket.socket(family, socket.SOCK_DGRAM) as unbound:
            bound.bind((address, 0))
            # With ip_nonlocal_bind any address can be bound. IPv4 then finds no route from a foreign address, and IPv6
            # chooses the destination as the source only if it is local (RFC 6724, rule 1).
            probe = bound if family == socket.AF_INET else unbound
            probe.connect((address, _DISCARD_PORT))
            return ipaddress.ip_address(probe.getsockname()[0]) == ipaddress.ip_address(address)
    except OSError as error:
        if error.errno in _NOT_ASSIGNED:
            return False
        raise
