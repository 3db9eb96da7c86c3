# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Maintenance with lost responses, concurrent runs and member failures."""

from __future__ import annotations

from collections.abc import Callable
from typing import Any
from unittest import mock

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._client import errors
from ansible_collections.quorum.etcd.plugins.module_utils._client.errors import EtcdError
from ansible_collections.quorum.etcd.plugins.module_utils._core.health.alarms import DisarmOptions, plan_disarming
from ansible_collections.quorum.etcd.plugins.module_utils._core.health.defragmentation import (
    Threshold,
    plan_defragmentation,
)
from ansible_collections.quorum.etcd.plugins.module_utils._core.state.model import Alarm
from ansible_collections.quorum.etcd.plugins.module_utils._operations.admin.maintenance import Outcome, maintain
from ansible_collections.quorum.etcd.plugins.module_utils._operations.cluster.exceptions import ApplyFailed
from ansible_collections.quorum.etcd.plugins.module_utils._operations.cluster.observe import observe
from ansible_collections.quorum.etcd.plugins.module_utils._operations.cluster.safe_revision import find_safe_revision

from ..scripted_cluster import LOST, ScriptedCluster, ScriptedEndpoint

CHANGES = ("compact", "defragment", "disarm", "move")


def scripted(**script: Any) -> ScriptedCluster:
    cluster = ScriptedCluster(voters=3, **script)
    cluster.sizes = dict.fromkeys(cluster.members, 95)
    return cluster


def defragment(cluster: ScriptedCluster, wait_timeout: float = 30) -> Outcome:
    def plan(observed, done):
        return plan_defragmentation(observed, (), Threshold(50, 0), done=done)

    return maintain(cluster.pool(), plan, wait_timeout, False, clock=cluster.clock)


def disarm(cluster: ScriptedCluster) -> Outcome:
    cluster.alarms = {Alarm(1, "NOSPACE")}

    def plan(observed, done):
        return plan_disarming(observed, DisarmOptions(compact=True), done=done)

    return maintain(cluster.pool(), plan, 30, False, clock=cluster.clock)


def changes(cluster: ScriptedCluster) -> list[str]:
    return [call for call in cluster.calls if call in CHANGES]


def test_leader_is_defragmented_last_after_a_leadership_transfer():
    cluster = scripted()
    outcome = defragment(cluster)
    assert [freed.name for freed in outcome.freed] == ["m2", "m3", "m1"]
    assert changes(cluster) == ["defragment", "defragment", "move", "defragment"]
    assert {(freed.before, freed.after) for freed in outcome.freed} == {(95, 10)}
    assert cluster.leader != 1


def test_a_lock_that_expires_during_every_observation_ends_the_run():
    cluster = scripted()

    def observe_slowly(pool):
        assert cluster.clock.now < 10**5, "the run does not end"
        cluster.clock.now += 100
        return observe(pool)

    def plan(observed, done):
        return plan_defragmentation(observed, (), Threshold(50, 0), done=done)

    with pytest.raises(ApplyFailed) as failure:
        maintain(cluster.pool(), plan, 10**6, False, observe_slowly, cluster.clock)
    assert (failure.value.cause.code, changes(cluster)) == ("timeout", [])


def test_defragmentation_does_not_count_towards_the_wait_timeout():
    """Each takes longer than wait_timeout, and after each the member is behind for a moment."""
    cluster = scripted()
    cluster.raft_indexes = dict.fromkeys(cluster.members, 9000)

    def slowly(number: int) -> Callable[[], None]:
        def work() -> None:
            cluster.clock.now += 130
            cluster.raft_indexes[number] = 50
            cluster.clock.on_sleep.append(lambda: cluster.raft_indexes.update({number: 9000}))

        return work

    cluster.script("defragment", *map(slowly, (2, 3, 1)))
    outcome = defragment(cluster)
    assert [freed.name for freed in outcome.freed] == ["m2", "m3", "m1"]
    assert outcome.waits


def test_compaction_does_not_count_towards_the_wait_timeout():
    cluster = scripted()

    def slowly() -> None:
        cluster.clock.now += 130
        cluster.is_silent = True
        cluster.clock.on_sleep.append(lambda: setattr(cluster, "is_silent", False))

    cluster.script("compact", slowly)
    assert disarm(cluster).done[-1].action == "disarm_nospace"


def test_failed_defragmentation_stops_the_run_and_reports_freed_space():
    cluster = scripted(defragment=["ok", errors.CONNECTION_REFUSED])
    with pytest.raises(ApplyFailed) as stop:
        defragment(cluster)
    assert [freed.name for freed in stop.value.freed] == ["m2"]
    assert [step.name for step in stop.value.done] == ["m2"]
    assert changes(cluster) == ["defragment", "defragment"]


