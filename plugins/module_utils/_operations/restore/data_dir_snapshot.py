# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# Note that this module util is **PRIVATE** to the collection. It can have breaking changes at any time.
# Do not use this from other collections or standalone plugins/modules!
"""Making a snapshot of all that a stopped member has, its whole log included.

Etcd itself does it, on a copy beside them, which shares with them what it can. Whatever goes wrong, the data of the
member stay as they are.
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
from ..._formats.committed_log import committed_end
from ..._formats.database import NoDatabase
from ..._formats.database_pages import DamagedPage
from ..._formats.database_records import verify_database
from ..._formats.stored_members import StoredMember
from ..backup.snapshot import growing_file, require_room
from ..backup.snapshot_input import append_checksum
from ..backup.snapshot_records import GROWING, require_replaceable, time_text, write_record
from ..backup.verification import described, unusable
from ..cluster.exceptions import Refused
from ..host.offline import database_in, read_database, read_directory_and_log
from .data_dir_copy import LogEnd, copy_data_dir, copy_database, room_for_copy
from .isolated_member import apply_log
from .rehearsal import rehearse

# In the data directory, since nothing else is on the same file system for certain.
_WORK = "snapshot.work"
_PIECE_BYTES = 1 << 20
_COPY_ATTEMPTS = 3


class StoppedMember(t.NamedTuple):
    """Where a member has its data, the etcd binary that it ran, and whether its log is to be ignored."""

    data_dir: str
    wal_dir: str
    program: str
    database_only: bool = False


def save_stopped_member(
    member: StoppedMember, path: str, seconds: float, check: bool = False, rehearse_with: str | None = None
) -> Snapshot | None:
    """Writes the snapshot to `path`, in place of what is there; with `check` it only looks. Raises Refused and
    EtcdError.

    With the etcd binary `rehearse_with`, the snapshot must pass a rehearsal, and the member may still be running.
    """
    require_replaceable(path)
    work = os.path.join(member.data_dir, _WORK)
    copy = os.path.join(work, "data")
    try:
        if check:
            _inspect(member, path, bool(rehearse_with))
            return None
        found = _consistent_copy(member, path, copy, bool(rehearse_with))
        _verify(member, database_in(copy))
        if member.database_only:
            # Etcd reserves space after the last page.
            os.truncate(database_in(copy), found.database_size or 0)
        else:
            apply_log(member.program, work, copy, found.last_index or 0, seconds)
        snapshot = _as_snapshot(member, database_in(copy), found)
        if rehearse_with:
            rehearse(snapshot, rehearse_with, work)
        snapshot = snapshot._replace(path=path)
        write_record(snapshot)
        move(database_in(copy), path)
        return snapshot
    except OSError as error:
        raise unusable(path, error) from error
    finally:
        if not check:
            shutil.rmtree(work, ignore_errors=True)


def _inspect(member: StoppedMember, path: str, may_run: bool) -> tuple[DataDirectory, LogEnd | None]:
    """The data directory, and the end of the log unless that is ignored. Raises Refused if no copy can be made."""
    found, log = read_directory_and_log(member.data_dir, member.wal_dir)
    if found.in_use and not may_run:
        raise Refused(data_in_use(member.data_dir))
    itself = _itself(found, found.members_at_last_index)
    if member.database_only and found.database_readable:
        end, needed = None, os.path.getsize(database_in(member.data_dir))
    elif found.damaged or log is None or itself is None:
        raise Refused(unusable_directory(member.data_dir, found))
    else:
        end = LogEnd(log.end, committed_end(log, _promoted(itself)))
        needed = room_for_copy(member.data_dir, member.wal_dir, end)
    for place in (os.path.join(member.data_dir, _WORK), path):
        require_room(place, needed)
    return found, end


def _consistent_copy(member: StoppedMember, path: str, copy: str, may_run: bool) -> DataDirectory:
    """Copies the data between two transactions of the database, and returns what they hold. Raises Refused, OSError."""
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
    """Etcd can crash or hang on a damaged page, so the copy is verified first. Raises Refused."""
    with open(database, "rb") as file:
        try:
            verify_database(lambda position, size: os.pread(file.fileno(), size, position))
        except (NoDatabase, DamagedPage) as error:
            raise Refused(data_damaged(member.data_dir, [f"the database is damaged: {error}"])) from error


def _itself(found: DataDirectory, members: t.Iterable[Member] | None) -> Member | None:
    return next((one for one in members or () if one.member_id == found.member_id), None)


def _promoted(itself: Member) -> StoredMember | None:
    return StoredMember(itself.member_id, itself.name, itself.peer_urls) if itself.is_learner else None


def _as_snapshot(member: StoppedMember, database: str, found: DataDirectory) -> Snapshot:
    # A copy that has applied its log has forgotten the other members.
    members = found.stored_members if member.database_only else found.members_at_last_index
    itself = _itself(found, members)
    checksum = append_checksum(database)
    with open(database, "rb") as file:
        return described(database, file.fileno(), checksum)._replace(
            cluster_id=hex_id(found.cluster_id) if found.cluster_id else None,
            member=itself.name if itself else None,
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
        with open(file, "rb") as source, growing_file(path + GROWING) as descriptor:
            os.ftruncate(descriptor, 0)
            with os.fdopen(descriptor, "wb", closefd=False) as target:
                shutil.copyfileobj(source, target, _PIECE_BYTES)
            os.fsync(descriptor)
            os.rename(path + GROWING, path)
