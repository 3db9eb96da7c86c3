# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Writes the database, raft snapshot and WAL of a restored member, as `etcdutl snapshot restore` does."""

from __future__ import annotations

import os
import shutil
import struct
import typing as t

from ..._core.backup.origin import Origin
from ..._core.backup.snapshots import Snapshot
from ..._formats.bbolt.database import ReadAt
from ..._formats.bbolt.database_changes import Transaction
from ..._formats.bbolt.database_content import ORIGIN_KEY
from ..._formats.bbolt.database_pages import DamagedPage
from ..._formats.raft.bootstrap_files import (
    WAL_NAME,
    NewCluster,
    initial_snapshot,
    initial_wal,
    members_bucket,
    raft_state,
)
from ..backup.verification import CHECKSUM_BYTES, DamagedDatabase
from ..data.database_file import read_database_file
from ..host.atomic import flush
from .root_password import read_root_hash, store_root_hash

# server/storage/wal/wal.go SegmentSizeBytes
WAL_SEGMENT_BYTES = 64_000_000
_REVISION = struct.Struct(">QcQ")


class NewMember(t.NamedTuple):
    """A member of a new cluster, to be created from a snapshot.

    `bump` is added to the revision, so that clients never see it go back.
    """

    snapshot: Snapshot
    name: str
    cluster: NewCluster
    bump: int
    disable_authentication: bool = False
    # The new hash of the root password. It also enables authentication.
    root_hash: bytes | None = None
    origin: Origin | None = None
    # The IDs of the leases to revoke, in the same order on all members.
    revoked_leases: tuple[int, ...] = ()
    # Those that follow in that order, and that only this host may find expired. The first leader's list applies.
    proposed_leases: tuple[int, ...] = ()

    @property
    def revision(self) -> int:
        """The revision at which the restored member starts."""
        return (self.snapshot.revision or 0) + self.bump

    @property
    def identity(self) -> tuple[int, int]:
        """The member ID and the cluster ID."""
        return self.cluster.member(self.name).member_id, self.cluster.cluster_id

    def wal_content(self) -> bytes:
        return initial_wal(self.cluster, self.name, self.revoked_leases, self.proposed_leases)

    def unused_revision(self, database: str) -> int | None:
        """Returns the revision in this member's restored database; None if it is unreadable or has later entries."""
        content = read_database_file(database)
        initial_indexes = range(self.cluster.raft_index, self.cluster.raft_index + len(self.revoked_leases) + 1)
        if content is None or content.problems or (content.consistent_index or 0) not in initial_indexes:
            return None
        return content.revision

    def restored_root_hash(self) -> bytes | None:
        """Returns the hash of the root password in the restored data; None without authentication. Raises OSError."""
        return self.root_hash or read_root_hash(self.snapshot.path)


def write_member(new_member: NewMember, member: str, wal: str, is_temporary: bool = False) -> None:
    """Writes a restored member's database and raft snapshot below the directory `member`, and its WAL into `wal`.

    The WAL is written last and marks the data as complete. Temporary data is not flushed. Raises OSError and Refused.
    """
    snap = os.path.join(member, "snap")
    for directory in (member, snap, wal):
        os.makedirs(directory, 0o700, exist_ok=True)
    _write_database(new_member, os.path.join(snap, "db"))
    name, content = initial_snapshot(new_member.cluster)
    _write_file(os.path.join(snap, name), content)
    if not is_temporary:
        flush(os.path.join(snap, "db"), os.path.join(snap, name))
    _write_file(os.path.join(wal, WAL_NAME), new_member.wal_content(), WAL_SEGMENT_BYTES)
    if not is_temporary:
        flush(os.path.join(wal, WAL_NAME))


def _write_database(new_member: NewMember, path: str) -> None:
    """Copies the snapshot to `path` without its checksum, and gives the copy the new cluster's metadata."""
    shutil.copyfile(new_member.snapshot.path, path)
    os.chmod(path, 0o600)
    with open(path, "r+b") as file:
        file.truncate(new_member.snapshot.size - CHECKSUM_BYTES)
        try:
            transaction = _restore_transaction(
                new_member, lambda position, size: os.pread(file.fileno(), size, position)
            )
            pieces = transaction.file_writes()
        except DamagedPage as error:
            raise DamagedDatabase(new_member.snapshot.path, str(error)) from error
        for piece in pieces:
            os.pwrite(file.fileno(), piece.content, piece.position)


def _restore_transaction(new_member: NewMember, read_at: ReadAt) -> Transaction:
    """Returns the transaction that replaces the old cluster's metadata with the new cluster's."""
    database = Transaction(read_at)
    database.replace(b"members", members_bucket(new_member.cluster))
    database.replace(b"members_removed", {})
    # Alarms refer to members of the old cluster. etcd raises NOSPACE again if it still applies.
    database.replace(b"alarm", {})
    cluster = database.values(b"cluster")
    cluster.pop(b"downgrade", None)
    database.replace(b"cluster", cluster)
    meta = {**database.values(b"meta"), **raft_state(new_member.cluster)}
    if new_member.origin:
        meta[ORIGIN_KEY] = new_member.origin.text.encode()
    if new_member.bump:
        # Like `etcdutl snapshot restore --bump-revision --mark-compacted`, this invalidates watchers and caches
        # (etcdutl/snapshot/v3_snapshot.go modifyLatestRevision).
        key = _REVISION.pack(new_member.revision, b"_", 0)
        database.append(b"key", key, b"")
        meta[b"scheduledCompactRev"] = key
    database.replace(b"meta", meta)
    if new_member.root_hash:
        store_root_hash(database, new_member.root_hash)
    if new_member.disable_authentication:
        database.replace(b"auth", {**database.values(b"auth"), b"authEnabled": b"\0"})
    return database


def _write_file(path: str, content: bytes, reserved: int = 0) -> None:
    """Creates a file that only its owner can read, with `reserved` bytes preallocated."""
    with open(path, "xb") as file:
        os.fchmod(file.fileno(), 0o600)
        if reserved:
            os.posix_fallocate(file.fileno(), 0, reserved)
        file.write(content)
