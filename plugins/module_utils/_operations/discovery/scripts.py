# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Chooses the path of the etcdctl wrapper script that the role installs for a member."""

from __future__ import annotations

import os

from ..._core.discovery.units import ROLE_HEADER
from ..._formats.bounded import read_start

DIRECTORY = "/usr/local/bin"
_SCRIPT_HEADER = f"#!/bin/sh\n{ROLE_HEADER}".encode()


def find_script(service: str, directory: str = DIRECTORY) -> str:
    """Returns the path for a service's etcdctl wrapper: that of the role's existing script, or else an unused one.

    The result is empty if other files have all possible names, or if the directory is read-only.
    """
    if not os.access(directory, os.W_OK):
        return ""
    paths = [f"{directory}/etcdctl-{service}.sh"]
    if service == "etcd":
        paths.insert(0, f"{directory}/etcdctl.sh")
    candidates = [path for path in paths if _is_role_script(path)]
    candidates += [path for path in paths if not os.path.lexists(path)]
    return candidates[0] if candidates else ""


def _is_role_script(path: str) -> bool:
    """Returns whether the path is a regular file that begins with the header of the role's shell scripts."""
    return not os.path.islink(path) and read_start(path, len(_SCRIPT_HEADER)) == _SCRIPT_HEADER
