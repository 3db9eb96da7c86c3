# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The arguments of the steps of `recover`."""

from unittest.mock import ANY

import pytest

from tests.support.module_results import STAGING
from tests.unit.plugins.module_utils._core.role.runs import HOSTS
from tests.unit.plugins.plugin_utils._steps.arguments.cluster import (
    ACCEPT,
    arguments,
    cluster,
    connection,
    data_of,
    record,
    status_query,
)
from tests.unit.plugins.plugin_utils._steps.arguments.test_restores import with_snapshot
from tests.unit.plugins.plugin_utils._steps.states import SNAPSHOT


def recovering(database_only=False, **options):
    run = with_snapshot(cluster("recover", recover_from="n3", **options))
    run.shared["recovery"] = {"action": "recover", "survivor": "n3", "database_only": database_only}
    run.shared["unreachable"] = ["h4"]
    for host in HOSTS:
        run.of[host]["data_dir"] = {"directory": {"member_id": f"id of {host}"}}
    return run


def test_recovery_reads_every_key_of_a_data_directory():
    step = record("recover.read_data_dir", recovering().context("h2"))
    assert arguments(step, "etcd_data_dir_info", "h2") == {**data_of("h2"), "count_keys": True}


@pytest.mark.parametrize("database_only", [False, True])
def test_recovery_is_planned_for_the_named_survivor(database_only):
    run = recovering(recover_database_only=database_only)
    step = record("recover.plan_recovery", run.context("h2"))
    hosts = [
        {
            "name": f"n{number}",
            "peer_urls": run.host(f"h{number}")["peer_urls"],
            "running": True,
            "state": "data",
            "directory": {"member_id": f"id of h{number}"},
        }
        for number in (1, 2, 3)
    ]
    assert arguments(step, "recovery_plan", "h1") == {
        **connection("h1"),
        "hosts": hosts,
        "unreachable": ["h4"],
        "survivor": "n3",
        "database_only": database_only,
        "accept": ACCEPT,
        "cluster_name": "orders",
        "known_states": [],
    }


def test_plan_of_a_recovery_gives_up_the_old_cluster():
    args = record("plan.cluster", recovering().context("h2")).args("cluster_plan")
    assert (args["assume_stopped"], args["forget"]) == (True, "orders")


@pytest.mark.parametrize("database_only", [False, True])
@pytest.mark.parametrize(("is_trial", "rehearsal"), [(True, {"rehearse_with": "/h3/bin/etcd"}), (False, {})])
def test_survivor_is_saved_with_its_own_paths(tmp_path, database_only, is_trial, rehearsal):
    run = recovering(database_only)
    run.shared["snapshot"]["snapshot"]["path"] = str(tmp_path / "trial.db")
    step = record(
        "recover.save_survivor",
        run.context("h2"),
        {"is_trial": is_trial},
        etcd_backup={"snapshot": {"path": str(SNAPSHOT)}},
    )
    assert arguments(step, "etcd_backup", "h3") == {
        "staging": STAGING,
        "accept": [*ACCEPT, "v2_keys"],
        **connection("h3"),
        **data_of("h3"),
        **rehearsal,
        "controller": ANY,
        "database_only": database_only,
        "program": "/h3/bin/etcd",
    }
    stored = step.args("etcd_backup")["controller"]
    assert (stored["dest"], stored["recipients"], stored["rehearses"]) == ("/controller/backups", [], is_trial)
    assert (stored["retention"], stored["offsite_command"]) == ([None, None], [])


def test_resumed_recovery_queries_the_cluster():
    run = recovering()
    run.shared["recovery"]["action"] = "none"
    run.observed("h1")["files"]["/var/lib/quorum-etcd/kv-h1.recovering"] = "checksum"
    run.observed("h1")["set_aside"] = ["/h1/data/member-before-restore"]
    step = record("recover.resume_recovery", run.context("h2"))
    assert arguments(step, "etcd_cluster_info", "h1") == status_query("h1")


def test_finished_recovery_deletes_its_marker():
    step = record("recover.end_recovery", recovering().context("h2"))
    assert arguments(step, "host_cleanup", "h2") == {"paths": ["/var/lib/quorum-etcd/kv-h2.recovering"]}
