# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Describes the WALs on a host: its member's current WAL, and those that restores have set aside."""

from __future__ import annotations

import contextlib
import os
import tempfile
import typing as t
from pathlib import Path

from ..._core.records.snapshots import LogData
from ..._core.state.model import hex_id, hex_id_or_none
from ..._formats.raft.first_puts import FirstPutsReader
from ..._formats.raft.origin import EntryReached
from ..data.checkpoints import read_checkpoint
from ..data.data_dir import KEPT_INFIX, has_wal, real_directories, set_aside_directories
from ..data.database_file import database_path
from ..data.offline import read_data_directory
from ..data.raft_files import Unreadable, read_entries


class Paths(t.NamedTuple):
    """A data directory, and the WAL that belongs to it."""

    data_dir: str
    wal_dir: str


def describe_logs(data_dir: str, wal_dir: str, with_earlier: bool) -> list[LogData]:
    """Describes a member's WAL and, `with_earlier`, those that restores have set aside, the newest first.

    Raises OSError.
    """
    suffixes = [""]
    if with_earlier:
        earlier_suffixes = {path[path.rindex(KEPT_INFIX) :] for path in set_aside_directories(data_dir, wal_dir)}
        suffixes += sorted(earlier_suffixes, reverse=True)
    logs = [_describe_log(data_dir, wal_dir, suffix) for suffix in suffixes]
    return [log for log in logs if log is not None]


def _describe_log(data_dir: str, wal_dir: str, suffix: str) -> LogData | None:
    """Describes the WAL whose directory has this suffix, or returns None if there is no such WAL."""
    with open_member_data(data_dir, wal_dir, suffix) as paths:
        if not has_wal(paths.wal_dir):
            return None
        # Read first, so that the WAL has its entry.
        checkpoint = read_checkpoint(database_path(paths.data_dir))
        directory = read_data_directory(*paths)
        first_puts = FirstPutsReader()
        with contextlib.suppress(EntryReached, Unreadable):
            read_entries(*paths, 0, first_puts)
        modified = max(segment.stat().st_mtime for segment in Path(paths.wal_dir).glob("*.wal"))
    return {
        "directory": paths.wal_dir,
        "suffix": suffix,
        "cluster_id": hex_id_or_none(directory.cluster_id),
        "member_id": hex_id_or_none(directory.member_id),
        "voters": [hex_id(member.member_id) for member in directory.members or () if member.is_voter],
        "last_term": directory.last_term or 0,
        "last_index": directory.last_index or 0,
        "commit": directory.known_commit or 0,
        "in_use": directory.in_use,
        "modified": modified,
        "checkpoint": checkpoint._asdict() if checkpoint else None,
        "put_digests": first_puts.put_digests,
    }


@contextlib.contextmanager
def open_member_data(data_dir: str, wal_dir: str, suffix: str) -> t.Iterator[Paths]:
    """Yields the paths of the data that a restore has set aside with `suffix`, or of the current data without one.

    Data that was set aside gets a temporary data directory with a link to it.
    """
    member, wal = (path + suffix for path in real_directories(data_dir, wal_dir))
    if not suffix:
        yield Paths(data_dir, wal)
        return
    with tempfile.TemporaryDirectory() as directory:
        os.symlink(member, os.path.join(directory, "member"))
        if not os.path.isdir(wal):
            wal = os.path.join(member, "wal")
        yield Paths(directory, wal)
