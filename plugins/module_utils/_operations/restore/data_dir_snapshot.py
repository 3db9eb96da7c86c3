# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Creates a snapshot from a stopped member's data, including its entire WAL.

etcd replays the WAL on a copy. The original data is never modified, even on failure.
"""

from __future__ import annotations

import contextlib
import errno
import hashlib
import os
import shutil
import time
import typing as t
from dataclasses import replace

from ..._client.errors import EtcdError
from ..._core.backup.later_writes.refusal import later_writes_refusal
from ..._core.backup.later_writes.state import DATABASE, KnownState
from ..._core.backup.restore_checks import data_in_use
from ..._core.backup.snapshots import Snapshot
from ..._core.backup.survivors import describe_database_loss, describe_removal, unusable_directory
from ..._core.backup.v2_keys import check_no_v2_keys, unknown_warnings
from ..._core.refusals.refusal import V2_KEYS
from ..._core.state.data_directory import DataDirectory, Replay
from ..._core.state.model import Member, V2Keys, hex_id_or_none
from ..._core.state.versions import may_have_v2_keys
from ..._formats.bbolt.database import InvalidDatabase
from ..._formats.bbolt.database_content import DatabaseContent
from ..._formats.raft.bootstrap_files import InitialMember, NewCluster
from ..._formats.raft.continuation import EntryReader
from ..._formats.wire_format import Fields
from ..backup.disk_space import require_disk_space
from ..backup.set_aside import aside_path, setting_aside
from ..backup.snapshot import partial_file
from ..backup.snapshot_input import append_checksum
from ..backup.snapshot_records import PARTIAL_SUFFIX, SUFFIX, read_record, require_replaceable, time_text, write_record
from ..backup.verification import path_error, verify_contents
from ..cluster.exceptions import Refused
from ..data.database_file import database_path, etcd_locked_out, read_database
from ..data.raft_files import Unreadable, read_entries
from ..data.replay import read_with_replay
from ..host.atomic import flush, remove_tree, rename
from ..host.digest import file_digest
from ..host.throwaway import UNREACHABLE_URL
from .compaction import compact_database
from .data_dir_copy import assign_cluster, copy_database, copy_entries, max_copy_size, set_last_entry
from .isolated_member import apply_log
from .rehearsal import rehearse

# Inside the data directory, the only location that is certain to be on the same file system.
_WORK_DIRECTORY = "snapshot.work"
_CHUNK_BYTES = 1 << 20
_COPY_ATTEMPTS = 3


class StoppedMember(t.NamedTuple):
    """A member's directories, the etcd binary that it ran, and whether to omit entries that cannot be replayed."""

    data_dir: str
    wal_dir: str
    program: str
    database_only: bool = False
    accept: t.Sequence[str] = ()


class _Source(t.NamedTuple):
    """The content of a member's data directory, and the part of it that etcd can replay. A copy has a `digest`."""

    found: DataDirectory
    replay: Replay
    v2_keys: V2Keys
    digest: str = ""

    @property
    def local_member(self) -> Member | None:
        """The member that owns the data directory, or None if the directory's member list lacks it."""
        for member in self.found.newest_members:
            if member.member_id == self.found.member_id:
                return member
        return None

    @property
    def cluster(self) -> NewCluster:
        """The single-member cluster of the temporary etcd that replays the WAL."""
        local = self.local_member or Member(1, "replay", (UNREACHABLE_URL,), ())
        member = InitialMember(local.member_id, local.name, local.peer_urls)
        return NewCluster(self.found.cluster_id or 1, (member,), self.replay.start_index)

    @property
    def warnings(self) -> list[str]:
        """Warnings about the writes that the snapshot may lack."""
        warnings = []
        if self.found.is_removed:
            warnings.append(describe_removal("This member"))
        if not self.replay.is_complete:
            warnings.append(describe_database_loss(replace(self.found, replay=self.replay)))
        return [*warnings, *unknown_warnings(self.v2_keys)]


class Saved(t.NamedTuple):
    """The snapshot of a data directory, and warnings about lost writes. A new one is None in check mode.

    `aside` is the new path of the snapshot that it has replaced.
    """

    snapshot: Snapshot | None
    warnings: list[str]
    is_new: bool = True
    aside: str | None = None


