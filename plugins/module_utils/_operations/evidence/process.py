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


def state_and_age(pid: int) -> tuple[str, float]:
    """The state and the age in seconds, from proc_pid_stat(5). The state is empty if there is no such process."""
    fields = read_text(f"/proc/{pid}/stat").rpartition(")")[2].split()
    if not fields:
        return "", 0.0
    return fields[0], time.clock_gettime(time.CLOCK_BOOTTIME) - int(fields[19]) / os.sysconf("SC_CLK_TCK")


def boot_time() -> float:
    """When the init process started, which is also right in a container. 0 if it is hidden."""
    state, age = state_and_age(1)
    return time.time() - age if state else 0.0


def survives(pid: int, seconds: float) -> bool:
    """Waits until the process has ended, for at most that long."""
    deadline = time.monotonic() + seconds
    while state_and_age(pid)[0]:
        if time.monotonic() >= deadline:
            return True
        time.sleep(_POLL_SECONDS)
    return False


def open_files(pid: int) -> OpenFiles | None:
    """None if there is no such process, or no limit."""
    limit = re.search(r"^Max open files +(\d+)", read_text(f"/proc/{pid}/limits"), re.MULTILINE)
    with contextlib.suppress(OSError):
        return limit and {"count": len(read_proc(pid, lambda: os.listdir(f"/proc/{pid}/fd"))), "limit": int(limit[1])}
    return None
