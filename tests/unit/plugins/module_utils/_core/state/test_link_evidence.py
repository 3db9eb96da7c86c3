# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Link states from sequences of readings. The counters follow those of etcd 3.4 to 3.7 under each fault."""

from __future__ import annotations

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._core.state import link_evidence as evidence
from ansible_collections.quorum.etcd.plugins.module_utils._core.state.model import (
    BROKEN,
    SUSPECT,
    UNKNOWN,
    UNTESTED,
    WORKING,
    Link,
    PeerCounters,
)

from tests.unit.plugins.module_utils._core.clusters import cluster, dead_learner, id_of, voters

LEADER, A, B, LEARNER = map(id_of, ("m1", "m2", "m3", "m4"))
THREE = cluster(*voters(3))
ALL = (LEADER, A, B)


def history(seconds, counters, running=lambda _now: ALL, urls=lambda _now: ()):
    """Two readings per second. `counters` maps the time to the metrics by member and peer."""
    found = ()
    for now in (step / 2 for step in range(int(2 * seconds) + 1)):
        reading = evidence.Reading(now, now, counters(now), frozenset(running(now)), frozenset(urls(now)))
        found = evidence.with_reading(found, reading)
    return found


def link(found, source, target, observed=THREE):
    links = evidence.links_between(observed, found, [member.member_id for member in observed.members])
    return next((one for one in links if (one.source_id, one.target_id) == (source, target)), None)


def heartbeats(now):
    return 60 * int(now / 1.67)


def samples(now):
    return 2 * int(now / 5)


def probed(**fields):
    return PeerCounters(**{"is_active": True, "samples": 2, "probe_seconds": 0.001, **fields})


def never_probed(now, **fields):
    return PeerCounters(**{"is_active": True, "samples": samples(now), "has_zero_samples": now >= 5, **fields})


def late_start(now):
    """The first probe came before the target had started."""
    return never_probed(now) if now < 10 else probed(samples=4, has_zero_samples=True)


FROM_THE_LEADER = {
    "fresh": (lambda now: probed() if now >= 5 else never_probed(now), {0: UNTESTED, 4.5: UNTESTED, 5: WORKING}),
    "late start": (late_start, {5: SUSPECT, 9.5: SUSPECT, 10: WORKING, 30: WORKING}),
    "established": (lambda now: probed(), {0: UNTESTED, 5: UNTESTED, 5.5: WORKING, 30: WORKING}),
    "earlier late start": (lambda now: probed(has_zero_samples=True), {5: UNTESTED, 5.5: WORKING, 30: WORKING}),
    "client port": (never_probed, {4: UNTESTED, 10.5: SUSPECT, 11: BROKEN, 60: BROKEN}),
    "closed port": (lambda now: never_probed(now, is_active=False), {3.5: SUSPECT, 4: BROKEN}),
    "another etcd": (lambda now: probed(is_active=False), {3.5: SUSPECT, 4: BROKEN}),
    "changed URL": (
        lambda now: probed(samples=4 + samples(now), has_zero_samples=True),
        {4.5: UNTESTED, 5: SUSPECT, 11: BROKEN, 60: BROKEN},
    ),
    "URL changed just now": (
        lambda now: probed(samples=2 + samples(now), has_zero_samples=now >= 5),
        {0: UNTESTED, 4.5: UNTESTED, 5: SUSPECT, 11: BROKEN},
    ),
    "restarted behind a filtered port": (
        lambda now: probed(is_active=now < 5, samples=2 if now < 1 else 4, probe_seconds=0.001 if now < 1 else 0.002),
        {0: UNTESTED, 1: UNTESTED, 4.5: UNTESTED, 5: SUSPECT, 9: BROKEN},
    ),
    "blip": (
        lambda now: probed(is_active=not 20 <= now < 23),
        {19: WORKING, 22.5: SUSPECT, 23: UNTESTED, 28.5: WORKING},
    ),
    "breaks later": (lambda now: probed(is_active=now < 20), {23.5: SUSPECT, 24: BROKEN}),
    "repaired": (lambda now: probed(is_active=now >= 20), {19: BROKEN, 20: UNTESTED, 25.5: WORKING}),
    "no probes": (lambda now: PeerCounters(is_active=True), {10.5: UNTESTED, 11: UNKNOWN}),
}


