# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reads and writes the state that a host's WAL archive job keeps between its runs."""

from __future__ import annotations

import os
import typing as t

from ..._core.archive.increments import Base
from ..._core.backup.names import short_name
from ..._formats.raft.committed import Position
from ..host.stored_format import Fields, StoredFormat, field
from .increment_file import parse_base

_FILE = "archive.json"
_FORMAT = StoredFormat(
    "archive state",
    version=1,
    if_newer="Upgrade the collection, or delete the file.",
    if_unreadable="The archive starts again from a backup.",
)


class State(t.NamedTuple):
    """The progress of a host's WAL archive. `base` is the backup that its current increments continue."""

    base: Base
    cluster_id: str
    member_id: str
    # The last entry that was read, and where the next run resumes.
    read_index: int
    position: Position | None
    # The end of the last increment. No later entry up to `read_index` is a write.
    last_write: int
    last_digest: str
    # Every write that was acknowledged before this Unix time is saved.
    saved_until: float
    # The highest difference between the wall clock and the monotonic clock since `base`.
    clock_offset: float
    # The names of the files to upload, in order, and a digest of the settings with which `base` is uploaded.
    pending: tuple[str, ...]
    destination: str
    # The revision up to which the increments have the key versions.
    revision: int = 0
    # The etcd version that has applied the writes since `base`; empty if unknown.
    etcd_version: str = ""

    @property
    def series(self) -> tuple[str, str]:
        """The key of the current increments, as in their names."""
        return short_name(self.base.name), self.member_id

    def is_in_series(self, file_name: str) -> bool:
        """Returns whether a file is the current backup or one of its increments."""
        return file_name.startswith(f"{short_name(self.base.name)}.")


def read_state(directory: str) -> State | None:
    """Returns the archive's state in a backup directory, or None before the first run. Raises Refused."""
    return _FORMAT.read(os.path.join(directory, _FILE), _parse_state)


def write_state(directory: str, state: State) -> None:
    """Saves the archive's state in a backup directory. Raises Refused and OSError."""
    position = state.position._asdict() if state.position else None
    fields = {**state._asdict(), "base": state.base._asdict(), "position": position}
    _FORMAT.write(os.path.join(directory, _FILE), fields, 0o600)


def _parse_state(fields: Fields) -> State:
    return State(
        base=parse_base(field(fields, "base", dict)),
        cluster_id=field(fields, "cluster_id", str),
        member_id=field(fields, "member_id", str),
        read_index=field(fields, "read_index", int),
        position=_parse_position(field(fields, "position", dict, nullable=True)),
        last_write=field(fields, "last_write", int),
        last_digest=field(fields, "last_digest", str),
        saved_until=float(fields["saved_until"]),
        clock_offset=float(fields["clock_offset"]),
        pending=tuple(map(str, field(fields, "pending", list))),
        destination=field(fields, "destination", str),
        revision=int(fields.get("revision", 0)),
        etcd_version=str(fields.get("etcd_version", "")),
    )


def _parse_position(fields: Fields | None) -> Position | None:
    if fields is None:
        return None
    return Position(field(fields, "segment", str), field(fields, "offset", int), field(fields, "checksum", int))
