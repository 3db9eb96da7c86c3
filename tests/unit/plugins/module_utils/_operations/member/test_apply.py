# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The membership loop: retries, pauses and locking for each sequence of etcd responses."""

from __future__ import annotations

from dataclasses import dataclass, replace
from unittest import mock

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._client import errors
from ansible_collections.quorum.etcd.plugins.module_utils._core.member.identity import Identity
from ansible_collections.quorum.etcd.plugins.module_utils._core.member.pending_changes import STALLED_JOIN_SECONDS
from ansible_collections.quorum.etcd.plugins.module_utils._core.member.plan import ABSENT, PRESENT, PROMOTED, Goal
from ansible_collections.quorum.etcd.plugins.module_utils._core.refusals.refusal import Refusal, Stall
from ansible_collections.quorum.etcd.plugins.module_utils._core.refusals.server import login_unavailable
from ansible_collections.quorum.etcd.plugins.module_utils._core.state.model import (
    Alarm,
    EndpointHealth,
    Member,
    PeerCounters,
    Probe,
)
from ansible_collections.quorum.etcd.plugins.module_utils._operations.cluster.exceptions import ApplyFailed, Refused
from ansible_collections.quorum.etcd.plugins.module_utils._operations.cluster.waiting import (
    ELECTION_WAIT_SECONDS,
    UNKNOWN_CLUSTER,
    Waiter,
)
from ansible_collections.quorum.etcd.plugins.module_utils._operations.member import apply as apply_module
from ansible_collections.quorum.etcd.plugins.module_utils._operations.member import retries

from ..scripted_cluster import LATE, LOST, OK, Clock, ScriptedCluster, ScriptedEndpoint, peer_url

PAUSE = 0.2
NEW = (peer_url(9),)
ADD = Goal(PRESENT, Identity("m9", NEW))
REMOVE = Goal(ABSENT, Identity("m3"))
REMOVE_LEADER = Goal(ABSENT, Identity("m1"))
PROMOTE = Goal(PROMOTED, Identity("m4"))
LOCKING = ("lock", "unlock")


@dataclass(frozen=True)
class Result:
    """The result of a run. `end` is `done`, or the refusal or error code."""

    end: str
    done: tuple[str, ...]
    waits: tuple[str, ...]
    message: str = ""


def apply(cluster, pool, goal, wait_timeout=60.0, check_mode=False):
    return apply_module.apply(
        pool, goal, wait_timeout=wait_timeout, stall_timeout=30.0, check_mode=check_mode, clock=cluster.clock
    )


def run(cluster: ScriptedCluster, goal: Goal, wait_timeout: float = 60.0, check_mode: bool = False) -> Result:
    try:
        outcome = apply(cluster, cluster.pool(), goal, wait_timeout, check_mode)
    except ApplyFailed as stop:
        code = stop.cause.refusal.code if isinstance(stop.cause, Refused) else stop.cause.code
        return Result(code, steps(stop.done), tuple(wait.code for wait in stop.waits), str(stop.cause))
    return Result("done", steps(outcome.done), tuple(wait.code for wait in outcome.waits))


def steps(done: tuple) -> tuple[str, ...]:
    return tuple(step.action for step in done)


@dataclass(frozen=True)
class Case:
    """The responses to successive attempts at one call, and the expected result.

    `pauses` are the delays between attempts. They are not checked if the case has `waits`.
    """

    name: str
    responses: tuple[str, ...]
    end: str = "done"
    requests: int = 1
    pauses: tuple[float, ...] = ()
    waits: tuple[str, ...] = ()
    goal: Goal = ADD
    call: str = "add"
    done: tuple[str, ...] | None = None
    voters: int = 1
    learners: int = 0

    def cluster(self) -> ScriptedCluster:
        cluster = ScriptedCluster(self.voters, self.learners)

        def first() -> str:
            cluster.clock.pauses.clear()
            return self.responses[0]

        cluster.script(self.call, first, *self.responses[1:])
        return cluster


