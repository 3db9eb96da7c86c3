# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Finds a database that ends before its Raft snapshot. Such a member keeps running, but panics at its next start."""

from __future__ import annotations

import contextlib
import glob
import os

from ..._formats.raft.snapshot_file import parse_snapshot_name
from .database_file import read_database


def gap_before(data_dir: str, start: int) -> str:
    """Describes the gap between the database and the snapshot at entry `start`; empty if none is known.

    See server/storage/backend.go RecoverSnapshotBackend.
    """
    # The order of the reads excludes a race with a running etcd. It commits the database before it saves a snapshot of
    # its own. It stores the leader's database before that snapshot, and then renames it into place.
    if not start or os.path.exists(os.path.join(data_dir, "member", "snap", f"{start:016x}.snap.db")):
        return ""
    database = read_database(data_dir)
    if database is None:
        return ""
    stored_index = database.consistent_index or 0
    if stored_index >= start:
        return ""
    return f"etcd starts from the snapshot at entry {start}, but the database ends with entry {stored_index}"


def find_gap(data_dir: str, wal_dir: str) -> str:
    """Describes the gap before the newest snapshot; empty if none is known. Reads the WAL only to confirm a gap."""
    paths = glob.glob(os.path.join(glob.escape(data_dir), "member", "snap", "*.snap"))
    snapshots = filter(None, (parse_snapshot_name(os.path.basename(path)) for path in paths))
    start = max((index for _term, index in snapshots), default=0)
    if not gap_before(data_dir, start):
        return ""
    # The WAL's readers are slow to compile.
    from .raft_files import Unreadable, read_recent_raft  # pylint: disable=import-outside-toplevel

    # etcd ignores a snapshot file that its WAL does not record.
    with contextlib.suppress(Unreadable):
        start = read_recent_raft(data_dir, wal_dir).log.snapshot_index
    return gap_before(data_dir, start)
