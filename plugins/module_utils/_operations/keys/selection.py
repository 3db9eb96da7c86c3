# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Copies the selected keys of a database to a file, on the machine that has the database."""

from __future__ import annotations

import itertools
import os
import typing as t
from collections import deque
from contextlib import closing

from ..._core.keys.kubernetes.objects import WriteOrder
from ..._core.keys.patterns import Pattern, patterns_text
from ..._core.keys.restore import Record, no_keys_selected
from ..._formats.bbolt.key_count import Version, visit_versions
from ..._formats.wire_format import decode
from ..backup.snapshot import require_disk_space
from ..cluster.exceptions import Refused
from ..data.database_file import open_database
from ..restore.writer import WAL_SEGMENT_BYTES
from .kubernetes import Managers, SourceReader, metadata_of
from .spool import Sorter, create, write_record

_SPACE_CHECK_BYTES = 8 * 1024 * 1024


class Selected(t.NamedTuple):
    warnings: list[str]
    managers: Managers


def select_keys(database: str, patterns: t.Sequence[str], dest: str) -> Selected:
    """Writes the keys in the order of their creation, or of ownership. Raises Refused and OSError.

    A key often refers to older ones. A client that finds it without them may delete it as an orphan.
    """
    compiled = list(map(Pattern, patterns))
    unmatched = compiled
    directory = os.path.dirname(dest)
    source = SourceReader()
    order = WriteOrder()
    # In both sorters, `mod_revision` holds the revision that created the key. A deletion has none.
    by_key = Sorter(directory, lambda record: record.key)
    by_creation = Sorter(directory, lambda record: order.position(record.key, record.mod_revision))
    with closing(by_key), closing(by_creation):
        _read_versions(database, compiled, by_key, dest, source, order)
        for key, versions in itertools.groupby(by_key.sorted(), lambda record: record.key):
            (last,) = deque(versions, maxlen=1)
            if last.mod_revision:
                by_creation.add(last)
                unmatched = [pattern for pattern in unmatched if not pattern.matches(key)]
        if len(unmatched) == len(compiled):
            raise Refused(no_keys_selected(patterns))
        with create(dest) as file:
            for record in by_creation.sorted():
                write_record(file, record._replace(mod_revision=0))
    warnings = []
    if unmatched:
        warnings.append(f"No key in the source matches {patterns_text(pattern.text for pattern in unmatched)}.")
    return Selected(warnings, source.managers)


def _read_versions(
    database: str, patterns: t.Sequence[Pattern], sorter: Sorter, dest: str, source: SourceReader, order: WriteOrder
) -> None:
    size = 0

    def add(version: Version) -> None:
        nonlocal size
        source.add(version)
        if not any(pattern.matches(version.key) for pattern in patterns):
            return
        fields = decode("KeyValue", version.read())
        created = 0 if version.is_deletion else fields["create_revision"]
        record = Record(version.key, fields.get("value", b""), fields.get("lease", 0), created)
        size += record.size
        if size % _SPACE_CHECK_BYTES < record.size:
            # The sorting makes up to two more copies, and a member may use the same disk.
            require_disk_space(dest, 2 * size + 2 * WAL_SEGMENT_BYTES)
        sorter.add(record)
        metadata = metadata_of(record.value)
        parts = source.layout.parse(record.key) if metadata else None
        if metadata and parts:
            order.add(record.key, parts, metadata, created)

    with open_database(database) as (read_at, _size, _in_use):
        visit_versions(read_at, add)
