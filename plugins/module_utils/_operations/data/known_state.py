# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Describes how far a database reaches in the history of its cluster."""

from __future__ import annotations

import contextlib
import os

from ..._core.backup.later_writes.state import BACKUP, KnownState
from ..._core.backup.snapshots import Snapshot
from ..._core.state.model import hex_id
from ..._core.state.times import unix_time
from ..._formats.bbolt.database import InvalidDatabase, ReadAt, newest_meta
from ..._formats.bbolt.database_content import DatabaseContent
from ..._formats.bbolt.put_digests import read_put_digests
from .database_file import open_database, stable_content

_ATTEMPTS = 20


def read_state(file: str, kind: str, path: str) -> KnownState | None:
    """Returns the state in a plain snapshot or a member's database, or None if its members cannot be read.

    The user knows the file as `path`. Neither kind of file has its cluster's ID.
    """
    try:
        with open_database(file) as (read_at, _size, in_use):
            content = stable_content(read_at, in_use)
            put_digests = stable_put_digests(read_at, content)
    except (OSError, InvalidDatabase):
        return None
    # The database that etcd creates in place of a missing one has no members.
    if not content.members:
        return None
    member_ids = [*(member.member_id for member in content.members), *(content.removed or ())]
    return KnownState(
        kind=kind,
        path=path,
        member_ids=tuple(map(hex_id, member_ids)),
        raft_index=content.consistent_index or None,
        term=content.known_term or None,
        revision=content.revision,
        auth_revision=content.auth_revision,
        has_authentication=content.auth_enabled,
        put_digests=tuple(put_digests),
        origin_text=content.origin,
    )


def stable_put_digests(read_at: ReadAt, content: DatabaseContent) -> list[tuple[int, int]]:
    """Samples the puts in a database. Returns none if it is damaged, or a running member keeps changing it."""
    for _attempt in range(_ATTEMPTS):
        with contextlib.suppress(InvalidDatabase, ValueError):
            transaction = newest_meta(read_at).transaction
            put_digests = read_put_digests(read_at, content.revision or 0)
            if newest_meta(read_at).transaction == transaction:
                return put_digests
    return []


def named_state(path: str, snapshot: Snapshot) -> KnownState:
    """Returns the state in a verified plain snapshot, which the user knows as `path`. Raises OSError."""
    state = read_state(snapshot.path, BACKUP, path) or KnownState(BACKUP, path, revision=snapshot.revision)
    return state._replace(
        cluster_id=snapshot.cluster_id,
        # The snapshot of a stopped member lists only that one, but its record has all.
        member_ids=tuple({*state.member_ids, *(hex_id(member.member_id) for member in snapshot.members or ())}),
        time=unix_time(snapshot.taken_at) if snapshot.taken_at else os.path.getmtime(path),
        is_stale=bool(snapshot.is_stale),
    )
