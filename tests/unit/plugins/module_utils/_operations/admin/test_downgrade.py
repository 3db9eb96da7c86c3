# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Downgrades with lost responses, ineffective cancellations, concurrent runs and a stuck storage version."""

from __future__ import annotations

from collections.abc import Callable

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._client import errors
from ansible_collections.quorum.etcd.plugins.module_utils._client.errors import EtcdError
from ansible_collections.quorum.etcd.plugins.module_utils._core.refusals.server import login_unavailable
from ansible_collections.quorum.etcd.plugins.module_utils._core.state.model import EndpointHealth
from ansible_collections.quorum.etcd.plugins.module_utils._operations.admin import downgrade as downgrade_module
from ansible_collections.quorum.etcd.plugins.module_utils._operations.admin.downgrade import (
    Outcome,
    cancel,
    enable,
    wait_for_end,
)
from ansible_collections.quorum.etcd.plugins.module_utils._operations.cluster.exceptions import ApplyFailed, Refused

from ..scripted_cluster import LATE, LOST, Clock, ScriptedCluster

V36 = (3, 6)


class DowngradeClock(Clock):
    """A clock that also advances the cluster during sleep."""

    def __init__(self, cluster: DowngradingCluster) -> None:
        super().__init__()
        self._cluster = cluster

    def sleep(self, seconds: float) -> None:
        super().sleep(seconds)
        self._cluster.advance()


class DowngradingCluster(ScriptedCluster):
    """etcd 3.7 members that lower their storage version `seconds` after the downgrade is enabled."""

    def __init__(self, seconds: float = 2.0, **script: list) -> None:
        super().__init__(3)
        for call, responses in script.items():
            self.script(call.replace("_", " "), *responses)
        self.clock = DowngradeClock(self)
        self.version, self.storage_version = "3.7.3", "3.7.0"
        self.seconds = seconds
        self.lowers_at = 0.0

    def advance(self) -> None:
        """Simulates etcd's background storage migration."""
        if not self.downgrade_target:
            return
        self.lowers_at = self.lowers_at or self.clock.now + self.seconds
        if self.clock.now >= self.lowers_at:
            self.storage_version = "3.6.0"

    def enable(self, check_mode: bool = False, wait_timeout: float = 20) -> Outcome:
        return enable(self.pool(), V36, wait_timeout, check_mode, self.clock)

    def cancel(self, check_mode: bool = False) -> Outcome:
        return cancel(self.pool(), 20, check_mode, self.clock)

    def wait_for_end(self) -> Outcome:
        return wait_for_end(self.pool(), V36, 20, self.clock)

    @property
    def changes(self) -> list[str]:
        return [call for call in self.calls if call not in ("status", "validate", "lock", "unlock")]


def actions(steps) -> list[str]:
    return [step.action for step in steps]


def cause_of(operation: Callable[[], Outcome]) -> Exception:
    with pytest.raises(ApplyFailed) as caught:
        operation()
    return caught.value.cause


def test_enable_sends_one_request_under_the_lock_and_waits():
    cluster = DowngradingCluster()
    outcome = cluster.enable()
    assert actions(outcome.done) == ["enable_downgrade"]
    assert outcome.after.statuses[0].storage_version == "3.6.0"
    assert cluster.changes == ["enable downgrade"]
    assert [call for call in cluster.calls if call in ("lock", "unlock", "enable downgrade")] == [
        "lock",
        "enable downgrade",
        "unlock",
    ]
    assert "is enabled, but not every member is ready" in outcome.waits[-1].message


def test_a_second_run_changes_nothing():
    cluster = DowngradingCluster()
    cluster.enable()
    assert cluster.enable().steps == ()
    assert cluster.changes == ["enable downgrade"]


def test_check_mode_only_validates():
    cluster = DowngradingCluster()
    outcome = cluster.enable(check_mode=True)
    assert actions(outcome.steps) == ["enable_downgrade"]
    assert outcome.after.downgrade_target == "3.6.0"
    assert cluster.calls.count("validate") == 1
    assert cluster.changes == []
    assert "lock" not in cluster.calls


def test_check_mode_does_not_wait_for_a_downgrade_in_progress():
    cluster = DowngradingCluster()
    cluster.downgrade_target = "3.6.0"
    assert cluster.enable(check_mode=True).steps == ()
    assert cluster.clock.pauses == []


