# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Names and describes the increments of a WAL archive. docs/reference/stored-formats.md has their format.

An increment is a file with the writes among the Raft entries `first` to `last`, of which the last is always a write.
The increments that a member has saved for one backup are a series.
"""

from __future__ import annotations

import re
import typing as t

from ..backup.checkpoints import Checkpoint
from ..state.times import unix_time

# An off-site command may add a prefix.
_NAME = re.compile(
    r"(\d{4}-\d\d-\d\dT\d\d-\d\d-\d\dZ(?:_\d+)?)\.([0-9a-f]{1,16})\.(\d{1,20})-(\d{1,20})\.increment(?:\.age)?\Z"
)
_TIME = re.compile(r"(\d{4}-\d\d-\d\dT\d\d)-(\d\d)-(\d\dZ)")


class Name(t.NamedTuple):
    """The parts of an increment's file name. `backup` is the name of the backup's file, without its extension."""

    backup: str
    member_id: str
    first: int
    last: int

    @property
    def text(self) -> str:
        return f"{self.backup}.{self.member_id}.{self.first:012}-{self.last:012}.increment"

    @property
    def series(self) -> tuple[str, str]:
        """The key shared by all increments that one member has saved for one backup."""
        return self.backup, self.member_id

    def has_entry(self, index: int) -> bool:
        return self.first <= index <= self.last


class Base(t.NamedTuple):
    """The backup that a series of increments continues.

    `fingerprint` identifies its last writes, and `finished_at` is a Unix time.
    """

    name: str
    raft_index: int
    fingerprint: str
    finished_at: float


class Header(t.NamedTuple):
    """The metadata in an increment, which is a file of the WAL archive with the Raft entries `first` to `last`.

    `previous_digest` is the digest of the write before `first`, and empty after a gap. By the host's clock, no write of
    the increment was acknowledged before `not_before`, and all were committed by `not_after`.

    `checkpoint` is what the member's database had, if known, normally at `last`. The increment then also has the key
    versions from the revision `since` up to that checkpoint.
    """

    base: Base
    cluster_id: str
    member_id: str
    first: int
    last: int
    previous_digest: str
    last_digest: str
    not_before: float
    not_after: float
    clock_stepped_back: bool
    checkpoint: Checkpoint | None = None
    since: int = 0

    @property
    def name(self) -> Name:
        return Name(self.base.name, self.member_id, self.first, self.last)


def parse_name(file_name: str) -> Name | None:
    """Returns the parts of an increment's file name, or None if the file is not an increment."""
    match = _NAME.search(file_name)
    if not match:
        return None
    return Name(match[1], match[2], int(match[3]), int(match[4]))


def time_in_name(file_name: str) -> float:
    """Returns the Unix time after which a backup's file is named, or 0 if it has another name."""
    match = _TIME.search(file_name)
    try:
        return unix_time(":".join(match.groups())) if match else 0
    except ValueError:
        return 0


def last_reachable(start: int, names: t.Iterable[Name]) -> int:
    """Returns the last entry up to which the increments follow the entry `start` without a gap."""
    reached = start
    for name in sorted(names, key=lambda name: name.first):
        if name.has_entry(reached + 1):
            reached = name.last
    return reached
