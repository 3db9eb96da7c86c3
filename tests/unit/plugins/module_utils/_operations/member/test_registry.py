# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The record of a join exists from before the addition until the join ends, and applies to no other member."""

from __future__ import annotations

from dataclasses import replace
from functools import partial

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._client import errors
from ansible_collections.quorum.etcd.plugins.module_utils._core.state.registrations import lease_id, lease_ttl

from tests.unit.plugins.module_utils._module.scripted_tasks import run_task

from ..scripted_cluster import CLUSTER_ID, LOST, ScriptedCluster, client_url, peer_url

etcd_member = partial(run_task, "etcd_member")
URLS = [peer_url(4)]
RECORD = {lease_id(CLUSTER_ID, 4, URLS): lease_ttl("new")}


class Killed(BaseException):
    pass


def with_registered(**options):
    cluster = ScriptedCluster(3)
    assert etcd_member(cluster, name="new", peer_urls=URLS, **options).changed
    return cluster


def start(cluster):
    cluster.members[4] = replace(cluster.members[4], name="new", client_urls=(client_url(4),))


def removal(cluster, name):
    """Returns the refusal code or the steps of a removal in check mode."""
    run = etcd_member(cluster, name=name, state="absent", check_mode=True)
    return run.refusal or run.planned


def test_the_record_is_the_same_in_every_release():
    urls = ["HTTP://10.0.0.4:2380/", "http://10.0.0.14:2380"]
    assert (lease_id(0xC1, 0x8E9E05C52164694D, urls), lease_ttl("etcd4")) == (7130960323020480574, 5022630)


@pytest.mark.parametrize("responses", [(), (LOST,), (errors.UNHEALTHY_CLUSTER,)])
def test_an_addition_leaves_one_record(responses):
    cluster = ScriptedCluster(3, add=list(responses))
    etcd_member(cluster, name="new", peer_urls=URLS)
    assert cluster.leases == RECORD
    assert (removal(cluster, "new"), removal(cluster, "old")) == (["remove"], [])


def test_a_run_that_is_killed_after_the_addition_leaves_a_record_that_the_next_run_completes():
    def add_and_kill():
        cluster.add(tuple(URLS))
        raise Killed

    cluster = ScriptedCluster(3, add=[add_and_kill])
    with pytest.raises(Killed):
        etcd_member(cluster, name="new", peer_urls=URLS)

    assert (removal(cluster, "new"), removal(cluster, "old")) == (["remove"], [])
    assert not etcd_member(cluster, peer_urls=URLS).changed
    assert cluster.leases == RECORD


@pytest.mark.parametrize("member_id", [0, 4])
def test_a_record_from_the_backup_of_another_cluster_names_no_member(member_id):
    cluster = ScriptedCluster(3)
    cluster.add(tuple(URLS))
    without_record = (removal(cluster, "new"), removal(cluster, "old"))
    cluster.leases[lease_id(CLUSTER_ID + 1, member_id, URLS)] = lease_ttl("old")
    assert (removal(cluster, "new"), removal(cluster, "old")) == without_record


@pytest.mark.parametrize("response", [errors.PERMISSION_DENIED, errors.NOT_ENOUGH_STARTED])
def test_a_rejected_addition_leaves_no_record(response):
    cluster = ScriptedCluster(3, add=[response])
    assert not etcd_member(cluster, name="new", peer_urls=URLS).ok
    assert cluster.leases == {}


def test_an_addition_that_may_still_be_applied_keeps_its_record():
    cluster = ScriptedCluster(3, add=[errors.TIMEOUT] * 3)
    assert not etcd_member(cluster, name="new", peer_urls=URLS).ok
    cluster.add(tuple(URLS))
    assert removal(cluster, "new") == ["remove"]


@pytest.mark.parametrize("earlier_name", ["new", "other"])
def test_the_record_of_an_earlier_attempt_is_replaced(earlier_name):
    cluster = ScriptedCluster(3, add=[errors.TIMEOUT] * 3)
    etcd_member(cluster, name=earlier_name, peer_urls=URLS)
    etcd_member(cluster, name="new", peer_urls=URLS)
    assert cluster.leases == RECORD


@pytest.mark.parametrize("learner", [True, False])
@pytest.mark.parametrize("state", ["promoted", "absent"])
def test_the_record_is_deleted_when_the_join_ends(state, learner):
    cluster = with_registered(learner=learner)
    start(cluster)
    assert etcd_member(cluster, name="new", peer_urls=URLS).ok
    assert etcd_member(cluster, name="new", state=state, check_mode=True).ok
    assert cluster.leases == RECORD
    assert etcd_member(cluster, name="new", state=state).ok
    assert cluster.leases == {}


def test_the_record_has_the_name_of_the_latest_registration():
    cluster = with_registered()
    assert etcd_member(cluster, name="renamed", peer_urls=URLS)["environment"]["ETCD_NAME"] == "renamed"
    assert (removal(cluster, "renamed"), removal(cluster, "new")) == (["remove"], [])


def test_a_member_that_another_tool_has_added_at_the_same_address_has_no_record():
    cluster = with_registered()
    cluster.add(tuple(URLS))
    del cluster.members[4]
    assert not etcd_member(cluster, name="other", peer_urls=URLS).changed
    assert removal(cluster, "new") == removal(cluster, "other") == "member_may_remain"


def test_a_change_of_the_peer_urls_ends_the_record():
    cluster = with_registered(learner=False)
    assert etcd_member(cluster, name="new", peer_urls=[peer_url(5)]).done == ["update_peer_urls"]
    assert cluster.leases == {}


def test_a_member_is_added_although_leases_fail():
    cluster = ScriptedCluster(3)
    cluster.lease_error = errors.NO_SPACE
    assert etcd_member(cluster, name="new", peer_urls=URLS).changed
    assert removal(cluster, "new") == "member_may_remain"
