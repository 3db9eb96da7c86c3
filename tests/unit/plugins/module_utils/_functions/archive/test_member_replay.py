# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Logs with increments. The backup has the entries 1 and 2, the archive 3 to 5, and the WAL also entry 6."""

from __future__ import annotations

import shutil

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._core.archive.target import period_text
from ansible_collections.quorum.etcd.plugins.module_utils._formats.wire_format import encode
from ansible_collections.quorum.etcd.plugins.module_utils._functions import (
    increments,
    member_logs,
    member_replay_search,
    transfers,
)
from ansible_collections.quorum.etcd.plugins.module_utils._operations.archive.bundle import increments_in
from ansible_collections.quorum.etcd.plugins.module_utils._operations.backup.snapshot_records import snapshot_data
from ansible_collections.quorum.etcd.plugins.module_utils._operations.backup.verification import read_snapshot

from tests.integration.modules.driver import call_function
from tests.support.archives import archived_option
from tests.support.log_sources import log_source
from tests.unit.plugins.module_utils._module.host_tasks import staging_in
from tests.unit.plugins.module_utils._operations.archive.scripted_host import START, TERM, ScriptedHost
from tests.unit.plugins.plugin_utils._steps.states import SNAPSHOT


@pytest.fixture
def host(tmp_path, monkeypatch):
    made = ScriptedHost(tmp_path, monkeypatch)
    made.back_up()
    made.save("c", "d", "e")
    made.write("f")
    return made


def search(host, uses_wal=True):
    archived = archived_option(host.collect(host.newest_backup), host.folder / "bundle")
    log = log_source(host.data_dir, uses_wal=uses_wal, archived=archived)
    usual = {"path": host.newest_backup, "last_index": 6, "committed": 7, "patterns": ["*"]}
    return call_function(member_replay_search.search, log=log, **usual)


@pytest.mark.parametrize(("stops_at_target", "bundled"), [(False, [3, 4, 5]), (True, [3, 4])])
def test_increments_are_bundled_on_the_host(host, stops_at_target, bundled):
    backup = snapshot_data(read_snapshot(str(host.backups / host.newest_backup.name)))
    request = {"snapshot": backup, "until": "3", "stops_at_target": stops_at_target}
    staging = staging_in(host.folder)

    archive = call_function(increments.collect, staging=staging, **request)["archive"]

    assert archive["last_index"] == 5
    assert [increment.header.last for increment in increments_in(str(staging))] == bundled
    copy = {"path": staging, "label": "the copy of the increments"}
    assert call_function(transfers.verify_copy, sha256=archive["sha256"], **copy).ok
    assert call_function(transfers.verify_copy, sha256="0", **copy).refusal == "snapshot_damaged"


def test_nothing_is_bundled_without_increments(host):
    request = {"snapshot": snapshot_data(read_snapshot(str(SNAPSHOT))), "until": "end", "stops_at_target": True}
    staging = staging_in(host.folder)

    assert call_function(increments.collect, staging=staging, **request)["archive"] is None


def test_backups_increments_and_the_database_are_described(host):
    states = call_function(member_logs.describe, data_dir=host.data_dir, backup_dirs=[host.backups, "/absent"])[
        "states"
    ]

    reached = {(state["kind"], state["raft_index"], bool(state["restore_from"])) for state in states}
    assert reached == {("backup", 2, True), ("backup", 5, True), ("increment", 5, False), ("database", 6, False)}


def test_search_reads_the_archive_and_then_the_wal(host):
    assert search(host)["found"]["write_count"] == 4

    shutil.rmtree(host.data_dir)

    assert search(host, uses_wal=False)["found"]["write_count"] == 3


def test_wal_must_have_the_last_write_of_the_archive(host):
    host.create_cluster("abcdXf")
    assert search(host)["difference"]

    host.create_cluster("abc")
    assert search(host)["gap"]


def test_archived_deletion_has_a_time(host):
    deletion = encode("InternalRaftRequest", {"delete_range": encode("DeleteRangeRequest", {"key": b"k"})})
    host.log.entry(7, deletion, TERM)
    host.entries += "."
    host.save("")

    assert search(host, uses_wal=False)["found"]["times"] == {"7": period_text(START + 40, START + 50)}
