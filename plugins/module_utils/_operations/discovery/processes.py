# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Finds the etcd processes on the host, and their containers."""

from __future__ import annotations

import contextlib
import os
import re
import typing as t

from ..._core.config.sources import CONFIG_FILE, process_settings
from ..._core.discovery.containers import ENGINES, Container, is_engine
from ..._core.discovery.evidence import HostProcess, Process
from ..._core.discovery.launch import is_server
from ..host.etcd_process import launch_of, open_data_dir
from ..host.proc import (
    all_pids,
    command_line,
    control_group,
    former_path,
    link_target,
    pids_matching,
    read_proc,
    read_status,
)
from ..host.programs import Runner
from ..host.throwaway import UNREACHABLE_URL

_ENGINE_SECONDS = "10"


def all_processes() -> list[HostProcess]:
    """Returns the host's processes, except kernel threads and those that exit meanwhile."""
    processes = []
    for pid in all_pids():
        with contextlib.suppress(OSError):
            command = tuple(command_line(pid))
            if command:
                processes.append(HostProcess(pid, control_group(pid), command))
    return processes


def etcd_processes(processes: t.Iterable[HostProcess]) -> list[Process]:
    """Returns the details of the etcd servers among the processes, except those that exit meanwhile."""
    servers = []
    for process in processes:
        if not is_server(process.command):
            continue
        try:
            servers.append(_read_etcd_process(process))
        except (FileNotFoundError, ProcessLookupError):
            continue
        except OSError as error:
            problem = f"its process cannot be read: {error.strerror}"
            servers.append(Process(process.pid, group=process.group, problem=problem))
    # This proxy marks the collection's own temporary etcd processes.
    return [server for server in servers if server.launch.environment.get("HTTP_PROXY") != UNREACHABLE_URL]


def with_container(process: Process, programs: t.Iterable[str], run: Runner) -> Process:
    """Returns the process with the ID, name and image of its container; unchanged if no container is found.

    Asks only the container engines among `programs`, which are the programs that the host's units run.
    """
    used_engines = {program.rpartition("/")[2] for program in programs if is_engine(program)}
    ids_in_cgroup = re.findall("[0-9a-f]{64}", process.group)
    if not ids_in_cgroup:
        return process
    container_id = ids_in_cgroup[-1]
    inspect = ["container", "inspect", "--format={{.Name}} {{.Config.Image}}", container_id]
    for engine in ENGINES:
        if engine not in used_engines:
            continue
        code, output, _errors = run(["timeout", _ENGINE_SECONDS, engine, *inspect])
        if code == 0 and len(output.split()) == 2:
            return process._replace(container=Container(container_id, *output.lstrip("/").split()))
    return process


def database_holder(data_dir: str) -> int:
    """Returns the PID of the etcd process that has the data directory's database open, or 0 if none has."""
    for pid in pids_matching(is_server):
        with contextlib.suppress(OSError):
            if _has_open(pid, os.stat(os.path.join(data_dir, "member", "snap", "db"))):
                return pid
    return 0


def _has_open(pid: int, file: os.stat_result) -> bool:
    """Returns whether a process has a descriptor for the file with this stat result. Raises OSError."""

    def search() -> bool:
        for descriptor in os.listdir(f"/proc/{pid}/fd"):
            with contextlib.suppress(FileNotFoundError):
                if os.path.samestat(os.stat(f"/proc/{pid}/fd/{descriptor}"), file):
                    return True
        return False

    return read_proc(pid, search)


def _read_etcd_process(process: HostProcess) -> Process:
    """Reads an etcd process's user, binary, arguments and environment from /proc. Raises OSError.

    The data directory is set only if the process uses a configuration file.
    """
    pid = process.pid
    launch = launch_of(pid)
    has_config_file = CONFIG_FILE in process_settings(launch.arguments, launch.environment)
    data_dir = open_data_dir(pid) if has_config_file else ""
    if data_dir:
        data_dir = launch.host_path(data_dir)
    return Process(
        pid,
        uid=int(read_status(pid)["Uid"][0]),
        group=process.group,
        binary=launch.host_path(former_path(pid, "exe")),
        launch=launch,
        data_dir=data_dir,
        shares_network=link_target(pid, "ns/net") == os.readlink("/proc/self/ns/net"),
    )