UNCERTAIN = sorted(errors.UNCERTAIN)
CONFLICT_ERRORS = sorted(retries.CONFLICT_ERRORS - {errors.MEMBER_NOT_FOUND, errors.MEMBER_ID_EXISTS})
ID_TAKEN = (errors.MEMBER_NOT_FOUND, errors.MEMBER_ID_EXISTS)
FINAL = (errors.PERMISSION_DENIED, errors.AUTH_FAILED, errors.TLS_ERROR, errors.BAD_PEER_URL, errors.NO_SPACE)

CASES = [
    Case("acknowledged", (OK,)),
    # An applied change with a lost response is detected and not retried.
    Case("applied, response lost", (LOST,), pauses=(PAUSE,)),
    Case("applied during the pause", (LATE,), pauses=(PAUSE,)),
    Case("lost, then applied", (errors.TIMEOUT, LOST), requests=2, pauses=(PAUSE, 2 * PAUSE)),
    # An unapplied change is retried after rereading the member list.
    *(Case(f"{code}, then acknowledged", (code, OK), requests=2, pauses=(PAUSE,)) for code in UNCERTAIN),
    *(Case(f"{code} three times", (code,) * 3, errors.TIMEOUT, 3, (PAUSE, 2 * PAUSE)) for code in UNCERTAIN),
    *(Case(f"{code}, then acknowledged", (code, OK), requests=2, pauses=(PAUSE,)) for code in CONFLICT_ERRORS),
    *(Case(f"{code} three times", (code,) * 3, errors.SERVER_ERROR, 3, (PAUSE, 2 * PAUSE)) for code in CONFLICT_ERRORS),
    # A member ID depends on the peer URLs and the time in seconds, so the retry waits a second.
    *(Case(f"{code}, then acknowledged", (code, OK), requests=2, pauses=(1.1,)) for code in ID_TAKEN),
    *(Case(f"{code} three times", (code,) * 3, errors.SERVER_ERROR, 3, (1.1, 1.1)) for code in ID_TAKEN),
    # After a proxy error page, the outcome is unknown.
    Case("proxy error page, then acknowledged", (errors.NOT_ETCD, OK), requests=2, pauses=(PAUSE,)),
    Case("proxy error page three times", (errors.NOT_ETCD,) * 3, errors.NOT_ETCD, 3, (PAUSE, 2 * PAUSE)),
    # Permanent errors are not retried.
    *(Case(code, (code,), code) for code in FINAL),
    Case("not enough started", (errors.NOT_ENOUGH_STARTED,), "would_lose_quorum"),
    # etcd rejects changes while its peer connections are new.
    Case("unhealthy, then acknowledged", (errors.UNHEALTHY_CLUSTER, OK), requests=2, waits=("cluster_unsettled",)),
    Case("unhealthy, then response lost", (errors.UNHEALTHY_CLUSTER, LOST), requests=2, waits=("cluster_unsettled",)),
    # Promotions.
    Case("promoted", (OK,), goal=PROMOTE, call="promote", voters=3, learners=1),
    Case("promoted, response lost", (LOST,), goal=PROMOTE, call="promote", voters=3, learners=1, pauses=(PAUSE,)),
    Case(
        "not a learner",
        (errors.NOT_A_LEARNER,),
        "not_a_learner",
        goal=PROMOTE,
        call="promote",
        voters=3,
        learners=1,
    ),
    Case(
        "learner not ready, then promoted",
        (errors.LEARNER_NOT_READY, OK),
        requests=2,
        pauses=(PAUSE,),
        goal=PROMOTE,
        call="promote",
        voters=3,
        learners=1,
    ),
    # Removals.
    Case("removed", (OK,), goal=REMOVE, call="remove", voters=3),
    Case("removed, response lost", (LOST,), goal=REMOVE, call="remove", voters=3, pauses=(PAUSE,)),
    Case(
        "removal lost, then applied",
        (errors.TIMEOUT, OK),
        goal=REMOVE,
        call="remove",
        voters=3,
        requests=2,
        pauses=(PAUSE,),
    ),
    Case(
        "leadership is moved before the leader is removed",
        (OK,),
        goal=REMOVE_LEADER,
        call="move",
        voters=3,
        done=("move_leader", "remove"),
    ),
    Case(
        "leadership moved, response lost",
        (LOST,),
        goal=REMOVE_LEADER,
        call="move",
        voters=3,
        pauses=(PAUSE,),
        done=("move_leader", "remove"),
    ),
]
ACTIONS = {"add": "add_learner", "promote": "promote", "remove": "remove", "move": "move_leader"}
# The voters, the learners and the leader after a successful case.
RESULTS = {
    "add": ([1], [2], 1),
    "promote": ([1, 2, 3, 4], [], 1),
    "remove": ([1, 2], [], 1),
    "move": ([2, 3], [], 2),
}


