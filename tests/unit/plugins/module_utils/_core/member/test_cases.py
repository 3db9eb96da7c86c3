# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Operator scenarios for the member planner: initial cluster, operation and expected result."""

from __future__ import annotations

from dataclasses import replace

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._core.member.decision import (
    baseline_peer_url,
    learner_to_verify,
    peer_urls_to_probe,
)
from ansible_collections.quorum.etcd.plugins.module_utils._core.output.report import refusal_data
from ansible_collections.quorum.etcd.plugins.module_utils._core.refusals.refusal import ELECTION, FINAL, WAIT
from ansible_collections.quorum.etcd.plugins.module_utils._core.state.model import Alarm, Probe
from ansible_collections.quorum.etcd.plugins.module_utils._core.state.quorum import Quorum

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
    present,
    promoted,
    reached,
    refusal,
    unreached,
    unstarted,
    unstarted_learner,
    url,
    verdict,
    voters,
    warnings,
)

JOIN_M4 = present("m4", [url(4)])


# Adding


def test_single_member_cluster_grows_through_a_learner():
    assert verdict(cluster(healthy("m1")), present("m2", [url(2)])) == "add_learner m2"
    assert verdict(cluster(healthy("m1"), learner("m2")), promoted("m2")) == "promote m2"
    assert verdict(cluster(healthy("m1"), healthy("m2")), promoted("m2")) == "nothing to do"


def test_adding_a_second_voter_directly_needs_accept():
    one = cluster(healthy("m1"))
    assert verdict(one, present("m2", [url(2)], learner=False)) == "would_lose_quorum"
    assert "learner: true" in module_step(refusal(one, present("m2", [url(2)], learner=False)))
    assert verdict(one, present("m2", [url(2)], learner=False, accept=("would_lose_quorum",))) == "add_voter m2"


def test_add_to_three_healthy_voters():
    assert verdict(cluster(*voters(3)), JOIN_M4) == "add_learner m4"


def test_add_with_one_of_three_down_names_the_dead_member():
    found = refusal(cluster(*voters(3, 1)), JOIN_M4)
    assert found.code == "would_lose_quorum"
    assert f"0x{id_of('m3'):x}" in module_step(found)
    assert "m3 refuses connections" in found.message
    assert (found.before, found.after) == (Quorum(3, 2), Quorum(4, 2))


@pytest.mark.parametrize(("version", "fixed"), [("3.5.29", "3.5.30"), ("3.6.10", "3.6.11")])
def test_add_with_one_of_four_down_depends_on_the_version(version, fixed):
    found = refusal(cluster(*voters(4, 1), version=version), present("m5", [url(5)]))
    assert found.code == "remove_unhealthy_first"
    assert version in found.message
    assert "m4" in found.message
    assert fixed in module_step(found)
    assert verdict(cluster(*voters(4, 1), version=fixed), present("m5", [url(5)])) == "add_learner m5"


@pytest.mark.parametrize(
    "goal", [JOIN_M4, present("m2", [url(9)]), promoted("m1"), absent("m1"), absent("m2"), present("m1", [url(1)])]
)
def test_quorum_loss_refuses_every_goal_and_suggests_recovery(goal):
    found = refusal(cluster(healthy("m1"), dead("m2")), goal)
    assert found.code == "no_quorum"
    assert "1 of 2 voters respond, 2 are needed" in found.message
    assert "recover" in module_step(found)
    assert found.retry_policy == ELECTION


def test_leaderless_majority_is_distinguished_from_quorum_loss():
    found = refusal(cluster(leaderless("m1"), leaderless("m2"), dead("m3")), JOIN_M4)
    assert found.code == "no_quorum"
    assert "2 of 3 voters respond" in found.message
    assert "--force-new-cluster" not in module_step(found)


def test_existing_member_is_unchanged():
    assert verdict(cluster(*voters(3)), present("m2", [url(2)])) == "nothing to do"
    assert verdict(cluster(*voters(3, 1)), present("m3", [url(3)])) == "nothing to do"


