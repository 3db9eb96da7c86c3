# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Recognizes and describes the backups that have a record.

A backup is a file with a record that matches its size. The record, and never the file's name, says whether it is
encrypted, and whether it was taken from a member or is the result of a replay.
"""

from __future__ import annotations

import os
import time
import typing as t
from stat import S_ISREG

from ..._core.backup.names import PLAIN_EXTENSION
from ..._core.records.snapshots import FoundFile, ListedBackup, Listing, ReplayOrigin, SavedReplay
from ..._core.state.model import hex_id
from ..._formats.bounded import read_bytes
from ..data.database_file import raft_index_of
from ..data.member_data import stored_key_count
from .snapshot_records import SUFFIX, Record, parse_time, read_record

# Counting reads a whole file, so the older ones of many large backups get no count.
_COUNT_SECONDS = 10
_CHECKSUM_CHARS = 8


class Backup(t.NamedTuple):
    """A snapshot file with its record, and the Unix times at which it was taken and written.

    `written` is the file's modification time, and orders the backups of the same second.
    """

    path: str
    record: Record
    taken: int
    written: float


def replay_extension(origin: ReplayOrigin, sha256: str) -> str:
    """Returns the file name suffix for the result of a point-in-time replay.

    No backup or other result has the same suffix on any host.
    """
    # Some file systems do not allow the colons of a time.
    until = origin["until"].replace(":", "-")
    return f".until-{until}.{sha256[:_CHECKSUM_CHARS]}{PLAIN_EXTENSION}"


def identify_backup(path: str) -> Backup | None:
    """Returns the backup at this path, or None if the file or a matching record is missing."""
    record = read_record(path)
    if record is None or record.taken_at is None:
        return None
    try:
        status = os.stat(path)
    except OSError:
        return None
    if status.st_size != record.size or not S_ISREG(status.st_mode):
        return None
    return Backup(path, record, parse_time(record.taken_at), status.st_mtime)


def all_backups(directory: str) -> list[Backup]:
    """Returns the backups and replay results in a directory, the newest first. Raises OSError."""
    backups = filter(None, map(identify_backup, _paths_of_records(directory)))
    return sorted(backups, key=lambda backup: (backup.taken, backup.written), reverse=True)


def taken_backups(directory: str) -> list[Backup]:
    """Returns the backups in a directory that were taken from a member, the newest first.

    Omits the results of point-in-time replays, which have the time of their backup, but later data.
    """
    return [backup for backup in all_backups(directory) if not backup.record.replay]


def saved_replays(directory: str) -> list[SavedReplay]:
    """Returns the results of point-in-time replays in a directory, even if only a record is left. Raises OSError."""
    saved: list[SavedReplay] = []
    for path in _paths_of_records(directory):
        record = read_record(path)
        if record and record.replay:
            saved.append({"path": path, "sha256": record.sha256, "replay": record.replay})
    return saved


def recorded_files(directory: str) -> list[str]:
    """Returns the files in a directory that have a backup record (metadata file), even if unusable. Raises OSError."""
    return [path for path in _paths_of_records(directory) if os.path.isfile(path)]


def _paths_of_records(directory: str) -> list[str]:
    """Returns the snapshot path for each backup record in a directory; empty if the directory is unset or missing."""
    try:
        names = sorted(os.listdir(directory))
    except FileNotFoundError:
        return []
    return [os.path.join(directory, name[: -len(SUFFIX)]) for name in names if name.endswith(SUFFIX)]


def build_listing(directory: str, path: str = "", counts_keys: bool = False) -> Listing:
    """Describes the backups in the directory and the file at `path`, and reports what cannot be read."""
    result: Listing = {"backups": [], "file": None, "problem": ""}
    try:
        result["file"] = _describe_file(path)
        result["backups"] = describe_backups(directory, counts_keys)
    except OSError as error:
        result["problem"] = f"{error.filename} cannot be read: {error.strerror}"
    return result


def _describe_file(path: str) -> FoundFile | None:
    """Describes a file that the user has named as a backup. Returns None unless it is a regular file."""
    try:
        status = os.stat(path)
    except (FileNotFoundError, NotADirectoryError):
        return None
    if not S_ISREG(status.st_mode):
        return None
    return {
        "size": status.st_size,
        "modified": status.st_mtime,
        "record": read_bytes(path + SUFFIX).decode("utf-8", "replace") if read_record(path) else "",
        "is_replayed": is_replayed(path),
    }


def is_replayed(path: str) -> bool:
    """Returns whether the file is the result of a point-in-time replay, according to its record."""
    backup = identify_backup(path)
    return bool(backup and backup.record.replay)


def describe_backups(directory: str, counts_keys: bool = False) -> list[ListedBackup]:
    """Describes the backups and replay results in a directory as JSON data, the newest first. Raises OSError."""
    deadline = time.monotonic() + _COUNT_SECONDS
    return [_describe_backup(backup, counts_keys and time.monotonic() < deadline) for backup in all_backups(directory)]


def _describe_backup(backup: Backup, counts_keys: bool) -> ListedBackup:
    """Describes a backup as JSON data. For an encrypted file, all values come from its record."""
    record = backup.record
    is_encrypted = bool(record.recipients)
    members = record.members or ()
    raft_index = record.raft_index
    key_count = record.key_count
    if not is_encrypted:
        raft_index = raft_index_of(backup.path)
        if counts_keys:
            key_count = stored_key_count(backup.path)
    return {
        "path": backup.path,
        "size": record.size,
        "sha256": record.sha256,
        "taken_at": record.taken_at or "",
        "cluster_id": record.cluster_id,
        "revision": record.revision,
        "raft_index": raft_index,
        "key_count": key_count,
        "members": [{"id": hex_id(member.member_id), "peer_urls": list(member.peer_urls)} for member in members],
        "is_encrypted": is_encrypted,
        "replay": record.replay,
    }
