# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Follows the dependencies along which systemd passes on a start or a stop."""

from __future__ import annotations

import os
import typing as t

from ..._core.discovery.launch import is_etcd
from ..host.programs import Runner

STOPS = ("RequiredBy", "RequisiteOf", "BoundBy", "ConsistsOf", "PropagatesStopTo")
STARTS = ("Wants", "Requires", "BindsTo", "Upholds")
STARTED_BY = ("WantedBy", "RequiredBy", "BoundBy", "UpheldBy")
_PROPERTIES = ("LoadState", "ActiveState", "FragmentPath")
_STOPPED = ("inactive", "failed")
_START_VERBS = ("start", "restart", "try-restart", "reload-or-restart", "try-reload-or-restart")

Units = t.Dict[str, t.Dict[str, str]]


def show_units(run: Runner, units: t.Sequence[str], properties: t.Sequence[str] = ()) -> Units:
    """Returns each unit's state, file path and further `properties`, by unit name. Without systemd, a unit has none."""
    if not units:
        return {}
    names = ",".join((*_PROPERTIES, *properties))
    _code, output, _errors = run(["systemctl", "show", f"--property={names}", "--", *units])
    by_unit: Units = {unit: {} for unit in units}
    for unit, block in zip(units, output.split("\n\n")):
        assignments = (line.partition("=") for line in block.splitlines())
        by_unit[unit] = {name: value for name, _equals, value in assignments}
    return by_unit


def follow_dependencies(run: Runner, units: t.Sequence[str], dependencies: t.Sequence[str]) -> Units:
    """Returns the other units that `units` lead to, even indirectly, through `dependencies` such as `Requires`."""
    reached: Units = {}
    pending = list(units)
    while pending:
        reached.update(show_units(run, pending, dependencies))
        referenced: set[str] = set()
        for properties in reached.values():
            for dependency in dependencies:
                referenced.update(_parse_unit_names(properties.get(dependency, "")))
        pending = sorted(referenced - set(reached))
    return {name: properties for name, properties in reached.items() if name not in units}


def _parse_unit_names(value: str) -> list[str]:
    """Returns the unit names in the value of a property that `systemctl show` has printed."""
    names = []
    for word in value.split():
        if word.startswith('"'):
            # systemctl quotes a name that has a backslash.
            names.append(word[1:-1].replace("\\\\", "\\"))
        else:
            names.append(word)
    return names


def without_starting_etcd(run: Runner, command: t.Sequence[str]) -> list[str]:
    """Returns the command, changed if needed so that systemctl does not start a stopped etcd as a dependency."""
    dependencies = follow_dependencies(run, _units_started_by(command), STARTS)
    stopped = [name for name, properties in dependencies.items() if properties.get("ActiveState") in _STOPPED]
    for name, properties in show_units(run, stopped, ("Type", "ExecStart")).items():
        if _is_etcd_service(name, properties):
            return [command[0], "--job-mode=ignore-requirements", *command[1:]]
    return list(command)


def _units_started_by(command: t.Sequence[str]) -> list[str]:
    """Returns the units that a systemctl command starts or restarts; empty for any other command."""
    words = [os.path.basename(word) for word in command if not word.startswith("-")]
    if len(words) > 2 and words[0] == "systemctl" and words[1] in _START_VERBS:
        return words[2:]
    return []


def _is_etcd_service(name: str, properties: t.Mapping[str, str]) -> bool:
    """Returns whether a unit is a long-running service whose name or command is that of etcd."""
    command = properties.get("ExecStart", "")
    if not command or properties["Type"] == "oneshot":
        return False
    return name.startswith("etcd") or any(map(is_etcd, command.split()))