def check(case: Case) -> None:
    cluster = case.cluster()
    before = cluster.state()
    result = run(cluster, case.goal)
    done = case.done if case.done is not None else (ACTIONS[case.call],)
    assert result.end == case.end, result
    if case.end == "done":
        assert result.done == done
        assert (cluster.voters, cluster.learners, cluster.leader) == RESULTS[case.call]
    else:
        assert result.done == ()
        # The record of an addition that may still be applied stays.
        assert {**cluster.state(), "leases": {}} == before
    assert cluster.count(case.call) == case.requests
    if case.goal == PROMOTE:
        # A promotion first waits for the evidence that the voting members can connect to the learner.
        assert result.waits == ("cluster_unsettled", *case.waits)
    else:
        assert result.waits == case.waits
    if not case.waits:
        assert [pause for pause in cluster.clock.pauses if pause != 0.02] == list(case.pauses)
    check_lock(cluster)


def check_lock(cluster: ScriptedCluster) -> None:
    """Asserts that each change and the observation before it hold the lock, and that the lock is released."""
    is_held = False
    has_observed = False
    for call in cluster.calls:
        if call in LOCKING:
            is_held = call == "lock"
            has_observed = False
        elif call == "status":
            has_observed = is_held
        else:
            assert is_held, cluster.calls
            assert has_observed, cluster.calls
            has_observed = False
    assert not is_held, cluster.calls
    assert cluster.lease_ends == 0.0


@pytest.mark.parametrize("case", CASES, ids=lambda case: case.name)
def test_responses_determine_retries_and_outcome(case: Case):
    check(case)


def test_exhausted_retries_report_that_the_change_may_still_be_applied():
    result = run(ScriptedCluster(1, add=[errors.TIMEOUT] * 3), ADD)
    assert "tried 3 times" in result.message
    assert "may still be applied" in result.message


def test_refusal_after_a_lost_response_becomes_an_error():
    """The cluster loses quorum after the request is sent, so etcd may apply it when quorum returns."""
    cluster = ScriptedCluster(3)

    def lost() -> str:
        cluster.confirms_lists = False
        return errors.TIMEOUT

    cluster.script("remove", lost)
    result = run(cluster, REMOVE)
    assert result.end == errors.TIMEOUT
    assert result.message.endswith("; the request to remove m3 got no response and may still be applied")


def test_check_mode_sends_no_mutating_request():
    cluster = ScriptedCluster(3)
    assert run(cluster, REMOVE_LEADER, check_mode=True) == Result("done", (), ())
    assert set(cluster.calls) == {"status"}


def test_no_lock_is_acquired_without_changes():
    cluster = ScriptedCluster(3)
    assert run(cluster, Goal(PRESENT, Identity("m1"))) == Result("done", (), ())
    assert set(cluster.calls) == {"status"}


# -- other runs --------------------------------------------------------------------------------------------------------


