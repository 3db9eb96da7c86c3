# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Queries the host's distribution and accounts."""

from __future__ import annotations

import contextlib
import grp
import os
import pwd
import re
import typing as t

from ..._formats.bounded import read_bytes


def describe_system(paths: t.Sequence[str] = ("/etc/os-release", "/usr/lib/os-release")) -> dict[str, t.Any]:
    """Returns the host's architecture, and its distribution from the first readable os-release file.

    `ids` has the ID of the distribution, then those of the distributions that it is like.
    """
    fields: dict[str, str] = {}
    for path in reversed(paths):
        with contextlib.suppress(OSError):
            text = read_bytes(path).decode("utf-8", "replace")
            fields = {name: value.strip("\"' \r") for name, value in re.findall(r"(?m)^(\w+)=(.*)$", text)}
    return {
        "architecture": os.uname().machine,
        "name": fields.get("PRETTY_NAME", "Linux"),
        "ids": [fields.get("ID", "linux"), *fields.get("ID_LIKE", "").split()],
        "version": fields.get("VERSION_ID", ""),
    }


def find_user(name_or_id: str) -> pwd.struct_passwd:
    """Returns the account with this name or decimal UID. Raises KeyError."""
    return pwd.getpwuid(int(name_or_id)) if name_or_id.isdecimal() else pwd.getpwnam(name_or_id)


def group_id(name_or_id: str) -> int:
    """Returns the GID of a group name, or a decimal GID as a number. Raises KeyError."""
    return int(name_or_id) if name_or_id.isdecimal() else grp.getgrnam(name_or_id).gr_gid


def has_user(name: str) -> bool:
    try:
        pwd.getpwnam(name)
    except KeyError:
        return False
    return True


def has_group(name: str) -> bool:
    try:
        grp.getgrnam(name)
    except KeyError:
        return False
    return True
