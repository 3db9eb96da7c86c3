# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The requests with which disks are watched."""

from dataclasses import replace

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._core.health.disks import MAX_WATCH_SECONDS, slow_disk_remedy
from ansible_collections.quorum.etcd.plugins.module_utils._core.refusals.advice import PLAYBOOK
from ansible_collections.quorum.etcd.plugins.module_utils._core.refusals.server import login_unavailable
from ansible_collections.quorum.etcd.plugins.module_utils._core.state.model import EndpointHealth, EndpointMetrics
from ansible_collections.quorum.etcd.plugins.module_utils._operations.cluster.disks import (
    explain_login_refusal,
    with_slow_disks,
)
from ansible_collections.quorum.etcd.plugins.module_utils._operations.cluster.exceptions import Refused
from ansible_collections.quorum.etcd.plugins.module_utils._operations.cluster.observe import observe
from ansible_collections.quorum.etcd.plugins.modules import etcd_cluster_info

from tests.integration.modules.driver import call_function, run_main
from tests.unit.plugins.module_utils._core.health.test_disks import reading
from tests.unit.plugins.module_utils._operations.scripted_cluster import ScriptedCluster, client_url


def idle_cluster(past, each_entry, running=(1, 2, 3)):
    """The arguments are the durations of the syncs of m2."""
    etcd = ScriptedCluster(3)

    def metrics(url):
        readings = {client_url(number): reading(member_id=number) for number in running}
        readings[client_url(2)] = reading(past + each_entry * etcd.alarm_listings, member_id=2)
        return readings.get(url, EndpointMetrics())

    etcd.metrics = metrics
    return etcd


@pytest.mark.parametrize(
    ("past", "each_entry", "slow_ids", "entries"),
    [([], [0.001], [], 0), ([3], [0.001], [], 1), ([3], [3], [2], 1), ([0.2] * 3, [0.2], [2], 3), ([99], [], [], 8)],
)
def test_only_a_disk_that_has_been_slow_is_tested(past, each_entry, slow_ids, entries):
    etcd = idle_cluster(past, each_entry)
    pool = etcd.pool()
    found = with_slow_disks(pool, observe(pool))
    assert [disk.member_id for disk in found.slow_disks] == slow_ids
    assert etcd.alarm_listings == entries
    assert sum(etcd.clock.pauses) <= MAX_WATCH_SECONDS


def test_a_split_cluster_gets_no_entry():
    etcd = idle_cluster([3], [3])
    pool = etcd.pool()
    with_slow_disks(pool, replace(observe(pool), rival_leader_ids=(1, 2)))
    assert etcd.alarm_listings == 0


@pytest.mark.parametrize(("running", "is_cause"), [((1, 2, 3), True), ((2,), False)])
def test_a_disk_explains_a_failed_login_only_if_a_majority_runs(running, is_cause):
    healths = tuple(EndpointHealth(client_url(number), unhealthy_reason="timeout") for number in (1, 2, 3))
    found = explain_login_refusal(idle_cluster([3], [3], running).pool(), Refused(login_unavailable(healths), healths))
    assert (found.refusal.next_step == slow_disk_remedy(client_url(2))) == is_cause
    assert [disk.member_id for disk in found.stalling_disks] == [2] * is_cause
    assert found.healths == healths


def test_only_the_role_gets_the_stalling_disks_as_data(monkeypatch):
    healths = tuple(EndpointHealth(client_url(number)) for number in (1, 2, 3))
    found = explain_login_refusal(idle_cluster([3], [3]).pool(), Refused(login_unavailable(healths), healths))

    def refuse(**_arguments):
        raise found

    assert list(call_function(refuse, context=PLAYBOOK)["_stalling_disks"]) == ["2"]
    monkeypatch.setattr(etcd_cluster_info, "describe_cluster", refuse)
    run = run_main("etcd_cluster_info", {})
    assert run.refusal == found.refusal.code
    assert "_stalling_disks" not in run.json