@pytest.mark.parametrize(("counters", "states"), FROM_THE_LEADER.values(), ids=FROM_THE_LEADER)
def test_link_from_the_leader(counters, states):
    """The follower's byte count grows in every case, because it posts its responses."""

    def both(now):
        return {LEADER: {A: counters(now)}, A: {LEADER: probed(sent_bytes=1000 * now)}}

    assert {now: link(history(now, both), LEADER, A).state for now in states} == states


BETWEEN_FOLLOWERS = {
    "fresh": (never_probed, heartbeats, {1.5: UNTESTED, 2: WORKING, 30: WORKING}),
    "established": (lambda now: probed(), lambda now: 600 + heartbeats(now), {0: UNTESTED, 2: WORKING, 30: WORKING}),
    "client port": (never_probed, lambda now: 0, {3.5: UNTESTED, 4: BROKEN}),
    "changed URL, restarted": (lambda now: probed(has_zero_samples=True), lambda now: 0, {0: SUSPECT, 4: BROKEN}),
    "stream ends": (lambda now: probed(), lambda now: heartbeats(min(now, 20)), {20: WORKING, 24: BROKEN}),
}


@pytest.mark.parametrize(("counters", "written", "states"), BETWEEN_FOLLOWERS.values(), ids=BETWEEN_FOLLOWERS)
def test_link_between_followers(counters, written, states):
    def both(now):
        return {A: {B: counters(now)}, B: {A: probed(sent_bytes=written(now))}}

    assert {now: link(history(now, both), A, B).state for now in states} == states


def closed(now):
    return {LEADER: {A: PeerCounters()}}


def test_the_time_in_which_the_target_was_down_does_not_count():
    found = history(22, closed, running=lambda now: ALL if now >= 20 else (LEADER,))
    assert link(found, LEADER, A).state == SUSPECT
    assert link(history(22, closed, running=lambda now: (LEADER,)), LEADER, A) is None


def test_readings_from_before_an_update_or_a_long_pause_do_not_count():
    assert link(history(22, closed, urls=lambda now: ("new" if now >= 20 else "old",)), LEADER, A).state == SUSPECT
    old = history(10, closed)
    assert link(evidence.with_reading(old, old[-1]._replace(began=60, ended=60)), LEADER, A).state == SUSPECT


def test_a_slow_reading_does_not_count_as_time_between_readings():
    first = evidence.Reading(0, 5, closed(0), frozenset(ALL), frozenset())
    assert link(evidence.with_reading((first,), first._replace(began=6, ended=11)), LEADER, A).state == SUSPECT


def test_the_history_is_bounded():
    assert len(history(300, closed)) == len(history(30, closed))


def test_a_member_without_metrics_gives_no_evidence():
    assert link(history(20, closed), A, LEADER).state == UNKNOWN


def test_metrics_that_are_late_are_requested_again_before_they_count_as_missing():
    late = evidence.Reading(0, 5, {}, frozenset(ALL), frozenset(), late=frozenset((A,)))
    assert evidence.may_hide_disconnected_pair(cluster(*voters(3), links=(link((late,), A, B),)))
    assert link((late, late._replace(began=10, ended=15)), A, B).state == UNKNOWN


@pytest.mark.parametrize(("rate", "expected"), [(100, BROKEN), (0, None)])
def test_a_learner_that_serves_no_clients_runs_if_its_messages_arrive(rate, expected):
    found = history(6, lambda now: {LEADER: {LEARNER: PeerCounters(received_bytes=500 + rate * now)}})
    one = link(found, LEADER, LEARNER, cluster(*voters(3), dead_learner("m4")))
    assert (one and one.state) == expected