def test_concurrent_addition_is_not_reported_as_done():
    cluster = ScriptedCluster(1)

    def add_concurrently() -> str:
        cluster.add(NEW)
        return errors.PEER_URL_EXISTS

    cluster.script("add", add_concurrently)
    assert run(cluster, ADD) == Result("done", (), ())
    assert cluster.count("add") == 1
    assert (cluster.voters, cluster.learners) == ([1], [2])


def test_conflict_on_retry_is_reported_as_done():
    """The first request got no response, so it may have added the member."""
    cluster = ScriptedCluster(1)

    def add_concurrently() -> str:
        cluster.add(NEW)
        return errors.PEER_URL_EXISTS

    cluster.script("add", errors.TIMEOUT, add_concurrently)
    assert run(cluster, ADD).done == ("add_learner",)
    assert (cluster.voters, cluster.learners) == ([1], [2])


def test_learner_of_a_concurrent_run_is_not_removed():
    """The other run's learner blocks this addition."""
    cluster = ScriptedCluster(3)
    cluster.script("lock", lambda: cluster.add((peer_url(8),)))
    result = run(cluster, ADD, wait_timeout=3)
    assert (result.end, result.done, cluster.count("add"), cluster.count("remove")) == ("another_learner", (), 0, 0)
    assert len(cluster.members) == 4


def test_concurrently_replaced_member_is_not_removed():
    """Another run removes m3 and adds it again, with the same name and address, while this one waits for the lock."""
    cluster = ScriptedCluster(3)

    def replaced() -> None:
        del cluster.members[3]
        cluster.members[33] = Member(33, "m3", (peer_url(3),), (), True)

    cluster.script("lock", replaced)
    assert run(cluster, REMOVE) == Result("done", (), ())
    assert 33 in cluster.members


def test_change_applied_after_a_rejected_retry_counts_as_done():
    cluster = ScriptedCluster(3)

    def late() -> str:
        cluster.clock.on_sleep.append(lambda: cluster.members.pop(3))
        return errors.UNHEALTHY_CLUSTER

    cluster.script("remove", errors.TIMEOUT, late)
    assert run(cluster, REMOVE).done == ("remove",)
    assert cluster.voters == [1, 2]


def test_waits_for_the_lock_of_another_run():
    cluster = ScriptedCluster(1)
    cluster.lease_ends = cluster.clock.now + 4
    result = run(cluster, ADD)
    assert (result.end, result.waits) == ("done", ("cluster_unsettled",))
    assert cluster.clock.now >= 104
    assert cluster.count("add") == 1
    assert (cluster.voters, cluster.learners) == ([1], [2])


def test_lock_wait_does_not_shorten_the_wait_for_an_unsettled_cluster():
    """Both waits have the same code, and the second may last 15 s."""
    cluster = ScriptedCluster(1, add=[errors.UNHEALTHY_CLUSTER, OK])
    cluster.lease_ends = cluster.clock.now + 20
    result = run(cluster, ADD)
    assert (result.end, result.waits) == ("done", ("cluster_unsettled", "cluster_unsettled"))
    assert (cluster.voters, cluster.learners) == ([1], [2])


def test_lock_wait_times_out():
    cluster = ScriptedCluster(1)
    cluster.lease_ends = cluster.clock.now + 1000
    result = run(cluster, ADD, wait_timeout=8)
    assert (result.end, result.done, cluster.count("add")) == ("cluster_unsettled", (), 0)
    assert "another run is changing" in result.message
    assert 107 < cluster.clock.now < 110
    assert (cluster.learners, cluster.is_locked) == ([], True)


def test_lock_with_a_lost_response_is_acquired_after_it_expires():
    cluster = ScriptedCluster(1, lock=[LOST])
    result = run(cluster, ADD)
    assert (result.end, result.done) == ("done", ("add_learner",))
    assert result.waits == ("cluster_unsettled",)
    assert (cluster.voters, cluster.learners) == ([1], [2])


