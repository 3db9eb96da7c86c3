# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The options that etcd_user shares with etcd_role, and etcd_alarm with etcd_defrag."""

from __future__ import annotations

import typing as t

from .._operations.lease.lease_file import DIRECTORY
from .arguments import CONNECTION, WAIT

ACCESS_OPTIONS: dict[str, dict[str, t.Any]] = {
    "state": {"type": "str", "choices": ["absent", "present"], "default": "present"},
    "append": {"type": "bool", "default": False},
    "wait_timeout": WAIT["wait_timeout"],
    **CONNECTION,
}

LEASE: dict[str, dict[str, t.Any]] = {
    "lease": {
        "type": "dict",
        "options": {
            "name": {"type": "str", "required": True},
            "run_id": {"type": "str", "required": True},
            "directory": {"type": "path", "default": DIRECTORY},
        },
    }
}
DISKS: dict[str, dict[str, t.Any]] = {
    "disks": {
        "type": "list",
        "elements": "dict",
        "options": {
            "name": {"type": "str", "required": True},
            "path": {"type": "str", "required": True},
            "free": {"type": "int", "required": True},
        },
    }
}
