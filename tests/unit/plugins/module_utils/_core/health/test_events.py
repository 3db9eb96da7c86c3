# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Events: what is told of a cluster that is watched, and how often."""

from __future__ import annotations

from dataclasses import replace

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._core.health.events import (
    KINDS,
    Known,
    happened,
    states_of,
    unseen,
)
from ansible_collections.quorum.etcd.plugins.module_utils._core.tls.expiry import Expiring

from tests.unit.plugins.module_utils._core.clusters import (
    alarmed,
    cluster,
    id_of,
    lagging,
    learner,
    unstarted_learner,
    voters,
)

WHOLE = cluster(*voters(3))
ONE_DOWN = cluster(*voters(3, 1))
EXPIRES = Expiring("m1", "server.crt", 7)


def told(*looks):
    """The events of one look after the other, by kind and subject."""
    known, events = Known(), []
    for observed in looks:
        leader = observed.leader
        leads = (observed.leader_id, leader.label if leader else "")
        known, new = happened(known, states_of(observed), leads, {member.label for member in observed.members})
        events.append([(event.kind, event.subject) for event in new])
    return events


@pytest.mark.parametrize(
    ("observed", "expected"),
    [
        (WHOLE, []),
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
def test_what_a_cluster_has_to_tell(observed, expected):
    assert [state.kind for state in states_of(observed)] == expected


def test_a_certificate_that_expires_is_told_by_its_host_and_file():
    (state,) = states_of(WHOLE, [EXPIRES])
    assert (state.kind, state.subject) == ("certificate_expires", "m1: server.crt")
    assert state.message == "The certificate server.crt on m1 expires in 7 days."


def test_a_state_is_told_once_when_two_looks_agree():
    down = [("quorum_at_risk", ""), ("member_down", "m3")]
    assert told(WHOLE, ONE_DOWN, ONE_DOWN, ONE_DOWN) == [[], [], down, []]


def test_a_moment_is_not_told():
    assert told(WHOLE, ONE_DOWN, WHOLE, ONE_DOWN, WHOLE) == [[]] * 5


def test_a_member_that_is_back_is_told_and_told_again_when_it_is_gone_again():
    kinds = [[kind for kind, _subject in look] for look in told(*(ONE_DOWN, ONE_DOWN, WHOLE, WHOLE) * 2)]
    assert kinds == [[], ["quorum_at_risk", "member_down"], [], ["member_back"]] * 2


def test_a_dead_member_that_was_removed_is_not_back():
    without = cluster(*voters(2))
    assert told(ONE_DOWN, ONE_DOWN, without, without, without)[2:] == [[], [], []]


def test_another_leader_is_told_at_once_and_the_first_one_is_not():
    followers = tuple(replace(status, leader_id=id_of("m2")) for status in WHOLE.statuses)
    other = replace(WHOLE, leader_id=id_of("m2"), statuses=followers)
    without = replace(WHOLE, leader_id=0)
    assert told(WHOLE, without, other, other) == [[], [], [("leader_changed", "m2")], []]


def test_the_arithmetic_is_in_the_words():
    messages = [state.message for state in states_of(ONE_DOWN)]
    assert messages[0] == "One more failure stops all writes: 2 of 3 voters healthy, quorum 2, tolerates 0."


def test_where_nobody_answers_members_stay_as_they_were_told():
    known, _events = happened(Known(), states_of(ONE_DOWN))
    known, _events = happened(known, states_of(ONE_DOWN))
    for expected in ([], ["quorum_lost"], []):
        known, events = happened(known, unseen(known, "quorum_lost", "Connection refused"))
        assert [event.kind for event in events] == expected


def test_every_kind_has_a_name_of_its_own():
    assert len(set(KINDS)) == 10


def test_a_quorum_that_only_others_can_see_is_told_as_such():
    """Its list was confirmed, though most members cannot be reached from here."""
    (state, *_members) = states_of(replace(cluster(*voters(5, 3)), has_quorum=True))
    assert state.kind == "quorum_at_risk"
    assert state.message.startswith("Too few members can be reached from here: ")
