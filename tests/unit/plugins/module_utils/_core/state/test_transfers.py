# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A member that is receiving a snapshot: the evidence, and what plans and reports make of it."""

from __future__ import annotations

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._core.deploy.convergence import DesiredMember, plan_moves
from ansible_collections.quorum.etcd.plugins.module_utils._core.health.concerns import find_concerns
from ansible_collections.quorum.etcd.plugins.module_utils._core.member import learner_progress
from ansible_collections.quorum.etcd.plugins.module_utils._core.member.plan import LEADER, RUNNING, STOPPABLE, Goal
from ansible_collections.quorum.etcd.plugins.module_utils._core.output.report import member_status_data, refusal_data
from ansible_collections.quorum.etcd.plugins.module_utils._core.refusals.advice import MODULE, wording
from ansible_collections.quorum.etcd.plugins.module_utils._core.refusals.quorum import snapshot_remedy
from ansible_collections.quorum.etcd.plugins.module_utils._core.rollout.rollback import only_lags_or_lost_vote
from ansible_collections.quorum.etcd.plugins.module_utils._core.state import link_evidence
from ansible_collections.quorum.etcd.plugins.module_utils._core.state.model import BROKEN, Link, PeerCounters, Transfer
from ansible_collections.quorum.etcd.plugins.module_utils._core.state.transfers import transfers_of

from tests.unit.plugins.module_utils._core.clusters import (
    cluster,
    dead_learner,
    id_of,
    identity,
    learner,
    present,
    promoted,
    refusal,
    unstarted_learner,
    url,
    voters,
    warnings,
)

LEADER_ID, M2, M3 = map(id_of, ("m1", "m2", "m3"))
JOINING = cluster(*voters(2), dead_learner("m3"), transfers=(Transfer(M3, True, True),))
RETURNING = cluster(*voters(3, 1), transfers=(Transfer(M3, True, True),))


def transfer_after(*readings):
    """Each reading is the leader's counters for m3, one second after the previous one."""
    history = ()
    for now, counters in enumerate(readings):
        reading = link_evidence.Reading(now, now, {LEADER_ID: {M3: counters}}, frozenset(), frozenset())
        history = link_evidence.with_reading(history, reading)
    return transfers_of(JOINING, history)[1]


def sending(**fields):
    return PeerCounters(**{"is_active": True, "is_sending_snapshot": True, "probe_seconds": 0.001, **fields})


@pytest.mark.parametrize(
    ("readings", "expected"),
    [
        ([sending()], Transfer(M3, True, True)),
        ([sending(is_sending_snapshot=False)], Transfer(M3, True, False)),
        ([sending(is_active=False, received_bytes=50)] * 2, Transfer(M3, False, False)),
        ([sending(is_active=False, received_bytes=count) for count in (50, 90)], Transfer(M3, True, True)),
        ([sending(failed_snapshots=count) for count in (1, 2)], Transfer(M3, True, False, 2)),
        ([sending(failed_snapshots=2)] * 2, Transfer(M3, True, True, 2)),
        ([sending(probe_seconds=0)], Transfer(M3, True, False, is_unconfirmed=True)),
    ],
    ids=["in transit", "none", "frozen", "inactive but heard", "filtered port", "earlier failures", "never probed"],
)
def test_evidence(readings, expected):
    assert transfer_after(*readings) == expected


def test_a_snapshot_to_a_broken_link_is_no_transfer():
    reading = link_evidence.Reading(0, 0, {LEADER_ID: {M3: sending(probe_seconds=0)}}, frozenset(), frozenset())
    observed = cluster(*voters(2), dead_learner("m3"), links=(Link(LEADER_ID, M3, BROKEN),))
    assert transfers_of(observed, (reading,))[1] == Transfer(M3, is_connected=True)


def test_a_transfer_is_progress_before_the_first_probe_has_confirmed_it():
    observed = cluster(*voters(2), dead_learner("m3"), transfers=(Transfer(M3, True, is_unconfirmed=True),))
    refused = refusal(observed, promoted("m3"))
    assert (refused.code, "stall_timeout" in wording(refused.next_step, MODULE)) == ("learner_not_live", False)
    assert learner_progress.updated(learner_progress.Watch(0), observed, M3, 5).progress_at == 5


