# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Starts a new series of archived WAL files at each backup, so that a restore needs no file older than its backup."""

from __future__ import annotations

import contextlib
import os
import typing as t

from ..._core.archive.increments import Base, Header, last_reachable
from ..._core.backup.names import backup_file, time_in_name
from ..._core.state.times import unix_time
from ..._formats.bounded import open_file
from ..._formats.raft.continuation import MissingEntries
from ..data.data_dir import wal_directory
from ..restore.history_check import database_difference, log_difference, read_ending
from ..restore.member_logs import Paths
from .capture import clock_offset
from .directory import find_increments
from .increment_file import DamagedIncrement, Increment
from .state import State
from .store import NewIncrement, Store

# The fields of the backup timer's status file.
BackupStatus = t.Mapping[str, t.Any]


def has_same_history(path: str, data_dir: str, wal_dir: str) -> bool:
    """Returns whether a member's data may continue a backup file; False if the cluster was created again since."""
    paths = Paths(data_dir, wal_directory(data_dir, wal_dir))
    return not (database_difference(path, paths) or log_difference(read_ending(path), paths))


def start_series(backup: BackupStatus, member_id: str, pending: tuple[str, ...], destination: str) -> State:
    """Returns the state in which the archive reads the WAL from the end of the newest backup. Raises OSError."""
    base = _base_of(backup)
    return State(
        base=base,
        cluster_id=backup["newest"]["cluster_id"],
        member_id=member_id,
        read_index=base.raft_index,
        position=None,
        last_write=base.raft_index,
        last_digest="",
        saved_until=unix_time(backup["newest"]["taken_at"]),
        clock_offset=clock_offset(),
        pending=(*pending, *_failed_upload(backup)),
        destination=destination,
        revision=backup["newest"]["revision"],
        etcd_version=backup.get("etcd_version", ""),
    )


def rewind_series(state: State, store: Store, data_dir: str, wal_dir: str) -> State | None:
    """Returns the state in which the archive reads the WAL again from its backup; None unless the data continues it."""
    base = state.base
    path = store.path(backup_file(base.name))
    if not (os.path.exists(path) and has_same_history(path, data_dir, wal_dir)):
        return None
    ending = read_ending(path)
    index = base.raft_index
    digest = ""
    if not ending.puts:
        # A cluster that was created again would continue an empty backup too, so the WAL must have a saved write.
        first = _first_header(state, store)
        if first is None:
            return None
        index = first.last
        digest = first.last_digest
    return state._replace(
        read_index=index,
        position=None,
        last_write=index,
        last_digest=digest,
        saved_until=min(state.saved_until, time_in_name(base.name) or 0),
        revision=ending.revision,
    )


def _first_header(state: State, store: Store) -> Header | None:
    """Returns the header of the current series' first intact increment on this host, if there is one."""
    for name, path in sorted(find_increments(store.directory)):
        if name.series == state.series:
            with contextlib.suppress(DamagedIncrement), open_file(path) as file:
                return Increment(file, path).header
    return None


def switch_series(state: State, backup: BackupStatus, store: Store, destination: str) -> State:
    """Returns the archive's state for continuing from the newest backup, or the old state if that is not possible.

    That backup gets its own copy of the later writes that are already saved. Raises MissingEntries, Refused and
    OSError.
    """
    base = _base_of(backup)
    if not state.base.raft_index <= base.raft_index <= state.read_index:
        # This member or the one that sent the snapshot was behind.
        return state
    later = [
        increment
        for increment in sorted(find_increments(store.directory))
        if increment.name.series == state.series and base.raft_index < increment.name.last <= state.last_write
    ]
    if last_reachable(base.raft_index, [increment.name for increment in later]) < state.last_write:
        raise MissingEntries(f"an increment of the backup {state.base.name} was deleted")
    copies = [_copy_increment(increment.path, base, store) for increment in later]
    pending = (*state.pending, *_failed_upload(backup), *copies)
    return state._replace(base=base, clock_offset=clock_offset(), pending=pending, destination=destination)


def _base_of(backup: BackupStatus) -> Base:
    """Describes the newest backup in the timer's status as the start of a series of increments."""
    path = backup["newest"]["path"]
    name = os.path.splitext(os.path.basename(path))[0]
    ending = read_ending(path)
    # The file's time is the lower one if the clock has stepped back meanwhile.
    finished_at = max(os.path.getmtime(path), unix_time(backup["newest"]["taken_at"]))
    return Base(name, ending.raft_index, ending.fingerprint, finished_at, ending.origin)


def _failed_upload(backup: BackupStatus) -> list[str]:
    """Returns the newest backup's file name if its job has reported an error, so that it is uploaded again."""
    if backup.get("offsite_error") or backup["error"]:
        return [os.path.basename(backup["newest"]["path"])]
    return []


def _copy_increment(path: str, base: Base, store: Store) -> str:
    """Copies an increment into the series of the backup `base`, and returns the copy's name.

    Raises MissingEntries if the original is damaged.
    """
    try:
        with open_file(path) as file, NewIncrement(store) as copy:
            original = Increment(file, path)
            for entry in original.entries():
                copy.add(entry)
            header = original.header._replace(base=base)
            copy.store(header, original.versions())
    except DamagedIncrement as error:
        raise MissingEntries(f"{path} is unusable: {error}") from error
    return header.name.text
