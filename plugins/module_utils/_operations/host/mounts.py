# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reads the mounts that a process sees, from /proc/PID/mountinfo (proc_pid_mountinfo(5))."""

from __future__ import annotations

import os
import re

from ..._core.state.mounts import Mount


def read_mounts(pid: int | str = "self") -> list[Mount]:
    """Returns all mounts, including bind mounts, which `os.path.ismount` misses. Raises OSError."""
    with open(f"/proc/{pid}/mountinfo", "rb") as table:
        return [parse_mount(line) for line in table]


def parse_mount(line: bytes) -> Mount:
    # The kernel marks the root of a bind mount whose source was deleted.
    _id, _parent, device, root, point, *others = map(_unescape, line.replace(b"//deleted ", b" ").split(b" "))
    # A hyphen ends the optional fields.
    return Mount(device, root, point, file_system=others[others.index("-") + 1])


def _unescape(field: bytes) -> str:
    """Decodes a field, in which characters such as a space are octal escapes."""
    return os.fsdecode(re.sub(rb"\\([0-7]{3})", lambda code: bytes([int(code[1], 8)]), field))
