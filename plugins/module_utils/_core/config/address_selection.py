# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Selects the address of a new member: on the network that the user names, or on that of the existing members."""

from __future__ import annotations

import ipaddress
import typing as t

from ..refusals import refusal as codes
from ..refusals.refusal import Refusal
from .host_network import Address, HostNetwork, network_contains

_SET_ADDRESS = "set etcd_cluster_address for this host"


class Peer(t.NamedTuple):
    """An existing member: the IP addresses at which it is reached, and its host."""

    ips: tuple[str, ...]
    host: HostNetwork


class NewMember(t.NamedTuple):
    """A member that needs an address, and the network of its host.

    `must_be_local` is whether etcd will listen on the address. `previous` is the address of a failed join, if any.
    """

    name: str
    host: HostNetwork
    must_be_local: bool = True
    previous: str = ""

    @property
    def default(self) -> str:
        """The address of a failed join, or else the host's default address; empty if there is neither."""
        return self.previous or self.host.default_address(must_be_local=self.must_be_local)


def select_address(new: NewMember, network: str, peers: t.Sequence[Peer]) -> str | Refusal:
    """Returns the IP address for a new member: on `network`, else on the network of its peers, else the default one.

    `network` is a CIDR, an interface name, or empty.
    """
    if network:
        candidates = addresses_on(new.host, network)
        if candidates:
            return _best_address(new, candidates, f"on {network} (etcd_cluster_network)")
        return _refuse_address(
            f"{new.name} has no address on {network} (etcd_cluster_network): {new.host}",
            f"Connect the host to that network, correct etcd_cluster_network, or {_SET_ADDRESS}.",
        )
    if peers:
        return _address_near_peers(new, peers)
    login = f"its ansible_host, {new.host.login}, is on no interface, and it has " if new.host.login else "it has "
    return new.default or _refuse_address(
        f"{new.name} has no default address: {login}no default route; {new.host}",
        f"Set etcd_cluster_network to the members' subnet or interface, or {_SET_ADDRESS}.",
    )


def addresses_on(host: HostNetwork, network: str) -> list[Address]:
    """Returns the host's addresses on a network, which is a CIDR or an interface name."""
    if "/" in network:
        return [address for address in host.addresses if network_contains(network, address.ip)]
    return [address for address in host.addresses if network in address.names]


def _address_near_peers(new: NewMember, peers: t.Sequence[Peer]) -> str | Refusal:
    """Returns the address at which the existing members can reach a new member, or refuses if that is unclear.

    This is the address in their subnet, else the same kind of default address as theirs, else the one routed to them.
    """
    host = new.host
    peer_ips: list[str] = []
    for peer in peers:
        peer_ips.extend(peer.ips)
    where = f"on the network of the members ({', '.join(peer_ips)})"
    # Neither a subnet that is shared with a minority nor a route is enough to select one of these addresses.
    default_ips = (host.login, host.default_source)

    peer_counts = {address: sum(_shares_subnet(address, peer) for peer in peers) for address in host.addresses}
    in_subnet = [address for address, count in peer_counts.items() if 2 * count > len(peers)]
    if not in_subnet:
        in_subnet = [address for address, count in peer_counts.items() if count and address.ip not in default_ips]
    if in_subnet:
        # An address with a smaller subnet than the members', such as a /32, is usually a virtual one.
        on_link = [address for address in in_subnet if any(network_contains(address.subnet, ip) for ip in peer_ips)]
        return _best_address(new, on_link or in_subnet, where)

    source_ips = {host.source_for(ip) for ip in peer_ips}
    routed = [address for address in host.addresses if address.ip in source_ips and address.ip not in default_ips]
    like_peers = _address_like_peers(new, peers)
    if like_peers:
        return like_peers
    if routed:
        return _best_address(new, routed, where)
    return _refuse_address(
        f"{new.name} has no address {where}: {host}",
        f"Connect the host to that network. If the members reach it at another address, {_SET_ADDRESS}.",
    )


def _shares_subnet(own: Address, peer: Peer) -> bool:
    """Returns whether the peer is in the subnet of this address, or the address is in the subnet of the peer."""
    subnets = [address.subnet for address in peer.host.addresses if address.ip in peer.ips]
    return any(network_contains(own.subnet, ip) for ip in peer.ips) or any(
        network_contains(subnet, own.ip) for subnet in subnets
    )


def _address_like_peers(new: NewMember, peers: t.Sequence[Peer]) -> str:
    """Returns the new member's default address, or that of its default route, if all peers use theirs; else empty.

    This serves clusters whose members are in several subnets.
    """
    if all(peer.host.default_address(must_be_local=new.must_be_local) in peer.ips for peer in peers):
        return new.default
    peers_use_default_route = all(peer.host.default_source in peer.ips for peer in peers)
    if peers_use_default_route and new.host.default_source != new.host.login:
        return new.host.default_source
    return ""


def _best_address(new: NewMember, candidates: t.Sequence[Address], where: str) -> str | Refusal:
    """Returns the preferred IP address among the candidates, or refuses a tie. `where` names their network.

    The address of a failed join comes first, then Ansible's login address, then primary addresses, then IPv4.
    """
    ranks = {
        address.ip: (
            address.ip != new.previous,
            address.ip != new.host.login,
            address.is_secondary,
            ipaddress.ip_address(address.ip).version,
        )
        for address in candidates
    }
    best = [ip for ip, rank in ranks.items() if rank == min(ranks.values())]
    if len(best) == 1:
        return best[0]
    return _refuse_address(
        f"{new.name} has several addresses {where}: {', '.join(best)}",
        f"Set etcd_cluster_network to a subnet or interface that has only one of them, or {_SET_ADDRESS}.",
    )


def _refuse_address(message: str, next_step: str) -> Refusal:
    return Refusal(codes.ADDRESS_UNUSABLE, message, next_step)
