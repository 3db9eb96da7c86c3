# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# Note that this module util is **PRIVATE** to the collection. It can have breaking changes at any time.
# Do not use this from other collections or standalone plugins/modules!
"""The results of a search in the WAL, and of a key restore. None has a value."""

from __future__ import annotations

import typing as t

from .snapshots import HostFile


class DeletionData(t.TypedDict):
    """A group of deletions. `until` is the entry before it, or None if it began before the backup."""

    until: int | None
    last_index: int
    patterns: list[str]
    # The namespace, or a range that the patterns only approximate.
    target: str
    user: str
    # An estimate.
    key_count: int


class WriteData(t.TypedDict):
    index: int
    action: str
    user: str
    target: str


class SearchData(t.TypedDict):
    """`writes` has the first and the last of the writes to the selected keys."""

    deletions: list[DeletionData]
    writes: list[WriteData]
    write_count: int


class KeyCount(t.TypedDict):
    count: int
    names: list[str]


# By the outcomes in keys/restore.py. Those without a key are omitted.
Outcomes = t.Dict[str, KeyCount]


class KeyPlan(t.TypedDict):
    """`file` has the planned writes."""

    outcomes: Outcomes
    file: HostFile
    takes_backup: bool


class WrittenKeys(t.TypedDict):
    outcomes: Outcomes
