# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A member that has lost its vote: its detection, the states that look the same, and its effect on plans."""

from __future__ import annotations

from dataclasses import replace

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._core.deploy.convergence import DesiredMember, plan_moves
from ansible_collections.quorum.etcd.plugins.module_utils._core.health.concerns import find_concerns
from ansible_collections.quorum.etcd.plugins.module_utils._core.health.defragmentation import (
    Threshold,
    plan_defragmentation,
)
from ansible_collections.quorum.etcd.plugins.module_utils._core.member.plan import (
    LEADER,
    RUNNING,
    STARTED,
    STOPPABLE,
    Goal,
)
from ansible_collections.quorum.etcd.plugins.module_utils._core.refusals import terms
from ansible_collections.quorum.etcd.plugins.module_utils._core.refusals.advice import PLAYBOOK, wording
from ansible_collections.quorum.etcd.plugins.module_utils._core.rollout.rollback import only_lags_or_lost_vote
from ansible_collections.quorum.etcd.plugins.module_utils._core.state.model import RaftMetrics
from ansible_collections.quorum.etcd.plugins.module_utils._core.state.quorum import (
    Quorum,
    is_healthy_cluster,
    quorum_of,
)
from ansible_collections.quorum.etcd.plugins.module_utils._core.state.votes import lost_votes, metric_shows_votes

from tests.unit.plugins.module_utils._core.clusters import (
    absent,
    cluster,
    dead,
    healthy,
    id_of,
    identity,
    lagging,
    learner,
    promoted,
    refusal,
    url,
    verdict,
    voters,
)

M3 = id_of("m3")
REPORTED = {M3: RaftMetrics(is_learner=True)}


def with_lost_votes(count, *names):
    return cluster(*voters(count), lost_vote_ids=tuple(map(id_of, names)))


@pytest.mark.parametrize(
    ("version", "by_metric", "by_database"),
    [("3.4.23", False, False), ("3.5.30", False, True), ("3.6.18", True, True), ("3.7.5", False, False)],
)
def test_each_source_counts_only_on_the_versions_that_keep_it_current(version, by_metric, by_database):
    observed = cluster(*voters(3), version=version)
    assert metric_shows_votes(observed) is by_metric
    assert lost_votes(observed, REPORTED, ()) == ((M3,) if by_metric else ())
    assert lost_votes(observed, {}, (M3,)) == ((M3,) if by_database else ())


def test_the_database_counts_until_the_last_member_has_left_3_6():
    assert lost_votes(cluster(*voters(3), version="3.7.5", versions={"m1": "3.6.18"}), {}, (M3,)) == (M3,)


def test_a_promotion_that_the_member_has_not_applied_yet_is_no_lost_vote():
    promoted_member = replace(healthy("m3"), status=learner("m3").status)
    assert lost_votes(cluster(*voters(2), promoted_member), REPORTED, ()) == ()


@pytest.mark.parametrize(
    "observed",
    [cluster(*voters(2), learner("m3")), cluster(*voters(2)), cluster(*voters(3), leader="m3")],
    ids=["learner", "removed", "leader"],
)
def test_only_a_listed_voter_that_does_not_lead_can_have_lost_its_vote(observed):
    assert lost_votes(observed, REPORTED, (M3,)) == ()


@pytest.mark.parametrize(
    ("observed", "expected"),
    [
        (with_lost_votes(3, "m3"), Quorum(2, 2)),
        (with_lost_votes(3, "m2", "m3"), Quorum(1, 1)),
        (with_lost_votes(5, "m3"), Quorum(4, 4)),
        (cluster(*voters(2), dead("m3"), lost_vote_ids=(M3,)), Quorum(3, 2)),
        (cluster(*voters(2), lagging("m3"), lost_vote_ids=(M3,)), Quorum(3, 2)),
    ],
)
def test_it_is_no_voter_while_it_works_and_otherwise_a_voter_that_is_down(observed, expected):
    assert (quorum_of(observed), is_healthy_cluster(observed)) == (expected, False)


