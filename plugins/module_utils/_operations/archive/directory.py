# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Finds and deletes increments, the files with the WAL entries that were archived after a backup.

A host keeps them in its backup directory itself, so that `{directory}` and `{name}` in an off-site command mean the
same as for a backup. A command that mirrored a subdirectory would delete the off-site backups.
"""

from __future__ import annotations

import contextlib
import fcntl
import os
import typing as t

from ..._core.archive.increments import Name, parse_name
from ..host.atomic import remove

# The subdirectory with the encrypted copies, which a command may mirror.
ENCRYPTED = "encrypted"
# A backup may be in a directory with a large tree below it, such as a home directory.
_SEARCHED_LEVELS = 3


class IncrementPath(t.NamedTuple):
    """A file of archived WAL entries: its parsed name and its path."""

    name: Name
    path: str


def find_increments(
    directory: str, levels: int = _SEARCHED_LEVELS, unreadable: list[str] | None = None
) -> t.Iterator[IncrementPath]:
    """Yields the increment files in a directory and up to `levels` below it.

    Adds a warning to `unreadable` for each directory that cannot be listed.
    """
    try:
        with os.scandir(directory) as listing:
            entries = [entry for entry in listing if not entry.name.startswith(".")]
    except OSError as error:
        if unreadable is not None:
            unreadable.append(f"{directory} cannot be searched for increments: {error.strerror}.")
        return
    for entry in entries:
        name = parse_name(entry.name)
        if name:
            yield IncrementPath(name, entry.path)
        elif levels and os.path.isdir(entry.path):
            yield from find_increments(entry.path, levels - 1, unreadable)


def has_increments(backup: str) -> bool:
    """Returns whether there are increments, of any backup, in or below the directory of this backup file."""
    return any(find_increments(os.path.dirname(backup)))


def backup_file(backup_name: str) -> str:
    return f"{backup_name}.db"


def remove_orphans(directory: str, spared_backup: str = "") -> None:
    """Deletes the increments whose backup is gone, except those of the file `spared_backup`. Raises OSError."""
    kept = {*os.listdir(directory), os.path.basename(spared_backup)}
    for place in (directory, os.path.join(directory, ENCRYPTED)):
        orphans = [path for name, path in find_increments(place, levels=0) if backup_file(name.backup) not in kept]
        remove(*orphans)


@contextlib.contextmanager
def lock_directory(directory: str) -> t.Iterator[None]:
    """Holds an exclusive lock on a directory during the block.

    Waits for any other job of this host that has the lock. That job's time limit ends the wait.
    """
    with contextlib.ExitStack() as stack:
        # Some file systems have no locks. Any other problem shows when the job writes.
        with contextlib.suppress(OSError):
            descriptor = os.open(directory, os.O_RDONLY)
            stack.callback(os.close, descriptor)
            fcntl.flock(descriptor, fcntl.LOCK_EX)
        yield
