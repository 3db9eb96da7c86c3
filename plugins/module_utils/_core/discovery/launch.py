# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""How an etcd process is started, whether that was read from a running process, a unit or a pod manifest."""

from __future__ import annotations

import re
import typing as t

from ..config import flags
from ..config.sources import CONFIG_FILE, Settings, file_settings, process_settings
from .files import NotUnderstood

# Returns the parsed YAML file at a path on the host, or None.
Loader = t.Callable[[str], t.Any]

_BINARY = re.compile(r"(.*/)?etcd([-_.]v?[0-9][\w.-]*|[0-9][\w.-]*)?")
_PATH_FLAG = re.compile(r".*-(file|dir)")


class Launch(t.NamedTuple):
    """`mounts` maps directories in the process's file system to those on the host."""

    arguments: tuple[str, ...] = ()
    environment: t.Mapping[str, str] = {}
    directory: str = "/"
    mounts: t.Mapping[str, str] = {}

    def host_path(self, path: str) -> str:
        absolute = normal_path(path if path.startswith("/") else f"{self.directory}/{path}")
        mount = max((one for one in self.mounts if is_within(absolute, one)), key=len, default="")
        return normal_path(f"{self.mounts.get(mount, '')}/{absolute[len(mount) :]}")


def is_etcd(binary: str) -> bool:
    return bool(_BINARY.fullmatch(binary))


def is_server(command: t.Sequence[str]) -> bool:
    """Whether a command runs a member, and not another program or a subcommand such as grpc-proxy."""
    return bool(command) and is_etcd(command[0]) and all(word.startswith("-") for word in command[1:2])


def server_command(words: t.Sequence[str]) -> tuple[str, ...]:
    """The etcd command in a command line that may start with a wrapper, such as `sh -c`; empty if there is none."""
    flat = [part for word in words for part in ([word] if word.startswith("-") else word.split())]
    return next((tuple(flat[start:]) for start in range(len(flat)) if is_server(flat[start:])), ())


def effective_settings(launch: Launch, load: Loader) -> Settings:
    """The flags that take effect, with paths on the host. `data-dir` is always set. Raises NotUnderstood."""
    found = given_settings(launch, load)
    found.setdefault("data-dir", f"{found.get('name', 'default')}.etcd")
    return {
        name: launch.host_path(value) if _PATH_FLAG.fullmatch(name) else value
        for name, value in found.items()
        if name in flags.FLAGS and name != "discovery-password"
    }


def settings_without_file(launch: Launch) -> Settings:
    """Returns `effective_settings` for a caller that cannot parse a configuration file; empty if there is one."""
    try:
        return effective_settings(launch, lambda _path: None)
    except NotUnderstood:
        return {}


def given_settings(launch: Launch, load: Loader) -> Settings:
    """Everything that etcd is given, including names that are not flags. Raises NotUnderstood."""
    found = process_settings(launch.arguments, launch.environment)
    if CONFIG_FILE not in found:
        return found
    path = launch.host_path(found[CONFIG_FILE])
    document = load(path)
    if not isinstance(document, t.Mapping):
        raise NotUnderstood(f"its configuration file {path} is missing, unreadable or invalid")
    return {**file_settings(document), CONFIG_FILE: found[CONFIG_FILE]}


def is_within(path: str, directory: str) -> bool:
    return f"{path}/".startswith(f"{directory.rstrip('/')}/")


def normal_path(path: str) -> str:
    """An absolute path without empty, `.` and `..` parts."""
    parts: list[str] = []
    for part in path.split("/"):
        parts = parts[:-1] if part == ".." else parts if part in ("", ".") else [*parts, part]
    return "/" + "/".join(parts)