def test_alarm_that_blocks_leases_does_not_block_changes():
    cluster = ScriptedCluster(3, lock=[errors.NO_SPACE])
    assert run(cluster, REMOVE).done == ("remove",)
    assert cluster.count("unlock") == 0
    assert cluster.voters == [1, 2]


# -- endpoints ---------------------------------------------------------------------------------------------------------


def test_rejected_change_is_retried_on_another_member():
    cluster = ScriptedCluster(3, add=[errors.UNHEALTHY_CLUSTER, OK])
    assert run(cluster, ADD).end == "done"
    first, second = (url for url, call in zip(cluster.request_urls, changes(cluster)) if call == "add")
    assert first != second
    assert (cluster.voters, cluster.learners) == ([1, 2, 3], [4])


def test_promotion_is_sent_to_the_leader_despite_nospace():
    """With authentication enabled, old etcd versions reject a promotion on a follower."""
    cluster = ScriptedCluster(3, 1)
    cluster.alarms = {Alarm(1, "NOSPACE")}
    assert run(cluster, PROMOTE).end == "done"
    assert "10.0.0.1:" in dict(zip(changes(cluster), cluster.request_urls))["promote"]
    assert cluster.voters == [1, 2, 3, 4]


def changes(cluster: ScriptedCluster) -> list[str]:
    return [call for call in cluster.calls if call != "status"]


@pytest.mark.parametrize("move_leader", [True, False])
def test_removal_is_not_sent_to_the_removed_member(move_leader):
    cluster = ScriptedCluster(3)
    assert run(cluster, replace(REMOVE_LEADER, move_leader=move_leader)).end == "done"
    asked = dict(zip(changes(cluster), cluster.request_urls))
    assert "10.0.0.1:" not in asked["remove"]
    assert cluster.voters == [2, 3]


def test_removed_member_is_not_queried():
    """A status request makes it panic while it shuts down (up to 3.7.3)."""
    cluster = ScriptedCluster(3)
    assert run(cluster, REMOVE).end == "done"
    assert cluster.queried_non_members == []
    assert cluster.voters == [1, 2]


def test_unconfirmed_member_list_is_refused():
    """Each member reports a leader and a member list, but both may be stale."""
    cluster = ScriptedCluster(3)
    cluster.confirms_lists = False
    assert run(cluster, ADD).end == "no_quorum"
    assert changes(cluster) == []


@pytest.mark.parametrize(
    ("voters", "partitioned", "end", "remaining"),
    [
        pytest.param(3, {2}, "would_lose_quorum", [1, 2, 3], id="the other follower of three"),
        pytest.param(3, {3}, "done", [1, 2], id="the removed member"),
        pytest.param(5, {2, 4}, "would_lose_quorum", [1, 2, 3, 4, 5], id="two other followers of five"),
    ],
)
def test_voter_in_a_one_way_partition_counts_as_down(voters, partitioned, end, remaining):
    cluster = ScriptedCluster(voters)
    cluster.one_way_partitioned = partitioned

    assert run(cluster, REMOVE).end == end
    assert cluster.voters == remaining


def test_dropped_read_is_not_a_one_way_partition():
    cluster = ScriptedCluster(3)
    cluster.dropping_reads = {2}

    assert run(cluster, REMOVE).end == "done"
    assert cluster.voters == [1, 2]


def test_wait_for_an_unsettled_cluster_times_out():
    cluster = ScriptedCluster(3, add=[errors.UNHEALTHY_CLUSTER] * 500)
    result = run(cluster, ADD)
    assert (result.end, result.done) == ("cluster_unsettled", ())
    assert 114 < cluster.clock.now < 117


def test_unresponsive_cluster_gets_time_for_an_election():
    cluster = ScriptedCluster(1)

    def falls_silent() -> str:
        cluster.is_silent = True
        cluster.clock.on_sleep.append(lambda: setattr(cluster, "is_silent", False))
        return errors.TIMEOUT

    cluster.script("add", falls_silent, OK)
    assert run(cluster, ADD).done == ("add_learner",)
    assert (cluster.voters, cluster.learners) == ([1], [2])


