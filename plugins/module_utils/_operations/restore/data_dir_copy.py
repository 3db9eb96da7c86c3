# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Copies a member's data as that of a new cluster, from which another etcd process can start.

The copy has a raft snapshot at the last entry of the database, and a WAL with the later entries. It does not depend on
the member's .snap files, which may be missing, or newer than the database.
"""

from __future__ import annotations

import contextlib
import fcntl
import glob
import os
import shutil
import typing as t

from ..._core.state.data_directory import Replay
from ..._formats.bbolt.database import newest_meta
from ..._formats.bbolt.database_changes import Transaction, empty_database
from ..._formats.raft.bootstrap_files import WAL_NAME, NewCluster, initial_snapshot, members_bucket, raft_state
from ..._formats.raft.continuation import Continuation, ReplayWriter
from ..._formats.wire_format import Fields
from ..data.data_dir import wal_directory
from ..data.database_file import database_path
from ..data.raft_files import Unreadable, read_entries
from .writer import WAL_SEGMENT_BYTES

# An entry needs space once in the WAL, and once in database pages that may be half empty.
_BYTES_PER_ENTRY_BYTE = 3
_CHUNK_BYTES = 1 << 20
# Linux's FICLONE creates a copy-on-write clone if the file system supports it.
_CLONE = 0x40049409


def max_copy_size(replay: Replay) -> int:
    """Returns the most bytes that a copy of the data directory needs after the replay."""
    size = os.path.getsize(replay.database) if replay.database else 0
    if replay.size or replay.is_complete:
        # etcd preallocates the next WAL segment.
        size += WAL_SEGMENT_BYTES + _BYTES_PER_ENTRY_BYTE * replay.size
    return size


def copy_database(path: str | None, copy: str) -> None:
    """Creates the data directory `copy` with the database at `path`, or with an empty database if `path` is None.

    Raises OSError and InvalidDatabase.
    """
    os.makedirs(os.path.dirname(database_path(copy)), 0o700)
    with open(database_path(copy), "x+b") as target:
        os.fchmod(target.fileno(), 0o600)
        if path is None:
            target.write(empty_database(os.sysconf("SC_PAGE_SIZE")))
            return
        with open(path, "rb") as source:
            try:
                fcntl.ioctl(target.fileno(), _CLONE, source.fileno())
            except OSError:
                shutil.copyfileobj(source, target, _CHUNK_BYTES)
        target.flush()
        # etcd preallocates space after the last page.
        meta = newest_meta(lambda position, size: os.pread(target.fileno(), size, position))
        target.truncate(meta.pages * meta.page_size)


class CopiedLog(t.NamedTuple):
    """A summary of the entries that were copied to a new WAL.

    `has_requests` means that an entry concerns keys, leases, alarms or authentication. `term_at` returns the term of
    the entry at an index.
    """

    has_requests: bool
    term_at: t.Callable[[int], int]


def copy_entries(data_dir: str, wal_dir: str, copy: str, replay: Replay, cluster: NewCluster) -> CopiedLog:
    """Copies the entries to replay from a member's WAL to a new WAL in the data directory `copy`.

    Raises OSError, and Unreadable if the member's WAL lacks one of these entries.
    """
    os.mkdir(wal_directory(copy), 0o700)
    with open(os.path.join(wal_directory(copy), WAL_NAME), "xb") as file:
        writer = ReplayWriter(file.write, cluster)
        problem = ""

        def add(entry: Fields) -> None:
            if entry["Index"] <= replay.last_index:
                writer.add(entry)

        reader = Continuation(replay.start_index, 0, add)
        try:
            read_entries(data_dir, wal_dir, replay.start_index, reader)
        except Unreadable as error:
            if replay.is_complete:
                raise
            problem = str(error)
        _term, last_index = reader.end(is_whole=not problem)
        if last_index < replay.last_index:
            raise Unreadable(problem or f"the WAL has no entry after {last_index}")
        writer.commit(replay.last_index)
    return CopiedLog(writer.has_requests, reader.term_at)


def discard_log(copy: str) -> None:
    """Deletes the WAL and the raft snapshots of a data directory, so that it can get another WAL. Raises OSError."""
    shutil.rmtree(wal_directory(copy))
    for path in glob.glob(os.path.join(glob.escape(os.path.dirname(database_path(copy))), "*.snap")):
        os.unlink(path)


def assign_cluster(copy: str, cluster: NewCluster) -> None:
    """Gives the data directory `copy` the members, the raft state and the first raft snapshot of a new cluster.

    Unlike a restore, this keeps the alarms, which decide whether etcd rejects a write. Raises OSError.
    """
    with edit_database(database_path(copy)) as database:
        database.replace(b"members", members_bucket(cluster))
        database.replace(b"members_removed", {})
        database.replace(b"meta", {**database.values(b"meta"), **raft_state(cluster)})
    name, content = initial_snapshot(cluster)
    with open(os.path.join(os.path.dirname(database_path(copy)), name), "xb") as snapshot:
        snapshot.write(content)


def set_last_entry(copy: str, index: int, term: int) -> None:
    """Stores in the copy's database which entry of the original log it ends with. A `term` of 0 is not stored.

    A temporary etcd appends entries of its own, which would hide as many later ones of the real cluster.
    """
    state = {b"consistent_index": index.to_bytes(8, "big")}
    if term:
        state[b"term"] = term.to_bytes(8, "big")
    with edit_database(database_path(copy)) as database:
        database.replace(b"meta", {**database.values(b"meta"), **state})


@contextlib.contextmanager
def edit_database(path: str) -> t.Iterator[Transaction]:
    """Yields a transaction on a database file, and commits it on exit.

    Also drops the space after the last page. Raises OSError.
    """
    with open(path, "r+b") as file:

        def read_at(position: int, size: int) -> bytes:
            return os.pread(file.fileno(), size, position)

        database = Transaction(read_at)
        yield database
        for piece in database.file_writes():
            os.pwrite(file.fileno(), piece.content, piece.position)
        meta = newest_meta(read_at)
        file.truncate(meta.pages * meta.page_size)
