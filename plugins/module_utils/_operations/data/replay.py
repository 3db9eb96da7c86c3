# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Finds out how much of a data directory etcd can recover on a copy. Changes nothing."""

from __future__ import annotations

import contextlib
import os
import re
import typing as t
from dataclasses import replace

from ..._core.state.data_directory import DataDirectory, Replay
from ..._formats.bbolt.database_content import DatabaseContent
from ..._formats.raft.continuation import Continuation, EntryReader, written_keys
from ..._formats.raft.raft_log import RaftLog
from ..._formats.raft.snapshot_file import parse_snapshot_name
from ..._formats.raft.stored_members import Members, apply_member_changes
from ..._formats.wire_format import Malformed
from .database_file import database_path, read_database
from .offline import inspect_database, read_data_directory, to_members
from .raft_files import Unreadable, read_entries

# A database from the leader, which etcd has not yet moved into place.
_RECEIVED = re.compile(r"[0-9a-f]{16}\.snap\.db")


class _Base(t.NamedTuple):
    """An undamaged database from which a replay can start. The default is an empty one."""

    path: str | None = None
    last_index: int = 0
    term: int = 0
    revision: int | None = None
    members: Members = Members({}, frozenset())


class _Attempt(t.NamedTuple):
    """The result of reading the WAL as the continuation of the database `base`.

    `identity` has the WAL's member ID and cluster ID. `problem` says why entries are missing, or is empty.
    """

    base: _Base
    replay: Replay
    log: RaftLog
    identity: tuple[int | None, int | None]
    problem: str

    @property
    def member_id(self) -> int | None:
        return self.identity[0]

    def members_at(self, index: int) -> Members:
        """Returns the members after the WAL's membership changes up to this entry."""
        changes = (change for change in self.log.changes if self.base.last_index < change.index <= index)
        return apply_member_changes(self.base.members, changes)


def read_with_replay(data_dir: str, wal_dir: str, counts_keys: bool, always: bool = False) -> DataDirectory:
    """Reads a data directory, and adds as `replay` how much of it etcd can recover.

    Without `always`, the replay is added only if the data is damaged or has a second database from the leader.
    """
    directory = read_data_directory(data_dir, wal_dir, counts_keys)
    if not (always or directory.damaged or any(map(_RECEIVED.fullmatch, _snap_names(data_dir)))):
        return directory
    incomplete_attempts = []
    for base in _replay_bases(data_dir, directory):
        attempt = _attempt_replay(data_dir, wal_dir, directory, base)
        if attempt.replay.is_complete:
            return _with_complete_replay(directory, attempt)
        if base.last_index or base.members.present:
            incomplete_attempts.append(attempt)
    if not incomplete_attempts:
        return directory
    best = max(incomplete_attempts, key=lambda candidate: candidate.replay.last_index)
    replay = replace(best.replay, lost_keys=_count_keys_after(data_dir, wal_dir, best.replay.last_index))
    return replace(directory, replay=replay, damaged=directory.damaged or (best.problem,))


def _snap_names(data_dir: str) -> list[str]:
    """Returns the names of the files in member/snap; empty if that directory cannot be read."""
    # If the directory cannot be read, neither can the database, which is reported.
    with contextlib.suppress(OSError):
        return os.listdir(os.path.dirname(database_path(data_dir)))
    return []


def _replay_bases(data_dir: str, directory: DataDirectory) -> list[_Base]:
    """Returns the databases from which a replay can start, the newest first.

    These are the member's own, those received from a leader, and an empty one.
    """
    own_content = read_database(data_dir) if directory.database_readable else None
    bases = []
    if own_content:
        bases.append(_base_of(database_path(data_dir), own_content))
    for name in filter(_RECEIVED.fullmatch, _snap_names(data_dir)):
        path = os.path.join(os.path.dirname(database_path(data_dir)), name)
        content, received = inspect_database(path, counts_keys=True)
        # A received database may conflict with the uncommitted entries that would follow it.
        is_ambiguous = (directory.known_commit or 0) < (received.consistent_index or 0) < (directory.last_index or 0)
        if content and not received.damaged and not is_ambiguous:
            bases.append(_base_of(path, content))
    return sorted([*bases, _Base()], key=lambda base: -base.last_index)