def test_killed_run_is_resumed():
    cluster = scripted()
    cluster.sizes[2] = 10
    assert [freed.name for freed in defragment(cluster).freed] == ["m3", "m1"]


def test_leadership_transfer_with_a_lost_response_is_not_retried():
    cluster = scripted(move=[LOST])
    assert [freed.name for freed in defragment(cluster).freed] == ["m2", "m3", "m1"]
    assert cluster.count("move") == 1


def test_repeated_timeouts_are_an_error():
    cluster = scripted(move=[errors.TIMEOUT] * 3)
    with pytest.raises(ApplyFailed) as stop:
        defragment(cluster)
    assert stop.value.cause.code == errors.TIMEOUT


def test_nothing_is_defragmented_while_another_run_holds_the_lock():
    cluster = scripted()
    cluster.lease_ends = cluster.clock.now + 1000
    with pytest.raises(ApplyFailed) as stop:
        defragment(cluster, wait_timeout=5)
    assert stop.value.cause.refusal.code == "cluster_unsettled"
    assert changes(cluster) == []


def test_a_cluster_that_is_full_is_compacted_defragmented_and_disarmed():
    cluster = scripted()
    assert disarm(cluster).done[-1].action == "disarm_nospace"
    assert changes(cluster) == ["compact", "defragment", "defragment", "move", "defragment", "disarm"]
    assert cluster.alarms == set()


def test_already_compacted_revision_is_not_an_error():
    cluster = scripted(compact=[errors.COMPACTED_REVISION])
    assert disarm(cluster).done[0].action == "compact"


def with_history(creations: dict[bytes, list[int]], **script: Any) -> ScriptedCluster:
    cluster = scripted(**script)
    cluster.revision = 20
    cluster.creations = creations
    return cluster


@pytest.mark.parametrize(
    ("creations", "revision"),
    [([20], 20), ([2, 19], 20), ([2, 20], 19), ([2, 19, 20], 18), ([*range(13, 21)], 12), ([*range(2, 21)], None)],
)
def test_no_revision_that_recreates_a_key_is_compacted(creations, revision):
    cluster = with_history({b"a": [2], b"z": creations})
    outcome = disarm(cluster)
    assert (outcome.compacted_revision, cluster.compacted) == (revision, revision or 0)
    assert ("compact" in [step.action for step in outcome.done]) == (revision is not None)
    assert len(outcome.warnings) == (revision != 20)
    assert cluster.alarms == set()


def test_compaction_is_not_reported_if_the_safe_revision_was_already_compacted():
    cluster = with_history({b"z": [2, 20]}, compact=[errors.COMPACTED_REVISION])
    cluster.compacted = 19
    outcome = disarm(cluster)
    assert (outcome.compacted_revision, outcome.done[0].action) == (None, "defragment")


def test_compaction_with_a_lost_response_is_reported():
    cluster = with_history({b"z": [2, 20]}, compact=[LOST, errors.COMPACTED_REVISION])
    outcome = disarm(cluster)
    assert (outcome.compacted_revision, outcome.done[0].action) == (19, "compact")


def test_an_unaffected_version_is_compacted_at_its_newest_revision():
    cluster = with_history({b"z": [2, 20]})
    cluster.version = "3.4.23"
    assert find_safe_revision(None, observe(cluster.pool()), 20) == 20


@pytest.mark.parametrize("position", range(7))
def test_every_page_is_searched_even_if_it_must_shrink(monkeypatch, position):
    cluster = with_history({b"%d" % number: [2, 20] if number == position else [2] for number in range(7)})
    txn = ScriptedEndpoint.txn

    def limited(endpoint, request, timeout=None):
        if request["success"][0]["request_range"].get("limit", 1) > 3:
            raise EtcdError(errors.NOT_ETCD, "the response is too large")
        return txn(endpoint, request)

    monkeypatch.setattr(ScriptedEndpoint, "txn", limited)
    assert disarm(cluster).compacted_revision == 19


@pytest.mark.parametrize("code", [errors.PERMISSION_DENIED, errors.TIMEOUT])
def test_nothing_is_compacted_if_the_keys_cannot_be_read(monkeypatch, code):
    cluster = with_history({b"z": [2]})
    monkeypatch.setattr(ScriptedEndpoint, "txn", mock.Mock(side_effect=EtcdError(code, "failed")))
    with pytest.raises(ApplyFailed) as stop:
        disarm(cluster)
    assert (stop.value.cause.code, changes(cluster)) == (code, [])
