# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reads the last puts to selected keys in a snapshot or in its increments. Changes nothing."""

from __future__ import annotations

from ..._core.keys.patterns import Selection
from ..._core.keys.sources import Source
from ..._formats.bbolt.database_content import read_content
from ..._formats.bbolt.key_count import Version, visit_versions
from ..._formats.bbolt.leases import LeaseIds
from ..._formats.kubernetes_objects import is_terminating
from ..._formats.raft.key_writes import LoggedWrite, visit_writes
from ..._formats.spill import SpilledPartitions
from ..._formats.wire_format import decode
from ..archive.bundle import archived_writes
from ..data.database_file import open_database


def read_history(file: str, selection: Selection, path: str, since: int = 0) -> Source:
    """Reads the writes after the revision `since` in a verified snapshot, which is called `path`. Raises OSError."""

    def add(version: Version) -> None:
        if version.revision > since and selection.matches(version.key):
            fields = decode("KeyValue", version.read())
            value = None if version.is_deletion else fields.get("value", b"")
            lease = fields.get("lease", 0)
            _add(source, LoggedWrite(version.revision, "", version.key, b"", value, is_update=False, lease=lease))

    with open_database(file) as (read_at, _size, _in_use):
        content = read_content(read_at)
        first = content.compacted_revision or 1
        source = Source(selection, path, "restore_revision", first, content.revision or 1, SpilledPartitions())
        visit_versions(read_at, add)
    return source


def read_increments(bundle: str, backup: Source, start: int, last_index: int) -> Source:
    """Reads the writes after the entry `start` in the bundled increments of a backup. Raises OSError."""
    source = backup.continued(start, last_index, SpilledPartitions())
    for entry in archived_writes(bundle, start, last_index):
        visit_writes(entry, lambda write: _add(source, write))
    return source


def read_leases(file: str) -> LeaseIds:
    """Returns the IDs of the leases in a verified snapshot. Raises OSError."""
    with open_database(file) as (read_at, _size, _in_use):
        return LeaseIds(read_at)


def _add(source: Source, write: LoggedWrite) -> None:
    """Adds a write to a source. Kubernetes' mark for deletion counts as the deletion."""
    if write.value is None or is_terminating(write.value):
        source.delete(write.entry, write.key, write.range_end)
    else:
        source.put(write.entry, write.key, write.value, write.lease)
