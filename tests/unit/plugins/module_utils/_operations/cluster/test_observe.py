# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Observation of a cluster whose membership or leader changes meanwhile."""

from __future__ import annotations

from dataclasses import replace

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._client.errors import TIMEOUT, EtcdError
from ansible_collections.quorum.etcd.plugins.module_utils._core.state.quorum import is_healthy_cluster
from ansible_collections.quorum.etcd.plugins.module_utils._operations.cluster.observe import MAX_OBSERVATIONS, observe

from ..scripted_cluster import ScriptedCluster, ScriptedEndpoint, peer_url


@pytest.fixture
def after_each_list(monkeypatch):
    def install(action):
        original = ScriptedEndpoint.member_list

        def member_list(endpoint, **options):
            listed = original(endpoint, **options)
            action()
            return listed

        monkeypatch.setattr(ScriptedEndpoint, "member_list", member_list)

    return install


def test_a_concurrent_removal_is_not_a_fault(after_each_list):
    cluster = ScriptedCluster(3)
    after_each_list(lambda: cluster.members.pop(3, None))

    observed = observe(cluster.pool())

    assert [member.name for member in observed.members] == ["m1", "m2"]
    assert is_healthy_cluster(observed)


def test_lists_from_before_and_after_a_change_are_not_a_split_brain(after_each_list, monkeypatch):
    cluster = ScriptedCluster(3)
    status = ScriptedEndpoint.status
    monkeypatch.setattr(
        ScriptedEndpoint,
        "status",
        lambda endpoint, timeout: replace(status(endpoint), leader_id=2 if "10.0.0.2" in endpoint.url else 1),
    )
    after_each_list(lambda: cluster.members.pop(3, None))

    assert observe(cluster.pool()).rival_leader_ids == ()


def test_a_fault_without_a_membership_change_is_observed_once():
    cluster = ScriptedCluster(1)
    cluster.add((peer_url(9),))

    assert not is_healthy_cluster(observe(cluster.pool()))
    assert cluster.count("status") == 1


def test_observation_ends_although_the_membership_keeps_changing(after_each_list):
    cluster = ScriptedCluster(1)
    cluster.add((peer_url(9),))
    after_each_list(lambda: cluster.add((peer_url(9 + len(cluster.members)),)))

    assert observe(cluster.pool()).has_quorum
    assert cluster.count("status") == MAX_OBSERVATIONS


@pytest.mark.parametrize(
    ("leader_ids", "is_healthy"),
    [
        pytest.param([0, 1, 1], True, id="the election has ended"),
        pytest.param([3, 1, 1], True, id="the leader has changed"),
        pytest.param([0, 0], False, id="partitioned"),
        pytest.param([0, None], False, id="no longer responds"),
    ],
)
def test_a_member_that_does_not_follow_the_leader_is_asked_again(monkeypatch, leader_ids, is_healthy):
    remaining = list(leader_ids)
    original = ScriptedEndpoint.status

    def status(endpoint, timeout):
        if "10.0.0.2" not in endpoint.url:
            return original(endpoint)
        leader_id = remaining.pop(0)
        if leader_id is None:
            raise EtcdError(TIMEOUT, "timed out")
        if leader_id == 1:
            return original(endpoint)
        return replace(original(endpoint), leader_id=leader_id, raft_term=1)

    monkeypatch.setattr(ScriptedEndpoint, "status", status)

    assert is_healthy_cluster(observe(ScriptedCluster(3).pool())) == is_healthy
    assert remaining == []
