# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The results of a search for deletions, and of a key restore. None of them contains the value of a key."""

from __future__ import annotations

import typing as t

from .snapshots import HostFile


class KeyCount(t.TypedDict):
    count: int
    names: list[str]


class DeletionData(t.TypedDict):
    """A group of related key deletions in the WAL.

    `until` is the index of the entry before the group, or None if the group began before the backup. In a
    database's history, revisions take the place of entries.
    """

    until: int | None
    last_index: int
    patterns: list[str]
    # Namespaces and definitions, or a range that the patterns only approximate.
    target: str
    user: str
    # The estimated number of deleted keys.
    key_count: int
    # The keys that were written after `until`, and those that still exist, marked for deletion.
    newer: KeyCount
    pending: KeyCount
    # The Kubernetes namespaces that have lost objects, and those that were deleted themselves.
    namespaces: list[str]
    deleted_namespaces: list[str]


class HiddenData(t.TypedDict):
    """A summary of the groups of deletions that a WAL search does not list. `patterns` select the most notable."""

    group_count: int
    key_count: int
    patterns: list[str]
    has_more_patterns: bool


class WriteData(t.TypedDict):
    """A write to a key, as the WAL entry at `index` records it."""

    index: int
    action: str
    user: str
    target: str


class SearchData(t.TypedDict):
    """The deletions and writes that a search has found in the WAL.

    `writes` has the first and the last of the writes to the selected keys.
    """

    deletions: list[DeletionData]
    hidden: HiddenData
    writes: list[WriteData]
    write_count: int
    # A request that deletes selected keys follows a put to one, so the backup may lack a deleted value.
    has_deletion_after_put: bool
    # The holders of kube-controller-manager's lease while selected keys were deleted. An unknown one is "".
    collectors: list[str]
    # When the first entry of each group was written, by its index. Only archived entries have a time.
    times: dict[str, str]


class KeyHistoryData(SearchData):
    """The deletions and writes in a database's own history, which has the states from `first_revision` on."""

    first_revision: int
    last_revision: int
    # The Unix time of the first state, if Kubernetes has recorded it. Otherwise 0.
    begins_at: int


class ConflictData(t.TypedDict):
    """A value that the Kubernetes object `restored` had, and `holder` has now.

    `patterns` select what would take it, and what must be left out together with a volume claim.
    """

    value: str
    restored: str
    holder: str
    patterns: list[str]


class OwnedData(t.TypedDict):
    """The Kubernetes objects to restore below one `--etcd-prefix` that may have owner references."""

    keys: KeyCount
    # The holder of kube-controller-manager's lease in the cluster and in the source. An unknown one is "".
    holder: str
    source_holder: str


# The keys of a restore, by the outcomes in keys/restore.py. Outcomes without a key are omitted.
Outcomes = t.Dict[str, KeyCount]


class KeyPlan(t.TypedDict):
    """The plan for restoring individual keys. `file` has the planned writes."""

    outcomes: Outcomes
    file: HostFile
    takes_backup: bool
    # How far a replay was compared with the original cluster, as a sentence. Empty without a replay.
    verification: str
    # The holder of kube-controller-manager's lease in the source, by the `--etcd-prefix` in hexadecimal.
    managers: dict[str, str]


class WrittenKeys(t.TypedDict):
    outcomes: Outcomes
