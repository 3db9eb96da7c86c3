# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""In check mode, a promotion assumes the earlier tasks of the join."""

from __future__ import annotations

from dataclasses import replace

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._core.member.decision import peer_urls_to_view, plan
from ansible_collections.quorum.etcd.plugins.module_utils._core.refusals.refusal import FINAL
from ansible_collections.quorum.etcd.plugins.module_utils._core.state.quorum import is_healthy_cluster

from ..clusters import (
    alarmed,
    cluster,
    dead_learner,
    downgrading,
    healthy,
    learner,
    promoted,
    refusal,
    unstarted,
    unstarted_learner,
    url,
    verdict,
    voters,
)


def previewed(*identity, **options):
    return replace(promoted(*identity), assumes_join=True, **options)


JOIN = previewed("m9", [url(9)])


@pytest.mark.parametrize(
    ("observed", "real"),
    [
        (cluster(healthy("m1")), "member_not_found"),
        (cluster(*voters(3)), "member_not_found"),
        (cluster(healthy("m1"), unstarted_learner(9)), "learner_not_started"),
        (cluster(*voters(3, 1), unstarted_learner(9)), "learner_not_started"),
    ],
)
@pytest.mark.parametrize("goal", [JOIN, previewed("", [url(9)])])
def test_promotion_is_predicted(observed, goal, real):
    found = plan(observed, goal)
    assert [(step.action, step.peer_urls) for step in found.steps] == [("promote", (url(9),))]
    assert found.assumed.learners == (found.target,)
    assert len(found.warnings) == 1
    assert verdict(observed, replace(goal, assumes_join=False)) == real


@pytest.mark.parametrize(
    ("observed", "goal"),
    [
        (cluster(*voters(3)), replace(JOIN, learner=False)),
        (cluster(healthy("m1")), replace(JOIN, learner=False, accept=frozenset({"would_lose_quorum"}))),
        (cluster(*voters(3), unstarted(9)), JOIN),
        (cluster(healthy("m1"), unstarted(9)), JOIN),
    ],
)
def test_new_voter_needs_no_promotion(observed, goal):
    found = plan(observed, goal)
    assert (found.steps, found.target.name) == ((), "m9")
    assert is_healthy_cluster(found.assumed)
    assert found.warnings


@pytest.mark.parametrize(
    ("observed", "goal", "code"),
    [
        (cluster(*voters(3, 1)), JOIN, "would_lose_quorum"),
        (cluster(healthy("m1")), replace(JOIN, learner=False), "would_lose_quorum"),
        (cluster(*voters(3), learner("m4")), JOIN, "another_learner"),
        (downgrading(cluster(*voters(3))), JOIN, "downgrade_in_progress"),
        (cluster(alarmed("m1", "CORRUPT"), unstarted_learner(9)), JOIN, "would_lose_quorum"),
        (cluster(*voters(3)), previewed("m9"), "member_not_found"),
        (cluster(*voters(3)), previewed("M2", [url(9)]), "member_not_found"),
        (cluster(*voters(3)), previewed("m9", ["http://m2:2379"]), "member_not_found"),
        (cluster(*voters(3)), previewed("m9", [url(9)], "abc"), "member_not_found"),
        (cluster(*voters(3)), previewed("m2", [url(9)]), "ambiguous_identity"),
        (cluster(*voters(3), unstarted_learner(9), rival_leader_ids=(1, 2)), JOIN, "split_brain"),
    ],
)
def test_unsafe_or_mistyped_join_is_refused_at_once(observed, goal, code):
    found = refusal(observed, goal)
    assert (found.code, found.retry_policy) == (code, FINAL)


@pytest.mark.parametrize("joiner", [learner("m9"), learner("m9", lag=2000), dead_learner("m9"), healthy("m9")])
def test_nothing_is_assumed_about_a_member_that_has_started(joiner):
    observed = cluster(*voters(3), joiner)
    assert plan(observed, JOIN) == plan(observed, replace(JOIN, assumes_join=False))


def test_assumed_registration_looks_for_a_process_at_the_peer_urls():
    assert peer_urls_to_view(cluster(*voters(3)), JOIN) == (url(9),)
