# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A voting member that was added but never started costs the quorum, and its join restores it."""

from __future__ import annotations

import pytest

from etcd_testbed import Cluster, catalogue, releases
from tests.support.differences import on_releases

from .driver import ensure, listed, voters, writable

NEWEST_OF_EACH_MINOR = [catalogue.exact(minor) for minor in releases.TESTED_MINORS]


@pytest.mark.slow
@pytest.mark.parametrize("version", on_releases(NEWEST_OF_EACH_MINOR))
@pytest.mark.etcd(size=1, strict=False)
def test_returned_environment_ends_the_outage(cluster: Cluster):
    host = cluster.spare()
    cluster.leader.gateway.member_add([host.peer_url])

    other_addition = ensure(cluster, cluster.spare(), wait_timeout=0)
    preview = ensure(cluster, host, check_mode=True)
    unnamed = ensure(cluster, host, name=None)
    present = ensure(cluster, host)

    assert other_addition.refusal == "no_quorum"
    assert host.peer_url in other_addition["refusal"]["next_step"]
    assert [run.changed for run in (preview, unnamed, present)] == [False, False, False]
    assert present.warnings
    assert preview["environment"] == present["environment"]
    assert unnamed["environment"]["ETCD_INITIAL_ADVERTISE_PEER_URLS"] == host.peer_url
    host.start(environment=present["environment"], wait=False)
    assert ensure(cluster, host, state="promoted").changed is False
    assert listed(cluster) == voters("etcd1", host)
    assert writable(cluster)


@pytest.mark.slow
@pytest.mark.etcd(size=3, unstarted=1)
def test_first_start_also_restores_the_quorum_beside_a_dead_member(cluster: Cluster):
    host = cluster.members[-1]
    cluster.followers[0].kill()

    present = ensure(cluster, host)

    assert (present.changed, present["leader"]) == (False, None)
    host.start(environment=present["environment"], wait=False)
    assert ensure(cluster, host, state="promoted").ok
    assert writable(cluster)


@pytest.mark.slow
@pytest.mark.etcd(size=2, unstarted=1)
def test_member_list_of_a_minority_is_not_trusted(cluster: Cluster):
    cluster.followers[0].kill()
    assert ensure(cluster, cluster.members[-1], wait_timeout=0).refusal == "no_quorum"
