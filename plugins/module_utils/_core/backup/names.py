# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The file names of backups. An off-site copy has no record, and may be encrypted or damaged, so its name describes it.

docs/reference/stored-formats.md has the format.
"""

from __future__ import annotations

import re
import typing as t

from ..state.times import unix_time

TIME = r"\d{4}-\d\d-\d\dT\d\d-\d\d-\d\dZ(?:_\d+)?"
ID = r"[0-9a-f]{1,16}"
# A taker is the host or the controller that takes a backup.
HOST = "h"
CONTROLLER = "c"
PLAIN_EXTENSION = ".db"
ENCRYPTED_EXTENSION = ".db.age"
_TAKER_DIGITS = 8
_NUMBER = r"(\d{1,20})"
_POSITION = "-".join([_NUMBER] * 4)
# An off-site command may add a prefix, and an unfinished transfer a suffix.
_NAME = re.compile(
    rf"({TIME})(?:\.({ID})\.({ID})\.{_POSITION}\.([hc][0-9a-f]{{8}})(\.stale)?(\.unarchived)?)?\.db(?:\.age)?"
)
# rclone replaces the end of a long name with its suffix. That may cut the revision, but not the index.
_SHORTENED = re.compile(rf"({TIME})\.({ID})\.({ID})\.(\d{{1,11}})-{_NUMBER}(?:-{_NUMBER}-)?")
_TIME_PARTS = re.compile(r"(\d{4}-\d\d-\d\dT\d\d)-(\d\d)-(\d\dZ)")
_MAY_BE_SNAPSHOT = re.compile(r"\.db|snap", re.IGNORECASE)


class BackupName(t.NamedTuple):
    """The parts of a backup's file name. Without a `cluster_id`, the name has only the time.

    `member_id` is the member that has sent the data. `term` is 0 if unknown. `is_stale` says that no quorum has
    confirmed the data as current, and `is_unarchived` that the WAL archive of the `taker` had stopped.
    """

    time: str
    cluster_id: str = ""
    member_id: str = ""
    term: int = 0
    raft_index: int = 0
    revision: int = 0
    auth_revision: int = 0
    taker: str = ""
    is_stale: bool = False
    is_unarchived: bool = False

    @property
    def stem(self) -> str:
        """The file name without its extension."""
        if not self.cluster_id:
            return self.time
        position = f"{self.term}-{self.raft_index}-{self.revision}-{self.auth_revision}"
        parts = [self.time, self.cluster_id, self.member_id, position, self.taker]
        if self.is_stale:
            parts.append("stale")
        if self.is_unarchived:
            parts.append("unarchived")
        return ".".join(parts)


def parse_backup_name(file_name: str, may_have_suffix: bool = False) -> BackupName | None:
    """Returns the parts of a backup's file name, or None if the file has another name."""
    match = _NAME.search(file_name)
    if may_have_suffix and not match:
        return _parse_shortened_name(file_name)
    if not (match and (may_have_suffix or match.end() == len(file_name))):
        return None
    time, cluster_id, member_id, *numbers, taker, stale, unarchived = match.groups()
    if not cluster_id:
        return BackupName(time)
    term, raft_index, revision, auth_revision = map(int, numbers)
    return BackupName(
        time, cluster_id, member_id, term, raft_index, revision, auth_revision, taker, bool(stale), bool(unarchived)
    )


def _parse_shortened_name(file_name: str) -> BackupName | None:
    match = _SHORTENED.search(file_name)
    if not match:
        return None
    time, cluster_id, member_id, term, raft_index, revision = match.groups("0")
    return BackupName(time, cluster_id, member_id, int(term), int(raft_index), int(revision))


def may_be_snapshot(file_name: str) -> bool:
    """Returns whether a name suggests a snapshot, which another tool may have taken."""
    return _MAY_BE_SNAPSHOT.search(file_name) is not None


def backup_file(stem: str) -> str:
    return stem + PLAIN_EXTENSION


def without_extension(path: str) -> str:
    """Returns the path or file name of a plain or encrypted backup up to the end of its stem."""
    return path.rpartition(PLAIN_EXTENSION)[0]


def backups_by_short_name(file_names: t.Iterable[str]) -> dict[str, str]:
    """Returns the plain backups among a host's files, by the name with which those of their increments begin."""
    return {short_name(without_extension(name)): name for name in file_names if name.endswith(PLAIN_EXTENSION)}


def short_name(stem: str) -> str:
    """Returns the time and any cluster ID with which the name of a backup or of its increments begins."""
    return ".".join(stem.split(".")[:2])


def taker_name(kind: str, digits: str) -> str:
    """Returns how a backup's name identifies its taker, given a member ID or another hexadecimal identifier."""
    return kind + digits.zfill(_TAKER_DIGITS)[:_TAKER_DIGITS]


def time_in_name(file_name: str) -> float | None:
    """Returns the Unix time after which a backup's file is named, or None if it has another name."""
    match = _TIME_PARTS.search(file_name)
    try:
        return unix_time(":".join(match.groups())) if match else None
    except ValueError:
        return None


def is_named_since(file_name: str, since: float | None) -> bool:
    """Returns whether a file's name has a Unix time from `since` on. Without that limit, any name counts."""
    taken_at = time_in_name(file_name)
    return not since or (taken_at is not None and taken_at >= since)
