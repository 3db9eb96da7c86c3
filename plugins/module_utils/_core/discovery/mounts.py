# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Maps the directories of a container to those of its host, from /proc/PID/mountinfo (proc(5))."""

from __future__ import annotations

import re
import typing as t

from .launch import is_within, normal_path


class _Mount(t.NamedTuple):
    device: str
    root: str
    point: str


def host_directories(container: str, host: str) -> dict[str, str]:
    """For each mount point of the container, where the host has the same directory. The same path is preferred."""
    on_host = _mounts(host)
    found = {}
    for mount in _mounts(container):
        paths = [
            normal_path(f"{other.point}/{mount.root[len(other.root) :]}")
            for other in on_host
            if other.device == mount.device and is_within(mount.root, other.root)
        ]
        if paths:
            found[mount.point] = mount.point if mount.point in paths else min(paths, key=len)
    return found


def _mounts(mountinfo: str) -> list[_Mount]:
    # The kernel marks the root of a bind mount whose source was deleted.
    rows = (line.replace("//deleted ", " ").split(" ")[2:5] for line in mountinfo.splitlines())
    return [_Mount(*(re.sub(r"\\([0-7]{3})", lambda code: chr(int(code[1], 8)), one) for one in row)) for row in rows]
