# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Three names of this machine as a group on which nothing was installed."""

from __future__ import annotations

from pathlib import Path

import yaml

from tests.support.ansible_playbook import TaskEnded
from tests.support.parsed_options import LOCAL_PORTS

NAMES = ("n1", "n2", "n3")


def inventory(folder: Path, group: str = "etcd", **variables) -> str:
    """Three hosts of this group on this machine; `variables` are the group's, in a file beside the inventory."""
    hosts = {
        name: {
            "ansible_connection": "local",
            "ansible_become": False,
            "etcd_cluster_address": f"127.8.0.{number}",
            **LOCAL_PORTS,
            "etcd_cluster_config_dir": str(folder / name / "etc"),
            # Below /tmp the role keeps no data.
            "etcd_cluster_data_dir": f"/var/lib/etcd-of-nobody/{name}/data",
        }
        for number, name in enumerate(NAMES, start=1)
    }
    shared = {"etcd_cluster_tls": False, "etcd_cluster_allow_plaintext": True, "etcd_cluster_request_timeout": 1}
    (folder / "hosts.yml").write_text(yaml.safe_dump({group: {"hosts": hosts}}))
    (folder / "group_vars").mkdir()
    (folder / "group_vars" / f"{group}.yml").write_text(
        yaml.safe_dump({**shared, "etcd_cluster_service": "etcd-of-nobody", **variables})
    )
    return f"--inventory={folder / 'hosts.yml'}"


def own_play(folder: Path, **keywords) -> str:
    """A play of the user with the role, instead of the playbook."""
    play = {"hosts": "etcd", "gather_facts": False, "roles": ["quorum.etcd.etcd_cluster"], **keywords}
    (folder / "play.yml").write_text(yaml.safe_dump([play]))
    return str(folder / "play.yml")


def failures(ended: list[TaskEnded]) -> list[str]:
    return [task.result["msg"] for task in ended if task.outcome == "failed"]


def codes(ended: list[TaskEnded]) -> set[str]:
    return {task.result["refusal"]["code"] for task in ended if task.outcome == "failed"}


def plans(ended: list[TaskEnded]) -> list[TaskEnded]:
    return [task for task in ended if task.name.endswith("Plan the cluster changes") and task.outcome == "ok"]
