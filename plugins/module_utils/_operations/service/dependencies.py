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
    """The properties of each unit; none without systemd."""
    names = ",".join((*_PROPERTIES, *properties))
    blocks = run(["systemctl", "show", f"--property={names}", "--", *units])[1].split("\n\n") if units else []
    found = [dict(line.partition("=")[::2] for line in block.splitlines()) for block in blocks]
    return {**{name: {} for name in units}, **dict(zip(units, found))}


def follow(run: Runner, units: t.Sequence[str], dependencies: t.Sequence[str]) -> Units:
    """The other units that these dependencies lead to, also indirectly."""
    found: Units = {}
    pending = list(units)
    while pending:
        found.update(show_units(run, pending, dependencies))
        named = {name for one in found.values() for key in dependencies for name in _names(one.get(key, ""))}
        pending = sorted(named - set(found))
    return {name: one for name, one in found.items() if name not in units}


def _names(shown: str) -> list[str]:
    """systemctl quotes a name that has a backslash."""
    return [word[1:-1].replace("\\\\", "\\") if word.startswith('"') else word for word in shown.split()]


def sparing_etcd(run: Runner, command: t.Sequence[str]) -> list[str]:
    """Keeps a systemctl command from starting a stopped etcd that its units depend on. Other commands are unchanged."""
    words = [os.path.basename(word) for word in command if not word.startswith("-")]
    units = words[2:] if len(words) > 2 and words[0] == "systemctl" and words[1] in _START_VERBS else []
    stopped = [name for name, one in follow(run, units, STARTS).items() if one.get("ActiveState") in _STOPPED]
    for name, one in show_units(run, stopped, ("Type", "ExecStart")).items():
        start = one.get("ExecStart", "")
        if start and one["Type"] != "oneshot" and (name.startswith("etcd") or any(map(is_etcd, start.split()))):
            return [command[0], "--job-mode=ignore-requirements", *command[1:]]
    return list(command)
