# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The checks before and after the restart of a member."""

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._core.member.identity import Identity
from ansible_collections.quorum.etcd.plugins.module_utils._core.member.plan import STOPPABLE, Goal
from ansible_collections.quorum.etcd.plugins.module_utils._operations.member import restart

from tests.unit.plugins.module_utils._operations.scripted_cluster import ScriptedCluster


@pytest.fixture(autouse=True)
def no_background_requests(monkeypatch):
    """The thread that advances the log would open real connections."""
    monkeypatch.setattr(restart, "_ADVANCE_SECONDS", 3600)


def restart_m3(cluster, restart_unit, awaits_return=True, check_mode=False):
    goal = Goal(STOPPABLE, Identity("m3"))
    timeouts = restart.Timeouts(wait_timeout=5, stall_timeout=5)
    return restart.restart(cluster.pool(), goal, restart_unit, awaits_return, timeouts, check_mode, cluster.clock)


def fall_behind(cluster):
    cluster.raft_indexes.update({1: 90_000, 2: 90_000, 3: 50})


def test_restart_waits_until_the_voter_has_caught_up():
    cluster = ScriptedCluster(3)

    def restart_unit(_member):
        fall_behind(cluster)
        cluster.clock.on_sleep.append(lambda: cluster.raft_indexes.update({3: 90_000}))

    result = restart_m3(cluster, restart_unit)
    assert cluster.raft_indexes[3] == 90_000
    assert [step.action for step in result.outcome.done] == ["restart"]


def test_voter_that_never_catches_up_fails_the_restart():
    cluster = ScriptedCluster(3)
    with pytest.raises(restart.ApplyFailed) as raised:
        restart_m3(cluster, lambda _member: fall_behind(cluster))
    assert [step.action for step in raised.value.done] == ["restart"]
    assert (raised.value.cause.refusal.code, cluster.voters) == ("cluster_unsettled", [1, 2, 3])


@pytest.mark.parametrize(
    ("voters", "awaits_return", "states"),
    [(3, True, ["stoppable", "running"]), (2, True, ["stoppable", "started"]), (3, False, ["stoppable"])],
    ids=["voter", "learner", "not awaited"],
)
def test_awaited_state_depends_on_the_member(monkeypatch, voters, awaits_return, states):
    goals = []
    apply = restart.apply

    def recording_apply(pool, goal, **options):
        goals.append(goal)
        return apply(pool, goal, **options)

    monkeypatch.setattr(restart, "apply", recording_apply)
    restart_m3(ScriptedCluster(voters, learners=3 - voters), lambda _member: None, awaits_return)
    assert [(goal.state, goal.identity.name) for goal in goals] == [(state, "m3") for state in states]


def test_member_is_not_restarted_without_quorum():
    cluster = ScriptedCluster(3)
    cluster.confirms_lists = False
    restarted = []
    with pytest.raises(restart.ApplyFailed):
        restart_m3(cluster, restarted.append)
    assert (restarted, cluster.request_urls) == ([], [])


@pytest.mark.parametrize(("voters", "stopped"), [(3, {2}), (4, {4})])
def test_leader_stays_if_at_most_half_of_the_voters_would_remain(voters, stopped):
    cluster = ScriptedCluster(voters)
    cluster.leader = 3
    cluster.stopped = stopped
    restarted = []
    with pytest.raises(restart.ApplyFailed) as raised:
        restart_m3(cluster, restarted.append)
    assert (raised.value.cause.refusal.code, restarted, cluster.leader) == ("would_lose_quorum", [], 3)


@pytest.mark.parametrize(("leader", "new_leader"), [(2, 2), (3, 1)])
def test_member_restarts_as_a_follower_and_nothing_else_changes(leader, new_leader):
    cluster = ScriptedCluster(4)
    cluster.leader = leader
    expected = {**cluster.state(), "leader": new_leader}
    during = []
    restart_m3(cluster, lambda _member: during.append(cluster.state()))
    assert (during, cluster.state(), cluster.is_locked) == ([expected], expected, False)


@pytest.mark.parametrize(("check_mode", "names", "leader"), [(False, ["m3"], 1), (True, [], 3)])
def test_unit_is_restarted_unless_in_check_mode(check_mode, names, leader):
    cluster = ScriptedCluster(3)
    cluster.leader = 3
    restarted = []
    restart_m3(cluster, restarted.append, check_mode=check_mode)
    assert ([member.name for member in restarted], cluster.leader) == (names, leader)
