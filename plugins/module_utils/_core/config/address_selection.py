# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Selects the address of a new member: on the network that the user names, or on that of the existing members."""

from __future__ import annotations

import ipaddress
import typing as t

from ..refusals import refusal as codes
from ..refusals.refusal import Refusal
from .host_network import Address, HostNetwork, contains

_SET_ADDRESS = "set etcd_cluster_address for this host"


class Peer(t.NamedTuple):
    """An existing member: the IP addresses at which it is reached, and its host."""

    ips: tuple[str, ...]
    host: HostNetwork


class NewMember(t.NamedTuple):
    """`must_be_local` is whether etcd will listen on the address. `previous` is that of a failed join, if any."""

    name: str
    host: HostNetwork
    must_be_local: bool = True
    previous: str = ""

    @property
    def default(self) -> str:
        return self.previous or self.host.default_address(must_be_local=self.must_be_local)


def select_address(new: NewMember, network: str, peers: t.Sequence[Peer]) -> str | Refusal:
    """`network` is a CIDR, an interface name, or empty."""
    if network:
        found = addresses_on(new.host, network)
        if found:
            return _single(new, found, f"on {network} (etcd_cluster_network)")
        return _refusal(
            f"{new.name} has no address on {network} (etcd_cluster_network): {new.host}",
            f"Connect the host to that network, correct etcd_cluster_network, or {_SET_ADDRESS}.",
        )
    if peers:
        return _follow(new, peers)
    login = f"its ansible_host, {new.host.login}, is on no interface, and it has " if new.host.login else "it has "
    return new.default or _refusal(
        f"{new.name} has no default address: {login}no default route; {new.host}",
        f"Set etcd_cluster_network to the members' subnet or interface, or {_SET_ADDRESS}.",
    )


def addresses_on(host: HostNetwork, network: str) -> list[Address]:
    if "/" in network:
        return [one for one in host.addresses if contains(network, one.ip)]
    return [one for one in host.addresses if network in one.names]


def _follow(new: NewMember, peers: t.Sequence[Peer]) -> str | Refusal:
    """The address in the members' subnet, else the one that corresponds to theirs, else the one routed to them.

    A shared subnet with a minority, or a route, does not justify the address of the login or the default route.
    """
    host, general = new.host, (new.host.login, new.host.default_source)
    where = f"on the network of the members ({', '.join(ip for peer in peers for ip in peer.ips)})"
    shared = {one: sum(_shares_subnet(one, peer) for peer in peers) for one in host.addresses}
    near = [one for one, count in shared.items() if 2 * count > len(peers)]
    near = near or [one for one, count in shared.items() if count and one.ip not in general]
    if near:
        # An address with a shorter subnet than the members', such as a /32, is usually a virtual one.
        on_link = [one for one in near if any(contains(one.subnet, ip) for peer in peers for ip in peer.ips)]
        return _single(new, on_link or near, where)
    sources = {host.source_for(ip) for peer in peers for ip in peer.ips}
    routed = [one for one in host.addresses if one.ip in sources and one.ip not in general]
    found = _counterpart(new, peers) or (_single(new, routed, where) if routed else "")
    return found or _refusal(
        f"{new.name} has no address {where}: {host}",
        f"Connect the host to that network. If the members reach it at another address, {_SET_ADDRESS}.",
    )


def _shares_subnet(own: Address, peer: Peer) -> bool:
    subnets = [one.subnet for one in peer.host.addresses if one.ip in peer.ips]
    return any(contains(own.subnet, ip) for ip in peer.ips) or any(contains(subnet, own.ip) for subnet in subnets)


def _counterpart(new: NewMember, peers: t.Sequence[Peer]) -> str:
    """For members in several subnets, which all use their default address or that of their default route."""
    if all(peer.host.default_address(must_be_local=new.must_be_local) in peer.ips for peer in peers):
        return new.default
    is_shared = all(peer.host.default_source in peer.ips for peer in peers)
    return new.host.default_source if is_shared and new.host.default_source != new.host.login else ""


def _single(new: NewMember, found: t.Sequence[Address], where: str) -> str | Refusal:
    """Prefers the member's default address, then primary addresses, then IPv4."""
    ranks = {
        one.ip: (
            one.ip != new.previous,
            one.ip != new.host.login,
            one.is_secondary,
            ipaddress.ip_address(one.ip).version,
        )
        for one in found
    }
    best = [ip for ip, rank in ranks.items() if rank == min(ranks.values())]
    if len(best) == 1:
        return best[0]
    return _refusal(
        f"{new.name} has several addresses {where}: {', '.join(best)}",
        f"Set etcd_cluster_network to a subnet or interface that has only one of them, or {_SET_ADDRESS}.",
    )


def _refusal(message: str, next_step: str) -> Refusal:
    return Refusal(codes.ADDRESS_UNUSABLE, message, next_step)
