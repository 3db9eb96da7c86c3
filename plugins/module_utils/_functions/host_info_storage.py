# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The parts of an inspection that describe the data directory and the Raft files."""

from __future__ import annotations

import os
import typing as t
from dataclasses import asdict

from .._core.state.hosts import DATA
from .._core.state.model import hex_id, hex_id_or_none
from .._operations.data.data_dir import inspect_data_dir, wal_directory
from .._operations.data.database_file import read_database
from .._operations.data.snapshot_gap import find_gap

if t.TYPE_CHECKING:
    from .._core.records.hosts import DataDirData
    from .results import Result


def describe_data_dir(path: str, wal_dir: str, is_running: bool) -> DataDirData:
    """Returns the state and IDs of a data directory, and for a stopped member the versions in its database."""
    directory = inspect_data_dir(path, wal_dir)
    # A running member reports its versions through the API, which is cheaper.
    database = None
    if not is_running and directory.state == DATA:
        database = read_database(path)
    gap = find_gap(path, wal_dir) if is_running and directory.state == DATA else ""
    return {
        "path": os.path.normpath(path),
        "wal_dir": wal_directory(path, wal_dir),
        "state": directory.state,
        "member_id": hex_id_or_none(directory.member_id),
        "cluster_id": hex_id_or_none(directory.cluster_id),
        "storage_version": database.storage_version if database else None,
        "cluster_version": database.cluster_version if database else None,
        "reason": directory.reason or None,
        "snapshot_gap": gap or None,
    }


def raft_files_data(data_dir: str, wal_dir: str) -> Result:
    """Returns the fields of RaftFiles, which an upgrade needs, from the Raft files and the database."""
    # Only an upgrade needs it.
    from .._operations.data.raft_files import examine_raft_files  # pylint: disable=import-outside-toplevel

    raft_files = examine_raft_files(data_dir, wal_dir)
    database = read_database(data_dir)
    if database:
        stored_index = database.consistent_index or 0
        removed_ids = database.removed or ()
        problem = raft_files.reason or None
    else:
        stored_index = 0
        removed_ids = ()
        # Without the database the removed members are unknown, and an upgrade needs them.
        problem = raft_files.reason or "the database cannot be read"
    return {
        **asdict(raft_files),
        "v2_keys": list(raft_files.v2_keys),
        # etcd 3.4 updates it only when a key is written.
        "stored_index": stored_index,
        "removed": [hex_id(member_id) for member_id in removed_ids],
        "reason": problem,
    }
