# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Plans and refusals for removing a member."""

from __future__ import annotations

from dataclasses import replace

import pytest

from tests.support.next_steps import module_step
from tests.unit.plugins.module_utils._core.clusters import (
    absent,
    alarmed,
    cluster,
    dead,
    dead_learner,
    healthy,
    id_of,
    lagging,
    leaderless,
    learner,
    refusal,
    unstarted,
    unstarted_learner,
    url,
    verdict,
    voters,
    warnings,
)


def test_follower_removal_is_idempotent():
    assert verdict(cluster(*voters(3)), absent("m3")) == "remove m3"
    assert "tolerates no failure: 2 of 2 voters healthy" in " ".join(warnings(cluster(*voters(3)), absent("m3")))
    assert verdict(cluster(*voters(2)), absent("m3")) == "nothing to do"


def test_removal_that_keeps_fault_tolerance_does_not_warn():
    assert warnings(cluster(*voters(4)), absent("m4")) == ()


@pytest.mark.parametrize("successor", ["m2", "m3", "m4"])
def test_leader_removal_transfers_to_the_most_caught_up_voter(successor):
    others = [healthy(name, lag=3 if name == successor else 7) for name in ("m2", "m3", "m4")]
    observed = cluster(healthy("m1"), *others, leader="m1")
    assert verdict(observed, absent("m1")) == f"move_leader {successor}, remove m1"
    assert verdict(observed, absent("m1", move_leader=False)) == "remove m1"


@pytest.mark.parametrize("unfit", [dead("m2"), lagging("m2"), alarmed("m2"), leaderless("m2")])
def test_leadership_never_goes_to_an_unhealthy_member(unfit):
    observed = cluster(healthy("m1"), unfit, healthy("m3", lag=900), healthy("m4", lag=901), leader="m1")
    assert verdict(observed, absent("m1")) == "move_leader m3, remove m1"


def test_leadership_never_goes_to_a_learner():
    observed = cluster(healthy("m1"), healthy("m2", lag=3), learner("m3"), leader="m1")
    assert verdict(observed, absent("m1", accept=("another_learner",))) == "move_leader m2, remove m1"


def test_lower_id_wins_a_leadership_tie():
    lower = healthy("m2", member_id=7)
    higher = healthy("m3", member_id=8)
    for followers in ((lower, higher), (higher, lower)):
        assert verdict(cluster(healthy("m1"), *followers, leader="m1"), absent("m1")) == "move_leader m2, remove m1"


def test_unreachable_leader_is_removed_without_a_transfer():
    observed = cluster(dead("m1"), healthy("m2"), healthy("m3"), leader="m1")
    assert verdict(observed, absent("m1")) == "remove m1"
    assert "leadership cannot be moved" in " ".join(warnings(observed, absent("m1")))
    assert "leadership" not in " ".join(warnings(observed, absent("m1", move_leader=False)))


def test_alarmed_leader_transfers_leadership_before_removal():
    observed = cluster(alarmed("m1"), healthy("m2"), healthy("m3"), leader="m1")
    assert verdict(observed, absent("m1")) == "move_leader {}, remove m1".format(min(("m2", "m3"), key=id_of))


def test_alarmed_leader_of_two_can_be_removed():
    """The removal turns 1 healthy member of 2 into 1 of 1."""
    assert verdict(cluster(healthy("m1"), alarmed("m2"), leader="m2"), absent("m2")) == "move_leader m1, remove m2"
    assert verdict(cluster(healthy("m1"), alarmed("m2"), leader="m2"), absent("m1")) == "would_lose_quorum"


def test_only_the_dead_member_of_three_can_be_removed():
    assert verdict(cluster(*voters(3, 1)), absent("m3")) == "remove m3"
    found = refusal(cluster(*voters(3, 1)), absent("m2"))
    assert found.code == "would_lose_quorum"
    assert "m3" in module_step(found)


def test_only_dead_members_of_five_with_two_down_can_be_removed():
    assert verdict(cluster(*voters(5, 2)), absent("m3")) == "would_lose_quorum"
    assert verdict(cluster(*voters(5, 2)), absent("m5")) == "remove m5"
    assert verdict(cluster(*voters(4, 1)), absent("m4")) == "remove m4"


@pytest.mark.parametrize(
    ("size", "down", "minimum", "expected"),
    [
        (5, 1, 0, "remove m2"),  # 3 of 4 healthy: tolerates none
        (5, 1, 1, "below_min_fault_tolerance"),
        (5, 0, 1, "remove m2"),  # 4 of 4: tolerates one
        (5, 0, 2, "below_min_fault_tolerance"),
        (4, 0, 1, "remove m2"),  # 3 of 3: tolerates one, as before
        (3, 0, 1, "below_min_fault_tolerance"),
        (2, 0, 1, "below_min_fault_tolerance"),  # already below the minimum
        (2, 0, 0, "remove m2"),
        (6, 1, 1, "remove m2"),  # 4 of 5
        (6, 1, 2, "below_min_fault_tolerance"),
        (7, 0, 2, "remove m2"),  # 6 of 6: tolerates two
        (7, 0, 3, "below_min_fault_tolerance"),
        (7, 3, 0, "would_lose_quorum"),
    ],
)
def test_min_fault_tolerance_is_enforced(size, down, minimum, expected):
    assert verdict(cluster(*voters(size, down)), absent("m2", min_fault_tolerance=minimum)) == expected


