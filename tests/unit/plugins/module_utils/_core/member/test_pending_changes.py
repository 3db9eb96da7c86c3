# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A join in progress blocks other membership changes."""

from __future__ import annotations

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._core.refusals.refusal import WAIT

from tests.unit.plugins.module_utils._core.clusters import (
    absent,
    cluster,
    dead_learner,
    learner,
    present,
    reached,
    refusal,
    unstarted,
    unstarted_learner,
    url,
    verdict,
    voters,
)


def test_a_second_learner_waits_for_the_first():
    observed = cluster(*voters(3), learner("m4"))
    found = refusal(observed, present("m5", [url(5)]))
    assert found.code == "another_learner"
    assert "m4" in found.message
    assert found.retry_policy == WAIT
    assert verdict(cluster(*voters(4)), present("m5", [url(5)])) == "add_learner m5"


def test_second_unstarted_member_is_refused():
    assert verdict(cluster(*voters(4), unstarted(5)), present("m6", [url(6)])) == "member_unstarted"
    assert verdict(cluster(*voters(4), unstarted_learner(5)), present("m6", [url(6)])) == "another_learner"


@pytest.mark.parametrize("down", [0, 1])
@pytest.mark.parametrize(
    ("pending", "code"),
    [
        (learner("m9"), "another_learner"),
        (unstarted_learner(9), "another_learner"),
        (dead_learner("m9"), "another_learner"),
        (unstarted(9), "member_unstarted"),
    ],
)
def test_pending_join_blocks_voter_removal(pending, code, down):
    assert verdict(cluster(*voters(5, down), pending), absent("m5")) == code


def test_pending_join_blocks_an_update():
    observed = cluster(*voters(3), learner("m4"), probes=reached(url(22)))
    assert verdict(observed, present("m2", [url(22)])) == "another_learner"
