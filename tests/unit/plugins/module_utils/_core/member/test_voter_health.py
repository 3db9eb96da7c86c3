# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which voting members count as unhealthy, and what a refusal advises for them."""

from __future__ import annotations

from dataclasses import replace

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._core.member.rolling import gate
from ansible_collections.quorum.etcd.plugins.module_utils._core.refusals.refusal import FINAL, WAIT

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
    present,
    promoted,
    refusal,
    unstarted,
    url,
    verdict,
    voters,
    warnings,
)

JOIN_M4 = present("m4", [url(4)])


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
    goals = [JOIN_M4]
    if not dead_endpoints:
        goals += [replace(absent("m2"), state=state) for state in ("absent", "stoppable", "running", "leader")]
    for goal in goals:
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


@pytest.mark.parametrize(
    ("voter", "policy"), [(dead("m3"), WAIT), (leaderless("m3"), WAIT), (lagging("m3"), WAIT), (alarmed("m3"), FINAL)]
)
def test_an_unhealthy_voter_is_not_promoted(voter, policy):
    found = refusal(cluster(*voters(2), voter), promoted("m3"))
    assert (found.code, found.retry_policy) == ("member_unhealthy", policy)
    assert verdict(cluster(*voters(2), voter), promoted("m1")) == "nothing to do"


@pytest.mark.parametrize(
    ("voter", "accepted", "expected"),
    [
        (dead("m3"), "learner_not_live", "nothing to do"),
        (lagging("m3"), "learner_not_ready", "nothing to do"),
        (dead("m3"), "learner_not_ready", "member_unhealthy"),
        (alarmed("m3"), "learner_not_live", "member_unhealthy"),
    ],
)
def test_only_the_fault_that_was_accepted_for_a_promotion_may_remain(voter, accepted, expected):
    assert verdict(cluster(*voters(2), voter), promoted("m3", accept=(accepted,))) == expected


def test_unresponsive_voter_warns_about_data_loss():
    goal = present("m3", [url(3)])
    (warning,) = warnings(cluster(*voters(3, 1)), goal)
    assert warning.startswith("m3 is a voting member and refuses connections. If its data is lost, remove")
    assert warnings(cluster(*voters(3)), goal) == ()
    assert warnings(cluster(*voters(2), dead_learner("m3")), present("m3", [url(3)])) == ()


@pytest.mark.parametrize("kind", ["NOSPACE", "CORRUPT"])
def test_single_alarmed_voter_is_advised_to_disarm(kind):
    found = refusal(cluster(alarmed("m1", kind)), present("m2", [url(2)]))
    assert found.code == "would_lose_quorum"
    assert (
        module_step(found) == "Fix the cause of the alarm on m1 first, then disarm it (etcd_alarm with state: absent)."
    )
    assert found.retry_policy == FINAL


def test_a_gate_advises_to_disarm_an_alarm_instead_of_starting_a_running_member():
    full = cluster(healthy("m1"), alarmed("m2", "NOSPACE"), alarmed("m3", "NOSPACE"))
    for found in (gate.may_stop(full, full.member(id_of("m1"))), gate.all_healthy(full, full.members)):
        assert "etcd_alarm" in module_step(found)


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


def test_a_member_whose_address_is_served_by_another_cluster_is_not_healthy():
    observed = cluster(*voters(3))
    observed = replace(observed, statuses=(*observed.statuses[:-1], replace(observed.statuses[-1], cluster_id=0xC2)))
    assert verdict(observed, JOIN_M4) == "would_lose_quorum"
    assert verdict(observed, absent("m3")) == "remove m3"
