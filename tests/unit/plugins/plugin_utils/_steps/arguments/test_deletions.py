# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The arguments with which `uninstall` and `remove` clean a host."""

import pytest

from tests.support.module_results import output
from tests.unit.plugins.module_utils._core.role.instances import instance
from tests.unit.plugins.module_utils._core.role.runs import HOSTS, member
from tests.unit.plugins.plugin_utils._steps.arguments.cluster import (
    arguments,
    cluster,
    commands,
    data_of,
    record,
    service_of,
    with_timers,
)

STATE = "/var/lib/quorum-etcd"


def uninstalling(**options):
    run = cluster("uninstall", forget="orders", **options)
    for host in HOSTS:
        run.host(host)["past"].update(data_of(host))
    return run.context("h2")


def test_member_list_is_read_from_the_data_of_the_host():
    assert arguments(record("uninstall.read_data", uninstalling()), "etcd_data_dir_info", "h2") == data_of("h2")


@pytest.mark.parametrize(("name", "marker"), [("begin", "kv-h2.uninstalled"), ("delete", "kv-h2.wiped")])
def test_progress_is_marked_outside_the_deleted_directories(name, marker):
    args = record(f"uninstall.{name}", uninstalling(wipe_stale_data=True)).all("host_files")[-1].args
    assert args["directories"] == [{"path": STATE}]
    assert [file["path"] for file in args["files"]] == [f"{STATE}/{marker}"]


def test_unit_of_the_host_is_disabled():
    step = record("uninstall.stop", uninstalling())
    assert arguments(step, "member_service stop", "h2") == {**service_of("h2"), "disable": True}


def test_wipe_deletes_the_data_but_only_empty_directories():
    step = record("uninstall.delete", uninstalling(wipe_stale_data=True))
    assert step.all("host_cleanup")[0].args == {
        "paths": [
            "/h2/data/member.new",
            "/h2/data/member",
            "/h2/log/wal.new",
            "/h2/log/wal",
            "/h2/data/restore.snapshot",
            f"{STATE}/kv-h2.restores",
            f"{STATE}/encryption-38dcd4c5e3e3",
            f"{STATE}/kv-h2.history.json",
        ],
        "if_empty": ["/h2/data", "/h2/log"],
    }


def test_without_a_wipe_data_and_backups_are_kept():
    step = record("uninstall.delete", uninstalling())
    args = arguments(step, "host_cleanup", "h2")
    assert (args["units"], args["if_empty"]) == (["kv-h2.service"], ["/h2/etc/pki", "/h2/etc"])
    assert {"/h2/etc/etcd.env", "/h2/etc/pki/server.key", "/etc/systemd/system/kv-h2.service"} <= set(args["paths"])
    assert [path for path in args["paths"] if path.startswith(("/h2/data", "/h2/log", "/h2/backups"))] == []
    assert {"/h2/data", "/h2/log", "/h2/backups", "/h2/bin/etcd"} <= set(args["kept"])
    assert commands(step) == [
        "apt-mark unhold kv",
        "dpkg --search /h2/bin/etcd",
        "dpkg --dry-run --remove kv",
        "dpkg --remove kv",
        "systemctl unmask etcd.service",
    ]


def test_binaries_of_an_archive_are_deleted_by_name():
    step = record("uninstall.delete", uninstalling(install_from="archive"), dpkg=output(rc=1))
    assert sorted(step.all("host_cleanup")[0].args["paths"]) == [
        "/h2/bin/.quorum-etcd",
        "/h2/bin/etcd",
        "/h2/bin/etcdctl",
        "/h2/bin/etcdutl",
    ]


def clean_former_host(*unknown):
    run = with_timers(cluster("remove", member="n3"), "h3")
    run.shared["status"] = run.plan
    own = instance("kv-h3", {"name": "n3", "data-dir": "/h3/data", "cert-file": "/h3/etc/pki/server.crt"}, managed=True)
    found = {"instances": [{key: own[key] for key in ("supervisor", "settings", "managed")}], "unknown": list(unknown)}
    return record(
        "former_hosts.clean", run.context("h2"), host_discovery=found, member_data={"data": {"member_id": "a3"}}
    )


def test_removed_member_loses_its_keys_and_timers_but_not_its_data():
    step = clean_former_host()
    assert arguments(step, "host_discovery", "h3") == {"service": "kv-h3", "documents": {}}
    assert arguments(step, "member_data", "h3") == data_of("h3")
    args = arguments(step, "host_cleanup", "h3")
    assert (args["units"], args["kept"]) == (["kv-h3-backup.timer", "kv-h3-backup.service", "kv-h3.service"], [])
    keys = {f"/h3/etc/pki/{name}" for name in ("peer.key", ".peer.key.staged", ".peer.key.previous")}
    assert {*keys, "/h3/etc/backup.conf"} <= set(args["paths"])
    assert [path for path in args["paths"] if path.startswith(("/h3/data", "/h3/log", "/h3/backups"))] == []


def test_keys_that_an_unknown_etcd_may_use_are_kept():
    args = clean_former_host({"problem": "a script starts it"}).args("host_cleanup")
    assert "/h3/etc/pki/peer.key" in args["kept"]
    assert "/h3/etc/pki/peer.key" not in args["paths"]


def test_host_outside_the_group_is_read_with_the_paths_of_the_query_host():
    run = cluster("remove", member="n4")
    run.plan["members"].append(member(4))
    run.shared["status"] = run.plan
    run.variables["groups"]["all"] = [*HOSTS, "n4"]
    step = record("former_hosts.clean", run.context("h2"), host_discovery={"instances": []})
    assert arguments(step, "member_data", "n4") == data_of("h1")
