# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reads the snapshot and the data that it replaces, for the plan of a restore."""

from __future__ import annotations

import time

from ...module_utils._core.backup.leases import snapshot_times
from ...module_utils._core.backup.point_in_time import END
from ...module_utils._core.records.snapshots import ContentsData, DataTimes, HostFile, LogData
from ...module_utils._core.role.data import restoration
from ...module_utils._core.role.data.disposal import DataByHost
from ...module_utils._core.role.data.new_origin import wal_times
from ...module_utils._core.state.times import unix_time, utc_text
from ...module_utils._functions import member_data
from ...module_utils._operations.restore.contents import Contents
from ...module_utils._operations.restore.root_password import match_root_password
from .._call import Call
from .._step import Result, Step
from .cluster import status_call


def describe_contents(
    step: Step, snapshot: Result, database: Contents, file: str, on_host: HostFile | None = None
) -> ContentsData:
    """Returns what the plan of a restore needs to know about a snapshot.

    `file` is the snapshot's path on the controller, and `on_host` its location on a host.
    """
    root_hash = None if database["root_hash"] is None else bytes.fromhex(database["root_hash"])
    times = snapshot_times(
        snapshot["taken_at"], is_stale=snapshot["is_stale"], modified=unix_time(database["modified"])
    )
    return {
        "time": snapshot["taken_at"] or f"{database['modified']} (file)",
        "modified": database["modified"],
        "file": file,
        "on_host": on_host,
        "notes": "",
        "raft_index": database["raft_index"],
        "term": database["term"],
        "auth_revision": database["auth_revision"],
        "put_digests": database["put_digests"],
        "origin": database["origin"],
        "leases": database["leases"],
        "current_at": times["current_at"],
        "written_at": times["written_at"],
        "database_size": database["database_size"],
        "key_count": database["key_count"],
        # The password is compared in this process, so that no task's result has its hash.
        "root_login": match_root_password(root_hash, step.run.root_password, step.run.previous_root_password),
    }


def quorum_time(step: Step, log: LogData) -> float | None:
    """Returns the current Unix time if the run replays the whole `log` of a cluster that still has quorum."""
    run = step.run
    is_running = any(wal["in_use"] for host in run.everywhere for wal in host.logs["logs"])
    if run.options["restore_until"] != END or log["suffix"] or not is_running:
        return None
    status = step.probe(status_call(step.connection).optional())
    return time.time() if status.get("has_quorum") and status["cluster_id"] == log["cluster_id"] else None


def survivor_times(step: Step) -> DataTimes:
    """Returns the times of the data on the step's host, from its WAL or else from its database."""
    survivor = step.run.of(step.host)
    for log in survivor.logs["logs"]:
        if not log["suffix"]:
            return wal_times(survivor, log)
    data = step.probe(Call(member_data.describe, data_dir=survivor.options["data_dir"]))["data"]
    return {"current_at": None, "written_at": data["modified"]}


def compare_with_snapshot(step: Step, replaced: DataByHost) -> str:
    """Returns the table that compares the snapshot with the newest of the data that it replaces."""
    host = restoration.newest_host(replaced)
    if not host:
        return restoration.comparison_text(step.run, None)
    data = replaced[host]
    modified = utc_text(int(data["modified"])) if data["modified"] else None
    column = restoration.Column(
        "Replaced data",
        modified,
        data["cluster_id"],
        data["revision"],
        _key_count(step, host, data["cluster_id"]),
        data["authentication"],
    )
    return restoration.comparison_text(step.run, column)


def _key_count(step: Step, host: str, cluster_id: str | None) -> int | None:
    """Returns the number of keys in a host's data, or None if it is unreadable or another cluster responds."""
    run = step.run.of(host)
    call: Call[Result]
    if run.observed["host"]["running"]:
        call = status_call(step.connection, count_keys=True)
    else:
        call = Call(member_data.count_keys, data_dir=run.options["data_dir"]).on(host)
    result = step.probe(call.optional())
    if result.get("cluster_id", cluster_id) != cluster_id:
        return None
    return result.get("key_count")
