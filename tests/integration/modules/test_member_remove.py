# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Removing members: state absent, with the quorum held and leadership moved first."""

from __future__ import annotations

import pytest

from etcd_testbed import Cluster, Member, waiting
from tests.support.next_steps import options_in, step_of
from tests.support.timing import NEVER

from .driver import ensure, ensure_without_waiting, join, leases, listed, untouched, voters, writable
from .spies import calls_of


def dead_members(cluster: Cluster) -> list[Member]:
    return [member for member in cluster.members if member.was_started and not member.is_running]


def voters_except(cluster: Cluster, *gone: Member) -> dict[str, str]:
    return voters(*(member for member in cluster.members if member not in gone))


def exit_code_of(member: Member) -> int | None:
    waiting.until(f"{member.name} to end", lambda: "it runs" if member.is_running else None)
    return member.exit_code


# -- healthy clusters --------------------------------------------------------------------------------------------------


@pytest.mark.etcd(size=3, strict=False)
def test_a_follower_is_removed_once(cluster: Cluster):
    follower = cluster.followers[0]

    run = ensure(cluster, follower, state="absent")
    again = ensure(cluster, follower, state="absent")

    assert run.done[-1] == "remove", run
    assert "tolerates no failure" in run.warnings
    assert run["quorum"]["fault_tolerance"] == 0
    assert run["member"] is None
    assert run["environment"] == {}
    assert again.changed is False
    assert listed(cluster) == voters_except(cluster, follower)


@pytest.mark.slow
@pytest.mark.etcd(size=3)
def test_removal_waits_for_a_newly_started_cluster(cluster: Cluster):
    follower = cluster.followers[0]

    with calls_of("member_remove") as calls:
        run = ensure(cluster, follower, state="absent")

    assert run.done[-1] == "remove"
    # On a slow machine etcd's 5 s may have passed before the first request.
    assert "cluster_unsettled" in run.waited_for or [call.error for call in calls] == [None]
    assert listed(cluster) == voters_except(cluster, follower)


@pytest.mark.etcd(size=3, strict=False, timing="default")
def test_leadership_is_transferred_before_the_leader_is_removed(cluster: Cluster):
    leader = cluster.leader

    run = ensure(cluster, leader, state="absent")

    assert run.done == ["move_leader", "remove"]
    assert listed(cluster) == voters_except(cluster, leader)
    assert cluster.leader is not leader
    assert writable(cluster)


@pytest.mark.etcd(size=3, strict=False, timing="default")
def test_leader_is_removed_without_a_transfer_if_move_leader_is_false(cluster: Cluster):
    leader = cluster.leader

    run = ensure(cluster, leader, state="absent", move_leader=False)

    assert run.done == ["remove"], run
    assert listed(cluster) == voters_except(cluster, leader)
    assert writable(cluster)


@pytest.mark.etcd(size=3, strict=False, timing="default")
def test_the_first_host_is_removed_though_it_is_the_only_endpoint_given(cluster: Cluster):
    """The request and the next observation use other members, because the target may stop before it responds."""
    target = cluster.leader

    run = ensure(cluster, target, state="absent", endpoints=[target.client_url])

    assert run.done == ["move_leader", "remove"], run
    assert listed(cluster) == voters_except(cluster, target)


@pytest.mark.etcd(size=5, strict=False, timing="default")
def test_removed_member_exits_cleanly(cluster: Cluster):
    """Asked for its status in its last 10 ms etcd panics, and systemd would start it again."""
    for _ in range(4):
        target = cluster.followers[0]
        assert ensure(cluster, target, state="absent").done == ["remove"]
        assert exit_code_of(target) == 0


@pytest.mark.etcd(size=3, dead=1)
def test_a_dead_member_is_removed_from_any_live_endpoint(cluster: Cluster):
    (dead,) = dead_members(cluster)

    run = ensure_without_waiting(cluster, dead, state="absent", endpoints=[dead.client_url, cluster.live[0].client_url])

    assert run.done == ["remove"]
    assert listed(cluster) == voters_except(cluster, dead)


@pytest.mark.etcd(size=3, leader_dead=True)
def test_a_dead_leader_is_removed_after_another_was_elected(cluster: Cluster):
    (dead,) = dead_members(cluster)

    run = ensure(cluster, dead, state="absent")

    assert run.done == ["remove"]
    assert writable(cluster)


@pytest.mark.etcd(size=2, strict=False)
def test_two_voters_become_one_with_a_warning(cluster: Cluster):
    run = ensure(cluster, cluster.followers[0], state="absent")

    assert run.done == ["remove"]
    assert "tolerates no failure" in run.warnings
    assert len(cluster.member_list()) == 1
    assert writable(cluster)


