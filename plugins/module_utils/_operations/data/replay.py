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
from ..._formats.raft.snapshot_file import named
from ..._formats.raft.stored_members import Members, applied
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
    base: _Base
    replay: Replay
    log: RaftLog
    identity: tuple[int | None, int | None]
    problem: str

    def members_at(self, index: int) -> Members:
        return applied(
            self.base.members, (one for one in self.log.changes if self.base.last_index < one.index <= index)
        )


def read_with_replay(data_dir: str, wal_dir: str, counts_keys: bool, always: bool = False) -> DataDirectory:
    """Like `read_data_directory`. Adds `replay` if the data is damaged or has a second database, or `always`."""
    found = read_data_directory(data_dir, wal_dir, counts_keys)
    if not (always or found.damaged or any(map(_RECEIVED.fullmatch, _snap_names(data_dir)))):
        return found
    partial = []
    for base in _bases(data_dir, found):
        attempt = _attempt(data_dir, wal_dir, found, base)
        if attempt.replay.is_complete:
            return _completed(found, attempt)
        partial += [attempt] if base.last_index or base.members.present else []
    if not partial:
        return found
    best = max(partial, key=lambda one: one.replay.last_index)
    replay = replace(best.replay, lost_keys=_keys_after(data_dir, wal_dir, best.replay.last_index))
    return replace(found, replay=replay, damaged=found.damaged or (best.problem,))


def _snap_names(data_dir: str) -> list[str]:
    """If the directory cannot be read, neither can the database, which is reported."""
    with contextlib.suppress(OSError):
        return os.listdir(os.path.dirname(database_path(data_dir)))
    return []


def _bases(data_dir: str, found: DataDirectory) -> list[_Base]:
    """The newest one first."""
    own = read_database(data_dir) if found.database_readable else None
    bases = [_base(database_path(data_dir), own)] if own else []
    for name in filter(_RECEIVED.fullmatch, _snap_names(data_dir)):
        path = os.path.join(os.path.dirname(database_path(data_dir)), name)
        content, received = inspect_database(path, counts_keys=True)
        # It may conflict with the uncommitted entries that would follow it.
        is_ambiguous = (found.known_commit or 0) < (received.consistent_index or 0) < (found.last_index or 0)
        if content and not received.damaged and not is_ambiguous:
            bases.append(_base(path, content))
    return sorted([*bases, _Base()], key=lambda base: -base.last_index)


def _base(path: str, content: DatabaseContent) -> _Base:
    members = content.known_members or _Base().members
    return _Base(path, content.consistent_index or 0, content.term or 0, content.revision, members)


def _attempt(data_dir: str, wal_dir: str, found: DataDirectory, base: _Base) -> _Attempt:
    reader, log = Continuation(base.last_index, base.term), RaftLog((), (), 0)
    try:
        wal_end = read_entries(data_dir, wal_dir, base.last_index, reader)
        problem = _why_short(data_dir, found, wal_end, reader)
    except Unreadable as error:
        problem = str(error)
    with contextlib.suppress(Malformed):
        log = reader.result()
    term, index = reader.end(is_whole=not problem)
    # 3.4 stores no term in the database.
    if not problem and index == base.last_index:
        term = max(term, found.last_term or log.last_term or log.term)
    replay = Replay(base.path, base.last_index, base.revision, index, term, not problem, reader.size)
    attempt = _Attempt(base, replay, log, reader.identity, problem)
    members = attempt.members_at(index)
    if found.damaged and reader.identity[0] not in (*members.present, *members.removed):
        # The database may be that of another cluster.
        alone = Replay(base.path, base.last_index, base.revision, base.last_index, base.term, is_complete=False)
        return attempt._replace(replay=alone)
    return attempt


def _why_short(data_dir: str, found: DataDirectory, wal_end: int, reader: Continuation) -> str:
    """A WAL that has lost its last segments is valid, but other files may show that there were more entries."""
    snapshots = filter(None, map(named, _snap_names(data_dir) if found.damaged else ()))
    committed = max(reader.result().commit, found.known_commit or 0, *(index for _term, index in snapshots))
    if wal_end < (found.consistent_index or 0) or reader.end(is_whole=True)[1] < committed:
        return f"the WAL does not continue the database up to entry {committed}, which was committed"
    return ""


def _completed(found: DataDirectory, attempt: _Attempt) -> DataDirectory:
    """Adds what the damage has hidden."""
    (member_id, cluster_id), replay = attempt.identity, attempt.replay
    found = replace(found, replay=replay, member_id=member_id, cluster_id=cluster_id)
    # Before 3.6, the .snap file has a more reliable list of members than the database.
    if found.members and replay.database and replay.start_index == found.consistent_index:
        return found
    known = attempt.members_at(attempt.log.commit)
    return replace(
        found,
        members=to_members(known.present.values()),
        removed=tuple(sorted(known.removed)),
        members_at_last_index=to_members(attempt.members_at(replay.last_index).present.values()),
    )


def _keys_after(data_dir: str, wal_dir: str, index: int) -> int:
    """The number of keys in the readable entries."""
    keys: set[int] = set()
    reader = EntryReader(index, lambda entry: keys.update(map(hash, written_keys(entry))))
    with contextlib.suppress(Unreadable):
        read_entries(data_dir, wal_dir, index, reader)
    return len(keys)
