# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Measures the file systems that hold a member's database and WAL."""

from __future__ import annotations

import contextlib
import glob
import os
import time
import typing as t

from ..data.data_dir import is_in_use, is_locked, wal_directory
from .atomic import remove

if t.TYPE_CHECKING:
    from ..._core.records.hosts import Disk

_STAT_BLOCK = 512
_LOCK_SECONDS = 60
# ext4 keeps up to this many free blocks even from root (linux fs/ext4/super.c ext4_set_resv_clusters).
_EXT_INTERNAL_BLOCKS = 4096


def find_disks(data_dir: str, wal_dir: str = "") -> list[Disk]:
    """The file system of the database, then that of the WAL if it is another one."""
    snap, wal = os.path.join(data_dir, "member", "snap"), wal_directory(data_dir, wal_dir)
    database = _files(snap, "db")
    is_root = any(one.st_uid == 0 for one in database.values())
    disks = [_disk(snap, data_dir, is_root)]
    if os.stat(_existing(snap)).st_dev != os.stat(_existing(wal)).st_dev:
        disks.append(_disk(wal, wal, is_root))
    disks[0]["database_size"] = _allocated(database.values())
    disks[0]["leftovers"] = {path: _allocated([one]) for path, one in _files(snap, "db.tmp*").items()}
    disks[-1]["wal_spare"] = _allocated(_files(wal, "*.tmp").values())
    return disks


def remove_leftovers(data_dir: str, check: bool) -> dict[str, int]:
    """Deletes the copies of a running member's failed defragmentations, and returns their sizes. Raises OSError.

    etcd locks a copy before it writes to it. It then closes the database, closes the copy and renames it (etcd
    server/storage/backend/backend.go defrag). So an unlocked copy is abandoned if the database is open afterwards.
    """
    removed = {}
    for path, found in _files(os.path.join(data_dir, "member", "snap"), "db.tmp.*").items():
        has_begun = found.st_size or time.time() - found.st_mtime > _LOCK_SECONDS
        if has_begun and not is_locked(path) and is_in_use(data_dir):
            with contextlib.suppress(FileNotFoundError):
                if not check:
                    remove(path)
                removed[path] = _allocated([found])
    return removed


def _disk(directory: str, shown: str, is_root: bool) -> Disk:
    path = _existing(directory)
    try:
        found = os.statvfs(path)
    except OSError:
        found = os.statvfs_result((0,) * os.statvfs_result.n_sequence_fields)
    reserved = found.f_bfree - _EXT_INTERNAL_BLOCKS if is_root and _is_ext(path) else 0
    return {
        "path": os.path.normpath(shown),
        "size": found.f_blocks * found.f_frsize or None,
        "free": max(found.f_bavail, reserved) * found.f_frsize if found.f_blocks else None,
        "free_inodes": found.f_favail if found.f_files else None,
        "read_only": bool(found.f_flag & os.ST_RDONLY),
        "database_size": None,
        "leftovers": {},
        "wal_spare": None,
    }


def _existing(path: str) -> str:
    path = os.path.realpath(path)
    while not os.path.exists(path):
        path = os.path.dirname(path)
    return path


def _is_ext(path: str) -> bool:
    """Only there can root use the blocks that are free but not available."""
    with contextlib.suppress(OSError), open("/proc/self/mountinfo", "rb") as mounts:
        device = os.stat(path).st_dev
        number = f"{os.major(device)}:{os.minor(device)}".encode()
        return any(line.split()[2] == number and b" - ext" in line for line in mounts)
    return False


def _files(directory: str, pattern: str) -> dict[str, os.stat_result]:
    found = {}
    for path in sorted(glob.glob(os.path.join(glob.escape(directory), pattern))):
        # etcd renames and deletes its temporary files.
        with contextlib.suppress(OSError):
            found[path] = os.stat(path)
    return found


def _allocated(files: t.Iterable[os.stat_result]) -> int:
    return sum(one.st_blocks for one in files) * _STAT_BLOCK
