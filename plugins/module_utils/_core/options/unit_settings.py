# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# Note that this module util is **PRIVATE** to the collection. It can have breaking changes at any time.
# Do not use this from other collections or standalone plugins/modules!
"""What is wrong with the settings that a user gives the unit of etcd."""

from __future__ import annotations

import re
import typing as t

from ..config.settings import SETTINGS
from .values import fits_unit_line

UNIT_SETTINGS = "etcd_cluster_unit_settings"

# Settings of the section [Service] that decide what runs, as whom and with which settings.
DECISIVE_IN_UNIT: t.Mapping[str, str] = {
    "ExecStart": "The unit starts etcd in etcd_cluster_program_dir. Use that variable instead.",
    "ExecStartPost": "The unit deletes the settings of the first start with it. Use ExecStartPre or another unit.",
    "EnvironmentFile": "The settings of etcd come from files of the role. Use etcd_cluster_settings instead.",
    "Type": "etcd tells systemd when it is ready, and the role waits for that. Leave it out.",
    "NotifyAccess": "etcd tells systemd when it is ready, and the role waits for that. Leave it out.",
    "User": "Use etcd_cluster_system_user instead.",
    "Group": "Use etcd_cluster_system_group instead.",
    "DynamicUser": "The data belong to a user that stays the same. Use etcd_cluster_system_user instead.",
    "RootDirectory": "The role looks for data and settings below /. Leave it out.",
    "RootImage": "The role looks for data and settings below /. Leave it out.",
}
_OF_ETCD_IN_UNIT = "Environment"
_UNIT_NAME = re.compile(r"[A-Za-z][A-Za-z0-9]*")
_SECTIONS = ("Unit", "Service")
# Limits that stop a healthy etcd after its start was verified, and the values that turn them off. etcd sends no
# watchdog notifications.
_TIME_LIMITS = {
    "WatchdogSec": r"|infinity|0+ *[a-z]*",
    "RuntimeMaxSec": r"|infinity",
    "LimitCPU": r"|infinity(:infinity)?",
}


def unit_problems(settings: t.Mapping[t.Any, t.Any]) -> tuple[str, ...]:
    """What is wrong with the settings of the unit, in sentences. They may stand below the names of sections."""
    found: list[str] = []
    for key, value in settings.items():
        if str(key) in _SECTIONS and isinstance(value, t.Mapping):
            found += unit_problems(value)
            continue
        problem = _problem_in_unit(str(key), value)
        found += [problem] if problem else []
    return tuple(found)


def _problem_in_unit(name: str, value: t.Any) -> str:
    if name in _SECTIONS or isinstance(value, t.Mapping):
        return (
            f"{UNIT_SETTINGS} sets {name} to {value!r}. Settings of the section [Service] are given by their names, "
            "and mappings of settings only below the names Unit and Service."
        )
    if not _UNIT_NAME.fullmatch(name):
        return f"{UNIT_SETTINGS} sets {name!r}. Give the name of a setting of systemd, for example MemoryMax."
    if name in DECISIVE_IN_UNIT:
        return f"{UNIT_SETTINGS} sets {name}, which would override the role. {DECISIVE_IN_UNIT[name]}"
    return _problem_of_value(name, value)


def _problem_of_value(name: str, value: t.Any) -> str:
    plain = value if isinstance(value, (list, tuple)) else [value]
    if any(one is None or not fits_unit_line(one) for one in plain):
        return (
            f"{UNIT_SETTINGS} sets {name} to {value!r}. It must be a plain value in one line. A trailing backslash "
            "would join it to the next line."
        )
    if name in _TIME_LIMITS and not all(re.fullmatch(_TIME_LIMITS[name], str(one).strip()) for one in plain):
        return (
            f"{UNIT_SETTINGS} sets {name} to {value!r}, which would stop every healthy member after that time. Remove "
            "it, or set it to infinity."
        )
    if name == _OF_ETCD_IN_UNIT and any(re.search(r"\bETCD_", str(one)) for one in plain):
        return f"{UNIT_SETTINGS} sets {name} to {value!r}. Settings of etcd go into {SETTINGS}."
    return ""
