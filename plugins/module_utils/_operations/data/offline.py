# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reads a data directory without changing it or contacting etcd.

If the member is running, the result is valid only for the time of the read.
"""

from __future__ import annotations

import time
import typing as t
from dataclasses import replace

from ..._core.state import versions
from ..._core.state.data_directory import DataDirectory, known_commit
from ..._core.state.model import Member
from ..._formats.bbolt.database import InvalidDatabase, ReadAt, newest_meta
from ..._formats.bbolt.database_content import DatabaseContent
from ..._formats.bbolt.database_pages import DamagedPage
from ..._formats.raft.stored_members import InvalidMember, Members, StoredMember, apply_member_changes, members_in_v2
from .data_dir import inspect_data_dir
from .database_file import database_path, open_database, stable_content
from .raft_files import Raft, Unreadable, read_raft
from .snapshot_gap import gap_before

_LOG_WRITE_SECONDS = 1.0


def read_data_directory(data_dir: str, wal_dir: str = "", counts_keys: bool = False) -> DataDirectory:
    """Reads the database and the WAL. `wal_dir` is the separate WAL directory, if any.

    `counts_keys` verifies every page and record, and fills in `database_keys` and `database_in_use`.
    """
    state = inspect_data_dir(data_dir, wal_dir)
    content, directory = inspect_database(database_path(data_dir), counts_keys)
    directory = replace(
        directory,
        cluster_id=state.cluster_id or None,
        member_id=state.member_id or None,
        database_readable=not directory.damaged,
    )
    if state.reason:
        directory = replace(directory, damaged=(state.reason, *directory.damaged))
    try:
        raft = read_raft(data_dir, wal_dir)
        # A follower can apply committed entries while it is still writing them to its log.
        if directory.in_use and _why_incomplete(raft, directory):
            time.sleep(_LOG_WRITE_SECONDS)
            raft = read_raft(data_dir, wal_dir)
    except Unreadable as error:
        if str(error) in directory.damaged:
            return directory
        return _with_damage(directory, str(error))
    missing = _why_incomplete(raft, directory)
    if not missing and directory.database_readable:
        missing = gap_before(data_dir, _start_index(raft, directory))
    if missing:
        directory = _with_damage(directory, missing)
    return _with_log(directory, raft, content)


def _why_incomplete(raft: Raft, directory: DataDirectory) -> str:
    """Returns why a WAL whose records are all valid is incomplete, or an empty string if it is complete."""
    committed = known_commit(raft.log.commit, directory.consistent_index) or 0
    if raft.log.last_index < committed:
        return f"the WAL ends with entry {raft.log.last_index}, but entry {committed} was committed"
    if raft.snapshot:
        has_earlier_entries = raft.log.skipped <= raft.snapshot.index
    else:
        has_earlier_entries = raft.is_unpurged and not raft.log.skipped
    if not has_earlier_entries and _reads_snap_files(directory):
        return "the .snap file from which the WAL continues is missing or damaged"
    return ""


def _reads_snap_files(directory: DataDirectory) -> bool:
    """Returns whether the cluster's etcd version starts from a .snap file; False if the version is unknown."""
    minor = versions.minor_of(directory.cluster_version or "")
    # From 3.7 on, etcd starts from the newest snapshot that the WAL records.
    return minor is not None and minor < (3, 7)


def _start_index(raft: Raft, directory: DataDirectory) -> int:
    """Returns the index of the snapshot from which etcd starts, or 0 if there is none."""
    if raft.log.snapshots and not _reads_snap_files(directory):
        return raft.log.snapshot_index
    return raft.snapshot.index if raft.snapshot else 0


def inspect_database(path: str, counts_keys: bool) -> tuple[DatabaseContent | None, DataDirectory]:
    """Returns a database's metadata, None if it is unreadable, and a DataDirectory with that data and any damage.

    `counts_keys` also verifies every page and record.
    """
    directory = DataDirectory()
    try:
        with open_database(path) as (read_at, size, in_use):
            directory = replace(directory, in_use=in_use)
            content = stable_content(read_at, in_use)
            directory = _with_content(directory, content)
            if content.size > size:
                directory = _with_damage(directory, f"{path} has {size} bytes, but its pages require {content.size}")
            if counts_keys:
                return content, _with_counts(directory, path, read_at, content)
            return content, directory
    except OSError as error:
        return None, _with_damage(directory, f"{path} cannot be read: {error.strerror}")
    except InvalidDatabase as error:
        return None, _with_damage(directory, f"{path} is not a database: {error}")