@pytest.mark.parametrize("waiting", [unstarted_learner(4), unstarted(4)])
def test_member_added_by_an_interrupted_run_is_reused(waiting):
    assert verdict(cluster(*voters(3), waiting), JOIN_M4) == "nothing to do"


def test_unstarted_learner_is_reused_with_a_single_voter():
    assert verdict(cluster(healthy("m1"), unstarted_learner(4)), JOIN_M4) == "nothing to do"


def test_a_second_learner_waits_for_the_first():
    observed = cluster(*voters(3), learner("m4"))
    found = refusal(observed, present("m5", [url(5)]))
    assert found.code == "another_learner"
    assert "m4" in found.message
    assert found.retry_policy == WAIT
    assert verdict(cluster(*voters(4)), present("m5", [url(5)])) == "add_learner m5"


def test_lagging_learner_is_awaited_and_reports_progress():
    found = refusal(cluster(*voters(3), learner("m4", lag=250_000, live=False)), promoted("m4"))
    assert found.code == "learner_not_ready"
    assert "750000 of 1000000 raft entries (75%)" in found.message
    assert found.retry_policy == WAIT


@pytest.mark.parametrize(
    ("lag", "expected"),
    [(0, "promote m4"), (1000, "promote m4"), (1001, "learner_not_ready"), (5001, "learner_not_ready")],
)
def test_promotion_lag_limit(lag, expected):
    assert verdict(cluster(*voters(3), learner("m4", lag=lag)), promoted("m4")) == expected


@pytest.mark.parametrize(
    "goal", [promoted("m4", [url(4)]), promoted(peer_urls=[url(4)]), promoted(member_id=f"{id_of('unstarted 4'):x}")]
)
def test_unstarted_learner_is_not_promoted(goal):
    found = refusal(cluster(*voters(3), unstarted_learner(4)), goal)
    assert found.code == "learner_not_started"
    assert "never started" in found.message
    assert found.retry_policy == WAIT


@pytest.mark.parametrize(("size", "down"), [(1, 0), (3, 0), (3, 1), (5, 2)])
def test_a_learner_that_was_in_sync_and_died_is_not_promoted(size, down):
    """etcd would promote it, based on the leader's last known index. With a voting member down, that loses quorum."""
    assert verdict(cluster(*voters(size, down), dead_learner("m9")), promoted("m9")) == "learner_not_live"


def test_disconnected_learner_is_not_promoted():
    found = refusal(cluster(*voters(3), learner("m4", live=False)), promoted("m4"))
    assert found.code == "learner_not_live"
    assert "is not advancing" in found.message


def test_accepting_a_dead_learner_still_checks_quorum():
    accepted = promoted("m4", accept=("learner_not_live",))
    assert verdict(cluster(*voters(3), dead_learner("m4")), accepted) == "promote m4"
    assert verdict(cluster(*voters(3, 1), dead_learner("m4")), accepted) == "would_lose_quorum"
    assert verdict(cluster(healthy("m1"), dead_learner("m4")), accepted) == "would_lose_quorum"
    # The learner responds but failed the liveness check.
    assert verdict(cluster(*voters(3, 1), learner("m4", live=False)), accepted) == "would_lose_quorum"


@pytest.mark.parametrize(
    ("trouble", "alarm"),
    [({}, "CORRUPT"), ({"leader_id": 0}, ""), ({"leader_id": 0xBAD}, ""), ({"cluster_id": 0xC2}, "")],
)
def test_unhealthy_learner_is_not_live_regardless_of_lag(trouble, alarm):
    observed = cluster(*voters(3), replace(learner("m4", lag=90_000), alarm=alarm))
    observed = replace(observed, statuses=(*observed.statuses[:-1], replace(observed.statuses[-1], **trouble)))
    assert verdict(observed, promoted("m4")) == "learner_not_live"


