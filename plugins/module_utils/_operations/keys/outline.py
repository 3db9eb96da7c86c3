# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# Note that this module util is **PRIVATE** to the collection. It can have breaking changes at any time.
# Do not use this from other collections or standalone plugins/modules!
"""The part of a backup that a search in the WAL needs. It is sent to the host instead of the backup."""

from __future__ import annotations

import json
import typing as t

from ..._core.keys.existing import KeySample
from ..._core.keys.kubernetes import Layout, namespace_of
from ..._formats.bbolt.key_count import Version, visit_versions
from ..._formats.kubernetes_objects import is_object, is_terminating
from ..._formats.raft.origin import StoredPut
from ..._formats.wire_format import decode
from ..data.database_file import open_database
from ..restore.history_check import Ending, read_ending
from .spool import create


class Outline(t.NamedTuple):
    """`roots` are Kubernetes' key prefixes, and `marked` the keys of the namespaces that are being deleted."""

    ending: Ending
    keys: KeySample
    roots: list[bytes]
    marked: list[bytes]


def outline_of(snapshot: str) -> Outline:
    """Raises OSError."""
    keys = KeySample()
    layout = Layout()
    marked: set[bytes] = set()

    def add(version: Version) -> None:
        marked.discard(version.key)
        if version.is_deletion:
            keys.delete(version.key)
            return
        keys.put(version.key)
        if namespace_of(version.key):
            value = decode("KeyValue", version.read()).get("value", b"")
            if is_object(value):
                layout.add_object(version.key)
            if is_terminating(value):
                marked.add(version.key)

    with open_database(snapshot) as (read_at, _size, _in_use):
        visit_versions(read_at, add)
    return Outline(read_ending(snapshot), keys, sorted(layout.roots), sorted(marked))


def save_outline(outline: Outline, path: str) -> None:
    """The file has a few values, so it is as private as the backup. Raises OSError."""
    fields = {**outline._asdict(), "keys": outline.keys.keys, "scale": outline.keys.scale}
    with create(path) as file:
        file.write(json.dumps(fields, default=bytes.hex).encode())


def load_outline(path: str) -> Outline:
    """Raises OSError."""
    with open(path, "rb") as file:
        fields = json.load(file)
    raft_index, term, revision, encoded_puts = fields["ending"]
    puts = [StoredPut(bytes.fromhex(key), bytes.fromhex(value), age) for key, value, age in encoded_puts]
    return Outline(
        Ending(raft_index, term, revision, puts),
        KeySample(map(bytes.fromhex, fields["keys"]), fields["scale"]),
        list(map(bytes.fromhex, fields["roots"])),
        list(map(bytes.fromhex, fields["marked"])),
    )
