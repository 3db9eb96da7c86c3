# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# Note that this module util is **PRIVATE** to the collection. It can have breaking changes at any time.
# Do not use this from other collections or standalone plugins/modules!
"""Interprets what systemd reports about a unit that may run etcd."""

from __future__ import annotations

import re
import typing as t

from ..config.sources import parse_environment_file
from .launch import Launch, server_command

PROPERTIES = (
    "Id,LoadState,UnitFileState,MainPID,ExecStart,Environment,EnvironmentFiles,WorkingDirectory,FragmentPath,"
    "DropInPaths,User,Group"
)
ROLE_HEADER = "# Made by the role quorum.etcd.etcd_cluster"
# Resource limits, priorities and logging.
_PORTABLE = re.compile(r"(Limit|Memory|CPU|IO|Tasks|Allowed|Standard|Syslog).*|Nice|OOM.*|Slice|SupplementaryGroups")
_DEPENDENCIES = ("After", "Requires", "RequiresMountsFor", "Wants")
_GO_VARIABLES = ("GODEBUG", "GOGC", "GOMAXPROCS", "GOMEMLIMIT")
_HOOKS = ("ExecCondition", "ExecStartPre", "ExecStartPost", "ExecStop", "ExecStopPost")


class Unit(t.NamedTuple):
    """`launch` and `binary` are empty if etcd is started by a script. `text` is the unit file without drop-ins."""

    name: str
    pid: int = 0
    is_enabled: bool = False
    user: str = ""
    group: str = ""
    binary: str = ""
    launch: Launch = Launch()
    files: tuple[str, ...] = ()
    text: str = ""
    drop_ins: t.Mapping[str, str] = {}

    @property
    def is_managed(self) -> bool:
        return self.text.startswith(ROLE_HEADER)


def parse_units(output: str, read: t.Callable[[str], str]) -> list[Unit]:
    """The loaded units in the output of `systemctl show`. An alias counts once. `read` returns the text of a file."""
    units = {}
    for block in output.split("\n\n"):
        pairs = [line.partition("=")[::2] for line in block.splitlines()]
        if dict(pairs).get("LoadState") == "loaded":
            files = [value.rpartition(" (")[0] for name, value in pairs if name == "EnvironmentFiles" and value]
            unit = _unit(dict(pairs), files, read)
            units[unit.name] = unit
    return list(units.values())


def _unit(shown: t.Mapping[str, str], files: t.Sequence[str], read: t.Callable[[str], str]) -> Unit:
    environment = dict(word.partition("=")[::2] for word in _words(shown.get("Environment", "")))
    for path in files:
        environment.update(parse_environment_file(read(path)))
    line = "".join(re.findall(r"argv\[\]=(.*?) ; ignore_errors=", shown.get("ExecStart", "")))
    expanded = re.sub(r"\$(?:(\w+)|\{(\w+)\})", lambda name: environment.get(name[1] or name[2], ""), line)
    # The paths of a container are known only from its process.
    command = (
        () if re.search(r"\b(docker|podman|nerdctl)\b", line.partition(" ")[0]) else server_command(_words(expanded))
    )
    directory = shown.get("WorkingDirectory", "").lstrip("!-") or "/"
    fragment = shown.get("FragmentPath", "")
    return Unit(
        name=shown["Id"].rpartition(".")[0],
        pid=int(shown.get("MainPID") or 0),
        is_enabled=shown.get("UnitFileState", "").startswith("enabled"),
        user=shown.get("User", ""),
        group=shown.get("Group", ""),
        binary=command[0] if command else "",
        launch=Launch(command[1:], environment, directory),
        files=(fragment, *files),
        text=read(fragment),
        drop_ins={path: read(path) for path in shown.get("DropInPaths", "").split()},
    )


def _words(text: str) -> list[str]:
    words = re.findall(r"""(?:"[^"]*"|'[^']*'|\S)+""", text)
    return [re.sub(r""""([^"]*)"|'([^']*)'""", r"\1\2", word) for word in words]


def _assignments(text: str) -> list[tuple[str, str]]:
    return re.findall(r"(?m)^[ \t]*(\w+)[ \t]*=[ \t]*(.*?)[ \t\r]*$", text.replace("\\\n", " "))


def portable_settings(unit: Unit) -> dict[str, t.Any]:
    """The value of etcd_cluster_unit_settings that keeps the unit's limits and dependencies. Drop-ins stay anyway."""
    lines = _assignments(unit.text)
    found: dict[str, t.Any] = {key: value for key, value in lines if _PORTABLE.fullmatch(key)}
    environment = unit.launch.environment
    found["Environment"] = [f"{name}={environment[name]}" for name in _GO_VARIABLES if name in environment]
    needed = [(key, word) for key, value in lines if key in _DEPENDENCIES for word in value.split()]
    needed = [(key, word) for key, word in needed if not re.fullmatch("network(-online)?[.]target", word)]
    found["Unit"] = {key: [word for other, word in needed if other == key] for key, _word in needed}
    return {key: value for key, value in found.items() if value}


def hooks(unit: Unit) -> list[str]:
    """The kinds of additional commands in the unit file. They are lost when the role replaces it."""
    return sorted({key for key, value in _assignments(unit.text) if key in _HOOKS and value})


def overriding_drop_ins(unit: Unit) -> list[str]:
    """The drop-ins that would override the command or the settings of the role's unit."""
    return [
        path
        for path, text in unit.drop_ins.items()
        if any(key in ("ExecStart", "EnvironmentFile", "Type") for key, _value in _assignments(text))
    ]
