# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Compares a replayed database with what a member itself had.

A Raft entry does not determine its own outcome: etcd may apply a request in a replay that it has rejected for a client,
and the reverse. Every later revision then shifts, and with it the outcome of each transaction that compares one.
"""

from __future__ import annotations

import itertools
import struct
import typing as t

from ..state.partitions import Partitions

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
    """The versions that a database has between the revision `since` and a checkpoint, the oldest first.

    `versions` yields them in packed pieces.
    """

    since: int
    checkpoint: Checkpoint
    versions: t.Iterable[bytes]

    def unpacked(self) -> t.Iterator[Version]:
        return map(Version._make, itertools.chain.from_iterable(map(VERSION.iter_unpack, self.versions)))


class Comparison(t.NamedTuple):
    """The result of a comparison. A replay without a `difference` is not verified if there was too little evidence."""

    difference: str = ""
    is_verified: bool = False


UNKNOWN = Comparison()
_NONE = Version(0, 0, DELETED)


class NewestVersions:
    """The newest version of each key that was written after the revision `start`, up to `end`.

    Versions after `read_until`, up to `compacted`, may be missing if they are deletions or were superseded by then.
    `following` is the first version after `end`, if any. If the versions have a gap, `start` moves to its end.
    The empty `storage` gets the versions.
    """

    def __init__(self, start: int, end: int, all_changes: t.Iterable[Changes], storage: Partitions) -> None:
        self.start = start
        self.end = end
        self.has_gap = False
        self.read_until = 0
        self.compacted = 0
        self.following: Version | None = None
        self._storage = storage
        self._reached = start
        for changes in all_changes:
            self._add(changes)

    def _add(self, changes: Changes) -> None:
        """Adds the next changes, which may overlap the previous ones."""
        if changes.since > self._reached:
            self.has_gap = True
            self.start = changes.since
            self._reached = changes.since
        if changes.checkpoint.compacted > self._reached:
            self.read_until = self._reached
            self.compacted = changes.checkpoint.compacted
        for version in changes.unpacked():
            if version.revision > self.end:
                self.following = self.following or version
            elif version.revision > self._reached:
                self._storage.add(version.key, tuple(version))
        self._reached = max(self._reached, changes.checkpoint.revision)

    def partitions(self) -> t.Iterator[dict[int, Version]]:
        """Yields the newest versions by key, for one partition of the keys at a time."""
        for versions in self._storage:
            yield {version.key: version for version in map(Version._make, versions) if version.revision > self.start}

    @property
    def is_complete(self) -> bool:
        """Whether no compaction can have removed a put that was current at the revision `end`."""
        return self.compacted <= self.end


def replay_stops(checkpoints: t.Iterable[Checkpoint], start: int, last_index: int) -> list[int]:
    """Returns the entries at which a replay of those after `start`, up to `last_index`, must be compared, in order."""
    indexes = {min(checkpoint.index, last_index) for checkpoint in checkpoints}
    return sorted(index for index in indexes if index > start)


def comparable_checkpoint(
    stored: Checkpoint, replayed: Checkpoint, states: t.Iterable[Checkpoint]
) -> Checkpoint | None:
    """Returns the checkpoint by which a member's database can verify a replay's keys, or None if it ends earlier.

    `states` are the original's known states. If one is at the replay's entry, it has been compared with the replay.
    """
    if any(state.index == replayed.index for state in states):
        stored = stored.extended(replayed.index, replayed.revision)._replace(leases="", auth="")
    return stored if stored.index >= replayed.index else None


def compare_keys(
    original: Checkpoint,
    replayed: Checkpoint,
    expected: NewestVersions,
    actual: NewestVersions,
    may_write_later: t.Callable[[int], bool],
) -> Comparison:
    """Compares a replay with a checkpoint at the same or a later entry, given the versions of both since the backup.

    `may_write_later` says whether an entry between the two checkpoints may write the key with a digest.
    """
    difference = state_difference(original, replayed) or key_difference(expected, actual)
    if difference:
        return Comparison(difference)
    # The replay may lack only its last writes. The original's next put is then not among the later entries.
    put = expected.following
    if put and put.record != DELETED and not may_write_later(put.key):
        return Comparison(f"revision {put.revision} by entry {replayed.index}, but the replay has not")
    # The keys before a gap in the versions were not compared.
    return Comparison(is_verified=expected.is_complete and not expected.has_gap)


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
    count = sum(
        _differs(expected.get(key, _NONE), actual.get(key, _NONE), original, replayed)
        for expected, actual in zip(original.partitions(), replayed.partitions())
        for key in expected.keys() | actual.keys()
    )
    if not count:
        return ""
    return f"other values or revisions than the replay for {count} of its keys at revision {replayed.end}"


def _differs(expected: Version, actual: Version, original: NewestVersions, replayed: NewestVersions) -> bool:
    """Returns whether a key's newest versions differ in a way that the compactions of both sides cannot explain."""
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
    # The size of a request limits its puts, but not the keys that it deletes.
    puts = {version._replace(record=DELETED) for version in changes.unpacked() if version.record != DELETED}
    return not puts.isdisjoint(changes.unpacked())
