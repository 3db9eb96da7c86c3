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
import hashlib
import os
import shutil
import time
import typing as t

from .._formats.committed_log import committed_end
from .._formats.stored_members import StoredMember
from .._membership.data_directory import DataDirectory
from .._membership.model import Member, hex_id
from .._membership.recovery import data_damaged
from .._membership.restoration import data_in_use
from .._membership.snapshots import Snapshot
from .data_dir_copy import LogEnd, copy_data_dir, room_for_copy
from .exceptions import Refused
from .lone_member import apply_log
from .offline import read_directory_and_log
from .saved_snapshot import described, unusable
from .snapshot import growing_file, require_room
from .snapshot_records import GROWING, require_replaceable, time_text, write_record

# In the data directory, since nothing else is on the same file system for certain.
_WORK = "snapshot.work"
_PIECE_BYTES = 1 << 20


class StoppedMember(t.NamedTuple):
    """Where a member has its data, and the program of etcd that it ran."""

    data_dir: str
    wal_dir: str
    program: str


def save_stopped_member(member: StoppedMember, path: str, seconds: float, check: bool = False) -> Snapshot | None:
    """Writes the snapshot to `path`, in place of what is there; with `check` it only looks. Raises Refused and
    EtcdError.
    """
    require_replaceable(path)
    found, log = read_directory_and_log(member.data_dir, member.wal_dir)
    if found.in_use:
        raise Refused(data_in_use(member.data_dir))
    itself = next((one for one in found.members_at_last_index or () if one.member_id == found.member_id), None)
    if found.damaged or log is None or itself is None:
        raise Refused(data_damaged(member.data_dir, found.damaged))
    end = LogEnd(log.end, committed_end(log, _promoted(itself)))
    work = os.path.join(member.data_dir, _WORK)
    try:
        if not check:
            # A run that was killed may have left it behind.
            shutil.rmtree(work, ignore_errors=True)
        needed = room_for_copy(member.data_dir, member.wal_dir, end)
        for place in (work, path):
            require_room(place, needed)
        if check:
            return None
        os.mkdir(work, 0o700)
        copy = os.path.join(work, "data")
        copy_data_dir(member.data_dir, member.wal_dir, copy, end)
        apply_log(member.program, work, copy, log.last_index, seconds)
        return _place(os.path.join(copy, "member", "snap", "db"), path, found, itself)
    except OSError as error:
        raise unusable(path, error) from error
    finally:
        if not check:
            shutil.rmtree(work, ignore_errors=True)


def _promoted(itself: Member) -> StoredMember | None:
    return StoredMember(itself.member_id, itself.name, itself.peer_urls) if itself.is_learner else None


def _place(database: str, path: str, found: DataDirectory, itself: Member) -> Snapshot:
    """Makes a snapshot of a database: its checksum follows it. Nobody finds a half one."""
    with open(database, "r+b") as file:
        checksum = hashlib.sha256()
        for piece in iter(lambda: file.read(_PIECE_BYTES), b""):
            checksum.update(piece)
        trailer = checksum.digest()
        checksum.update(trailer)
        file.write(trailer)
        file.flush()
        os.fsync(file.fileno())
        snapshot = described(path, file.fileno(), checksum.hexdigest())._replace(
            hash=None,
            cluster_id=hex_id(found.cluster_id or 0),
            member=itself.name,
            # The copy has forgotten the others.
            members=found.members_at_last_index,
            taken_at=time_text(time.time()),
        )
    write_record(snapshot)
    move(database, path)
    return snapshot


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