@pytest.mark.parametrize(("times", "end"), [(3, "done"), (1000, "no_quorum")])
def test_login_failure_gets_time_for_an_election(times, end, monkeypatch):
    """This also applies to the first observation."""
    leaderless = EndpointHealth("http://10.0.0.1:2379", unhealthy_reason="RAFT NO LEADER")
    cluster = ScriptedCluster(1)
    refused = [login_unavailable((leaderless,))] * times
    observe = apply_module.observe

    def observe_after_refusals(pool, on_wait):
        if refused:
            raise Refused(refused.pop())
        return observe(pool)

    monkeypatch.setattr(apply_module, "observe", observe_after_refusals)
    result = run(cluster, ADD)
    assert (result.end, result.waits[0]) == (end, "no_quorum")
    assert cluster.clock.now < 107


def test_stalled_learner_fails_before_the_wait_timeout():
    cluster = ScriptedCluster(3, 1)
    cluster.raft_indexes[1] = 9000
    result = run(cluster, PROMOTE, wait_timeout=600.0)
    assert (result.end, result.done) == ("learner_stalled", ())
    assert 130 < cluster.clock.now < 135
    assert cluster.learners == [4]


def test_promotion_waits_for_a_long_snapshot_transfer():
    cluster = ScriptedCluster(3, 1)
    cluster.snapshot_until = {4: cluster.clock.now + 100}
    assert run(cluster, PROMOTE, wait_timeout=900.0).done == ("promote",)
    assert cluster.voters == [1, 2, 3, 4]


@pytest.mark.parametrize(
    ("fault", "end", "seconds"),
    [
        ({}, "learner_not_ready", 150),
        ({"up_at": {(1, 4): float("inf")}}, "learner_not_live", 30),
        ({"snapshot_failures": lambda now: int((now - 100) / 20)}, "learner_stalled", 90),
        ({"serves_metrics": False}, "learner_not_live", 30 + 102),
    ],
    ids=["slow", "dead", "starts over", "no metrics"],
)
def test_the_wait_for_a_snapshot_of_1_gib_ends(fault, end, seconds):
    cluster = ScriptedCluster(3, 1)
    cluster.sizes = {1: 1 << 30}
    cluster.snapshot_until = {4: float("inf")}
    vars(cluster).update(fault)
    result = run(cluster, PROMOTE, wait_timeout=150.0)
    assert (result.end, cluster.clock.now - 100) == (end, pytest.approx(seconds, abs=2))
    assert cluster.learners == [4]


def test_without_metrics_the_peer_urls_are_probed():
    cluster = ScriptedCluster(3, 1)
    cluster.serves_metrics = False
    cluster.probes = {peer_url(1): Probe(peer_url(1), True)}
    assert run(cluster, PROMOTE).end == "peer_url_unreachable"
    assert cluster.learners == [4]


@pytest.mark.parametrize("voters", [2, 3])
def test_a_task_without_changes_reads_the_lost_votes(voters):
    cluster = ScriptedCluster(voters)
    cluster.version = "3.6.18"
    cluster.raft_learners = {2}
    assert run(cluster, Goal(PROMOTED, Identity("m2"))).end == "not_a_voter"


def test_a_learner_has_time_to_load_a_large_database():
    """Its raft index stays 0 meanwhile, which may take five minutes for 3 GiB."""
    cluster = ScriptedCluster(3, 1)
    cluster.sizes = {1: 3 << 30}
    cluster.raft_indexes = {1: 9000, 4: 0}
    result = run(cluster, PROMOTE, wait_timeout=600.0)
    assert result.end == "learner_stalled"
    assert 435 < cluster.clock.now < 440
    assert cluster.learners == [4]


