# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The address of a new member, for hosts with given interfaces and routes."""

from __future__ import annotations

import ipaddress

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._core.config.address_selection import (
    NewMember,
    Peer,
    select_address,
)
from ansible_collections.quorum.etcd.plugins.module_utils._core.config.host_network import HostNetwork

REFUSED = "address_unusable"


def route(destination, interface, **fields):
    return {"destination": destination, "interface": interface, "gateway": "", "source": "", "metric": 0, **fields}


def host(login="", *, default="eth0", routes=(), **interfaces):
    """Each interface has addresses with their prefix lengths. A star marks a secondary one."""
    addresses = [
        {"address": one.strip("*"), "interface": name, "label": name, "secondary": "*" in one}
        for name, some in {"lo": "127.0.0.1/8", **interfaces}.items()
        for one in some.split()
    ]
    connected = [route(str(ipaddress.ip_interface(one["address"]).network), one["interface"]) for one in addresses]
    defaults = [route("::/0", default), route("0.0.0.0/0", default)] if default else []
    return HostNetwork({"addresses": addresses, "routes": [*defaults, *connected, *routes], "local": []}, login)


def members(address, login, **interfaces):
    """Three members. N stands for the number of each."""

    def fill(value, number):
        return value.replace("N", number) if isinstance(value, str) else value

    return [
        Peer((fill(address, n),), host(fill(login, n), **{name: fill(one, n) for name, one in interfaces.items()}))
        for n in "123"
    ]


def selected(new, peers=(), network="", **fields):
    found = select_address(NewMember("n4", new, **fields), network, peers)
    return getattr(found, "code", found)


SSH = "192.0.2.4"
PUBLIC = {"eth0": f"{SSH}/24"}
PRIVATE = members("10.0.0.N", "192.0.2.N", eth0="192.0.2.N/24", eth1="10.0.0.N/24")
ROUTED = members("10.N.0.1", "10.N.0.1", eth0="10.N.0.1/24")
ON_DEFAULT_ROUTE = members("10.N.0.1", "192.0.2.N", eth0="10.N.0.1/24", eth1="192.0.2.N/24")
SINGLE = members("10.0.0.N", "192.0.2.N", eth0="192.0.2.N/32", eth1="10.0.0.N/32")
MIXED = [*PRIVATE, Peer(("192.0.2.9",), host("192.0.2.9", eth0="192.0.2.9/24"))]
IPV6 = members("fd00::N", "192.0.2.N", eth0="192.0.2.N/24", eth1="fd00::N/64")
BEHIND_NAT = members("192.0.2.N", "192.0.2.N", eth0="10.N.0.1/24")


