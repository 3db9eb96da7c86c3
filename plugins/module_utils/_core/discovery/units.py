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
    """A `key=value` line in a section of a systemd unit file."""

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
        """Whether the role has written the unit file."""
        return self.text.startswith(ROLE_HEADER)

    @property
    def program(self) -> str:
        return self.command.partition(" ")[0]


def cluster_name_in(text: str) -> str:
    """Returns the cluster name from the text of the role's unit. It is empty for any other unit."""
    description = _DESCRIPTION.search(text)
    return description[1] if description else ""


def parse_units(output: str, read: t.Callable[[str], str]) -> list[Unit]:
    """Returns the loaded units in the output of `systemctl show`, and masked or deleted ones that still have a process.

    An alias counts once. `read` returns the text of a file.
    """
    units = {}
    for block in output.split("\n\n"):
        properties = {}
        file_patterns = []
        for line in block.splitlines():
            name, _equals, value = line.partition("=")
            properties[name] = value
            if name == "EnvironmentFiles" and value:
                file_patterns.append(_environment_file_pattern(value))
        state = properties.get("LoadState")
        pid = int(properties.get("MainPID") or 0)
        if state == "loaded" or (pid and state in ("masked", "not-found")):
            unit = _unit_from_properties(properties, file_patterns, read)
            units[unit.name] = unit
    return list(units.values())


def _environment_file_pattern(value: str) -> str:
    """Converts `PATH (ignore_errors=yes)` from `systemctl show` to the syntax of a unit file: `-PATH` if optional."""
    path, _separator, ignore_errors = value.rpartition(" (")
    if "=yes" in ignore_errors:
        return "-" + path
    return path


def _unit_from_properties(
    properties: t.Mapping[str, str], environment_files: t.Sequence[str], read: t.Callable[[str], str]
) -> Unit:
    """Returns the unit that has these properties in `systemctl show`. `read` returns the text of a file."""

    def value_of(name: str) -> str:
        return properties.get(name, "")

    binds = (bind.lstrip("-").split(":") for bind in f"{value_of('BindPaths')} {value_of('BindReadOnlyPaths')}".split())
    return Unit(
        name=value_of("Id").rpartition(".")[0],
        pid=int(value_of("MainPID") or 0),
        is_active=value_of("ActiveState") == "active",
        is_enabled=value_of("UnitFileState").startswith("enabled"),
        is_job=value_of("Type") == "oneshot" and value_of("RemainAfterExit") != "yes",
        needs_reload=value_of("NeedDaemonReload") == "yes",
        control_group=value_of("ControlGroup"),
        kills_all=value_of("KillMode") not in ("process", "none"),
        user=value_of("User"),
        group=value_of("Group"),
        command=_parse_command(value_of("ExecStart")),
        stop_command=_parse_command(value_of("ExecStop")),
        environment=assignments_of(value_of("Environment")),
        environment_files=tuple(environment_files),
        unset=tuple(word.partition("=")[0] for word in words_of(value_of("UnsetEnvironment"))),
        directory=value_of("WorkingDirectory").lstrip("!-") or "/",
        root=value_of("RootDirectory") or value_of("RootImage"),
        mounts={paths[1]: paths[0] for paths in binds if len(paths) > 1},
        timers=tuple(name for name in value_of("TriggeredBy").split() if name.endswith(".timer")),
        path=value_of("FragmentPath"),
        text=read(value_of("FragmentPath")),
        drop_ins={path: read(path) for path in value_of("DropInPaths").split()},
    )


def _parse_command(value: str) -> str:
    """Returns the command line in a property such as ExecStart, as `systemctl show` prints it."""
    # argv[0] may be another name than that of the program, so the path replaces it.
    commands = re.findall(r"path=(\S*) ; argv\[\]=\S*(.*?) ; ignore_errors=", value)
    return "".join(path + arguments for path, arguments in commands)


def words_of(text: str) -> list[str]:
    """Splits a value into words, and removes their quotes as systemd does (systemd.syntax(7), Quoting)."""

    def unquote(match: t.Match[str]) -> str:
        double_quoted, single_quoted, unquoted = match.groups()
        content = double_quoted or single_quoted or unquoted or ""
        return re.sub(r"\\(.)", lambda escape: _ESCAPES.get(escape[1], escape[1]), content)

    part_pattern = r""""((?:[^"\\]|\\.)*)"|'((?:[^'\\]|\\.)*)'|((?:[^\s"'\\]|\\.)+)"""
    return [re.sub(part_pattern, unquote, word[0]) for word in re.finditer(f"(?:{part_pattern})+", text)]


def assignments_of(text: str) -> dict[str, str]:
    """Returns the variables in a value of systemd's Environment directive."""
    assignments = [word.partition("=") for word in words_of(text)]
    return {name: value for name, equals, value in assignments if equals}


def environment_files(patterns: t.Iterable[str], files: Files) -> dict[str, dict[str, str]]:
    """Returns the variables of each file that the EnvironmentFile patterns match, in the order of systemd's reads.

    Raises NotUnderstood if a file is unreadable, or is missing and not optional.
    """
    variables_by_path = {}
    for pattern in patterns:
        paths = files.glob(pattern.lstrip("-"))
        if not paths and not pattern.startswith("-"):
            # Reading the missing file raises the error.
            paths = [pattern]
        for path in paths:
            variables_by_path[path] = parse_environment_file(required_text(files, path))
    return variables_by_path


def readable_environment_files(patterns: t.Iterable[str], files: Files) -> dict[str, dict[str, str]]:
    """Returns the variables of each file that the EnvironmentFile patterns match, skipping patterns that fail."""
    variables_by_path: dict[str, dict[str, str]] = {}
    for pattern in patterns:
        try:
            variables_by_path.update(environment_files([pattern], files))
        except NotUnderstood:
            # A unit with such a file is already known not to start.
            continue
    return variables_by_path


def readable_variables(unit: Unit, files: Files) -> dict[str, str]:
    """Returns the variables that a unit sets with Environment, and in the environment files that can be read."""
    variables = dict(unit.environment)
    for file_variables in readable_environment_files(unit.environment_files, files).values():
        variables.update(file_variables)
    return variables


def hardening_of(text: str) -> list[str]:
    """Returns the names of the directives with which a unit file restricts its process."""
    last_values = {directive.key: directive.value.lower() for directive in directives_of(text)}
    return sorted(key for key, value in last_values.items() if key.startswith(_HARDENING) and value not in _OFF)


def directives_of(text: str) -> list[Directive]:
    """Returns the assignments in a unit file, in order."""
    lines = (line.strip() for line in text.splitlines())
    without_comments = "\n".join(line for line in lines if not line.startswith(("#", ";"))) + "\n"
    # A trailing backslash continues the line, unless it is escaped.
    unfolded = re.sub(r"\\\\|[ \t]*(\\\n)", lambda match: " " if match[1] else match[0], without_comments)
    directives = []
    section = ""
    for line in unfolded.splitlines():
        key, equals, value = (part.strip() for part in line.partition("="))
        if key.startswith("["):
            section = key.strip("[]")
        elif equals:
            directives.append(Directive(section, key, value))
    return directives
