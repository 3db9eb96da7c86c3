# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Compares the data files that an etcd process has open with those in its directories."""

from __future__ import annotations

import contextlib
import os
import re
import time

from ..data.data_dir import wal_directory
from ..host.proc import read_proc

_DATA_FILE = re.compile(r".*/(db|[0-9a-f]{16}-[0-9a-f]{16}[.]wal)( [(]deleted[)])?")
# etcd itself replaces the database for a defragmentation or a snapshot, and purges the WAL.
_SETTLE_SECONDS = 1.0


def detached_files(pid: int, data_dir: str, wal_dir: str) -> list[str]:
    """The paths at which the next start would not find what the process writes to. Raises OSError."""
    first = _detached(pid, data_dir, wal_dir)
    if first:
        time.sleep(_SETTLE_SECONDS)
    return sorted(first and first & _detached(pid, data_dir, wal_dir))


def _detached(pid: int, data_dir: str, wal_dir: str) -> set[str]:
    try:
        held = read_proc(pid, lambda: _open_files(pid))
    except FileNotFoundError:
        return set()
    directories = {"db": os.path.join(data_dir, "member", "snap")}
    paths = {os.path.join(directories.get(name, wal_directory(data_dir, wal_dir)), name): name for name in held}
    return {path for path, name in paths.items() if not _is_one_of(path, held[name])}


def _open_files(pid: int) -> dict[str, list[os.stat_result]]:
    """By file name. The previous database stays open until its last reader has finished."""
    found: dict[str, list[os.stat_result]] = {}
    for link in (f"/proc/{pid}/fd/{descriptor}" for descriptor in os.listdir(f"/proc/{pid}/fd")):
        with contextlib.suppress(FileNotFoundError):
            file, match = os.stat(link), _DATA_FILE.fullmatch(os.readlink(link))
            if match:
                found.setdefault(match[1], []).append(file)
    return found


def _is_one_of(path: str, files: list[os.stat_result]) -> bool:
    try:
        found = os.stat(path)
    except OSError as error:
        # A file that cannot be read is not known to be gone.
        return not isinstance(error, (FileNotFoundError, NotADirectoryError))
    return any(os.path.samestat(found, file) for file in files)
