# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The arguments of backups to the controller, and of maintenance."""

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._core.role.data import disposal

from tests.support.module_results import STAGING
from tests.support.recorder import HELD, RUN_ID
from tests.unit.plugins.plugin_utils._steps.arguments.cluster import (
    WAITING,
    arguments,
    cluster,
    connection,
    data_of,
    record,
)
from tests.unit.plugins.plugin_utils._steps.states import planned_disposal

OPTIONS = {
    "backup_keep": 3,
    "backup_keep_days": 14,
    "backup_offsite_command": ["upload", "{path}"],
    "backup_host_offsite_command": ["other", "{path}"],
    "backup_offsite_timeout": 55,
    "backup_recipients": ["age1first", "age1second"],
    "backup_identity": "/controller/identity",
}
DIRECTORY = {"dest": "/controller/backups", "identity": "/controller/identity"}


def test_backup_gets_retention_encryption_and_upload():
    run = cluster("backup", **OPTIONS)
    assert arguments(record("backup.take", run.context("h2")), "etcd_backup stage_backup", "h1") == {
        **connection("h1"),
        "staging": STAGING,
        "stall_timeout": 33,
        "accept": ["v2_keys"],
        "controller": {
            **DIRECTORY,
            "retention": [3, 14],
            "offsite_command": ["upload", "{path}"],
            "offsite_timeout": 55,
            "recipients": ["age1first", "age1second"],
            "allows_plaintext": True,
            "rehearses": False,
        },
    }


@pytest.mark.parametrize("entry_point", ["upgrade", "downgrade", "restore", "uninstall", "rotate_certificates"])
def test_backup_before_a_change_is_encrypted_and_uploaded_too(entry_point):
    args = record("backup.take", cluster(entry_point, **OPTIONS).context("h2")).args("etcd_backup")["controller"]
    assert (args["recipients"], args["offsite_command"]) == (["age1first", "age1second"], ["upload", "{path}"])


def test_rehearsal_uses_the_binary_of_the_host_that_runs_it():
    step = record("backup.take", cluster("backup", backup_rehearse=True).context("h2"))
    args = arguments(step, "etcd_backup stage_backup", "h1")
    assert (args["rehearse_with"], args["controller"]["rehearses"]) == ("/h1/bin/etcd", True)


@pytest.mark.parametrize("skips_hash_check", [False, True])
def test_existing_backup_is_rehearsed_within_the_limits_of_a_restore(skips_hash_check):
    run = cluster("backup", rehearse_from="/a.db", restore_skip_hash_check=skips_hash_check, **OPTIONS)
    step = record("backup.take", run.context("h2"))
    assert arguments(step, "etcd_backup check_room", "h1") == {"staging": STAGING, "size": 1}
    assert arguments(step, "etcd_backup rehearse_staged", "h1") == {
        "staging": STAGING,
        "rehearse_with": "/h1/bin/etcd",
        "controller": {**DIRECTORY, "src": "/a.db", "max_size": 2**34, "skip_hash_check": skips_hash_check},
    }


def test_backup_of_a_data_directory_uses_the_paths_of_its_host():
    state = cluster("uninstall").context("h2", disposal=planned_disposal(disposal.BACKED_UP, backup_host="h3"))
    args = arguments(record("backup.take", state), "etcd_backup", "h3")
    assert (args["data_dir"], args["wal_dir"]) == ("/h3/data", "/h3/log/wal")
    assert (args["program"], args["rehearse_with"]) == ("/h3/bin/etcd", "/h3/bin/etcd")


def test_v2_keys_are_read_if_the_host_of_the_backup_has_an_old_version():
    run = cluster("backup")
    run.observed("h1")["version"] = "3.5.30"
    assert arguments(record("backup.take", run.context("h2")), "member_data", "h1") == data_of("h1")


def test_encryption_is_recorded_under_the_checksum_of_the_data_directory():
    step = record("protections.record_encryption", cluster("backup", **OPTIONS).context("h2"))
    args = arguments(step, "host_files", "h2")
    assert args["directories"] == [{"path": "/var/lib/quorum-etcd"}]
    assert [file["path"] for file in args["files"]] == ["/var/lib/quorum-etcd/encryption-38dcd4c5e3e3"]


MAINTENANCE = {
    **connection("h1"),
    **WAITING,
    "lease": {"name": "kv-h1", "directory": HELD.directory, "run_id": RUN_ID},
    "disks": [{"name": "n1", "path": "/h1/data", "free": 100}, {"name": "n3", "path": "/h3/data", "free": 300}],
}


def maintaining(**options):
    run = cluster("maintain", **options)
    for host, free in (("h1", 100), ("h3", 300)):
        disk = {"path": f"/{host}/data", "free": free, "free_inodes": 9, "database_size": 3, "leftovers": {}}
        run.observed(host)["disks"] = [disk]
    return run.context("h2", leased_host="h3")


@pytest.mark.parametrize("compact", [False, True])
def test_alarms_are_disarmed_with_a_compaction_only_if_allowed(compact):
    step = record("maintenance.disarm_alarms", maintaining(compact=compact))
    assert arguments(step, "etcd_alarm", "h1") == {
        **MAINTENANCE,
        "compact": compact,
        "data_dir": "/h1/data",
    }


def test_defragmentation_gets_both_limits():
    step = record("maintenance.defragment", maintaining(defrag_threshold=20, defrag_min_size=4096))
    assert arguments(step, "etcd_defrag", "h1") == {**MAINTENANCE, "threshold": 20, "min_size": 4096}


def test_leftovers_are_removed_from_the_data_of_the_leased_host():
    step = record("maintenance.clean_up", maintaining())
    assert arguments(step, "member_data remove_leftovers", "h3") == data_of("h3")
