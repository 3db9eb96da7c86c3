# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Check mode returns the verdict, plan and diff of the real run, and sends no mutating request."""

from __future__ import annotations

from collections.abc import Callable

import pytest

from etcd_testbed import Cluster

from .driver import ensure, leases, record_of, untouched
from .recorded import ADDITION, recorded

ONE_VOTER = pytest.mark.etcd(size=1, strict=False)
# The leader must not change between the two runs that are compared.
THREE_VOTERS = pytest.mark.etcd(size=3, strict=False, timing="default")
WITH_LEARNER = pytest.mark.etcd(size=1, learners=1, strict=False)


def _add(cluster: Cluster) -> dict:
    host = cluster.spare()
    return {"name": host.name, "peer_urls": [host.peer_url]}


def _update(cluster: Cluster) -> dict:
    member = cluster.followers[0]
    address = cluster.spare().peer_url
    member.restart(listen_peer_urls=f"{member.peer_url},{address}")
    return {"name": member.name, "peer_urls": [address]}


CHANGES: list = [
    pytest.param(_add, id="add a learner", marks=ONE_VOTER),
    pytest.param(lambda cluster: {**_add(cluster), "learner": False}, id="add a voter", marks=THREE_VOTERS),
    pytest.param(
        lambda cluster: {"name": cluster.learners[0].name, "state": "promoted"}, id="promote", marks=WITH_LEARNER
    ),
    pytest.param(
        lambda cluster: {"name": cluster.followers[0].name, "state": "absent"},
        id="remove a follower",
        marks=THREE_VOTERS,
    ),
    pytest.param(
        lambda cluster: {"name": cluster.leader.name, "state": "absent"}, id="remove the leader", marks=THREE_VOTERS
    ),
    pytest.param(
        lambda cluster: {"name": cluster.learners[0].name, "state": "absent"}, id="remove a learner", marks=WITH_LEARNER
    ),
    pytest.param(_update, id="update", marks=THREE_VOTERS),
]
REFUSALS: list = [
    pytest.param(
        lambda cluster: {**_add(cluster), "learner": False},
        "would_lose_quorum",
        id="add a voter to one",
        marks=ONE_VOTER,
    ),
    pytest.param(
        lambda cluster: {"name": "etcd1", "state": "absent"}, "last_member", id="remove the last", marks=ONE_VOTER
    ),
    pytest.param(
        lambda cluster: {"name": "nobody", "state": "promoted"},
        "member_not_found",
        id="promote nobody",
        marks=ONE_VOTER,
    ),
    pytest.param(_add, "would_lose_quorum", id="add beside a dead one", marks=pytest.mark.etcd(size=3, dead=1)),
    pytest.param(
        lambda cluster: {"name": cluster.followers[0].name, "state": "absent"},
        "would_lose_quorum",
        id="remove beside a dead one",
        marks=pytest.mark.etcd(size=3, dead=1),
    ),
]
Goal = Callable[[Cluster], dict]


@pytest.mark.parametrize("goal_of", CHANGES)
def test_check_mode_changes_nothing_and_predicts_the_real_run(cluster: Cluster, goal_of: Goal):
    with recorded(cluster) as recording:
        goal = {**goal_of(cluster), **recording.connection}

        with untouched(cluster):
            predicted = ensure(cluster, check_mode=True, **goal)
        assert recording.mutating == []
        done = ensure(cluster, **goal)

    assert predicted.changed
    assert done.changed
    assert predicted.done == []
    assert done["plan"] == done["done"]
    assert _without_successor(predicted["plan"]) == _without_successor(done["plan"])
    assert predicted["diff"]["before"] == done["diff"]["before"]
    assert _without_health(predicted["diff"]["after"]) == _without_health(done["diff"]["after"])
    assert predicted.warnings == done.warnings


def _without_successor(plan: list[dict]) -> list[dict]:
    """Removes the next leader from a plan. It is the follower that is ahead, which any write can change."""
    return [{**step, "member": None} if step["action"] == "move_leader" else step for step in plan]


def _without_health(diff_text: str) -> str:
    """Removes leadership and health from a diff, because check mode cannot predict them."""
    return "\n".join(
        line.replace("leader, ", "voter, ").replace("unhealthy", "healthy")
        for line in diff_text.splitlines()
        if not line.startswith("quorum")
    )


