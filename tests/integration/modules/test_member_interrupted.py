# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Runs that are killed at any of their requests, and answers that are lost: the next run finishes the job, once.

The lock works the same on every release, so its tests use `etcd_cluster`, which runs only the newest.
"""

from __future__ import annotations

import contextlib
import threading
from collections.abc import Callable, Iterator, Mapping
from dataclasses import dataclass

import pytest

from etcd_testbed import Cluster, Member
from etcd_testbed.gateway import GatewayError
from etcd_testbed.recording_proxy import Recorded
from tests.support.timing import NEVER, on_first_wait

from .driver import arguments_of, ensure, listed, untouched, voters, writable
from .module_process import ModuleProcess
from .recorded import ADDITION, Recording, recorded

LEASE = int.from_bytes(b"qrm.etcd", "big")


def expire_lock(cluster: Cluster) -> None:
    """Revokes the lock that a killed run has left, instead of waiting for it to expire."""
    with contextlib.suppress(GatewayError):
        cluster.leader.gateway.call("/kv/lease/revoke", {"ID": str(LEASE)})


# -- killed at every request -------------------------------------------------------------------------------------------


@dataclass(frozen=True)
class Job:
    """A change, the initial cluster, and the expected requests and members."""

    name: str
    state: dict[str, object]
    target: Callable[[Cluster], tuple[Member, dict]]
    changes: tuple[str, ...]
    goal: Callable[[Cluster, Member], dict[str, str]]


def _add(cluster: Cluster) -> tuple[Member, dict]:
    return cluster.spare(), {}


JOBS = [
    Job(
        "add",
        {"size": 1},
        _add,
        ("/cluster/member/add",),
        lambda cluster, host: {**voters("etcd1"), host.name: "unstarted learner"},
    ),
    Job(
        "promote",
        {"size": 1, "learners": 1},
        lambda cluster: (cluster.learners[0], {"state": "promoted"}),
        ("/cluster/member/promote",),
        lambda cluster, host: voters("etcd1", host),
    ),
    Job(
        "remove the leader",
        {"size": 3, "timing": "default"},
        lambda cluster: (cluster.leader, {"state": "absent"}),
        ("/maintenance/transfer-leadership", "/cluster/member/remove"),
        lambda cluster, host: voters(*(member for member in cluster.members if member is not host)),
    ),
]
MOMENTS = ["before etcd sees it", "before its answer arrives"]


@contextlib.contextmanager
def prepared_cluster(job: Job) -> Iterator[tuple[Cluster, Recording, Member, dict]]:
    """Yields a cluster of the newest release, its request recording, the target, and the module arguments."""
    with Cluster(**job.state, strict=False) as cluster, recorded(cluster) as recording:  # type: ignore[arg-type]
        host, options = job.target(cluster)
        yield (
            cluster,
            recording,
            host,
            arguments_of(cluster, host, **{**recording.connection, **options, "request_timeout": 5}),
        )


def paths_of_an_undisturbed_run(job: Job) -> dict[str, bool]:
    """Runs the job, and maps the path of each request to whether it is mutating."""
    with prepared_cluster(job) as (cluster, recording, host, arguments):
        run = ModuleProcess("etcd_member", arguments).wait()
        assert run is not None
        assert run.changed, run
        assert sorted(recording.changes) == sorted(job.changes)
        assert listed(cluster) == job.goal(cluster, host)
        return {request.path: request.is_mutating for request in recording.requests}


def kill_and_rerun(job: Job, path: str, number: int, forwarded: bool) -> bool:
    """Kills a run at request `number` to the path, and asserts that a second run completes the job.

    Returns whether the first run sent that many requests, and so was killed.
    """
    with prepared_cluster(job) as (cluster, recording, host, arguments):
        killed: list[int] = []

        def kill(request_number: int, request: Recorded) -> None:
            if request_number == number:
                process.kill()
                killed.append(request_number)

        recording.at_each(kill, path, forwarded)
        process = ModuleProcess("etcd_member", arguments)
        process.wait()
        assert len(cluster.member_list()) <= len(cluster.members), "a member was added twice"
        expire_lock(cluster)
        recording.forget()
        if host.name in listed(cluster) and not host.was_started:
            by_name = ensure(cluster, name=host.name, state="absent", check_mode=True)
            assert by_name.planned == ["remove"], "the member has no record"

        again = ensure(None, **arguments)

        where = f"killed at request {number} of {path}"
        assert again.ok, (where, again)
        assert listed(cluster) == job.goal(cluster, host), where
        assert ensure(None, **arguments).changed is False, where
        assert writable(cluster), where
        return bool(killed)


def kill_at_each_request(job: Job, paths: Mapping[str, bool], forwarded: bool) -> dict[str, int]:
    """Kills a run at each mutating request, and at the first read of each path. Returns the number of kills by path.

    One read is enough, because the next run sees only the changes that the killed run has made.
    """
    kills = dict.fromkeys(paths, 0)
    for path, is_mutating in paths.items():
        while kill_and_rerun(job, path, kills[path] + 1, forwarded):
            kills[path] += 1
            if not is_mutating:
                break
    return kills


@pytest.mark.slow
@pytest.mark.parametrize("job", JOBS, ids=lambda job: job.name)
@pytest.mark.expensive
def test_a_run_that_is_killed_before_any_of_its_requests_is_finished_by_the_next(job: Job):
    kills = kill_at_each_request(job, paths_of_an_undisturbed_run(job), forwarded=False)
    assert min(kills.values()) >= 1, kills
    assert [kills[path] for path in job.changes] == [1] * len(job.changes)
    assert {"/maintenance/status", "/cluster/member/list"} <= kills.keys()


@pytest.mark.slow
@pytest.mark.parametrize("job", JOBS, ids=lambda job: job.name)
def test_run_killed_before_a_response_is_finished_by_the_next(job: Job):
    """Reads are omitted: a kill after a read is equivalent to a kill before the next request."""
    changes = {path: True for path, is_mutating in paths_of_an_undisturbed_run(job).items() if is_mutating}
    kills = kill_at_each_request(job, changes, forwarded=True)
    assert {"/lease/grant", "/kv/lease/revoke", *job.changes} <= kills.keys()
    assert min(kills.values()) >= 1, kills


@pytest.mark.slow
@pytest.mark.etcd(size=1)
def test_the_lock_of_a_killed_run_delays_the_next_run_and_no_more(etcd_cluster: Cluster):
    host = etcd_cluster.spare()
    with recorded(etcd_cluster) as recording:
        arguments = killed_at(
            recording, "/lease/grant", arguments_of(etcd_cluster, host, **recording.connection, request_timeout=3)
        )
        again = ensure(None, **arguments)
    assert again.ok, again
    assert again.waited_for == ["cluster_unsettled"]
    assert listed(etcd_cluster)[host.name] == "unstarted learner"


@pytest.mark.etcd(size=1)
def test_the_lock_of_a_killed_run_does_not_delay_a_run_that_has_nothing_to_do(cluster: Cluster):
    with recorded(cluster) as recording:
        arguments = killed_at(
            recording,
            "/cluster/member/add",
            arguments_of(cluster, cluster.spare(), **recording.connection, request_timeout=NEVER),
        )
        again = ensure(None, **arguments)
    assert again.changed is False
    assert again.waited_for == []


def killed_at(recording: Recording, path: str, arguments: dict) -> dict:
    """Runs the module and kills it when etcd has carried that request out; returns its arguments."""
    (proxy,) = recording.proxies.values()
    process = ModuleProcess("etcd_member", arguments)
    proxy.call(1, lambda _: process.kill(), path=path, forwarded=True)
    assert process.wait() is None
    return arguments


# -- answers that are lost ---------------------------------------------------------------------------------------------

LOSSES = ["cut off", "never answered"]


def lose(recording: Recording, path: str, loss: str) -> None:
    """Drops the response to the first request to the path, after etcd has applied it."""
    for proxy in recording.proxies.values():
        if loss == "cut off":
            proxy.cut_off(1, path, forwarded=True)
        else:
            proxy.call(1, lambda _: None, path, forwarded=True)
            proxy.hang(1, path, forwarded=True)


@pytest.mark.parametrize("loss", LOSSES)
@pytest.mark.etcd(size=1)
def test_an_addition_whose_answer_was_lost_is_found_in_the_list(cluster: Cluster, loss: str):
    host = cluster.spare()
    with recorded(cluster) as recording:
        lose(recording, "/cluster/member/add", loss)
        run = ensure(cluster, host, **recording.connection, request_timeout=3)
        assert recording.changes == ["/cluster/member/add"]
    assert run.changed, run
    assert run.done == ["add_learner"]
    assert run["environment"]["ETCD_NAME"] == host.name
    assert listed(cluster) == {**voters("etcd1"), host.name: "unstarted learner"}


@pytest.mark.parametrize("loss", LOSSES)
@pytest.mark.etcd(size=1, learners=1)
def test_a_promotion_whose_answer_was_lost_is_found_in_the_list(cluster: Cluster, loss: str):
    (learner,) = cluster.learners
    with recorded(cluster) as recording:
        lose(recording, "/cluster/member/promote", loss)
        run = ensure(cluster, learner, state="promoted", **recording.connection, request_timeout=3)
        assert recording.changes == ["/cluster/member/promote"]
    assert run.done == ["promote"], run
    assert listed(cluster) == voters("etcd1", learner)


@pytest.mark.parametrize("loss", LOSSES)
@pytest.mark.etcd(size=3, strict=False, timing="default")
def test_a_removal_whose_answer_was_lost_is_found_in_the_list(cluster: Cluster, loss: str):
    with recorded(cluster) as recording:
        follower = cluster.followers[0]
        lose(recording, "/cluster/member/remove", loss)
        run = ensure(cluster, follower, state="absent", **recording.connection, request_timeout=3)
        assert recording.changes == ["/cluster/member/remove"]
    assert run.done == ["remove"], run
    assert follower.name not in listed(cluster)


@pytest.mark.parametrize("loss", LOSSES)
@pytest.mark.etcd(size=3, strict=False, timing="default")
def test_leadership_transfer_with_a_lost_response_is_followed_by_the_removal(cluster: Cluster, loss: str):
    with recorded(cluster) as recording:
        leader = cluster.leader
        lose(recording, "/maintenance/transfer-leadership", loss)
        run = ensure(cluster, leader, state="absent", **recording.connection, request_timeout=3)
        assert recording.changes.count("/cluster/member/remove") == 1
    assert run.done == ["move_leader", "remove"], run
    assert leader.name not in listed(cluster)


@pytest.mark.etcd(size=1)
def test_undelivered_addition_is_retried(cluster: Cluster):
    host = cluster.spare()
    with recorded(cluster) as recording:
        for proxy in recording.proxies.values():
            proxy.cut_off(1, "/cluster/member/add")
        run = ensure(cluster, host, **recording.connection, request_timeout=3)
        assert recording.changes == ["/cluster/member/add"] * 2
    assert run.done == ["add_learner"], run
    assert listed(cluster) == {**voters("etcd1"), host.name: "unstarted learner"}


@pytest.mark.etcd(size=1)
def test_an_addition_that_never_reaches_etcd_is_reported_as_not_done(cluster: Cluster):
    with recorded(cluster) as recording, untouched(cluster):
        for proxy in recording.proxies.values():
            for number in range(1, 10):
                proxy.cut_off(number, "/cluster/member/add")
        run = ensure(cluster, cluster.spare(), **recording.connection, request_timeout=3)
    assert not run.ok
    assert run.error in ("timeout", "connection_refused"), run
    assert run["changed"] is False
    assert run["done"] == []


@pytest.mark.slow
@pytest.mark.parametrize("loss", ["cut off", "late"])
@pytest.mark.etcd(size=1)
def test_lock_with_a_lost_response_is_acquired_after_it_expires(etcd_cluster: Cluster, loss: str):
    host = etcd_cluster.spare()
    timed_out = threading.Event()
    with on_first_wait(timed_out.set), recorded(etcd_cluster) as recording:
        for proxy in recording.proxies.values():
            if loss == "cut off":
                proxy.cut_off(1, "/lease/grant", forwarded=True)
            else:
                proxy.call(1, lambda _: timed_out.wait(60), "/lease/grant", forwarded=True)
        run = ensure(etcd_cluster, host, **recording.connection, request_timeout=3)
    assert run.done == ["add_learner"], run
    assert recording.changes == ["/cluster/member/add"]
    assert run.waited_for == ["cluster_unsettled"]
    assert "whose response was lost" in run["waits"][0]["message"]
    assert listed(etcd_cluster) == {**voters("etcd1"), host.name: "unstarted learner"}


@pytest.mark.etcd(size=1)
def test_undelivered_lock_request_is_retried(etcd_cluster: Cluster):
    host = etcd_cluster.spare()
    with recorded(etcd_cluster) as recording:
        for proxy in recording.proxies.values():
            proxy.cut_off(1, "/lease/grant")
        run = ensure(etcd_cluster, host, **recording.connection)
        assert recording.mutating == ["/lease/grant", *ADDITION]
    assert run.done == ["add_learner"], run


@pytest.mark.etcd(size=1)
def test_lock_request_fails_after_three_attempts(etcd_cluster: Cluster):
    with recorded(etcd_cluster) as recording, untouched(etcd_cluster):
        for proxy in recording.proxies.values():
            for number in range(1, 10):
                proxy.cut_off(number, "/lease/grant")
        run = ensure(etcd_cluster, etcd_cluster.spare(), **recording.connection)
        assert recording.mutating == ["/lease/grant"] * 3
    assert run.error == "connection_refused", run
    assert run["changed"] is False


@pytest.mark.slow
@pytest.mark.parametrize("path", ["/lease/grant", "/cluster/member/add"])
@pytest.mark.etcd(size=1)
def test_run_continues_after_the_cluster_pauses(etcd_cluster: Cluster, path: str):
    host = etcd_cluster.spare()
    with recorded(etcd_cluster) as recording:
        recording.proxies["etcd1"].call(1, lambda _: etcd_cluster["etcd1"].pause(), path, forwarded=True)
        with on_first_wait(etcd_cluster["etcd1"].resume):
            run = ensure(etcd_cluster, host, **recording.connection, request_timeout=3)
        assert recording.changes == ["/cluster/member/add"]
    assert run.done == ["add_learner"], run
    assert listed(etcd_cluster) == {**voters("etcd1"), host.name: "unstarted learner"}


@pytest.mark.slow
@pytest.mark.etcd(size=1)
def test_run_times_out_if_the_cluster_stays_paused(etcd_cluster: Cluster):
    with recorded(etcd_cluster) as recording:
        recording.proxies["etcd1"].call(1, lambda _: etcd_cluster["etcd1"].pause(), "/lease/grant", forwarded=True)
        run = ensure(etcd_cluster, etcd_cluster.spare(), **recording.connection, request_timeout=3, wait_timeout=NEVER)
        etcd_cluster["etcd1"].resume()
    assert run.error == "timeout", run
    assert run["waits"][-1]["code"] == "no_quorum"


# -- concurrent changes between the observation and the request --------------------------------------------------------


def just_before_the_addition(recording: Recording, action: Callable[[], object]) -> None:
    def overtake(_: Recorded) -> None:
        action()

    (proxy,) = recording.proxies.values()
    proxy.call(1, overtake, "/cluster/member/add")


@pytest.mark.etcd(size=1, strict=False)
def test_concurrent_addition_of_another_learner_blocks_the_addition(cluster: Cluster):
    other_host = cluster.spare("other")
    host = cluster.spare("ours")
    with recorded(cluster) as recording:
        just_before_the_addition(
            recording, lambda: cluster.leader.gateway.member_add([other_host.peer_url], learner=True)
        )
        run = ensure(cluster, host, **recording.connection, wait_timeout=1)
    assert run.refusal == "another_learner", run
    assert run["changed"] is False
    assert listed(cluster) == {**voters("etcd1"), "other": "unstarted learner"}


@pytest.mark.etcd(size=1, strict=False)
def test_concurrent_addition_of_the_same_member_reports_no_change(cluster: Cluster):
    host = cluster.spare()
    with recorded(cluster) as recording:
        just_before_the_addition(recording, lambda: cluster.leader.gateway.member_add([host.peer_url], learner=True))
        run = ensure(cluster, host, **recording.connection)
    assert run.ok, run
    assert run.changed is False
    assert run["environment"]["ETCD_NAME"] == host.name
    assert listed(cluster) == {**voters("etcd1"), host.name: "unstarted learner"}


@pytest.mark.etcd(size=3, strict=False)
def test_concurrent_removal_of_the_same_member_reports_no_change(cluster: Cluster):
    with recorded(cluster) as recording:
        follower = cluster.followers[0]
        follower_id = follower.member_id or 0
        done: list[int] = []

        def overtake(_: object) -> None:
            if not done:
                done.append(1)
                cluster.leader.gateway.member_remove(follower_id)

        for proxy in recording.proxies.values():
            proxy.call(1, overtake, "/cluster/member/remove")
        run = ensure(cluster, follower, state="absent", **recording.connection)
    assert run.ok, run
    assert run.changed is False
    assert follower.name not in listed(cluster)


@pytest.mark.etcd(size=3, strict=False, timing="default")
def test_removal_is_refused_if_a_voter_fails_after_the_leadership_transfer(cluster: Cluster):
    """Quorum is checked again before each step."""
    with recorded(cluster) as recording:
        leader = cluster.leader
        bystander = cluster.followers[0]
        for proxy in recording.proxies.values():
            proxy.call(1, lambda _: bystander.kill(), "/maintenance/transfer-leadership", forwarded=True)
        run = ensure(cluster, leader, state="absent", **recording.connection, request_timeout=3)
    if bystander.is_running:  # it has become the leader, and was not killed
        pytest.fail("the hand-over was not asked for")
    assert run.refusal == "would_lose_quorum", run
    assert [step["action"] for step in run["done"]] in (["move_leader"], [])
    assert leader.name in listed(cluster)


# -- leader failure during a change ------------------------------------------------------------------------------------


@pytest.mark.parametrize("fault", ["kill", "pause"])
@pytest.mark.parametrize("forwarded", [False, True], ids=MOMENTS)
@pytest.mark.etcd(size=3, strict=False)
@pytest.mark.slow
def test_addition_can_be_finished_after_a_leader_failure(cluster: Cluster, fault: str, forwarded: bool):
    cluster.put("kept", "through the fault")
    host = cluster.spare()
    with recorded(cluster) as recording:
        leader = cluster.leader
        recording.proxies[leader.name].call(
            1, lambda _: getattr(leader, fault)(), "/cluster/member/add", forwarded=forwarded
        )

        first = ensure(cluster, host, **recording.connection, request_timeout=3, wait_timeout=5)
        if leader.is_paused:
            leader.resume()
        else:
            leader.restart()
        cluster.wait_healthy()
        expire_lock(cluster)
        again = ensure(cluster, host, **recording.connection)

    assert again.ok, (first, again)
    assert listed(cluster) == {**voters("etcd1", "etcd2", "etcd3"), host.name: "unstarted learner"}
    if first.ok:
        assert first.changed
        assert again.changed is False
    assert cluster.get("kept") == "through the fault"


@pytest.mark.parametrize("fault", ["kill", "pause"])
@pytest.mark.parametrize("forwarded", [False, True], ids=MOMENTS)
@pytest.mark.etcd(size=3, learners=1, strict=False)
@pytest.mark.slow
def test_promotion_can_be_finished_after_a_leader_failure(cluster: Cluster, fault: str, forwarded: bool):
    (learner,) = cluster.learners
    with recorded(cluster) as recording:
        leader = cluster.leader
        recording.proxies[leader.name].call(
            1, lambda _: getattr(leader, fault)(), "/cluster/member/promote", forwarded=forwarded
        )

        first = ensure(cluster, learner, state="promoted", **recording.connection, request_timeout=3, wait_timeout=5)
        if leader.is_paused:
            leader.resume()
        else:
            leader.restart()
        cluster.wait_healthy()
        expire_lock(cluster)
        again = ensure(cluster, learner, state="promoted", **recording.connection)

    assert again.ok, (first, again)
    assert listed(cluster) == voters("etcd1", "etcd2", "etcd3", learner)
    assert writable(cluster)
