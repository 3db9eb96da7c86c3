# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Finds and deletes increments, the files with the WAL entries that were archived after a backup.

A host keeps them in its backup directory, beside the backups that they continue.
"""

from __future__ import annotations

import contextlib
import fcntl
import os
import typing as t

from ..._core.archive.increments import IncrementPath, parse_name
from ..._core.backup.names import backups_by_short_name
from ..host.atomic import remove


def find_increments(directory: str) -> t.Iterator[IncrementPath]:
    """Yields the increment files in a host's directory, if that exists. Raises OSError."""
    for file_name in _file_names(directory):
        name = parse_name(file_name)
        if name:
            yield IncrementPath(name, os.path.join(directory, file_name))


def _file_names(directory: str) -> list[str]:
    try:
        return [name for name in os.listdir(directory) if not name.startswith(".")]
    except FileNotFoundError:
        return []


def remove_orphans(directory: str, spared_backup: str = "") -> None:
    """Deletes the increments whose backup is gone, except those of the file `spared_backup`. Raises OSError."""
    kept = backups_by_short_name([*os.listdir(directory), os.path.basename(spared_backup)])
    remove(*(path for name, path in find_increments(directory) if name.backup not in kept))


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
