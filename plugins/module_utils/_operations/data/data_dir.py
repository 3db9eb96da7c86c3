# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Inspects a data directory, whether or not etcd is running. Reads a few kilobytes and changes nothing."""

from __future__ import annotations

import fcntl
import glob
import os

from ..._core.state.hosts import ABSENT, DATA, EMPTY, INCOMPLETE, STAGED, UNREADABLE, DataDir
from ..._formats.bbolt.database import InvalidDatabase, has_held_keys
from ..._formats.bounded import open_file
from ..._formats.raft.write_ahead_log import HEAD_BYTES, InvalidWalHeader, identity_of

# A failed join leaves a new database that is safe to discard. If partially written, it occupies only a few pages on
# disk, regardless of its apparent size.
_FRESH_DATABASE_PAGES = 16
_BLOCK_BYTES = 512

STAGED_SUFFIX = ".new"
KEPT_INFIX = "-before-restore-"
# etcd takes this file for a WAL, so it does not bootstrap, but it cannot start from it.
FENCE = "replace-unfinished.wal"


def inspect_data_dir(data_dir: str, wal_dir: str = "") -> DataDir:
    """Returns the state of a data directory. `wal_dir` is the separate WAL directory, if any."""
    wal_path = wal_directory(data_dir, wal_dir)
    try:
        segments = _file_names(wal_path, ".wal")
        snap_dir = os.path.join(data_dir, "member", "snap")
        has_database = os.path.exists(os.path.join(snap_dir, "db"))
        if not (segments and has_database):
            staged = _staged_directories(data_dir, wal_dir)
            if staged:
                return DataDir(STAGED, reason=f"an interrupted restore left its data in {' and '.join(staged)}")
        if segments == [FENCE]:
            return DataDir(INCOMPLETE, reason=f"there is no WAL in {wal_path}, and the member's rebuild is unfinished")
        # etcd creates the database first (server/etcdserver/bootstrap.go), so only a WAL on a separate disk can exist
        # without it.
        if segments and wal_dir and not has_database:
            return DataDir(INCOMPLETE, reason=f"the WAL is in {wal_path}, but there is no database in {data_dir}")
        if segments:
            return _read_identity(wal_path, segments)
        leftover = _describe_leftover(snap_dir)
        if leftover:
            return DataDir(INCOMPLETE, reason=f"{data_dir} contains {leftover}, but there is no WAL in {wal_path}")
        if os.path.isdir(data_dir):
            return DataDir(EMPTY)
        return DataDir(ABSENT)
    except OSError as error:
        return DataDir(UNREADABLE, reason=f"{error.filename or data_dir} cannot be read: {error.strerror}")


def has_stored_keys(data_dir: str) -> bool:
    """Returns whether the directory has a database that the current user can read, and that may hold keys.

    That is any database on which etcd has started, even if no client has written to it.
    """
    database = os.path.join(data_dir, "member", "snap", "db")
    try:
        return _has_data(database)
    except (FileNotFoundError, NotADirectoryError, PermissionError):
        return False
    except OSError:
        # Its disk has failed.
        return True


def is_locked(database: str) -> bool:
    """Returns whether an etcd process has the database open (bbolt 1.5.0 bolt_unix.go flock)."""
    try:
        with open_file(database) as file:
            fcntl.flock(file.fileno(), fcntl.LOCK_SH | fcntl.LOCK_NB)
    except FileNotFoundError:
        return False
    except BlockingIOError:
        return True
    return False


def is_in_use(data_dir: str) -> bool:
    """Returns whether an etcd process has the database in this data directory open."""
    return is_locked(os.path.join(data_dir, "member", "snap", "db"))


def has_wal(wal_dir: str) -> bool:
    return bool(_file_names(wal_dir, ".wal"))


def wal_cluster_id(wal_dir: str) -> int:
    """Returns the cluster ID in a WAL, or 0 if the WAL cannot be read."""
    try:
        return _read_identity(wal_dir, _file_names(wal_dir, ".wal")).cluster_id
    except OSError:
        return 0


def wal_directory(data_dir: str, wal_dir: str = "") -> str:
    """Returns the WAL directory that results from `--data-dir` and `--wal-dir`."""
    return os.path.normpath(wal_dir or os.path.join(data_dir, "member", "wal"))


def real_directories(data_dir: str, wal_dir: str) -> tuple[str, str]:
    """Returns the member directory and the WAL directory, with symbolic links resolved."""
    member = os.path.realpath(os.path.join(data_dir, "member"))
    default = os.path.join(member, "wal")
    wal = os.path.realpath(wal_dir or default)
    # Between the renames of a restore, a link at member/wal exists only in the staged directory.
    link = os.path.join(member + STAGED_SUFFIX, "wal")
    if wal == default and os.path.islink(link):
        return member, os.path.realpath(link)
    return member, wal


def set_aside_directories(data_dir: str, wal_dir: str) -> list[str]:
    """Returns the directories in which restores have kept the previous data."""
    kept = []
    for directory in real_directories(data_dir, wal_dir):
        prefix = glob.escape(directory + KEPT_INFIX)
        kept += sorted(glob.glob(f"{prefix}*"))
    return kept


def _staged_directories(data_dir: str, wal_dir: str) -> list[str]:
    """Returns the directories that a restore has written and not yet moved into place."""
    paths = (path + STAGED_SUFFIX for path in real_directories(data_dir, wal_dir))
    return [path for path in paths if os.path.isdir(path)]


def _read_identity(wal_dir: str, segments: list[str]) -> DataDir:
    """Returns the member ID and cluster ID from the first valid WAL segment, or the state UNREADABLE."""
    # All segments contain the same IDs, but the newest may be incomplete.
    problem = ""
    for name in segments:
        try:
            with open_file(os.path.join(wal_dir, name)) as segment:
                member_id, cluster_id = identity_of(segment.read(HEAD_BYTES))
            return DataDir(DATA, member_id, cluster_id)
        except InvalidWalHeader as error:
            problem = problem or f"{os.path.join(wal_dir, name)} is not a WAL segment: {error}"
    return DataDir(UNREADABLE, reason=problem)


def _describe_leftover(snap_dir: str) -> str:
    """Describes the first file worth keeping in a snap directory that has no WAL; empty if there is none."""
    database = os.path.join(snap_dir, "db")
    if os.path.exists(database) and _has_data(database):
        return "a database"
    snapshots = _file_names(snap_dir, ".snap")
    if snapshots:
        return f"the snapshot {snapshots[0]}"
    return ""


def _has_data(database: str) -> bool:
    """Returns whether the database contains more than a failed join leaves behind."""
    with open_file(database) as file:

        def read_at(position: int, size: int) -> bytes:
            file.seek(position)
            return file.read(size)

        try:
            return has_held_keys(read_at)
        except InvalidDatabase:
            allocated = os.fstat(file.fileno()).st_blocks * _BLOCK_BYTES
            return allocated > _FRESH_DATABASE_PAGES * os.sysconf("SC_PAGE_SIZE")


def _file_names(directory: str, suffix: str) -> list[str]:
    """Returns the sorted file names with this suffix; empty if the directory does not exist."""
    try:
        return sorted(name for name in os.listdir(directory) if name.endswith(suffix))
    except (FileNotFoundError, NotADirectoryError):
        return []