@pytest.mark.parametrize(
    ("observed", "goal", "expected"),
    [
        (with_lost_votes(3, "m3"), promoted("m3"), "not_a_voter"),
        (with_lost_votes(3, "m3"), Goal(LEADER, identity("m3")), "not_a_voter"),
        (with_lost_votes(3, "m3"), Goal(RUNNING, identity()), "not_a_voter"),
        (with_lost_votes(3, "m3"), Goal(STARTED, identity()), "nothing to do"),
        (with_lost_votes(3, "m3"), Goal(STOPPABLE, identity("m2")), "would_lose_quorum"),
        (with_lost_votes(3, "m3"), Goal(STOPPABLE, identity("m3")), "nothing to do"),
        (with_lost_votes(2, "m2"), Goal(STOPPABLE, identity("m2")), "would_lose_quorum"),
        (with_lost_votes(5, "m3"), Goal(STOPPABLE, identity("m2")), "nothing to do"),
        (with_lost_votes(3, "m2"), absent("m1"), "move_leader m3, remove m1"),
        (with_lost_votes(3, "m3"), absent("m1"), "move_leader m2, remove m1"),
        (with_lost_votes(3, "m2", "m3"), absent("m3"), "remove m3"),
        (with_lost_votes(3, "m2", "m3"), absent("m1", accept=("would_lose_quorum",)), "last_member"),
    ],
)
def test_plans(observed, goal, expected):
    assert verdict(observed, goal) == expected


def test_a_refused_stop_is_final_and_offers_the_rebuild_like_the_finding():
    observed = with_lost_votes(3, "m3")
    refused = refusal(observed, Goal(STOPPABLE, identity("m2"), accept=frozenset({"would_lose_quorum"})))
    found = {finding.code: finding for finding in find_concerns(observed)}
    assert (list(found), found["vote_lost"].member) == (["no_fault_tolerance", "vote_lost"], "m3")
    assert (refused.final, refused.next_step) == (True, found["vote_lost"].next_step)
    assert wording(terms.rebuild("m3"), PLAYBOOK) in wording(refused.next_step, PLAYBOOK)


def test_a_rollback_does_not_restore_the_vote():
    assert only_lags_or_lost_vote(with_lost_votes(3, "m3"), M3)


def test_one_of_two_such_members_can_be_replaced():
    observed = cluster(*voters(2), dead("m3"), lost_vote_ids=(id_of("m2"), M3), has_quorum=True)
    desired = [DesiredMember(name, (url(name),), has_data=name != "m3") for name in ("m1", "m2", "m3")]
    planned = [(move.action, move.refusal) for move in plan_moves(observed, desired)]
    assert planned == [("remove", None), ("add_learner", None), ("start", None), ("promote", None)]


def fragmented(observed):
    return replace(observed, statuses=tuple(replace(status, db_size=100) for status in observed.statuses))


def test_it_is_defragmented_like_the_others_but_does_not_take_over():
    planned = plan_defragmentation(fragmented(with_lost_votes(3, "m2")), (), Threshold(0, 0))
    assert [(step.action, step.name) for step in planned.steps][-2:] == [("move_leader", "m3"), ("defragment", "m1")]
    assert {step.name for step in planned.steps if step.action == "defragment"} == {"m1", "m2", "m3"}


def test_the_defragmentation_of_the_only_member_with_a_vote_stops_writes():
    observed = fragmented(with_lost_votes(2, "m2"))
    assert plan_defragmentation(observed, (), Threshold(0, 0)).code == "would_stop_writes"
    accepted = plan_defragmentation(observed, (), Threshold(0, 0), ("would_stop_writes",))
    assert [(step.action, step.name) for step in accepted.steps] == [("defragment", "m2"), ("defragment", "m1")]