def pairs(a_to_b, b_to_a, a=A, b=B):
    found = history(5, lambda now: {a: {b: a_to_b(now)}, b: {a: b_to_a(now)}})
    return evidence.disconnected_pairs(THREE, evidence.links_between(THREE, found, (a, b)))


def test_a_pair_is_disconnected_if_neither_can_connect():
    assert pairs(lambda now: PeerCounters(), lambda now: PeerCounters()) == (tuple(sorted((A, B))),)
    assert pairs(lambda now: PeerCounters(), lambda now: PeerCounters(), a=LEADER) == ()


@pytest.mark.parametrize("silent", [A, B])
def test_a_failed_request_for_the_metrics_does_not_reconnect_a_pair(silent):
    def counters(now):
        found = {A: {B: PeerCounters(sent_bytes=heartbeats(now))}, B: {A: probed(sent_bytes=heartbeats(now))}}
        return {one: peers for one, peers in found.items() if one != silent or now < 8}

    assert evidence.disconnected_pairs(THREE, evidence.links_between(THREE, history(8, counters), (A, B)))


def test_one_direction_is_enough_unless_messages_go_to_a_lost_stream():
    def lost(now):
        return PeerCounters(sent_bytes=heartbeats(now))

    assert pairs(lost, lambda now: probed()) == ()
    assert pairs(lost, lambda now: probed(sent_bytes=heartbeats(now))) == (tuple(sorted((A, B))),)


@pytest.mark.parametrize(
    ("links", "expected"),
    [
        ([Link(A, B, UNTESTED), Link(B, A, SUSPECT)], False),
        ([Link(A, B, SUSPECT, is_active=False), Link(B, A, WORKING)], True),
        ([Link(A, B, BROKEN, is_active=False), Link(B, A, UNTESTED)], True),
        ([Link(A, B, BROKEN, is_active=False), Link(B, A, UNKNOWN)], False),
        ([Link(LEADER, B, SUSPECT, is_active=False)], False),
    ],
)
def test_only_an_inactive_pair_of_followers_delays_the_quorum(links, expected):
    assert evidence.may_hide_disconnected_pair(cluster(*voters(3), links=tuple(links))) is expected


def received_heartbeats(now, phases):
    """The bytes from peers whose two streams tick at these offsets, on etcd 3.6."""
    return sum(40 * int((now + phase) * 0.6) for phase in phases)


def with_stuck_gauge(size, seconds, phases_at, version="3.6.18"):
    """The cluster and its links, if A reports all peers as inactive and B keeps writing to it."""
    observed = cluster(*voters(size), version=version)
    member_ids = [member.member_id for member in observed.members]

    def counters(now):
        own = {peer: probed(is_active=False, sent_bytes=heartbeats(now)) for peer in member_ids if peer != A}
        own[0] = PeerCounters(received_bytes=phases_at(now))
        return {A: own, B: {A: probed(sent_bytes=heartbeats(now))}}

    found = history(seconds, counters, running=lambda _now: member_ids)
    return observed, evidence.links_between(observed, found, (LEADER, A, B))


PHASES = [(0, 0, 0, 0, 0, 0), (0.1, 0.4, 0.7, 1.0, 1.3, 1.6), (0.9, 1.0, 1.1, 0.9, 1.0, 1.1), (1.6, 0, 1.6, 0, 1.6, 0)]


@pytest.mark.parametrize("phases", PHASES)
@pytest.mark.parametrize(("size", "seconds"), [(3, 4), (3, 30), (5, 11), (5, 30), (7, 11)])
def test_heartbeats_from_every_peer_outweigh_the_gauge(size, seconds, phases):
    observed, links = with_stuck_gauge(size, seconds, lambda now: received_heartbeats(now, phases[: size - 1]))
    assert {(one.state, one.is_active) for one in links if one.source_id == A} == {(WORKING, True)}
    assert evidence.disconnected_pairs(observed, links) == ()