def test_promoting_a_voter_or_an_unknown_member():
    assert verdict(cluster(*voters(3)), promoted("m2")) == "nothing to do"
    assert verdict(cluster(*voters(3, 1)), promoted("m3")) == "nothing to do"
    found = refusal(cluster(*voters(3)), promoted("m9"))
    assert found.code == "member_not_found"
    assert "m1" in module_step(found)


def test_a_voter_that_never_started_is_not_promoted_yet():
    found = refusal(cluster(*voters(3), unstarted(4)), promoted("m4", [url(4)]))
    assert found.code == "member_unstarted"
    assert found.retry_policy == WAIT
    assert (
        verdict(cluster(*voters(3), unstarted(4)), promoted("m4", [url(4)], accept=("member_unstarted",)))
        == "nothing to do"
    )


def test_new_member_needs_peer_urls():
    found = refusal(cluster(*voters(3)), present("m9"))
    assert found.code == "member_not_found"
    assert "peer URLs" in found.message
    assert verdict(cluster(*voters(3)), present("m2")) == "nothing to do"


def test_second_unstarted_member_is_refused():
    assert verdict(cluster(*voters(4), unstarted(5)), present("m6", [url(6)])) == "member_unstarted"
    assert verdict(cluster(*voters(4), unstarted_learner(5)), present("m6", [url(6)])) == "another_learner"


# Removing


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
    a, b = healthy("m2", member_id=7), healthy("m3", member_id=8)
    for others in ((a, b), (b, a)):
        assert verdict(cluster(healthy("m1"), *others, leader="m1"), absent("m1")) == "move_leader m2, remove m1"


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


@pytest.mark.parametrize(
    ("hosts", "dead_endpoints", "is_hidden"),
    [
        *(([host], 0, True) for host in ("0.0.0.0", "[::]", "", "127.0.0.1", "localhost", "[::1]")),  # noqa: S104
        (["[::]", "localhost"], 1, True),
        (["[::]"], 2, False),
        (["localhost", "10.0.0.0"], 0, False),
    ],
)
def test_refusal_asks_for_the_endpoints_of_members_that_advertise_no_address(hosts, dead_endpoints, is_hidden):
    observed = cluster(healthy("m1"), dead("m2"), dead("m3"), has_quorum=True, leader_id=id_of("m1"))
    urls = tuple(f"http://{host}:2379" for host in hosts)
    observed = replace(
        observed,
        members=tuple(replace(member, client_urls=urls) for member in observed.members),
        unclaimed_endpoints=tuple(url(2 + number) for number in range(dead_endpoints)),
    )
    gates = [replace(absent("m2"), state=state) for state in ("stoppable", "running", "leader")]
    for goal in (JOIN_M4, absent("m2"), *gates) if not dead_endpoints else (JOIN_M4,):
        assert ("advertise-client-urls" in module_step(refusal(observed, goal))) is is_hidden


def test_refusal_advises_against_removing_unreachable_live_voters():
    """etcd has quorum, so m2 or m3 is running, but this host can reach only the client port of m1."""
    observed = cluster(healthy("m1"), dead("m2"), dead("m3"), has_quorum=True, leader_id=id_of("m2"))
    found = refusal(observed, JOIN_M4)
    assert found.code == "would_lose_quorum"
    assert module_step(found).startswith("Do not remove m2 and m3: ")


@pytest.mark.parametrize("second", [alarmed("m2"), lagging("m2")])
def test_refusal_advises_removing_the_dead_voter_despite_other_problems(second):
    assert f"0x{id_of('m3'):x}" in module_step(refusal(cluster(healthy("m1"), second, dead("m3")), JOIN_M4))


def test_next_step_omits_the_removal_target():
    found = refusal(cluster(alarmed("m1", "CORRUPT"), dead("m2"), alarmed("m3", "CORRUPT")), absent("m2"))
    assert found.code == "would_lose_quorum"
    assert module_step(found).startswith("Fix the cause of the alarm on m1 and m3 first")
    assert "m2" not in module_step(found)


