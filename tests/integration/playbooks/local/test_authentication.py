# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The role's steps for authentication on a real cluster."""

from etcd_testbed import Cluster
from tests.integration.playbooks.local.steps import play_of_steps
from tests.support.ansible_playbook import run

PASSWORD = "sesame-of-the-role"
PLAN = {
    "start": [],
    "restart": [],
    "members": [],
    "plan": [],
    "bootstrap": [],
    "is_checked": False,
    "quorum": {"healthy": 1, "size": 1},
}


def played(cluster, folder, *steps, accept=()):
    variables = {
        "etcd_cluster_root_password": PASSWORD,
        "etcd_cluster_accept": list(accept),
        "etcd_cluster__plan": PLAN,
        "etcd_cluster__checked": {"certificates": {"unusable": []}},
    }
    return [event for event in run(play_of_steps(cluster, folder, steps, variables), folder) if event.name in steps]


def test_a_cluster_with_clients_is_refused_in_the_plan_and_enabled_with_consent(tmp_path):
    with Cluster(size=1) as cluster:
        cluster.put("a", "client")

        refused = played(cluster, tmp_path, "plan.check", "clients.enable_authentication")
        accepted = played(
            cluster,
            tmp_path,
            "plan.check",
            "clients.enable_authentication",
            "plan.check",
            "clients.enable_authentication",
            accept=("would_lock_out_clients",),
        )

    assert [event.outcome for event in refused] == ["failed"]
    assert refused[0].name == "plan.check"
    assert refused[0].result["refusal"]["code"] == "would_lock_out_clients"
    assert [event.changed for event in accepted] == [True, True, False, False]
    assert PASSWORD not in str([event.result for event in refused + accepted])
