# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The findings from etcd's metrics."""

import time

import pytest

from etcd_testbed import Conditions, waiting
from etcd_testbed.writer import Writer
from tests.support.differences import oldest_and_newest, sampled_from

from .driver import run_main

pytestmark = pytest.mark.parametrize("version", sampled_from(oldest_and_newest("3.4")))


def members_with(code, cluster):
    run = run_main("etcd_cluster_info", cluster.connection)
    assert code not in [one["code"] for one in run["concerns"]]
    return [one["member"] for one in run["findings"] if one["code"] == code]


@pytest.mark.etcd(size=3)
def test_frequent_leader_changes_are_reported_but_not_those_of_a_rolling_restart(cluster):
    for _ in range(4):
        cluster.leader.gateway.move_leader(cluster.followers[0].member_id)
        cluster.wait_healthy()
    assert members_with("leader_changes", cluster) == [None]
    for member in (*cluster.followers, cluster.leader):
        member.stop()
        member.restart()
        cluster.wait_healthy()
    assert members_with("leader_changes", cluster) == []


@pytest.mark.slow
@pytest.mark.etcd(size=3, partitionable=True)
def test_a_member_behind_a_slow_link_is_named(cluster):
    far = cluster.followers[0]
    assert members_with("slow_peer", cluster) == []
    far.degrade_links(Conditions(delay=0.25))

    def slow_peer_finding():
        findings = run_main("etcd_cluster_info", cluster.connection)["findings"]
        return next((finding for finding in findings if finding["code"] == "slow_peer"), None)

    def problem():
        time.sleep(1)
        finding = slow_peer_finding()
        # The member has a link to and from each of its two peers.
        if finding and sum(far.name in link for link in finding["evidence"]) == 4:
            return None
        return str(finding)

    waiting.until("etcd to record the round trips", problem, 160)
    finding = slow_peer_finding()
    # On a busy machine, etcd can measure slow round trips between the other two members as well.
    has_other_slow_links = any(far.name not in link for link in finding["evidence"])
    assert finding["member"] == (None if has_other_slow_links else far.name), finding


@pytest.mark.slow
@pytest.mark.etcd(size=1, flags={"backend_batch_limit": 1})
def test_a_member_whose_disk_writes_stall_is_named(cluster):
    """etcd measures wall time, so a pause during a write is the same to it as a stalled disk."""
    (member,) = cluster.members
    assert members_with("slow_disk", cluster) == []

    def problem():
        with Writer(cluster, rate=30):
            for _ in range(30):
                member.pause()
                time.sleep(0.3)
                member.resume()
                time.sleep(0.002)
        return None if members_with("slow_disk", cluster) == [member.name] else "it is not named"

    waiting.until("enough pauses to hit a write", problem, 120)
