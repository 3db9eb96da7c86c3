# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Selects the address that an existing member keeps when the inventory sets none."""

from __future__ import annotations

import ipaddress
import re
import typing as t

from .environment import environment_of

# Stands for the member's address in URLs. The top-level domain is reserved (RFC 2606).
PLACEHOLDER = "address.invalid"


def kept_address(
    urls: t.Mapping[str, t.Any],
    configured: t.Mapping[str, str],
    first_alt_name: str,
    is_local: t.Callable[[str], bool],
) -> str | None:
    """Returns the IP address with which a member was configured, if its host still has the address; otherwise None.

    `urls` are the desired URLs by etcd flag, with PLACEHOLDER for the address. `configured` has the member's current
    environment variables, and `first_alt_name` is the first subject alternative name of its certificate.
    """
    desired_hosts = {name: hosts_in(value) for name, value in environment_of(urls).items()}
    # Only a flag with the placeholder shows the address. The others may name another network.
    with_placeholder = [name for name, hosts in desired_hosts.items() if PLACEHOLDER in hosts]
    candidates = []
    for name in with_placeholder:
        candidates += [host for host in hosts_in(configured.get(name, "")) if host not in desired_hosts[name]]
    if not with_placeholder:
        # The address is recorded only in the certificate.
        candidates = [first_alt_name]
    for host in candidates:
        if is_routable(host) and is_local(host):
            return host
    return None


def hosts_in(urls: str) -> list[str]:
    """Returns the host of each comma-separated URL, without the brackets of an IPv6 address."""
    return [host.strip("[]") for host in re.findall(r"://(\[[^\]]*\]|[^:/,]*)", urls)]


def is_routable(host: str) -> bool:
    """Returns whether the text is an IP address that other hosts can use."""
    try:
        address = ipaddress.ip_address(host)
    except ValueError:
        return False
    return not (address.is_loopback or address.is_unspecified or (address.version == 6 and address.is_link_local))
