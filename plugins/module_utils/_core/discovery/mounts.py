# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Maps the directories of a container to those of its host."""

from __future__ import annotations

import typing as t

from ..state.mounts import Mount
from .launch import is_within, normal_path


def host_directories(container: t.Iterable[Mount], host: t.Sequence[Mount]) -> dict[str, str]:
    """Maps each mount point of a container to where the host has the same directory, preferably at the same path."""
    directories = {}
    for mount in container:
        paths = [
            normal_path(f"{host_mount.point}/{mount.root[len(host_mount.root) :]}")
            for host_mount in host
            if host_mount.device == mount.device and is_within(mount.root, host_mount.root)
        ]
        if mount.point in paths:
            directories[mount.point] = mount.point
        elif paths:
            directories[mount.point] = min(paths, key=len)
    return directories