@pytest.mark.etcd(size=2, strict=False, version="3.6")
def test_last_remaining_member_recovers_from_a_crash(cluster: Cluster):
    """Etcd's own removal does not guarantee that before 3.7: it forgets that the removal is committed."""
    leaving = cluster.followers[0]
    assert ensure(cluster, leaving, state="absent").changed
    leaving.kill()
    survivor = cluster.leader
    survivor.kill()
    survivor.restart()
    cluster.put("key", "written alone")


@pytest.mark.etcd(size=3, strict=False)
def test_three_voters_shrink_to_one(cluster: Cluster):
    for _ in range(2):
        assert ensure(cluster, cluster.leader, state="absent").ok
    assert len(cluster.member_list()) == 1
    assert writable(cluster)


# -- the last one, and the quorum --------------------------------------------------------------------------------------


@pytest.mark.parametrize("accepted", [[], ["would_lose_quorum", "below_min_fault_tolerance"]])
@pytest.mark.etcd(size=1, strict=False)
def test_the_last_member_is_never_removed(cluster: Cluster, accepted: list[str]):
    with untouched(cluster):
        run = ensure(cluster, cluster.members[0], state="absent", accept=accepted)
    assert run.refusal == "last_member"


@pytest.mark.etcd(size=1, learners=1, strict=False)
def test_the_last_voter_is_not_removed_although_a_learner_is_there(cluster: Cluster):
    with untouched(cluster):
        run = ensure(cluster, name="etcd1", state="absent")
    assert run.refusal == "last_member"


@pytest.mark.etcd(size=3, dead=1)
def test_only_the_dead_member_of_three_can_be_removed(cluster: Cluster):
    (dead,) = dead_members(cluster)
    with untouched(cluster):
        run = ensure(cluster, cluster.followers[0], state="absent")
    assert run.refusal == "would_lose_quorum"
    assert run.arithmetic == ((2, 2), (1, 2))
    assert f"Start {dead.name} again" in run["refusal"]["next_step"]

    assert ensure(cluster, dead, state="absent").done == ["remove"]


@pytest.mark.etcd(size=5, dead=2)
def test_two_dead_members_of_five_must_be_removed_first(cluster: Cluster):
    first, second = dead_members(cluster)
    with untouched(cluster):
        assert ensure(cluster, cluster.followers[0], state="absent").refusal == "would_lose_quorum"

    assert ensure(cluster, first, state="absent").done == ["remove"]
    assert ensure(cluster, second, state="absent").done == ["remove"]
    assert listed(cluster) == voters_except(cluster, first, second)


@pytest.mark.slow
@pytest.mark.etcd(size=5, dead=1)
def test_removal_with_one_of_five_down_depends_on_min_fault_tolerance(cluster: Cluster):
    with untouched(cluster):
        run = ensure(cluster, cluster.followers[0], state="absent", min_fault_tolerance=1)
    assert run.refusal == "below_min_fault_tolerance"

    allowed = ensure(cluster, cluster.followers[0], state="absent", min_fault_tolerance=0)

    assert allowed.done[-1] == "remove", allowed
    assert allowed["quorum"] == {"voters": 4, "size": 3, "healthy": 3, "fault_tolerance": 0}


@pytest.mark.etcd(size=7, dead=3)
def test_healthy_member_is_not_removed_with_three_of_seven_down(cluster: Cluster):
    with untouched(cluster):
        run = ensure(cluster, cluster.followers[0], state="absent")
    assert run.refusal == "would_lose_quorum"
    assert run.arithmetic == ((4, 4), (3, 4))


@pytest.mark.etcd(size=3, strict=False)
def test_min_fault_tolerance_blocks_a_removal_unless_accepted(cluster: Cluster):
    with untouched(cluster):
        run = ensure(cluster, cluster.followers[0], state="absent", min_fault_tolerance=1)
    assert run.refusal == "below_min_fault_tolerance"
    accepted = ensure(
        cluster, cluster.followers[0], state="absent", min_fault_tolerance=1, accept=["below_min_fault_tolerance"]
    )
    assert accepted.done == ["remove"]


@pytest.mark.slow
@pytest.mark.parametrize("state", ["present", "promoted", "absent"])
@pytest.mark.etcd(size=2, dead=1)
def test_without_a_quorum_every_change_is_refused_in_bounded_time(cluster: Cluster, state: str):
    (dead,) = dead_members(cluster)
    host = cluster.spare() if state == "present" else dead

    run = ensure(cluster, host, state=state, wait_timeout=NEVER)

    assert run.refusal == "no_quorum"
    assert "quorum.etcd.recover" in run["refusal"]["next_step"]
    assert run["refusal"]["arithmetic"]["before"] == {"voters": 2, "size": 2, "healthy": 0, "fault_tolerance": 0}
    assert dead.name in run.message