def save_stopped_member(
    member: StoppedMember,
    path: str,
    seconds: float,
    check: bool = False,
    rehearse_with: str | None = None,
    existing: Snapshot | None = None,
) -> Saved:
    """Writes a snapshot of a stopped member's data to `path`. With `check`, changes nothing.

    The `existing` snapshot at that path stays if it was made from the same data, and is otherwise set aside. Without
    it, any file is replaced. `seconds` limits each run of etcd on the copy. With the etcd binary `rehearse_with`, the
    snapshot must pass a trial restore, and the member may still be running. Raises Refused and EtcdError.
    """
    require_replaceable(path)
    work = os.path.join(member.data_dir, _WORK_DIRECTORY)
    copy = os.path.join(work, "data")
    may_be_running = bool(rehearse_with)
    aside = aside_path(existing) if existing else None
    try:
        if existing:
            source = _require_source(member, may_be_running)
            if _was_made_from(existing, _digest(member, source)):
                warnings = [*source.warnings, *_check_revision(member, source, existing)]
                return _keep(existing, warnings, rehearse_with, work, check)
        if check:
            return Saved(None, _require_copyable(member, path, may_be_running).warnings, aside=aside)
        source, warnings = _copy_and_replay(member, path, copy, may_be_running, seconds)
        snapshot = _convert_to_snapshot(database_path(copy), source)
        warnings += _check_revision(member, source, snapshot)
        # With `database_only`, etcd may have failed again as it did for the existing snapshot.
        if existing and _was_made_from(existing, source.digest):
            return _keep(existing, warnings, rehearse_with, work, check)
        if rehearse_with:
            rehearse(snapshot, rehearse_with, work)
        snapshot = snapshot._replace(path=path)
        with setting_aside(path, aside):
            write_record(snapshot, source_digest=source.digest)
            move_file(database_path(copy), path)
        return Saved(snapshot, warnings, aside=aside)
    except OSError as error:
        raise path_error(path, error) from error
    finally:
        if not check:
            with contextlib.suppress(OSError):
                remove_tree(work)


def _digest(member: StoppedMember, source: _Source) -> str:
    """Returns a SHA-256 of what a snapshot is made from: the IDs, the database, and the WAL entries to replay.

    Indexes and terms would not do, because a cluster that was created again can have the same ones. Raises OSError.
    """
    replay = source.replay
    database = file_digest(replay.database) if replay.database else ""
    digest = hashlib.sha256(f"{source.found.cluster_id} {source.found.member_id} {database}".encode())

    def add(entry: Fields) -> None:
        if entry["Index"] <= replay.last_index:
            content = entry.get("Data", b"")
            digest.update(b" %d %d %d %b" % (entry["Index"], entry.get("Term", 0), len(content), content))

    # With `database_only`, the replay may end at a damaged part of the WAL.
    with contextlib.suppress(Unreadable):
        read_entries(member.data_dir, member.wal_dir, replay.start_index, EntryReader(replay.start_index, add))
    return digest.hexdigest()


def _was_made_from(snapshot: Snapshot, digest: str) -> bool:
    record = read_record(snapshot.path)
    return record is not None and (record.sha256, record.source_digest) == (snapshot.sha256, digest)


def _keep(existing: Snapshot, warnings: list[str], rehearse_with: str | None, work: str, check: bool) -> Saved:
    """Rehearses an existing snapshot on request, and flushes it, which a killed run may not have done."""
    if not check:
        if rehearse_with:
            remove_tree(work)
            os.mkdir(work, 0o700)
            rehearse(existing, rehearse_with, work)
        flush(existing.path, existing.path + SUFFIX)
    return Saved(existing, warnings, is_new=False)


def _check_revision(member: StoppedMember, source: _Source, snapshot: Snapshot) -> list[str]:
    """Raises Refused if the member's unusable database is ahead of the snapshot. Warns if that is accepted."""
    revision = source.found.revision or 0
    if revision <= (snapshot.revision or 0):
        return []
    stored = KnownState(DATABASE, database_path(member.data_dir), revision=revision)
    refusal = later_writes_refusal([stored], None, member.accept)
    if not refusal.is_accepted(member.accept):
        raise Refused(refusal)
    return [f"Accepted {refusal.code}: {refusal.message}."]


def _require_source(member: StoppedMember, may_be_running: bool) -> _Source:
    """Reads a member's data directory. Raises Refused if it is in use or unusable."""
    # Counting the keys verifies every page. etcd can crash or hang on a damaged one.
    directory = read_with_replay(member.data_dir, member.wal_dir, counts_keys=True, always=True)
    if directory.in_use and not may_be_running:
        raise Refused(data_in_use(member.data_dir))
    needs_v2_keys = V2_KEYS not in member.accept and may_have_v2_keys(directory.cluster_version)
    v2_keys = V2Keys(directory.v2_keys if needs_v2_keys else ())
    source = _Source(directory, directory.replay, v2_keys) if directory.replay else None
    # The member list may lack the member itself: after its removal, or before it has caught up with its addition.
    if source is None or not (member.database_only or (directory.is_recoverable and directory.newest_members)):
        raise Refused(unusable_directory(member.data_dir, directory))
    refusal = check_no_v2_keys(v2_keys)
    if refusal:
        raise Refused(refusal)
    return source


