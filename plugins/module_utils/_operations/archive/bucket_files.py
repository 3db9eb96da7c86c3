# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Lists the backups and increments in a downloaded directory, by their names and records. Opens no other file."""

from __future__ import annotations

import os
import re

from ..._core.archive.description import ListedIncrement
from ..._core.archive.increments import entries_in_name, parse_unfinished_name
from ..._core.archive.listing import Location
from ..._core.backup.names import may_be_snapshot, parse_backup_name
from ..._formats.bounded import require_depth
from ..backup.catalog import identify_backup
from ..backup.snapshot_records import SUFFIX

# A named backup may be in a directory with a large tree below it, such as a home directory.
_LEVELS_BELOW_BACKUP = 3
# Releases up to 0.7.0 kept encrypted copies in this subdirectory, which copies of a host's directory still have.
_ENCRYPTED = "encrypted"
_LABEL = re.compile(r"[0-9a-f]{1,16}(-\S+)?")


class BucketFiles:
    """The files of some directories. `increments` has each series under its stem: its paths up to the member ID.

    `remnants` are named after a backup or an increment, like an unfinished transfer or a record. `unknown` has the
    other files that may be snapshots, and `unreadable` the error for each directory that cannot be listed.
    """

    def __init__(self) -> None:
        self.backups: list[str] = []
        self.increments: dict[str, list[ListedIncrement]] = {}
        self.remnants: list[str] = []
        self.unknown: list[str] = []
        self.unreadable: dict[str, OSError] = {}
        self._visited: set[str] = set()

    def add_tree(self, directory: str, levels: int | None = None) -> BucketFiles:
        """Adds the files in a directory, and in all or up to `levels` of subdirectories that are not hidden.

        Raises LimitExceeded.
        """
        pending = [(directory, 0)]
        while pending:
            path, depth = pending.pop()
            require_depth(directory, depth, "Name a subdirectory, or move the deepest ones away.")
            subdirectories = self._add_directory(path)
            if depth != levels:
                pending += [(subdirectory, depth + 1) for subdirectory in reversed(subdirectories)]
        return self

    def add_around(self, backup: str) -> BucketFiles:
        """Adds the files in and below a backup's directory, and in those beside it, which other hosts may have."""
        own = os.path.dirname(backup)
        self.add_tree(own, _LEVELS_BELOW_BACKUP)
        # A backup in /tmp has other users' private directories below it.
        unreadable = {
            path: error for path, error in self.unreadable.items() if path == own or _owner(path) == _owner(backup)
        }
        is_nested = os.path.basename(own) == _ENCRYPTED
        parent = os.path.dirname(os.path.dirname(own) if is_nested else own)
        for directory in self._add_directory(parent):
            self._add_directory(directory)
            self._add_directory(os.path.join(directory, _ENCRYPTED))
        # Those directories may belong to other users.
        self.unreadable = unreadable
        return self

    def _add_directory(self, directory: str) -> list[str]:
        """Adds the files in a directory, unless a link has led to it before. Returns its subdirectories."""
        real_path = os.path.realpath(directory)
        if real_path in self._visited:
            return []
        self._visited.add(real_path)
        subdirectories = []
        try:
            with os.scandir(directory) as entries:
                for entry in entries:
                    if not entry.is_dir():
                        self._add_file(entry)
                    elif not entry.name.startswith(".") and entry.name != "lost+found":
                        subdirectories.append(entry.path)
        except OSError as error:
            self.unreadable[directory] = error
        return sorted(subdirectories)

    def _add_file(self, entry: os.DirEntry[str]) -> None:
        """Sorts a file into one of the lists, or ignores it. A hidden one may be an unfinished transfer."""
        path = entry.path
        is_hidden = entry.name.startswith(".")
        entries = entries_in_name(entry.name)
        if entries and not is_hidden:
            # Only the tail is kept for each of what may be a million files.
            file = ListedIncrement._make(entries)
            self.increments.setdefault(path[: -len(file.tail)], []).append(file)
        elif not is_hidden and _is_backup(path):
            self.backups.append(path)
        elif parse_backup_name(entry.name, may_have_suffix=True) or parse_unfinished_name(entry.name):
            self.remnants.append(path)
        elif may_be_snapshot(entry.name) and entry.is_file() and not path.endswith(SUFFIX):
            self.unknown.append(path)


def _is_backup(path: str) -> bool:
    """Returns whether a file has a backup's record or name. No increment continues the saved result of a replay."""
    backup = identify_backup(path)
    if backup:
        return not backup.record.replay
    return parse_backup_name(os.path.basename(path)) is not None


def parse_location(path: str) -> Location | None:
    """Returns the directory and the cluster's label in `DIRECTORY` or `DIRECTORY@LABEL`; None for any other path."""
    if os.path.isdir(path):
        return Location(os.path.abspath(path))
    directory, _separator, label = path.rpartition("@")
    if not os.path.lexists(path) and os.path.isdir(directory) and _LABEL.fullmatch(label):
        return Location(os.path.abspath(directory), label)
    return None


def _owner(path: str) -> int | None:
    try:
        return os.stat(path).st_uid
    except OSError:
        return None
