# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Applies archived writes and a member's WAL to a copy of a backup, with a temporary etcd.

The member may be running.
"""

from __future__ import annotations

import itertools
import os
import shutil
import struct
import typing as t

from ..._core.backup import point_in_time
from ..._core.backup.backups import backup_seconds
from ..._core.state.data_directory import Replay
from ..._formats.bbolt.database_content import read_content
from ..._formats.raft.bootstrap_files import InitialMember, NewCluster
from ..archive.bundle import archived_writes
from ..backup.snapshot import require_disk_space
from ..backup.snapshot_input import append_checksum
from ..cluster.exceptions import Refused
from ..data.database_file import database_path, open_database
from ..data.raft_files import Unreadable, wal_size_after
from ..host.throwaway import UNREACHABLE_URL
from .batches import require_unexpired_leases, write_batch
from .compaction import compact_database
from .data_dir_copy import assign_cluster, copy_entries, discard_log, edit_database, max_copy_size
from .history_check import database_difference, log_difference, read_ending
from .isolated_member import apply_log
from .member_logs import Paths
from .replay_source import Archived, Source, archive_difference

_MEMBER = InitialMember(1, "replay", (UNREACHABLE_URL,))
_MEMBERSHIP_BUCKETS = (b"members", b"members_removed")
_NUMBER = struct.Struct(">Q")


class Request(t.NamedTuple):
    """A replay to perform: the source of the entries, the last entry to apply, and the etcd binary.

    With `only_keys`, nothing but keys will be read from the result, so it needs no compaction and no checksum.
    """

    source: Source
    last_index: int
    program: str
    only_keys: bool = False


def replay_backup(path: str, request: Request) -> list[str]:
    """Replaces the verified snapshot at `path` with a compacted one that ends at `last_index`. Returns warnings.

    After a failure, the file may be gone. Raises Refused, EtcdError and OSError.
    """
    ending = read_ending(path)
    paths, archived = request.source
    work = f"{path}.work"
    copy = os.path.join(work, "data")
    start = ending.raft_index
    warnings = []
    try:
        if paths:
            _require_same_history(paths, log_difference(ending, paths) or database_difference(path, paths))
            _require_same_history(paths, archive_difference(request.source))
        os.makedirs(os.path.dirname(database_path(copy)), 0o700)
        os.chmod(work, 0o700)
        os.rename(path, database_path(copy))
        if archived:
            start = _apply_archive(request, archived, copy, start)
        if paths:
            _apply_wal(request, paths, copy, start)
        if not request.only_keys:
            warnings = _compact(request, copy)
            append_checksum(database_path(copy))
        os.rename(database_path(copy), path)
    except Unreadable as error:
        if archived:
            start = archived.last_index
        raise Refused(point_in_time.wal_incomplete(start, request.last_index, str(error))) from error
    finally:
        shutil.rmtree(work, ignore_errors=True)
    return warnings


def _require_same_history(paths: Paths, difference: str) -> None:
    """Raises Refused if a comparison has found a `difference` between a member's history and the backup's."""
    if difference:
        raise Refused(point_in_time.other_history(paths.wal_dir, difference))


def _apply_archive(request: Request, archived: Archived, copy: str, start: int) -> int:
    """Applies the archived writes after entry `start` to the data directory `copy`. Returns its new last index."""
    last_index = min(request.last_index, archived.last_index)
    writes = archived_writes(archived.path, start, last_index)
    cluster = NewCluster(1, (_MEMBER,), start)
    term = 0
    # Each batch consumes further writes from the same iterator.
    for first in writes:
        batch = write_batch(copy, cluster, itertools.chain([first], writes))
        _apply_copied_log(request, copy, cluster, batch.last_index)
        require_unexpired_leases(copy, batch)
        discard_log(copy)
        term = batch.term
    _set_last_entry(copy, last_index, term)
    return last_index


def _apply_wal(request: Request, paths: Paths, copy: str, start: int) -> None:
    """Applies a member's WAL entries after `start` to the data directory `copy`.

    Raises Refused if the result contradicts the member's database.
    """
    replay = Replay(
        database=None,
        start_index=start,
        revision=None,
        last_index=request.last_index,
        last_term=0,
        is_complete=False,
        size=wal_size_after(*paths, start),
    )
    require_disk_space(copy, max_copy_size(replay))
    cluster = NewCluster(1, (_MEMBER,), start)
    log = copy_entries(*paths, copy, replay, cluster)
    _apply_copied_log(request, copy, cluster, request.last_index)
    discard_log(copy)
    _set_last_entry(copy, request.last_index, log.term_at(request.last_index))
    _require_same_history(paths, database_difference(database_path(copy), paths))


def _set_last_entry(copy: str, index: int, term: int) -> None:
    """Stores in the copy's database which entry of the original log it ends with. A `term` of 0 is not stored."""
    state = {b"consistent_index": _NUMBER.pack(index)}
    if term:
        state[b"term"] = _NUMBER.pack(term)
    with edit_database(database_path(copy)) as database:
        database.replace(b"meta", {**database.values(b"meta"), **state})


def _apply_copied_log(request: Request, copy: str, cluster: NewCluster, last_index: int) -> None:
    """Runs etcd on the data directory `copy` until it has applied its WAL up to `last_index`.

    Then removes the traces of the temporary member, so that more entries can be applied to the database.
    """
    path = database_path(copy)
    with edit_database(path) as database:
        membership = {name: database.values(name) for name in _MEMBERSHIP_BUCKETS}
        meta = database.values(b"meta")
    assign_cluster(copy, cluster)
    apply_log(request.program, os.path.dirname(copy), copy, last_index, backup_seconds(os.path.getsize(path)))
    state: dict[bytes, bytes] = {name: meta[name] for name in (b"term", b"confState") if name in meta}
    with edit_database(path) as database:
        for name, values in membership.items():
            database.replace(name, values)
        database.replace(b"meta", {**database.values(b"meta"), **state})


def _compact(request: Request, copy: str) -> list[str]:
    """Drops all key history from the copy's database, as the restored cluster would at its start. Returns warnings."""
    path = database_path(copy)
    with open_database(path) as (read_at, size, _in_use):
        revision = read_content(read_at).revision or 0
    return compact_database(path, revision, request.program, backup_seconds(size))
