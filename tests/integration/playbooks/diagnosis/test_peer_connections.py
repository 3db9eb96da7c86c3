# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The playbooks on a cluster whose members cannot all connect to each other. The tests share one cluster."""

from __future__ import annotations

import pytest

from etcd_testbed import waiting
from tests.integration.playbooks.deployment import NAMES
from tests.integration.playbooks.incidents import (
    START,
    STOP,
    cause_of,
    change_addresses,
    follow,
    recover,
)
from tests.support.findings import cause_in, failures_in
from tests.support.site import codes

pytestmark = [pytest.mark.slow, pytest.mark.expensive, pytest.mark.timeout(900)]


def roles(site):
    """The name of the leader, and the member records by name."""
    members = {one["name"]: one for one in site.cluster.member_list()}
    leader_id = site.ask(lambda gateway: gateway.status())["leader"]
    return next(name for name, one in members.items() if one["ID"] == leader_id), members


def test_followers_with_client_ports_as_peer_urls_are_reported_and_corrected(site):
    leader, members = roles(site)
    followers = sorted(set(NAMES) - {leader})
    for name in followers:
        request = {"ID": members[name]["ID"], "peerURLs": members[name]["clientURLs"]}
        site.ask(lambda gateway, request=request: gateway.call("/cluster/member/update", request))
    for name in followers:
        site.shell(name, "systemctl restart etcd")
    pids = site.pids

    found = {(one["code"], one["member"]) for one in failures_in(site.run("status"))}

    assert found >= {("no_fault_tolerance", None), *(("peer_url_unreachable", name) for name in followers)}
    assert codes(site.failures("remove", member=leader, wait_timeout=5)) == {"would_lose_quorum"}
    assert site.failures("deploy") == []
    assert site.pids == pids


def test_the_leader_is_not_restarted_while_a_firewall_separates_the_followers(site):
    leader, _members = roles(site)
    one, other = sorted(set(NAMES) - {leader})
    pids = site.pids

    def tolerance():
        found = failures_in(site.run("status"))
        return None if any(finding["code"] == "no_fault_tolerance" for finding in found) else found

    # The plan may be made on a follower's host, which must still reach the other's client port.
    rule = "INPUT -s {} -p tcp -m multiport --ports 2380 -j DROP"
    with site.firewall(one, rule.format(site.address(other))), site.firewall(other, rule.format(site.address(one))):
        waiting.until("status to report the lost fault tolerance", tolerance, 120)
        failed = site.failures("restart", members=leader, wait_timeout=5)

    assert codes(failed) == {"would_lose_quorum"}
    assert site.pids == pids


def test_dropped_peer_traffic(site):
    with site.firewall("n3", "INPUT -i eth0 -p tcp --dport 2380 -j DROP"):
        failed = [task for task in site.run("deploy", wait_timeout=10) if task.outcome == "failed"]
    cause = cause_in(failed, "peer_unreachable", "n3")
    assert [line.split()[0] for line in cause["evidence"] if f"{site.address('n3')}:2380" in line] == ["n1", "n2"]
    assert not any("peer.crt" in task.result["msg"] for task in failed), failed


def test_a_new_address(site):
    ids = {one["ID"] for one in site.cluster.member_list()}
    change_addresses(site, ["n1"])
    assert follow(site, cause_of(site, "address_changed", "n1")) == ["deploy"]
    assert {one["ID"] for one in site.cluster.member_list()} == ids


def test_new_addresses_on_all_hosts(site):
    site.on_all(STOP)
    change_addresses(site, NAMES)
    site.on_all(START)
    recover(site, cause_of(site, "address_changed", *NAMES))
