# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""No goal is planned without quorum, or for a split cluster."""

from __future__ import annotations

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._core.refusals.refusal import ELECTION

from tests.support.next_steps import module_step
from tests.unit.plugins.module_utils._core.clusters import (
    absent,
    cluster,
    dead,
    healthy,
    leaderless,
    present,
    promoted,
    refusal,
    url,
    voters,
)

JOIN_M4 = present("m4", [url(4)])


@pytest.mark.parametrize(
    "goal", [JOIN_M4, present("m2", [url(9)]), promoted("m1"), absent("m1"), absent("m2"), present("m1", [url(1)])]
)
def test_quorum_loss_refuses_every_goal_and_suggests_recovery(goal):
    found = refusal(cluster(healthy("m1"), dead("m2")), goal)
    assert found.code == "no_quorum"
    assert "1 of 2 voters respond, 2 are needed" in found.message
    assert "recover" in module_step(found)
    assert found.retry_policy == ELECTION


def test_leaderless_majority_is_distinguished_from_quorum_loss():
    found = refusal(cluster(leaderless("m1"), leaderless("m2"), dead("m3")), JOIN_M4)
    assert found.code == "no_quorum"
    assert "2 of 3 voters respond" in found.message
    assert "--force-new-cluster" not in module_step(found)


def test_endpoints_of_two_clusters_are_refused():
    observed = cluster(*voters(3), foreign_cluster_ids=(0xC2,))
    for goal in (JOIN_M4, absent("m1"), promoted("m1"), present("m1", [url(1)])):
        found = refusal(observed, goal)
        assert found.code == "cluster_id_mismatch"
        assert "c1" in found.message
        assert "c2" in found.message


def test_split_brain_is_refused():
    found = refusal(cluster(*voters(3), rival_leader_ids=(0xA, 0xB)), present("m1", [url(1)]))
    assert found.code == "split_brain"
    assert "a, b" in found.message
