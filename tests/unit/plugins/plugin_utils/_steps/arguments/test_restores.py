# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The arguments of the steps of `restore`."""

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._formats.raft.bootstrap_files import BUMP

from tests.support.module_results import STAGING, default_result, refused
from tests.unit.plugins.module_utils._core.role.instances import POD
from tests.unit.plugins.module_utils._core.role.runs import HOSTS
from tests.unit.plugins.plugin_utils._steps.arguments.cluster import (
    ACCEPT,
    arguments,
    cluster,
    data_of,
    foreign,
    record,
    status_query,
)
from tests.unit.plugins.plugin_utils._steps.states import restoring

COPY = "/h2/data/restore.snapshot"
STAGED = {
    **default_result("etcd_snapshot_restore", "staged"),
    "was_in_place": False,
    "cluster_id": "c2",
    "member": {"id": "b2"},
}


def with_snapshot(run):
    """Plans the restore of a snapshot at revision 40, whose plain copy has another path."""
    planned = restoring()
    run.plan.update(planned.plan)
    run.shared["snapshot"] = {**planned.shared["snapshot"], "file": "/plain.db"}
    run.shared["snapshot"]["snapshot"]["revision"] = 40
    for host, results in planned.of.items():
        run.of[host]["logs"] = results["logs"]
    return run


def stage(run):
    return record("restore.stage", with_snapshot(run).context("h2"))


def test_snapshot_is_copied_to_the_data_disk():
    step = stage(cluster("restore"))
    assert arguments(step, "transfers describe_copy", "h2") == {"path": COPY, "directory": "/h2/data", "checksum": True}
    assert arguments(step, "transfers place", "h2") == {"path": STAGING, "is_temporary": True, "target": COPY}
    assert [(staging.uploaded, staging.is_kept) for staging in step.stagings] == [("/plain.db", False)]


@pytest.mark.parametrize("is_temporary", [False, True])
def test_host_of_the_snapshot_copies_its_own_file(is_temporary):
    run = with_snapshot(cluster("restore"))
    run.shared["snapshot"]["on_host"] = {"host": "h2", "path": "/own.db", "is_temporary": is_temporary}
    assert arguments(record("restore.stage", run.context("h2")), "transfers place", "h2") == {
        "path": "/own.db",
        "is_temporary": is_temporary,
        "target": COPY,
    }


@pytest.mark.parametrize("skips_hash_check", [False, True])
def test_data_is_staged_for_the_member_of_the_host(skips_hash_check):
    step = stage(cluster("restore", restore_skip_hash_check=skips_hash_check))
    assert arguments(step, "etcd_snapshot_restore", "h2") == {
        **data_of("h2"),
        "state": "staged",
        "snapshot": COPY,
        "verified_sha256": restoring().shared["snapshot"]["snapshot"]["sha256"],
        "name": "n2",
        "initial_cluster": {f"n{number}": [f"https://10.0.0.{number}:2380"] for number in (1, 2, 3)},
        "initial_cluster_token": "orders",
        "release": "3.6.12",
        "min_revision": 40 + BUMP,
        "min_raft_index": 40 + BUMP,
        "min_lease_ttl": 500,
        "origin": {"name": "orders", "restored_from": "c1", "replaces": {"c1": 8}},
        "root_password": "new-secret",
        "previous_root_password": "old-secret",
        "reset_root_password": False,
        "rehearse_with": "/h2/bin/etcd",
        "replace": True,
        "accept": ["later_writes_exist"],
        "max_size": 2**34,
        "skip_hash_check": skips_hash_check,
    }


@pytest.mark.parametrize(
    ("accept", "is_extra", "resets"),
    [(["root_password_lost"], True, True), (["root_password_lost"], False, False), (ACCEPT, True, False)],
)
def test_root_password_is_reset_only_with_consent_on_the_command_line(accept, is_extra, resets):
    step = stage(cluster("restore", accept=accept, accept_is_extra=is_extra))
    assert step.args("etcd_snapshot_restore")["reset_root_password"] is resets


def test_password_file_of_another_tool_is_passed_on():
    step = stage(foreign("restore", password_file="/tool/password", authentication=True))
    assert step.args("etcd_snapshot_restore")["root_password_file"] == "/tool/password"


