# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# Note that this module util is **PRIVATE** to the collection. It can have breaking changes at any time.
# Do not use this from other collections or standalone plugins/modules!
"""Finds the etcd processes on the host, and their containers."""

from __future__ import annotations

import contextlib
import os
import re
import typing as t

from ..._core.config.sources import process_settings
from ..._core.discovery.containers import ENGINES, Container, is_engine
from ..._core.discovery.evidence import Neighbor, Process, service_of
from ..._core.discovery.launch import Launch, is_server
from ..._core.discovery.mounts import host_directories
from ..host.proc import command_line, environment, proc_text, read_proc
from ..host.programs import Runner
from ..host.throwaway import UNREACHABLE_URL

_ENGINE_SECONDS = "10"


def pids_of(accepts: t.Callable[[t.Sequence[str]], bool]) -> list[int]:
    """The processes whose command line is accepted."""
    found = []
    for pid in map(int, filter(str.isdecimal, os.listdir("/proc"))):
        with contextlib.suppress(OSError):
            command = command_line(pid)
            found += [pid] if command and accepts(command) else []
    return found


def all_processes() -> list[Neighbor]:
    """Omits kernel threads, and processes that exit meanwhile."""
    found = []
    for pid in map(int, filter(str.isdecimal, os.listdir("/proc"))):
        with contextlib.suppress(OSError):
            command = tuple(command_line(pid))
            found += [Neighbor(pid, control_group(pid), command)] if command else []
    return found


def control_group(pid: int) -> str:
    """The path in the hierarchy that systemd uses. Raises OSError."""
    groups = dict(re.findall(r"(?m)^\d+:([^:]*):(.*)$", proc_text(pid, "cgroup")))
    return str(groups.get("name=systemd", groups.get("", "")))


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


def with_servers(main: int) -> list[int]:
    """A service's main process, which may be a script, and the etcd processes of that service."""
    found = [main]
    for pid in pids_of(is_server):
        with contextlib.suppress(OSError):
            group = control_group(main)
            found += [pid] if service_of(group) and control_group(pid) == group else []
    return found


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
    mounts = host_directories(proc_text(pid, "mountinfo"), proc_text(os.getpid(), "mountinfo"))
    launch = Launch(found.command[1:], environment(pid), _former_path(pid, "cwd"), mounts)
    database = _open_data_dir(pid) if "config-file" in process_settings(launch.arguments, launch.environment) else ""
    return Process(
        pid,
        uid=int(re.findall(r"(?m)^Uid:\s*(\d+)", proc_text(pid, "status"))[0]),
        group=found.group,
        binary=launch.host_path(_former_path(pid, "exe")),
        launch=launch,
        data_dir=database and launch.host_path(database),
        shares_network=_link(pid, "ns/net") == os.readlink("/proc/self/ns/net"),
    )


def _open_data_dir(pid: int) -> str:
    """The data directory whose database the process has open; empty if there is none yet."""
    for descriptor in read_proc(pid, lambda: os.listdir(f"/proc/{pid}/fd")):
        with contextlib.suppress(FileNotFoundError):
            found = re.fullmatch(r"(.*)/member/snap/db( [(]deleted[)])?", _link(pid, f"fd/{descriptor}"))
            if found:
                return found[1]
    return ""


def _former_path(pid: int, name: str) -> str:
    """The target of a link, even if that was deleted."""
    return re.sub(r" \(deleted\)$", "", _link(pid, name))


def _link(pid: int, name: str) -> str:
    return read_proc(pid, lambda: os.readlink(f"/proc/{pid}/{name}"))
