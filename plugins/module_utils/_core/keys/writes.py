# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The writes in a WAL or in a database's history, without their values. In a history, an entry is a revision."""

from __future__ import annotations

import math
import typing as t
from dataclasses import dataclass


class Write(t.NamedTuple):
    """A put or a deletion.

    is_update: the request requires the key to exist.
    is_object, is_terminating: whether the value is a Kubernetes object, and is marked for deletion. None is unknown.
    is_bulk: the revision has deleted other keys too. That is all that a history shows of the deletion of a range.
    checksum, lease: those of a put's value. A deletion with a lease is the revocation of that lease.
    """

    entry: int
    user: str
    key: bytes
    range_end: bytes = b""
    is_put: bool = False
    is_update: bool = False
    is_object: bool = False
    is_terminating: bool | None = None
    is_bulk: bool = False
    checksum: int | None = None
    lease: int = 0

    @property
    def is_revocation(self) -> bool:
        return bool(self.lease) and not self.is_put


@dataclass(eq=False)
class Mark:
    """A put that marks a Kubernetes object for deletion. Unless `is_certain`, it may be any other update.

    `entry` is its Raft index, or 0 if it precedes the backup.
    """

    key: bytes
    entry: int
    time: float
    is_certain: bool


class Deletion(t.NamedTuple):
    """A request that deletes a key or a range. A WAL has no clock, so times are counted in entries by default."""

    entry: int
    user: str
    key: bytes
    range_end: bytes
    key_count: int
    is_selected: bool
    # The last entries that created and that wrote one of the keys, or 0 if that is long ago.
    created: int
    written: int
    # The entry that marked the key for deletion, or else `entry`. It is above `created`.
    begun: int
    # The times of `begun` and of `entry`.
    time: float
    removal_time: float
    # The prefixes that a pattern for several deletions may have, the longest first.
    prefixes: tuple[bytes, ...] = ()
    # The mark on another key that has caused this deletion.
    cause: Mark | None = None
    # The key is marked for deletion, but still exists.
    is_pending: bool = False
    is_bulk: bool = False

    def existed_before(self, entry: int) -> bool:
        """Returns whether the deleted keys existed just before this Raft entry, with their deletion not yet begun."""
        return self.created < entry <= self.begun

    def begun_by(self, mark: Mark) -> Deletion:
        """Returns a copy of the deletion that begins with the put that marked the key for deletion."""
        return self._replace(begun=mark.entry, time=mark.time, created=min(self.created, mark.entry - 1))

    @property
    def lifetime(self) -> float:
        """The number of Raft entries for which the key has existed; infinite if it was created long ago."""
        if self.created > 0:
            return self.begun - self.created
        return math.inf
