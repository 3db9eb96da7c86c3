# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reads how a running etcd was started. The rules in `_core/discovery/launch.py` derive its settings from that."""

from __future__ import annotations

import contextlib
import re

from ..._core.config.sources import Settings
from ..._core.discovery.evidence import service_of
from ..._core.discovery.launch import Launch, is_server, settings_without_file
from ..._core.discovery.mounts import host_directories
from .mounts import read_mounts
from .proc import command_line, control_group, environment, former_path, open_files, pids_matching

_DATABASE = re.compile(r"(.*)/member/snap/db( [(]deleted[)])?")


def launch_of(pid: int) -> Launch:
    """Returns a process's arguments, environment, working directory and mounts.

    Raises FileNotFoundError if it has exited, or another OSError.
    """
    variables = environment(pid)
    arguments = tuple(command_line(pid)[1:])
    directory = former_path(pid, "cwd")
    try:
        mounts = host_directories(read_mounts(pid), read_mounts())
    except OSError:
        # The kernel reports an exit with various errors here. This raises the usual one.
        former_path(pid, "cwd")
        raise
    return Launch(arguments, variables, directory, mounts)


def running_launch(main_pid: int) -> Launch | None:
    """Returns how the etcd of the service with this main process was started; None if none runs. Raises OSError."""
    try:
        pid = _etcd_pid_in_service(main_pid)
        return launch_of(pid) if pid else None
    except FileNotFoundError:
        return None


def running_settings(main_pid: int) -> Settings:
    """Returns the effective settings of the etcd in the service with this main process. Raises OSError.

    They are empty if no etcd runs, or if they are in a configuration file, which only discovery can parse.
    """
    launch = running_launch(main_pid)
    return settings_without_file(launch) if launch else {}


def _etcd_pid_in_service(main_pid: int) -> int:
    """Returns the PID of etcd in the service with this main process; 0 if there is none or more than one."""
    if is_server(command_line(main_pid)) or open_data_dir(main_pid):
        return main_pid
    # The main process may be a script, whose own arguments and variables may not be those of etcd.
    servers = main_and_etcd_pids(main_pid)[1:]
    return servers[0] if len(servers) == 1 else 0


def main_and_etcd_pids(main_pid: int) -> list[int]:
    """Returns the PID of a service's main process, which may be a script, and then those of its etcd processes.

    A main process that is etcd itself can be listed twice.
    """
    pids = [main_pid]
    for pid in pids_matching(is_server):
        with contextlib.suppress(OSError):
            group = control_group(main_pid)
            if service_of(group) and control_group(pid) == group:
                pids.append(pid)
    return pids


def open_data_dir(pid: int) -> str:
    """Returns the data directory whose database the process has open; empty if there is none yet."""
    for path in sorted(open_files(pid)):
        match = _DATABASE.fullmatch(path)
        if match:
            return match[1]
    return ""