@pytest.mark.parametrize(("of_another", "expected"), [("", "peer_url_unreachable"), ("so", "update_peer_urls m2")])
def test_new_address_is_verified_as_fully_as_existing_ones(of_another, expected):
    """`of_another` is the reason why m1 was only partly verified."""
    probes = (Probe(url(22), True, "its certificate is not known"), Probe(url(1), True, of_another))
    assert verdict(cluster(*voters(3), probes=probes), present("m2", [url(22)])) == expected


LOCAL = "http://localhost:2380"


def test_loopback_url_is_refused_in_a_multi_host_cluster():
    found = refusal(cluster(*voters(3)), present("m4", [LOCAL]))
    assert found.code == "peer_url_unreachable"
    assert module_step(found).startswith("Use peer_urls that m")
    assert verdict(cluster(*voters(3), probes=reached(LOCAL)), present("m2", [LOCAL])) == "peer_url_unreachable"
    assert verdict(cluster(*voters(3)), present("m4", [LOCAL], accept=("peer_url_unreachable",))) == "add_learner m4"


@pytest.mark.parametrize("local", [LOCAL, "http://127.0.0.1:2380", "http://[::1]:2380"])
def test_loopback_member_needs_a_routable_url_before_another_joins(local):
    alone = cluster(healthy("m1"))
    (only,) = alone.members
    alone = replace(alone, members=(replace(only, peer_urls=(local,)),), probes=reached(url(1)))
    found = refusal(alone, present("m2", [url(2)]))
    assert local in found.message
    assert module_step(found).startswith("Give m1 routable peer URLs first")
    assert verdict(alone, present("m1", [url(1)])) == "update_peer_urls m1"
    assert verdict(alone, present("m2", ["http://127.0.0.1:2381"])) == "add_learner m2"


def test_baseline_url_comes_from_another_responding_voter():
    observed = cluster(dead("m1"), healthy("m2"), healthy("m3"))
    assert baseline_peer_url(observed, id_of("m2"), (url(22),)) == url(3)
    assert baseline_peer_url(observed, id_of("m2"), (url(22).replace("http:", "https:"),)) == ""
    assert baseline_peer_url(observed, id_of("m2"), (url(3),)) == ""
    assert baseline_peer_url(observed, id_of("m2"), ()) == ""


@pytest.mark.parametrize("goal", [present("m3", [url(3)]), promoted("m3")])
def test_unresponsive_voter_warns_about_data_loss(goal):
    (warning,) = warnings(cluster(*voters(3, 1)), goal)
    assert warning.startswith("m3 is a voting member and refuses connections. If its data is lost, remove")
    assert warnings(cluster(*voters(3)), goal) == ()
    assert warnings(cluster(*voters(2), dead_learner("m3")), present("m3", [url(3)])) == ()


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


@pytest.mark.parametrize("down", [0, 1])
@pytest.mark.parametrize(
    ("pending", "code"),
    [
        (learner("m9"), "another_learner"),
        (unstarted_learner(9), "another_learner"),
        (dead_learner("m9"), "another_learner"),
        (unstarted(9), "member_unstarted"),
    ],
)
def test_pending_join_blocks_voter_removal(pending, code, down):
    assert verdict(cluster(*voters(5, down), pending), absent("m5")) == code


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


# Replacing


def test_dead_member_of_three_is_replaced_by_removing_it_first():
    assert verdict(cluster(*voters(3, 1)), JOIN_M4) == "would_lose_quorum"
    assert verdict(cluster(*voters(3, 1)), absent("m3")) == "remove m3"
    assert verdict(cluster(*voters(2)), JOIN_M4) == "add_learner m4"
    assert verdict(cluster(*voters(2), learner("m4")), promoted("m4")) == "promote m4"


