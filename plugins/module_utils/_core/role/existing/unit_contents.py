# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Converts the contents of another tool's unit to etcd_cluster_unit_settings."""

from __future__ import annotations

import re
import typing as t

from ...records.discovery import Data, InstanceData

# Directives that describe the unit or its start. The role sets them itself or from other variables.
# systemd ignores X-*.
OWNED = re.compile(
    "BusName|Description|Documentation|Group|GuessMainPID|NotifyAccess|PIDFile|RemainAfterExit|Type|User|X-.*"
)
# The dependency directives, whose values are lists of words.
DEPENDENCY = re.compile("After|Before|BindsTo|Conflicts|PartOf|Requires|RequiresMountsFor|Requisite|Wants|WantedBy")
# Directives that the role's unit already has.
IMPLIED = (
    ("After", "network.target"),
    ("After", "network-online.target"),
    ("Wants", "network.target"),
    ("Wants", "network-online.target"),
    ("WantedBy", "multi-user.target"),
    ("DynamicUser", "no"),
    ("DynamicUser", "false"),
)
_SECTIONS = ("Unit", "Service", "Install")


def split_directive(key: str, value: str) -> list[str]:
    """Returns the separate words of a systemd dependency directive, or the whole value of any other directive."""
    if DEPENDENCY.fullmatch(key):
        return value.split()
    return [value]


def unit_settings_of(instance: InstanceData) -> Data:
    """Returns the value of etcd_cluster_unit_settings that reproduces another tool's systemd unit.

    It also has directives that this code does not know, but not those of drop-ins, which stay on the host.
    """
    sections: dict[str, dict[str, list[str]]] = {name: {} for name in _SECTIONS}
    for section, key, value in instance["directives"]:
        values = [part for part in split_directive(key, value) if (key, part) not in IMPLIED]
        if values and section in sections and not OWNED.fullmatch(key):
            sections[section].setdefault(key, []).extend(values)
    service_settings: Data = {key: _single_value_or_list(values) for key, values in sections.pop("Service").items()}
    if instance["variables"]:
        service_settings["Environment"] = [_assignment(*pair) for pair in sorted(instance["variables"].items())]
    return {**service_settings, **{name: keys for name, keys in sections.items() if keys}}


def _single_value_or_list(values: t.Sequence[str]) -> t.Any:
    if len(values) == 1:
        return values[0]
    return values


def _assignment(name: str, value: str) -> str:
    """Returns NAME=value, escaped and quoted for systemd's Environment directive."""
    text = f"{name}={value}".replace("%", "%%")
    if not re.search(r"""[\s"'\\]""", text):
        return text
    escaped = re.sub(r'["\\]', r"\\\g<0>", text)
    return f'"{escaped}"'
