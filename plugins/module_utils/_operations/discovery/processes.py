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
from ..._core.discovery.evidence import Neighbor, Process
from ..._core.discovery.launch import is_server
from ..host.etcd_process import launch_of, open_data_dir
from ..host.proc import command_line, control_group, former_path, link_target, pids_of, proc_text, read_proc
from ..host.programs import Runner
from ..host.throwaway import UNREACHABLE_URL

_ENGINE_SECONDS = "10"


def all_processes() -> list[Neighbor]:
    """Omits kernel threads, and processes that exit meanwhile."""
    found = []
    for pid in map(int, filter(str.isdecimal, os.listdir("/proc"))):
        with contextlib.suppress(OSError):
            command = tuple(command_line(pid))
            found += [Neighbor(pid, control_group(pid), command)] if command else []
    return found


def etcd_processes(processes: t.Iterable[Neighbor]) -> list[Process]:
    """Omits processes that exit meanwhile, and the collection's own temporary ones."""
    found = []
    for one in (one for one in processes if is_server(one.command)):
        try:
            found.append(_process(one))
        except (FileNotFoundError, ProcessLookupError):
            continue
        except OSError as error:
            found.append(Process(one.pid, group=one.group, problem=f"its process cannot be read: {error.strerror}"))
    return [one for one in found if one.launch.environment.get("HTTP_PROXY") != UNREACHABLE_URL]


def has_exited(pid: int) -> bool:
    """A zombie has exited too. Raises OSError."""
    try:
        return not command_line(pid)
    except (FileNotFoundError, ProcessLookupError):
        return True


def with_container(process: Process, programs: t.Iterable[str], run: Runner) -> Process:
    """Asks the engines among `programs`, which the host's units run, for the name and the image of the container."""
    engines = {program.rpartition("/")[2] for program in programs if is_engine(program)}
    for container_id in re.findall("[0-9a-f]{64}", process.group)[-1:]:
        for engine in (one for one in ENGINES if one in engines):
            inspect = ["container", "inspect", "--format={{.Name}} {{.Config.Image}}", container_id]
            code, output, _errors = run(["timeout", _ENGINE_SECONDS, engine, *inspect])
            if code == 0 and len(output.split()) == 2:
                return process._replace(container=Container(container_id, *output.lstrip("/").split()))
    return process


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


def _process(found: Neighbor) -> Process:
    pid = found.pid
    launch = launch_of(pid)
    has_file = CONFIG_FILE in process_settings(launch.arguments, launch.environment)
    database = open_data_dir(pid) if has_file else ""
    return Process(
        pid,
        uid=int(re.findall(r"(?m)^Uid:\s*(\d+)", proc_text(pid, "status"))[0]),
        group=found.group,
        binary=launch.host_path(former_path(pid, "exe")),
        launch=launch,
        data_dir=database and launch.host_path(database),
        shares_network=link_target(pid, "ns/net") == os.readlink("/proc/self/ns/net"),
    )
