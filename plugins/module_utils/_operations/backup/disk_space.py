# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Requires free disk space for a snapshot, without importing the etcd client."""

from __future__ import annotations

import os

from ..._core.backup.snapshot_refusals import check_disk_space
from ..cluster.exceptions import Refused


def require_disk_space(path: str, needed: int) -> None:
    """Requires `needed` free bytes in the path's directory. Raises Refused, OSError."""
    directory = os.path.dirname(path)
    disk = os.statvfs(directory)
    refusal = check_disk_space(directory, needed, disk.f_bavail * disk.f_frsize)
    if refusal:
        raise Refused(refusal)