@pytest.mark.slow
@pytest.mark.etcd(size=3, dead=2)
def test_refused_removal_is_not_applied_when_quorum_returns(cluster: Cluster):
    """etcd would let the call hang, and apply it once a quorum is back."""
    first, second = dead_members(cluster)
    assert ensure(cluster, first, state="absent").refusal == "no_quorum"

    second.restart()

    assert first.name in listed(cluster)


# -- learners and those that never started -----------------------------------------------------------------------------


@pytest.mark.parametrize("dead", [pytest.param(0), pytest.param(1, marks=pytest.mark.etcd(dead=1))])
@pytest.mark.etcd(size=3, learners=1)
def test_a_learner_is_removed_whatever_the_health_of_the_voters(cluster: Cluster, dead: int):
    (learner,) = cluster.learners

    run = ensure_without_waiting(cluster, learner, state="absent")

    assert run.done == ["remove"]
    assert learner.name not in listed(cluster)


@pytest.mark.etcd(size=3, unstarted=1)
def test_a_voter_that_never_started_is_removed_by_its_peer_url(cluster: Cluster):
    unstarted = cluster.members[-1]

    run = ensure(cluster, peer_urls=[unstarted.peer_url], state="absent")

    assert run.done == ["remove"]
    assert listed(cluster) == voters_except(cluster, unstarted)


@pytest.mark.etcd(size=3, unstarted_learners=1)
def test_a_learner_that_never_started_is_removed_by_name_and_peer_url(cluster: Cluster):
    """The run before this one crashed between adding and starting; the name is known to us and not yet to etcd."""
    unstarted = cluster.members[-1]

    run = ensure(cluster, unstarted, state="absent")

    assert run.done == ["remove"]
    assert listed(cluster) == voters_except(cluster, unstarted)


@pytest.mark.etcd(size=3, unstarted=1)
def test_a_name_alone_does_not_prove_the_absence_of_a_member_that_never_started(cluster: Cluster):
    with untouched(cluster):
        run = ensure(cluster, name=cluster.members[-1].name, state="absent")
    assert run.refusal == "member_may_remain"

    assert ensure(cluster, **options_in(step_of(run.json), "state")).done == ["remove"]


@pytest.mark.follows("member_may_remain")
@pytest.mark.etcd(size=3, strict=False)
def test_a_removal_that_misses_its_member_is_refused(cluster: Cluster):
    target = cluster.followers[0]
    missed = {"name": f"{target.name}.example.org", "state": "absent"}
    with untouched(cluster):
        run = ensure(cluster, **missed)
        assert run.refusal == ensure(cluster, **missed, check_mode=True).refusal == "member_may_remain"
        assert ensure(cluster, **missed, **options_in(step_of(run.json), "accept")).ok

    assert ensure(cluster, **options_in(step_of(run.json), "state")).done == ["remove"]
    assert ensure(cluster, **missed).ok


@pytest.mark.etcd(size=5, dead=2, strict=False)
def test_a_removal_is_repeated_while_another_member_is_down(cluster: Cluster):
    first, second = dead_members(cluster)
    first_id, second_id = (f"0x{member.member_id:x}" for member in (first, second))
    assert ensure(cluster, name=second.name, state="promoted", wait_timeout=0).refusal == "member_unhealthy"
    assert ensure(cluster, member_id=first_id, state="absent").done == ["remove"]

    with untouched(cluster):
        assert not ensure(cluster, member_id=first_id, state="absent").changed
        assert not ensure(cluster, name=first.name, state="absent").changed
        assert ensure(cluster, name="server-5", state="absent").refusal == "member_may_remain"
    assert ensure(cluster, member_id=second_id, state="absent").done == ["remove"]


@pytest.mark.parametrize("transport", ["gateway", "grpc"])
@pytest.mark.etcd(size=3, dead=1, strict=False)
def test_a_member_that_never_started_is_known_by_its_registered_name(cluster: Cluster, transport: str):
    (dead,) = dead_members(cluster)
    successor = cluster.spare()
    revision = cluster.revision()
    assert ensure(cluster, name=dead.name, state="absent").done == ["remove"]
    assert ensure(cluster, successor, transport=transport).done == ["add_learner"]

    assert not ensure(cluster, name=dead.name, state="absent", transport=transport).changed
    assert ensure(cluster, name=successor.name, state="absent", transport=transport).done == ["remove"]

    assert listed(cluster) == voters_except(cluster, dead, successor)
    assert (cluster.revision(), leases(cluster)) == (revision, [])


