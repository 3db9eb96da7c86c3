# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The options of etcd_gate, what it lets pass, and its effect on the cluster."""

from functools import partial

import pytest

from tests.support.accepted_codes import all_codes_but
from tests.unit.plugins.module_utils._module.scripted_tasks import about, among_unrelated, cluster_of, run_task

etcd_gate = partial(run_task, "etcd_gate")

UNTESTED_OPTIONS = {"stall_timeout": "It limits only the waits of a promotion, and a gate promotes no member."}


@pytest.mark.option("state", "name")
@pytest.mark.parametrize(
    ("state", "name", "leader"),
    [("stoppable", "m1", 2), ("stoppable", "m3", 1), ("running", "m1", 1), ("started", "m1", 1)],
)
def test_leadership_moves_only_away_from_a_member_that_will_stop(state, name, leader):
    cluster = cluster_of(3)
    run = etcd_gate(cluster, state=state, name=name)
    assert (run.changed, run["version"]) == (leader != 1, cluster.version)
    assert (cluster.leader, cluster.voters) == (leader, [1, 2, 3])


@pytest.mark.option("state", "name")
@pytest.mark.parametrize(
    ("state", "name", "stopped", "code"),
    [
        ("running", "m2", {3}, None),
        ("running", "m3", {3}, "cluster_unsettled"),
        ("running", "m4", set(), "cluster_unsettled"),
        ("running", None, set(), "cluster_unsettled"),
        ("running", "m9", set(), "member_not_found"),
        ("started", "m4", set(), None),
        ("started", None, set(), None),
        ("started", None, {3}, "cluster_unsettled"),
    ],
)
def test_running_requires_a_healthy_voter_and_started_allows_a_learner(state, name, stopped, code):
    run = etcd_gate(cluster_of(3, 1, stopped=stopped), state=state, name=name, wait_timeout=0)
    assert (run.ok, run.refusal) == (code is None, code)


@pytest.mark.parametrize(
    ("voters", "stopped", "code"),
    [
        (1, set(), None),
        (2, set(), "would_lose_quorum"),
        (3, set(), None),
        (3, {3}, "would_lose_quorum"),
        (4, set(), None),
        (4, {4}, "would_lose_quorum"),
        (5, {5}, None),
    ],
)
def test_member_is_stoppable_if_more_than_half_of_the_voters_remain(voters, stopped, code):
    run = etcd_gate(cluster_of(voters, stopped=stopped), state="stoppable", name="m1", wait_timeout=0)
    assert (run.ok, run.refusal) == (code is None, code)


@pytest.mark.option("accept")
def test_interruption_of_two_voters_is_allowed_only_by_its_own_code():
    cluster = cluster_of(2)
    stoppable = partial(etcd_gate, cluster, state="stoppable", name="m1")
    assert stoppable(accept=all_codes_but("would_lose_quorum")).refusal == "would_lose_quorum"
    assert cluster.leader == 1
    assert stoppable(accept=among_unrelated("would_lose_quorum")).changed
    assert cluster.leader == 2


def test_quorum_loss_of_a_larger_cluster_cannot_be_accepted():
    cluster = cluster_of(4, stopped={4})
    run = etcd_gate(cluster, state="stoppable", name="m1", accept=["would_lose_quorum"], wait_timeout=0)
    assert (run.refusal, cluster.leader) == ("would_lose_quorum", 1)


@pytest.mark.option("wait_timeout")
@pytest.mark.parametrize(("state", "code"), [("stoppable", "would_lose_quorum"), ("running", "cluster_unsettled")])
def test_wait_timeout_limits_the_wait_for_a_stopped_member(state, code):
    cluster = cluster_of(3, stopped={3})
    name = {"stoppable": "m2", "running": "m3"}[state]
    assert etcd_gate(cluster, state=state, name=name, wait_timeout=7, stall_timeout=3).refusal == code
    assert cluster.clock.elapsed == about(7)


@pytest.mark.option("state", "wait_timeout")
@pytest.mark.parametrize(("state", "seconds"), [("running", 7), ("started", 7), ("stoppable", 0)])
def test_first_response_is_awaited_only_after_a_start(state, seconds):
    cluster = cluster_of(1, is_silent=True)
    assert etcd_gate(cluster, state=state, name="m1", wait_timeout=7, stall_timeout=3).error == "connection_refused"
    assert cluster.clock.elapsed == about(seconds)


@pytest.mark.option("check_mode")
def test_check_mode_keeps_the_leader():
    cluster = cluster_of(3)
    assert etcd_gate(cluster, check_mode=True, state="stoppable", name="m1").changed
    assert (cluster.leader, cluster.request_urls) == (1, [])