@pytest.mark.parametrize(
    ("new", "peers", "expected"),
    [
        (host(SSH, **PUBLIC, eth1="10.0.0.4/24"), PRIVATE, "10.0.0.4"),
        (host("", **PUBLIC, ens5="10.0.0.4/32"), PRIVATE, "10.0.0.4"),
        (host(SSH, **PUBLIC, eth1="10.0.0.99/32 10.0.0.4/24 10.0.0.98/24*"), PRIVATE, "10.0.0.4"),
        (host("10.0.0.5", eth0="10.0.0.4/24 10.0.0.5/24*"), PRIVATE, "10.0.0.5"),
        (host(SSH, **PUBLIC, eth1="10.0.0.4/24", eth2="10.0.0.5/24"), PRIVATE, REFUSED),
        (host(SSH, **PUBLIC), PRIVATE, REFUSED),
        (host(SSH, **PUBLIC, routes=[route("10.0.0.0/8", "eth0")]), PRIVATE, REFUSED),
        (host("", **PUBLIC, docker0="172.17.0.1/16"), PRIVATE, REFUSED),
        (host(SSH, **PUBLIC, default=""), PRIVATE, REFUSED),
        (HostNetwork(None, SSH), PRIVATE, REFUSED),
        (host(SSH, **PUBLIC, eth1="10.9.0.4/24", routes=[route("10.0.0.0/8", "eth1")]), PRIVATE, "10.9.0.4"),
        (host(SSH, **PUBLIC, eth1="10.0.0.4/32", routes=[route("10.0.0.0/16", "eth1")]), SINGLE, "10.0.0.4"),
        (host(SSH, **PUBLIC, eth1="10.0.0.4/24"), MIXED, "10.0.0.4"),
        (host(SSH, **PUBLIC), MIXED, REFUSED),
        (host(SSH, **PUBLIC, eth1="fd00::a/64* fd00::4/64 fe80::4/64"), IPV6, "fd00::4"),
        (host("10.4.0.1", eth0="10.4.0.1/32", eth1="172.16.0.4/24"), ROUTED, "10.4.0.1"),
        (host("10.1.0.2", eth0="10.1.0.2/24"), ROUTED, "10.1.0.2"),
        (host(SSH, eth0="10.4.0.1/24"), ROUTED, "10.4.0.1"),
        (HostNetwork(None, "10.4.0.1"), ROUTED, "10.4.0.1"),
        (host(SSH, eth0="10.4.0.1/24", eth1=f"{SSH}/24"), ON_DEFAULT_ROUTE, "10.4.0.1"),
        (host(SSH, **PUBLIC), ON_DEFAULT_ROUTE, REFUSED),
        (host(SSH, eth0="10.4.0.1/24"), BEHIND_NAT, REFUSED),
    ],
)
def test_a_new_member_follows_the_existing_ones(new, peers, expected):
    assert selected(new, peers) == expected


def test_a_member_with_listen_urls_advertises_a_floating_ip():
    new = host(SSH, eth0="10.4.0.1/24")
    assert [selected(new, peers, must_be_local=False) for peers in ((), BEHIND_NAT)] == [SSH, SSH]


def test_the_address_of_a_failed_join_is_kept_only_on_the_members_network():
    new = host(SSH, **PUBLIC, eth1="10.0.0.4/24 10.0.0.5/24*")
    assert [selected(new, PRIVATE, previous=one) for one in (SSH, "10.0.0.5")] == ["10.0.0.4", "10.0.0.5"]


@pytest.mark.parametrize(
    ("network", "expected"),
    [
        ("10.0.0.0/24", "10.0.0.4"),
        ("10.0.0.1/24", "10.0.0.4"),
        ("eth1", "10.0.0.4"),
        ("fd00::/8", "fd00::4"),
        ("0.0.0.0/0", SSH),
        ("10.0.0.0/8", REFUSED),
        ("172.16.0.0/12", REFUSED),
        ("eth9", REFUSED),
        ("lo", REFUSED),
    ],
)
def test_a_named_network_decides(network, expected):
    new = host(SSH, **PUBLIC, eth1="fd00::4/64 10.0.0.4/24", eth2="10.1.0.4/24")
    assert selected(new, IPV6, network) == expected


def default_route(**fields):
    return {"default": "", "routes": [route("0.0.0.0/0", "eth0", metric=9), route("0.0.0.0/0", "eth1", **fields)]}


@pytest.mark.parametrize(
    ("new", "expected"),
    [
        (host(SSH, eth0="10.0.0.4/24", eth1=f"{SSH}/32"), SSH),
        (host(SSH, eth0="fd00::4/64 10.0.0.4/24"), "10.0.0.4"),
        (host(SSH, eth0="fd00::4/64"), "fd00::4"),
        (host(**PUBLIC, eth1="10.0.0.4/24 10.1.0.4/24", **default_route(gateway="10.1.0.1")), "10.1.0.4"),
        (host(**PUBLIC, dummy0="10.9.0.4/32", **default_route(source="10.9.0.4")), "10.9.0.4"),
        (host(SSH, eth0="10.0.0.4/24", default=""), REFUSED),
        (host(default=""), REFUSED),
        (HostNetwork({"addresses": [], "routes": [], "local": [f"{SSH}/32"]}, SSH), SSH),
        (HostNetwork(None, "", "10.0.0.4"), "10.0.0.4"),
    ],
)
def test_the_first_members_use_an_address_that_they_have(new, expected):
    assert selected(new) == expected
