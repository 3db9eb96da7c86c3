# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""etcd's own test tables, run through the planner.

The planner refuses everything that etcd rejects. Where it is stricter, the row gives the reason: a pending join, or
lost quorum, where etcd's check passes and the call then hangs.
"""

from __future__ import annotations

import pytest

from tests.unit.plugins.module_utils._core.clusters import (
    absent,
    alarmed,
    cluster,
    dead,
    healthy,
    learner,
    present,
    promoted,
    reached,
    unstarted,
    unstarted_learner,
    url,
    verdict,
    voters,
)

STARTED = "E_STARTED"
OK = "ok"


def cluster_with(started, unstarted_voters, started_learners=0, unstarted_learners=0):
    """Returns a cluster with the started voters v1, v2 and so on, then unstarted voters, then the learners l1, l2."""
    return cluster(
        *(healthy(f"v{number}", [url(number)]) for number in range(1, started + 1)),
        *(unstarted(number) for number in range(20, 20 + unstarted_voters)),
        *(learner(f"l{number}", peer_urls=[url(40 + number)]) for number in range(1, started_learners + 1)),
        *(unstarted_learner(number) for number in range(60, 60 + unstarted_learners)),
    )


ADD = present("new", [url(99)], learner=False)
REMOVE_STARTED = absent("v1", move_leader=False)
REMOVE_UNSTARTED = absent(peer_urls=[url(20)])
PROMOTE = promoted("l1")

# cluster_test.go TestIsReadyToAddVotingMember (A), TestIsReadyToRemoveVotingMember (R), TestIsReadyToPromoteMember (P):
# voters started + unstarted, learners started + unstarted, operation, etcd's result, the planner's result
STARTED_ARITHMETIC = {
    "A1": ((0, 3), (0, 0), ADD, STARTED, "no_quorum"),
    "A2": ((1, 1), (0, 0), ADD, STARTED, "no_quorum"),
    "A3": ((1, 2), (0, 0), ADD, STARTED, "no_quorum"),
    "A4": ((1, 0), (0, 0), ADD, OK, "would_lose_quorum"),  # a second voter that never starts stops the cluster
    "A5": ((2, 1), (0, 0), ADD, STARTED, "member_unstarted"),
    "A6": ((3, 0), (0, 0), ADD, OK, "add_voter new"),
    "A7": ((3, 1), (0, 0), ADD, OK, "member_unstarted"),  # a second unstarted voter would leave no fault tolerance
    "A8": ((0, 0), (0, 0), ADD, STARTED, "no_quorum"),
    "A9": ((2, 0), (0, 2), ADD, OK, "another_learner"),  # a join is pending
    "A10": ((1, 1), (2, 0), ADD, STARTED, "no_quorum"),
    "R1": ((1, 0), (0, 0), REMOVE_STARTED, STARTED, "last_member"),
    "R2": ((0, 3), (0, 0), REMOVE_UNSTARTED, STARTED, "no_quorum"),
    "R3": ((1, 1), (0, 0), REMOVE_UNSTARTED, OK, "no_quorum"),  # etcd's call hangs: 1 of 2 is no quorum
    "R4": ((2, 1), (0, 0), REMOVE_STARTED, STARTED, "member_unstarted"),
    "R5": ((3, 0), (0, 0), REMOVE_STARTED, OK, "remove v1"),
    "R6": ((3, 1), (0, 0), REMOVE_STARTED, OK, "member_unstarted"),  # a join is pending
    "R7": ((3, 1), (0, 0), REMOVE_UNSTARTED, OK, "remove unstarted"),
    "R8": ((1, 0), (1, 0), REMOVE_STARTED, STARTED, "last_member"),
    "R9": ((1, 1), (1, 0), REMOVE_STARTED, STARTED, "no_quorum"),
    "R10": ((1, 1), (1, 0), REMOVE_UNSTARTED, OK, "no_quorum"),  # hangs
    "R11": ((1, 1), (0, 1), REMOVE_UNSTARTED, OK, "no_quorum"),  # hangs
    "P1": ((1, 0), (1, 0), PROMOTE, OK, "promote l1"),
    "P2": ((0, 1), (1, 0), PROMOTE, STARTED, "no_quorum"),
    "P3": ((2, 0), (1, 0), PROMOTE, OK, "promote l1"),
    "P4": ((1, 1), (1, 0), PROMOTE, OK, "no_quorum"),  # hangs
    "P5": ((1, 2), (1, 0), PROMOTE, STARTED, "no_quorum"),
    "P6": ((2, 1), (1, 0), PROMOTE, OK, "member_unstarted"),  # a join is pending
    "P7": ((2, 2), (1, 0), PROMOTE, OK, "no_quorum"),  # hangs
}


def test_all_28_rows_of_the_started_arithmetic_are_here():
    names = (
        [f"A{number}" for number in range(1, 11)]
        + [f"R{number}" for number in range(1, 12)]
        + [f"P{number}" for number in range(1, 8)]
    )
    assert list(STARTED_ARITHMETIC) == names


@pytest.mark.parametrize("row", STARTED_ARITHMETIC)
def test_started_arithmetic(row):
    (started, waiting), learners, goal, etcd_says, expected = STARTED_ARITHMETIC[row]
    found = verdict(cluster_with(started, waiting, *learners), goal)
    if goal is REMOVE_UNSTARTED and found.startswith("remove "):
        found = "remove unstarted"
    assert found == expected
    if etcd_says == STARTED:
        assert found in ("no_quorum", "member_unstarted", "last_member")


UNHEALTHY = "E_UNHEALTHY"

# server.go mayAddMember, mayRemoveMember, util.go. Voters, connected ones: add by the old rule, by the new one,
# remove a connected voter, remove a disconnected one.
CONNECTIONS = {
    (1, 1): (OK, OK, STARTED, None),
    (2, 2): (OK, OK, OK, None),
    (3, 2): (UNHEALTHY, UNHEALTHY, UNHEALTHY, OK),
    (3, 3): (OK, OK, OK, None),
    (4, 3): (UNHEALTHY, OK, OK, OK),
    (4, 4): (OK, OK, OK, None),
    (5, 3): (UNHEALTHY, UNHEALTHY, UNHEALTHY, OK),
    (5, 4): (UNHEALTHY, OK, OK, OK),
    (5, 5): (OK, OK, OK, None),
    (6, 4): (UNHEALTHY, OK, OK, OK),
    (6, 5): (UNHEALTHY, OK, OK, OK),
    (6, 6): (OK, OK, OK, None),
    (7, 4): (UNHEALTHY, UNHEALTHY, UNHEALTHY, OK),
    (7, 5): (UNHEALTHY, OK, OK, OK),
    (7, 6): (UNHEALTHY, OK, OK, OK),
    (7, 7): (OK, OK, OK, None),
}


@pytest.mark.parametrize(("count", "connected"), CONNECTIONS)
def test_connectivity_rules_match_etcd(count, connected):
    old, new, remove_connected, remove_disconnected = CONNECTIONS[count, connected]
    down = count - connected
    add = present("new", [url(99)])
    connected_name = f"m{connected}"
    etcd_results = {
        "add_learner new": OK,
        f"remove {connected_name}": OK,
        f"remove m{count}": OK,
        "last_member": STARTED,
    }

    def as_etcd_result(version, goal):
        found = verdict(cluster(*voters(count, down), version=version), goal)
        if found in ("would_lose_quorum", "remove_unhealthy_first"):
            return UNHEALTHY
        return etcd_results.get(found, found)

    for version in ("3.4.45", "3.5.29", "3.6.10"):
        assert as_etcd_result(version, add) == old
    for version in ("3.5.30", "3.6.11", "3.7.0"):
        assert as_etcd_result(version, add) == new
    assert as_etcd_result("3.5.30", absent(connected_name, move_leader=False)) == remove_connected
    if remove_disconnected:
        assert as_etcd_result("3.5.30", absent(f"m{count}")) == remove_disconnected


# From etcd's ctl_v3_member_test.go TestCtlV3MemberAddAsLearnerWithOneMemberDown.
@pytest.mark.parametrize(
    ("size", "down", "agreed"), [(1, 0, True), (3, 1, False), (4, 1, True), (5, 1, True), (5, 2, False)]
)
def test_adding_a_learner_with_members_down_as_upstream_tests_it(size, down, agreed):
    found = verdict(cluster(*voters(size, down), version="3.5.30"), present("new", [url(99)]))
    assert (found == "add_learner new") is agreed


# cluster_test.go TestClusterValidateConfigurationChangeV3: learner 1, voters 2 and 3, member 4 was removed.
def urls_of(number):
    return [f"http://h:{number}"]


def with_learner(version="3.6.14", **facts):
    pending_learner = learner("m1", peer_urls=urls_of(1))
    return cluster(pending_learner, healthy("m2", urls_of(2)), healthy("m3", urls_of(3)), version=version, **facts)


def without_learner(**facts):
    """Returns the same cluster with the learner promoted."""
    return cluster(healthy("m1", urls_of(1)), healthy("m2", urls_of(2)), healthy("m3", urls_of(3)), **facts)


def test_c1_removing_a_voter_waits_for_the_learner_and_is_fine_without_it():
    assert verdict(with_learner(), absent("m3")) == "another_learner"
    assert verdict(without_learner(), absent("m3")) == "remove m3"


def test_c2_a_removed_id_cannot_be_added_again():
    assert verdict(without_learner(), present(peer_urls=urls_of(4), member_id="4")) == "member_not_found"


def test_c3_removing_a_removed_member_changes_nothing():
    assert verdict(without_learner(), absent(member_id="4")) == "nothing to do"


def test_c4_adding_an_existing_member_changes_nothing():
    assert verdict(with_learner(), present("m1", urls_of(1))) == "nothing to do"
    assert verdict(with_learner(), present(peer_urls=urls_of(1))) == "nothing to do"


def test_c5_adding_with_a_used_address_is_refused():
    assert verdict(with_learner(), present("m5", urls_of(1))) == "ambiguous_identity"
    assert verdict(without_learner(), present("m5", [*urls_of(1), *urls_of(5)])) == "peer_url_in_use"


def test_c6_removing_an_unknown_member_changes_nothing():
    assert verdict(without_learner(), absent(member_id="5")) == "nothing to do"


def test_c7_adding_with_a_free_address_waits_for_the_learner_and_is_fine_without_it():
    assert verdict(with_learner(), present("m5", urls_of(5), learner=False)) == "another_learner"
    assert verdict(without_learner(), present("m5", urls_of(5), learner=False)) == "add_voter m5"


def test_c8_updating_an_unknown_member():
    assert verdict(without_learner(), present(peer_urls=urls_of(5), member_id="5")) == "member_not_found"


def test_c9_updating_to_the_address_of_another():
    assert verdict(without_learner(), present("m2", urls_of(3))) == "peer_url_in_use"


def test_c10_updating_to_a_free_address():
    assert verdict(without_learner(probes=reached(*urls_of(5))), present("m2", urls_of(5))) == "update_peer_urls m2"


def test_c11_updating_to_its_own_address_changes_nothing():
    assert verdict(without_learner(), present("m2", urls_of(2))) == "nothing to do"


def test_c12_promoting_a_voter_changes_nothing():
    assert verdict(without_learner(), promoted("m3")) == "nothing to do"


def test_c13_promoting_an_unknown_member():
    assert verdict(without_learner(), promoted(member_id="6")) == "member_not_found"


def test_c14_promoting_a_removed_member():
    assert verdict(without_learner(), promoted(member_id="4")) == "member_not_found"


def test_c15_a_second_learner():
    assert verdict(with_learner(), present("m7", urls_of(7))) == "another_learner"


def test_c16_promoting_a_learner_in_sync():
    assert verdict(with_learner(), promoted("m1")) == "promote m1"


def test_c17_updating_a_removed_member():
    assert verdict(without_learner(), present(peer_urls=urls_of(9), member_id="4")) == "member_not_found"


@pytest.mark.parametrize("version", ["3.4.23", "3.4.45", "3.5.0", "3.5.16", "3.5.30", "3.6.0", "3.6.11", "3.6.12"])
def test_c18_updating_a_learner_is_refused_on_older_versions(version):
    observed = with_learner(version, probes=reached(*urls_of(8)))
    assert verdict(observed, present("m1", urls_of(8))) == "version_bug"


@pytest.mark.parametrize("version", ["3.5.31", "3.5.33", "3.7.0"])
def test_c18_updating_a_learner_is_fixed(version):
    observed = with_learner(version, probes=reached(*urls_of(8)))
    assert verdict(observed, present("m1", urls_of(8))) == "update_peer_urls m1"


@pytest.mark.parametrize("version", ["3.4.23", "3.5.30", "3.7.0"])
def test_i15_pending_learner_blocks_adding_a_voter(version):
    assert (
        verdict(cluster(*voters(3), learner("m4"), version=version), present("m5", [url(5)], learner=False))
        == "another_learner"
    )


def test_i16_promoting_a_learner_that_never_started():
    assert verdict(cluster(*voters(3), unstarted_learner(4)), promoted("m4", [url(4)])) == "learner_not_started"


@pytest.mark.parametrize("version", ["3.4.23", "3.5.16", "3.5.27", "3.6.5"])
def test_i20_authenticated_promotion_needs_the_leader_on_older_versions(version):
    observed = cluster(
        dead("m1"), healthy("m2"), healthy("m3"), learner("m4"), leader="m1", version=version, authenticated=True
    )
    assert verdict(observed, promoted("m4")) == "version_bug"


@pytest.mark.parametrize(
    ("version", "authenticated"), [("3.5.28", True), ("3.6.6", True), ("3.7.0", True), ("3.5.27", False)]
)
def test_i20_a_promotion_through_a_follower_is_fine(version, authenticated):
    observed = cluster(
        dead("m1"),
        healthy("m2"),
        healthy("m3"),
        learner("m4"),
        leader="m1",
        version=version,
        authenticated=authenticated,
    )
    assert verdict(observed, promoted("m4")) == "promote m4"


def test_i21_authenticated_promotion_through_the_leader_works_on_every_version():
    assert (
        verdict(cluster(*voters(2), learner("m3"), version="3.4.23", authenticated=True), promoted("m3"))
        == "promote m3"
    )


def test_i29_i30_removing_two_dead_voters_of_five():
    five = voters(5, 2)
    assert verdict(cluster(*five), absent("m1")) == "would_lose_quorum"
    assert verdict(cluster(*five), absent("m5")) == "remove m5"
    assert verdict(cluster(*five[:4]), absent("m4")) == "remove m4"


def test_i31_removing_one_of_four_healthy_voters():
    assert verdict(cluster(*voters(4)), absent("m4")) == "remove m4"


def test_i59_an_alarm_counts_as_one_down():
    """etcd ignores alarms here. The planner treats a member with an alarm like a dead one."""
    three = (healthy("m1"), healthy("m2"), alarmed("m3"))
    assert verdict(cluster(*three), present("m4", [url(4)])) == "would_lose_quorum"
    assert verdict(cluster(*three), absent("m3")) == "remove m3"
    assert verdict(cluster(*three), absent("m2")) == "would_lose_quorum"
