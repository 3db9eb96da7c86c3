# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Writes archived entries as a sequence of small WALs, because etcd reads a whole WAL into memory when it starts."""

from __future__ import annotations

import os
import typing as t

from ..._client.errors import SERVER_ERROR, EtcdError
from ..._formats.raft.bootstrap_files import WAL_NAME, NewCluster
from ..._formats.raft.committed import CommittedReader, Position
from ..._formats.raft.continuation import ReplayWriter, data_request
from ..._formats.wire_format import Fields
from ..backup.staging import require_room
from ..data.data_dir import wal_directory
from ..data.database_file import database_path
from ..data.raft_files import read_wal_from
from .writer import WAL_SEGMENT_BYTES

_MIN_BATCH_BYTES = 32 * 2**20


class Batch(t.NamedTuple):
    """The end of a batch in its WAL: the index and term of its last entry, and the position of the next record."""

    last_index: int
    term: int
    end: Position


def batch_bytes(database_size: int) -> int:
    """Returns how many bytes of archived writes etcd gets to apply in one start."""
    # Each start of etcd also reads the whole database, so a larger one gets larger batches.
    return max(_MIN_BATCH_BYTES, database_size // 4)


def write_batch(copy: str, cluster: NewCluster, writes: t.Iterator[Fields]) -> Batch:
    """Creates a WAL in the data directory `copy` with the next batch of `writes`, renumbered without gaps.

    The remaining writes stay in the iterator. Raises Refused and OSError.
    """
    limit = batch_bytes(os.path.getsize(database_path(copy)))
    # The writes need space once in the WAL, and twice in database pages that may be half empty.
    require_room(copy, 3 * limit + WAL_SEGMENT_BYTES)
    os.mkdir(wal_directory(copy), 0o700)
    index = cluster.raft_index
    term = 0
    with open(os.path.join(wal_directory(copy), WAL_NAME), "xb") as file:
        writer = ReplayWriter(file.write, cluster)
        size = 0
        for entry in writes:
            index += 1
            term = entry["Term"]
            size += len(entry["Data"])
            writer.add({**entry, "Index": index})
            if size >= limit:
                break
        end = Position(WAL_NAME, file.tell(), writer.checksum)
        writer.commit(index)
    return Batch(index, term, end)


def require_unexpired_leases(copy: str, batch: Batch) -> None:
    """Raises EtcdError if the temporary etcd has revoked a lease after it applied the batch.

    Later writes with that lease would fail.
    """
    later_entries: list[Fields] = []
    reader = CommittedReader(batch.last_index, later_entries.append)
    read_wal_from(wal_directory(copy), batch.end, reader)
    _term, last_index = reader.end(is_whole=True)
    reader.release(last_index)
    if any("lease_revoke" in (data_request(entry) or {}) for entry in later_entries):
        raise EtcdError(
            SERVER_ERROR,
            "a lease has expired during the replay, because the temporary etcd was not stopped in time",
            next_step="No member was changed. Reduce the load on the host, and run this again.",
        )
