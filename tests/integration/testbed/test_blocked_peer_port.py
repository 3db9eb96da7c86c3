# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A blocked peer port rejects the connections of other members, while the member's own connections work."""

from __future__ import annotations

import pytest

from etcd_testbed import Cluster, Member, waiting
from etcd_testbed.backend import NotPartitionable


def write_through(member: Member) -> None:
    waiting.for_answer(f"a write through {member.name}", lambda: member.gateway.put("key", member.name, 1))


def wait_leaderless(*members: Member) -> None:
    waiting.until("no leader", lambda: ", ".join(one.name for one in members if one.status()["leader"]) or None)


def test_two_members_replicate_until_neither_can_connect_to_the_other():
    with Cluster(2, partitionable=True) as cluster:
        one, other = cluster.members
        one.block_peer_port()
        write_through(one)
        write_through(other)
        assert len(one.own_list()) == 2

        other.block_peer_port()
        wait_leaderless(one, other)
        assert cluster.has_quorum_around(one) is False

        one.unblock_peer_port()
        write_through(other)


def test_a_block_for_one_caller_leaves_the_others_connected():
    with Cluster(3, partitionable=True) as cluster:
        hub, one, other = cluster.members
        hub.block_peer_port()
        one.block_peer_port(other)
        other.block_peer_port(one)
        write_through(hub)
        hub.kill()
        wait_leaderless(one, other)


def test_a_block_for_all_callers_applies_to_later_hosts():
    with Cluster(1, partitionable=True) as cluster:
        voter = cluster.leader
        voter.block_peer_port()
        spare = cluster.spare()
        voter.gateway.member_add([spare.peer_url], learner=True)
        spare.start(wait=False)
        spare.wait_end()
        assert spare.exit_code == 1

        voter.unblock_peer_port()
        spare.restart()
        assert spare.is_learner


def test_a_block_requires_a_partitionable_cluster():
    with Cluster(1) as cluster, pytest.raises(NotPartitionable):
        cluster.leader.block_peer_port()
