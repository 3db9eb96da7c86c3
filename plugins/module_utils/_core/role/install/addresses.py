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
    """The option `addressing`. `options` were parsed with the placeholder as the default address.

    `kept` is the address of the host's member, and `selected` the result of `selected_address`. Either may be empty.
    """
    is_unset = options.get("address") == PLACEHOLDER
    derived = [name for name in ("peer_urls", "client_urls", *_LISTENERS) if PLACEHOLDER in _hosts(options, name)]
    return {
        "host": {"interfaces": host.interfaces, "login": _canonical(host.login), "gathered": host.gathered},
        "kept": kept,
        "selected": selected,
        "is_unset": is_unset,
        # The URLs that must be on the members' network. Without any, the address is only a name in the certificates.
        "follows": derived[0] if is_unset and derived and OPERATIONS[entry_point].adds_members else "",
        "must_be_local": any(name in derived for name in _LISTENERS),
    }


def replaced_address(instance: InstanceData, found: Discovery) -> str:
    """The address of another tool's member that is taken over; empty unless it is an IP address of the host."""
    host = HostNetwork(found.get("interfaces"))
    return next((ip for ip in _hosts(instance, "peer_urls") if is_routable(ip) and not host.lacks(ip)), "")


def first_guess(addressing: Addressing, network: str) -> str:
    """Empty if the address is set, or the host has none. A guess that cannot be used is refused later."""
    if not addressing["is_unset"]:
        return ""
    new = _new_member("", addressing)
    is_valid = not checks.network(network)
    found = addressing["selected"] or addressing["kept"] or select_address(new, network if is_valid else "", ())
    if isinstance(found, Refusal):
        return next(filter(None, (new.default, *(one.ip for one in new.host.addresses), new.host.login)), "")
    return str(found)


def is_tentative(addressing: Addressing) -> bool:
    """Whether it is too early to check given certificates against the address."""
    return bool(addressing["follows"]) and not (addressing["kept"] or addressing["selected"])


def address_warnings(options: Options) -> t.Iterator[str]:
    addressing, network = options["addressing"], options.get("network")
    host, kept = HostNetwork(**addressing["host"]), addressing["kept"]
    is_kept = addressing["follows"] and host.interfaces and options["address"] == kept
    if network and is_kept and kept not in [one.ip for one in addresses_on(host, network)]:
        yield (
            f"{options['member_name']} is configured with {kept}, which is not on {network}. etcd_cluster_network "
            "applies only to new members. To move an existing one, set etcd_cluster_address, and change any "
            "etcd_cluster_*_urls that have the old address."
        )


def needs_address(run: Run) -> bool:
    """Whether this host must select its address before the plan."""
    options = run.options
    if not _is_new(options, run.observed) or options["addressing"]["selected"]:
        return False
    is_unchecked = run.desired["given_certificates"] and is_tentative(options["addressing"])
    return bool(is_unchecked or member_host_names(run) or selected_address(run, {}) != options["address"])


def member_host_names(run: Run) -> list[str]:
    """The names that this host must resolve to find the members' network."""
    return [name for _options, names in _members(run) for name in names if not is_routable(name)]


def check_own_address(run: Run) -> t.Iterator[Refusal]:
    """Refuses an address from the inventory on which etcd could not listen."""
    options = run.options
    address, host = options["address"], HostNetwork(**options["addressing"]["host"])
    if "address" not in options["explicit"] or not is_routable(address) or not host.lacks(address):
        return
    if address in _hosts(options, "listen_peer_urls") + _hosts(options, "listen_client_urls"):
        yield Refusal(
            codes.ADDRESS_UNUSABLE,
            f"etcd_cluster_address is {address}, but {run.host} cannot listen on it: {host}",
            "Set it to one of the host's addresses. If it is a floating IP or behind NAT, keep it, and set "
            "etcd_cluster_listen_peer_urls and etcd_cluster_listen_client_urls to the host's own address.",
        )


def _is_new(options: Options, observed: Observed) -> bool:
    """Whether the host's address is still to be selected. A join that has failed leaves no claim to an address."""
    addressing, host = options["addressing"], observed["host"]
    if not addressing["follows"]:
        return False
    if host["data_dir"]["state"] == "data":
        # Behind NAT, a member never has the address that it advertises.
        return not addressing["kept"] and bool(addressing["must_be_local"])
    return not addressing["kept"] or bool(host["past"]["unfinished"])


def _members(run: Run) -> t.Iterator[tuple[Options, list[str]]]:
    """The options of each existing member, with the IP addresses or else the names at which it is reached."""
    if run.options["network"]:
        return
    kind = run.options["addressing"]["follows"]
    for host, options in run.options_of.items():
        observed = run.reachable.get(host)
        if not observed or _is_new(options, observed):
            continue
        if options["is_deployed"] or observed["host"]["data_dir"]["state"] == "data":
            advertised = "client_urls" if kind.endswith("client_urls") else "peer_urls"
            hosts = _hosts(options, advertised)
            names = [name for name in hosts if not _canonical(name) and name != "localhost"]
            listeners = _hosts(options, f"listen_{advertised}") if names else []
            yield options, list(filter(is_routable, hosts)) or list(filter(is_routable, listeners)) or names


def selected_address(run: Run, resolved: t.Mapping[str, t.Sequence[str]]) -> str | Refusal:
    """`resolved` has the IP addresses of `member_host_names`."""
    peers = []
    for options, names in _members(run):
        ips = {_canonical(ip) for name in names for ip in resolved.get(name, [name]) if is_routable(ip)}
        peers += [Peer(tuple(sorted(ips)), HostNetwork(**options["addressing"]["host"]))] if ips else []
    new, network = _new_member(run.host, run.options["addressing"]), run.options["network"]
    # Members without a host in the group are known only by the endpoints, which may also be those of a proxy.
    others = [Peer((ip,), HostNetwork(None)) for ip in _endpoint_ips(run.options) if not peers]
    found = select_address(new, network, peers or others)
    return select_address(new, network, ()) if others and isinstance(found, Refusal) else found


def _endpoint_ips(options: Options) -> list[str]:
    urls = (url if "://" in url else f"https://{url}" for url in options["endpoints"])
    return list(filter(is_routable, hosts_in(",".join(urls))))


def _new_member(name: str, addressing: Addressing) -> NewMember:
    return NewMember(name, HostNetwork(**addressing["host"]), addressing["must_be_local"], addressing["kept"])


def _hosts(options: t.Mapping[str, t.Any], name: str) -> list[str]:
    return hosts_in(",".join(options.get(name, ())))


def _canonical(host: str) -> str:
    """An IP address as the kernel spells it; empty for anything else."""
    try:
        return str(ipaddress.ip_address(host))
    except ValueError:
        return ""