@pytest.mark.parametrize("version", ["3.4.45", "3.5.16", "3.5.30", "3.7.0"])
def test_dead_member_of_five_is_replaced_on_every_version(version):
    assert verdict(cluster(*voters(5, 1), version=version), absent("m5")) == "remove m5"
    assert verdict(cluster(*voters(4), version=version), present("m6", [url(6)])) == "add_learner m6"


def test_a_wiped_host_keeps_its_old_record_until_that_is_removed():
    """With the same name and address the goal appears reached, although etcd cannot start as the old member."""
    assert verdict(cluster(*voters(3, 1)), present("m3", [url(3)])) == "nothing to do"
    assert verdict(cluster(*voters(3, 1)), absent("m3")) == "remove m3"
    assert verdict(cluster(*voters(2)), present("m3", [url(3)])) == "add_learner m3"


def test_replaced_host_is_not_treated_as_a_url_update():
    """The new host has not joined and is not listening, so an update would leave an unreachable voting member."""
    found = refusal(cluster(*voters(3, 1), probes=unreached(url(9))), present("m3", [url(9)]))
    assert found.code == "peer_url_unreachable"
    assert "remove the old member" in module_step(found)
    assert f"{id_of('m3'):x}" in module_step(found)


def test_dead_voter_listening_at_a_new_address_is_updated():
    assert verdict(cluster(*voters(3, 1), probes=reached(url(9))), present("m3", [url(9)])) == "update_peer_urls m3"


def test_second_removal_is_checked_against_the_result_of_the_first():
    assert verdict(cluster(*voters(4, 1)), absent("m2")) == "remove m2"
    after_that = cluster(healthy("m1"), healthy("m3"), dead("m4"))
    assert verdict(after_that, absent("m3")) == "would_lose_quorum"


# Updating


def test_http_becomes_https_one_member_at_a_time():
    https = ["https://10.0.0.1:2380"]
    assert verdict(cluster(*voters(3), probes=reached(*https)), present("m1", https)) == "update_peer_urls m1"


def test_unreachable_peer_url_is_refused():
    found = refusal(cluster(*voters(3), probes=unreached(url(22))), present("m2", [url(22)]))
    assert found.code == "peer_url_unreachable"
    assert "refuses connections" in found.message


def test_unprobed_peer_url_is_refused():
    found = refusal(cluster(*voters(3)), present("m2", [url(22)]))
    assert found.code == "peer_url_unreachable"
    assert "not probed" in found.message


@pytest.mark.parametrize("verified", [[], [url(2)], [url(22)]])
def test_unchanged_peer_urls_must_also_be_verified(verified):
    assert (
        verdict(cluster(*voters(3), probes=reached(*verified)), present("m2", [url(2), url(22)]))
        == "peer_url_unreachable"
    )
    assert (
        verdict(cluster(*voters(3), probes=reached(url(2), url(22))), present("m2", [url(2), url(22)]))
        == "update_peer_urls m2"
    )


def test_dropping_the_only_working_peer_url_is_refused():
    """m2 advertises .2 and .22. If .2 is dead, dropping .22 disconnects it."""
    observed = cluster(healthy("m1"), healthy("m2", [url(2), url(22)]), healthy("m3"))
    assert peer_urls_to_probe(observed, present("m2", [url(2)])) == (url(2),)
    assert verdict(observed, present("m2", [url(2)])) == "peer_url_unreachable"


def test_only_updates_of_started_members_are_probed():
    observed = cluster(*voters(3), unstarted_learner(4))
    assert peer_urls_to_probe(observed, present("m2", [url(2)])) == ()
    assert peer_urls_to_probe(observed, present("m9", [url(9)])) == ()
    assert peer_urls_to_probe(observed, present(peer_urls=[url(44)], member_id=f"{id_of('unstarted 4'):x}")) == ()
    assert peer_urls_to_probe(observed, absent("m2")) == ()
    assert peer_urls_to_probe(observed, present("m2", [url(22)])) == (url(22),)


