# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Decides whether a unit runs an etcd process, and whether a unit without one may start a member."""

from __future__ import annotations

import re
import typing as t

from .containers import Container, controls, is_engine
from .files import Files
from .launch import Launch, is_etcd, is_server, is_within
from .units import Unit, readable_variables

# No client of etcd has these. Other programs have a --data-dir too.
_MEMBER_FLAG = re.compile(r"(?<![\w-])--?(listen-(peer|client)-urls|advertise-client-urls|initial-cluster)\b")
_MEMBER_VARIABLE = re.compile(r"\bETCD_(DATA_DIR|CONFIG_FILE|LISTEN_(PEER|CLIENT)_URLS|INITIAL_CLUSTER)\b")
_COMMAND = re.compile(r"""(?m)(^|[;&|]|\b(exec|do|then)|\s-[c-])\s*("?\$\S*/)?etcd"?([ \t]+[-$"]|[ \t]*($|[;&|>]))""")
# The name of a container, or an image.
_CONTAINER = re.compile(
    r"(--name|\bup( -\S+)*|\bstart( -\S+)*) etcd( |$)|\brun .* ((\w\S*/)etcd( |$)|(\w\S*/)?etcd[:@]\w)"
)


class Neighbor(t.NamedTuple):
    """A process of the host. `group` is its control group."""

    pid: int
    group: str
    command: tuple[str, ...]


class Process(t.NamedTuple):
    """An etcd process. `data_dir` is where its open database is, and `problem` why it cannot be inspected."""

    pid: int
    uid: int = 0
    group: str = ""
    binary: str = ""
    launch: Launch = Launch()
    data_dir: str = ""
    container: Container = Container()
    shares_network: bool = True
    problem: str = ""


def service_of(group: str) -> str:
    """The service that has a control group; empty if the innermost unit is of another type, such as a session."""
    units = re.findall(r"[^/]+[.](?:service|scope|slice)(?![^/])", group)
    return "".join(name for name in units[-1:] if name.endswith(".service"))


def in_unit(group: str, unit: Unit) -> bool:
    return (
        bool(unit.control_group)
        and is_within(group, unit.control_group)
        and service_of(group) == f"{unit.name}.service"
    )


def runs(unit: Unit, process: Process, neighbors: t.Sequence[Neighbor], own_group: str) -> bool:
    """Whether stopping and starting the unit stops and starts the process. `own_group` is that of this program.

    The control group alone does not show that: cron and sshd leave their children running, and an agent that runs this
    program starts etcd only on request.
    """
    if unit.pid == process.pid:
        return True
    commands = [one.command for one in neighbors if in_unit(one.group, unit)]
    if in_unit(process.group, unit):
        return unit.kills_all and not in_unit(own_group, unit) and sum(map(is_server, commands)) < 2
    commands += [tuple(line.split()) for line in (unit.command, unit.stop_command) if unit.is_active]
    return any(controls(command, process.container) for command in commands)


def companions(unit: Unit, neighbors: t.Sequence[Neighbor]) -> list[str]:
    """The other programs that stop with the unit, apart from its main process and a container engine's client."""
    commands = (one.command for one in neighbors if in_unit(one.group, unit) and one.pid != unit.pid)
    return sorted({command[0] for command in commands if not (is_server(command) or is_engine(command[0]))})


def scripts_of(command: str, files: Files) -> list[str]:
    """The texts of the scripts that a command names."""
    return [text for path in re.findall(r"""(?<![\w/])/[^\s"';]+""", command) for text in [files.script(path)] if text]


def may_start_member(unit: Unit, files: Files, known_data_dirs: t.Container[str]) -> bool:
    """For a unit whose command is not understood. `known_data_dirs` are those of the instances that are."""
    if unit.is_job or unit.timers:
        return False
    text = re.sub(r"(?m)^\s*#.*", "", "\n".join((unit.command, *scripts_of(unit.command, files)))).replace("\\\n", " ")
    words = re.findall(r"""[^\s"'=;&|()\\]+""", text)
    if _MEMBER_FLAG.search(text) or re.search(f"{_MEMBER_VARIABLE.pattern}=", text) or _names_etcd(text, words, files):
        return True
    variables = readable_variables(unit, files)
    # An exporter or a backup script may share the environment file of a member.
    return any(map(_MEMBER_VARIABLE.match, variables)) and variables.get("ETCD_DATA_DIR") not in known_data_dirs


def _names_etcd(text: str, words: t.Sequence[str], files: Files) -> bool:
    """The word alone may be an argument of a client, a user or a directory."""
    programs = (index for index, word in enumerate(words) if word.startswith("/") and is_etcd(word))
    is_path = any(files.is_executable(words[index]) and is_server(words[index : index + 2]) for index in programs)
    is_container = any(map(is_engine, words)) and bool(_CONTAINER.search(" ".join(words)))
    return bool(_COMMAND.search(text)) or is_path or is_container
