# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Creates a snapshot from a stopped member's data, including its entire WAL.

etcd replays the WAL on a copy. The original data is never modified, even on failure.
"""

from __future__ import annotations

import contextlib
import errno
import os
import shutil
import time
import typing as t
from dataclasses import replace

from ..._client.errors import EtcdError
from ..._core.backup.recovery import database_loss, unusable_directory
from ..._core.backup.restore_checks import data_in_use
from ..._core.backup.snapshots import Snapshot
from ..._core.state.data_directory import DataDirectory, Replay
from ..._core.state.model import Member, hex_id
from ..._formats.bbolt.database import InvalidDatabase
from ..._formats.bbolt.database_content import DatabaseContent
from ..._formats.raft.bootstrap_files import InitialMember, NewCluster
from ..backup.snapshot import partial_file, require_disk_space
from ..backup.snapshot_input import append_checksum
from ..backup.snapshot_records import PARTIAL_SUFFIX, require_replaceable, time_text, write_record
from ..backup.verification import path_error, verify_contents
from ..cluster.exceptions import Refused
from ..data.database_file import database_path, etcd_locked_out, read_database
from ..data.raft_files import Unreadable
from ..data.replay import read_with_replay
from ..host.atomic import remove_tree, rename
from ..host.throwaway import UNREACHABLE_URL
from .compaction import compact_database
from .data_dir_copy import assign_cluster, copy_database, copy_entries, max_copy_size
from .isolated_member import apply_log
from .rehearsal import rehearse

# Inside the data directory, the only location that is certain to be on the same file system.
_WORK = "snapshot.work"
_CHUNK_BYTES = 1 << 20
_COPY_ATTEMPTS = 3


class StoppedMember(t.NamedTuple):
    """A member's directories, the etcd binary that it ran, and whether to omit entries that cannot be replayed."""

    data_dir: str
    wal_dir: str
    program: str
    database_only: bool = False


class _Source(t.NamedTuple):
    found: DataDirectory
    replay: Replay

    @property
    def local(self) -> Member | None:
        return next((one for one in self.found.newest_members if one.member_id == self.found.member_id), None)

    @property
    def cluster(self) -> NewCluster:
        """That of the temporary etcd."""
        local = self.local or Member(1, "replay", (UNREACHABLE_URL,), ())
        member = InitialMember(local.member_id, local.name, local.peer_urls)
        return NewCluster(self.found.cluster_id or 1, (member,), self.replay.start_index)

    @property
    def warnings(self) -> list[str]:
        return [] if self.replay.is_complete else [database_loss(replace(self.found, replay=self.replay))]


def save_stopped_member(
    member: StoppedMember, path: str, seconds: float, check: bool = False, rehearse_with: str | None = None
) -> tuple[Snapshot | None, list[str]]:
    """Writes the snapshot to `path`, replacing any existing file. With `check`, changes nothing.

    With the etcd binary `rehearse_with`, the snapshot must pass a rehearsal, and the member may still be running.
    Also returns warnings about lost writes. Raises Refused and EtcdError.
    """
    require_replaceable(path)
    work = os.path.join(member.data_dir, _WORK)
    copy = os.path.join(work, "data")
    try:
        if check:
            return None, _inspect(member, path, bool(rehearse_with)).warnings
        source, warnings = _replayed_copy(member, path, copy, bool(rehearse_with), seconds)
        snapshot = _as_snapshot(database_path(copy), source)
        if (snapshot.revision or 0) < (source.found.revision or 0):
            warnings.append(
                f"The snapshot ends at revision {snapshot.revision}, but the unusable database had reached "
                f"{source.found.revision}. Keys that were never in this member's WAL are missing."
            )
        if rehearse_with:
            rehearse(snapshot, rehearse_with, work)
        snapshot = snapshot._replace(path=path)
        write_record(snapshot)
        move(database_path(copy), path)
        return snapshot, warnings
    except OSError as error:
        raise path_error(path, error) from error
    finally:
        if not check:
            with contextlib.suppress(OSError):
                remove_tree(work)


