# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Finds the WAL entries that continue a database, and writes them as a WAL that every etcd release can apply to it."""

from __future__ import annotations

import contextlib
import typing as t

from ..wire_format import Fields, Malformed, decode, encode
from .bootstrap_files import NewCluster, new_wal
from .crc32c import crc32c
from .raft_log import ENTRY, SNAPSHOT, STATE, Damaged, LogReader
from .write_ahead_log import encode_frame, read_frames

# No leader has this term, so only a restore takes a snapshot in it.
RESTORE_TERM = 1
_CLUSTER_REQUESTS = frozenset(("v2", "cluster_version_set", "cluster_member_attr_set", "downgrade_info_set"))
# etcd skips a read for which no client waits. An empty entry would make leases expire during a long replay
# (server/etcdserver/server.go applyEntryNormal).
_NO_EFFECT = encode("InternalRaftRequest", {"ID": 1, "range": encode("KeyRequest", {"key": b"\0"})})

Visit = t.Callable[[Fields], None]


class MissingEntries(Damaged):
    """The WAL lacks entries that the reader needs, although it may be intact."""


class EntryReader(LogReader):
    """A WAL reader that calls `visit` for each entry after `start`, including those that a later term overwrites."""

    def __init__(self, start: int, visit: Visit) -> None:
        super().__init__()
        self.start = start
        self._visit = visit

    def _append(self, index: int, data: bytes) -> None:
        """Adds an encoded entry to the log, and passes it to the visitor if it follows the entry `start`."""
        super()._append(index, data)
        if index > self.start:
            self._visit(decode("Entry", data))


class Continuation(EntryReader):
    """A WAL reader for the entries that continue a database, which ends with entry `start` of `term`.

    It raises Damaged where the entries no longer continue the database. `size` is that of the entries in bytes.
    """

    def __init__(self, start: int, term: int, visit: Visit | None = None) -> None:
        super().__init__(start, self._add)
        self.size = 0
        self._start_term = term
        self._forward = visit
        self._last = start
        # The first index of each term.
        self._terms: list[tuple[int, int]] = []
        self._commit = 0
        # The index of a snapshot that the member has not taken from its own log, or 0.
        self._received_snapshot = 0

    @property
    def identity(self) -> tuple[int | None, int | None]:
        """The member ID and the cluster ID in the WAL's metadata; None where unknown."""
        with contextlib.suppress(Malformed):
            metadata = decode("Metadata", self._metadata)
            return metadata.get("NodeID"), metadata.get("ClusterID")
        return None, None

    def end(self, is_whole: bool) -> tuple[int, int]:
        """Returns the term and index of the last entry to apply. `is_whole` means that the WAL was read to its end.

        An entry may be acknowledged before the WAL records it as committed, so all of a whole WAL counts. Otherwise
        only committed entries do, because the unreadable rest may have overwritten the others.
        """
        last = self._last if is_whole else min(self._last, self._commit)
        # A snapshot from the leader supersedes the uncommitted entries of earlier terms.
        if last <= self.start or (self._commit <= self.start and self.term_at(self.start + 1) < self._start_term):
            return self._start_term, self.start
        return self.term_at(last), last

    def term_at(self, index: int) -> int:
        """Returns the term of the entry at `index`, or 0 if the log has no such entry after `start`."""
        for first_index, term in reversed(self._terms):
            if first_index <= index <= self._last:
                return term
        return 0

    def _append(self, index: int, data: bytes) -> None:
        """Adds an entry to the log, in place of any at or after its index. Raises MissingEntries after a gap."""
        if index > self._last + 1:
            raise MissingEntries(f"it lacks the entries {self._last + 1} to {index - 1}")
        self._last = max(self.start, index - 1)
        while self._terms and self._terms[-1][0] > self._last:
            self._terms.pop()
        if index > self.start:
            self.size += len(data)
        # The member did not accept the received snapshot before it stopped, and is sent the entries instead.
        if index <= self._received_snapshot:
            self._received_snapshot = 0
        super()._append(index, data)

    def _add(self, entry: Fields) -> None:
        """Notes the index and term of an entry after `start`, and passes the entry to the visitor."""
        self._last += 1
        term = entry.get("Term", 0)
        if not self._terms or self._terms[-1][1] != term:
            self._terms.append((self._last, term))
        if self._forward:
            self._forward(entry)

    def _read_record(self, kind: int, data: bytes) -> None:
        """Processes a record, and tracks the commit index.

        Raises MissingEntries once a received snapshot is committed.
        """
        super()._read_record(kind, data)
        if kind == SNAPSHOT:
            self._read_snapshot(*self._snapshots[-1])
        commit = self._commit
        if kind == STATE:
            commit = decode("HardState", data).get("commit", 0)
        if 0 < self._received_snapshot <= commit:
            raise MissingEntries(
                f"the writes up to entry {self._received_snapshot} came in a snapshot, and were never in the WAL"
            )
        self._commit = commit

    def _read_snapshot(self, term: int, index: int) -> None:
        """Processes a snapshot record, and notes it if it stands for entries after `start` that the WAL lacks."""
        if index <= self.start:
            self._start_term = max(self._start_term, term)
        elif term == RESTORE_TERM or self.term_at(index) != term:
            # A snapshot that the member has taken itself would end with an entry of its log.
            self._received_snapshot = index