def test_killed_run_is_resumed():
    cluster = DowngradingCluster()
    cluster.downgrade_target = "3.6.0"
    assert cluster.enable().done == ()
    assert cluster.storage_version == "3.6.0"
    assert cluster.changes == []


@pytest.mark.parametrize("response", [LOST, LATE])
def test_applied_request_with_a_lost_response_is_not_retried(response):
    cluster = DowngradingCluster(enable_downgrade=[response])
    assert actions(cluster.enable().done) == ["enable_downgrade"]
    assert cluster.changes == ["enable downgrade"]


def test_unapplied_request_is_retried():
    cluster = DowngradingCluster(enable_downgrade=[errors.NO_LEADER])
    cluster.enable()
    assert cluster.changes == ["enable downgrade"] * 2


@pytest.mark.parametrize("call", ["validate", "enable_downgrade"])
def test_retries_are_limited(call):
    cluster = DowngradingCluster(**{call: [errors.TIMEOUT] * 5})
    cause = cause_of(cluster.enable)
    assert isinstance(cause, EtcdError)
    assert cluster.calls.count(call.replace("_", " ")) == 3


def test_concurrent_run_is_tolerated():
    cluster = DowngradingCluster()

    def other_run() -> str:
        cluster.downgrade_target = "3.6.0"
        return errors.DOWNGRADE_IN_PROGRESS

    cluster.script("validate", other_run)
    cluster.enable()
    assert cluster.storage_version == "3.6.0"
    assert cluster.changes == []


def test_concurrent_cancellation_is_not_overridden():
    cluster = DowngradingCluster()

    def cancelled() -> None:
        cluster.clock.on_sleep.append(lambda: setattr(cluster, "downgrade_target", ""))

    cluster.script("enable downgrade", cancelled)
    cause = cause_of(cluster.enable)
    assert isinstance(cause, Refused)
    assert "another client has cancelled it" in cause.refusal.message
    assert cluster.changes == ["enable downgrade"]


def test_stuck_storage_version_times_out_with_the_last_state():
    cluster = DowngradingCluster(seconds=1000)
    with pytest.raises(ApplyFailed) as caught:
        cluster.enable(wait_timeout=30)
    assert actions(caught.value.done) == ["enable_downgrade"]
    assert "m1 runs 3.7.3 with storage version 3.7.0 and downgrade target 3.6.0" in str(caught.value.cause)
    assert "waited 30 s" in str(caught.value.cause)


def test_waits_for_a_pending_storage_upgrade_before_enabling():
    cluster = DowngradingCluster()
    cluster.storage_version = "3.6.0"
    cluster.clock.on_sleep.append(lambda: setattr(cluster, "storage_version", "3.7.0"))
    cluster.enable()
    assert cluster.changes == ["enable downgrade"]


def test_rejected_target_is_refused_with_the_etcd_message():
    cause = cause_of(DowngradingCluster(validate=[errors.BAD_DOWNGRADE_TARGET]).enable)
    assert isinstance(cause, Refused)
    assert "etcd responded with 'etcdserver: bad_downgrade_target'" in cause.refusal.message


def test_waits_for_the_membership_lock():
    cluster = DowngradingCluster()
    cluster.lease_ends = cluster.clock.now + 3
    cluster.script("enable downgrade", lambda: held_until.append(cluster.clock.now))
    held_until: list[float] = []
    cluster.enable()
    assert held_until[0] >= 103


def test_unresponsive_cluster_gets_time_for_an_election():
    cluster = DowngradingCluster()

    def silent() -> None:
        cluster.is_silent = True
        cluster.clock.on_sleep.append(lambda: setattr(cluster, "is_silent", False))

    cluster.script("enable downgrade", silent)
    cluster.enable()
    assert cluster.storage_version == "3.6.0"


def test_unreachable_cluster_is_an_error():
    cluster = DowngradingCluster()
    cluster.is_silent = True
    cause = cause_of(cluster.enable)
    assert isinstance(cause, EtcdError)
    assert cause.code == errors.CONNECTION_REFUSED


# Cancellation


def test_a_downgrade_is_cancelled_and_a_second_run_does_nothing():
    cluster = DowngradingCluster()
    cluster.downgrade_target = "3.6.0"
    predicted = cluster.cancel(check_mode=True)
    assert cluster.changes == []
    outcome = cluster.cancel()
    assert actions(outcome.done) == actions(predicted.steps) == ["cancel_downgrade"]
    assert cluster.cancel().steps == ()
    assert cluster.changes == ["cancel"]


