# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""From a cluster that has lost its quorum to a new one, by the functions that the playbook `recover` runs."""

from __future__ import annotations

import os
import shutil
from pathlib import Path
from typing import Any

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._functions.recovery_plan import plan_recovery

from etcd_testbed import Cluster, Member, releases
from tests.integration.modules.driver import Run, call_function, run_main
from tests.support.ansible_playbook import run
from tests.support.differences import oldest_and_newest, one_of_each_minor, sampled_from
from tests.support.next_steps import options_in, step_of


def remains(member: Member) -> dict[str, Any]:
    found = run_main("etcd_data_dir_info", {"data_dir": str(member.data_dir)})["directory"]
    state = "data" if found["cluster_id"] else "empty"
    host = {"name": member.name, "peer_urls": [member.peer_url], "running": member.is_running}
    return {**host, "state": state, "directory": found}


def plan(cluster: Cluster, reached: list[Member], **options: Any) -> Run:
    """The plan where only these hosts can be reached, and only their endpoints are known."""
    connection = {"endpoints": [member.client_url for member in reached], "request_timeout": 2}
    hosts = [remains(member) for member in reached]
    return call_function(plan_recovery, connection=connection, hosts=hosts, **options)


def save(cluster: Cluster, survivor: Member, path: Path, **options: Any) -> Run:
    program = str(releases.find(cluster.version).etcd)
    arguments = {"data_dir": str(survivor.data_dir), "program": program, "dest": str(path)}
    return run_main("etcd_data_dir_snapshot", {**arguments, **options})


def restore(members: list[Member], initial: list[Member], path: Path) -> None:
    initial_cluster = {member.name: [member.peer_url] for member in initial}
    for member in members:
        options = {"data_dir": str(member.data_dir), "name": member.name, "snapshot": str(path), "replace": True}
        options.update(initial_cluster=initial_cluster, min_raft_index=1_000_000_000, min_lease_ttl=120)
        assert run_main("etcd_snapshot_restore", options).changed


def start(members: list[Member]) -> None:
    initial_cluster = ",".join(f"{member.name}={member.peer_url}" for member in members)
    for member in members:
        member.start(environment={"ETCD_INITIAL_CLUSTER": initial_cluster}, wait=False)


@pytest.mark.etcd(size=3)
def test_a_lost_quorum_comes_back_and_the_old_cluster_cannot_touch_the_new_one(etcd_cluster, tmp_path):
    cluster = etcd_cluster
    survivor, *lost = sorted(cluster.members, key=lambda member: member is not cluster.leader)
    cluster.put("key", "acknowledged")

    # While the others are alive, nobody is misled by hosts that cannot be reached.
    survivor.stop()
    assert plan(cluster, [survivor]).refusal == "quorum_alive"
    for member in lost:
        member.kill()
    proposed = plan(cluster, [survivor], unreachable=[member.name for member in lost])
    assert proposed.refusal == "recovery_unconfirmed"
    assert f"survivor: {survivor.name}" in proposed.message
    assert f"{lost[0].name}  unreachable" in proposed["text"]
    planned = plan(cluster, [survivor], survivor=survivor.name)
    assert (planned["action"], planned["survivor"], planned.changed) == ("recover", survivor.name, True)

    new = [survivor, *cluster.spares(2)]
    assert save(cluster, survivor, tmp_path / "saved.db").changed
    restore(new, new, tmp_path / "saved.db")
    start(new)
    cluster.wait_healthy()
    assert cluster.get("key") == "acknowledged"
    after = plan(cluster, new, survivor=survivor.name)
    assert (after["action"], after.changed) == ("nothing", False)

    # Two of the three old voters are a quorum of the old cluster, which knows the survivor's address.
    new_id = survivor.gateway.status()["cluster_id"]
    for member in lost:
        member.restart(wait=False)
    lost[0].wait_ready()
    lost[0].gateway.put("key", "of the old cluster")
    assert lost[0].gateway.status()["cluster_id"] != new_id
    for member in new:
        assert member.gateway.status()["cluster_id"] == new_id
        assert member.gateway.range("key")[1]["key"][0] == "acknowledged"
        assert len(member.gateway.member_list()) == 3


