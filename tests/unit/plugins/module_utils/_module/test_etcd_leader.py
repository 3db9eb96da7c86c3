# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The options of etcd_leader, and their effect on the cluster."""

from dataclasses import replace
from functools import partial

import pytest

from tests.unit.plugins.module_utils._module.scripted_tasks import about, cluster_of, run_task

etcd_leader = partial(run_task, "etcd_leader")


@pytest.mark.option("member", "away_from")
@pytest.mark.parametrize(
    ("options", "leader"),
    [
        ({"member": "m2"}, 2),
        ({"member": "2"}, 2),
        ({"member": "m1"}, 1),
        ({"away_from": "m1"}, 3),
        ({"away_from": "1"}, 3),
        ({"away_from": "m2"}, 1),
    ],
    ids=str,
)
def test_leadership_moves_to_or_away_from_the_member(options, leader):
    cluster = cluster_of(3, raft_indexes={2: 49})
    assert etcd_leader(cluster, **options).changed == (leader != 1)
    assert (cluster.leader, cluster.voters, cluster.is_locked) == (leader, [1, 2, 3], False)


def test_transfer_is_requested_from_the_leader():
    cluster = cluster_of(3, leader=3)
    assert etcd_leader(cluster, member="m2").changed
    assert cluster.requests("move") == [3]


@pytest.mark.option("member")
def test_a_name_that_is_the_id_of_another_member_is_refused():
    cluster = cluster_of(3)
    cluster.members[3] = replace(cluster.members[3], name="2")
    assert etcd_leader(cluster, member="2").refusal == "ambiguous_name"
    assert etcd_leader(cluster, member="0x3").changed
    assert cluster.leader == 3


@pytest.mark.parametrize(
    ("voters", "stopped", "options", "code"),
    [
        (3, set(), {"member": "m4"}, "not_a_voter"),
        (3, set(), {"member": "m9"}, "member_not_found"),
        (3, set(), {"member": ""}, "ambiguous_identity"),
        (1, set(), {"away_from": "m1"}, "last_member"),
        (2, {2}, {"away_from": "m1"}, "no_quorum"),
        (4, {4}, {"member": "m4"}, "member_unhealthy"),
        (4, {3, 4}, {"member": "m2"}, "no_quorum"),
    ],
)
def test_refusal_keeps_the_leader(voters, stopped, options, code):
    cluster = cluster_of(voters, 1, stopped=stopped)
    assert etcd_leader(cluster, **options, wait_timeout=0).refusal == code
    assert cluster.leader == 1


@pytest.mark.option("wait_timeout")
def test_wait_timeout_limits_the_wait_for_a_lagging_member():
    cluster = cluster_of(3, raft_indexes={1: 2000, 3: 2000})
    assert etcd_leader(cluster, member="m2", wait_timeout=7).refusal == "member_unhealthy"
    assert (cluster.leader, cluster.clock.elapsed) == (1, about(7))


@pytest.mark.option("check_mode")
def test_check_mode_keeps_the_leader():
    cluster = cluster_of(3)
    assert etcd_leader(cluster, check_mode=True, member="m2").changed
    assert (cluster.leader, cluster.request_urls) == (1, [])
