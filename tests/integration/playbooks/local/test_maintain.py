# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The playbook `maintain` on real clusters: a full one takes writes again, and a second run changes nothing."""

from __future__ import annotations

from pathlib import Path
from typing import Any

import pytest
import yaml

from etcd_testbed import Cluster
from etcd_testbed.filling import MIB, fill, fragment
from etcd_testbed.writer import Writer
from tests.support import ansible_playbook
from tests.support.ansible_playbook import TaskEnded
from tests.support.step_parts import local_leases

ROOM, DEFRAGMENTATION, SUMMARY = "Free database space", "Defragment any members", "Show the summary"


class Maintenance:
    """Runs the role on this machine as each host, as the playbook does."""

    def __init__(self, cluster: Cluster, folder: Path) -> None:
        self._folder = folder
        hosts = {
            member.name: {"etcd_cluster_peer_urls": [member.peer_url], "etcd_cluster_client_urls": [member.client_url]}
            for member in cluster.members
        }
        shared = {
            "ansible_connection": "local",
            "etcd_cluster_address": "127.0.0.1",
            "etcd_cluster_tls": False,
            "etcd_cluster_data_dir": str(folder / "data"),
        }
        (folder / "inventory.yml").write_text(yaml.safe_dump({"etcd": {"hosts": hosts, "vars": shared}}))
        play = {
            "hosts": "etcd",
            "gather_facts": False,
            "tasks": [{"include_role": {"name": "quorum.etcd.etcd_cluster", "tasks_from": "maintain"}}],
        }
        (folder / "maintain.yml").write_text(yaml.safe_dump([play]))

    def run(self, *arguments: str, **variables: Any) -> dict[str, TaskEnded]:
        """What the tasks that may change the cluster, and the summary, came to, by the beginnings of their names."""
        given = [f"--extra-vars={yaml.safe_dump(variables, default_flow_style=True)}"] if variables else []
        ended = ansible_playbook.run(
            [str(self._folder / "maintain.yml"), f"-i{self._folder / 'inventory.yml'}", *given, *arguments],
            self._folder,
            local_leases(self._folder / "leases"),
        )
        return {
            name: event
            for name in (ROOM, DEFRAGMENTATION, SUMMARY)
            for event in ended
            if event.name.rpartition(" : ")[2].startswith(name)
        }


def actions(ended: TaskEnded, key: str = "done") -> list[str]:
    return [step["action"] for step in ended.result[key]]


@pytest.mark.etcd(size=3, flags={"quota_backend_bytes": 16 * MIB}, timing="default")
@pytest.mark.expensive
def test_a_full_cluster_takes_writes_again_and_has_lost_none(etcd_cluster: Cluster, tmp_path: Path):
    maintenance = Maintenance(etcd_cluster, tmp_path)
    with Writer(etcd_cluster, rate=25) as writer:
        writer.wait_acknowledged(10)
        fill(etcd_cluster.leader.gateway)
        foreseen = maintenance.run("--check")
        assert foreseen[ROOM].changed
        assert actions(foreseen[ROOM]) == []
        assert "would compact the keyspace" in foreseen[ROOM].result["diff"]["after"]
        assert foreseen[DEFRAGMENTATION].was_skipped
        cured = maintenance.run()
        assert set(actions(cured[ROOM])) >= set(actions(foreseen[ROOM], "plan"))
        assert actions(cured[ROOM])[-1] == "disarm_nospace"
        changes = " ".join(cured[SUMMARY].result["summary"]["changes"])
        assert str(cured[ROOM].result["compacted_revision"]) in changes
        assert all(member["name"] in changes for member in cured[ROOM].result["defragmented"])
        writer.wait_acknowledged(10)
        report = writer.stop()
    assert (report.lost, report.violations) == (0, ()), report


@pytest.mark.etcd(size=3, timing="default")
@pytest.mark.expensive
def test_what_is_worth_it_is_defragmented_once_and_the_leader_last(etcd_cluster: Cluster, tmp_path: Path):
    fragment(etcd_cluster)
    maintenance = Maintenance(etcd_cluster, tmp_path)
    made = maintenance.run(etcd_cluster_defrag_min_size=MIB)
    assert actions(made[DEFRAGMENTATION]) == ["defragment", "defragment", "move_leader", "defragment"]
    again = maintenance.run(etcd_cluster_defrag_min_size=MIB)
    assert [ended.outcome for ended in again.values()] == ["ok", "ok", "ok"]
    assert again[SUMMARY].result["summary"]["changes"] == []
    assert not any(ended.changed for ended in again.values())
