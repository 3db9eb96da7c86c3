# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Inspects the processes of a client's host."""

from __future__ import annotations

import contextlib
import os
import re
import typing as t
from dataclasses import replace

from ..._core.config.client_processes import Process
from ..host.proc import command_line, environment, proc_text
from .connections import pids, watch

# Fields of /proc/PID/stat, counted from the one after the name (proc_pid_stat(5)).
_PARENT, _TERMINAL, _STARTED = 1, 4, 19


def running_processes(addresses: t.Iterable[str], seconds: float) -> list[Process]:
    """Includes those that connected and exited meanwhile. Omits kernel threads, and this process and its ancestors."""
    own = set(_lineage(os.getpid()))
    found: dict[int, Process] = {}

    def add(pid: int, has_connected: bool = True) -> None:
        if pid not in own and pid not in found:
            with contextlib.suppress(FileNotFoundError, ProcessLookupError):
                found[pid] = _process(pid, has_connected)

    lasting = watch(addresses, seconds, add)
    for pid in pids():
        add(pid, has_connected=False)
    return [replace(one, connected=tuple(lasting.get(pid, ()))) for pid, one in sorted(found.items()) if one.command]


def _lineage(pid: int) -> t.Iterator[int]:
    """Without the first process, which in a container may be the client."""
    with contextlib.suppress(OSError):
        while pid > 1:
            yield pid
            pid = int(_stat(pid)[_PARENT])


def _process(pid: int, has_connected: bool) -> Process:
    stat, variable = _stat(pid), ""
    # Without its environment, a process is judged by its start time.
    with contextlib.suppress(PermissionError):
        variable = environment(pid).get("ETCDCTL_ENDPOINTS", "")
    return Process(
        pid,
        command_line(pid),
        started=int(stat[_STARTED]) / os.sysconf("SC_CLK_TCK"),
        unit="".join(re.findall(r"(?m)([^/]+[.]service)$", proc_text(pid, "cgroup"))[:1]),
        variable=variable,
        is_interactive=stat[_TERMINAL] != "0",
        has_connected=has_connected,
    )


def _stat(pid: int) -> list[str]:
    return proc_text(pid, "stat").rpartition(")")[2].split()