def test_unstarted_member_url_can_be_corrected():
    observed = cluster(*voters(3), unstarted_learner(4), version="3.7.0")
    assert verdict(observed, present(peer_urls=[url(44)], member_id=f"{id_of('unstarted 4'):x}")).startswith(
        "update_peer_urls "
    )


def test_the_only_voter_gets_a_new_address():
    assert verdict(cluster(healthy("m1"), probes=reached(url(11))), present("m1", [url(11)])) == "update_peer_urls m1"
    unverified = cluster(healthy("m1"), probes=unreached(url(11)))
    assert verdict(unverified, present("m1", [url(11)])) == "peer_url_unreachable"
    assert verdict(unverified, present("m1", [url(11)], accept=("peer_url_unreachable",))) == "update_peer_urls m1"


def test_learner_update_is_refused_on_affected_versions():
    found = refusal(
        cluster(*voters(3), learner("m4"), version="3.5.30", probes=reached(url(44))), present("m4", [url(44)])
    )
    assert found.code == "version_bug"
    assert "state: absent" in module_step(found)


def test_pending_join_blocks_an_update():
    observed = cluster(*voters(3), learner("m4"), probes=reached(url(22)))
    assert verdict(observed, present("m2", [url(22)])) == "another_learner"


# Health


@pytest.mark.parametrize("kind", ["NOSPACE", "CORRUPT"])
def test_single_alarmed_voter_is_advised_to_disarm(kind):
    found = refusal(cluster(alarmed("m1", kind)), present("m2", [url(2)]))
    assert found.code == "would_lose_quorum"
    assert (
        module_step(found) == "Fix the cause of the alarm on m1 first, then disarm it (etcd_alarm with state: absent)."
    )
    assert found.retry_policy == FINAL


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


def test_corrupt_alarm_blocks_adding():
    observed = cluster(*voters(4), alarmed("m5", "CORRUPT"))
    found = refusal(observed, present("m6", [url(6)]))
    assert found.code == "remove_unhealthy_first"
    assert "etcd_alarm" in module_step(found)
    assert verdict(observed, present("m6", [url(6)], accept=("remove_unhealthy_first",))) == "add_learner m6"
    assert verdict(observed, absent("m5")) == "remove m5"
    assert verdict(cluster(*voters(4), alarmed("m5", "NOSPACE")), present("m6", [url(6)])) == "add_learner m6"


def test_corrupt_alarm_of_a_removed_member_blocks_adding():
    observed = cluster(*voters(4), alarms=(Alarm(0xAB, "CORRUPT"),))
    assert "CORRUPT alarm on ab" in refusal(observed, present("m6", [url(6)])).message


def test_a_voter_that_lags_counts_as_down_and_is_waited_for():
    found = refusal(cluster(healthy("m1"), healthy("m2"), lagging("m3")), JOIN_M4)
    assert found.code == "would_lose_quorum"
    assert found.retry_policy == WAIT
    assert "m3 is 6000 raft entries behind" in found.message
    assert module_step(found) == "Wait until m3 has caught up."


def test_lag_is_awaited_only_if_catching_up_is_enough():
    assert refusal(cluster(*voters(3), lagging("m4"), dead("m5")), present("m6", [url(6)])).retry_policy == WAIT
    assert (
        refusal(
            cluster(healthy("m1"), healthy("m2"), healthy("m3"), dead("m4"), dead("m5")), present("m6", [url(6)])
        ).retry_policy
        == FINAL
    )
    assert refusal(cluster(healthy("m1"), lagging("m2"), dead("m3")), JOIN_M4).retry_policy == FINAL


@pytest.mark.parametrize(("lag", "expected"), [(5000, "add_learner m4"), (5001, "would_lose_quorum")])
def test_voter_lag_limit(lag, expected):
    assert verdict(cluster(*voters(2), lagging("m3", lag)), JOIN_M4) == expected