def test_activation_is_pinned_to_the_staged_ids():
    state = foreign("restore", supervisor=POD).context("h2", staged_data=STAGED)
    assert arguments(record("restore.activate", state), "member_service activate_restored", "h2") == {
        **data_of("h2"),
        "member_id": "0xb2",
        "cluster_id": "0xc2",
        "marker": state.desired["unfinished_marker"],
    }


def test_revision_and_restore_are_recorded_outside_the_data_directory():
    state = with_snapshot(cluster("restore", backup_dir="")).context("h2", staged_data={**STAGED, "revision": 77})
    args = arguments(record("restore.record_revision", state), "host_files", "h2")
    assert args["directories"] == [{"path": "/var/lib/quorum-etcd"}, {"path": "/var/lib/quorum-etcd/kv-h2.restores"}]
    revision, restore, marker = args["files"]
    assert marker["path"] == "/var/lib/quorum-etcd/kv-h2.recovering"
    assert revision == {"path": "/var/lib/quorum-etcd/kv-h2.revision", "content": "77\n"}
    assert restore["path"].startswith("/var/lib/quorum-etcd/kv-h2.restores/")


def test_verification_deletes_only_the_copy_of_the_snapshot():
    staged = {**STAGED, "was_in_place": True, "members": [], "revision": 0}
    found = {"directory": {"cluster_id": "c2", "stored_members": [], "stored_removed": []}}
    step = record(
        "restore.verify",
        with_snapshot(cluster("restore")).context("h2", staged_data=staged, restored=staged),
        etcd_data_dir_info=found,
    )
    assert [call.args for call in step.calls] == [{"paths": [COPY]}, data_of("h2")]


@pytest.mark.parametrize(
    ("name", "function", "more"),
    [("stop_api_servers", "stop", {"manifest_copies": ["/manifests/api.bak"]}), ("finish_foreign", "start", {})],
)
def test_api_server_is_controlled_through_its_manifest(name, function, more):
    path = "/manifests/api.yaml"
    run = foreign("restore", api_servers=[path], manifest_copies={path: ["/manifests/api.bak"]})
    step = record(f"restore.{name}", run.context("h2"))
    assert step.args(f"member_service {function}") == {"manifest": path, "wait_timeout": 91, **more}


def test_foreign_restore_deletes_its_copy_and_marker():
    state = foreign("restore").context("h2")
    step = record("restore.finish_foreign", state)
    assert [path for call in step.all("host_cleanup") for path in call.args["paths"]] == [
        COPY,
        state.desired["unfinished_file"],
    ]


def test_binary_of_a_static_pod_is_copied_from_its_image():
    state = foreign("restore", supervisor=POD, image="registry/etcd:3.6").context("h2")
    args = arguments(record("restore.copy_binary", state), "member_image_binary", "h2")
    assert args == {"image": "registry/etcd:3.6", "data_dir": "/h2/data", "dest": state.desired["binary"]}


def refused_plan(running):
    """Plans a restore without consent. h3 has the newest data."""
    run = with_snapshot(cluster("restore"))
    run.host("h3")["running"] = running
    stored = [{"data": {"revision": revision}} for revision in (50, 60, 70)]
    return record("plan.cluster", run.context("h2"), cluster_plan=refused("would_replace_data"), member_data=stored)


def test_plan_gets_the_snapshot_and_reads_the_past_revisions_of_each_host():
    step = refused_plan(running=True)
    args = step.args("cluster_plan")
    assert (args["restore_from"]["path"], args["restore_token"], args["assume_stopped"]) == (
        "/backups/monday.db",
        "orders",
        False,
    )
    assert {call.host: call.args for call in step.all("member_data")} == {
        host: {
            **data_of(host),
            "backup_dir": f"/{host}/backups",
            "revision_file": f"/var/lib/quorum-etcd/kv-{host}.revision",
        }
        for host in HOSTS
    }


def test_keys_of_a_running_member_are_counted_through_the_api():
    args = arguments(refused_plan(running=True), "etcd_cluster_info", "h1")
    assert args == {**status_query("h1"), "count_keys": True}


def test_keys_of_a_stopped_member_are_counted_in_its_database():
    call = refused_plan(running=False).all("member_data")[-1]
    assert (call.host, call.function, call.args) == ("h3", "count_keys", {"data_dir": "/h3/data"})
