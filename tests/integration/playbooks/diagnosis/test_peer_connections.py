# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The playbooks on a cluster whose members cannot all connect to each other. The tests share one cluster."""

from __future__ import annotations

import pytest

from etcd_testbed import waiting
from tests.integration.playbooks import incidents
from tests.integration.playbooks.deployment import NAMES
from tests.integration.playbooks.incidents import (
    assert_intact,
)
from tests.support.findings import failures_in
from tests.support.site import codes

pytestmark = [pytest.mark.slow, pytest.mark.expensive, pytest.mark.timeout(900)]


@pytest.fixture(scope="module")
def shared(tmp_path_factory):
    with incidents.site_with_keys(tmp_path_factory.mktemp("peer_connections")) as made:
        yield made


@pytest.fixture
def site(shared):
    yield shared
    assert_intact(shared)
    assert failures_in(shared.run("status")) == []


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
    assert site.failures("check")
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


def test_a_new_member_stays_a_learner_while_one_voter_cannot_connect_to_it(site):
    """The role itself tests the port only from n1."""
    with site.firewall("n2", f"OUTPUT -d {site.address('n3')} -p tcp --dport 2380 -j REJECT"):
        failed = site.failures("replace", member="n3", stall_timeout=15)
        assert codes(failed) == {"peer_url_unreachable"}
        assert [one["name"] for one in site.cluster.member_list() if one["isLearner"]] == ["n3"]

    assert site.failures("deploy") == []
    assert not any(one["isLearner"] for one in site.cluster.member_list())
