# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Compares a replayed database with what a member itself had.

A Raft entry does not determine its own outcome: etcd may apply a request in a replay that it has rejected for a client,
and the reverse. Every later revision then shifts, and with it the outcome of each transaction that compares one.
"""

from __future__ import annotations

import struct
import typing as t

DELETED = 0
VERSION = struct.Struct(">QQI")


class Checkpoint(t.NamedTuple):
    """The state of a database after the Raft entry `index`. `compacted` is the revision of its last compaction.

    `leases` and `auth` are digests, and empty if unknown. `term` is 0 if unknown.
    """

    index: int  # type: ignore[assignment]
    term: int
    revision: int
    compacted: int
    leases: str
    auth: str

    def extended(self, applied: int, revision: int) -> Checkpoint:
        """Returns the checkpoint at the later entry `applied`, if a member still had the same revision after that.

        etcd stores the Raft index only with a change, but a request that it has rejected must be compared too.
        """
        if applied > self.index and revision == self.revision:
            return self._replace(index=applied, term=0)
        return self


class Version(t.NamedTuple):
    """A put or a deletion in a database: digests of its key and of its stored record, which is DELETED for a deletion.

    The record has the value, the revisions, the version and the lease.
    """

    revision: int
    key: int
    record: int


class Changes(t.NamedTuple):
    """The packed versions that a database has between the revision `since` and a checkpoint, the oldest first."""

    since: int
    checkpoint: Checkpoint
    versions: bytes

    def unpacked(self) -> t.Iterator[Version]:
        return map(Version._make, VERSION.iter_unpack(self.versions))


_NONE = Version(0, 0, DELETED)


class NewestVersions:
    """The newest version of each key that was written after the revision `start`, up to `end`.

    Versions after `read_until`, up to `compacted`, may be missing if they are deletions or were superseded by then.
    `following` is the first version after `end`, if any.
    """

    def __init__(self, start: int, end: int, all_changes: t.Iterable[Changes]) -> None:
        self.start = start
        self.end = end
        self.read_until = 0
        self.compacted = 0
        self.following: Version | None = None
        self.by_key: dict[int, Version] = {}
        self._reached = start
        for changes in all_changes:
            self._add(changes)

    def _add(self, changes: Changes) -> None:
        """Adds the next changes, which may overlap the previous ones. After a gap, the earlier ones are dropped."""
        if changes.since > self._reached:
            self.by_key.clear()
            self.start = changes.since
            self._reached = changes.since
        if changes.checkpoint.compacted > self._reached:
            self.read_until = self._reached
            self.compacted = changes.checkpoint.compacted
        for version in changes.unpacked():
            if version.revision > self.end:
                self.following = self.following or version
            elif version.revision > self._reached:
                self.by_key[version.key] = version
        self._reached = max(self._reached, changes.checkpoint.revision)

    @property
    def is_complete(self) -> bool:
        """Whether no compaction can have removed a put that was current at the revision `end`."""
        return self.compacted <= self.end


def state_difference(original: Checkpoint, replayed: Checkpoint) -> str:
    """Returns how a replay contradicts a checkpoint at the same or a later entry; empty if it does not."""
    later_entries = original.index - replayed.index
    # An entry creates one revision at most.
    if not 0 <= original.revision - replayed.revision <= later_entries:
        return (
            f"revision {original.revision} at entry {original.index}, but the replay has revision {replayed.revision} "
            f"at entry {replayed.index}"
        )
    if later_entries:
        return ""
    if original.leases and replayed.leases and original.leases != replayed.leases:
        return f"other leases than the replay at entry {original.index}"
    if original.auth and replayed.auth and original.auth != replayed.auth:
        return f"other users or roles than the replay at entry {original.index}"
    return ""


def key_difference(original: NewestVersions, replayed: NewestVersions) -> str:
    """Returns how the keys of a replay differ from the original ones at the same revision; empty if they do not."""
    keys = original.by_key.keys() | replayed.by_key.keys()
    count = sum(1 for key in keys if _differs(key, original, replayed))
    if not count:
        return ""
    return f"other values or revisions than the replay for {count} of its keys at revision {replayed.end}"


def _differs(key: int, original: NewestVersions, replayed: NewestVersions) -> bool:
    """Returns whether a key's newest versions differ in a way that the compactions of both sides cannot explain."""
    expected = original.by_key.get(key, _NONE)
    actual = replayed.by_key.get(key, _NONE)
    if actual.revision == expected.revision:
        return actual != expected
    if actual.revision > expected.revision:
        may_be_removed = actual.record == DELETED or not original.is_complete
        return not (may_be_removed and actual.revision <= original.compacted)
    # A put that was read before a compaction may have been deleted unseen. One that was read after it was not.
    may_be_deleted = expected.record == DELETED or expected.revision <= original.read_until
    return not (actual is _NONE and may_be_deleted and expected.revision <= replayed.compacted)


def recreates_a_key(changes: Changes) -> bool:
    """Returns whether one revision deletes a key and puts it again. A compaction at that revision would lose it."""
    versions = list(changes.unpacked())
    deletions = {version for version in versions if version.record == DELETED}
    return any(version.record != DELETED and version._replace(record=DELETED) in deletions for version in versions)
