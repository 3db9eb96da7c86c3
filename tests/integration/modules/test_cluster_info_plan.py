# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""etcd_cluster_info: the plan for `desired_members`."""

from __future__ import annotations

from typing import Any

import pytest

from etcd_testbed import Cluster, Member

from .driver import Run, ensure, listed, run_main, voters


def plan_for(cluster: Cluster, *members: Member, **options: Any) -> Run:
    desired = [{"name": member.name, "peer_urls": [member.peer_url]} for member in members]
    return run_main("etcd_cluster_info", {**cluster.connection, "desired_members": desired, **options})


@pytest.mark.etcd(size=1, strict=False)
@pytest.mark.slow
def test_the_plan_for_three_members_can_be_applied_as_shown(cluster: Cluster):
    hosts = [cluster["etcd1"], cluster.spare(), cluster.spare()]
    run = plan_for(cluster, *hosts)
    assert [(move["action"], move["member"]["name"]) for move in run["plan"]] == [
        *((action, hosts[1].name) for action in ("add_learner", "start", "promote")),
        *((action, hosts[2].name) for action in ("add_learner", "start", "promote")),
    ]
    assert run["refusal"] is None

    applied = [move["action"] for move in apply_plan(cluster, hosts)]

    assert applied == ["add_learner", "start", "promote"] * 2
    assert listed(cluster) == voters(*hosts)


@pytest.mark.etcd(size=3, dead=1, strict=False)
def test_the_plan_for_a_replacement_begins_with_the_dead_member(cluster: Cluster):
    (dead,) = (member for member in cluster.members if not member.is_running)
    host = cluster.spare()
    hosts = [*cluster.live, host]

    applied = [(move["action"], move["member"]["name"]) for move in apply_plan(cluster, hosts)]

    assert applied == [("remove", dead.name), ("add_learner", host.name), ("start", host.name), ("promote", host.name)]
    assert listed(cluster) == voters(*hosts)


def apply_plan(cluster: Cluster, hosts: list[Member]) -> list[dict[str, Any]]:
    """Applies the first move and plans again, until no move is left. Returns the applied moves."""
    applied = []
    while plan := (run := plan_for(cluster, *hosts))["plan"]:
        apply_move(cluster, plan[0])
        applied.append(plan[0])
    assert run["refusal"] is None, (applied, run["refusal"])
    return applied


def apply_move(cluster: Cluster, move: dict[str, Any]) -> None:
    """Runs etcd_member, or starts etcd."""
    host = cluster[move["member"]["name"]]
    if move["action"] == "start":
        host.start(environment=ensure(cluster, host)["environment"])
        return
    run = ensure(
        cluster, host, state={"add_learner": "present", "promote": "promoted", "remove": "absent"}[move["action"]]
    )
    assert run.done == [move["action"]], run


@pytest.mark.etcd(size=3)
def test_there_is_nothing_to_do_where_the_membership_is_the_desired_one(cluster: Cluster):
    run = plan_for(cluster, *cluster.members)
    assert run["plan"] == []
    assert run["refusal"] is None


@pytest.mark.etcd(size=2, dead=1)
def test_without_a_quorum_there_is_no_plan(cluster: Cluster):
    run = plan_for(cluster, *cluster.live, request_timeout=3)
    assert run["plan"] == []
    assert run["refusal"]["code"] == "no_quorum"


@pytest.mark.etcd(size=1)
def test_a_desired_member_with_a_malformed_peer_url_is_refused(cluster: Cluster):
    run = run_main(
        "etcd_cluster_info", {**cluster.connection, "desired_members": [{"name": "n1", "peer_urls": ["http://n1"]}]}
    )
    assert run.refusal == "invalid_peer_url"
