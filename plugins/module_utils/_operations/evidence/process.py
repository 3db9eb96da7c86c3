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
from ..host.proc import read_proc, state_and_age


def boot_time() -> float:
    """Returns when PID 1 started, which is the boot time even in a container; 0 if that process is hidden."""
    state, age = state_and_age(1)
    return time.time() - age if state else 0.0


def open_files(pid: int) -> OpenFiles | None:
    """Returns the number of a process's open files and their limit; None if there is no such process, or no limit."""
    limit = re.search(r"^Max open files +(\d+)", read_text(f"/proc/{pid}/limits"), re.MULTILINE)
    if not limit:
        return None
    with contextlib.suppress(OSError):
        descriptors = read_proc(pid, lambda: os.listdir(f"/proc/{pid}/fd"))
        return {"count": len(descriptors), "limit": int(limit[1])}
    return None