class ReplayWriter:
    """A writer for the WAL of a cluster of one member, which starts with a snapshot at `cluster.raft_index`.

    Entries keep their indexes. Those that concern members, versions or v2 keys lose their content, because they depend
    on the old cluster's .snap files and etcd version.
    """

    def __init__(self, write: t.Callable[[bytes], object], cluster: NewCluster) -> None:
        self.has_requests = False
        self._write = write
        self._start = cluster.raft_index
        self._term = RESTORE_TERM
        snapshot = {"index": cluster.raft_index, "term": RESTORE_TERM, "conf_state": {"voters": cluster.voters}}
        head = new_wal(cluster.voters[0], cluster.cluster_id, [(SNAPSHOT, encode("SnapshotRecord", snapshot))])
        _position, last_record = list(read_frames((head,)))[-1]
        self._checksum = decode("Record", last_record)["crc"]
        write(head)

    def add(self, entry: Fields) -> None:
        """Writes an entry. Unless it concerns the v3 data, its request is replaced by one without effect."""
        # An empty database starts after the first entry, which only adds a member.
        if entry["Index"] <= self._start:
            return
        is_kept = data_request(entry) is not None
        self.has_requests |= is_kept
        self._term = max(self._term, entry.get("Term", 0))
        data = entry["Data"] if is_kept else _NO_EFFECT
        self._write_record(ENTRY, encode("Entry", {**entry, "Type": 0, "Data": data}))

    @property
    def checksum(self) -> int:
        """The running checksum, with which the next record begins."""
        return int(self._checksum)

    def commit(self, index: int) -> None:
        """Records the entries up to `index` as committed. `--force-new-cluster` discards later entries."""
        self._write_record(
            STATE, encode("HardState", {"term": self._term, "vote": 0, "commit": max(index, self._start)})
        )

    def _write_record(self, kind: int, data: bytes) -> None:
        """Appends a WAL record of the type `kind`, and updates the running checksum."""
        self._checksum = crc32c(data, self._checksum)
        self._write(encode_frame(encode("Record", {"type": kind, "crc": self._checksum, "data": data})))


def written_keys(entry: Fields) -> t.Iterator[bytes]:
    """Yields the keys that an entry may put or delete; for a range, its start. Raises Malformed."""
    return (
        decode("KeyRequest", content).get("key", b"") for _name, content in write_operations(data_request(entry) or {})
    )


def write_operations(request: Fields) -> t.Iterator[tuple[str, bytes]]:
    """Yields the name and the encoded content of each `put` and `delete_range` in a request.

    Includes those in both branches of a transaction. Raises Malformed.
    """
    pending = [request]
    while pending:
        operation = pending.pop()
        for name in ("put", "delete_range"):
            if name in operation:
                yield name, operation[name]
        branches = decode("LoggedTxn", operation.get("txn", b"")).values()
        # Reversed, so that the stack returns the operations in their original order.
        for branch in reversed(list(branches)):
            pending += reversed(branch)


def data_request(entry: Fields) -> Fields | None:
    """Returns an entry's request if it concerns the v3 data (keys, leases, alarms or authentication), or else None."""
    if entry.get("Type") or not entry.get("Data"):
        return None
    try:
        request = decode("InternalRaftRequest", entry["Data"])
    except Malformed:
        # A v2 request.
        return None
    if _CLUSTER_REQUESTS.isdisjoint(request):
        return request
    return None