@pytest.mark.parametrize("goal_of", CHANGES)
def test_second_run_sends_no_mutating_request(cluster: Cluster, goal_of: Goal):
    with recorded(cluster) as recording:
        goal = {**goal_of(cluster), **recording.connection}
        assert ensure(cluster, **goal).changed
        recording.forget()

        with untouched(cluster):
            again = ensure(cluster, **goal)
            predicted = ensure(cluster, check_mode=True, **goal)

        assert recording.mutating == []
    assert again.changed is False
    assert predicted.changed is False
    assert again["plan"] == predicted["plan"] == []
    assert again["diff"]["before"] == again["diff"]["after"]


@pytest.mark.parametrize(("goal_of", "code"), REFUSALS)
def test_refusal_is_the_same_in_check_mode_and_changes_nothing(cluster: Cluster, goal_of: Goal, code: str):
    with recorded(cluster) as recording, untouched(cluster):
        goal = {**goal_of(cluster), **recording.connection}
        predicted = ensure(cluster, check_mode=True, **goal)
        real = ensure(cluster, **goal)
        assert recording.mutating == []
    assert predicted.refusal == real.refusal == code
    assert predicted["refusal"]["arithmetic"] == real["refusal"]["arithmetic"]
    # An earlier task may resolve each of them.
    assert predicted["refusal"]["next_step"].endswith(f" Otherwise: {real['refusal']['next_step']}")


@pytest.mark.etcd(size=1, strict=False)
def test_check_mode_shows_the_environment_that_the_new_member_would_get(cluster: Cluster):
    host = cluster.spare()
    predicted = ensure(cluster, host, check_mode=True)
    real = ensure(cluster, host)
    assert predicted["environment"] == real["environment"]
    assert predicted["member"]["id"] is None
    assert real["member"]["id"]


@pytest.mark.etcd(size=1, strict=False)
def test_check_mode_predicts_the_promotion_before_the_registration_and_the_start(cluster: Cluster):
    host = cluster.spare()
    previews = []
    for code in ("member_not_found", "learner_not_started"):
        with recorded(cluster) as recording, untouched(cluster):
            previews.append(ensure(cluster, host, state="promoted", check_mode=True, **recording.connection))
            assert recording.mutating == []
        assert ensure(cluster, host, state="promoted", wait_timeout=0).refusal == code
        registered = ensure(cluster, host)
    host.start(environment=registered["environment"])

    real = ensure(cluster, host, state="promoted")

    for preview in previews:
        assert (preview.changed, preview.planned, preview.done, preview.waited_for) == (True, ["promote"], [], [])
        assert (preview["diff"], preview["quorum"]) == (real["diff"], real["quorum"])
        assert preview.warnings
    assert [preview["member"]["id"] for preview in previews] == [None, real["member"]["id"]]


# -- how many requests a change takes ----------------------------------------------------------------------------------


@pytest.mark.etcd(size=3, strict=False)
def test_a_join_is_exactly_one_addition_and_one_promotion(cluster: Cluster):
    host = cluster.spare()
    with recorded(cluster) as recording:
        registered = ensure(cluster, host, **recording.connection)
        assert recording.changes == ["/cluster/member/add"]
        host.start(environment=registered["environment"])
        recording.forget()

        promoted = ensure(cluster, host, state="promoted", **recording.connection)

        assert promoted.done == ["promote"]
        assert recording.changes == ["/cluster/member/promote"]


@pytest.mark.etcd(size=3, strict=False, timing="default")
def test_leader_removal_sends_one_transfer_and_one_removal(cluster: Cluster):
    leader = cluster.leader
    with recorded(cluster) as recording:
        leader = cluster.leader
        ensure(cluster, leader, state="absent", **recording.connection)
        assert sorted(recording.changes) == ["/cluster/member/remove", "/maintenance/transfer-leadership"]
        asked = [
            name
            for name, proxy in recording.proxies.items()
            if any(request.path == "/cluster/member/remove" for request in proxy.requests)
        ]
        assert asked != [leader.name]


@pytest.mark.etcd(size=1, strict=False)
def test_lock_is_released(cluster: Cluster):
    with recorded(cluster) as recording:
        host = cluster.spare()
        ensure(cluster, host, **recording.connection)
        assert recording.mutating == ADDITION
    assert leases(cluster) == [record_of(cluster, host)]
