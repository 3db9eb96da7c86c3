# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Finds the promotions in a member's WAL that take effect whenever etcd replays it."""

from __future__ import annotations

from ..._formats.raft.snapshot_file import SnapshotFile
from ..._formats.raft.stored_members import PROMOTE, UPDATE, InvalidMember, members_in_v2
from .raft_files import Unreadable, read_recent_raft


def promoted_in_wal(data_dir: str, wal_dir: str) -> set[int] | None:
    """Returns the IDs of the members that are promoted after the newest snapshot; None if the files are unreadable.

    etcd rejects the promotion of a member whose record is already that of a voter, which an update can cause.
    """
    try:
        raft = read_recent_raft(data_dir, wal_dir)
        snapshot = raft.snapshot or SnapshotFile(0, 0, b"")
        members = members_in_v2(snapshot.v2_store)
    except (Unreadable, InvalidMember):
        return None
    recorded_as_voters: set[int] = set()
    if members:
        recorded_as_voters = {member.member_id for member in members.present.values() if not member.is_learner}
    promoted = set()
    for change in raft.log.changes:
        if change.index <= snapshot.index:
            continue
        if change.kind == UPDATE:
            recorded_as_voters.add(change.member.member_id)
        elif change.kind == PROMOTE and change.member.member_id not in recorded_as_voters:
            promoted.add(change.member.member_id)
    return promoted
