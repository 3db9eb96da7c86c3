# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Parses raft snapshot files (etcd server/etcdserver/api/snap/snapshotter.go; unchanged from 3.4 to 3.7)."""

from __future__ import annotations

import re
from dataclasses import dataclass

from ..wire_format import Malformed, decode
from .crc32c import crc32c

_NAME = re.compile(r"([0-9a-f]{16})-([0-9a-f]{16})\.snap")


@dataclass(frozen=True)
class SnapshotFile:
    """A raft snapshot: the term and index of its last entry, the v2 store as JSON, and Raft's voters."""

    term: int
    index: int
    v2_store: bytes
    voters: tuple[int, ...] = ()


def parse_snapshot_name(name: str) -> tuple[int, int] | None:
    """Parses the term and index from a snapshot's file name; None for any other name."""
    parts = _NAME.fullmatch(name)
    if parts is None:
        return None
    return int(parts.group(1), 16), int(parts.group(2), 16)


def read_snapshot(content: bytes) -> SnapshotFile:
    """Parses a snapshot file. Raises Malformed for a file that etcd would skip."""
    file = decode("SnapshotFile", content)
    data = file.get("data", b"")
    if not data or crc32c(data) != file.get("crc"):
        raise Malformed("it has a checksum mismatch")
    snapshot = decode("Snapshot", data)
    metadata = snapshot.get("metadata", {})
    voters = tuple(metadata.get("conf_state", {}).get("voters", ()))
    return SnapshotFile(metadata.get("term", 0), metadata.get("index", 0), snapshot.get("data", b""), voters)
