# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reads what a comparison of the members' data needs from one host. etcd may be running."""

from __future__ import annotations

import os
import typing as t

from ..._core.records.disposal import Digests
from ..._formats.bbolt.database import InvalidDatabase
from ..._formats.bbolt.database_pages import DamagedPage
from ..._formats.bbolt.key_digests import DatabaseKeepsChanging, key_digests
from .database_file import database_path, read_database
from .raft_files import Unreadable, read_raft

# The term of the Raft snapshot that a restore writes. No leader has it.
_RESTORED_TERM = 1
_COMPACTED = "etcd has compacted the database meanwhile"


def digest_data(data_dir: str, compacted: int, revisions: t.Sequence[int]) -> Digests:
    """Returns a digest of a member's keys at each revision, as if compacted at `compacted`, and any damage found.

    A revision that the database lacks has no digest. If there are no digests at all, `problem` says why.
    """
    before = read_database(data_dir)
    if before and before.revision is None:
        return _damaged("; ".join(before.problems))
    if before and (before.compacted_revision or 0) > compacted:
        return _unread(_COMPACTED)
    available = [revision for revision in revisions if before and compacted <= revision <= (before.revision or 0)]
    try:
        with open(database_path(data_dir), "rb") as file:
            digests = key_digests(lambda position, size: os.pread(file.fileno(), size, position), compacted, available)
    except (FileNotFoundError, InvalidDatabase, DamagedPage) as error:
        return _damaged(f"{database_path(data_dir)}: {getattr(error, 'strerror', error)}")
    except OSError as error:
        return _unread(f"{database_path(data_dir)}: {error.strerror}")
    except DatabaseKeepsChanging:
        return _unread("etcd has committed too often")
    after = read_database(data_dir)
    if after is None or after.compacted_revision is None or after.compacted_revision > compacted:
        return _unread(_COMPACTED)
    if not digests:
        return _unread("the database is behind the last compaction")
    return {"digests": {str(revision): digest for revision, digest in digests.items()}, "damage": "", "problem": ""}


def _damaged(damage: str) -> Digests:
    return {"digests": {}, "damage": damage, "problem": "the database is damaged"}


def _unread(problem: str) -> Digests:
    return {"digests": {}, "damage": "", "problem": problem}


def was_copied(data_dir: str, wal_dir: str) -> bool | None:
    """Returns whether the member has received its database from a leader, or None if the WAL no longer shows that."""
    try:
        raft = read_raft(data_dir, wal_dir)
    except Unreadable:
        return None
    if any(index == raft.log.skipped and term > _RESTORED_TERM for term, index in raft.log.snapshots):
        return True
    if raft.is_unpurged:
        return False
    return None
