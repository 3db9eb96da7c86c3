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
from ..._core.keys.patterns import Selection
from ..._core.keys.restore import Record, no_keys_selected
from ..._formats.bbolt.key_count import Version, visit_versions
from ..._formats.wire_format import decode
from ..backup.disk_space import require_disk_space
from ..cluster.exceptions import Refused
from ..data.database_file import open_database
from ..restore.writer import WAL_SEGMENT_BYTES
from .kubernetes import Managers, SourceReader, metadata_of
from .spool import Sorter, create_private_file, write_record

_SPACE_CHECK_BYTES = 8 * 1024 * 1024


class SelectedKeys(t.NamedTuple):
    """The result of selecting the keys to restore from a database.

    unmatched: the patterns that match no key.
    managers: the holder of kube-controller-manager's lease in that database, by hexadecimal Kubernetes key prefix.
    """

    unmatched: list[str]
    managers: Managers


def select_keys(database: str, patterns: t.Sequence[str], dest: str, revision: int | None = None) -> SelectedKeys:
    """Copies the keys of a database that match `patterns` to the new file `dest`. Raises Refused and OSError.

    With `revision`, which must not be compacted, it copies the keys as they were then. They are in the order of their
    creation, or of ownership. A key often refers to older ones, and a client that finds it without them may delete it
    as an orphan.
    """
    selection = Selection(patterns)
    matched = set()
    is_empty = True
    directory = os.path.dirname(dest)
    source = SourceReader(revision)
    order = WriteOrder()
    # In both sorters, `mod_revision` holds the revision that created the key. A deletion has none.
    by_key = Sorter(directory, lambda record: record.key)
    by_creation = Sorter(directory, lambda record: order.position(record.key, record.mod_revision))
    with closing(by_key), closing(by_creation):
        _read_versions(database, selection, by_key, dest, source, order)
        for key, versions in itertools.groupby(by_key.sorted(), lambda record: record.key):
            (newest,) = deque(versions, maxlen=1)
            if not newest.mod_revision:
                continue
            matched.update(selection.including(key))
            if selection.matches(key):
                by_creation.add(newest)
                is_empty = False
        if is_empty:
            raise Refused(no_keys_selected(patterns))
        with create_private_file(dest) as file:
            for record in by_creation.sorted():
                write_record(file, record._replace(mod_revision=0))
    return SelectedKeys([pattern.text for pattern in selection.patterns if pattern not in matched], source.managers)


def _read_versions(
    database: str, selection: Selection, sorter: Sorter, dest: str, source: SourceReader, order: WriteOrder
) -> None:
    """Adds every version of the matching keys to `sorter`, and the Kubernetes objects among them to `order`.

    `source` gets the versions of all keys. Raises Refused if the disk of `dest` has too little space.
    """
    size = 0

    def add(version: Version) -> None:
        nonlocal size
        source.add(version)
        if source.is_later(version) or not selection.including(version.key):
            return
        fields = decode("KeyValue", version.read())
        created = 0 if version.is_deletion else fields["create_revision"]
        record = Record(version.key, fields.get("value", b""), fields.get("lease", 0), created)
        size += record.size
        is_space_check_due = size % _SPACE_CHECK_BYTES < record.size
        if is_space_check_due:
            # The sorting makes up to two more copies, and a member may use the same disk.
            require_disk_space(dest, 2 * size + 2 * WAL_SEGMENT_BYTES)
        sorter.add(record)
        metadata = metadata_of(record.value)
        if not metadata:
            return
        parts = source.layout.parse(record.key)
        if parts:
            order.add(record.key, parts, metadata, created)

    with open_database(database) as (read_at, _size, _in_use):
        visit_versions(read_at, add)
