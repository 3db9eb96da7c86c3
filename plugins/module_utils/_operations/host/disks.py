# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Measures and tests the file systems that hold a member's database and WAL."""

from __future__ import annotations

import contextlib
import glob
import os
import time
import typing as t

from ..._core.state.write_errors import READ_ONLY
from ..data.data_dir import is_in_use, is_locked, wal_directory
from .atomic import remove
from .mounts import read_mounts
from .trial_write import write_error

if t.TYPE_CHECKING:
    from ..._core.records.hosts import Disk

_STAT_BLOCK = 512
_LOCK_SECONDS = 60
# ext4 keeps up to this many free blocks even from root (linux fs/ext4/super.c ext4_set_resv_clusters).
_EXT_INTERNAL_BLOCKS = 4096


def find_and_test_disks(data_dir: str, wal_dir: str = "") -> list[Disk]:
    """Returns the result of `find_disks`, with that of a test write to each file system."""
    disks = find_disks(data_dir, wal_dir)
    directories = (os.path.join(data_dir, "member", "snap"), wal_directory(data_dir, wal_dir))
    for disk, directory in zip(disks, directories):
        disk["write_error"] = write_error(_test_directory(_nearest_existing(directory)))
        disk["read_only"] |= disk["write_error"] == READ_ONLY
    return disks


def find_disks(data_dir: str, wal_dir: str = "") -> list[Disk]:
    """Returns the usage of the database's file system, followed by that of the WAL's if they are different."""
    snap_path = os.path.join(data_dir, "member", "snap")
    wal_path = wal_directory(data_dir, wal_dir)
    database = _stat_matching(snap_path, "db")
    is_root = any(file.st_uid == 0 for file in database.values())
    disks = [_measure_disk(snap_path, data_dir, is_root)]
    if _mount_of(snap_path) != _mount_of(wal_path):
        disks.append(_measure_disk(wal_path, wal_path, is_root))
    database_disk = disks[0]
    database_disk["database_size"] = _allocated_bytes(database.values())
    database_disk["leftovers"] = {
        path: _allocated_bytes([file]) for path, file in _stat_matching(snap_path, "db.tmp*").items()
    }
    wal_disk = disks[-1]
    wal_disk["wal_spare"] = _allocated_bytes(_stat_matching(wal_path, "*.tmp").values())
    return disks


def remove_leftovers(data_dir: str, check: bool) -> dict[str, int]:
    """Deletes the database copies that a running member's failed defragmentations have left, unless `check` is set.

    Returns their sizes by path. Raises OSError.

    etcd locks a copy before it writes to it. It then closes the database, closes the copy and renames it (etcd
    server/storage/backend/backend.go defrag). So an unlocked copy is abandoned if the database is open afterwards.
    """
    removed_sizes = {}
    for path, copy_stat in _stat_matching(os.path.join(data_dir, "member", "snap"), "db.tmp.*").items():
        has_begun = copy_stat.st_size or time.time() - copy_stat.st_mtime > _LOCK_SECONDS
        if has_begun and not is_locked(path) and is_in_use(data_dir):
            with contextlib.suppress(FileNotFoundError):
                if not check:
                    remove(path)
                removed_sizes[path] = _allocated_bytes([copy_stat])
    return removed_sizes


def _measure_disk(directory: str, reported_path: str, is_root: bool) -> Disk:
    """Returns the size and free space of a directory's file system, with None for unknown values.

    With `is_root`, the blocks that are reserved for root count as free.
    """
    path = _nearest_existing(directory)
    try:
        usage = os.statvfs(path)
    except OSError:
        usage = os.statvfs_result((0,) * os.statvfs_result.n_sequence_fields)
    usable_blocks = usage.f_bavail
    if is_root and _is_ext(path):
        # Only on these file systems can root use the blocks that are free but not available.
        usable_blocks = max(usable_blocks, usage.f_bfree - _EXT_INTERNAL_BLOCKS)
    free_bytes = usable_blocks * usage.f_frsize if usage.f_blocks else None
    free_inodes = usage.f_favail if usage.f_files else None
    return {
        "path": os.path.normpath(reported_path),
        "size": usage.f_blocks * usage.f_frsize or None,
        "free": free_bytes,
        "free_inodes": free_inodes,
        "read_only": bool(usage.f_flag & os.ST_RDONLY),
        "write_error": None,
        "database_size": None,
        "leftovers": {},
        "wal_spare": None,
    }


def _nearest_existing(path: str) -> str:
    """Returns the real path or, if that does not exist or may not be read, its nearest ancestor that can be."""
    path = os.path.realpath(path)
    try:
        os.stat(path)
    except (FileNotFoundError, NotADirectoryError, PermissionError):
        return _nearest_existing(os.path.dirname(path))
    except OSError:
        # A file system that has failed may reject every request. Its parent directory is on another disk.
        return path
    return path


def _mount_of(path: str) -> tuple[int, int] | None:
    """Returns the device of a path and whether it is mounted read-only there, or None if its file system has failed."""
    path = _nearest_existing(path)
    try:
        return os.stat(path).st_dev, os.statvfs(path).f_flag & os.ST_RDONLY
    except OSError:
        return None


def _test_directory(path: str) -> str:
    """Returns the directory for the test write to a path's file system: the path, unless it has a WAL."""
    parent = os.path.dirname(path)
    # The diagnosis takes a change of the WAL directory for replaced data.
    if _stat_matching(path, "*.wal") and _mount_of(parent) == _mount_of(path):
        return parent
    return path


def _is_ext(path: str) -> bool:
    """Returns whether the path is on an ext2, ext3 or ext4 file system."""
    with contextlib.suppress(OSError):
        device = os.stat(path).st_dev
        device_number = f"{os.major(device)}:{os.minor(device)}"
        return any(mount.device == device_number and mount.file_system.startswith("ext") for mount in read_mounts())
    return False


def _stat_matching(directory: str, pattern: str) -> dict[str, os.stat_result]:
    """Returns the stat result of each file in the directory that matches a glob pattern, by path."""
    stats = {}
    for path in sorted(glob.glob(os.path.join(glob.escape(directory), pattern))):
        # etcd renames and deletes its temporary files.
        with contextlib.suppress(OSError):
            stats[path] = os.stat(path)
    return stats


def _allocated_bytes(files: t.Iterable[os.stat_result]) -> int:
    return sum(file.st_blocks for file in files) * _STAT_BLOCK
