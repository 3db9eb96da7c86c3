# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Requires the reserve of a member's disk for a backup that stays there."""

from __future__ import annotations

import os
import typing as t

from ..._core.backup.reserve import Space, check_backup
from ..cluster.exceptions import Refused
from ..host.member_disks import MemberFiles, database_size_beside, running_members
from . import catalog
from .disk_space import require_disk_space


def space_beside(members: t.Iterable[MemberFiles], directory: str, snapshot_size: int) -> Space | None:
    """Measures a backup directory, or returns None if none of the members uses its disk. Raises OSError."""
    database_size = database_size_beside(directory, members)
    if database_size is None:
        return None
    disk = os.statvfs(directory)
    return Space(
        free=disk.f_bavail * disk.f_frsize,
        disk_size=disk.f_blocks * disk.f_frsize,
        database_size=max(database_size, snapshot_size),
        backups=sum(backup.record.size for backup in catalog.all_backups(directory)),
    )


def require_backup_space(path: str, size: int) -> None:
    """Requires room for a snapshot at `path`, and the reserve of any running member's disk. Raises Refused, OSError."""
    require_disk_space(path, size)
    directory = os.path.dirname(path)
    space = space_beside(running_members(), directory, size)
    if space is None:
        return
    replaced = catalog.identify_backup(path)
    refusal = check_backup(directory, size, space, replaced.record.size if replaced else 0)
    if refusal:
        raise Refused(refusal)