@pytest.mark.parametrize("version", sampled_from(oldest_and_newest("3.4")))
def test_a_run_that_was_killed_while_it_replaced_the_data_goes_on_from_the_new_ones(version, tmp_path):
    """The survivor has them, and one host has none yet."""
    with Cluster(3, version=version) as cluster:
        cluster.put("key", "acknowledged")
        survivor, second, third = cluster.members
        # The two others suffice to acknowledge the write, so wait until the survivor has it.
        assert survivor.gateway.range("key")[1]
        for member in cluster.members:
            member.kill()
        for member in (second, third):
            member.wipe()
        save(cluster, survivor, tmp_path / "first.db")
        restore([survivor, second], cluster.members, tmp_path / "first.db")

        assert plan(cluster, cluster.members, survivor=survivor.name)["action"] == "recover"
        assert save(cluster, survivor, tmp_path / "second.db").changed
        restore(cluster.members, cluster.members, tmp_path / "second.db")
        assert plan(cluster, cluster.members, survivor=survivor.name)["action"] == "start"
        start(cluster.members)
        cluster.wait_healthy()
        assert cluster.get("key") == "acknowledged"
        assert len(cluster.member_list()) == 3


@pytest.mark.expensive
@pytest.mark.parametrize("version", sampled_from(one_of_each_minor("3.4")))
def test_a_survivor_with_a_damaged_log_is_recovered_from_its_database(version, tmp_path):
    with Cluster(1, version=version) as cluster:
        (member,) = cluster.members
        for number in range(50):
            cluster.put(f"key{number}", "x" * 500)
        member.stop()
        (segment,) = member.data_dir.glob("member/wal/*.wal")
        with segment.open("r+b") as file:
            os.pwrite(file.fileno(), bytes(4096), 12288)
        # The log alone shows the damage.
        assert remains(member)["directory"]["last_index"] is None
        assert plan(cluster, [member], survivor=member.name).refusal == "data_damaged"
        assert save(cluster, member, tmp_path / "zeros.db").refusal == "data_damaged"
        assert plan(cluster, [member], survivor=member.name, database_only=True)["database_only"]
        zeros = save(cluster, member, tmp_path / "zeros.db", database_only=True)["snapshot"]
        shutil.rmtree(segment.parent)
        missing = save(cluster, member, tmp_path / "missing.db", database_only=True)["snapshot"]
        assert (zeros["member"], missing["member"], missing["sha256"]) == (member.name, None, zeros["sha256"])
        restore([member], [member], tmp_path / "missing.db")
        start([member])
        cluster.wait_healthy()
        assert cluster.get("key49") == "x" * 500


@pytest.mark.expensive
@pytest.mark.parametrize("version", sampled_from(oldest_and_newest("3.4")))
def test_a_running_survivor_with_several_segments_is_rehearsed(version, tmp_path):
    with Cluster(2, version=version) as cluster:
        survivor, lost = cluster.leader, cluster.followers[0]
        for number in range(70):
            cluster.put(f"key{number}", "x" * 1_000_000)
        lost.kill()
        assert len(list(survivor.data_dir.glob("member/wal/*.wal"))) > 1
        assert save(cluster, survivor, tmp_path / "trial.db", rehearse_with="/bin/false").refusal == "rehearsal_failed"
        assert not list(tmp_path.iterdir())
        trial = save(cluster, survivor, tmp_path / "trial.db", rehearse_with=str(releases.find(version).etcd))
        assert trial["snapshot"]["revision"] >= 71
        assert [path.name for path in survivor.data_dir.iterdir()] == ["member"]
        lost.restart()
        cluster.wait_healthy()


@pytest.mark.skipif("CI" not in os.environ and not shutil.which("ssh"), reason="needs an SSH client")
def test_where_no_host_can_be_reached_the_playbook_fails(tmp_path):
    hosts = tmp_path / "hosts.yml"
    hosts.write_text("{etcd: {hosts: {n1: {ansible_host: 127.0.0.1, ansible_port: 1}}}}")
    failed = [
        task.result["refusal"]["code"]
        for task in run(["quorum.etcd.recover", f"--inventory={hosts}"], tmp_path)
        if task.outcome == "failed"
    ]
    assert failed == ["host_unreachable"]


@pytest.mark.follows("survivor_behind")
@pytest.mark.expensive
@pytest.mark.etcd(size=5, timing="default")
def test_the_survivor_with_the_newest_log_is_named(etcd_cluster, tmp_path):
    behind, newest = etcd_cluster.followers[:2]
    behind.kill()
    etcd_cluster.put("key", "value")
    assert newest.gateway.range("key")[1]
    for member in etcd_cluster.members:
        member.kill()
    refused = plan(etcd_cluster, [behind, newest], survivor=behind.name)
    assert refused.refusal == "survivor_behind", refused
    chosen = plan(etcd_cluster, [behind, newest], **options_in(step_of(refused.json), "survivor"))["survivor"]
    assert save(etcd_cluster, etcd_cluster[chosen], tmp_path / "etcd.db").changed
    restore([behind, newest], [behind, newest], tmp_path / "etcd.db")
    start([behind, newest])
    behind.wait_ready()
    assert behind.gateway.range("key")[1]["key"][0] == "value"
