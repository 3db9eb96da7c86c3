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
    """The address with which a member was configured, if its host still has it.

    `urls` are the wanted URLs by etcd flag, and `configured` the member's environment variables. Only a flag with the
    placeholder shows the address: the others may name another network. If no flag has it, the address is recorded only
    in the certificate, as its first subject alternative name.
    """
    wanted = {name: hosts_in(value) for name, value in environment_of(urls).items()}
    derived = [name for name, hosts in wanted.items() if PLACEHOLDER in hosts]
    in_urls = [host for name in derived for host in hosts_in(configured.get(name, "")) if host not in wanted[name]]
    candidates = in_urls if derived else [first_alt_name]
    return next((host for host in candidates if is_routable(host) and is_local(host)), None)


def hosts_in(urls: str) -> list[str]:
    return [host.strip("[]") for host in re.findall(r"://(\[[^\]]*\]|[^:/,]*)", urls)]


def is_routable(host: str) -> bool:
    try:
        address = ipaddress.ip_address(host)
    except ValueError:
        return False
    return not (address.is_loopback or address.is_unspecified or (address.version == 6 and address.is_link_local))
