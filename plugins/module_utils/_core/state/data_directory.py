# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Cluster state read from the data directory of a stopped member."""

from __future__ import annotations

from dataclasses import dataclass

from .model import Member


@dataclass(frozen=True)
class Replay:
    """The data that etcd can recover by applying WAL entries to a copy of a database.

    database: the path of the database, or None to start from an empty database.
    start_index, revision: the last Raft entry that the database contains, and its revision.
    last_index, last_term: the last entry that can be replayed.
    is_complete: false if later entries are lost.
    size: the size of the replayed entries, in bytes.
    lost_keys: the number of keys that the lost entries write to, as far as they are readable.
    """

    database: str | None
    start_index: int
    revision: int | None
    last_index: int
    last_term: int
    is_complete: bool
    size: int = 0
    lost_keys: int = 0


@dataclass(frozen=True)
class DataDirectory:
    """The contents of a data directory. None means unknown; `damaged` lists the read errors.

    From the WAL and its latest snapshot: `term`, `vote` and `commit_index` are the raft hard state. `last_index` and
    `last_term` identify the last entry. `torn` describes a last record that was only partly written. `members` and
    `removed` are the membership known to this member; `members_at_last_index` assumes its whole log is committed.
    `v2_keys` are the first few keys of v2 clients.

    From the database: `consistent_index` is the last applied entry. `stored_members` and `stored_removed` are the
    membership buckets, which etcd before 3.6 writes but never reads. Sizes are in bytes. `database_keys` and
    `database_in_use` are read only on request. `alarms` holds (member ID, alarm) pairs. `database_readable` means that
    no error in `damaged` concerns the database.

    `in_use` means that etcd has the database open, so the values may already be stale.
    """

    in_use: bool = False
    cluster_id: int | None = None
    member_id: int | None = None
    term: int | None = None
    vote: int | None = None
    commit_index: int | None = None
    last_index: int | None = None
    last_term: int | None = None
    snapshot_index: int | None = None
    torn: str = ""
    members: tuple[Member, ...] | None = None
    removed: tuple[int, ...] | None = None
    members_at_last_index: tuple[Member, ...] | None = None
    consistent_index: int | None = None
    database_term: int | None = None
    revision: int | None = None
    compacted_revision: int | None = None
    stored_members: tuple[Member, ...] | None = None
    stored_removed: tuple[int, ...] | None = None
    storage_version: str | None = None
    cluster_version: str | None = None
    downgrade_target: str | None = None
    auth_enabled: bool | None = None
    users: tuple[str, ...] | None = None
    roles: tuple[str, ...] | None = None
    alarms: tuple[tuple[int, str], ...] | None = None
    database_size: int | None = None
    database_in_use: int | None = None
    database_keys: int | None = None
    damaged: tuple[str, ...] = ()
    database_readable: bool = False
    v2_keys: tuple[str, ...] | None = None
    replay: Replay | None = None

    @property
    def is_recoverable(self) -> bool:
        """Whether every entry of the member's Raft log can be recovered, even if the member cannot start."""
        return self.replay.is_complete if self.replay else not self.damaged

    @property
    def newest_members(self) -> tuple[Member, ...]:
        """The latest known member list: the WAL's, or the database's if that is ahead of the readable WAL."""
        is_log_current = self.is_recoverable or (self.last_index or 0) >= (self.consistent_index or 0)
        if is_log_current and self.members_at_last_index:
            return self.members_at_last_index
        return self.stored_members or ()

    @property
    def is_removed(self) -> bool:
        """Whether the member's log has its own removal. It may have exited before it saw that entry committed."""
        earlier_ids = {*(self.removed or ()), *(member.member_id for member in self.members or ())}
        return self.member_id in earlier_ids - {member.member_id for member in self.newest_members}

    @property
    def known_commit(self) -> int | None:
        """The highest index that this member knows to be committed.

        The WAL can lag behind the database, because etcd persists the commit index only with the next entry.
        """
        return known_commit(self.commit_index, self.consistent_index)


def known_commit(*indexes: int | None) -> int | None:
    """Returns the highest of these committed Raft indexes, or None if all are unknown."""
    return max((index for index in indexes if index is not None), default=None)
