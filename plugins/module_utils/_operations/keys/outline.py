# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Summarizes a backup for a search for deleted keys in the WAL. The host gets this summary instead of the backup."""

from __future__ import annotations

import json
import typing as t

from ..._core.keys.existing import KeySample
from ..._core.keys.patterns import Selection
from ..._formats.bbolt.key_count import Version, visit_versions
from ..._formats.bounded import MAX_DATA_BYTES, read_bytes
from ..._formats.raft.origin import StoredPut
from ..data.database_file import open_database
from ..restore.history_check import Ending, read_ending
from .kubernetes import Managers, SourceReader
from .spool import create_private_file


class Outline(t.NamedTuple):
    """A summary of a backup for a search in the WAL: its last entry, and samples of all and of the selected keys.

    `marked` has the keys of the Kubernetes Namespaces and CustomResourceDefinitions that are being deleted.
    """

    ending: Ending
    keys: KeySample
    selected: KeySample
    managers: Managers
    marked: list[bytes]
    extensions: list[bytes]


def outline_of(snapshot: str, patterns: t.Iterable[str] = (), revision: int | None = None) -> Outline:
    """Summarizes a snapshot file for a search. `patterns` select keys of interest. Raises OSError.

    With `revision`, the keys and the state of Kubernetes are those at that point of the snapshot's history.
    """
    keys = KeySample()
    selected = KeySample()
    selection = Selection(patterns)
    source = SourceReader(revision)

    def add(version: Version) -> None:
        source.add(version)
        if source.is_later(version):
            return
        if version.is_deletion:
            keys.delete(version.key)
            selected.delete(version.key)
            return
        keys.put(version.key)
        if selection.matches(version.key):
            selected.put(version.key)

    with open_database(snapshot) as (read_at, _size, _in_use):
        visit_versions(read_at, add)
    extensions = sorted(source.layout.extensions)
    ending = read_ending(snapshot)
    return Outline(ending, keys, selected, source.managers, sorted(source.marked), extensions)


def save_outline(outline: Outline, path: str) -> None:
    """Writes a backup's summary to a new JSON file. Raises OSError."""
    fields = {**outline._asdict(), "keys": vars(outline.keys), "selected": vars(outline.selected)}
    # The file has a few values, so it is as private as the backup.
    with create_private_file(path) as file:
        file.write(json.dumps(fields, default=bytes.hex).encode())


def load_outline(path: str) -> Outline:
    """Reads a backup's summary from the JSON file that `save_outline` has written. Raises OSError."""
    fields = json.loads(read_bytes(path, MAX_DATA_BYTES))
    raft_index, term, revision, encoded_puts, origin = fields["ending"]
    puts = [StoredPut(bytes.fromhex(key), bytes.fromhex(value), age) for key, value, age in encoded_puts]
    return Outline(
        Ending(raft_index, term, revision, puts, origin),
        _load_sample(**fields["keys"]),
        _load_sample(**fields["selected"]),
        fields["managers"],
        list(map(bytes.fromhex, fields["marked"])),
        list(map(bytes.fromhex, fields["extensions"])),
    )


def _load_sample(keys: list[str], scale: int) -> KeySample:
    return KeySample(map(bytes.fromhex, keys), scale)