def _base_of(path: str, content: DatabaseContent) -> _Base:
    """Describes the database at `path` as the starting point of a WAL replay."""
    members = content.known_members or _Base().members
    return _Base(path, content.consistent_index or 0, content.term or 0, content.revision, members)


def _attempt_replay(data_dir: str, wal_dir: str, directory: DataDirectory, base: _Base) -> _Attempt:
    """Reads the WAL after the database `base`, and returns how far etcd could replay it."""
    reader = Continuation(base.last_index, base.term)
    log = RaftLog((), (), 0)
    try:
        wal_end = read_entries(data_dir, wal_dir, base.last_index, reader)
        problem = _why_wal_is_short(data_dir, directory, wal_end, reader)
    except Unreadable as error:
        problem = str(error)
    with contextlib.suppress(Malformed):
        log = reader.result()
    term, index = reader.end(is_whole=not problem)
    # 3.4 stores no term in the database.
    if not problem and index == base.last_index:
        term = max(term, directory.last_term or log.last_term or log.term)
    replay = Replay(base.path, base.last_index, base.revision, index, term, not problem, reader.size)
    attempt = _Attempt(base, replay, log, reader.identity, problem)
    members = attempt.members_at(index)
    if directory.damaged and attempt.member_id not in (*members.present, *members.removed):
        # The database may be that of another cluster.
        database_only = Replay(base.path, base.last_index, base.revision, base.last_index, base.term, is_complete=False)
        return attempt._replace(replay=database_only)
    return attempt


def _why_wal_is_short(data_dir: str, directory: DataDirectory, wal_end: int, reader: Continuation) -> str:
    """Returns why a valid WAL, whose last entry is `wal_end`, ends too early, or an empty string if it does not."""
    # A WAL that has lost its last segments is valid, but other files may show that there were more entries.
    snapshot_indexes = []
    if directory.damaged:
        snapshots = filter(None, map(parse_snapshot_name, _snap_names(data_dir)))
        snapshot_indexes = [index for _term, index in snapshots]
    committed = max(reader.result().commit, directory.known_commit or 0, *snapshot_indexes)
    _last_term, last_index = reader.end(is_whole=True)
    if wal_end < (directory.consistent_index or 0) or last_index < committed:
        return f"the WAL does not continue the database up to entry {committed}, which was committed"
    return ""


def _with_complete_replay(directory: DataDirectory, attempt: _Attempt) -> DataDirectory:
    """Returns the directory with a complete replay, and with the IDs and members that its damage may have hidden."""
    member_id, cluster_id = attempt.identity
    replay = attempt.replay
    directory = replace(directory, replay=replay, member_id=member_id, cluster_id=cluster_id)
    # Before 3.6, the .snap file has a more reliable list of members than the database.
    if directory.members and replay.database and replay.start_index == directory.consistent_index:
        return directory
    committed_members = attempt.members_at(attempt.log.commit)
    return replace(
        directory,
        members=to_members(committed_members.present.values()),
        removed=tuple(sorted(committed_members.removed)),
        members_at_last_index=to_members(attempt.members_at(replay.last_index).present.values()),
    )


def _count_keys_after(data_dir: str, wal_dir: str, index: int) -> int:
    """Returns the number of distinct keys that the readable WAL entries after `index` write."""
    key_hashes: set[int] = set()
    reader = EntryReader(index, lambda entry: key_hashes.update(map(hash, written_keys(entry))))
    with contextlib.suppress(Unreadable):
        read_entries(data_dir, wal_dir, index, reader)
    return len(key_hashes)
