# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Writes never stop while the membership changes: at etcd's own timings, with a writer that waits for nobody."""

from __future__ import annotations

import pytest

from etcd_testbed import Cluster, Member, waiting
from etcd_testbed.writer import WORKERS, Writer
from tests.support.timing import under_writes

from .driver import UNHURRIED, ensure, join, listed, run_main, voters

RATE = 50


def join_as_learner(cluster: Cluster, writer: Writer) -> Member:
    """Adds a member, and verifies that writes are acknowledged while it is registered but not started."""
    host = cluster.spare()
    assert ensure(cluster, host, **UNHURRIED).done == ["add_learner"]
    writer.wait_acknowledged(WORKERS + 1)  # more than can have been in flight
    return join(cluster, host)


@pytest.mark.slow
@pytest.mark.etcd(size=1, timing="default")
def test_growing_from_one_voter_to_three_stops_no_write(cluster: Cluster, capsys):
    with under_writes(cluster, capsys, "1 to 3 voters") as writer:
        hosts = [join_as_learner(cluster, writer), join_as_learner(cluster, writer)]
    assert listed(cluster) == voters("etcd1", *hosts)


@pytest.mark.slow
@pytest.mark.etcd(size=3, timing="default")
def test_removing_the_leader_stops_no_write(cluster: Cluster, capsys):
    """Without a leadership transfer, writes would stop for an election of one to two seconds."""
    leader = cluster.leader
    with under_writes(cluster, capsys, "removing the leader"):
        assert ensure(cluster, leader, state="absent").done == ["move_leader", "remove"]
    assert leader.name not in listed(cluster)


@pytest.mark.slow
@pytest.mark.etcd(size=3, timing="default")
def test_removing_a_follower_stops_no_write(cluster: Cluster, capsys):
    with under_writes(cluster, capsys, "removing a follower"):
        assert ensure(cluster, cluster.followers[0], state="absent").done == ["remove"]


@pytest.mark.slow
@pytest.mark.etcd(size=3, dead=1, timing="default")
def test_replacing_a_dead_member_stops_no_write(cluster: Cluster, capsys):
    (dead,) = (member for member in cluster.members if not member.is_running)
    with under_writes(cluster, capsys, "replacing a dead member") as writer:
        assert ensure(cluster, dead, state="absent").done == ["remove"]
        host = join_as_learner(cluster, writer)
    assert host.name in listed(cluster)
    assert dead.name not in listed(cluster)


@pytest.mark.slow
@pytest.mark.etcd(size=1, timing="default")
@pytest.mark.expensive
def test_growing_to_five_and_shrinking_to_one_stops_no_write(etcd_cluster: Cluster, capsys):
    cluster = etcd_cluster
    with under_writes(cluster, capsys, "1 to 5 to 1 voters") as writer:
        for _ in range(4):
            join_as_learner(cluster, writer)
        assert len(listed(cluster)) == 5
        seen = run_main("etcd_cluster_info", {**cluster.connection, "hash": True})
        assert seen["hash"]["consistent"] is True, seen["hash"]
        while len(listed(cluster)) > 1:
            # The writer knows the first member only, so that one stays.
            victim = next(member for member in reversed(cluster.members) if member.name in listed(cluster))
            assert ensure(cluster, victim, state="absent").ok
    assert listed(cluster) == voters("etcd1")


@pytest.mark.etcd(size=1, timing="default")
@pytest.mark.slow
@pytest.mark.expensive
def test_the_writer_sees_an_addition_that_does_stop_writes(etcd_cluster: Cluster):
    """Validates the measurement with a change that must stop writes: a second voter that never starts."""
    host = etcd_cluster.spare()
    with Writer(etcd_cluster, rate=RATE) as writer:
        writer.wait_acknowledged(20)
        run = ensure(etcd_cluster, host, learner=False, accept=["would_lose_quorum"], request_timeout=3)
        assert run.done == ["add_voter"], run
        written = writer.acknowledged
        with pytest.raises(waiting.NotInTime):
            writer.wait_acknowledged(WORKERS + 1, timeout=1.5)
        assert writer.acknowledged - written <= WORKERS, "only writes that were in flight"
