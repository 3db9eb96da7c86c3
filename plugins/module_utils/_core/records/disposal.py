# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The types that describe members' data before a playbook deletes it or sets it aside."""

from __future__ import annotations

import typing as t


class StoredData(t.TypedDict):
    """The etcd data on a host, as member_data returns it. `directories` is empty if the host has no data."""

    directories: list[str]
    cluster_id: str | None
    member_id: str | None
    # The members that the database lists.
    member_ids: list[str]
    revision: int | None
    compacted_revision: int | None
    raft_index: int | None
    # The record of the restore that has created the data, or empty.
    origin: str
    authentication: bool | None
    # The modification time of the database file, in seconds since the epoch.
    modified: float | None
    size: int | None
    v2_keys: list[str] | None
    past_revisions: list[int]


class Digests(t.TypedDict):
    """The digests of a database's keys, by revision. `problem` says why there are none, and `damage` where."""

    digests: dict[str, str]
    damage: str
    problem: str


class Disposal(t.TypedDict):
    """The plan for the data that a run discards: what each host has, what happens to it, and its backup.

    The dictionaries are keyed by inventory hostname.
    """

    found: dict[str, StoredData]
    fates: dict[str, str]
    # The suffix for the names of the directories that are set aside.
    suffix: str
    takes_backup: bool
    # The host whose data directory is backed up. Empty if a running member sends the snapshot.
    backup_host: str
    # The revisions that the running members and the controller know.
    revisions: list[int]
