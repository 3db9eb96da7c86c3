# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Converts the contents of another tool's unit to etcd_cluster_unit_settings."""

from __future__ import annotations

import re
import typing as t

from ...records.discovery import Data, InstanceData

# What describes the unit or its start. The role sets these itself, or from other variables. systemd ignores X-*.
OWNED = re.compile(
    "BusName|Description|Documentation|Group|GuessMainPID|NotifyAccess|PIDFile|RemainAfterExit|Type|User|X-.*"
)
# Their values are lists of words.
DEPENDENCY = re.compile("After|Before|BindsTo|Conflicts|PartOf|Requires|RequiresMountsFor|Requisite|Wants|WantedBy")
# Directives that the role's unit already has.
IMPLIED = (
    *((key, target) for key in ("After", "Wants") for target in ("network.target", "network-online.target")),
    ("WantedBy", "multi-user.target"),
    *(("DynamicUser", value) for value in ("no", "false")),
)
_SECTIONS = ("Unit", "Service", "Install")


def unit_settings_of(instance: InstanceData) -> Data:
    """Every directive, also one that this code does not know. Drop-ins stay on the host."""
    sections: dict[str, dict[str, list[str]]] = {name: {} for name in _SECTIONS}
    for section, key, value in instance["directives"]:
        values = [one for one in (value.split() if DEPENDENCY.fullmatch(key) else [value]) if (key, one) not in IMPLIED]
        if values and section in sections and not OWNED.fullmatch(key):
            sections[section].setdefault(key, []).extend(values)
    found: Data = {key: _simplified(values) for key, values in sections.pop("Service").items()}
    if instance["variables"]:
        found["Environment"] = [_assignment(*pair) for pair in sorted(instance["variables"].items())]
    return {**found, **{name: keys for name, keys in sections.items() if keys}}


def _simplified(values: t.Sequence[str]) -> t.Any:
    return values[0] if len(values) == 1 else values


def _assignment(name: str, value: str) -> str:
    text = f"{name}={value}".replace("%", "%%")
    return '"{}"'.format(re.sub(r'["\\]', r"\\\g<0>", text)) if re.search(r"""[\s"'\\]""", text) else text