def test_acknowledged_but_ineffective_cancellation_is_retried():
    cluster = DowngradingCluster()
    cluster.downgrade_target = "3.6.0"
    make_change = cluster.change

    def acknowledged_only(url: str, call: str, make: Callable[[], object]) -> None:
        make_change(url, call, make if cluster.count("cancel") else lambda: None)

    cluster.change = acknowledged_only  # type: ignore[method-assign]
    outcome = cluster.cancel()
    assert cluster.downgrade_target == ""
    assert cluster.changes == ["cancel"] * 2
    assert actions(outcome.done) == ["cancel_downgrade"]
    assert "after the request to cancel it" in outcome.waits[-1].message


def test_cancellation_with_a_lost_response_counts_as_done():
    cluster = DowngradingCluster(cancel=[errors.NO_DOWNGRADE, LOST])
    cluster.downgrade_target = "3.6.0"
    assert actions(cluster.cancel().done) == ["cancel_downgrade"]
    assert cluster.downgrade_target == ""


def test_downgrade_on_3_5_is_detected_by_validation():
    cluster = DowngradingCluster(validate=[errors.DOWNGRADE_IN_PROGRESS])
    cluster.version, cluster.storage_version = "3.5.34", ""
    cluster.cancel()
    assert cluster.changes == ["cancel"]


@pytest.mark.parametrize("response", ["ok", errors.BAD_DOWNGRADE_TARGET, errors.UNIMPLEMENTED])
def test_cancel_does_nothing_without_a_downgrade_in_progress(response):
    cluster = DowngradingCluster(validate=[response])
    cluster.version, cluster.storage_version = "3.5.34", ""
    assert cluster.cancel().done == ()
    assert cluster.changes == []


def test_inconclusive_validation_is_an_error():
    cluster = DowngradingCluster(validate=[errors.PERMISSION_DENIED])
    cluster.version, cluster.storage_version = "3.5.34", ""
    cause = cause_of(cluster.cancel)
    assert isinstance(cause, EtcdError)
    assert cause.code == errors.PERMISSION_DENIED


# Completion


def ended(cluster: DowngradingCluster) -> DowngradingCluster:
    cluster.version, cluster.storage_version = "3.6.16", "3.6.0"
    return cluster


@pytest.mark.parametrize(
    ("responses", "message"),
    [
        ([], ""),
        ([errors.DOWNGRADE_IN_PROGRESS], "it is still in progress"),
        ([errors.BAD_DOWNGRADE_TARGET, errors.BAD_DOWNGRADE_TARGET], "the cluster version differs from the target"),
        ([errors.NO_LEADER], "no_leader"),
    ],
)
def test_completion_is_verified_by_validating_a_further_downgrade(responses, message):
    cluster = ended(DowngradingCluster(validate=responses))
    outcome = cluster.wait_for_end()
    assert cluster.calls.count("validate") == len(responses) + 1
    assert message in "".join(wait.message for wait in outcome.waits)
    assert cluster.changes == []


def test_downgrade_is_complete_without_a_downgrade_api():
    """Up to 3.4, a downgrade only replaces the binary."""
    assert ended(DowngradingCluster(validate=[errors.UNIMPLEMENTED])).wait_for_end().waits == ()


def test_downgrade_is_incomplete_while_a_member_runs_the_newer_version():
    cluster = ended(DowngradingCluster())
    cluster.version = "3.7.3"
    cause = cause_of(cluster.wait_for_end)
    assert "m1 (3.7.3), m2 (3.7.3), m3 (3.7.3) does not run 3.6" in str(cause)


def test_denied_completion_check_is_an_error():
    cause = cause_of(ended(DowngradingCluster(validate=[errors.PERMISSION_DENIED])).wait_for_end)
    assert isinstance(cause, EtcdError)


def test_login_failure_gets_time_for_an_election(monkeypatch):
    leaderless = EndpointHealth("http://10.0.0.1:2379", unhealthy_reason="RAFT NO LEADER")
    refused = [login_unavailable((leaderless,))] * 3
    observe = downgrade_module.observe

    def look(pool):
        if refused:
            raise Refused(refused.pop())
        return observe(pool)

    monkeypatch.setattr(downgrade_module, "observe", look)
    assert [wait.code for wait in DowngradingCluster().enable().waits][:1] == ["no_quorum"]