def test_nothing_is_known_without_the_metrics_of_the_leader():
    reading = link_evidence.Reading(0, 0, {M2: {M3: sending()}}, frozenset(), frozenset())
    assert transfers_of(JOINING, (reading,)) == ()


@pytest.mark.parametrize("host", [dead_learner("m3"), unstarted_learner(3), learner("m3")])
def test_a_promotion_waits_for_the_transfer_whatever_is_accepted(host):
    observed = cluster(*voters(2), host, transfers=(Transfer(host.record.member_id, True, True),))
    refused = refusal(observed, promoted(peer_urls=[url(3)], accept=("learner_not_ready", "learner_not_live")))
    assert (refused.code, refused.retry_policy) == ("learner_not_ready", "wait")
    assert refusal_data(refused)["progress"]["receiving_snapshot"]


@pytest.mark.parametrize(("state", "name"), [(RUNNING, "m3"), (STOPPABLE, "m2"), (LEADER, "m3")])
def test_other_goals_wait_for_a_voter_that_is_receiving(state, name):
    refused = refusal(RETURNING, Goal(state, identity(name)))
    assert (refused.retry_policy, refused.next_step) == ("wait", snapshot_remedy(RETURNING, RETURNING.members))


def test_reports():
    assert [(finding.code, finding.severity) for finding in find_concerns(JOINING) if finding.member] == [
        ("receiving_snapshot", "warning")
    ]
    assert [member_status_data(JOINING, member)["receiving_snapshot"] for member in JOINING.members] == [
        False,
        False,
        True,
    ]
    assert warnings(RETURNING, present("m3")) != warnings(cluster(*voters(3, 1)), present("m3"))
    assert only_lags_or_lost_vote(RETURNING, M3)


@pytest.mark.parametrize(("observed", "actions"), [(JOINING, ["promote"]), (RETURNING, ["start"])])
def test_a_deployment_awaits_the_member_and_does_not_rebuild_it(observed, actions):
    desired = [DesiredMember(name, (url(name),), has_data=True) for name in ("m1", "m2", "m3")]
    assert [(move.action, move.refusal) for move in plan_moves(observed, desired)] == [
        (action, None) for action in actions
    ]


@pytest.mark.parametrize(
    ("transfers", "names_timeout"),
    [((), True), ((Transfer(M3, True),), True), ((Transfer(M3, True, failures=4),), True), ((Transfer(M3),), False)],
    ids=["no metrics", "connected", "failed transfers", "dead"],
)
def test_a_silent_learner_gets_more_time_only_if_it_may_be_alive(transfers, names_timeout):
    refused = refusal(cluster(*voters(2), dead_learner("m3"), transfers=transfers), promoted("m3"))
    assert (refused.code, "stall_timeout" in wording(refused.next_step, MODULE)) == ("learner_not_live", names_timeout)


def test_the_failures_of_a_previous_leader_do_not_count():
    def observed(leader, failures):
        return cluster(*voters(2), dead_learner("m3"), leader=leader, transfers=(Transfer(M3, True, True, failures),))

    watch = learner_progress.updated(learner_progress.Watch(0), observed("m1", 0), M3, 1)
    assert learner_progress.updated(watch, observed("m1", 3), M3, 2).progress_at == 1
    assert learner_progress.updated(watch, observed("m2", 3), M3, 2).progress_at == 2


@pytest.mark.parametrize("responds", [False, True])
def test_a_change_that_needs_the_receiving_voter_waits_for_it(responds):
    partitioned = (M3,) if responds else ()
    hosts = voters(3, 0 if responds else 1)
    observed = cluster(*hosts, transfers=RETURNING.transfers, one_way_partitioned_ids=partitioned)
    refused = refusal(observed, present("m4", [url(4)]))
    assert (refused.code, refused.retry_policy) == ("would_lose_quorum", "wait")