def _require_copyable(member: StoppedMember, path: str, may_be_running: bool) -> _Source:
    """Reads a member's data directory. Raises Refused if it is in use or unusable, or if a copy would not fit."""
    source = _require_source(member, may_be_running)
    for destination in (os.path.join(member.data_dir, _WORK_DIRECTORY), path):
        require_disk_space(destination, max_copy_size(source.replay))
    return source


def _copy_and_replay(
    member: StoppedMember, path: str, copy: str, may_be_running: bool, seconds: float
) -> tuple[_Source, list[str]]:
    """Copies a member's data to the directory `copy`, and applies the WAL there. Returns what was copied, and warnings.

    If etcd fails to apply the WAL, `database_only` falls back to a copy without the WAL's entries.
    """

    def inspect() -> _Source:
        return _require_copyable(member, path, may_be_running)

    source, needs_etcd = _copy_consistently(member, copy, inspect)
    if not needs_etcd:
        return source, source.warnings
    assign_cluster(copy, source.cluster)
    before = read_database(copy)
    try:
        apply_log(member.program, os.path.dirname(copy), copy, source.replay.last_index, seconds)
    except EtcdError as error:
        if not (member.database_only and source.replay.start_index):
            raise
        source, _needs_etcd = _copy_consistently(member, copy, lambda: _without_entries(inspect()))
        return source, [f"The WAL was not replayed: {error.message}", *source.warnings]
    set_last_entry(copy, source.replay.last_index, source.replay.last_term)
    return source, [*source.warnings, *_finish_compactions(member, copy, before, seconds)]


def _finish_compactions(member: StoppedMember, copy: str, before: DatabaseContent | None, seconds: float) -> list[str]:
    """Frees the space of the history that the replayed entries have compacted, and returns warnings.

    Later history is kept. `before` describes the database before the replay.
    """
    after = read_database(copy)
    compacted_before = (before.compacted_revision or 0) if before else 0
    if after is None or not after.compacted_revision or after.compacted_revision <= compacted_before:
        return []
    return compact_database(database_path(copy), after.compacted_revision, member.program, seconds)


def _without_entries(source: _Source) -> _Source:
    """Returns the source with a replay that ends at its database, and so applies no WAL entry."""
    return source._replace(replay=replace(source.replay, last_index=source.replay.start_index, is_complete=False))


def _copy_consistently(member: StoppedMember, copy: str, inspect: t.Callable[[], _Source]) -> tuple[_Source, bool]:
    """Copies a member's database and WAL between two database transactions. Raises Refused if they keep changing.

    Returns the result of `inspect` for the copied data, and whether etcd must still apply the WAL to the copy.
    """
    work = os.path.dirname(copy)
    for _attempt in range(_COPY_ATTEMPTS):
        # A run that was killed may have left the working directory behind.
        shutil.rmtree(work, ignore_errors=True)
        # These errors mean that a running member has changed its files since the inspection.
        with etcd_locked_out(member.data_dir), contextlib.suppress(InvalidDatabase, Unreadable):
            before = read_database(member.data_dir)
            source = inspect()
            source = source._replace(digest=_digest(member, source))
            replay = source.replay
            os.mkdir(work, 0o700)
            copy_database(replay.database, copy)
            has_requests = copy_entries(member.data_dir, member.wal_dir, copy, replay, source.cluster).has_requests
            has_unapplied_requests = has_requests and replay.last_index > replay.start_index
            is_up_to_date = replay.database and not has_unapplied_requests
            if read_database(member.data_dir) == before:
                return source, not (member.database_only and is_up_to_date)
    raise Refused(data_in_use(member.data_dir))


def _convert_to_snapshot(database: str, source: _Source) -> Snapshot:
    """Appends a checksum to the copied database, verifies it, and describes it as a snapshot of the source cluster."""
    directory = source.found
    local_member = source.local_member
    cluster_id = hex_id_or_none(directory.cluster_id)
    member_name = local_member.name if local_member else None
    checksum = append_checksum(database)
    with open(database, "rb") as file:
        return verify_contents(database, file.fileno(), checksum)._replace(
            cluster_id=cluster_id,
            member=member_name,
            # The copy itself lists only the local member.
            members=directory.newest_members,
            taken_at=time_text(time.time()),
            is_stale=True,
        )


def move_file(file: str, path: str) -> None:
    """Renames `file` to `path`. Across file systems, copies it atomically and leaves the original."""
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
