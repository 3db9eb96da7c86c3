# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Interprets the commands of Docker and of the engines that share its command line."""

from __future__ import annotations

import re
import typing as t

from .files import Files, NotUnderstood, required_text
from .launch import Launch, is_server, normal_path

ENGINES = ("docker", "podman", "nerdctl")
_SHORT_ID_LENGTH = 12
# The options of `run` that take no value.
_SWITCH = re.compile(
    r"-[ditPq]+|--(detach|init|interactive|no-healthcheck|oom-kill-disable|privileged|publish-all|quiet|read-only"
    r"|replace|rm|sig-proxy|tty)"
)


class Container(t.NamedTuple):
    """The container in which a process runs. The fields are empty if there is none, or if they are unknown."""

    container_id: str = ""
    name: str = ""
    image: str = ""


def is_engine(program: str) -> bool:
    """Returns whether a name or path is that of a container engine, such as docker."""
    return program.rpartition("/")[2] in ENGINES


def controls_container(command: t.Sequence[str], container: Container) -> bool:
    """Returns whether a command, such as `docker start etcd`, runs, starts or stops the container."""
    words = []
    for argument in command[1:]:
        words += argument.split("=")
    verbs = [word for word in words if word in ("run", "start", "stop", "exec", "logs")]
    if not verbs or not is_engine(command[0]):
        return False
    names = {container.name, container.container_id, container.container_id[:_SHORT_ID_LENGTH]} - {""}
    if verbs[0] == "run":
        return any(option == "--name" and name in names for option, name in zip(words, words[1:]))
    return verbs[0] in ("start", "stop") and not names.isdisjoint(words)


def container_launch(command: t.Sequence[str], outer: Launch, files: Files) -> tuple[str, Launch]:
    """Returns the image of a `docker run` command, and how etcd is launched in the container.

    `outer` has the environment and the directory of that command. Raises NotUnderstood if it does not name etcd.
    """
    options, operands = _split_options(command[2:])
    # The first operand is the image.
    etcd_command = [*_option_values(options, "--entrypoint"), *operands[1:]]
    if tuple(command[1:2]) != ("run",) or not is_server(etcd_command):
        raise NotUnderstood(f"{command[0]} starts it with the command of an image or of an existing container")
    environment = _container_environment(options, outer, files)
    directories = _option_values(options, "-w", "--workdir") or ["/"]
    return operands[0], Launch(tuple(etcd_command[1:]), environment, directories[-1], dict(_bind_mounts(options)))


def _container_environment(options: t.Sequence[tuple[str, str]], outer: Launch, files: Files) -> dict[str, str]:
    """Returns the variables that --env-file and --env set. A name without a value inherits it from `outer`."""
    lines = []
    for path in _option_values(options, "--env-file"):
        text = required_text(files, outer.host_path(path))
        lines += [line.strip() for line in text.splitlines()]
    lines += _option_values(options, "-e", "--env")
    environment = {}
    for line in lines:
        if re.match(r"\w", line):
            name, equals, value = line.partition("=")
            environment[name] = value if equals else outer.environment.get(name, "")
    return environment


def _option_values(options: t.Iterable[tuple[str, str]], *names: str) -> list[str]:
    return [value for name, value in options if name in names]


def _split_options(words: t.Sequence[str]) -> tuple[list[tuple[str, str]], list[str]]:
    """Returns the leading options of `docker run` as (name, value) pairs, and the remaining words."""
    options = []
    remaining = list(words)
    while remaining and remaining[0].startswith("-"):
        name, equals, value = remaining.pop(0).partition("=")
        if not equals and not _SWITCH.fullmatch(name) and remaining:
            value = remaining.pop(0)
        options.append((name, value))
    return options, remaining


def _bind_mounts(options: t.Iterable[tuple[str, str]]) -> t.Iterator[tuple[str, str]]:
    """Yields the path in the container and the path on the host for each bind mount in the options of `docker run`."""
    for name, value in options:
        if name in ("-v", "--volume"):
            source, _colon, target_and_mode = value.partition(":")
            target = target_and_mode.partition(":")[0]
        elif name == "--mount":
            source = "".join(re.findall("(?:source|src)=([^,]*)", value))
            target = "".join(re.findall("(?:target|destination|dst)=([^,]*)", value))
        else:
            continue
        if source.startswith("/") and target:
            yield normal_path(target), source
