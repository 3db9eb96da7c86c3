# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Several runs at once on one cluster: one changes it, the others wait or get a clean refusal."""

from __future__ import annotations

import time

import pytest

from etcd_testbed import Cluster, Member

from .driver import UNHURRIED, Run, arguments_of, ensure, leases, listed, record_of, run_main, voters, writable
from .module_process import ModuleProcess
from .spies import after_first_call


def run_concurrently(*arguments: dict) -> list[Run]:
    """Starts one module process for each set of arguments, then waits for all of them."""
    processes = [ModuleProcess("etcd_member", module_arguments) for module_arguments in arguments]
    runs = [process.wait() for process in processes]
    return [run for run in runs if run is not None]


@pytest.mark.etcd(size=3, strict=False)
def test_concurrent_identical_additions_add_one_member(cluster: Cluster):
    host = cluster.spare()

    runs = run_concurrently(*[arguments_of(cluster, host)] * 3)

    assert all(run.ok for run in runs), runs
    assert sorted(run.changed for run in runs) == [False, False, True]
    assert {tuple(run["environment"].items()) for run in runs} == {tuple(runs[0]["environment"].items())}
    assert listed(cluster) == {**voters("etcd1", "etcd2", "etcd3"), host.name: "unstarted learner"}
    assert leases(cluster) == [record_of(cluster, host)]


@pytest.mark.etcd(size=1, strict=False)
@pytest.mark.slow
def test_only_one_of_three_concurrent_additions_succeeds(cluster: Cluster):
    hosts = [cluster.spare() for _ in range(3)]

    runs = run_concurrently(*[arguments_of(cluster, host, wait_timeout=10) for host in hosts])

    assert sorted(run.ok for run in runs) == [False, False, True], runs
    assert {run.refusal for run in runs if not run.ok} == {"another_learner"}
    assert sorted(listed(cluster).values()) == ["unstarted learner", "voter"]
    assert writable(cluster)
    assert leases(cluster) == [record_of(cluster, host) for host, run in zip(hosts, runs) if run.ok]


@pytest.mark.slow
@pytest.mark.etcd(size=1, strict=False)
def test_three_hosts_that_join_at_once_all_become_voters_one_after_the_other(cluster: Cluster):
    """As Ansible's forks do it: each host registers, starts and promotes by itself."""
    hosts = [cluster.spare() for _ in range(3)]
    waiting = {host.name: ModuleProcess("etcd_member", arguments_of(cluster, host, wait_timeout=240)) for host in hosts}
    joining: dict[str, ModuleProcess] = {}
    most_unstarted = 0

    while waiting or joining:
        most_unstarted = max(most_unstarted, sum("unstarted" in role for role in listed(cluster).values()))
        for host in hosts:
            registering = waiting.get(host.name)
            promoting = joining.get(host.name)
            if registering and not registering.is_running:
                run = waiting.pop(host.name).wait()
                assert run
                assert run.ok, run
                host.start(environment=run["environment"])
                joining[host.name] = ModuleProcess(
                    "etcd_member", arguments_of(cluster, host, state="promoted", wait_timeout=240)
                )
            if promoting and not promoting.is_running:
                run = joining.pop(host.name).wait()
                assert run
                assert run.done == ["promote"], run
        time.sleep(0.05)

    assert most_unstarted <= 1
    assert listed(cluster) == voters("etcd1", *hosts)
    assert leases(cluster) == []


@pytest.mark.etcd(size=3, strict=False)
@pytest.mark.slow
def test_two_different_additions_at_once_never_leave_two_members_unstarted(cluster: Cluster):
    hosts = [cluster.spare() for _ in range(2)]

    runs = run_concurrently(*[arguments_of(cluster, host, learner=False, wait_timeout=10) for host in hosts])

    assert sorted(run.ok for run in runs) == [False, True], runs
    assert next(run for run in runs if not run.ok).refusal == "member_unstarted"
    assert sorted(listed(cluster).values()).count("unstarted voter") == 1


@pytest.mark.etcd(size=3, strict=False)
def test_concurrent_removals_are_serialized(cluster: Cluster):
    first, second = cluster.followers

    runs = run_concurrently(*[arguments_of(cluster, host, state="absent") for host in (first, second)])

    assert all(run.ok for run in runs), runs
    assert len(cluster.member_list()) == 1
    assert writable(cluster)


def run_during_removal(cluster: Cluster, member: Member, after: str, module: str, **options) -> Run:
    """Runs a module, and removes `member` after the module has read the member list or that member's status."""
    leader = cluster.leader
    member_id = member.member_id

    def remove():
        leader.gateway.call("/cluster/member/remove", {"ID": member_id})
        member.wait_end()

    with after_first_call(after, (member if after == "status" else leader).client_url, remove):
        return run_main(module, {"endpoints": [leader.client_url], **UNHURRIED, **options})


@pytest.mark.etcd(size=3, strict=False)
@pytest.mark.parametrize("after", ["member_list", "status"])
def test_a_member_removed_during_observation_does_not_block_another_removal(cluster: Cluster, after: str):
    leader = cluster.leader
    (first, second) = cluster.followers

    run = run_during_removal(cluster, second, after, "etcd_member", name=first.name, state="absent")

    assert run.done == ["remove"]
    assert listed(cluster) == voters(leader)


@pytest.mark.etcd(size=3, strict=False)
@pytest.mark.parametrize("after", ["member_list", "status"])
def test_a_member_removed_during_observation_is_not_reported_as_unhealthy(cluster: Cluster, after: str):
    leader = cluster.leader
    (first, second) = cluster.followers

    run = run_during_removal(cluster, second, after, "etcd_cluster_info")

    assert {member["name"]: member["healthy"] for member in run["members"]} == {leader.name: True, first.name: True}


@pytest.mark.etcd(size=1, learners=1)
def test_concurrent_identical_removals_report_one_change(cluster: Cluster):
    """etcd answers the second one "member not found", or lets it hang."""
    (learner,) = cluster.learners

    runs = run_concurrently(*[arguments_of(cluster, learner, state="absent")] * 2)

    assert all(run.ok for run in runs), runs
    assert sorted(run.changed for run in runs) == [False, True]
    assert listed(cluster) == voters("etcd1")


@pytest.mark.etcd(size=3, strict=False)
def test_concurrent_removals_respect_min_fault_tolerance(cluster: Cluster):
    """Of four voters, one removal keeps a fault tolerance of 1, and two do not."""
    fourth = cluster.spare()
    registered = ensure(cluster, fourth)
    fourth.start(environment=registered["environment"])
    assert ensure(cluster, fourth, state="promoted").ok

    runs = run_concurrently(
        *[arguments_of(cluster, host, state="absent", min_fault_tolerance=1) for host in cluster.followers[:2]]
    )

    assert sorted(run.ok for run in runs) == [False, True], runs
    assert next(run for run in runs if not run.ok).refusal == "below_min_fault_tolerance"
    assert len(cluster.member_list()) == 3


@pytest.mark.etcd(size=3, learners=1, strict=False)
def test_concurrent_promotion_and_removal_leave_the_learner_removed(cluster: Cluster):
    (learner,) = cluster.learners

    promoted, removed = run_concurrently(
        arguments_of(cluster, learner, state="promoted"),
        arguments_of(cluster, learner, state="absent"),
    )

    assert removed.ok, removed
    assert promoted.ok or promoted.refusal == "member_not_found", promoted
    assert listed(cluster) == voters("etcd1", "etcd2", "etcd3")
    assert writable(cluster)
