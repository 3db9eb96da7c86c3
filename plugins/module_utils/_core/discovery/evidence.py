# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Decides whether a unit runs an etcd process, and whether a unit without one may start a member."""

from __future__ import annotations

import re
import typing as t

from .containers import Container, controls_container, is_engine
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


class HostProcess(t.NamedTuple):
    """Any process on the host, with its control group and its command line."""

    pid: int
    group: str
    command: tuple[str, ...]


class Process(t.NamedTuple):
    """A running etcd process.

    `group` is its control group, and `data_dir` is where its open database is. `shares_network` is whether it is in the
    same network namespace as this program. `problem` is why it cannot be inspected, or empty.
    """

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
    """Returns the systemd service that owns a control group; empty if the innermost unit is a scope or a slice."""
    units: list[str] = re.findall(r"[^/]+[.](?:service|scope|slice)(?![^/])", group)
    if units and units[-1].endswith(".service"):
        return units[-1]
    return ""


def in_unit(group: str, unit: Unit) -> bool:
    """Returns whether a control group belongs to the unit, and not to another unit that is nested in it."""
    return (
        bool(unit.control_group)
        and is_within(group, unit.control_group)
        and service_of(group) == f"{unit.name}.service"
    )


def unit_runs_process(unit: Unit, process: Process, neighbors: t.Sequence[HostProcess], own_group: str) -> bool:
    """Returns whether stopping and starting the systemd unit stops and starts the etcd process.

    `neighbors` are the host's processes, and `own_group` is the control group of this program.
    """
    if unit.pid == process.pid:
        return True
    commands = [neighbor.command for neighbor in neighbors if in_unit(neighbor.group, unit)]
    if in_unit(process.group, unit):
        # The control group alone is no proof: cron and sshd leave their children running, and an agent that runs this
        # program starts etcd only on request.
        server_count = sum(map(is_server, commands))
        return unit.kills_all and not in_unit(own_group, unit) and server_count <= 1
    if unit.is_active:
        commands += [tuple(unit.command.split()), tuple(unit.stop_command.split())]
    return any(controls_container(command, process.container) for command in commands)


def companion_programs(unit: Unit, neighbors: t.Sequence[HostProcess]) -> list[str]:
    """Returns the programs that stop with the unit, apart from its main process, etcd and a container engine."""
    commands = (
        neighbor.command for neighbor in neighbors if in_unit(neighbor.group, unit) and neighbor.pid != unit.pid
    )
    return sorted({command[0] for command in commands if not (is_server(command) or is_engine(command[0]))})


def scripts_of(command: str, files: Files) -> list[str]:
    """Returns the text of each script whose absolute path occurs in a command."""
    paths = re.findall(r"""(?<![\w/])/[^\s"';]+""", command)
    texts = [files.script(path) for path in paths]
    return [text for text in texts if text]


def may_start_member(unit: Unit, files: Files, known_data_dirs: t.Container[str]) -> bool:
    """Returns whether a unit whose command is not understood shows signs of starting an etcd member.

    `known_data_dirs` are the data directories of the instances that are understood.
    """
    if unit.is_job or unit.timers:
        return False
    text = "\n".join((unit.command, *scripts_of(unit.command, files)))
    # Remove comments, and join continued lines.
    text = re.sub(r"(?m)^\s*#.*", "", text).replace("\\\n", " ")
    words = re.findall(r"""[^\s"'=;&|()\\]+""", text)
    if (
        _MEMBER_FLAG.search(text)
        or re.search(f"{_MEMBER_VARIABLE.pattern}=", text)
        or _invokes_etcd(text, words, files)
    ):
        return True
    variables = readable_variables(unit, files)
    # An exporter or a backup script may share the environment file of a member.
    return any(map(_MEMBER_VARIABLE.match, variables)) and variables.get("ETCD_DATA_DIR") not in known_data_dirs


def _invokes_etcd(text: str, words: t.Sequence[str], files: Files) -> bool:
    """Returns whether shell code runs etcd: by its path, as a container or by name. `words` are those of `text`."""
    # The word "etcd" alone may be an argument of a client, a user or a directory.
    for index, word in enumerate(words):
        is_etcd_binary = word.startswith("/") and is_etcd(word) and files.is_executable(word)
        if is_etcd_binary and is_server(words[index : index + 2]):
            return True
    if any(map(is_engine, words)) and _CONTAINER.search(" ".join(words)):
        return True
    return bool(_COMMAND.search(text))