@pytest.mark.parametrize("phases", PHASES)
@pytest.mark.parametrize("size", [3, 5, 7])
def test_bytes_that_one_peer_writes_but_that_never_arrive_do_not(size, phases):
    def state_after(seconds):
        observed, links = with_stuck_gauge(size, seconds, lambda now: received_heartbeats(now, phases[: size - 2]))
        state = next(one.state for one in links if (one.source_id, one.target_id) == (A, B))
        return state, bool(evidence.disconnected_pairs(observed, links))

    assert WORKING not in {state_after(step / 2)[0] for step in range(30)}
    assert state_after(11) == (BROKEN, True)


def test_a_stream_that_ends_later_is_noticed():
    def received(now):
        return received_heartbeats(now, (0,)) + received_heartbeats(min(now, 20), (0,))

    assert evidence.disconnected_pairs(*with_stuck_gauge(3, 20, received)) == ()
    assert evidence.disconnected_pairs(*with_stuck_gauge(3, 24, received))


def test_the_gauge_decides_on_a_version_with_unknown_heartbeats():
    found = with_stuck_gauge(3, 5, lambda now: received_heartbeats(now, (0, 0)), version="3.99.0")
    assert evidence.disconnected_pairs(*found)


def test_a_wrong_gauge_is_reported_only_for_a_link_that_works():
    for phases, expected in (((0, 0), {(A, LEADER), (A, B)}), ((0,), set())):
        _observed, links = with_stuck_gauge(3, 11, lambda now, phases=phases: received_heartbeats(now, phases))
        assert {(one.source_id, one.target_id) for one in links if one.has_wrong_gauge} == expected


def leader_hears_learner(size, seconds, received, is_active=True, version="3.6.18"):
    """Whether ten readings per second show the heartbeats of the last member on the leader."""
    observed = cluster(*voters(size), version=version)
    member_ids = [member.member_id for member in observed.members]
    found = ()
    for now in (step / 10 for step in range(int(10 * seconds) + 1)):
        counters = {peer: never_probed(now, is_active=is_active) for peer in member_ids[1:]}
        counters[0] = PeerCounters(received_bytes=received(now))
        reading = evidence.Reading(now, now + 0.02, {LEADER: counters}, frozenset(member_ids), frozenset())
        found = evidence.with_reading(found, reading)
    return link(found, LEADER, member_ids[-1], observed).has_heartbeats


@pytest.mark.parametrize("phases", PHASES)
@pytest.mark.parametrize(("size", "seconds"), [(2, 1.7), (3, 2.6), (4, 3.4)])
def test_heartbeats_show_a_stream_before_the_first_probe(size, seconds, phases):
    assert leader_hears_learner(size, seconds, lambda now: received_heartbeats(now, phases[: size - 1]))


@pytest.mark.parametrize("phases", PHASES)
@pytest.mark.parametrize("size", [2, 3, 4, 7])
@pytest.mark.parametrize("first_delay", [0, 0.45])
def test_the_heartbeats_of_the_other_peers_show_no_stream(size, phases, first_delay):
    def received(now):
        return received_heartbeats(now - first_delay if now < 2 else now, [phase + 2 for phase in phases[: size - 2]])

    assert not any(leader_hears_learner(size, seconds, received) for seconds in (1, 2, 3, 4, 6))


def test_one_late_heartbeat_of_another_peer_shows_no_stream():
    assert not leader_hears_learner(3, 3, lambda now: received_heartbeats(now, (0,)) + 20 * (now > 1.5))


def test_heartbeats_count_only_if_they_are_recent_and_nothing_contradicts_them():
    def received(now):
        return received_heartbeats(min(now, 2), (0,))

    assert leader_hears_learner(2, 2, received)
    assert not leader_hears_learner(2, 6, received)
    assert not leader_hears_learner(2, 2, received, is_active=False)
    assert not leader_hears_learner(2, 2, received, version="3.99.0")
