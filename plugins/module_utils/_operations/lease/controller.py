# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Identifies the current Ansible run, and detects dead runs on the same controller."""

from __future__ import annotations

import hashlib
import os
import pwd
import socket
import time
import typing as t
from dataclasses import dataclass

from ..._core.deploy.run_lease import Holder
from ..._formats.bounded import read_bytes
from ..host.proc import read_stat

_DEAD_STATES = ("Z", "X", "x")


@dataclass(frozen=True)
class Processes:
    """The process table of the Ansible controller. `proc` is the mount point of procfs."""

    proc: str = "/proc"

    def pid_scope(self) -> tuple[str, str]:
        """Returns the boot ID and PID namespace in which process IDs are valid, or empty strings if unknown.

        If they are unknown, as on systems other than Linux, dead runs cannot be detected and their leases must expire.
        """
        try:
            if os.readlink(f"{self.proc}/self") != str(os.getpid()):
                return "", ""
            boot_id = read_bytes(f"{self.proc}/sys/kernel/random/boot_id").decode().strip()
            return boot_id, os.readlink(f"{self.proc}/self/ns/pid")
        except OSError:
            return "", ""

    def start_time(self, process: int) -> str:
        """Returns the start time of a process in clock ticks since boot; empty if it is unknown."""
        try:
            return str(read_stat(process, self.proc).start_ticks)
        except OSError:
            return ""

    def is_dead(self, process: int, start: str) -> bool:
        """Returns whether the process with this PID and start time has exited, even if the PID was reused since."""
        try:
            os.kill(process, 0)
        except ProcessLookupError:
            return True
        except PermissionError:
            pass
        try:
            stat = read_stat(process, self.proc)
        except OSError:
            return False
        return stat.state in _DEAD_STATES or str(stat.start_ticks) != start


def current_run(process: int, playbook: str, play: str, unique: str, processes: Processes | None = None) -> Holder:
    """Returns the identity under which the Ansible run with this main process holds leases on hosts.

    All its plays share one run ID. `unique` tells runs apart where the start time of a process is unknown.
    """
    processes = processes or Processes()
    boot_id, pid_namespace = processes.pid_scope()
    start = processes.start_time(process) if boot_id else ""
    host = socket.gethostname()
    identity = (host, boot_id, pid_namespace, str(process), start or unique)
    if not start:
        # Without a start time, other runs cannot tell this process from a later one with the same PID.
        boot_id = ""
        pid_namespace = ""
    return Holder(
        run_id=hashlib.sha256("\n".join(identity).encode()).hexdigest()[:16],
        host=host,
        user=_user(os.environ),
        playbook=playbook,
        play=play,
        since=time.strftime("%Y-%m-%d %H:%M:%S UTC", time.gmtime()),
        process=process,
        process_start=start,
        boot_id=boot_id,
        pid_namespace=pid_namespace,
    )


def is_dead_local_run(other_run: Holder, this_run: Holder, processes: Processes | None = None) -> bool:
    """Returns whether the other run was started on this controller and has exited."""
    processes = processes or Processes()
    return this_run.shares_controller_with(other_run) and processes.is_dead(other_run.process, other_run.process_start)


def _user(environment: t.Mapping[str, str]) -> str:
    """Returns the name of the user who started the run. Under sudo, this is the original user."""
    if environment.get("SUDO_USER"):
        return environment["SUDO_USER"]
    try:
        return pwd.getpwuid(os.getuid()).pw_name
    except KeyError:
        # In a container, the UID may have no name.
        return str(os.getuid())
