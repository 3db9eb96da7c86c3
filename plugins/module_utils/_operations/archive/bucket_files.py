# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Lists the backups and increments in a downloaded directory, by their names and records. Opens no other file."""

from __future__ import annotations

import os
import re
import typing as t

from ..._core.archive.increments import Name, parse_name
from ..._core.archive.listing import Location
from ..._core.refusals.refusal import Refusal
from ..backup.catalog import identify_backup
from ..backup.snapshot_records import SUFFIX
from ..backup.verification import path_error
from .directory import ENCRYPTED, IncrementPath

# An off-site command copies no record, and may add a prefix.
_BACKUP = re.compile(r"\d{4}-\d\d-\d\dT\d\d-\d\d-\d\dZ(?:_\d+)?\.db(?:\.age)?\Z")
_LABEL = re.compile(r"[0-9a-f]{1,16}(-\S+)?")


class File(t.NamedTuple):
    """An increment with the entries `first` to `last`. `tail` is the part of its path after the stem of its series."""

    first: int
    last: int
    tail: str

    def found(self, stem: str) -> IncrementPath:
        path = stem + self.tail
        return IncrementPath(t.cast(Name, parse_name(path)), path)


class BucketFiles:
    """The files of some directories. `increments` has each series under its stem: its paths up to the member ID.

    `unknown` has the files that are neither backups nor increments, and `unreadable` a refusal for each directory that
    cannot be listed.
    """

    def __init__(self) -> None:
        self.backups: list[str] = []
        self.increments: dict[str, list[File]] = {}
        self.unknown: list[str] = []
        self.unreadable: list[Refusal] = []
        self._visited: set[str] = set()

    def add_tree(self, directory: str) -> BucketFiles:
        """Adds the files in and below a directory, except hidden ones."""
        for subdirectory in self._add_directory(directory):
            self.add_tree(subdirectory)
        return self

    def add_neighbors(self, backup: str) -> BucketFiles:
        """Adds the files beside a backup, and those in the directories beside its own, which other hosts may have."""
        own = os.path.dirname(backup)
        is_nested = os.path.basename(own) == ENCRYPTED
        parent = os.path.dirname(os.path.dirname(own) if is_nested else own)
        for directory in (own, *self._add_directory(parent)):
            self._add_directory(directory)
            self._add_directory(os.path.join(directory, ENCRYPTED))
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
                    if entry.name.startswith(".") or entry.name == "lost+found":
                        continue
                    if entry.is_dir():
                        subdirectories.append(entry.path)
                    else:
                        self._add_file(entry.path, entry.name)
        except OSError as error:
            self.unreadable.append(path_error(directory, error).refusal)
        return sorted(subdirectories)

    def _add_file(self, path: str, file_name: str) -> None:
        name = parse_name(file_name)
        if name:
            # Only the tail is kept for each of what may be a million files.
            end = path.rindex(".", 0, path.rindex(".increment"))
            self.increments.setdefault(path[:end], []).append(File(name.first, name.last, path[end:]))
        elif not file_name.endswith(SUFFIX):
            self._add_other_file(path)

    def _add_other_file(self, path: str) -> None:
        """Adds a file that may be a backup. The saved result of a replay is none, because no increment continues it."""
        backup = identify_backup(path)
        if backup and backup.record.replay:
            return
        if backup or _BACKUP.search(path):
            self.backups.append(path)
        else:
            self.unknown.append(path)


def parse_location(path: str) -> Location | None:
    """Returns the directory and the cluster's label in `DIRECTORY` or `DIRECTORY@LABEL`; None for any other path."""
    if os.path.isdir(path):
        return Location(os.path.abspath(path))
    directory, _separator, label = path.rpartition("@")
    if not os.path.lexists(path) and os.path.isdir(directory) and _LABEL.fullmatch(label):
        return Location(os.path.abspath(directory), label)
    return None
