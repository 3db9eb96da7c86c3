# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Compares the data files that an etcd process has open with those in its directories."""

from __future__ import annotations

import errno
import os
import re
import time

from ..data.data_dir import wal_directory
from ..host.proc import read_proc

_DATA_FILE = re.compile(r".*/(db|[0-9a-f]{16}-[0-9a-f]{16}[.]wal)( [(]deleted[)])?")
# etcd itself replaces the database for a defragmentation or a snapshot, and purges the WAL.
_SETTLE_SECONDS = 1.0


def detached_files(pid: int, data_dir: str, wal_dir: str) -> list[str]:
    """Returns the database and WAL paths at which the next start would not find the files that etcd has open.

    A path counts only if a second look confirms it. Raises OSError.
    """
    suspects = _detached_now(pid, data_dir, wal_dir)
    if not suspects:
        return []
    time.sleep(_SETTLE_SECONDS)
    return sorted(suspects & _detached_now(pid, data_dir, wal_dir))


def _detached_now(pid: int, data_dir: str, wal_dir: str) -> set[str]:
    """Returns the database and WAL paths that do not lead to the files of that name that the process has open."""
    try:
        open_by_name = read_proc(pid, lambda: _open_data_files(pid))
    except FileNotFoundError:
        return set()
    detached = set()
    for name, open_files in open_by_name.items():
        if name == "db":
            path = os.path.join(data_dir, "member", "snap", name)
        else:
            path = os.path.join(wal_directory(data_dir, wal_dir), name)
        if not _is_one_of(path, open_files):
            detached.add(path)
    return detached


def _open_data_files(pid: int) -> dict[str, list[os.stat_result]]:
    """Returns the stat results of the database and WAL files that a process has open, by file name.

    A name can have several, because the previous database stays open until its last reader has finished.
    """
    by_name: dict[str, list[os.stat_result]] = {}
    for descriptor in os.listdir(f"/proc/{pid}/fd"):
        link = f"/proc/{pid}/fd/{descriptor}"
        try:
            file = os.stat(link)
            match = _DATA_FILE.fullmatch(os.readlink(link))
        except OSError as error:
            # A file system that has shut down fails every request. The inspection of the disks reports that.
            if error.errno in (errno.ENOENT, errno.EIO):
                continue
            raise
        if match:
            by_name.setdefault(match[1], []).append(file)
    return by_name


def _is_one_of(path: str, files: list[os.stat_result]) -> bool:
    """Returns whether the path leads to one of the files. That is assumed if the path cannot be examined."""
    try:
        path_stat = os.stat(path)
    except OSError as error:
        # A file that cannot be read is not known to be gone.
        return not isinstance(error, (FileNotFoundError, NotADirectoryError))
    return any(os.path.samestat(path_stat, file) for file in files)
