# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Looks for proof that a cluster was restored from another: a write that both have at the same revision."""

from __future__ import annotations

import contextlib
import typing as t

from ..._core.archive.histories import RESTORE_BUMP, History, Series
from ..._core.backup.checkpoints import Changes, Version
from ..._formats.bbolt.key_history import sample_history
from ..cluster.exceptions import Refused
from ..data.checkpoints import read_changes, read_checkpoint
from ..data.database_file import open_database
from .found_increments import Unusable
from .survey import Survey

_ATTEMPTS = 3
_UNREADABLE = (Refused, OSError, ValueError)


def has_data_of(survey: Survey, later: History, earlier: History) -> bool:
    """Returns whether the last write that a restored history has from before its restore is in the `earlier` one.

    Reads nothing unless the revision or the Raft index shows a restore. Needs no proof if expiry has left only some
    increments of the earlier history.
    """
    restored = [
        series for series in later.series if series.backup and max(series.raft_index, series.revision) > RESTORE_BUMP
    ]
    if restored and not any(series.backup for series in earlier.series):
        return True
    for series in restored[:_ATTEMPTS]:
        with contextlib.suppress(*_UNREADABLE):
            with survey.plain_backup(series.backup) as path:
                inherited = _last_inherited_put(path, earlier.last_revision)
            return inherited is not None and _has_version(survey, earlier, inherited)
    return False


def _last_inherited_put(path: str, limit: int) -> Version | None:
    """Returns a restored backup's last put from before the restore, up to the revision `limit`. Raises ValueError."""
    checkpoint = read_checkpoint(path)
    if checkpoint is None:
        raise ValueError("the backup is damaged")
    with open_database(path) as (read_at, _size, _in_use):
        records = sample_history(read_at, max(0, min(limit, checkpoint.revision - RESTORE_BUMP))).records
    # The record that an earlier restore has written to raise the revision has no version.
    versions = (version for key, _digest in records for version in _versions_at(path, int(key[:16], 16)))
    return next(versions, None)


def _versions_at(path: str, revision: int) -> t.Iterable[Version]:
    """Returns the puts and deletions that a database file has at one revision."""
    checkpoint = read_checkpoint(path)
    changes = checkpoint and read_changes(path, revision - 1, checkpoint._replace(revision=revision))
    return changes.unpacked() if changes else ()


def _has_version(survey: Survey, history: History, version: Version) -> bool:
    """Returns whether the increments with a put's revision, or else the first backups after it, have that put."""
    during = [series for series in history.series if series.revision < version.revision <= series.last_revision]
    if any(version in _archived_versions(survey, series, version.revision) for series in during[:_ATTEMPTS]):
        return True
    after = [series for series in history.series if series.backup and series.last_revision >= version.revision]
    for series in [series for series in after if series not in during or not series.revision][:_ATTEMPTS]:
        with contextlib.suppress(*_UNREADABLE), survey.plain_backup(series.backup) as path:
            if version in _versions_at(path, version.revision):
                return True
    return False


def _archived_versions(survey: Survey, series: Series, revision: int) -> t.Iterable[Version]:
    """Returns the key versions in a series' increment with this revision, which it finds by bisection."""
    files = survey.files.increments[series.stem]
    while files:
        middle = len(files) // 2
        changes = None
        with contextlib.suppress(Unusable), survey.reader().open(*files[middle].found(series.stem)) as opened:
            increment, _file = opened
            header = increment.header
            changes = header.checkpoint and Changes(header.since, header.checkpoint, increment.versions())
        if not changes:
            break
        if revision <= changes.since:
            files = files[:middle]
        elif revision > changes.checkpoint.revision:
            files = files[middle + 1 :]
        else:
            return changes.unpacked()
    return ()
