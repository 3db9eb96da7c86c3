# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The address of a host for which the inventory sets none.

Each host parses its options alone, with a first guess. Once all hosts are inspected, a new member is compared with the
existing ones, and parses its options again if the guess was wrong.
"""

from __future__ import annotations

import ipaddress
import typing as t

from ...config.address_selection import NewMember, Peer, addresses_on, select_address
from ...config.host_network import HostNetwork
from ...config.member_address import PLACEHOLDER, hosts_in, is_routable
from ...options import checks
from ...records.discovery import Discovery, InstanceData
from ...records.hosts import Observed
from ...records.options import Addressing, Options, Variables
from ...refusals import refusal as codes
from ...refusals.refusal import Refusal
from ..run.operations import OPERATIONS
from ..run.state import Run

_LISTENERS = ("listen_peer_urls", "listen_client_urls", "metrics_urls")


def describe_addressing(
    options: Variables, entry_point: str, host: HostNetwork, kept: str, selected: str
) -> Addressing:
    """Returns the facts from which a host's address is selected: its network, and which URLs depend on the address.

    `options` were parsed with a placeholder as the default address. `kept` is the address of the host's existing
    member, and `selected` is the result of `selected_address`. Either may be empty.
    """
    is_unset = options.get("address") == PLACEHOLDER
    derived = [name for name in ("peer_urls", "client_urls", *_LISTENERS) if PLACEHOLDER in _url_hosts(options, name)]
    # The URLs that must be on the members' network. Without any, the address is only a name in the certificates.
    follows = ""
    if is_unset and derived and OPERATIONS[entry_point].adds_members:
        follows = derived[0]
    return {
        "host": {"interfaces": host.interfaces, "login": _canonical_ip(host.login), "gathered": host.gathered},
        "kept": kept,
        "selected": selected,
        "is_unset": is_unset,
        "follows": follows,
        "must_be_local": any(name in derived for name in _LISTENERS),
    }


def replaced_address(instance: InstanceData, discovery: Discovery) -> str:
    """Returns the peer address of another tool's member, or an empty string unless it is a routable IP of the host."""
    host = HostNetwork(discovery.get("interfaces"))
    for ip in _url_hosts(instance, "peer_urls"):
        if is_routable(ip) and not host.lacks(ip):
            return ip
    return ""


def first_guess(addressing: Addressing, network: str) -> str:
    """Returns the address that a host uses until it is compared with the other hosts.

    Empty if the inventory sets the address, or if the host has none. `network` is etcd_cluster_network.
    """
    if not addressing["is_unset"]:
        return ""
    member = _new_member("", addressing)
    network_problem = checks.network(network)
    if network_problem:
        network = ""
    address = addressing["selected"] or addressing["kept"] or select_address(member, network, ())
    if not isinstance(address, Refusal):
        return str(address)
    # A guess that cannot be used is refused later.
    fallbacks = (member.default, *(local.ip for local in member.host.addresses), member.host.login)
    return next((fallback for fallback in fallbacks if fallback), "")


def is_tentative(addressing: Addressing) -> bool:
    """Returns whether the host's address is still a guess, so that the user's certificates cannot be checked yet."""
    return bool(addressing["follows"]) and not (addressing["kept"] or addressing["selected"])


def address_warnings(options: Options) -> t.Iterator[str]:
    """Yields a warning if an existing member keeps an address outside etcd_cluster_network."""
    addressing = options["addressing"]
    network = options.get("network")
    host = HostNetwork(**addressing["host"])
    kept = addressing["kept"]
    is_kept = addressing["follows"] and host.interfaces and options["address"] == kept
    if network and is_kept and kept not in [address.ip for address in addresses_on(host, network)]:
        yield (
            f"{options['member_name']} is configured with {kept}, which is not on {network}. etcd_cluster_network "
            "applies only to new members. To move an existing one, set etcd_cluster_address, and change any "
            "etcd_cluster_*_urls that have the old address."
        )


def needs_address(run: Run) -> bool:
    """Returns whether a new member's guessed address must be verified or selected again before the run plans."""
    options = run.options
    if not _has_unsettled_address(options, run.observed) or options["addressing"]["selected"]:
        return False
    is_unchecked = run.desired["given_certificates"] and is_tentative(options["addressing"])
    return bool(is_unchecked or member_host_names(run) or selected_address(run, {}) != options["address"])


def member_host_names(run: Run) -> list[str]:
    """Returns the DNS names that this host must resolve to find the network of the existing members."""
    names = []
    for _options, addresses in _member_addresses(run):
        names += [address for address in addresses if not is_routable(address)]
    return names


