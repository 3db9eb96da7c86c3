# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""etcd_data_dir_snapshot: creates a snapshot from a data directory."""

from __future__ import annotations

import os
import typing as t

from .._operations.backup.set_aside import SetAside
from .._operations.backup.snapshot_records import record_warnings, snapshot_data
from .._operations.backup.verification import read_snapshot
from .._operations.restore.data_dir_snapshot import StoppedMember, save_stopped_member
from .results import Outcome, Result


class SavedSnapshot(Outcome, SetAside):
    # None if check mode has taken none.
    snapshot: Result | None


def provide_snapshot(
    *,
    data_dir: str,
    dest: str,
    wal_dir: str = "",
    program: str = "/usr/bin/etcd",
    force: bool = False,
    database_only: bool = False,
    accept: t.Sequence[str] = (),
    rehearse_with: str = "",
    wait_timeout: float = 600.0,
    check_mode: bool = False,
) -> SavedSnapshot:
    """Saves a snapshot of `data_dir` at `dest`, unless the file there is one. Raises Refused, EtcdError."""
    path = os.path.abspath(dest)
    exists = os.path.lexists(path)
    existing = read_snapshot(path) if exists and not force else None
    member = StoppedMember(data_dir, wal_dir, program, database_only, accept)
    saved = save_stopped_member(member, path, wait_timeout, check_mode, rehearse_with, existing)
    result: SavedSnapshot = {
        "changed": saved.is_new,
        "snapshot": snapshot_data(saved.snapshot) if saved.snapshot else None,
        "diff": {
            "before": f"{path}\n" if exists else "",
            "after": "".join(f"{file}\n" for file in (path, saved.aside) if file),
        },
        "warnings": [*saved.warnings, *record_warnings(saved.snapshot or path)],
    }
    if saved.aside:
        result["set_aside"] = saved.aside
        result["warnings"].append(f"{path} was not made from the data now in {data_dir}. It is kept as {saved.aside}.")
    return result
