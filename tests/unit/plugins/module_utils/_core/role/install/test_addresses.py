# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""When the role selects a host's address, and which members it compares the host with."""

from __future__ import annotations

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._core.config.host_network import HostNetwork
from ansible_collections.quorum.etcd.plugins.module_utils._core.config.member_address import PLACEHOLDER
from ansible_collections.quorum.etcd.plugins.module_utils._core.options.variables import VARIABLES
from ansible_collections.quorum.etcd.plugins.module_utils._core.role.install import addresses

from tests.unit.plugins.module_utils._core.config.test_address_selection import PUBLIC, SSH, host
from tests.unit.plugins.module_utils._core.role.runs import HOSTS, Run

BOTH = host(SSH, **PUBLIC, eth1="10.0.0.4/24")
ANYWHERE = ["https://0.0.0.0:2380"]
URLS = ("peer_urls", "client_urls", "listen_peer_urls", "listen_client_urls")


def addressing(network=BOTH, entry_point="main", kept="", selected="", **urls):
    options = {"address": PLACEHOLDER, **{name: [f"https://{PLACEHOLDER}:1"] for name in URLS}, **urls}
    return addresses.describe_addressing(options, entry_point, network, kept, selected)


def joining(state="absent", unfinished=False, options=None, **fields):
    """h1 has no address in the inventory. The others are on 10.0.0.0/24."""
    run = Run(**options or {})
    own = run.of["h1"]["options"]
    own.update(addressing=addressing(**fields), is_deployed=False)
    own["address"] = addresses.first_guess(own["addressing"], own["network"])
    run.host().update(data_dir={"state": state}, past={"unfinished": unfinished})
    return run


def outcome(run, resolved=None):
    context = run.context()
    if not addresses.needs_address(context):
        return "unchanged"
    found = addresses.selected_address(context, resolved or {})
    return getattr(found, "code", found)


@pytest.mark.parametrize(
    ("fields", "network", "expected"),
    [
        ({}, "", SSH),
        ({}, "eth1", "10.0.0.4"),
        ({}, "eth9", SSH),
        ({}, "10.0.0.0/99", SSH),
        ({"kept": "10.0.0.9"}, "eth0", "10.0.0.9"),
        ({"kept": "10.0.0.9", "selected": "10.0.0.8"}, "", "10.0.0.8"),
        ({"address": "10.0.0.9"}, "", ""),
        ({"network": host(eth1="10.0.0.4/24", default="")}, "", "10.0.0.4"),
        ({"network": HostNetwork(None)}, "", ""),
    ],
)
def test_first_guess(fields, network, expected):
    assert addresses.first_guess(addressing(**fields), network) == expected


@pytest.mark.parametrize(
    ("fields", "expected"),
    [
        ({}, "10.0.0.4"),
        ({"network": host(SSH, **PUBLIC)}, "address_unusable"),
        ({"selected": "10.0.0.4"}, "unchanged"),
        ({"address": SSH}, "unchanged"),
        ({"entry_point": "restart"}, "unchanged"),
        ({name: ["https://10.0.0.4:1"] for name in URLS}, "unchanged"),
        ({"options": {"network": "eth0"}}, "unchanged"),
        ({"options": {"network": "eth9"}}, "address_unusable"),
        ({"options": {"network": "eth0", "certificates": "given"}}, SSH),
        ({"kept": SSH}, "unchanged"),
        ({"kept": SSH, "unfinished": True}, "10.0.0.4"),
        ({"kept": SSH, "unfinished": True, "state": "data"}, "unchanged"),
        ({"state": "data"}, "10.0.0.4"),
        ({"state": "data", "listen_peer_urls": ANYWHERE, "listen_client_urls": ANYWHERE}, "unchanged"),
    ],
)
def test_only_a_host_without_a_settled_address_follows_the_members(fields, expected):
    assert outcome(joining(**fields)) == expected


@pytest.mark.parametrize(
    ("endpoints", "expected"),
    [([], "unchanged"), (["10.0.0.9:2379"], "10.0.0.4"), (["http://10.9.0.9:1"], "unchanged")],
)
def test_without_a_reachable_member_in_the_group_only_endpoints_are_followed(endpoints, expected):
    run = joining(options={"endpoints": endpoints})
    run.make_new("h2")
    run.of["h2"]["options"]["is_deployed"] = False
    run.of["h3"] = {}
    assert outcome(run) == expected


def test_an_address_for_clients_only_follows_the_client_urls():
    run = joining(peer_urls=["https://10.0.0.4:2380"])
    for name in HOSTS[1:]:
        run.of[name]["options"]["client_urls"] = [f"https://192.0.2.{name[1]}:2379"]
    assert outcome(run) == "unchanged"


def test_host_names_are_resolved_unless_the_listen_urls_show_the_address():
    run = joining()
    for name in HOSTS[1:]:
        run.of[name]["options"]["peer_urls"] = [f"https://{name}.example:2380"]
    assert (addresses.member_host_names(run.context()), outcome(run)) == ([], "10.0.0.4")
    for name in HOSTS[1:]:
        run.of[name]["options"]["listen_peer_urls"] = ANYWHERE
    assert addresses.member_host_names(run.context()) == ["h2.example", "h3.example"]
    assert [outcome(run, {"h2.example": ips, "h3.example": []}) for ips in (["10.0.0.2"] * 2, [])] == ["10.0.0.4", SSH]


@pytest.mark.parametrize(("network", "count"), [("", 0), ("eth0", 0), ("eth1", 1)])
def test_a_member_outside_the_named_network_causes_a_warning(network, count):
    options = joining(kept=SSH, options={"network": network}).of["h1"]["options"]
    assert len(list(addresses.address_warnings(options))) == count


@pytest.mark.parametrize(
    ("address", "listen", "expected"),
    [
        ("198.51.100.4", "198.51.100.4", ["address_unusable"]),
        ("198.51.100.4", "10.0.0.4", []),
        ("10.0.0.4", "10.0.0.4", []),
        ("127.0.0.2", "127.0.0.2", []),
        ("n1.example", "10.0.0.4", []),
    ],
)
def test_an_address_in_the_inventory_must_be_one_to_listen_on(address, listen, expected):
    urls = [f"https://{listen}:2380"]
    run = Run(address=address, explicit=["address"], listen_peer_urls=urls, addressing=addressing(address=address))
    assert [refusal.code for refusal in addresses.check_own_address(run.context())] == expected


@pytest.mark.parametrize(("host", "expected"), [("10.0.0.1", "10.0.0.1"), ("10.0.0.9", ""), ("localhost", "")])
def test_a_member_that_is_taken_over_keeps_an_address_of_its_host(host, expected):
    found = {"interfaces": {"addresses": [], "local": ["10.0.0.1/32"]}}
    assert addresses.replaced_address({"peer_urls": [f"http://{host}:2380"]}, found) == expected


@pytest.mark.parametrize(
    ("network", "is_valid"), [("10.0.0.0/24", True), ("fd00::/64", True), ("eth1", True), ("10.0.0.1", False)]
)
def test_a_network_is_a_subnet_or_an_interface(network, is_valid):
    assert (VARIABLES["etcd_cluster_network"].check(network) == "") is is_valid
