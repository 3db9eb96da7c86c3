# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Compares the entries after a backup with its history, and finds the deletions in them.

The backup is at `path` on the host. Without `path`, the file `staging` holds its outline.
"""

from __future__ import annotations

import os
import typing as t

from .._core.backup.point_in_time import wal_incomplete
from .._formats.bbolt.key_history import HistorySample
from .._operations.backup.staging import give_to_owner, remove_abandoned
from .._operations.cluster.exceptions import Refused
from .._operations.data.raft_files import Unreadable
from .._operations.keys.outline import Outline, load_outline, outline_of
from .._operations.keys.search import save_logged_writes, search_log
from .._operations.keys.spool import create_private_file
from .._operations.restore.history_check import log_difference, sample_database, sample_difference
from .._operations.restore.replay_source import Source, archive_difference
from .log_source import open_source
from .results import Outcome

if t.TYPE_CHECKING:
    from .._core.records.keys import SearchData
    from .._operations.restore.member_logs import Paths
    from .member_logs import LogSource
    from .transfers import StagedFile


class Searched(Outcome):
    # The evidence that the member has another history than the backup or the archive. Empty without any.
    difference: str
    # The fields of the database's HistorySample. Without `path`, the caller must compare it with the backup.
    history: dict[str, t.Any]
    # Why the entries do not continue the backup. Empty if they do.
    gap: str
    # None after a difference, a gap, or a mere comparison.
    found: SearchData | None


def compare(log: LogSource, path: str = "", staging: str = "") -> Searched:
    """Returns whether the member's data has diverged from the backup or from the archived writes."""
    with open_source(log) as source:
        return _compare(source, outline_of(path) if path else load_outline(staging), path)


def search(
    log: LogSource,
    last_index: int,
    committed: int,
    *,
    path: str = "",
    staging: str = "",
    patterns: t.Sequence[str] = (),
    source_entry: int = 0,
) -> Searched:
    """Compares the histories, and then finds the deletions and the writes to `patterns` up to the entry `committed`.

    The log must reach `last_index`. `source_entry` is the entry from which the selected keys will be restored, if it
    follows the backup.
    """
    with open_source(log) as source:
        outline = outline_of(path, patterns) if path else load_outline(staging)
        result = _compare(source, outline, path)
        if not (result["difference"] or result["gap"]):
            try:
                result["found"] = search_log(outline, source, last_index, committed, patterns, source_entry)
            except Unreadable as error:
                result["gap"] = str(error)
    return result


def save_writes(
    log: LogSource, patterns: t.Sequence[str], start: int | None, committed: int, staging: str
) -> StagedFile:
    """Saves a WAL's writes to `patterns` without their values in the file `staging`, for the controller to fetch.

    They are those after the entry `start` up to `committed`. Without `start`, they are all that the WAL has.
    """
    with open_source(log) as source:
        remove_abandoned(staging)
        with create_private_file(staging) as file:
            try:
                save_logged_writes(t.cast("Paths", source.paths), patterns, start, committed, file)
            except Unreadable as error:
                raise Refused(wal_incomplete(start or 0, committed, str(error))) from error
        give_to_owner(staging, os.path.dirname(staging))
        return {"staged_size": os.path.getsize(staging)}


def _compare(source: Source, outline: Outline, backup: str) -> Searched:
    history = HistorySample()
    difference = ""
    gap = ""
    if source.paths:
        history = sample_database(source.paths, outline.ending.revision)
        difference = log_difference(outline.ending, source.paths)
        if backup and not difference:
            difference = sample_difference(backup, history)
    try:
        difference = difference or archive_difference(source)
    except Unreadable as error:
        gap = str(error)
    return {"difference": difference, "history": history._asdict(), "gap": gap, "found": None}
