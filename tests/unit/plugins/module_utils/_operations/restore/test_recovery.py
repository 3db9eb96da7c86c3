# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Recovery planning when the cluster is healthy, electing a leader or unreachable."""

from __future__ import annotations

from dataclasses import replace

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._client import errors
from ansible_collections.quorum.etcd.plugins.module_utils._client.errors import EtcdError
from ansible_collections.quorum.etcd.plugins.module_utils._core.backup.recovery import Consent
from ansible_collections.quorum.etcd.plugins.module_utils._core.backup.survivors import SurvivingData
from ansible_collections.quorum.etcd.plugins.module_utils._operations.cluster.exceptions import Refused
from ansible_collections.quorum.etcd.plugins.module_utils._operations.restore import recovery
from ansible_collections.quorum.etcd.plugins.module_utils._operations.restore.recovery import observe_and_plan_recovery

from tests.unit.plugins.module_utils._core import clusters
from tests.unit.plugins.module_utils._core.backup.test_recovery import blank, left

from ..scripted_cluster import ScriptedCluster, ScriptedEndpoint

SURVIVOR, LOST = left("m1"), blank("m2")


def refused(cluster: ScriptedCluster, *hosts: SurvivingData, survivor: str = "") -> Refused:
    with cluster.pool() as pool, pytest.raises(Refused) as found:
        observe_and_plan_recovery(pool, hosts, ("m3",), Consent(survivor), cluster.clock)
    return found.value


def silent() -> ScriptedCluster:
    cluster = ScriptedCluster(3)
    cluster.is_silent = True
    return cluster


def test_unreachable_cluster_is_planned_without_waiting():
    cluster = silent()
    found = refused(cluster, SURVIVOR, LOST)
    assert found.refusal.code == "recovery_unconfirmed"
    assert "m3" in found.text
    assert cluster.clock.pauses == []
    with cluster.pool() as pool:
        plan, text = observe_and_plan_recovery(pool, (SURVIVOR, LOST), (), Consent("m1"), cluster.clock)
    assert (plan.action, plan.survivor) == ("recover", SURVIVOR)
    assert "m1 has the most recent log" in text


def test_lost_hosts_are_kept_off_only_for_a_recovery():
    cluster = silent()
    with cluster.pool() as pool:
        _plan, text = observe_and_plan_recovery(pool, (SURVIVOR,), (), Consent("m1"), cluster.clock)
    texts = (text, refused(cluster, SURVIVOR).text, refused(cluster, SURVIVOR, left("m2")).text)
    assert ["switched off" in text for text in texts] == [True, True, False]


def test_surviving_learner_does_not_block_recovery():
    """The learner responds but has no leader."""
    cluster = ScriptedCluster(1, 1)
    del cluster.members[1]
    cluster.leader = 0
    pool = cluster.pool()
    with pool:
        pool.given = ("http://10.0.0.2:2379",)
        plan, _text = observe_and_plan_recovery(pool, (SURVIVOR, LOST), (), Consent("m1"), cluster.clock)
        assert plan.action == "recover"
        cluster.leader = 9
        with pytest.raises(EtcdError, match="only learners respond"):
            observe_and_plan_recovery(pool, (SURVIVOR, LOST), (), Consent("m1"), cluster.clock)


def test_member_with_a_tls_error_counts_as_running(monkeypatch):
    """A member with an expired certificate still votes over established connections."""
    cluster = ScriptedCluster(1, 1)
    cluster.leader = 0
    cluster.confirms_lists = False
    status = ScriptedEndpoint.status

    def refusing(endpoint, timeout=None):
        if endpoint.url == "http://10.0.0.1:2379":
            raise EtcdError(errors.TLS_ERROR, "its certificate has expired", endpoint.url)
        return status(endpoint, timeout)

    monkeypatch.setattr(ScriptedEndpoint, "status", refusing)
    with cluster.pool() as pool:
        pool.given = ("http://10.0.0.1:2379", "http://10.0.0.2:2379")
        with pytest.raises(EtcdError):
            observe_and_plan_recovery(pool, (SURVIVOR, LOST), (), Consent("m1"), cluster.clock)


def test_cluster_with_quorum_is_refused():
    found = refused(ScriptedCluster(3), SURVIVOR, LOST, survivor="m1")
    assert (found.refusal.code, found.text) == ("quorum_alive", "")


def test_waits_for_an_election():
    cluster = ScriptedCluster(3)
    members = dict(cluster.members)
    for number in (2, 3):
        cluster.members[number] = replace(members[number], name="")
    cluster.clock.on_sleep.append(lambda: cluster.members.update(members))
    assert refused(cluster, SURVIVOR, LOST, survivor="m1").refusal.code == "quorum_alive"
    assert len(cluster.clock.pauses) == 1


@pytest.mark.parametrize(("size", "responding", "waits"), [(2, 1, False), (2, 2, True), (4, 2, False), (4, 3, True)])
def test_an_election_is_awaited_only_if_more_than_half_of_the_voters_respond(monkeypatch, size, responding, waits):
    names = [f"m{number}" for number in range(1, size + 1)]
    observed = clusters.cluster(*map(clusters.leaderless, names[:responding]), *map(clusters.dead, names[responding:]))
    monkeypatch.setattr(recovery, "observe", lambda _pool: observed)
    cluster = silent()
    refused(cluster, SURVIVOR, LOST)
    assert bool(cluster.clock.pauses) is waits


def test_unfinished_election_counts_as_lost_quorum():
    cluster = ScriptedCluster(3)
    for number in (2, 3):
        cluster.members[number] = replace(cluster.members[number], name="")
    assert refused(cluster, SURVIVOR, LOST).refusal.code == "recovery_unconfirmed"
    assert sum(cluster.clock.pauses) >= 5


@pytest.mark.parametrize(
    ("raised", "is_silence"),
    [
        (EtcdError(errors.TIMEOUT, "no answer"), True),
        (EtcdError(errors.TLS_ERROR, "the certificate has expired"), False),
        (EtcdError(errors.AUTH_FAILED, "invalid user ID or password"), False),
    ],
)
def test_error_that_may_hide_a_running_cluster_is_raised(monkeypatch, raised, is_silence):
    def observe(_pool: object) -> None:
        raise raised

    monkeypatch.setattr(recovery, "observe", observe)
    cluster = silent()
    if is_silence:
        assert refused(cluster, SURVIVOR, LOST).refusal.code == "recovery_unconfirmed"
    else:
        with cluster.pool() as pool, pytest.raises(EtcdError) as found:
            observe_and_plan_recovery(pool, (SURVIVOR, LOST), (), Consent("m1"), cluster.clock)
        assert found.value is raised


@pytest.mark.parametrize(("code", "is_silence"), [("no_quorum", True), ("split_brain", False)])
def test_only_a_no_quorum_refusal_allows_recovery(monkeypatch, code, is_silence):
    def observe(_pool: object) -> None:
        raise Refused(blank_refusal._replace(code=code))

    blank_refusal = refused(silent(), LOST).refusal
    monkeypatch.setattr(recovery, "observe", observe)
    assert refused(silent(), SURVIVOR, LOST).refusal.code == ("recovery_unconfirmed" if is_silence else code)
