# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Validates `etcd_cluster_unit_settings`."""

from __future__ import annotations

import re
import typing as t

from ..config.settings import SETTINGS
from .checks import fits_unit_line

UNIT_SETTINGS = "etcd_cluster_unit_settings"

# [Service] settings that control the command, its user or its configuration, each with a hint for the error.
RESERVED_SETTINGS: t.Mapping[str, str] = {
    "ExecStart": "The unit starts etcd in etcd_cluster_program_dir. Use that variable instead.",
    "Type": "The role relies on etcd's readiness notification to systemd. Remove it.",
    "NotifyAccess": "The role relies on etcd's readiness notification to systemd. Remove it.",
    "User": "Use etcd_cluster_system_user instead.",
    "Group": "Use etcd_cluster_system_group instead.",
    "DynamicUser": "The data directory needs a fixed owner. Use etcd_cluster_system_user instead.",
    "RootDirectory": "The role resolves data and configuration paths from /. Remove it.",
    "RootImage": "The role resolves data and configuration paths from /. Remove it.",
}
_ENVIRONMENT = "Environment"
_SETTING_NAME = re.compile(r"[A-Za-z][A-Za-z0-9]*")
_SECTIONS = ("Unit", "Service", "Install")
# An empty value would discard the role's own.
_ONLY_ADDED = (_ENVIRONMENT, "EnvironmentFile", "ExecStartPost")
# Limits that stop a healthy etcd after its start was verified, and the values that turn them off. etcd sends no
# watchdog notifications.
_TIME_LIMITS = {
    "WatchdogSec": r"|infinity|0+ *[a-z]*",
    "RuntimeMaxSec": r"|infinity",
    "LimitCPU": r"|infinity(:infinity)?",
}


def unit_problems(settings: t.Mapping[t.Any, t.Any]) -> tuple[str, ...]:
    """Returns a message for each invalid systemd setting. Settings may be nested under a section name."""
    messages: list[str] = []
    for key, value in settings.items():
        if str(key) in _SECTIONS and isinstance(value, t.Mapping):
            messages += unit_problems(value)
            continue
        problem = _setting_problem(str(key), value)
        if problem:
            messages.append(problem)
    return tuple(messages)


def _setting_problem(name: str, value: t.Any) -> str:
    """Returns why a systemd setting cannot go into the role's unit; empty if it can."""
    if name in _SECTIONS or isinstance(value, t.Mapping):
        return (
            f"{UNIT_SETTINGS} sets {name} to {value!r}. Put [Service] settings at the top level, or nest a dictionary "
            "of settings under Unit, Service or Install."
        )
    if not _SETTING_NAME.fullmatch(name):
        return f"{UNIT_SETTINGS} sets {name!r}. Use the name of a systemd setting, for example MemoryMax."
    if name in RESERVED_SETTINGS:
        return f"{UNIT_SETTINGS} sets {name}, which would override the role. {RESERVED_SETTINGS[name]}"
    return _value_problem(name, value)


def _value_problem(name: str, value: t.Any) -> str:
    """Returns why a systemd setting cannot have this value or list of values; empty if it can."""
    entries = value if isinstance(value, (list, tuple)) else [value]
    if any(entry is None or not fits_unit_line(entry) for entry in entries):
        return (
            f"{UNIT_SETTINGS} sets {name} to {value!r}. It must be a plain value on one line. A trailing backslash "
            "would join it to the next line."
        )
    if name in _TIME_LIMITS and not all(re.fullmatch(_TIME_LIMITS[name], str(entry).strip()) for entry in entries):
        return (
            f"{UNIT_SETTINGS} sets {name} to {value!r}, which would stop every healthy member after that time. Remove "
            "it, or set it to infinity."
        )
    if name in _ONLY_ADDED and not all(str(entry).strip() for entry in entries):
        return f"{UNIT_SETTINGS} resets {name}, which would override the role. Remove the empty value."
    if name == _ENVIRONMENT and any(re.search(r"\bETCD_(?!UNSUPPORTED_ARCH=)", str(entry)) for entry in entries):
        return f"{UNIT_SETTINGS} sets {name} to {value!r}. Put etcd settings in {SETTINGS}."
    return ""
