# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# Note that this module util is **PRIVATE** to the collection. It can have breaking changes at any time.
# Do not use this from other collections or standalone plugins/modules!
"""The results of the modules that save, restore and recover data."""

from __future__ import annotations

import typing as t


class SnapshotData(t.TypedDict):
    path: str
    size: int
    sha256: str
    revision: int
    cluster_id: str | None
    taken_at: str | None
    authentication: bool


class BackupData(t.TypedDict):
    """The result of etcd_snapshot and etcd_backup."""

    changed: bool
    snapshot: SnapshotData
    rehearsed: bool
    removed: list[str]


class ContentsData(t.TypedDict):
    """What the controller has read in the snapshot to restore."""

    time: str
    key_count: int | None
    # One of the constants in restore_password.
    root_login: str


class StoredMemberData(t.TypedDict):
    id: str


class Restored(t.TypedDict):
    cluster_id: str
    member: StoredMemberData
    members: list[StoredMemberData]
    revision: int
    snapshot_revision: int
    authentication: bool
    root_password_replaced: bool
    was_in_place: bool
    kept: list[str]


class LoggedMember(t.TypedDict):
    id: str
    name: str
    peer_urls: list[str]


class DirectoryData(t.TypedDict):
    cluster_id: str
    revision: int
    last_index: int | None
    members: list[LoggedMember] | None
    stored_members: list[StoredMemberData]
    stored_removed: list[str]
    damaged: list[str]


class DataDirInfo(t.TypedDict):
    directory: DirectoryData


class RecoveryData(t.TypedDict):
    action: str
    survivor: str
    database_only: bool
