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
from ..._formats.bbolt.key_digests import Changing, key_digests
from .database_file import database_path, read_database
from .raft_files import Unreadable, read_raft

# The term of the Raft snapshot that a restore writes. No leader has it.
_RESTORED_TERM = 1


def digest_data(data_dir: str, compacted: int, revisions: t.Sequence[int]) -> Digests:
    """A revision that the database lacks has no digest. Neither has any if the file cannot be opened."""
    before = read_database(data_dir)
    if before and before.revision is None:
        return {"digests": {}, "damage": "; ".join(before.problems)}
    known = [one for one in revisions if before and compacted <= one <= (before.revision or 0)]
    try:
        with open(database_path(data_dir), "rb") as file:
            found = key_digests(lambda at, size: os.pread(file.fileno(), size, at), compacted, known)
    except (FileNotFoundError, InvalidDatabase, DamagedPage) as error:
        return {"digests": {}, "damage": f"{database_path(data_dir)}: {getattr(error, 'strerror', error)}"}
    except (OSError, Changing):
        found = {}
    after = read_database(data_dir)
    is_complete = after and after.compacted_revision is not None and after.compacted_revision <= compacted
    return {"digests": {str(revision): one for revision, one in found.items() if is_complete}, "damage": ""}


def was_copied(data_dir: str, wal_dir: str) -> bool | None:
    """Whether the member has received its database from a leader. None if the WAL no longer shows that."""
    try:
        raft = read_raft(data_dir, wal_dir)
    except Unreadable:
        return None
    if any(index == raft.log.skipped and term > _RESTORED_TERM for term, index in raft.log.snapshots):
        return True
    return False if raft.is_unpurged else None