def _inspect(member: StoppedMember, path: str, may_run: bool) -> _Source:
    """Verifies every page, because etcd can crash or hang on a damaged one. Raises Refused if no copy can be made."""
    found = read_with_replay(member.data_dir, member.wal_dir, counts_keys=True, always=True)
    if found.in_use and not may_run:
        raise Refused(data_in_use(member.data_dir))
    source = _Source(found, found.replay) if found.replay else None
    if source is None or not (member.database_only or (found.is_recoverable and source.local)):
        raise Refused(unusable_directory(member.data_dir, found))
    for destination in (os.path.join(member.data_dir, _WORK), path):
        require_disk_space(destination, max_copy_size(source.replay))
    return source


def _replayed_copy(
    member: StoppedMember, path: str, copy: str, may_run: bool, seconds: float
) -> tuple[_Source, list[str]]:
    source, needs_etcd = _consistent_copy(member, copy, lambda: _inspect(member, path, may_run))
    if not needs_etcd:
        return source, source.warnings
    assign_cluster(copy, source.cluster)
    before = read_database(copy)
    try:
        apply_log(member.program, os.path.dirname(copy), copy, source.replay.last_index, seconds)
    except EtcdError as error:
        if not (member.database_only and source.replay.start_index):
            raise
        source = _consistent_copy(member, copy, lambda: _without_entries(_inspect(member, path, may_run)))[0]
        return source, [f"The WAL was not replayed: {error.message}", *source.warnings]
    return source, [*source.warnings, *_finish_compactions(member, copy, before, seconds)]


def _finish_compactions(member: StoppedMember, copy: str, before: DatabaseContent | None, seconds: float) -> list[str]:
    """Frees the space of the history that the replayed entries have compacted. Later history is kept."""
    after = read_database(copy)
    compacted_before = (before.compacted_revision or 0) if before else 0
    if after is None or not after.compacted_revision or after.compacted_revision <= compacted_before:
        return []
    return compact_database(database_path(copy), after.compacted_revision, member.program, seconds)


def _without_entries(source: _Source) -> _Source:
    return source._replace(replay=replace(source.replay, last_index=source.replay.start_index, is_complete=False))


def _consistent_copy(member: StoppedMember, copy: str, inspect: t.Callable[[], _Source]) -> tuple[_Source, bool]:
    """Copies the data between two database transactions. Also returns whether etcd must run on it."""
    work = os.path.dirname(copy)
    for _attempt in range(_COPY_ATTEMPTS):
        # A run that was killed may have left it behind.
        shutil.rmtree(work, ignore_errors=True)
        # These errors mean that a running member has changed its files since the inspection.
        with etcd_locked_out(member.data_dir), contextlib.suppress(InvalidDatabase, Unreadable):
            before, source = read_database(member.data_dir), inspect()
            replay = source.replay
            os.mkdir(work, 0o700)
            copy_database(replay.database, copy)
            has_requests = copy_entries(member.data_dir, member.wal_dir, copy, replay, source.cluster).has_requests
            is_final = replay.database and not (has_requests and replay.last_index > replay.start_index)
            if read_database(member.data_dir) == before:
                return source, not (member.database_only and is_final)
    raise Refused(data_in_use(member.data_dir))


def _as_snapshot(database: str, source: _Source) -> Snapshot:
    """The copy lists only the local member."""
    found, local = source.found, source.local
    checksum = append_checksum(database)
    with open(database, "rb") as file:
        return verify_contents(database, file.fileno(), checksum)._replace(
            cluster_id=hex_id(found.cluster_id) if found.cluster_id else None,
            member=local.name if local else None,
            members=found.newest_members,
            taken_at=time_text(time.time()),
        )


def move(file: str, path: str) -> None:
    """Renames a file, or copies it to another file system first."""
    try:
        rename(file, path)
    except OSError as error:
        if error.errno != errno.EXDEV:
            raise
        with open(file, "rb") as source, partial_file(path + PARTIAL_SUFFIX) as descriptor:
            os.ftruncate(descriptor, 0)
            with os.fdopen(descriptor, "wb", closefd=False) as target:
                shutil.copyfileobj(source, target, _CHUNK_BYTES)
            rename(path + PARTIAL_SUFFIX, path)
