# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The role's two tasks about authentication on a real cluster: what would lock clients out is refused in the plan, and
nothing but the module is needed to enable it.
"""

from __future__ import annotations

from pathlib import Path
from typing import Any

import yaml

from etcd_testbed import Cluster
from tests.ansible_playbook import ROOT, TaskEnded, run

PASSWORD = "sesame-of-the-role"
FILES = {"plan": "plan/authentication", "verify": "deploy/enable_authentication"}


def task_in(phase: str) -> dict[str, Any]:
    """The task of this phase of the role that calls etcd_authentication."""
    tasks = yaml.safe_load((ROOT / f"roles/etcd_cluster/tasks/{FILES[phase]}.yml").read_text())
    (task,) = (task for task in tasks if "quorum.etcd.etcd_authentication" in task)
    return task


def played(cluster: Cluster, folder: Path, *phases: str, accept: tuple[str, ...] = ()) -> list[TaskEnded]:
    """Runs the tasks as for a planned cluster with quorum. No etcdctl is in PATH."""
    play = {
        "hosts": "localhost",
        "gather_facts": False,
        "environment": {"PATH": "/nowhere"},
        "module_defaults": {"group/quorum.etcd.etcd": cluster.connection},
        "vars": {
            "etcd_cluster__root_password": PASSWORD,
            "etcd_cluster__options": {"accept": list(accept), "wait_timeout": 120},
            "etcd_cluster__desired": {"manages_authentication": True},
            "etcd_cluster__pending": {"has_quorum": True},
            "etcd_cluster__query_host": "localhost",
        },
        "tasks": [task_in(phase) for phase in phases],
    }
    (folder / "play.yml").write_text(yaml.safe_dump([play]))
    events = run([str(folder / "play.yml"), "-i", "localhost,", "-c", "local"], folder)
    return [event for event in events if "uthentication" in event.name]


def test_a_cluster_with_clients_is_refused_in_the_plan_and_enabled_with_consent(tmp_path: Path):
    with Cluster(size=1) as cluster:
        cluster.put("a", "client")

        refused = played(cluster, tmp_path, "plan", "verify")
        accepted = played(cluster, tmp_path, "plan", "verify", "plan", "verify", accept=("would_lock_out_clients",))

    assert [event.outcome for event in refused] == ["failed"]
    assert refused[0].name.endswith("Plan to enable authentication")
    assert refused[0].result["refusal"]["code"] == "would_lock_out_clients"
    assert [event.changed for event in accepted] == [True, True, False, False]
    assert PASSWORD not in str([event.result for event in refused + accepted])
