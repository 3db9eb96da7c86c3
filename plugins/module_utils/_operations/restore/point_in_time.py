# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# Note that this module util is **PRIVATE** to the collection. It can have breaking changes at any time.
# Do not use this from other collections or standalone plugins/modules!
"""Has a temporary etcd apply a member's WAL to a copy of a backup. The member may be running, and is not changed."""

from __future__ import annotations

import os
import shutil
import struct
import typing as t

from ..._core.backup import point_in_time
from ..._core.backup.backups import backup_seconds
from ..._core.state.data_directory import Replay
from ..._formats.bbolt.database_content import read_content
from ..._formats.raft.bootstrap_files import InitialMember, NewCluster
from ..backup.snapshot import require_disk_space
from ..backup.snapshot_input import append_checksum
from ..cluster.exceptions import Refused
from ..data.data_dir import wal_directory
from ..data.database_file import database_path, open_database
from ..data.raft_files import Unreadable, size_after
from ..host.throwaway import UNREACHABLE_URL
from .compaction import compact_database
from .data_dir_copy import assign_cluster, copy_entries, editing, max_copy_size
from .history_check import database_difference, log_difference, read_ending
from .isolated_member import apply_log
from .member_logs import Paths

_MEMBER = InitialMember(1, "replay", (UNREACHABLE_URL,))
_MEMBERSHIP = (b"members", b"members_removed")
_NUMBER = struct.Struct(">Q")


class Request(t.NamedTuple):
    """With `only_keys`, nothing but keys will be read from the result, so it needs no compaction and no checksum."""

    paths: Paths
    last_index: int
    program: str
    only_keys: bool = False


def replay_backup(path: str, request: Request) -> list[str]:
    """Replaces the verified snapshot at `path` with a compacted one that ends at `last_index`. Returns warnings.

    After a failure, the file may be gone. Raises Refused, EtcdError and OSError.
    """
    ending = read_ending(path)
    start = ending.raft_index
    _require_same_history(request, log_difference(ending, request.paths) or database_difference(path, request.paths))
    replay = Replay(None, start, None, request.last_index, 0, False, size_after(*request.paths, start))
    require_disk_space(path, max_copy_size(replay))
    work = f"{path}.work"
    copy = os.path.join(work, "data")
    cluster = NewCluster(1, (_MEMBER,), start)
    warnings = []
    try:
        os.makedirs(os.path.dirname(database_path(copy)), 0o700)
        os.chmod(work, 0o700)
        os.rename(path, database_path(copy))
        log = copy_entries(*request.paths, copy, replay, cluster)
        _apply(request, copy, cluster, log.term_at(request.last_index))
        _require_same_history(request, database_difference(database_path(copy), request.paths))
        if not request.only_keys:
            warnings = _compact(request, copy)
            append_checksum(database_path(copy))
        os.rename(database_path(copy), path)
    except Unreadable as error:
        raise Refused(point_in_time.incomplete(start, request.last_index, str(error))) from error
    finally:
        shutil.rmtree(work, ignore_errors=True)
    return warnings


def _require_same_history(request: Request, difference: str) -> None:
    if difference:
        raise Refused(point_in_time.other_history(request.paths.wal_dir, difference))


def _apply(request: Request, copy: str, cluster: NewCluster, term: int) -> None:
    """The result has no trace of the temporary member and its entries, so it can be replayed further."""
    path = database_path(copy)
    with editing(path) as database:
        membership, meta = {name: database.values(name) for name in _MEMBERSHIP}, database.values(b"meta")
    assign_cluster(copy, cluster)
    seconds = backup_seconds(os.path.getsize(path))
    apply_log(request.program, os.path.dirname(copy), copy, request.last_index, seconds)
    state: dict[bytes, bytes] = {name: meta[name] for name in (b"term", b"confState") if name in meta}
    state.update({b"consistent_index": _NUMBER.pack(request.last_index)})
    state.update({b"term": _NUMBER.pack(term)} if term else {})
    with editing(path) as database:
        for name, values in membership.items():
            database.replace(name, values)
        database.replace(b"meta", {**database.values(b"meta"), **state})


def _compact(request: Request, copy: str) -> list[str]:
    """Drops all history, as the restored cluster would at its start."""
    path = database_path(copy)
    shutil.rmtree(wal_directory(copy))
    with open_database(path) as (read_at, size, _in_use):
        revision = read_content(read_at).revision or 0
    return compact_database(path, revision, request.program, backup_seconds(size))
