# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# Note that this module util is **PRIVATE** to the collection. It can have breaking changes at any time.
# Do not use this from other collections or standalone plugins/modules!
"""Copying what a stopped member has on its disk, so that another etcd can go on with it."""

from __future__ import annotations

import contextlib
import fcntl
import os
import shutil
import typing as t

from ..host.data_dir import log_directory
from ..host.offline import database_in

# Files that etcd never writes to again. It only deletes them, so another name for them is enough.
_FINISHED = ".snap"
_SEGMENT = ".wal"
# What etcd reserves for the next file of its log (server/storage/wal/wal.go SegmentSizeBytes).
_RESERVED_BYTES = 64_000_000
_PIECE_BYTES = 1 << 20
# Linux's FICLONE: a copy that shares its blocks with the original, where the file system can do that.
_CLONE = 0x40049409


class LogEnd(t.NamedTuple):
    """Where the last segment of a log ends, and what the copy has after that."""

    position: int
    addition: bytes


def room_for_copy(data_dir: str, wal_dir: str, end: LogEnd) -> int:
    """How many bytes a copy takes at most, while an etcd adds to its database what only the log has."""
    snap = _snap(data_dir)
    databases = sum(os.stat(os.path.join(snap, name)).st_size for name in os.listdir(snap) if _is_written(name))
    return databases + len(_segments(log_directory(data_dir, wal_dir))) * _RESERVED_BYTES + end.position


def copy_data_dir(data_dir: str, wal_dir: str, copy: str, end: LogEnd, in_use: bool = False) -> None:
    """Makes the copy, which must not exist yet, with its log inside. Raises OSError.

    A running etcd locks its segments, and a hard link would share the lock. So they are copied if it is `in_use`.
    """
    snap, log, copied_log = _snap(data_dir), log_directory(data_dir, wal_dir), log_directory(copy)
    os.makedirs(_snap(copy), 0o700)
    os.mkdir(copied_log, 0o700)
    for name in os.listdir(snap):
        (_copy if _is_written(name) else _link)(os.path.join(snap, name), os.path.join(_snap(copy), name))
    *finished, last = _segments(log)
    for name in finished:
        (_copy if in_use else _link)(os.path.join(log, name), os.path.join(copied_log, name))
    with open(os.path.join(log, last), "rb") as source, open(os.path.join(copied_log, last), "xb") as target:
        os.fchmod(target.fileno(), 0o600)
        for size in _pieces(end.position):
            target.write(source.read(size))
        target.write(end.addition)


def copy_database(data_dir: str, copy: str) -> None:
    """Makes a copy that holds the database alone. Raises OSError."""
    os.makedirs(_snap(copy), 0o700)
    _copy(database_in(data_dir), database_in(copy))


def _snap(data_dir: str) -> str:
    return os.path.join(data_dir, "member", "snap")


def _is_written(name: str) -> bool:
    """Whether it is a database, or one that a leader has sent and that takes its place."""
    return not name.endswith(_FINISHED)


def _segments(log: str) -> list[str]:
    return sorted(name for name in os.listdir(log) if name.endswith(_SEGMENT))


def _pieces(size: int) -> t.Iterator[int]:
    while size:
        yield min(size, _PIECE_BYTES)
        size -= min(size, _PIECE_BYTES)


def _link(path: str, copy: str) -> None:
    # Another file system cannot have it.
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
            shutil.copyfileobj(source, target, _PIECE_BYTES)
