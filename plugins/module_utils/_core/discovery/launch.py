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
    """The arguments, environment and working directory with which an etcd process starts.

    `mounts` maps directories in the process's file system to those on the host.
    """

    arguments: tuple[str, ...] = ()
    environment: t.Mapping[str, str] = {}
    directory: str = "/"
    mounts: t.Mapping[str, str] = {}

    def host_path(self, path: str) -> str:
        """Converts a path as the process sees it to an absolute path on the host."""
        if not path.startswith("/"):
            path = f"{self.directory}/{path}"
        path = normal_path(path)
        mount_points = [mount_point for mount_point in self.mounts if is_within(path, mount_point)]
        innermost = max(mount_points, key=len, default="")
        host_directory = self.mounts.get(innermost, "")
        return normal_path(f"{host_directory}/{path[len(innermost) :]}")


def is_etcd(binary: str) -> bool:
    """Returns whether a path has the name of the etcd server's binary, possibly with a version such as `etcd-v3.5`."""
    return bool(_BINARY.fullmatch(binary))


def is_server(command: t.Sequence[str]) -> bool:
    """Returns whether a command runs an etcd member, and not another program or a subcommand such as grpc-proxy."""
    if not command or not is_etcd(command[0]):
        return False
    return len(command) == 1 or command[1].startswith("-")


def server_command(words: t.Sequence[str]) -> tuple[str, ...]:
    """Returns the etcd command in a command line that may start with a wrapper, such as `sh -c`; empty without one."""
    split_words = []
    for word in words:
        if word.startswith("-"):
            split_words.append(word)
        else:
            split_words.extend(word.split())
    for start in range(len(split_words)):
        if is_server(split_words[start:]):
            return tuple(split_words[start:])
    return ()


def effective_settings(launch: Launch, load: Loader) -> Settings:
    """Returns the etcd flags that take effect, with paths as on the host. `data-dir` is always set.

    Raises NotUnderstood if there is a configuration file that `load` cannot parse.
    """
    settings = given_settings(launch, load)
    settings.setdefault("data-dir", f"{settings.get('name', 'default')}.etcd")
    known = {name: value for name, value in settings.items() if name in flags.FLAGS and name != "discovery-password"}
    host_paths = {name: launch.host_path(value) for name, value in known.items() if _PATH_FLAG.fullmatch(name)}
    return {**known, **host_paths}


def settings_without_file(launch: Launch) -> Settings:
    """Returns the etcd flags that take effect, without reading a file; empty if etcd has a configuration file."""
    try:
        return effective_settings(launch, lambda _path: None)
    except NotUnderstood:
        return {}


def given_settings(launch: Launch, load: Loader) -> Settings:
    """Returns the settings that etcd reads at startup, including names that are not flags.

    Raises NotUnderstood if there is a configuration file that `load` cannot parse.
    """
    settings = process_settings(launch.arguments, launch.environment)
    if CONFIG_FILE not in settings:
        return settings
    path = launch.host_path(settings[CONFIG_FILE])
    document = load(path)
    if not isinstance(document, t.Mapping):
        raise NotUnderstood(f"its configuration file {path} is missing, unreadable or invalid")
    return {**file_settings(document), CONFIG_FILE: settings[CONFIG_FILE]}


def is_within(path: str, directory: str) -> bool:
    """Returns whether `path` is the directory itself, or is inside it."""
    return f"{path}/".startswith(f"{directory.rstrip('/')}/")


def normal_path(path: str) -> str:
    """Returns an absolute path without empty, `.` and `..` parts."""
    parts: list[str] = []
    for part in path.split("/"):
        if part == "..":
            parts = parts[:-1]
        elif part not in ("", "."):
            parts.append(part)
    return "/" + "/".join(parts)
