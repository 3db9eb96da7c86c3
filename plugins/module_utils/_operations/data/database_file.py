# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Opens a member's database without changing it, also while etcd runs."""

from __future__ import annotations

import fcntl
import os
import typing as t
from contextlib import ExitStack, contextmanager, suppress

from ..._formats.bbolt.database import InvalidDatabase, ReadAt, newest_meta
from ..._formats.bbolt.database_content import DatabaseContent, read_content
from ..._formats.bounded import open_file

# A running member commits to its database up to ten times per second, and also for each revoked lease.
_ATTEMPTS = 200


def read_database(data_dir: str) -> DatabaseContent | None:
    """Returns the metadata in a member's database, or None if it is unreadable."""
    return read_database_file(database_path(data_dir))


def read_database_file(path: str) -> DatabaseContent | None:
    """Returns the metadata in a database or snapshot file, or None if it is unreadable."""
    try:
        with open_database(path) as (read_at, _size, in_use):
            return stable_content(read_at, in_use)
    except (OSError, InvalidDatabase):
        return None


def raft_index_of(path: str) -> int | None:
    """Returns the index of the last Raft entry that a database or snapshot has applied, or None if it is unknown."""
    content = read_database_file(path)
    return content.consistent_index if content else None


def database_path(data_dir: str) -> str:
    return os.path.join(data_dir, "member", "snap", "db")


@contextmanager
def etcd_locked_out(data_dir: str) -> t.Iterator[None]:
    """Keeps a starting etcd from opening the database during the block. A running etcd is not affected.

    This delays the next attempt of a restart loop, which would write to the database.
    """
    with ExitStack() as stack:
        with suppress(OSError):
            stack.enter_context(open_database(database_path(data_dir)))
        yield


@contextmanager
def open_database(path: str) -> t.Iterator[tuple[ReadAt, int, bool]]:
    """Yields a read function, the file size and whether etcd has the database open.

    A starting etcd blocks until the context exits, because bbolt locks the same file (bbolt 1.5.0 bolt_unix.go flock).
    """
    with open_file(path) as file:
        descriptor = file.fileno()
        try:
            fcntl.flock(descriptor, fcntl.LOCK_SH | fcntl.LOCK_NB)
            in_use = False
        except BlockingIOError:
            in_use = True
        yield lambda position, size: os.pread(descriptor, size, position), os.fstat(descriptor).st_size, in_use


def stable_content(read_at: ReadAt, in_use: bool) -> DatabaseContent:
    """Reads a database's metadata as of a single transaction. Raises InvalidDatabase if etcd keeps changing it.

    A transaction's pages are not reused before the next one commits (bbolt 1.5.0 tx.go Commit).
    """
    attempts = _ATTEMPTS if in_use else 1
    for _attempt in range(attempts):
        content = read_content(read_at)
        if not in_use or newest_meta(read_at).transaction == content.transaction:
            return content
    raise InvalidDatabase("etcd modified it during every read attempt")
