# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# Note that this module util is **PRIVATE** to the collection. It can have breaking changes at any time.
# Do not use this from other collections or standalone plugins/modules!
"""Copies a member's data directory so that another etcd process can start from it."""

from __future__ import annotations

import contextlib
import fcntl
import os
import shutil
import typing as t

from ..host.data_dir import wal_directory
from ..host.offline import database_path

# etcd deletes these files but never modifies them, so a hard link is sufficient.
_IMMUTABLE_SUFFIX = ".snap"
_SEGMENT = ".wal"
# etcd preallocates this much for the next WAL segment (server/storage/wal/wal.go SegmentSizeBytes).
_RESERVED_BYTES = 64_000_000
_CHUNK_BYTES = 1 << 20
# Linux's FICLONE creates a copy-on-write clone if the file system supports it.
_CLONE = 0x40049409


class LogEnd(t.NamedTuple):
    """The end offset of the last WAL segment, and the bytes to append to its copy."""

    position: int
    addition: bytes


def max_copy_size(data_dir: str, wal_dir: str, end: LogEnd) -> int:
    """The maximum size of the copy in bytes, including database growth while etcd replays the WAL."""
    snap = _snap(data_dir)
    databases = sum(os.stat(os.path.join(snap, name)).st_size for name in os.listdir(snap) if _is_mutable(name))
    return databases + len(_segments(wal_directory(data_dir, wal_dir))) * _RESERVED_BYTES + end.position


def copy_data_dir(data_dir: str, wal_dir: str, copy: str, end: LogEnd, in_use: bool = False) -> None:
    """Creates the directory `copy`, which must not exist, with the WAL inside it. Raises OSError.

    A running etcd locks its segments, and a hard link would share the lock, so they are copied if `in_use`.
    """
    snap, log, copied_log = _snap(data_dir), wal_directory(data_dir, wal_dir), wal_directory(copy)
    os.makedirs(_snap(copy), 0o700)
    os.mkdir(copied_log, 0o700)
    for name in os.listdir(snap):
        (_copy if _is_mutable(name) else _link)(os.path.join(snap, name), os.path.join(_snap(copy), name))
    *finished, last = _segments(log)
    for name in finished:
        (_copy if in_use else _link)(os.path.join(log, name), os.path.join(copied_log, name))
    with open(os.path.join(log, last), "rb") as source, open(os.path.join(copied_log, last), "xb") as target:
        os.fchmod(target.fileno(), 0o600)
        for size in _chunk_sizes(end.position):
            target.write(source.read(size))
        target.write(end.addition)


def copy_database(data_dir: str, copy: str) -> None:
    """Copies only the database. Raises OSError."""
    os.makedirs(_snap(copy), 0o700)
    _copy(database_path(data_dir), database_path(copy))


def _snap(data_dir: str) -> str:
    return os.path.join(data_dir, "member", "snap")


def _is_mutable(name: str) -> bool:
    """Whether the file is the database, or a replacement for it that the leader has sent."""
    return not name.endswith(_IMMUTABLE_SUFFIX)


def _segments(log: str) -> list[str]:
    return sorted(name for name in os.listdir(log) if name.endswith(_SEGMENT))


def _chunk_sizes(size: int) -> t.Iterator[int]:
    while size:
        yield min(size, _CHUNK_BYTES)
        size -= min(size, _CHUNK_BYTES)


def _link(path: str, copy: str) -> None:
    # Hard links fail across file systems.
    with contextlib.suppress(OSError):
        os.link(path, copy)
        return
    _copy(path, copy)


def _copy(path: str, copy: str) -> None:
    with open(path, "rb") as source, open(copy, "xb") as target:
        os.fchmod(target.fileno(), 0o600)
        try:
            fcntl.ioctl(target.fileno(), _CLONE, source.fileno())
        except OSError:
            shutil.copyfileobj(source, target, _CHUNK_BYTES)
