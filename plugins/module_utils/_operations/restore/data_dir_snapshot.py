# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# Note that this module util is **PRIVATE** to the collection. It can have breaking changes at any time.
# Do not use this from other collections or standalone plugins/modules!
"""Creates a snapshot from a stopped member's data, including its entire WAL.

etcd replays the WAL on a copy, which shares files with the original where possible. The original data is never
modified, even on failure.
"""

from __future__ import annotations

import errno
import os
import shutil
import time
import typing as t

from ..._core.backup.recovery import data_damaged, unusable_directory
from ..._core.backup.restore_checks import data_in_use
from ..._core.backup.snapshots import Snapshot
from ..._core.state.data_directory import DataDirectory
from ..._core.state.model import Member, hex_id
from ..._formats.bbolt.database import InvalidDatabase
from ..._formats.bbolt.database_pages import DamagedPage
from ..._formats.bbolt.database_records import verify_database
from ..._formats.raft.committed_log import commit_records
from ..._formats.raft.stored_members import StoredMember
from ..backup.snapshot import partial_file, require_disk_space
from ..backup.snapshot_input import append_checksum
from ..backup.snapshot_records import PARTIAL_SUFFIX, require_replaceable, time_text, write_record
from ..backup.verification import path_error, verify_contents
from ..cluster.exceptions import Refused
from ..host.offline import database_path, read_database, read_directory_and_log
from .data_dir_copy import LogEnd, copy_data_dir, copy_database, max_copy_size
from .isolated_member import apply_log
from .rehearsal import rehearse

# Inside the data directory, the only location that is certain to be on the same file system.
_WORK = "snapshot.work"
_CHUNK_BYTES = 1 << 20
_COPY_ATTEMPTS = 3


class StoppedMember(t.NamedTuple):
    """A member's directories, the etcd binary that it ran, and whether to ignore its WAL."""

    data_dir: str
    wal_dir: str
    program: str
    database_only: bool = False


def save_stopped_member(
    member: StoppedMember, path: str, seconds: float, check: bool = False, rehearse_with: str | None = None
) -> Snapshot | None:
    """Writes the snapshot to `path`, replacing any existing file. With `check`, changes nothing.

    With the etcd binary `rehearse_with`, the snapshot must pass a rehearsal, and the member may still be running.
    Raises Refused and EtcdError.
    """
    require_replaceable(path)
    work = os.path.join(member.data_dir, _WORK)
    copy = os.path.join(work, "data")
    try:
        if check:
            _inspect(member, path, bool(rehearse_with))
            return None
        found = _consistent_copy(member, path, copy, bool(rehearse_with))
        _verify(member, database_path(copy))
        if member.database_only:
            # etcd preallocates space after the last page.
            os.truncate(database_path(copy), found.database_size or 0)
        else:
            apply_log(member.program, work, copy, found.last_index or 0, seconds)
        snapshot = _as_snapshot(member, database_path(copy), found)
        if rehearse_with:
            rehearse(snapshot, rehearse_with, work)
        snapshot = snapshot._replace(path=path)
        write_record(snapshot)
        move(database_path(copy), path)
        return snapshot
    except OSError as error:
        raise path_error(path, error) from error
    finally:
        if not check:
            shutil.rmtree(work, ignore_errors=True)


def _inspect(member: StoppedMember, path: str, may_run: bool) -> tuple[DataDirectory, LogEnd | None]:
    """The data directory, and the end of the log unless that is ignored. Raises Refused if no copy can be made."""
    found, log = read_directory_and_log(member.data_dir, member.wal_dir)
    if found.in_use and not may_run:
        raise Refused(data_in_use(member.data_dir))
    local = _local_member(found, found.members_at_last_index)
    if member.database_only and found.database_readable:
        end, needed = None, os.path.getsize(database_path(member.data_dir))
    elif found.damaged or log is None or local is None:
        raise Refused(unusable_directory(member.data_dir, found))
    else:
        end = LogEnd(log.end, commit_records(log, _promoted(local)))
        needed = max_copy_size(member.data_dir, member.wal_dir, end)
    for destination in (os.path.join(member.data_dir, _WORK), path):
        require_disk_space(destination, needed)
    return found, end


def _consistent_copy(member: StoppedMember, path: str, copy: str, may_run: bool) -> DataDirectory:
    """Copies the data between two database transactions, and returns its description. Raises Refused, OSError."""
    work = os.path.dirname(copy)
    for _attempt in range(_COPY_ATTEMPTS):
        # A run that was killed may have left it behind.
        shutil.rmtree(work, ignore_errors=True)
        before = read_database(member.data_dir)
        found, end = _inspect(member, path, may_run)
        os.mkdir(work, 0o700)
        if end is None:
            copy_database(member.data_dir, copy)
        else:
            copy_data_dir(member.data_dir, member.wal_dir, copy, end, found.in_use)
        if read_database(member.data_dir) == before:
            return found
    raise Refused(data_in_use(member.data_dir))


def _verify(member: StoppedMember, database: str) -> None:
    """etcd can crash or hang on a damaged page, so the copy is verified first. Raises Refused."""
    with open(database, "rb") as file:
        try:
            verify_database(lambda position, size: os.pread(file.fileno(), size, position))
        except (InvalidDatabase, DamagedPage) as error:
            raise Refused(data_damaged(member.data_dir, [f"the database is damaged: {error}"])) from error


def _local_member(found: DataDirectory, members: t.Iterable[Member] | None) -> Member | None:
    return next((one for one in members or () if one.member_id == found.member_id), None)


def _promoted(local: Member) -> StoredMember | None:
    return StoredMember(local.member_id, local.name, local.peer_urls) if local.is_learner else None


def _as_snapshot(member: StoppedMember, database: str, found: DataDirectory) -> Snapshot:
    # The replay removes the other members from the copy.
    members = found.stored_members if member.database_only else found.members_at_last_index
    local = _local_member(found, members)
    checksum = append_checksum(database)
    with open(database, "rb") as file:
        return verify_contents(database, file.fileno(), checksum)._replace(
            cluster_id=hex_id(found.cluster_id) if found.cluster_id else None,
            member=local.name if local else None,
            members=members,
            taken_at=time_text(time.time()),
        )


def move(file: str, path: str) -> None:
    """Renames a file, or copies it to another file system first."""
    try:
        os.rename(file, path)
    except OSError as error:
        if error.errno != errno.EXDEV:
            raise
        with open(file, "rb") as source, partial_file(path + PARTIAL_SUFFIX) as descriptor:
            os.ftruncate(descriptor, 0)
            with os.fdopen(descriptor, "wb", closefd=False) as target:
                shutil.copyfileobj(source, target, _CHUNK_BYTES)
            os.fsync(descriptor)
            os.rename(path + PARTIAL_SUFFIX, path)
