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
from ..host.proc import all_pids, command_line, environment, proc_text, read_stat
from .connections import watch_connections


def running_processes(addresses: t.Iterable[str], seconds: float) -> list[Process]:
    """Returns the host's processes, after watching up to `seconds` for connections to the members' `addresses`.

    Includes processes that connected and exited meanwhile. Omits kernel threads, and this process and its ancestors.
    """
    own_pids = set(_with_ancestors(os.getpid()))
    processes: dict[int, Process] = {}

    def add(pid: int, has_connected: bool = True) -> None:
        if pid not in own_pids and pid not in processes:
            with contextlib.suppress(FileNotFoundError, ProcessLookupError):
                processes[pid] = _read_process(pid, has_connected)

    addresses_by_pid = watch_connections(addresses, seconds, add)
    for pid in all_pids():
        add(pid, has_connected=False)
    return [
        replace(process, connected=tuple(addresses_by_pid.get(pid, ())))
        for pid, process in sorted(processes.items())
        if process.command
    ]


def _with_ancestors(pid: int) -> t.Iterator[int]:
    """Yields a PID and those of its ancestors, except PID 1, which in a container may be an etcd client."""
    with contextlib.suppress(OSError):
        while pid > 1:
            yield pid
            pid = read_stat(pid).parent


def _read_process(pid: int, has_connected: bool) -> Process:
    """Reads a process's command, start time, systemd unit and ETCDCTL_ENDPOINTS from /proc."""
    stat = read_stat(pid)
    etcdctl_endpoints = ""
    # Without its environment, a process is judged by its start time.
    with contextlib.suppress(PermissionError):
        etcdctl_endpoints = environment(pid).get("ETCDCTL_ENDPOINTS", "")
    return Process(
        pid,
        command_line(pid),
        started=stat.started,
        unit=_service_name(pid),
        variable=etcdctl_endpoints,
        is_interactive=stat.terminal != 0,
        has_connected=has_connected,
    )


def _service_name(pid: int) -> str:
    """Returns the systemd service in whose cgroup a process runs; empty if there is none."""
    match = re.search(r"(?m)([^/]+[.]service)$", proc_text(pid, "cgroup"))
    return match[1] if match else ""