def _with_counts(directory: DataDirectory, path: str, read_at: ReadAt, content: DatabaseContent) -> DataDirectory:
    """Verifies every page, and returns the directory with the damage found, or with its key count and used size.

    A database that etcd has open gets no counts.
    """
    # Imported lazily: its patterns are slow to compile.
    from ..._formats.bbolt.database_records import verify_database  # pylint: disable=import-outside-toplevel

    try:
        summary = verify_database(read_at)
    except DamagedPage as error:
        # Only a change excuses the error: an etcd in a restart loop has the database open at times, but does not write.
        if newest_meta(read_at).transaction != content.transaction:
            return directory
        return _with_damage(directory, f"the keys in {path} cannot be counted: {error}")
    if directory.in_use:
        return directory
    return replace(directory, database_keys=summary.keys, database_in_use=summary.pages * content.page_size)


def _with_content(directory: DataDirectory, content: DatabaseContent) -> DataDirectory:
    """Returns the directory with the fields that come from its database."""
    return replace(
        directory,
        consistent_index=content.consistent_index,
        database_term=content.term,
        revision=content.revision,
        compacted_revision=content.compacted_revision,
        stored_members=to_members(content.members),
        stored_removed=content.removed,
        storage_version=content.storage_version,
        cluster_version=content.cluster_version,
        downgrade_target=content.downgrade_target,
        auth_enabled=content.auth_enabled,
        users=content.users,
        roles=content.roles,
        alarms=content.alarms,
        database_size=content.size,
        damaged=(*directory.damaged, *content.problems),
    )


def _with_log(directory: DataDirectory, raft: Raft, content: DatabaseContent | None) -> DataDirectory:
    """Returns the directory with the Raft state in its WAL, and with the members after the WAL's changes."""
    log = raft.log
    directory = replace(
        directory,
        term=log.term,
        vote=log.vote,
        commit_index=log.commit,
        last_index=log.last_index,
        last_term=log.last_term,
        snapshot_index=log.snapshot_index,
        torn=log.torn,
        v2_keys=raft.v2_keys,
    )
    try:
        start, initial_members = _initial_members(raft, content)
    except InvalidMember as error:
        return _with_damage(directory, f"the members cannot be read: {error}")
    changes = [change for change in log.changes if change.index > start]
    commit = known_commit(log.commit, directory.consistent_index) or 0
    committed_members = apply_member_changes(initial_members, (change for change in changes if change.index <= commit))
    return replace(
        directory,
        members=to_members(committed_members.present.values()),
        removed=tuple(sorted(committed_members.removed)),
        members_at_last_index=to_members(apply_member_changes(initial_members, changes).present.values()),
    )


def _initial_members(raft: Raft, content: DatabaseContent | None) -> tuple[int, Members]:
    """Returns the index from which to replay membership changes, and the members at that index.

    Raises InvalidMember.
    """
    if raft.snapshot:
        snapshot_members = members_in_v2(raft.snapshot.v2_store)
        if snapshot_members:
            return raft.snapshot.index, snapshot_members
    # Every WAL begins with an empty snapshot record.
    if raft.is_unpurged and len(raft.log.snapshots) <= 1:
        return 0, Members({}, frozenset())
    # Only 3.7 starts without its newest snapshot file. It then reads the members from the database.
    if content is None or content.consistent_index is None or content.known_members is None:
        raise InvalidMember("neither a snapshot nor the database records the members at the start of the WAL")
    return content.consistent_index, content.known_members


def to_members(members: t.Iterable[StoredMember] | None) -> tuple[Member, ...] | None:
    """Converts stored member records to members, sorted by ID. None, for unknown members, stays None."""
    if members is None:
        return None
    ordered = sorted(members, key=lambda member: member.member_id)
    return tuple(
        Member(member.member_id, member.name, member.peer_urls, member.client_urls, member.is_learner)
        for member in ordered
    )


def _with_damage(directory: DataDirectory, problem: str) -> DataDirectory:
    return replace(directory, damaged=(*directory.damaged, problem))
