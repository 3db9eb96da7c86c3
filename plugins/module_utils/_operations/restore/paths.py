# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Resolves the directories that a restore replaces, and refuses those that it cannot rename."""

from __future__ import annotations

import os
import typing as t

from ..._core.refusals import terms
from ..._core.refusals.advice import Text, advise
from ..._core.refusals.refusal import PATH_UNUSABLE, Refusal
from ..cluster.exceptions import Refused
from ..data.data_dir import STAGED_SUFFIX, has_wal, real_directories
from ..host.mounts import read_mounts

_DATA_DIR = terms.option("data_dir")
_WAL_DIR = terms.option("wal_dir")


class Layout(t.NamedTuple):
    """The directories of a member.

    `data_dir` and `wal_dir` are as the user gave them. `member` and `wal` are the member directory and the WAL
    directory, with symbolic links resolved.
    """

    data_dir: str
    wal_dir: str
    member: str
    wal: str

    @property
    def has_separate_wal(self) -> bool:
        return self.wal != os.path.join(self.member, "wal")

    @property
    def has_linked_wal(self) -> bool:
        """Whether etcd finds the WAL through a symbolic link at member/wal."""
        parent, name = os.path.split(self.wal_dir or os.path.join(self.member, "wal"))
        return self.has_separate_wal and os.path.realpath(parent) == self.member and name == "wal"

    @property
    def replaced(self) -> tuple[str, ...]:
        """The directories that a restore replaces, in the order of their replacement."""
        if self.has_separate_wal:
            # The WAL comes last, because the role's unit does not start etcd without it.
            return (self.member, self.wal)
        return (self.member,)

    @property
    def staged_wal(self) -> str:
        """The directory in which a restore writes the new WAL before moving it into place."""
        if self.has_separate_wal:
            return self.wal + STAGED_SUFFIX
        return os.path.join(self.member + STAGED_SUFFIX, "wal")

    @property
    def database(self) -> str:
        return os.path.join(self.member, "snap", "db")


def resolve_layout(data_dir: str, wal_dir: str) -> Layout:
    """Returns a member's directories, both as given and with symbolic links resolved."""
    return Layout(data_dir, wal_dir, *real_directories(data_dir, wal_dir))


def require_replaceable(layout: Layout, snapshot: str) -> None:
    """Refuses directories that a restore of this snapshot file cannot safely replace. Raises Refused and OSError."""
    problems = [*_path_problems(layout, snapshot), *_rename_problems(layout)]
    if problems:
        problem, next_step = problems[0]
        raise Refused(Refusal(PATH_UNUSABLE, problem, next_step))


def nearest_existing(path: str) -> str:
    """Returns the resolved path if it exists, or else its closest ancestor that does."""
    path = os.path.realpath(path)
    while not os.path.lexists(path):
        path = os.path.dirname(path)
    return path


def _path_problems(layout: Layout, snapshot: str) -> t.Iterator[tuple[str, Text]]:
    """Yields a problem and its next step for each path that is broken, or whose replacement would take other files."""
    if os.path.islink(layout.data_dir) and not os.path.exists(layout.data_dir):
        yield f"{layout.data_dir} is a broken symbolic link", "Mount the disk, or create the target of the link."
    if os.path.realpath(snapshot) == layout.database:
        yield f"{snapshot} is the database that the restore replaces", "Copy it elsewhere, and restore the copy."
    if layout.has_separate_wal:
        use_own_directory = advise("Set {} to a directory that holds only the WAL.", _WAL_DIR)
        if _contains(layout.member, layout.wal):
            yield (
                f"{layout.wal} is in {layout.member}, which is replaced as a whole",
                advise("Set {} to a directory outside it.", _WAL_DIR),
            )
        if _contains(layout.wal, layout.member):
            yield f"the WAL directory {layout.wal} contains the data directory", use_own_directory
        if _has_only_other_files(layout.wal):
            yield f"{layout.wal} contains other files and no WAL", use_own_directory


def _rename_problems(layout: Layout) -> t.Iterator[tuple[str, Text]]:
    """Yields a problem and its next step for each directory that cannot be replaced by renaming it."""
    for directory in layout.replaced:
        existing = nearest_existing(directory)
        if not os.path.isdir(existing):
            yield f"{existing} is not a directory", advise("Correct {} or {}.", _DATA_DIR, _WAL_DIR)
        for mount in _mount_points():
            if _contains(directory, mount):
                yield (
                    f"{mount} is a mount point, so {directory} cannot be replaced by renaming it",
                    advise(
                        "Mount the disk at {}, or set {} to a subdirectory of a mount point outside member.",
                        _DATA_DIR,
                        _WAL_DIR,
                    ),
                )


def _has_only_other_files(wal: str) -> bool:
    """Returns whether a supposed WAL directory has no WAL, but has files that etcd has not left there."""
    if not os.path.isdir(wal) or has_wal(wal):
        return False
    return any(not name.endswith((".tmp", ".broken")) for name in os.listdir(wal))


def _contains(directory: str, path: str) -> bool:
    """Returns whether `path` is the directory itself or lies below it."""
    return os.path.commonpath((directory, path)) == directory


def _mount_points() -> list[str]:
    return [mount.point for mount in read_mounts()]
