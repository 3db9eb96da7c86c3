# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# Note that this module util is **PRIVATE** to the collection. It can have breaking changes at any time.
# Do not use this from other collections or standalone plugins/modules!
"""Describes the backups in a directory."""

from __future__ import annotations

import os
import time
from pathlib import Path
from stat import S_ISREG

from ..._core.records.snapshots import FoundFile, ListedBackup, Listing
from ..._core.state.model import hex_id
from ..data.database_file import raft_index_of
from ..data.member_data import stored_key_count
from .snapshot_records import SUFFIX, Record, list_backups, read_record

# Counting reads a whole file, so the older ones of many large backups get no count.
_COUNT_SECONDS = 10


def listing(directory: str, path: str = "", counts_keys: bool = False) -> Listing:
    """The backups in the directory, and the file at `path`. What cannot be read is reported."""
    found: Listing = {"backups": [], "file": None, "problem": ""}
    try:
        found["file"] = _file(path) if path else None
        found["backups"] = describe_backups(directory, counts_keys)
    except OSError as error:
        found["problem"] = f"{error.filename} cannot be read: {error.strerror}"
    return found


def _file(path: str) -> FoundFile | None:
    try:
        found = os.stat(path)
    except (FileNotFoundError, NotADirectoryError):
        return None
    record = Path(path + SUFFIX).read_text("utf-8", "replace") if read_record(path) else ""
    return {"size": found.st_size, "modified": found.st_mtime, "record": record} if S_ISREG(found.st_mode) else None


def describe_backups(directory: str, counts_keys: bool = False) -> list[ListedBackup]:
    """Those with a record, the newest first. Raises OSError, unless the directory does not exist."""
    try:
        stored = list_backups(os.path.join(directory, ""), time.time()) if directory else []
    except FileNotFoundError:
        return []
    deadline = time.monotonic() + _COUNT_SECONDS
    records = ((one.path, read_record(one.path)) for one in sorted(stored, key=lambda one: (one.age, -one.written)))
    return [_listed(path, one, counts_keys and time.monotonic() < deadline) for path, one in records if one]


def _listed(path: str, record: Record, counts_keys: bool) -> ListedBackup:
    return {
        "path": path,
        "size": record.size,
        "sha256": record.sha256,
        "taken_at": record.taken_at or "",
        "cluster_id": record.cluster_id,
        "revision": record.revision,
        "raft_index": record.raft_index if record.recipients else raft_index_of(path),
        "key_count": stored_key_count(path) if counts_keys and not record.recipients else record.key_count,
        "members": [{"id": hex_id(one.member_id), "peer_urls": list(one.peer_urls)} for one in record.members or ()],
        "is_encrypted": bool(record.recipients),
        "replay": record.replay,
    }