def test_repeated_lock_expiry_fails_the_run():
    """An observation that outlasts the lock must not be acted on."""
    cluster = ScriptedCluster(1)

    def expire_lock() -> None:
        cluster.clock.now += 1000

    cluster.script("unlock", *[OK] * 20)
    for _ in range(20):
        cluster.script("lock", expire_lock)
    found = run(cluster, ADD)
    assert found.end == errors.TIMEOUT
    assert "lock expired" in found.message
    assert cluster.count("add") == 0


def test_accepted_quorum_loss_ends_the_run_without_waiting():
    """A second voting member counts towards quorum as soon as it is added, before it starts."""
    cluster = ScriptedCluster(1)
    goal = Goal(PRESENT, Identity("m9", NEW), learner=False, accept=frozenset({"would_lose_quorum"}))
    assert run(cluster, goal) == Result("done", ("add_voter",), ())
    assert (cluster.voters, cluster.learners) == ([1, 2], [])


def test_propagation_timeout_warns_about_the_lagging_member():
    cluster = ScriptedCluster(3)
    cluster.behind[2] = tuple(cluster.members.values())
    outcome = apply(cluster, cluster.pool(), ADD)
    assert steps(outcome.done) == ("add_learner",)
    (warning,) = outcome.warnings
    assert warning == "The request to add m9 as a learner succeeded, but has not propagated to m2 yet."
    assert (cluster.voters, cluster.learners) == ([1, 2, 3], [4])


def test_removal_waits_for_a_member_that_still_lists_the_removed_one():
    cluster = ScriptedCluster(3)
    cluster.behind[2] = tuple(cluster.members.values())
    warnings = apply(cluster, cluster.pool(), REMOVE).warnings
    assert any("not propagated to m2" in str(warning) for warning in warnings)
    assert cluster.voters == [1, 2]


def test_unresponsive_cluster_fails_the_run_and_reports_completed_steps():
    cluster = ScriptedCluster(3)
    cluster.script("move", lambda: cluster.clock.on_sleep.append(lambda: None))

    def silenced() -> str:
        cluster.is_silent = True
        return errors.TIMEOUT

    cluster.script("remove", silenced)
    result = run(cluster, REMOVE_LEADER)
    assert (result.end, result.done) == (errors.CONNECTION_REFUSED, ("move_leader",))
    assert result.waits == ("no_quorum",)
    assert (cluster.voters, cluster.leader) == ([1, 2, 3], 2)


@pytest.mark.parametrize(
    ("check_mode", "has_quorum", "end", "writes"),
    [
        (False, True, "learner_not_live", True),
        (True, True, "learner_not_live", False),
        (False, False, "no_quorum", False),
    ],
)
def test_wait_for_a_silent_learner_advances_the_log_and_still_stalls(check_mode, has_quorum, end, writes):
    cluster = ScriptedCluster(3, learners=1)
    cluster.members[4] = replace(cluster.members[4], client_urls=("http://10.0.0.9:2379",))
    cluster.confirms_lists = has_quorum
    with mock.patch.object(ScriptedEndpoint, "alarms", side_effect=errors.EtcdError(errors.TIMEOUT, "lost")) as alarms:
        assert run(cluster, PROMOTE, 600, check_mode).end == end
    assert alarms.called is writes
    assert sum(cluster.clock.pauses) < 31
    assert cluster.learners == [4]


def test_a_promotion_waits_for_the_evidence_beyond_its_timeout():
    cluster = ScriptedCluster(3, learners=1)
    cluster.up_at[1, 4] = cluster.clock.now + 3

    assert run(cluster, PROMOTE, wait_timeout=0) == Result("done", ("promote",), ("cluster_unsettled",))
    assert cluster.count("probe") == 0
    assert cluster.voters == [1, 2, 3, 4]


