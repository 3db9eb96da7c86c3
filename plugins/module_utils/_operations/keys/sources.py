# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reads the writes to selected keys from a snapshot, its increments, or a file with those of a member's WAL."""

from __future__ import annotations

import binascii
import itertools
import json
import typing as t

from ..._core.keys.patterns import Selection
from ..._core.keys.sources import Extent, Source
from ..._core.keys.writes import Write
from ..._formats.bbolt.database import ReadAt
from ..._formats.bbolt.database_content import read_content
from ..._formats.bbolt.key_count import parse_revision_key
from ..._formats.bbolt.key_digests import read_records
from ..._formats.bbolt.leases import LeaseIds
from ..._formats.kubernetes_objects import is_object, is_terminating
from ..._formats.raft.key_writes import LoggedWrite, visit_writes
from ..._formats.spill import SpilledPartitions
from ..._formats.wire_format import Fields, decode
from ..archive.bundle import archived_writes
from ..data.database_file import open_database


def read_history(file: str, selection: Selection, path: str = "", since: int = 0) -> Source:
    """Reads the history in a verified snapshot. `path` and `since` are as in Extent. Raises OSError."""
    with open_database(file) as (read_at, _size, _in_use):
        content = read_content(read_at)
        extent = Extent(path, "restore_revision", content.compacted_revision or 1, since)
        source = Source(selection, extent, SpilledPartitions())
        source.last = content.revision or 1
        for revision, fields, is_deletion, is_bulk in stored_writes(read_at, source.last):
            if selection.matches(fields["key"]):
                value = None if is_deletion else fields.get("value", b"")
                lease = fields.get("lease", 0)
                logged = LoggedWrite(revision, "", fields["key"], b"", value, is_update=False, lease=lease)
                source.add(without_value(logged, is_bulk))
    return source


def stored_writes(read_at: ReadAt, last: int) -> t.Iterator[tuple[int, Fields, bool, bool]]:
    """Yields each record's revision and fields, whether it is a deletion, and whether it is one of several."""
    runs = itertools.groupby(read_records(read_at, 0, last), lambda record: parse_revision_key(record[0]))
    for (revision, is_deletion), records in runs:
        first_two = list(itertools.islice(records, 2))
        for _revision_key, record in itertools.chain(first_two, records):
            yield revision, decode("KeyValue", record), is_deletion, is_deletion and len(first_two) > 1


def add_increments(source: Source, bundle: str, start: int, last_index: int) -> None:
    """Adds the writes after the entry `start` in the bundled increments of a backup. Raises OSError."""
    for entry in archived_writes(bundle, start, last_index):
        visit_writes(entry, lambda logged: source.add(without_value(logged)))


def save_write(file: t.IO[bytes], write: Write) -> None:
    file.write(json.dumps(write, default=bytes.hex).encode() + b"\n")


def add_saved_writes(source: Source, path: str) -> None:
    """Adds the writes that `save_write` has put into a file. Raises OSError."""
    with open(path, "rb") as file:
        for entry, user, key, range_end, *rest in map(json.loads, file):
            source.add(Write(entry, user, bytes.fromhex(key), bytes.fromhex(range_end), *rest))


def read_leases(file: str) -> LeaseIds:
    """Returns the IDs of the leases in a verified snapshot. Raises OSError."""
    with open_database(file) as (read_at, _size, _in_use):
        return LeaseIds(read_at)


def without_value(logged: LoggedWrite, is_bulk: bool = False) -> Write:
    """Converts a logged write to a summary without its value. `is_bulk` is as in Write."""
    if logged.value is None:
        return Write(logged.entry, logged.user, logged.key, logged.range_end, is_bulk=is_bulk, lease=logged.lease)
    return Write(
        logged.entry,
        logged.user,
        logged.key,
        is_put=True,
        is_update=logged.is_update,
        is_object=is_object(logged.value),
        is_terminating=is_terminating(logged.value),
        checksum=binascii.crc32(logged.value),
        lease=logged.lease,
    )
