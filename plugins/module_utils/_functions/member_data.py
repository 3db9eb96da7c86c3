# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Describes a member's data, and sets it aside."""

from __future__ import annotations

import typing as t

from .._core.records.disposal import Digests, StoredData
from .._core.refusals.file_errors import file_remedy
from .._operations.backup.past_revisions import past_revisions
from .._operations.data.data_copy import digest_data, was_copied
from .._operations.data.database_file import database_path
from .._operations.data.member_data import describe_data, keep_data, revisions_set_aside, stored_key_count
from .._operations.host import disks
from .results import Failed, Outcome

if t.TYPE_CHECKING:
    from .._core.records.hosts import Disk


class DescribedData(Outcome):
    data: StoredData


class KeyCount(Outcome):
    # None if the database is damaged or in use.
    key_count: int | None


class DataOrigin(Outcome):
    # Whether the member has received its database from a leader. None if the WAL does not show that.
    was_copied: bool | None


class KeptData(Outcome):
    # The new directories.
    kept: list[str]


class FreedDisks(Outcome):
    disks: list[Disk]


def describe(*, data_dir: str, wal_dir: str = "", backup_dir: str = "", revision_file: str = "") -> DescribedData:
    """Describes the data, with None for unreadable values.

    The past revisions are those of data that was set aside, of the backups in `backup_dir`, and the initial revision of
    the last restore in `revision_file`.
    """
    revisions = [*revisions_set_aside(data_dir), *past_revisions(backup_dir, revision_file)]
    return {"data": t.cast(StoredData, {**describe_data(data_dir, wal_dir), "past_revisions": revisions})}


def count_keys(*, data_dir: str) -> KeyCount:
    """Counts the keys, which reads the whole database."""
    return {"key_count": stored_key_count(database_path(data_dir))}


def digest(*, data_dir: str, compacted: int, revisions: t.Sequence[int]) -> Digests:
    """Digests the keys and values after `compacted` up to each revision, which reads the whole database.

    etcd may be running. `damage` is empty if the database is intact, or cannot be opened.
    """
    return digest_data(data_dir, compacted, revisions)


def origin(*, data_dir: str, wal_dir: str = "") -> DataOrigin:
    """Reads from the WAL where the database came from."""
    return {"was_copied": was_copied(data_dir, wal_dir)}


def keep(*, data_dir: str, suffix: str, wal_dir: str = "", check_mode: bool = False) -> KeptData:
    """Links the files into directories with this suffix, so that they survive the deletion of the originals."""
    try:
        kept = keep_data(data_dir, wal_dir, suffix, check_mode)
    except OSError as error:
        raise Failed(
            f"Cannot set aside the data in {data_dir}, so it was not deleted: {error}. {file_remedy(error)}. "
            "Or move the data away yourself. Then run this again."
        ) from error
    return {"changed": bool(kept), "kept": kept, "diff": {"before": "", "after": _lines(kept)}}


def remove_leftovers(*, data_dir: str, wal_dir: str = "", check_mode: bool = False) -> FreedDisks:
    """Deletes the copies of the database that failed defragmentations have left. Returns the disks afterward."""
    try:
        removed = disks.remove_leftovers(data_dir, check_mode)
    except OSError as error:
        raise Failed(f"Cannot delete the copy that a defragmentation has left: {error}. Check that disk.") from error
    found = disks.find_disks(data_dir, wal_dir)
    if check_mode and found[0]["free"] is not None:
        found[0]["free"] += sum(removed.values())
    return {"changed": bool(removed), "disks": found, "diff": {"before": _lines(removed), "after": ""}}


def _lines(paths: t.Iterable[str]) -> str:
    return "".join(f"{path}\n" for path in paths)
