# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Describes a host's WALs, and the other files that show how far its cluster has come."""

from __future__ import annotations

import typing as t

from .._core.records.snapshots import Logs
from .._operations.archive.known_states import states_on_host
from .._operations.backup.verification import path_error
from .._operations.restore.member_logs import describe_logs
from .._operations.restore.restore_records import describe_earlier_restores
from .results import Outcome, Result


class ArchivedData(t.TypedDict):
    """A bundle of increments on the host, and the index and digest of its last write."""

    path: str
    last_index: int
    last_digest: str


class LogSource(t.TypedDict):
    """The origin of the entries after a backup: any `archived` writes, and then the member's WAL if `uses_wal`."""

    data_dir: str
    wal_dir: str
    # The suffix of the directories, if a restore has set them aside.
    suffix: str
    uses_wal: bool
    archived: ArchivedData | None


class Restores(t.TypedDict):
    """The places where restores leave their traces on a host."""

    records_dir: str
    backup_dir: str
    revision_file: str


class DescribedLogs(Outcome, Logs):
    """The result of `describe`. It lacks `earlier` unless `restores` is given."""


def describe(
    data_dir: str,
    wal_dir: str = "",
    backup_dirs: t.Sequence[str] = (),
    with_earlier: bool = False,
    restores: Restores | None = None,
) -> DescribedLogs:
    """Describes the member's WAL and database, and the furthest files in `backup_dirs`. etcd may be running.

    `with_earlier` adds the WALs that restores have set aside.
    """
    traces: Result = {}
    try:
        # In this order, no file is ahead of a running member's WAL.
        states = [state._asdict() for state in states_on_host(data_dir, backup_dirs)]
        logs = describe_logs(data_dir, wal_dir, with_earlier)
        if restores:
            traces["earlier"], traces["warnings"] = describe_earlier_restores(**restores)
    except OSError as error:
        raise path_error(data_dir, error) from error
    return t.cast(DescribedLogs, {"logs": logs, "states": states, **traces})
