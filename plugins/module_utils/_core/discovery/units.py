# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Interprets unit files, and what systemd reports about a unit."""

from __future__ import annotations

import re
import typing as t

from ..config.sources import parse_environment_file
from .files import Files, NotUnderstood, required_text

PROPERTIES = (
    "Id,LoadState,ActiveState,UnitFileState,NeedDaemonReload,MainPID,ControlGroup,KillMode,Type,RemainAfterExit,"
    "ExecStart,ExecStop,Environment,EnvironmentFiles,UnsetEnvironment,WorkingDirectory,RootDirectory,RootImage,"
    "BindPaths,BindReadOnlyPaths,FragmentPath,DropInPaths,User,Group,TriggeredBy"
)
# How the names of systemd's sandbox directives begin.
_HARDENING = (
    *("Protect", "Private", "Restrict", "SystemCall", "NoNewPrivileges", "CapabilityBoundingSet", "LockPersonality"),
    *("MemoryDenyWriteExecute", "IPAddressDeny", "InaccessiblePaths", "ReadOnlyPaths", "NoExecPaths"),
)
_OFF = ("no", "false", "off", "0")
ROLE_HEADER = "# Made by the role quorum.etcd.etcd_cluster"
# Every release has written this line.
_DESCRIPTION = re.compile(r"^Description=etcd, a member of the cluster (\S.*)$", re.MULTILINE)
_ESCAPES = {"n": "\n", "t": "\t", "s": " "}


class Directive(t.NamedTuple):
    section: str
    key: str
    value: str


class Unit(t.NamedTuple):
    """A systemd service. `text` is its file without the drop-ins.

    `command` is ExecStart without its quotes. `environment` has only the variables of Environment. A pattern in
    `environment_files` starts with `-` if it is optional. `is_job` means that the unit is inactive once its command has
    exited. `kills_all` means that stopping it ends every process in its control group.
    """

    name: str
    pid: int = 0
    is_active: bool = False
    is_enabled: bool = False
    is_job: bool = False
    needs_reload: bool = False
    control_group: str = ""
    kills_all: bool = True
    user: str = ""
    group: str = ""
    command: str = ""
    stop_command: str = ""
    environment: t.Mapping[str, str] = {}
    environment_files: tuple[str, ...] = ()
    unset: tuple[str, ...] = ()
    directory: str = "/"
    root: str = ""
    mounts: t.Mapping[str, str] = {}
    timers: tuple[str, ...] = ()
    path: str = ""
    text: str = ""
    drop_ins: t.Mapping[str, str] = {}

    @property
    def is_managed(self) -> bool:
        return self.text.startswith(ROLE_HEADER)

    @property
    def program(self) -> str:
        return self.command.partition(" ")[0]


def cluster_name_in(text: str) -> str:
    """Returns the cluster name from the text of the role's unit. It is empty for any other unit."""
    described = _DESCRIPTION.search(text)
    return described[1] if described else ""


def parse_units(output: str, read: t.Callable[[str], str]) -> list[Unit]:
    """The loaded units in the output of `systemctl show`, and masked or deleted ones that still have their process.

    An alias counts once. `read` returns the text of a file.
    """
    units = {}
    for block in output.split("\n\n"):
        pairs = [line.partition("=")[::2] for line in block.splitlines()]
        state, pid = dict(pairs).get("LoadState"), int(dict(pairs).get("MainPID") or 0)
        if state == "loaded" or (pid and state in ("masked", "not-found")):
            files = [value.rpartition(" (") for name, value in pairs if name == "EnvironmentFiles" and value]
            unit = _unit(dict(pairs), [("-" if "=yes" in flag else "") + path for path, _space, flag in files], read)
            units[unit.name] = unit
    return list(units.values())


