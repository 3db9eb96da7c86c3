# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reads the state, binary, arguments, environment and open files of a process from /proc."""

from __future__ import annotations

import contextlib
import os
import re
import time
import typing as t

from ..._formats.bounded import read_bytes
from .digest import file_digest

Value = t.TypeVar("Value")
# The kernel appends this to the path of a running binary that was replaced.
_REPLACED = " (deleted)"

_EXEC_SECONDS = 2.0
_POLL_SECONDS = 0.01


class ProcessStat(t.NamedTuple):
    """Fields of /proc/PID/stat (proc_pid_stat(5)). `start_ticks` is the start time in clock ticks since the boot."""

    state: str
    parent: int
    terminal: int
    start_ticks: int

    @property
    def started(self) -> float:
        """The start time in seconds since the boot."""
        return self.start_ticks / os.sysconf("SC_CLK_TCK")


def read_stat(pid: int, proc: str = "/proc") -> ProcessStat:
    """Reads the state of a process. `proc` is the mount point of procfs. Raises OSError."""
    # The fields follow the command name, which is in parentheses and may contain any byte.
    fields = read_bytes(f"{proc}/{pid}/stat").rpartition(b")")[2].split()
    if not fields:
        raise ProcessLookupError(f"process {pid} has exited")
    return ProcessStat(fields[0].decode(), parent=int(fields[1]), terminal=int(fields[4]), start_ticks=int(fields[19]))


def state_and_age(pid: int) -> tuple[str, float]:
    """Returns a process's state letter and its age in seconds. The state is empty if there is no such process."""
    try:
        stat = read_stat(pid)
    except OSError:
        return "", 0.0
    return stat.state, max(time.clock_gettime(time.CLOCK_BOOTTIME) - stat.started, 0.0)


def read_status(pid: int) -> dict[str, list[str]]:
    """Returns the words of each line in /proc/PID/status, by its label. Raises OSError."""
    lines = (line.partition(":") for line in proc_text(pid, "status").split("\n"))
    return {label: value.split() for label, _colon, value in lines}


def all_pids() -> list[int]:
    return sorted(map(int, filter(str.isdecimal, os.listdir("/proc"))))


def replaced_binary(pid: int) -> str:
    """Returns the path of a process's binary if the file there is now missing or different; otherwise empty."""
    try:
        link = link_target(pid, "exe")
        if not link.endswith(_REPLACED):
            return ""
        path = link[: -len(_REPLACED)]
        if os.path.isfile(path) and file_digest(path) == read_proc(pid, lambda: file_digest(f"/proc/{pid}/exe")):
            return ""
        return path
    except FileNotFoundError:
        return ""


def is_executed(path: str) -> bool:
    """Returns whether a process runs the file that is at this path now."""
    for pid in all_pids():
        with contextlib.suppress(OSError):
            if link_target(pid, "exe") == path:
                return True
    return False


def open_binary(pid: int) -> t.BinaryIO:
    """Opens the binary that a process runs, even if its file was deleted."""
    return read_proc(pid, lambda: open(f"/proc/{pid}/exe", "rb"))


def command_line(pid: int) -> list[str]:
    """Returns the program and arguments of a process; empty if it is exiting. Raises FileNotFoundError."""
    return read_proc(pid, lambda: read_bytes(f"/proc/{pid}/cmdline")).decode("utf-8", "replace").split("\0")[:-1]


def environment(pid: int) -> dict[str, str]:
    """Returns the environment variables of a process. If a variable occurs twice, the first counts, as in Go."""
    entries = read_proc(pid, lambda: read_bytes(f"/proc/{pid}/environ")).decode("utf-8", "replace").split("\0")
    return {name: value for name, _equals, value in (entry.partition("=") for entry in reversed(entries))}


def proc_text(pid: int, name: str) -> str:
    return read_bytes(f"/proc/{pid}/{name}").decode("utf-8", "replace")


def pids_matching(accepts: t.Callable[[t.Sequence[str]], bool]) -> list[int]:
    """Returns the PIDs of the processes for whose command line `accepts` returns true."""
    pids = []
    for pid in all_pids():
        with contextlib.suppress(OSError):
            command = command_line(pid)
            if command and accepts(command):
                pids.append(pid)
    return pids


def control_group(pid: int) -> str:
    """Returns the cgroup path of a process, in the hierarchy that systemd uses. Raises OSError."""
    groups = dict(re.findall(r"(?m)^\d+:([^:]*):(.*)$", proc_text(pid, "cgroup")))
    return str(groups.get("name=systemd", groups.get("", "")))


def link_target(pid: int, name: str) -> str:
    return read_proc(pid, lambda: os.readlink(f"/proc/{pid}/{name}"))


def former_path(pid: int, name: str) -> str:
    """Returns the target of the link /proc/PID/NAME, without the suffix that marks a deleted target."""
    return re.sub(r" \(deleted\)$", "", link_target(pid, name))


def open_files(pid: int) -> set[str]:
    """Returns the targets of a process's file descriptors: paths, and names such as `socket:[123]`."""

    def read() -> set[str]:
        links = set()
        for descriptor in os.listdir(f"/proc/{pid}/fd"):
            with contextlib.suppress(FileNotFoundError):
                links.add(os.readlink(f"/proc/{pid}/fd/{descriptor}"))
        return links

    return read_proc(pid, read)


def read_proc(pid: int, read: t.Callable[[], Value]) -> Value:
    """Returns the result of `read`, which reads /proc/PID. If permission is denied, retries as the process's owner.

    In a container, even root cannot read another user's process environment. If a process has capabilities, its owner
    cannot. Raises FileNotFoundError if the process has exited, whichever error the kernel reports for that.
    """
    try:
        try:
            return read()
        except PermissionError:
            _wait_for_exec(pid)
            with _as_process_owner(pid):
                return read()
    except (PermissionError, ProcessLookupError) as error:
        if has_exited(pid):
            raise FileNotFoundError(f"process {pid} has exited") from error
        raise


def _wait_for_exec(pid: int) -> None:
    """Waits until a process that systemd is starting executes its program; before that, its owner cannot read it.

    systemd puts the name of such a process in parentheses. Its own helpers, such as (sd-pam), keep that form.
    """
    deadline = time.monotonic() + _EXEC_SECONDS
    while time.monotonic() < deadline:
        name = read_bytes(f"/proc/{pid}/comm")
        if not name.startswith(b"(") or name.startswith(b"(sd-"):
            return
        time.sleep(_POLL_SECONDS)


def has_exited(pid: int) -> bool:
    """Returns whether a process is gone, exiting or a zombie. Raises OSError."""
    try:
        # An exiting process stays in /proc for a moment, with an empty command line.
        return not read_bytes(f"/proc/{pid}/cmdline")
    except (FileNotFoundError, ProcessLookupError):
        return True


@contextlib.contextmanager
def _as_process_owner(pid: int) -> t.Iterator[None]:
    """Switches temporarily to the user and group of a process. Does nothing unless the caller is root."""
    owner = os.stat(f"/proc/{pid}")
    user = os.geteuid()
    group = os.getegid()
    if user != 0:
        yield
        return
    os.setegid(owner.st_gid)
    os.seteuid(owner.st_uid)
    try:
        yield
    finally:
        os.seteuid(user)
        os.setegid(group)
