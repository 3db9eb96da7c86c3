# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""`remove` stops no etcd that the cluster still counts on, whatever the inventory calls its host."""

from __future__ import annotations

from pathlib import Path

import pytest
import yaml

from etcd_testbed import Cluster
from tests.support.ansible_playbook import run
from tests.support.step_parts import local_leases


@pytest.mark.etcd(size=3)
@pytest.mark.parametrize("arguments", [[], ["--check"]], ids=["run", "check"])
def test_a_member_that_the_cluster_knows_by_another_name_is_left_alone(
    etcd_cluster: Cluster, tmp_path: Path, arguments: list[str]
):
    """As in a cluster that was taken over: etcd2 runs on the host n2."""
    hosts = {
        f"n{number}": {
            "ansible_connection": "local",
            "ansible_become": False,
            "etcd_cluster_address": "127.0.0.1",
            "etcd_cluster_peer_urls": [member.peer_url],
            "etcd_cluster_client_urls": [member.client_url],
            "etcd_cluster_config_dir": str(tmp_path / str(number)),
            "etcd_cluster_data_dir": f"/var/lib/etcd-of-nobody/n{number}",
        }
        for number, member in enumerate(etcd_cluster.members, start=1)
    }
    shared = {"etcd_cluster_tls": False, "etcd_cluster_allow_plaintext": True, "etcd_cluster_service": "etcd-of-nobody"}
    (tmp_path / "hosts.yml").write_text(yaml.safe_dump({"etcd": {"hosts": hosts, "vars": shared}}))
    inventory = f"--inventory={tmp_path / 'hosts.yml'}"
    play = {
        "hosts": "etcd",
        "gather_facts": False,
        "tasks": [{"ansible.builtin.include_role": {"name": "quorum.etcd.etcd_cluster", "tasks_from": "remove"}}],
    }
    playbook = tmp_path / "remove.yml"
    playbook.write_text(yaml.safe_dump([play]))
    command = [str(playbook), inventory, "--extra-vars=etcd_cluster_member=n2", *arguments]
    ended = run(command, tmp_path, local_leases(tmp_path / "leases"))
    (failure,) = {task.result["msg"] for task in ended if task.outcome == "failed"}
    assert failure.startswith("Refused (ambiguous_identity)")
    assert "belongs to the member etcd2" in failure
    assert len(etcd_cluster.leader.gateway.member_list()) == 3