@pytest.mark.parametrize(
    ("pending", "code"),
    [
        pytest.param("learners", "another_learner", marks=pytest.mark.etcd(learners=1)),
        pytest.param("unstarted learners", "another_learner", marks=pytest.mark.etcd(unstarted_learners=1)),
        pytest.param("unstarted voters", "member_unstarted", marks=pytest.mark.etcd(unstarted=1)),
    ],
)
@pytest.mark.etcd(size=3)
def test_pending_join_blocks_voter_removal(cluster: Cluster, pending: str, code: str):
    with untouched(cluster):
        run = ensure(cluster, cluster.followers[0], state="absent", wait_timeout=1)
    assert run.refusal == code
    assert run.waited_for[-1] == code


@pytest.mark.slow
@pytest.mark.etcd(size=3, unstarted_learners=1)
def test_dead_voter_is_removed_after_the_abandoned_learner(cluster: Cluster):
    abandoned = cluster.members[-1]
    lost = cluster.followers[0]
    lost.kill()

    # The test would time out before `wait_timeout`.
    refused = ensure(cluster, lost, state="absent", wait_timeout=86400)

    assert refused.refusal == "another_learner"
    assert ensure(cluster, abandoned, state="absent").changed
    assert ensure(cluster, lost, state="absent").changed
    assert listed(cluster) == voters(*cluster.live)


@pytest.mark.etcd(size=1, learners=1, strict=False)
def test_rounded_id_is_refused(cluster: Cluster):
    member_id = cluster.learners[0].member_id
    # About one ID in a thousand is exact as a float.
    rounded = {float(member_id), float(f"{member_id:.14e}")}
    inexact = [number for number in rounded if int(number) != member_id]
    with untouched(cluster):
        run = ensure(cluster, member_id=f"{inexact[0]:.17e}", state="absent")
    assert run.refusal == "ambiguous_identity"
    assert f"{member_id:x}" in run["refusal"]["next_step"]


# -- identity ----------------------------------------------------------------------------------------------------------


@pytest.mark.etcd(size=1)
def test_removing_an_unknown_member_changes_nothing(cluster: Cluster):
    with untouched(cluster):
        for identity in (
            {"name": "etcd"},
            {"name": "etcd10"},
            {"member_id": "1"},
            {"peer_urls": ["http://10.0.0.21:2380"]},
        ):
            assert ensure(cluster, state="absent", **identity).changed is False


@pytest.mark.etcd(size=3, strict=False)
def test_a_member_is_removed_by_its_id_alone(cluster: Cluster):
    follower = cluster.followers[0]
    run = ensure(cluster, member_id=f"{follower.member_id:X}", state="absent")
    assert run.done == ["remove"]
    assert listed(cluster) == voters_except(cluster, follower)


# -- afterwards --------------------------------------------------------------------------------------------------------


@pytest.mark.etcd(size=3, strict=False)
def test_restarted_removed_member_exits_without_affecting_the_cluster(cluster: Cluster):
    follower = cluster.followers[0]
    assert ensure(cluster, follower, state="absent").changed
    waiting.until("the removed member to end", lambda: "running" if follower.is_running else None)

    follower.restart(wait=False)

    waiting.until("the removed member to end again", lambda: "running" if follower.is_running else None)
    assert listed(cluster) == voters_except(cluster, follower)
    assert writable(cluster)


# -- replacing ---------------------------------------------------------------------------------------------------------


@pytest.mark.etcd(size=3, dead=1, strict=False)
def test_a_dead_member_is_replaced_by_a_new_host(cluster: Cluster):
    (dead,) = dead_members(cluster)
    host = cluster.spare()
    assert ensure(cluster, host).refusal == "would_lose_quorum"

    assert ensure(cluster, dead, state="absent").done == ["remove"]
    join(cluster, host)

    assert listed(cluster) == voters_except(cluster, dead)
    assert writable(cluster)


@pytest.mark.etcd(size=3, strict=False)
def test_a_host_with_a_new_disk_gets_a_new_id(cluster: Cluster):
    cluster.put("kept", "through the replacement")
    host = cluster.followers[0]
    old_id = host.member_id
    host.kill()
    host.wipe()

    assert ensure(cluster, host, state="absent").done == ["remove"]
    join(cluster, host)

    assert listed(cluster) == voters_except(cluster)
    assert host.member_id != old_id
    assert host.gateway.range("kept", serializable=True)[1]["kept"][0] == "through the replacement"


@pytest.mark.etcd(size=3, strict=False)
@pytest.mark.slow
def test_all_members_are_replaced_one_by_one(cluster: Cluster):
    cluster.put("kept", "through the rotation")
    old = list(cluster.members)

    for member in old:
        join(cluster)
        assert ensure(cluster, member, state="absent").ok

    assert listed(cluster) == voters_except(cluster, *old)
    assert cluster.get("kept") == "through the rotation"
