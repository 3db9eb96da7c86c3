# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Replays the writes after a backup on a copy of it, and compares the result with the original cluster.

The member whose WAL is read may be running.
"""

from __future__ import annotations

import os
import shutil
import types
import typing as t

from ..._core.backup import point_in_time
from ..._core.backup.backups import backup_seconds
from ..._core.backup.checkpoints import Checkpoint, recreates_a_key
from ..._core.backup.snapshots import Snapshot
from ..._formats.bbolt.key_count import count_keys
from ..backup.snapshot_input import append_checksum
from ..backup.verification import verify_contents
from ..cluster.exceptions import Refused
from ..data.checkpoints import read_changes, read_checkpoint
from ..data.database_file import open_database
from ..data.raft_files import Unreadable
from .compaction import compact_database
from .compared_replay import ComparedReplay, Replayed
from .comparison import Original
from .history_check import database_difference, log_difference, read_ending
from .replay_source import Source, archive_difference


class ReplayRequest(t.NamedTuple):
    """A replay to perform: the source of the entries, the last entry to apply, and the etcd binary.

    `members` has the checkpoints of the members' databases, by host. With `only_keys`, nothing but keys will be read
    from the result, so it needs no compaction and no checksum. `harmless_size` is as in `compact_database`.
    """

    source: Source
    last_index: int
    program: str
    only_keys: bool = False
    members: t.Mapping[str, Checkpoint] = types.MappingProxyType({})
    accept: t.Sequence[str] = ()
    harmless_size: int = 0


def replay_backup(path: str, request: ReplayRequest) -> Replayed:
    """Replaces the verified snapshot at `path` with a compacted one that ends at `last_index`.

    After a failure, the file may be gone. Raises Refused, EtcdError and OSError.
    """
    ending = read_ending(path)
    paths, archived = request.source
    work = f"{path}.work"
    try:
        if paths:
            difference = (
                log_difference(ending, paths) or database_difference(path, paths) or archive_difference(request.source)
            )
            if difference:
                raise Refused(point_in_time.other_history(paths.wal_dir, difference))
        original = Original(request.source, ending, request.members, request.last_index, os.path.dirname(path))
        replay = ComparedReplay(request.program, request.source, original, work)
        replayed = replay.run(path, ending.raft_index, request.last_index, request.accept)
        if not request.only_keys:
            snapshot, warnings = _convert_to_snapshot(path, request)
            replayed = Replayed(replayed.verified_index, [*replayed.warnings, *warnings], snapshot)
    except Unreadable as error:
        start = archived.last_index if archived else ending.raft_index
        raise Refused(point_in_time.wal_incomplete(start, request.last_index, str(error))) from error
    finally:
        shutil.rmtree(work, ignore_errors=True)
    return replayed


def _convert_to_snapshot(path: str, request: ReplayRequest) -> tuple[Snapshot, list[str]]:
    """Drops a database's key history, as the restored cluster would at its start, and appends a checksum.

    Returns the verified snapshot, and warnings. Raises Refused if its keys have changed, unless that is accepted.
    """
    before = _revision_and_key_count(path)
    seconds = backup_seconds(os.path.getsize(path))
    warnings = compact_database(path, _safe_revision(path), request.program, seconds, request.harmless_size)
    checksum = append_checksum(path)
    with open(path, "rb") as file:
        snapshot = verify_contents(path, file.fileno(), checksum, counts_keys=True)
    after = snapshot.revision or 0, snapshot.key_count or 0
    if after != before:
        refusal = point_in_time.compaction_differs(before, after)
        if not refusal.is_accepted(request.accept):
            raise Refused(refusal)
        warnings.append(f"{refusal.message}.")
    return snapshot, warnings


def _safe_revision(path: str) -> int:
    """Returns the newest revision of a database at which a compaction loses no key, or 0."""
    checkpoint = read_checkpoint(path)
    while checkpoint and checkpoint.revision > checkpoint.compacted:
        changes = read_changes(path, checkpoint.revision - 1, checkpoint, os.path.dirname(path))
        if changes and not recreates_a_key(changes):
            return checkpoint.revision
        checkpoint = checkpoint._replace(revision=checkpoint.revision - 1)
    return 0


def _revision_and_key_count(path: str) -> tuple[int, int]:
    with open_database(path) as (read_at, _size, _in_use):
        return read_ending(path).revision, count_keys(read_at)