def _unit(properties: t.Mapping[str, str], environment_files: t.Sequence[str], read: t.Callable[[str], str]) -> Unit:
    def shown(name: str) -> str:
        return properties.get(name, "")

    binds = (bind.lstrip("-").split(":") for bind in f"{shown('BindPaths')} {shown('BindReadOnlyPaths')}".split())
    return Unit(
        name=shown("Id").rpartition(".")[0],
        pid=int(shown("MainPID") or 0),
        is_active=shown("ActiveState") == "active",
        is_enabled=shown("UnitFileState").startswith("enabled"),
        is_job=shown("Type") == "oneshot" and shown("RemainAfterExit") != "yes",
        needs_reload=shown("NeedDaemonReload") == "yes",
        control_group=shown("ControlGroup"),
        kills_all=shown("KillMode") not in ("process", "none"),
        user=shown("User"),
        group=shown("Group"),
        command=_command(shown("ExecStart")),
        stop_command=_command(shown("ExecStop")),
        environment=assignments_of(shown("Environment")),
        environment_files=tuple(environment_files),
        unset=tuple(word.partition("=")[0] for word in words_of(shown("UnsetEnvironment"))),
        directory=shown("WorkingDirectory").lstrip("!-") or "/",
        root=shown("RootDirectory") or shown("RootImage"),
        mounts={paths[1]: paths[0] for paths in binds if len(paths) > 1},
        timers=tuple(name for name in shown("TriggeredBy").split() if name.endswith(".timer")),
        path=shown("FragmentPath"),
        text=read(shown("FragmentPath")),
        drop_ins={path: read(path) for path in shown("DropInPaths").split()},
    )


def _command(shown: str) -> str:
    """The first argument may be another name than that of the program."""
    return "".join(map("".join, re.findall(r"path=(\S*) ; argv\[\]=\S*(.*?) ; ignore_errors=", shown)))


def words_of(text: str) -> list[str]:
    """Splits a value as systemd does (systemd.syntax(7), Quoting)."""

    def unquote(found: t.Match[str]) -> str:
        return re.sub(
            r"\\(.)", lambda escape: _ESCAPES.get(escape[1], escape[1]), found[1] or found[2] or found[3] or ""
        )

    part = r""""((?:[^"\\]|\\.)*)"|'((?:[^'\\]|\\.)*)'|((?:[^\s"'\\]|\\.)+)"""
    return [re.sub(part, unquote, word[0]) for word in re.finditer(f"(?:{part})+", text)]


def assignments_of(text: str) -> dict[str, str]:
    """The variables in a value of Environment."""
    return dict(word.partition("=")[::2] for word in words_of(text) if "=" in word)


def environment_files(patterns: t.Iterable[str], files: Files) -> dict[str, dict[str, str]]:
    """The variables of each file, in the order in which systemd reads them. Raises NotUnderstood."""
    return {
        path: parse_environment_file(required_text(files, path))
        for pattern in patterns
        for path in files.glob(pattern.lstrip("-")) or ([] if pattern.startswith("-") else [pattern])
    }


def readable_files(patterns: t.Iterable[str], files: Files) -> dict[str, dict[str, str]]:
    """Like `environment_files`, for a unit that is already known not to start if one of them fails."""
    found: dict[str, dict[str, str]] = {}
    for pattern in patterns:
        try:
            found.update(environment_files([pattern], files))
        except NotUnderstood:
            continue
    return found


def readable_variables(unit: Unit, files: Files) -> dict[str, str]:
    sources = (unit.environment, *readable_files(unit.environment_files, files).values())
    return {name: value for variables in sources for name, value in variables.items()}


def hardening_of(text: str) -> list[str]:
    """Returns the names of the directives with which a unit file restricts its process."""
    last_values = {directive.key: directive.value.lower() for directive in directives_of(text)}
    return sorted(key for key, value in last_values.items() if key.startswith(_HARDENING) and value not in _OFF)


def directives_of(text: str) -> list[Directive]:
    """The assignments in a unit file, in order."""
    lines = (line.strip() for line in text.splitlines())
    joined = "\n".join(line for line in lines if not line.startswith(("#", ";"))) + "\n"
    found, section = [], ""
    for line in re.sub(r"\\\\|[ \t]*(\\\n)", lambda one: " " if one[1] else one[0], joined).splitlines():
        key, equals, value = (part.strip() for part in line.partition("="))
        if key.startswith("["):
            section = key.strip("[]")
        elif equals:
            found.append(Directive(section, key, value))
    return found
