# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A change waits for another member only while that can help."""

from __future__ import annotations

from dataclasses import replace

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._core.refusals.refusal import FINAL, WAIT
from ansible_collections.quorum.etcd.plugins.module_utils._core.state.model import Transfer
from ansible_collections.quorum.etcd.plugins.module_utils._core.state.quorum import quorum_of

from ..clusters import (
    absent,
    alarmed,
    cluster,
    dead,
    dead_learner,
    healthy,
    lagging,
    learner,
    present,
    promoted,
    refusal,
    unstarted,
    unstarted_learner,
    url,
    voters,
)

ADD = present("m8", [url(8)])
REMOVE_LIVE = absent("m2")
REMOVE_DEAD = absent("m7")


@pytest.mark.parametrize(
    ("joiner", "limited"),
    [
        (unstarted_learner(9), [REMOVE_DEAD]),
        (unstarted(9), [REMOVE_DEAD]),
        (learner("m9"), [REMOVE_DEAD]),
        (learner("m9", lag=2000), []),
        (dead_learner("m9"), [ADD, REMOVE_LIVE, REMOVE_DEAD]),
    ],
)
def test_wait_is_limited_for_a_stopped_learner_and_for_a_repair(joiner, limited):
    observed = cluster(*voters(7, 1), joiner, transfers=(Transfer(joiner.record.member_id),))
    for goal in (ADD, REMOVE_LIVE, REMOVE_DEAD):
        found = refusal(observed, goal)
        assert found.retry_policy == WAIT
        assert (found.stall is not None) == (goal in limited)


def test_without_metrics_a_silent_learner_is_not_known_to_have_stopped():
    assert refusal(cluster(*voters(7, 1), dead_learner("m9")), ADD).stall is None


@pytest.mark.parametrize("is_receiving", [True, False], ids=["receives", "loads"])
def test_repair_waits_for_a_learner_that_is_busy_with_the_database(is_receiving):
    joiner = unstarted_learner(9)
    observed = cluster(*voters(7, 1), joiner, transfers=(Transfer(joiner.record.member_id, True, is_receiving),))
    found = refusal(observed, REMOVE_DEAD)
    assert (found.retry_policy, found.stall) == (WAIT, None)


def test_start_of_the_learner_is_progress():
    started = learner("m9")
    registered = replace(started, record=replace(started.record, name=""), status=None)
    before = refusal(cluster(*voters(7, 1), registered), REMOVE_DEAD)
    after = refusal(cluster(*voters(7, 1), started), REMOVE_DEAD)
    assert before.stall != after.stall


@pytest.mark.parametrize(
    ("observed", "goal", "code"),
    [
        (cluster(*voters(3), learner("m9")), absent("m2", min_fault_tolerance=2), "below_min_fault_tolerance"),
        (cluster(*voters(3), unstarted(9)), absent("m2", min_fault_tolerance=2), "below_min_fault_tolerance"),
        (cluster(*voters(3), unstarted_learner(9)), present("m2", [url(22)]), "peer_url_unreachable"),
        (cluster(*voters(4), alarmed("m5", "CORRUPT"), learner("m9")), ADD, "remove_unhealthy_first"),
        (cluster(*voters(5, 1), unstarted_learner(9), version="3.5.16"), ADD, "remove_unhealthy_first"),
        (cluster(*voters(2), lagging("m3")), absent("m2", min_fault_tolerance=1), "below_min_fault_tolerance"),
        (cluster(alarmed("m1", "CORRUPT"), unstarted_learner(9)), promoted("m9", [url(9)]), "would_lose_quorum"),
    ],
)
def test_no_wait_if_a_later_check_refuses_anyway(observed, goal, code):
    found = refusal(observed, goal)
    assert (found.code, found.retry_policy, found.before) == (code, FINAL, quorum_of(observed))


@pytest.mark.parametrize(
    ("observed", "goal", "code"),
    [
        (cluster(*voters(3), learner("m9")), absent("m2", min_fault_tolerance=1), "another_learner"),
        (cluster(*voters(3, 1), unstarted_learner(9)), REMOVE_LIVE, "another_learner"),
        (cluster(*voters(2), unstarted(9)), ADD, "member_unstarted"),
        (
            cluster(healthy("m1"), healthy("m2"), dead("m3"), unstarted_learner(9)),
            promoted("m9", [url(9)]),
            "learner_not_started",
        ),
    ],
)
def test_wait_if_the_join_also_clears_the_later_check(observed, goal, code):
    found = refusal(observed, goal)
    assert (found.code, found.retry_policy) == (code, WAIT)
