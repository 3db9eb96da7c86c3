# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Collects the archived WAL increments beside a backup on a host."""

from __future__ import annotations

import os
import tempfile
import typing as t

from .._core.archive.listing import Location
from .._core.backup.snapshots import Snapshot
from .._operations.archive.bucket import Bucket
from .._operations.backup.encrypted import NO_IDENTITY
from .._operations.backup.snapshot_records import parse_members
from .._operations.backup.staging import remove_abandoned
from .results import Outcome
from .transfers import refusing_os_errors

if t.TYPE_CHECKING:
    from .._core.records.snapshots import ArchiveData


class Collected(Outcome):
    # None if the backup's cluster has no increments.
    archive: ArchiveData | None


def collect(snapshot: t.Mapping[str, t.Any], until: str, stops_at_target: bool, staging: str) -> Collected:
    """Verifies the increments around a backup, and bundles them in the file `staging`.

    `snapshot` has the backup's fields of SnapshotData, at least its path, size, checksum and members. With
    `stops_at_target`, the bundle has only the increments that a replay to `until` needs.
    """
    backup = Snapshot(**{**snapshot, "members": parse_members(snapshot["members"])})
    with refusing_os_errors(staging):
        remove_abandoned(staging)
        with tempfile.TemporaryDirectory(dir=os.path.dirname(staging)) as work:
            bucket = Bucket(Location(os.path.dirname(backup.path)), NO_IDENTITY, work, backup=backup.path)
            selected = bucket.continue_backup(backup.path, backup, until, stops_at_target)
            if selected:
                os.replace(selected.bundle, staging)
        return {"archive": selected.archive if selected else None, "warnings": bucket.warnings}
