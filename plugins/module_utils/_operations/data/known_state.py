# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Describes how far a database reaches in the history of its cluster."""

from __future__ import annotations

from ..._core.backup.later_writes import BACKUP, KnownState
from ..._core.backup.snapshots import Snapshot
from ..._core.state.model import hex_id
from ..._core.state.times import unix_time
from ..._formats.bbolt.database_content import DatabaseContent, read_content
from .database_file import open_database


def state_in(content: DatabaseContent, kind: str, path: str) -> KnownState:
    """Returns the state in a snapshot or a member's database. Neither has its cluster's ID."""
    member_ids = [*(member.member_id for member in content.members or ()), *(content.removed or ())]
    return KnownState(
        kind=kind,
        path=path,
        cluster_id="",
        member_ids=tuple(map(hex_id, member_ids)),
        raft_index=content.consistent_index or 0,
        term=content.known_term,
        revision=content.revision or 0,
        auth_revision=content.auth_revision or 0,
        origin_text=content.origin,
    )


def named_state(path: str, snapshot: Snapshot) -> KnownState:
    """Returns the state in a verified plain snapshot, which the user knows as `path`. Raises OSError."""
    with open_database(snapshot.path) as (read_at, _size, _in_use):
        state = state_in(read_content(read_at), BACKUP, path)
    return state._replace(
        cluster_id=snapshot.cluster_id or "",
        # The snapshot of a stopped member lists only that one, but its record has all.
        member_ids=tuple({*state.member_ids, *(hex_id(member.member_id) for member in snapshot.members or ())}),
        time=unix_time(snapshot.taken_at) if snapshot.taken_at else 0,
    )
