# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Enabling authentication with lost responses, concurrent runs and interruptions."""

from __future__ import annotations

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._client import errors
from ansible_collections.quorum.etcd.plugins.module_utils._client.errors import EtcdError
from ansible_collections.quorum.etcd.plugins.module_utils._core.deploy.authentication import UNFINISHED_ROLE
from ansible_collections.quorum.etcd.plugins.module_utils._operations.admin.authentication import enable_authentication
from ansible_collections.quorum.etcd.plugins.module_utils._operations.cluster.exceptions import ApplyFailed, Refused

from ..scripted_cluster import LOST, ScriptedCluster

CALLS = ["add role", "add user", "grant", "enable", "delete role"]


def enable(cluster: ScriptedCluster, accept=(), check_mode=False):
    pool = cluster.pool(username="root", password="secret")
    return enable_authentication(pool, accept, wait_timeout=20, check_mode=check_mode, clock=cluster.clock)


def changes(cluster: ScriptedCluster) -> list[str]:
    return [call for call in cluster.calls if call != "status"]


def is_finished(cluster: ScriptedCluster) -> bool:
    return (cluster.auth_enabled, cluster.users, cluster.roles) == (True, {"root": "secret"}, {})


def test_steps_are_sent_to_the_leader_in_order():
    cluster = ScriptedCluster(3)
    cluster.leader = 2
    outcome = enable(cluster)
    assert changes(cluster) == CALLS
    assert set(cluster.request_urls) == {"http://10.0.0.2:2379"}
    assert is_finished(cluster)
    assert (outcome.before.is_enabled, outcome.after.is_enabled) == (False, True)


def test_second_run_changes_nothing():
    cluster = ScriptedCluster(3)
    enable(cluster)
    assert enable(cluster).plan.steps == ()
    assert changes(cluster) == CALLS


def test_check_mode_predicts_the_result_without_changes():
    cluster = ScriptedCluster(3)
    predicted = enable(cluster, check_mode=True)
    assert changes(cluster) == []
    assert predicted == enable(cluster)


@pytest.mark.parametrize("call", CALLS)
def test_applied_step_with_a_lost_response_is_not_retried(call):
    cluster = ScriptedCluster(3, **{call: [LOST]})
    enable(cluster)
    assert is_finished(cluster)
    assert changes(cluster).count(call) == 1


@pytest.mark.parametrize("call", CALLS)
def test_unapplied_step_is_retried(call):
    cluster = ScriptedCluster(3, **{call: [errors.NO_LEADER]})
    enable(cluster)
    assert is_finished(cluster)
    assert changes(cluster).count(call) == 2


@pytest.mark.parametrize("call", CALLS)
def test_interrupted_run_is_completed_by_the_next(call):
    cluster = ScriptedCluster(3, **{call: [errors.SERVER_ERROR]})
    with pytest.raises((ApplyFailed, EtcdError)):
        enable(cluster)
    enable(cluster)
    assert is_finished(cluster)


def test_failure_reports_completed_steps():
    cluster = ScriptedCluster(3, grant=[errors.SERVER_ERROR])
    with pytest.raises(ApplyFailed) as caught:
        enable(cluster)
    assert [step.action for step in caught.value.done] == ["mark_unfinished", "add_root"]
    assert caught.value.cluster is not None


def test_error_before_the_first_step_is_not_wrapped():
    with pytest.raises(EtcdError) as caught:
        enable(ScriptedCluster(3, **{"add role": [errors.PERMISSION_DENIED]}))
    assert caught.value.code == errors.PERMISSION_DENIED


def test_retries_are_limited():
    cluster = ScriptedCluster(3, enable=[errors.TIMEOUT] * 3)
    with pytest.raises(ApplyFailed):
        enable(cluster)
    assert changes(cluster).count("enable") == 3


def test_concurrent_run_is_tolerated():
    cluster = ScriptedCluster(3)

    def other_run() -> str:
        cluster.users["root"] = "other"
        return errors.USER_EXISTS

    cluster.script("add user", other_run)
    enable(cluster)
    assert is_finished(cluster)


def test_repeatedly_reverted_steps_fail_the_run():
    cluster = ScriptedCluster(3)

    def undo() -> None:
        cluster.auth_enabled = False
        cluster.users.clear()
        cluster.user_roles.clear()

    cluster.script("delete role", undo, undo, undo)
    with pytest.raises(ApplyFailed) as caught:
        enable(cluster)
    assert "these steps remain" in str(caught.value.cause)


def test_a_refusal_changes_nothing():
    cluster = ScriptedCluster(3)
    cluster.revision = 5
    with pytest.raises(Refused) as caught:
        enable(cluster)
    assert caught.value.refusal.code == "would_lock_out_clients"
    assert changes(cluster) == []


def test_waits_for_an_election():
    cluster = ScriptedCluster(3)
    cluster.leader = 0
    cluster.clock.on_sleep.append(lambda: setattr(cluster, "leader", 1))
    enable(cluster)
    assert is_finished(cluster)


def test_resumed_run_sets_the_current_password():
    cluster = ScriptedCluster(3)
    cluster.users["root"] = "of the killed run"
    cluster.roles[UNFINISHED_ROLE] = set()
    enable(cluster)
    assert is_finished(cluster)
