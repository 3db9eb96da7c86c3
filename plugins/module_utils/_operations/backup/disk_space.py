# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Requires free disk space for a snapshot, without importing the etcd client."""

from __future__ import annotations

import os

from ..._core.backup.reserve import check_temporary_file
from ..._core.backup.snapshot_refusals import check_disk_space
from ..cluster.exceptions import Refused
from ..host.member_disks import database_size_beside, running_members


def require_disk_space(path: str, needed: int, margin: int = 0) -> None:
    """Requires `needed` free bytes in the path's directory, and a `margin`. Raises Refused, OSError.

    If a running member uses that disk, also requires room for its writes.
    """
    directory = os.path.dirname(path)
    disk = os.statvfs(directory)
    free = disk.f_bavail * disk.f_frsize
    refusal = check_disk_space(directory, needed + margin, free)
    if refusal:
        raise Refused(refusal)
    refusal = check_temporary_file(directory, needed, free)
    if refusal and database_size_beside(directory, running_members()) is not None:
        raise Refused(refusal)
