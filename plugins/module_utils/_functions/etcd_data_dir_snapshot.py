# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""etcd_data_dir_snapshot: creates a snapshot from a data directory."""

from __future__ import annotations

import os
import typing as t

from .._operations.backup.snapshot_records import record_warnings, snapshot_data
from .._operations.backup.verification import read_snapshot
from .._operations.restore.data_dir_snapshot import StoppedMember, save_stopped_member
from .results import Result


def provide_snapshot(params: t.Mapping[str, t.Any], check_mode: bool) -> Result:
    """Saves a snapshot of `data_dir` at `dest`, or verifies the file that is there. Raises Refused, EtcdError."""
    path = os.path.abspath(params["dest"])
    exists = os.path.lexists(path)
    needs_snapshot = params["force"] or not exists
    member = StoppedMember(
        params["data_dir"], params["wal_dir"] or "", params["program"], params["database_only"], params["accept"]
    )
    if needs_snapshot:
        snapshot, warnings = save_stopped_member(
            member, path, params["wait_timeout"], check_mode, params["rehearse_with"]
        )
    else:
        snapshot = read_snapshot(path)
        warnings = []
    before = f"{path}\n" if exists else ""
    return {
        "changed": needs_snapshot,
        "snapshot": snapshot_data(snapshot) if snapshot else None,
        "diff": {"before": before, "after": f"{path}\n"},
        "warnings": [*warnings, *record_warnings(snapshot or path)],
    }