@pytest.mark.parametrize(("size", "down"), [(3, 1), (5, 2), (4, 1), (7, 3)])
def test_min_fault_tolerance_allows_removing_dead_members(size, down):
    assert verdict(cluster(*voters(size, down)), absent(f"m{size}", min_fault_tolerance=3)) == f"remove m{size}"


def test_min_fault_tolerance_allows_removing_learners():
    assert verdict(cluster(*voters(3), learner("m4")), absent("m4", min_fault_tolerance=3)) == "remove m4"


def test_second_last_removal_warns_and_last_is_refused():
    assert verdict(cluster(*voters(2)), absent("m2")) == "remove m2"
    assert "tolerates no failure" in " ".join(warnings(cluster(*voters(2)), absent("m2")))
    for accept in ((), ("last_member",), ("last_member", "would_lose_quorum", "below_min_fault_tolerance")):
        assert verdict(cluster(healthy("m1")), absent("m1", accept=accept)) == "last_member"


def test_last_voter_cannot_be_removed_despite_learners():
    assert verdict(cluster(healthy("m1"), learner("m2")), absent("m1", accept=("another_learner",))) == "last_member"


@pytest.mark.parametrize(
    "others",
    [voters(1), voters(3), voters(3, 1), [healthy("m1"), alarmed("m2"), alarmed("m3")], [healthy("m1"), lagging("m2")]],
)
@pytest.mark.parametrize("leaving", [learner("m9"), learner("m9", lag=90_000, live=False), dead_learner("m9")])
def test_learner_removal_ignores_voter_health(others, leaving):
    assert verdict(cluster(*others, leaving), absent("m9")) == "remove m9"


def test_removal_refusal_names_the_unhealthy_voter():
    observed = cluster(healthy("m1"), healthy("m2"), alarmed("m3"))
    found = refusal(observed, absent("m2"))
    assert found.code == "would_lose_quorum"
    assert "m3 raised the alarm NOSPACE" in found.message


def test_offline_member_can_be_removed():
    assert verdict(cluster(dead("m1"), healthy("m2"), healthy("m3")), absent("m1", [url(1)])) == "remove m1"


@pytest.mark.parametrize(
    "goal", [absent(peer_urls=[url(4)]), absent("m4", [url(4)]), absent(member_id=f"{id_of('unstarted 4'):x}")]
)
@pytest.mark.parametrize("waiting", [unstarted(4), unstarted_learner(4)])
def test_a_member_that_never_started_is_removed_by_its_address_or_id(goal, waiting):
    assert verdict(cluster(*voters(3), waiting), goal) == f"remove {id_of('unstarted 4'):x}"


def test_unstarted_second_voter_cannot_be_removed():
    assert verdict(cluster(healthy("m1"), unstarted(2)), absent(peer_urls=[url(2)])) == "no_quorum"
    assert verdict(cluster(healthy("m1"), unstarted_learner(2)), absent(peer_urls=[url(2)])).startswith("remove ")


def test_second_removal_is_checked_against_the_result_of_the_first():
    assert verdict(cluster(*voters(4, 1)), absent("m2")) == "remove m2"
    after_that = cluster(healthy("m1"), healthy("m3"), dead("m4"))
    assert verdict(after_that, absent("m3")) == "would_lose_quorum"


def test_nospace_allows_removing_dead_members():
    full = cluster(alarmed("m1"), alarmed("m2"), dead("m3"))
    assert verdict(full, absent("m3")) == "remove m3"
    assert verdict(cluster(alarmed("m1"), alarmed("m2"), healthy("m3")), absent("m3")) == "would_lose_quorum"
    assert verdict(cluster(alarmed("m1"), dead("m2"), dead("m3")), absent("m3")) == "no_quorum"


def test_corrupt_alarm_blocks_removing_dead_members():
    observed = cluster(healthy("m1"), alarmed("m2", "CORRUPT"), dead("m3"))
    found = refusal(observed, absent("m3"))
    assert found.code == "would_lose_quorum"
    assert "alarm on m2" in module_step(found)
    assert verdict(observed, absent("m3", accept=("would_lose_quorum",))) == "remove m3"


def test_a_removal_before_further_changes_does_not_warn_of_the_fault_tolerance():
    assert not warnings(cluster(*voters(3)), replace(absent("m3"), is_interim=True))
