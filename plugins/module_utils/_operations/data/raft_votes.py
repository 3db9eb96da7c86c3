# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Finds the voting members that Raft treats as learners, from a member's raft snapshot and WAL.

Raft takes its voters from these files, so they confirm or dismiss what the database's `confState` suggests.

Before 3.7, etcd only writes `confState` to the database, and never reads it. After a snapshot from the leader, it can
write an older value into the new database (etcd 3.6.14 server/storage/hooks.go, which applySnapshot does not reset).
"""

from __future__ import annotations

import os
import typing as t

from ..._formats.bounded import MAX_DATA_BYTES, LimitExceeded, read_bytes
from ..._formats.raft.snapshot_file import parse_snapshot_name, read_snapshot
from ..._formats.wire_format import Malformed


class RaftVotes(t.NamedTuple):
    """The IDs of the voting members that Raft treats as learners (`lost`), and of the voters in its newest snapshot.

    `snapshot_voters` is None if a file is unreadable. `lost` then has only the database as its evidence.
    """

    lost: tuple[int, ...]
    snapshot_voters: tuple[int, ...] | None


def read_votes(data_dir: str, wal_dir: str, suspects: t.Sequence[int]) -> RaftVotes:
    """Returns which `suspects` are neither voters in the newest raft snapshot nor promoted in the WAL after it.

    `suspects` are the IDs of voting members that the database lists as Raft learners. Read the database first.
    """
    voters = _snapshot_voters(os.path.join(data_dir, "member", "snap"))
    # A voter never becomes a learner again.
    remaining = tuple(member_id for member_id in suspects if member_id not in (voters or ()))
    if not remaining or voters is None:
        return RaftVotes(remaining, voters)
    # Imported lazily: only a member with a suspect needs to read its WAL.
    from .promotions import promoted_in_wal  # pylint: disable=import-outside-toplevel

    promoted = promoted_in_wal(data_dir, wal_dir)
    if promoted is None:
        return RaftVotes(remaining, None)
    return RaftVotes(tuple(member_id for member_id in remaining if member_id not in promoted), voters)


def _snapshot_voters(directory: str) -> tuple[int, ...] | None:
    """Returns the voters in the newest snapshot; empty if there is none, and None if it is unreadable."""
    try:
        names = list(filter(parse_snapshot_name, os.listdir(directory)))
        if not names:
            return ()
        return read_snapshot(read_bytes(os.path.join(directory, max(names)), MAX_DATA_BYTES)).voters
    except (OSError, LimitExceeded, Malformed):
        return None