def test_a_learner_is_not_promoted_on_metrics_that_do_not_show_the_fault_yet():
    cluster = ScriptedCluster(1, learners=1)
    shows_at = cluster.clock.now + 5
    cluster.link = lambda _source, _target: PeerCounters(cluster.clock.now < shows_at, 2, 0.001)

    assert run(cluster, Goal(PROMOTED, Identity("m2"))).end == "peer_url_unreachable"
    assert cluster.count("promote") == 0


@pytest.mark.parametrize(("seconds", "end", "probes"), [(20, "done", 0), (50, "peer_url_unreachable", 1)])
def test_a_broken_link_is_awaited_until_the_stall_timeout_and_then_probed(seconds, end, probes):
    cluster = ScriptedCluster(3, learners=1)
    cluster.up_at[2, 4] = cluster.clock.now + seconds

    result = run(cluster, PROMOTE)

    assert (result.end, result.waits[:2]) == (end, ("cluster_unsettled", "peer_url_unreachable"))
    assert cluster.count("probe") == probes
    assert (4 in cluster.voters) == (end == "done")


@pytest.mark.parametrize(("seconds", "end"), [(2, "done"), (60, "would_lose_quorum")])
def test_followers_that_are_reconnecting_do_not_prevent_the_removal_of_the_leader(seconds, end):
    cluster = ScriptedCluster(3)
    cluster.up_at = dict.fromkeys([(2, 3), (3, 2)], cluster.clock.now + seconds)

    assert run(cluster, REMOVE_LEADER).end == end
    assert (1 not in cluster.voters) == (end == "done")


def test_the_lock_is_renewed_while_a_link_is_undecided():
    cluster = ScriptedCluster(5)

    def break_link():
        cluster.up_at[4, 5] = cluster.clock.now + 1000

    cluster.script("lock", break_link)
    pool = cluster.pool()
    pool.connection = replace(pool.connection, request_timeout=1.5)

    outcome = apply(cluster, pool, REMOVE)

    assert (steps(outcome.done), outcome.waits) == (("remove",), ())
    assert cluster.voters == [1, 2, 4, 5]


def test_repair_does_not_wait_long_for_an_abandoned_join():
    cluster = ScriptedCluster(3)
    cluster.members[4] = Member(4, "m4", (peer_url(4),))  # down
    cluster.add((peer_url(5),))
    cluster.link = lambda _source, target: PeerCounters(target <= 3, 2, 0.001)
    began = cluster.clock.now
    result = run(cluster, Goal(ABSENT, Identity("m4")), wait_timeout=120)
    assert (result.end, result.done) == ("another_learner", ())
    assert STALLED_JOIN_SECONDS <= cluster.clock.now - began < 2 * STALLED_JOIN_SECONDS
    assert (cluster.voters, cluster.learners) == ([1, 2, 3, 4], [5])


def test_progress_restarts_the_limit_of_a_stalled_wait():
    clock = Clock()
    waiter = Waiter(clock, 120, 60)
    for stall in (Stall(15, (1,)), Stall(15, (2,)), None, None, Stall(15, (2,)), Stall(15, (2,))):
        refusal = Refusal("another_learner", "", "", stall=stall)
        waiter.wait_out(refusal, UNKNOWN_CLUSTER)
        clock.sleep(10)
    with pytest.raises(Refused):
        waiter.wait_out(refusal, UNKNOWN_CLUSTER)


def test_the_election_after_a_slow_first_start_has_its_own_limit():
    clock = Clock()
    waiter = Waiter(clock, 120, 60)
    election = Refusal("no_quorum", "", "")
    waiter.wait_out(election._replace(passing=True), UNKNOWN_CLUSTER)
    clock.sleep(3 * ELECTION_WAIT_SECONDS)

    waiter.wait_out(election, UNKNOWN_CLUSTER)

    clock.sleep(ELECTION_WAIT_SECONDS)
    with pytest.raises(Refused):
        waiter.wait_out(election, UNKNOWN_CLUSTER)
    assert [wait.code for wait in waiter.waits] == ["no_quorum"]
