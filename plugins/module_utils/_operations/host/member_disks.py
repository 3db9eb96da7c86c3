# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Finds out whether a directory shares its file system with the database or the WAL of a member."""

from __future__ import annotations

import contextlib
import functools
import os
import typing as t

from ..._core.discovery.launch import is_server
from .proc import open_files, pids_matching, read_proc

_DATABASE = "/member/snap/db"


class MemberFiles(t.NamedTuple):
    """The devices of a member's database and WAL, and the size of its database. `devices` is None if unknown."""

    devices: frozenset[int] | None
    database_size: int = 0


def member_at(data_dir: str, wal_dir: str = "") -> MemberFiles:
    """Describes the member with these directories, whether or not it runs."""
    database = data_dir + _DATABASE
    devices = set()
    for path in (data_dir, os.path.dirname(database), wal_dir or f"{data_dir}/member/wal"):
        with contextlib.suppress(OSError):
            devices.add(os.stat(path).st_dev)
    try:
        return MemberFiles(frozenset(devices), os.path.getsize(database))
    except OSError:
        return MemberFiles(frozenset(devices))


def running_members() -> t.Iterator[MemberFiles]:
    """Describes each etcd process on this machine, also in a container."""
    if not os.path.isdir("/proc"):
        return
    for pid in pids_matching(is_server):
        try:
            yield read_proc(pid, functools.partial(_files_of, pid, open_files(pid)))
        except FileNotFoundError:
            continue
        except OSError:
            # Only root may inspect the process of another user.
            yield MemberFiles(None)


def _files_of(pid: int, paths: t.Iterable[str]) -> MemberFiles:
    """Describes a process from the paths of its open files. Raises OSError."""
    files = [f"/proc/{pid}/root{path}" for path in paths if path.endswith((_DATABASE, ".wal"))]
    # On an overlay file system, a file may have another device than its directory.
    devices = frozenset(os.stat(os.path.dirname(file)).st_dev for file in files)
    return MemberFiles(devices, sum(os.path.getsize(file) for file in files if file.endswith(_DATABASE)))


def database_size_beside(directory: str, members: t.Iterable[MemberFiles]) -> int | None:
    """Returns the size of the largest database of the members that use, or may use, the directory's file system.

    Returns None if there is no such member. Raises OSError.
    """
    device = os.stat(directory).st_dev
    sizes = (member.database_size for member in members if member.devices is None or device in member.devices)
    return max(sizes, default=None)
