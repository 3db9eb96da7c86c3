# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# Note that this module util is **PRIVATE** to the collection. It can have breaking changes at any time.
# Do not use this from other collections or standalone plugins/modules!
"""Finds the etcd processes in the host's network."""

from __future__ import annotations

import contextlib
import os
import re
import typing as t

from ..._core.discovery.instance import Process
from ..._core.discovery.launch import Launch, is_server
from ..._core.discovery.mounts import host_directories
from ..host.service import command_line, environment, read_proc
from ..host.throwaway import UNREACHABLE_URL


def pids_of(accepts: t.Callable[[t.Sequence[str]], bool]) -> list[int]:
    """The processes whose command line is accepted."""
    found = []
    for pid in map(int, filter(str.isdecimal, os.listdir("/proc"))):
        with contextlib.suppress(OSError):
            command = command_line(pid)
            found += [pid] if command and accepts(command) else []
    return found


def etcd_processes() -> list[Process]:
    """Omits processes that exit meanwhile or cannot be inspected, and the collection's own temporary ones."""
    found = []
    for pid in pids_of(is_server):
        with contextlib.suppress(OSError):
            if _link(pid, "ns/net") == os.readlink("/proc/self/ns/net"):
                found.append(_process(pid))
    return [one for one in found if one.launch.environment.get("HTTP_PROXY") != UNREACHABLE_URL]


def owner_of(path: str) -> int:
    """The user ID of a file; that of root if it cannot be found."""
    with contextlib.suppress(OSError):
        return os.stat(path).st_uid
    return 0


def database_holder(data_dir: str) -> int:
    """The etcd process that has the database open, or 0."""
    for pid in pids_of(is_server):
        with contextlib.suppress(OSError):
            if _has_open(pid, os.stat(os.path.join(data_dir, "member", "snap", "db"))):
                return pid
    return 0


def _has_open(pid: int, file: os.stat_result) -> bool:
    def search() -> bool:
        for descriptor in os.listdir(f"/proc/{pid}/fd"):
            with contextlib.suppress(FileNotFoundError):
                if os.path.samestat(os.stat(f"/proc/{pid}/fd/{descriptor}"), file):
                    return True
        return False

    return read_proc(pid, search)


def _process(pid: int) -> Process:
    mounts = host_directories(_text(pid, "mountinfo"), _text(os.getpid(), "mountinfo"))
    launch = Launch(tuple(command_line(pid)[1:]), environment(pid), _link(pid, "cwd"), mounts)
    return Process(
        pid,
        parent=int(_text(pid, "stat").rpartition(")")[2].split()[1]),
        uid=int(re.findall(r"(?m)^Uid:\s*(\d+)", _text(pid, "status"))[0]),
        service="".join(re.findall(r"(?m)([^/]+[.]service)$", _text(pid, "cgroup"))[:1]),
        binary=launch.host_path(re.sub(r" \(deleted\)$", "", _link(pid, "exe"))),
        launch=launch,
    )


def _link(pid: int, name: str) -> str:
    return read_proc(pid, lambda: os.readlink(f"/proc/{pid}/{name}"))


def _text(pid: int, name: str) -> str:
    with open(f"/proc/{pid}/{name}", encoding="utf-8", errors="replace") as file:
        return file.read()
