# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Maps the directories of a container to those of its host, from /proc/PID/mountinfo (proc(5))."""

from __future__ import annotations

import re
import typing as t

from .launch import is_within, normal_path


class _Mount(t.NamedTuple):
    """A mount: the directory `root` of the file system on `device` appears at `point`."""

    device: str
    root: str
    point: str


def host_directories(container: str, host: str) -> dict[str, str]:
    """Maps each mount point of a container to where the host has the same directory, preferably at the same path.

    The arguments are the texts of their mountinfo files.
    """
    host_mounts = _parse_mountinfo(host)
    directories = {}
    for mount in _parse_mountinfo(container):
        paths = [
            normal_path(f"{host_mount.point}/{mount.root[len(host_mount.root) :]}")
            for host_mount in host_mounts
            if host_mount.device == mount.device and is_within(mount.root, host_mount.root)
        ]
        if mount.point in paths:
            directories[mount.point] = mount.point
        elif paths:
            directories[mount.point] = min(paths, key=len)
    return directories


def _parse_mountinfo(mountinfo: str) -> list[_Mount]:
    mounts = []
    for line in mountinfo.splitlines():
        # The kernel marks the root of a bind mount whose source was deleted.
        fields = line.replace("//deleted ", " ").split(" ")
        # The device, the root and the mount point follow two IDs. Characters such as spaces are escaped in octal.
        unescaped = [re.sub(r"\\([0-7]{3})", lambda code: chr(int(code[1], 8)), field) for field in fields[2:5]]
        mounts.append(_Mount(*unescaped))
    return mounts
