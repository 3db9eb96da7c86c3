# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The WALs on a host: that of its member, and those that restores have set aside."""

from __future__ import annotations

import contextlib
import os
import tempfile
import typing as t

from ..._core.records.snapshots import LogData
from ..._core.state.model import hex_id
from ..data.data_dir import KEPT_INFIX, has_wal, real_directories, set_aside
from ..data.offline import read_data_directory


class Paths(t.NamedTuple):
    """A data directory, and the WAL that belongs to it."""

    data_dir: str
    wal_dir: str


def describe_logs(data_dir: str, wal_dir: str, with_earlier: bool) -> list[LogData]:
    """Raises OSError."""
    kept = set_aside(data_dir, wal_dir) if with_earlier else []
    suffixes = ["", *sorted({path[path.rindex(KEPT_INFIX) :] for path in kept}, reverse=True)]
    return [found for suffix in suffixes for found in _describe(data_dir, wal_dir, suffix)]


def _describe(data_dir: str, wal_dir: str, suffix: str) -> list[LogData]:
    with opened(data_dir, wal_dir, suffix) as paths:
        if not has_wal(paths.wal_dir):
            return []
        found = read_data_directory(*paths)
    # A membership change may be uncommitted, so a majority of neither list is certain to be a quorum.
    members = found.members if found.members == found.members_at_last_index else None
    log: LogData = {
        "directory": paths.wal_dir,
        "suffix": suffix,
        "cluster_id": hex_id(found.cluster_id) if found.cluster_id else None,
        "member_id": hex_id(found.member_id) if found.member_id else None,
        "voters": [hex_id(one.member_id) for one in members or () if one.is_voter],
        "last_term": found.last_term or 0,
        "last_index": found.last_index or 0,
        "commit": found.known_commit or 0,
        "in_use": found.in_use,
    }
    return [log]


@contextlib.contextmanager
def opened(data_dir: str, wal_dir: str, suffix: str) -> t.Iterator[Paths]:
    """Data that was set aside gets a temporary data directory with a link to it."""
    member, wal = (path + suffix for path in real_directories(data_dir, wal_dir))
    if not suffix:
        yield Paths(data_dir, wal)
        return
    with tempfile.TemporaryDirectory() as directory:
        os.symlink(member, os.path.join(directory, "member"))
        yield Paths(directory, wal if os.path.isdir(wal) else os.path.join(member, "wal"))
