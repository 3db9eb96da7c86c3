# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reads the state of a member's process from /proc."""

from __future__ import annotations

import contextlib
import os
import re
import time

from ..._core.records.evidence import OpenFiles
from ..discovery.host_files import read_text
from ..host.proc import read_proc

_POLL_SECONDS = 0.2
# Field indexes in /proc/PID/stat, counted after the command name (proc_pid_stat(5)).
_STATE = 0
_START_TICKS = 19


def state_and_age(pid: int) -> tuple[str, float]:
    """Returns a process's state letter and its age in seconds. The state is empty if there is no such process."""
    fields = read_text(f"/proc/{pid}/stat").rpartition(")")[2].split()
    if not fields:
        return "", 0.0
    age = time.clock_gettime(time.CLOCK_BOOTTIME) - int(fields[_START_TICKS]) / os.sysconf("SC_CLK_TCK")
    return fields[_STATE], age


def boot_time() -> float:
    """Returns when PID 1 started, which is the boot time even in a container; 0 if that process is hidden."""
    state, age = state_and_age(1)
    return time.time() - age if state else 0.0


def survives(pid: int, seconds: float) -> bool:
    """Waits up to `seconds` for a process to end, and returns whether it still exists."""
    deadline = time.monotonic() + seconds
    while state_and_age(pid)[0]:
        if time.monotonic() >= deadline:
            return True
        time.sleep(_POLL_SECONDS)
    return False


def open_files(pid: int) -> OpenFiles | None:
    """Returns the number of a process's open files and their limit; None if there is no such process, or no limit."""
    limit = re.search(r"^Max open files +(\d+)", read_text(f"/proc/{pid}/limits"), re.MULTILINE)
    if not limit:
        return None
    with contextlib.suppress(OSError):
        descriptors = read_proc(pid, lambda: os.listdir(f"/proc/{pid}/fd"))
        return {"count": len(descriptors), "limit": int(limit[1])}
    return None
