# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Who answers before a recovery: a cluster that is alive, one in an election, or nobody."""

from __future__ import annotations

from dataclasses import replace

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._client import errors
from ansible_collections.quorum.etcd.plugins.module_utils._client.errors import EtcdError
from ansible_collections.quorum.etcd.plugins.module_utils._core.backup.recovery import Consent, Remains
from ansible_collections.quorum.etcd.plugins.module_utils._operations.cluster.exceptions import Refused
from ansible_collections.quorum.etcd.plugins.module_utils._operations.restore import recovery
from ansible_collections.quorum.etcd.plugins.module_utils._operations.restore.recovery import decide

from tests.unit.plugins.module_utils._core.backup.test_recovery import blank, left

from ..scripted_cluster import ScriptedCluster, ScriptedEndpoint

SURVIVOR, LOST = left("m1"), blank("m2")


def refused(cluster: ScriptedCluster, *hosts: Remains, survivor: str = "") -> Refused:
    with cluster.pool() as pool, pytest.raises(Refused) as found:
        decide(pool, hosts, ("m3",), Consent(survivor), cluster.clock)
    return found.value


def silent() -> ScriptedCluster:
    cluster = ScriptedCluster(3)
    cluster.is_silent = True
    return cluster


def test_where_nobody_answers_it_is_decided_at_once():
    cluster = silent()
    found = refused(cluster, SURVIVOR, LOST)
    assert found.refusal.code == "recovery_unconfirmed"
    assert "m3" in found.text
    assert cluster.clock.pauses == []
    with cluster.pool() as pool:
        plan, text = decide(pool, (SURVIVOR, LOST), (), Consent("m1"), cluster.clock)
    assert (plan.action, plan.survivor) == ("recover", SURVIVOR)
    assert "m1 goes furthest" in text


def test_a_learner_that_outlived_all_voters_does_not_stand_in_the_way():
    """It answers, and knows no leader."""
    cluster = ScriptedCluster(1, 1)
    del cluster.members[1]
    cluster.leader = 0
    pool = cluster.pool()
    with pool:
        pool.given = ("http://10.0.0.2:2379",)
        plan, _text = decide(pool, (SURVIVOR, LOST), (), Consent("m1"), cluster.clock)
        assert plan.action == "recover"
        cluster.leader = 9
        with pytest.raises(EtcdError, match="only learners answer"):
            decide(pool, (SURVIVOR, LOST), (), Consent("m1"), cluster.clock)


def test_a_voter_that_refuses_the_handshake_is_not_silent(monkeypatch):
    """Its certificate has expired, say, and it votes over connections that are open."""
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
            decide(pool, (SURVIVOR, LOST), (), Consent("m1"), cluster.clock)


def test_a_cluster_that_is_alive_is_left_alone():
    found = refused(ScriptedCluster(3), SURVIVOR, LOST, survivor="m1")
    assert (found.refusal.code, found.text) == ("quorum_alive", "")


def test_an_election_has_time_to_end():
    cluster = ScriptedCluster(3)
    members = dict(cluster.members)
    for number in (2, 3):
        cluster.members[number] = replace(members[number], name="")
    cluster.clock.while_asleep.append(lambda: cluster.members.update(members))
    assert refused(cluster, SURVIVOR, LOST, survivor="m1").refusal.code == "quorum_alive"
    assert len(cluster.clock.pauses) == 1


def test_one_that_does_not_end_is_no_quorum():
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
def test_an_error_that_may_hide_a_living_cluster_is_told(monkeypatch, raised, is_silence):
    def observe(_pool: object) -> None:
        raise raised

    monkeypatch.setattr(recovery, "observe", observe)
    cluster = silent()
    if is_silence:
        assert refused(cluster, SURVIVOR, LOST).refusal.code == "recovery_unconfirmed"
    else:
        with cluster.pool() as pool, pytest.raises(EtcdError) as found:
            decide(pool, (SURVIVOR, LOST), (), Consent("m1"), cluster.clock)
        assert found.value is raised


@pytest.mark.parametrize(("code", "is_silence"), [("no_quorum", True), ("split_brain", False)])
def test_where_nobody_can_log_in_there_is_no_quorum(monkeypatch, code, is_silence):
    def observe(_pool: object) -> None:
        raise Refused(blank_refusal._replace(code=code))

    blank_refusal = refused(silent(), LOST).refusal
    monkeypatch.setattr(recovery, "observe", observe)
    assert refused(silent(), SURVIVOR, LOST).refusal.code == ("recovery_unconfirmed" if is_silence else code)
