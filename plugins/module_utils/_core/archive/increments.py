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
from ..backup.names import ID, TIME, short_name

# An off-site command may add a prefix.
_NAME = re.compile(
    rf"({TIME}(?:\.{ID})?)\.({ID})\.(\d{{1,20}})-(\d{{1,20}})(?:\.([0-9a-f]{{8}}))?\.increment(?:\.age)?\Z"
)
# An unfinished transfer adds a suffix, and may shorten the name for it.
_UNFINISHED = re.compile(rf"({TIME}(?:\.{ID})?)\.({ID})\.(\d{{12,20}})-(\d{{12,20}})\.")
_DIGEST_DIGITS = 8


class Name(t.NamedTuple):
    """The parts of an increment's file name. `backup` is the short name of the backup.

    `digest` is the start of the last write's digest, so that another history has another name for the same entries.
    """

    backup: str
    member_id: str
    first: int
    last: int
    digest: str = ""

    @property
    def text(self) -> str:
        parts = (self.backup, self.member_id, f"{self.first:012}-{self.last:012}", self.digest, "increment")
        return ".".join(filter(None, parts))

    @property
    def cluster_id(self) -> str:
        """The cluster's ID, or an empty string if the backup's name has only its time."""
        return self.backup.partition(".")[2]

    @property
    def series(self) -> tuple[str, str]:
        """The key shared by all increments that one member has saved for one backup."""
        return self.backup, self.member_id

    def has_entry(self, index: int) -> bool:
        return self.first <= index <= self.last


class IncrementPath(t.NamedTuple):
    """A file of archived WAL entries: its parsed name and its path."""

    name: Name
    path: str


class Base(t.NamedTuple):
    """The backup that a series of increments continues.

    `name` is its file name without the extension. `fingerprint` identifies its last writes, `finished_at` is a Unix
    time, and `origin` is the record of the restore that has created its cluster, if any.
    """

    name: str
    raft_index: int
    fingerprint: str
    finished_at: float
    origin: str = ""


class Header(t.NamedTuple):
    """The metadata in an increment, which is a file of the WAL archive with the Raft entries `first` to `last`.

    `previous_digest` is the digest of the write before `first`, and empty after a gap. By the host's clock, no write of
    the increment was acknowledged before `not_before`, and all were committed by `not_after`.

    `checkpoint` is what the member's database had, if known, normally at `last`. The increment then also has the key
    versions from the revision `since` up to that checkpoint. `term` is that of the entry `last`, or 0 if unknown.
    `etcd_version` is the one that has applied the writes, or empty if unknown.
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
    term: int = 0
    etcd_version: str = ""

    @property
    def name(self) -> Name:
        name = Name(short_name(self.base.name), self.member_id, self.first, self.last)
        return name._replace(digest=self.last_digest[:_DIGEST_DIGITS]) if name.cluster_id else name

    @property
    def last_revision(self) -> int | None:
        """The revision after the entry `last`, or None if the checkpoint does not show it."""
        return self.checkpoint.revision if self.checkpoint and self.checkpoint.index >= self.last else None


def parse_name(file_name: str) -> Name | None:
    """Returns the parts of an increment's file name, or None if the file is not an increment."""
    match = _NAME.search(file_name)
    if not match:
        return None
    return Name(match[1], match[2], int(match[3]), int(match[4]), match[5] or "")


def entries_in_name(file_name: str) -> tuple[int, int, str] | None:
    """Returns an increment's first and last entry and its name after the member ID, faster than `parse_name`."""
    match = _NAME.search(file_name)
    if not match:
        return None
    return int(match[3]), int(match[4]), file_name[match.end(2) :]


def parse_unfinished_name(file_name: str) -> Name | None:
    """Returns the parts of the temporary name of an increment that was being transferred, or None."""
    match = _UNFINISHED.search(file_name)
    if not match:
        return None
    return Name(match[1], match[2], int(match[3]), int(match[4]))


def last_reachable(start: int, names: t.Iterable[Name]) -> int:
    """Returns the last entry up to which the increments follow the entry `start` without a gap."""
    reached = start
    for name in sorted(names, key=lambda name: name.first):
        if name.has_entry(reached + 1):
            reached = name.last
    return reached
