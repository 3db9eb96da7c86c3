# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Event detection across successive polls."""

from __future__ import annotations

from dataclasses import replace

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._core.health import events as events_module
from ansible_collections.quorum.etcd.plugins.module_utils._core.health.events import (
    WatchState,
    current_conditions,
    detect_events,
    unreachable_conditions,
)
from ansible_collections.quorum.etcd.plugins.module_utils._core.state.versions import VersionRule
from ansible_collections.quorum.etcd.plugins.module_utils._core.tls.expiry import ExpiringCertificate

from tests.unit.plugins.module_utils._core.clusters import (
    alarmed,
    cluster,
    id_of,
    lagging,
    learner,
    unstarted_learner,
    voters,
)

HEALTHY = cluster(*voters(3))
ONE_DOWN = cluster(*voters(3, 1))
EXPIRES = ExpiringCertificate("m1", "server.crt", 7)


def reported_events(*polls):
    """The (kind, subject) pairs reported after each poll."""
    known, events = WatchState(), []
    for observed in polls:
        leader = observed.leader
        leads = (observed.leader_id, leader.label if leader else "")
        known, new = detect_events(
            known, current_conditions(observed), leads, {member.label for member in observed.members}
        )
        events.append([(event.kind, event.subject) for event in new])
    return events


@pytest.mark.parametrize(
    ("observed", "expected"),
    [
        (HEALTHY, []),
        (cluster(*voters(1)), []),
        (cluster(*voters(5, 1)), ["member_down"]),
        (ONE_DOWN, ["quorum_at_risk", "member_down"]),
        (cluster(*voters(3, 2)), ["quorum_lost", "member_down", "member_down", "member_down"]),
        (cluster(*voters(3), learner("m4")), ["learner_ready"]),
        (cluster(*voters(3), unstarted_learner(4)), []),
        (cluster(*voters(4), lagging("m5", 6000)), ["member_down"]),
        (cluster(*voters(4), alarmed("m5")), ["alarm"]),
        (cluster(*voters(3), versions={"m1": "3.5.2", "m2": "3.5.2", "m3": "3.5.2"}), ["version_rule"] * 3),
    ],
)
def test_conditions(observed, expected):
    assert [state.kind for state in current_conditions(observed)] == expected


def test_certificate_event_names_the_host_and_file():
    (state,) = current_conditions(HEALTHY, [EXPIRES])
    assert (state.kind, state.subject) == ("certificate_expires", "m1: server.crt")
    assert state.message == "The certificate server.crt on m1 expires in 7 days."


def test_condition_is_reported_once_after_two_polls():
    down = [("quorum_at_risk", ""), ("member_down", "m3")]
    assert reported_events(HEALTHY, ONE_DOWN, ONE_DOWN, ONE_DOWN) == [[], [], down, []]


def test_transient_condition_is_not_reported():
    assert reported_events(HEALTHY, ONE_DOWN, HEALTHY, ONE_DOWN, HEALTHY) == [[]] * 5


def test_repeated_failure_and_recovery_are_reported():
    kinds = [[kind for kind, _subject in poll] for poll in reported_events(*(ONE_DOWN, ONE_DOWN, HEALTHY, HEALTHY) * 2)]
    assert kinds == [[], ["quorum_at_risk", "member_down"], [], ["member_back"]] * 2


def test_removed_member_is_not_reported_as_recovered():
    without = cluster(*voters(2))
    assert reported_events(ONE_DOWN, ONE_DOWN, without, without, without)[2:] == [[], [], []]


def test_leader_change_is_reported_immediately():
    followers = tuple(replace(status, leader_id=id_of("m2")) for status in HEALTHY.statuses)
    other = replace(HEALTHY, leader_id=id_of("m2"), statuses=followers)
    without = replace(HEALTHY, leader_id=0)
    assert reported_events(HEALTHY, without, other, other) == [[], [], [("leader_changed", "m2")], []]


def test_message_includes_the_quorum():
    messages = [state.message for state in current_conditions(ONE_DOWN)]
    assert messages[0] == "One more failure stops all writes: 2 of 3 voters healthy, quorum 2, tolerates 0."


def test_unreachable_cluster_keeps_its_member_conditions():
    known, _events = detect_events(WatchState(), current_conditions(ONE_DOWN))
    known, _events = detect_events(known, current_conditions(ONE_DOWN))
    for expected in ([], ["quorum_lost"], []):
        known, events = detect_events(known, unreachable_conditions(known, "quorum_lost", "Connection refused"))
        assert [event.kind for event in events] == expected


def test_quorum_with_unreachable_members_is_at_risk():
    """The cluster has quorum, but this host cannot reach most members."""
    (state, *_members) = current_conditions(replace(cluster(*voters(5, 3)), has_quorum=True))
    assert state.kind == "quorum_at_risk"
    assert state.message.startswith("Too few members can be reached from here: ")


@pytest.mark.parametrize("fixed_patch", [None, 9])
def test_a_version_rule_names_a_fix_only_if_there_is_one(monkeypatch, fixed_patch):
    rule = VersionRule("a bug", {(3, 5): fixed_patch})
    monkeypatch.setattr(events_module, "CRITICAL_BUGS", (rule,))
    (condition,) = current_conditions(cluster(*voters(1), versions={"m1": "3.5.2"}))
    assert (condition.kind, condition.subject) == ("version_rule", rule.summary)
    assert ("fixed" in condition.message) == (fixed_patch is not None)
