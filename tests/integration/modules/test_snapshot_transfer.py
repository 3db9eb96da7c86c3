# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A member that receives its snapshot over a slow link is making progress, and one that dies meanwhile is not."""

from __future__ import annotations

import pytest

from etcd_testbed import Cluster, Member, waiting
from etcd_testbed.filling import put_mebibyte
from tests.support.slow_link import SlowLink

from .driver import ensure, run_main

pytestmark = [pytest.mark.slow, pytest.mark.etcd(size=1, timing="default", flags={"snapshot_count": 5})]

MIB = 1 << 20
STALL_TIMEOUT = 3
PROMOTED = {"state": "promoted", "request_timeout": 2, "stall_timeout": STALL_TIMEOUT, "wait_timeout": 900}


@pytest.fixture
def host(cluster: Cluster) -> Member:
    """A new host for a cluster with 4 MiB of data, whose log no longer reaches back to its start."""
    for number in range(4):
        put_mebibyte(cluster.leader.gateway, f"large{number}/")
    for number in range(12):
        cluster.put(f"key{number}", "value")
    # After a restart, the leader has no entries from before its last snapshot.
    cluster.leader.restart()
    return cluster.spare()


def begin_join(cluster: Cluster, host: Member, link: SlowLink) -> dict:
    """Returns the options that identify the new member."""
    member = {"name": host.name, "peer_urls": [link.url]}
    host.start(environment=ensure(cluster, **member)["environment"], wait=False)
    return member


def await_transfer(cluster: Cluster) -> dict:
    """Returns the result of etcd_cluster_info."""
    results = []

    def problem() -> str | None:
        results.append(run_main("etcd_cluster_info", {**cluster.connection, "request_timeout": 2}).json)
        return None if results[-1]["members"][-1]["receiving_snapshot"] else results[-1]["members"][-1]["reason"]

    waiting.until("the transfer to begin", problem)
    return results[-1]


def test_a_join_outlasts_the_stall_timeout_while_the_snapshot_arrives(cluster: Cluster, host: Member):
    with SlowLink(host.peer_url, MIB / 4) as link:
        member = begin_join(cluster, host, link)

        run = ensure(cluster, **member, **PROMOTED)

        assert run.done == ["promote"], run
        # The link takes 16 s for the data, however fast the machine is.
        assert "learner_not_ready" in run.waited_for
        assert run.seconds > 4 * STALL_TIMEOUT
        assert host.gateway.range("key11")[1]


@pytest.mark.follows("learner_not_ready")
def test_the_transfer_is_reported_and_a_later_run_finishes_the_join(cluster: Cluster, host: Member):
    with SlowLink(host.peer_url, MIB / 64) as link:
        member = begin_join(cluster, host, link)
        state = await_transfer(cluster)
        short = {"request_timeout": 2, "wait_timeout": 1}

        run = ensure(cluster, **member, **{**PROMOTED, **short})
        gate = run_main("etcd_gate", {**cluster.connection, **short, "state": "started"})

        assert [finding["code"] for finding in state["concerns"]] == ["receiving_snapshot"]
        assert (run.refusal, run["refusal"]["progress"]["receiving_snapshot"]) == ("learner_not_ready", True)
        assert (gate.refusal, gate["refusal"]["next_step"]) == ("cluster_unsettled", run["refusal"]["next_step"])
        link.bytes_per_second = 100 * MIB
        assert ensure(cluster, **member, state="promoted").done == ["promote"]


@pytest.mark.parametrize("fault", [Member.kill, Member.pause], ids=["killed", "frozen"])
def test_a_learner_that_dies_during_the_transfer_fails_early(cluster: Cluster, host: Member, fault):
    """The leader's gauge stays at 1 for a frozen learner. The test would time out before `wait_timeout`."""
    with SlowLink(host.peer_url, MIB / 64) as link:
        member = begin_join(cluster, host, link)
        await_transfer(cluster)
        fault(host)

        run = ensure(cluster, **member, **PROMOTED)

    assert (run.refusal, run["refusal"]["progress"]["receiving_snapshot"]) == ("learner_not_live", False)


def test_a_transfer_that_keeps_starting_over_is_no_progress(cluster: Cluster, host: Member):
    with SlowLink(host.peer_url, MIB, reset_after=MIB / 2) as link:
        member = begin_join(cluster, host, link)

        run = ensure(cluster, **member, **{**PROMOTED, "stall_timeout": 10})

    assert run.refusal == "learner_stalled", run
