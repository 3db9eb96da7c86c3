# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""etcd_restart: a member is restarted only while the others keep the quorum, and only by the run that may.

The members are processes of the test bed, which restarts them in the place of systemd.
"""

from __future__ import annotations

from collections.abc import Callable
from typing import Any

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._client.errors import RESTART_FAILED, EtcdError
from ansible_collections.quorum.etcd.plugins.module_utils._core.deploy.run_lease import Holder, take
from ansible_collections.quorum.etcd.plugins.module_utils._operations.host.service import Service
from ansible_collections.quorum.etcd.plugins.module_utils._operations.lease import lease_file
from ansible_collections.quorum.etcd.plugins.module_utils._operations.member import restart as operation
from ansible_collections.quorum.etcd.plugins.module_utils._operations.service import supervisor

from etcd_testbed import Cluster, Member
from etcd_testbed.filling import MIB, fill
from etcd_testbed.writer import Writer

from .driver import PATIENCE, Run, run_main


@pytest.fixture
def restart(cluster: Cluster, monkeypatch: pytest.MonkeyPatch) -> Callable[..., Run]:
    """Runs the module for a member. `unit` is what systemd does."""

    def run(member: Member, check_mode: bool = False, unit: Callable[[], None] = lambda: None, **options: Any) -> Run:
        def restart_unit(_run: object, name: str, _seconds: float) -> None:
            assert name == "etcd"
            unit()

        monkeypatch.setattr(supervisor, "restart_unit", restart_unit)
        return run_main("etcd_restart", {**PATIENCE, **cluster.connection, "name": member.name, **options}, check_mode)

    return run


@pytest.mark.etcd(size=3, timing="default")
def test_the_leader_is_restarted_after_it_has_handed_over_and_no_write_is_lost(cluster, restart):
    leader, process = cluster.leader, cluster.leader.pid
    with Writer(cluster, rate=25) as writer:
        run = restart(leader, unit=leader.restart)
        report = writer.stop()
    assert (run.planned, run.done, run.changed) == (["move_leader", "restart"], ["move_leader", "restart"], True)
    assert (run["version"], run["member"]["healthy"], run["quorum"]["healthy"]) == (cluster.version, True, 3)
    assert leader.pid != process
    assert run["seconds"] > 0
    assert report.lost == 0


@pytest.mark.etcd(size=3, learners=1)
def test_a_learner_is_restarted_and_stays_one(cluster, restart):
    learner = next(member for member in cluster.members if member.is_learner)
    run = restart(learner, unit=learner.restart)
    assert (run.done, run["member"]["is_learner"], run["member"]["healthy"]) == (["restart"], True, True)


@pytest.mark.etcd(size=3)
def test_on_the_host_of_another_member_nothing_is_restarted(cluster, restart, monkeypatch):
    here, named = cluster.followers
    monkeypatch.setattr(operation, "find_service", lambda _run, _unit: Service(pid=here.pid))
    run = restart(named, unit=pytest.fail)
    assert (run.refusal, run["changed"]) == ("ambiguous_identity", False)
    assert f"cannot restart {named.name} on this host, which runs {here.name}" in run.message
    assert restart(here).done == ["restart"]


@pytest.mark.etcd(size=3)
def test_check_mode_says_the_same_and_restarts_nothing(cluster, restart):
    run = restart(cluster.followers[0], check_mode=True, unit=pytest.fail)
    assert (run.planned, run.done, run.changed, run["seconds"]) == (["restart"], [], True, None)


@pytest.mark.etcd(size=3, dead=1)
def test_a_member_that_the_others_need_is_left_alone(cluster, restart):
    run = restart(cluster.followers[0], unit=pytest.fail, wait_timeout=1)
    assert (run.refusal, run["changed"]) == ("would_lose_quorum", False)


# Its keys take all of it, so no defragmentation helps.
@pytest.mark.etcd(size=3, flags={"quota_backend_bytes": 8 * MIB})
def test_a_full_cluster_gets_a_larger_quota_member_by_member(cluster, restart):
    fill(cluster.leader.gateway, overwrite=False)
    for member in cluster.members:
        run = restart(member, unit=lambda one=member: one.restart(wait=False, quota_backend_bytes=64 * MIB))
        assert run.ok, run
    assert run_main("etcd_alarm", {**cluster.connection, "state": "absent"}).changed
    cluster.put("a", "b")


@pytest.mark.etcd(size=3)
def test_a_member_that_does_not_come_back_is_told_as_changed(cluster, restart):
    follower = cluster.followers[0]
    run = restart(follower, unit=follower.stop, wait_timeout=1)
    assert (run.refusal, run["changed"]) == ("cluster_unsettled", True)
    assert f"{follower.name} does not respond" in run.message


@pytest.mark.etcd(size=3)
def test_a_member_that_is_awaited_later_may_be_gone(cluster, restart):
    follower = cluster.followers[0]
    run = restart(follower, unit=follower.stop, wait_for_return=False)
    assert (run.done, run["version"]) == (["restart"], None)


@pytest.mark.etcd(size=1)
def test_an_error_of_systemd_has_its_words(cluster, restart):
    def fail() -> None:
        raise EtcdError(RESTART_FAILED, "restart etcd: it has ended", next_step="Look at its log.")

    run = restart(cluster.leader, unit=fail)
    assert (run.error, run["changed"]) == ("restart_failed", True)
    assert run.message == "restart etcd: it has ended. Look at its log."


# A run that was killed leaves its task behind on the host, which may still wait for the cluster.
@pytest.mark.etcd(size=1)
@pytest.mark.parametrize(("taken_by", "refusal"), [("this run", None), ("another run", "lease_lost")])
def test_a_run_that_another_one_has_followed_restarts_nothing(
    cluster, restart, tmp_path, monkeypatch, taken_by, refusal
):
    monkeypatch.setattr(lease_file, "DIRECTORY", str(tmp_path))
    lease_file.update_lease(str(tmp_path), "etcd", lambda found, now: take(found, a_run(taken_by), 60, now))
    restarted: list[str] = []
    run = restart(cluster.leader, unit=lambda: restarted.append("etcd"), run_id="this run")
    assert (run.refusal, bool(restarted)) == (refusal, refusal is None)


def a_run(run_id: str) -> Holder:
    return Holder(run_id, "controller", "operator", "restart.yml", "Restart", "now", 1, "1", "", "")
