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
# The options of `run` that take no value.
_SWITCH = re.compile(
    r"-[ditPq]+|--(detach|init|interactive|no-healthcheck|oom-kill-disable|privileged|publish-all|quiet|read-only"
    r"|replace|rm|sig-proxy|tty)"
)


class Container(t.NamedTuple):
    container_id: str = ""
    name: str = ""
    image: str = ""


def is_engine(program: str) -> bool:
    return program.rpartition("/")[2] in ENGINES


def controls(command: t.Sequence[str], container: Container) -> bool:
    """Whether a command runs, starts or stops the container."""
    words = [part for word in command[1:] for part in word.split("=")]
    verbs = [word for word in words if word in ("run", "start", "stop", "exec", "logs")]
    names = {container.name, container.container_id, container.container_id[:12]} - {""}
    if not (verbs and is_engine(command[0])):
        return False
    if verbs[0] == "run":
        return any(option == "--name" and name in names for option, name in zip(words, words[1:]))
    return verbs[0] in ("start", "stop") and not names.isdisjoint(words)


def container_launch(command: t.Sequence[str], outer: Launch, files: Files) -> tuple[str, Launch]:
    """The image and the etcd of a `run` command. `outer` is the launch of that command. Raises NotUnderstood."""
    options, rest = _options(command[2:])
    inner = [*(value for name, value in options if name == "--entrypoint"), *rest[1:]]
    if tuple(command[1:2]) != ("run",) or not is_server(inner):
        raise NotUnderstood(f"{command[0]} starts it with the command of an image or of an existing container")
    lines = [
        line.strip()
        for name, path in options
        if name == "--env-file"
        for line in required_text(files, outer.host_path(path)).splitlines()
    ]
    lines += [value for name, value in options if name in ("-e", "--env")]
    environment = {
        name: value if equals else outer.environment.get(name, "")
        for name, equals, value in (line.partition("=") for line in lines if re.match(r"\w", line))
    }
    directory = ["/", *(value for name, value in options if name in ("-w", "--workdir"))][-1]
    return rest[0], Launch(tuple(inner[1:]), environment, directory, dict(_bind_mounts(options)))


def _options(words: t.Sequence[str]) -> tuple[list[tuple[str, str]], list[str]]:
    options, rest = [], list(words)
    while rest and rest[0].startswith("-"):
        name, equals, value = rest.pop(0).partition("=")
        options.append((name, value if equals or _SWITCH.fullmatch(name) or not rest else rest.pop(0)))
    return options, rest


def _bind_mounts(options: t.Iterable[tuple[str, str]]) -> t.Iterator[tuple[str, str]]:
    for name, value in options:
        source, target = (*value.split(":"), "")[:2] if name in ("-v", "--volume") else ("", "")
        if name == "--mount":
            source, target = ("".join(re.findall(f"(?:{keys})=([^,]*)", value)) for keys in _MOUNT_KEYS)
        if source.startswith("/") and target:
            yield normal_path(target), source


_MOUNT_KEYS = ("source|src", "target|destination|dst")
