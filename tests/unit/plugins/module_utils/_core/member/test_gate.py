# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Checks between the steps of a rolling operation."""

from __future__ import annotations

from dataclasses import replace

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._core.member.decision import plan
from ansible_collections.quorum.etcd.plugins.module_utils._core.member.identity import Identity
from ansible_collections.quorum.etcd.plugins.module_utils._core.member.plan import RUNNING, STARTED, STOPPABLE, Goal
from ansible_collections.quorum.etcd.plugins.module_utils._core.refusals.refusal import FINAL, WAIT, Refusal

from tests.unit.plugins.module_utils._core.clusters import (
    alarmed,
    cluster,
    dead,
    dead_learner,
    healthy,
    id_of,
    lagging,
    learner,
    refusal,
    verdict,
    voters,
)


def stoppable(name: str, *accept: str) -> Goal:
    return Goal(STOPPABLE, Identity(name), accept=frozenset(accept))


def running(name: str = "") -> Goal:
    return Goal(RUNNING, Identity(name))


@pytest.mark.parametrize(
    ("observed", "name", "expected"),
    [
        (cluster(*voters(3)), "m2", "nothing to do"),
        (cluster(*voters(3)), "m1", "move_leader m3"),
        (cluster(*voters(3, dead_ones=1)), "m2", "would_lose_quorum"),
        (cluster(*voters(3, dead_ones=1)), "m3", "nothing to do"),
        (cluster(*voters(4)), "m4", "nothing to do"),
        (cluster(*voters(4, dead_ones=1)), "m2", "would_lose_quorum"),
        (cluster(*voters(5, dead_ones=1)), "m2", "nothing to do"),
        (cluster(healthy("m1")), "m1", "nothing to do"),
        (cluster(*voters(2)), "m2", "would_lose_quorum"),
        (cluster(*voters(2, dead_ones=1), has_quorum=False), "m2", "no_quorum"),
        (cluster(healthy("m1"), learner("m2")), "m2", "nothing to do"),
        (cluster(healthy("m1"), healthy("m2"), lagging("m3")), "m2", "would_lose_quorum"),
        (cluster(healthy("m1"), healthy("m2"), alarmed("m3", "CORRUPT")), "m2", "would_lose_quorum"),
        (cluster(healthy("m1"), alarmed("m2"), alarmed("m3")), "m1", "move_leader m3"),
        (cluster(*voters(3)), "m9", "member_not_found"),
    ],
)
def test_member_can_stop_if_the_others_keep_quorum(observed, name, expected):
    assert verdict(observed, stoppable(name)) == expected


@pytest.mark.parametrize(
    ("local_member_id", "expected_message"),
    [
        ("m2", ""),
        ("m3", "cannot restart m2 on this host, which runs m3"),
        ("m9", f"which runs a member that is not in this cluster ({id_of('m9'):x})"),
    ],
)
def test_restart_requires_the_members_own_host(local_member_id, expected_message):
    found = plan(cluster(*voters(3)), replace(stoppable("m2"), local_member_id=id_of(local_member_id)))
    assert isinstance(found, Refusal) == bool(expected_message)
    if expected_message:
        assert expected_message in found.message


def test_stop_waits_for_recovering_members_except_in_a_cluster_of_two():
    assert refusal(cluster(*voters(3, dead_ones=1)), stoppable("m2")).retry_policy == WAIT
    assert refusal(cluster(*voters(2)), stoppable("m2")).retry_policy == FINAL


def test_the_interruption_of_a_cluster_of_two_can_be_accepted():
    assert verdict(cluster(*voters(2)), stoppable("m1", "would_lose_quorum")) == "move_leader m2"


def test_accept_does_not_apply_to_larger_clusters():
    """The setting may be left in the inventory from when the cluster had two members."""
    assert verdict(cluster(*voters(3, dead_ones=1)), stoppable("m2", "would_lose_quorum")) == "would_lose_quorum"


@pytest.mark.parametrize(
    ("observed", "name", "expected"),
    [
        (cluster(*voters(3)), "m3", "nothing to do"),
        (cluster(*voters(3)), "", "nothing to do"),
        (cluster(*voters(3, dead_ones=1)), "m2", "nothing to do"),
        (cluster(*voters(3, dead_ones=1)), "m3", "cluster_unsettled"),
        (cluster(*voters(3, dead_ones=1)), "", "cluster_unsettled"),
        (cluster(healthy("m1"), learner("m2")), "", "cluster_unsettled"),
        (cluster(healthy("m1"), alarmed("m2", "CORRUPT")), "m2", "cluster_unsettled"),
        (cluster(healthy("m1"), alarmed("m2")), "m2", "nothing to do"),
        (cluster(healthy("m1"), dead("m2"), dead("m3")), "m1", "no_quorum"),
        (cluster(*voters(3)), "m9", "member_not_found"),
    ],
)
def test_running_requires_a_healthy_voter(observed, name, expected):
    assert verdict(observed, running(name)) == expected


@pytest.mark.parametrize(
    ("observed", "name", "expected"),
    [
        (cluster(healthy("m1"), learner("m2")), "m2", "nothing to do"),
        (cluster(healthy("m1"), learner("m2")), "", "nothing to do"),
        (cluster(healthy("m1"), learner("m2", lag=6000)), "m2", "cluster_unsettled"),
        (cluster(healthy("m1"), dead_learner("m2")), "m2", "cluster_unsettled"),
        (cluster(*voters(3, dead_ones=1)), "m3", "cluster_unsettled"),
        (cluster(*voters(3)), "m3", "nothing to do"),
    ],
)
def test_started_allows_a_healthy_learner(observed, name, expected):
    assert verdict(observed, Goal(STARTED, Identity(name))) == expected


def test_refusal_names_the_awaited_member():
    assert refusal(cluster(*voters(3, dead_ones=1)), running()).message == "m3 refuses connections"
