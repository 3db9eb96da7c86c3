# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Observation of a cluster whose membership changes meanwhile."""

from __future__ import annotations

from dataclasses import replace

import pytest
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