def check_own_address(run: Run) -> t.Iterator[Refusal]:
    """Refuses an address from the inventory on which etcd could not listen."""
    options = run.options
    address = options["address"]
    host = HostNetwork(**options["addressing"]["host"])
    if "address" not in options["explicit"] or not is_routable(address) or not host.lacks(address):
        return
    if address in _url_hosts(options, "listen_peer_urls") + _url_hosts(options, "listen_client_urls"):
        yield Refusal(
            codes.ADDRESS_UNUSABLE,
            f"etcd_cluster_address is {address}, but {run.host} cannot listen on it: {host}",
            "Set it to one of the host's addresses. If it is a floating IP or behind NAT, keep it, and set "
            "etcd_cluster_listen_peer_urls and etcd_cluster_listen_client_urls to the host's own address.",
        )


def _has_unsettled_address(options: Options, observed: Observed) -> bool:
    """Returns whether the role has yet to select the address of the host's member."""
    addressing = options["addressing"]
    host = observed["host"]
    if not addressing["follows"]:
        return False
    if host["data_dir"]["state"] == "data":
        # Behind NAT, a member never has the address that it advertises.
        return not addressing["kept"] and bool(addressing["must_be_local"])
    # A join that has failed leaves no claim to an address.
    return not addressing["kept"] or bool(host["past"]["unfinished"])


def _member_addresses(run: Run) -> t.Iterator[tuple[Options, list[str]]]:
    """Yields the options of each existing member, with the IP addresses or else the names at which it is reached.

    Yields nothing if etcd_cluster_network is set.
    """
    if run.options["network"]:
        return
    kind = run.options["addressing"]["follows"]
    for host, options in run.options_of.items():
        observed = run.reachable.get(host)
        if not observed or _has_unsettled_address(options, observed):
            continue
        if options["is_deployed"] or observed["host"]["data_dir"]["state"] == "data":
            advertised = "client_urls" if kind.endswith("client_urls") else "peer_urls"
            yield options, _advertised_addresses(options, advertised)


def _advertised_addresses(options: Options, variable: str) -> list[str]:
    """Returns the routable IP addresses in a member's `peer_urls` or `client_urls`.

    If these URLs have DNS names instead, returns the routable addresses that the member listens on, or else the names.
    """
    hosts = _url_hosts(options, variable)
    advertised_ips = [host for host in hosts if is_routable(host)]
    names = [host for host in hosts if not _canonical_ip(host) and host != "localhost"]
    if advertised_ips or not names:
        return advertised_ips
    listen_ips = [host for host in _url_hosts(options, f"listen_{variable}") if is_routable(host)]
    return listen_ips or names


def selected_address(run: Run, resolved: t.Mapping[str, t.Sequence[str]]) -> str | Refusal:
    """Returns this host's address on the network of the existing members, or a refusal if none can be selected.

    `resolved` maps the members' DNS names to their IP addresses.
    """
    peers = []
    for options, addresses in _member_addresses(run):
        ips: set[str] = set()
        for address in addresses:
            ips.update(_canonical_ip(ip) for ip in resolved.get(address, [address]) if is_routable(ip))
        if ips:
            peers.append(Peer(tuple(sorted(ips)), HostNetwork(**options["addressing"]["host"])))
    member = _new_member(run.host, run.options["addressing"])
    network = run.options["network"]
    # Members without a host in the group are known only by the endpoints.
    endpoint_peers = [Peer((ip,), HostNetwork(None)) for ip in _endpoint_ips(run.options)]
    if peers or not endpoint_peers:
        return select_address(member, network, peers)
    selected = select_address(member, network, endpoint_peers)
    if isinstance(selected, Refusal):
        # The endpoints may be those of a proxy.
        return select_address(member, network, ())
    return selected


def _endpoint_ips(options: Options) -> list[str]:
    """Returns the routable IP addresses in etcd_cluster_endpoints."""
    urls = (url if "://" in url else f"https://{url}" for url in options["endpoints"])
    return list(filter(is_routable, hosts_in(",".join(urls))))


def _new_member(name: str, addressing: Addressing) -> NewMember:
    return NewMember(name, HostNetwork(**addressing["host"]), addressing["must_be_local"], addressing["kept"])


def _url_hosts(options: t.Mapping[str, t.Any], name: str) -> list[str]:
    """Returns the host part of each URL in the option `name`."""
    return hosts_in(",".join(options.get(name, ())))


def _canonical_ip(host: str) -> str:
    """Returns an IP address as the kernel spells it, or an empty string if `host` is not an IP address."""
    try:
        return str(ipaddress.ip_address(host))
    except ValueError:
        return ""