def test_leaderless_voter_counts_as_disconnected():
    four = (*voters(3), leaderless("m4"))
    assert verdict(cluster(*four, version="3.5.29"), present("m5", [url(5)])) == "remove_unhealthy_first"
    assert verdict(cluster(*four, version="3.5.30"), present("m5", [url(5)])) == "add_learner m5"


def test_alarmed_voter_counts_as_connected():
    assert verdict(cluster(*voters(3), alarmed("m4"), version="3.4.45"), present("m5", [url(5)])) == "add_learner m5"


def test_unstarted_voter_counts_as_disconnected():
    goal = present("m6", [url(6)], accept=("member_unstarted",))
    assert verdict(cluster(*voters(4), unstarted(5), version="3.5.29"), goal) == "remove_unhealthy_first"
    assert verdict(cluster(*voters(4), unstarted(5), version="3.5.30"), goal) == "add_learner m6"


# Cluster identity


def test_endpoints_of_two_clusters_are_refused():
    observed = cluster(*voters(3), foreign_cluster_ids=(0xC2,))
    for goal in (JOIN_M4, absent("m1"), promoted("m1"), present("m1", [url(1)])):
        found = refusal(observed, goal)
        assert found.code == "cluster_id_mismatch"
        assert "c1" in found.message
        assert "c2" in found.message


def test_split_brain_is_refused():
    found = refusal(cluster(*voters(3), rival_leader_ids=(0xA, 0xB)), present("m1", [url(1)]))
    assert found.code == "split_brain"
    assert "a, b" in found.message


def test_a_member_whose_address_is_served_by_another_cluster_is_not_healthy():
    observed = cluster(*voters(3))
    observed = replace(observed, statuses=(*observed.statuses[:-1], replace(observed.statuses[-1], cluster_id=0xC2)))
    assert verdict(observed, JOIN_M4) == "would_lose_quorum"
    assert verdict(observed, absent("m3")) == "remove m3"


# Verification before planning


def test_caught_up_learner_gets_a_liveness_check():
    observed = cluster(*voters(3), learner("m4", live=False))
    assert learner_to_verify(observed, promoted("m4")) == observed.learners[0]


@pytest.mark.parametrize(
    ("observed", "goal"),
    [
        (cluster(*voters(3), learner("m4", lag=90_000, live=False)), promoted("m4")),
        (cluster(*voters(3), dead_learner("m4")), promoted("m4")),
        (cluster(*voters(3), unstarted_learner(4)), promoted("m4", [url(4)])),
        (cluster(*voters(3), learner("m4")), absent("m4")),
        (cluster(*voters(3), learner("m4")), present("m4", [url(4)])),
        (cluster(*voters(3)), promoted("m3")),
        (cluster(healthy("m1"), dead("m2"), learner("m4")), promoted("m4")),
    ],
)
def test_liveness_check_is_skipped_unless_a_promotion_needs_it(observed, goal):
    assert learner_to_verify(observed, goal) is None


@pytest.mark.parametrize("version", ["3.5.1", "3.5.16", "3.5.19"])
def test_promotion_warns_on_versions_that_do_not_store_it(version):
    assert "3.5.20" in " ".join(warnings(cluster(*voters(1), learner("m2"), version=version), promoted("m2")))


@pytest.mark.parametrize("version", ["3.4.45", "3.5.0", "3.5.20", "3.6.0", "3.7.0"])
def test_promotion_does_not_warn_on_other_versions(version):
    assert warnings(cluster(*voters(1), learner("m2"), version=version), promoted("m2")) == ()


@pytest.mark.parametrize(("host", "is_known"), [(learner("m4", lag=2000), True), (dead_learner("m4"), False)])
def test_a_refused_promotion_has_the_progress(host, is_known):
    progress = refusal_data(refusal(cluster(*voters(3), host), promoted("m4")))["progress"]
    newest = progress["leader_raft_index"]
    expected = (newest - 2000, 100 * (newest - 2000) // newest) if is_known else (None, None)
    assert (progress["raft_index"], progress["percent"]) == expected
