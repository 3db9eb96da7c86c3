# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Keeps a WAL archive from using up a host's disk or its retained backups."""

from __future__ import annotations

MIN_INTERVAL_SECONDS = 10
MAX_INTERVAL_SECONDS = 86400
RESERVED_INODES = 1000
MIN_MARGIN_BYTES = 256 * 2**20
_MAX_MARGIN_BYTES = 8 * 2**30
_IMMEDIATE_BACKUPS = 3
_FIRST_DELAY_SECONDS = 600
_MAX_DELAY_SECONDS = 6 * 3600


def reserved_bytes(database_size: int, disk_size: int) -> int:
    """Returns the disk space that the WAL archive must leave free for a defragmentation, a backup and etcd's growth."""
    margin = max(MIN_MARGIN_BYTES, min(disk_size // 10, _MAX_MARGIN_BYTES))
    return 2 * database_size + margin


def seconds_between_backups(attempts: int) -> int:
    """Returns how long to wait before another backup to close a gap in the archive, after `attempts` such backups."""
    if attempts < _IMMEDIATE_BACKUPS:
        return 0
    # The delay grows because each backup displaces an older one.
    doublings = attempts - _IMMEDIATE_BACKUPS
    return min(_FIRST_DELAY_SECONDS << doublings, _MAX_DELAY_SECONDS)
