# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Applies a range of archived writes and WAL entries to a copy of a backup, with a temporary etcd."""

from __future__ import annotations

import itertools
import os

from ..._core.backup.backups import backup_seconds
from ..._core.state.data_directory import Replay
from ..._formats.raft.bootstrap_files import InitialMember, NewCluster
from ..archive.bundle import archived_writes
from ..backup.disk_space import require_disk_space
from ..data.database_file import database_path
from ..data.raft_files import wal_size_after
from ..host.throwaway import UNREACHABLE_URL
from .batches import require_unexpired_leases, write_batch
from .data_dir_copy import assign_cluster, copy_entries, discard_log, edit_database, max_copy_size, set_last_entry
from .isolated_member import apply_log
from .member_logs import Paths
from .replay_source import Source

_MEMBER = InitialMember(1, "replay", (UNREACHABLE_URL,))
_MEMBERSHIP_BUCKETS = (b"members", b"members_removed")


def apply_entries(program: str, source: Source, copy: str, start: int, last_index: int) -> None:
    """Applies the entries after `start`, up to `last_index`, to the database in the data directory `copy`.

    Raises Unreadable, Refused, EtcdError and OSError.
    """
    paths, archived = source
    if archived and start < archived.last_index:
        end = min(last_index, archived.last_index)
        _apply_archive(program, archived.path, copy, start, end)
        start = end
    if paths and start < last_index:
        _apply_wal(program, paths, copy, start, last_index)


def _apply_archive(program: str, bundle: str, copy: str, start: int, last_index: int) -> None:
    """Applies the writes in a bundle file after the entry `start` to the data directory `copy`."""
    writes = archived_writes(bundle, start, last_index)
    cluster = NewCluster(1, (_MEMBER,), start)
    term = 0
    # Each batch consumes further writes from the same iterator.
    for first in writes:
        batch = write_batch(copy, cluster, itertools.chain([first], writes))
        _apply_copied_log(program, copy, cluster, batch.last_index)
        require_unexpired_leases(copy, batch)
        discard_log(copy)
        term = batch.term
    set_last_entry(copy, last_index, term)


def _apply_wal(program: str, paths: Paths, copy: str, start: int, last_index: int) -> None:
    """Applies a member's WAL entries after `start` to the data directory `copy`."""
    replay = Replay(
        database=None,
        start_index=start,
        revision=None,
        last_index=last_index,
        last_term=0,
        is_complete=False,
        size=wal_size_after(*paths, start),
    )
    require_disk_space(copy, max_copy_size(replay))
    cluster = NewCluster(1, (_MEMBER,), start)
    log = copy_entries(*paths, copy, replay, cluster)
    _apply_copied_log(program, copy, cluster, last_index)
    discard_log(copy)
    set_last_entry(copy, last_index, log.term_at(last_index))


def _apply_copied_log(program: str, copy: str, cluster: NewCluster, last_index: int) -> None:
    """Runs etcd on the data directory `copy` until it has applied its WAL up to `last_index`.

    Then removes the traces of the temporary member, so that more entries can be applied to the database.
    """
    path = database_path(copy)
    with edit_database(path) as database:
        membership = {name: database.values(name) for name in _MEMBERSHIP_BUCKETS}
        meta = database.values(b"meta")
    assign_cluster(copy, cluster)
    apply_log(program, os.path.dirname(copy), copy, last_index, backup_seconds(os.path.getsize(path)))
    state: dict[bytes, bytes] = {name: meta[name] for name in (b"term", b"confState") if name in meta}
    with edit_database(path) as database:
        for name, values in membership.items():
            database.replace(name, values)
        database.replace(b"meta", {**database.values(b"meta"), **state})
