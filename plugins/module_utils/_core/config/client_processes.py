# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Finds the processes of an etcd client on a host, and the settings that they started with.

A reload command that succeeds proves nothing, so a process counts as having the files that existed when it started.
"""

from __future__ import annotations

import re
import typing as t
from dataclasses import dataclass, field

from ..discovery.launch import is_server
from .client_config import CA_FILE, ENVIRONMENT_FILE, GENERIC, KUBE_APISERVER, PATRONI, PATRONI_FILE

# The values of a file, oldest first, each with the time of its installation in seconds since boot.
Versions = t.List[t.Tuple[float, str]]
# The kernel rounds a start time down to a clock tick.
_TICK_SECONDS = 0.01
_TYPE_BY_PROGRAM = {"kube-apiserver": KUBE_APISERVER, "patroni": PATRONI, "patroni.py": PATRONI}


@dataclass(frozen=True)
class Process:
    """A process that may be an etcd client. `started` is in seconds since boot; `variable` is its ETCDCTL_ENDPOINTS.

    `connected` holds the members' addresses to which it kept a connection. `has_connected` includes short connections.
    """

    pid: int
    command: t.Sequence[str] = field(repr=False)
    started: float
    unit: str = ""
    variable: str = ""
    is_interactive: bool = False
    connected: t.Sequence[str] = ()
    has_connected: bool = False

    @property
    def program(self) -> str:
        """The file name of the executable or, for Python, of the script."""
        names = [word.rpartition("/")[2] for word in self.command if not word.startswith("-")] or [""]
        name = names[0]
        if name.startswith("python") and len(names) > 1:
            name = names[1]
        # A process title or an inline script may contain secrets, so only the first word is kept.
        return re.split(r"[^\w.+-]", name)[0]

    @property
    def own_endpoints(self) -> list[str]:
        """The etcd endpoints in the process's arguments or environment; empty for Patroni, which reads neither."""
        if _TYPE_BY_PROGRAM.get(self.program) == PATRONI:
            return []
        flag_values = re.findall(r"(?:^| )--etcd-servers[= ](\S+)", " ".join(self.command))
        urls = flag_values[-1] if flag_values else self.variable
        return [url for url in urls.split(",") if url]


class DeliveredConfig(t.NamedTuple):
    """The configuration that the role has installed for a client, with the history of its endpoints and CA bundle.

    `addresses` are those of the current and the former members.
    """

    kind: str
    directory: str
    reload_command: t.Sequence[str]
    addresses: t.AbstractSet[str]
    endpoints: Versions
    bundles: Versions


def address_of(url: str) -> str:
    """Returns a URL without its scheme."""
    return url.rpartition("://")[2]


def endpoints_file(kind: str) -> str:
    """Returns the name of the file from which a client of this type reads its etcd endpoints."""
    return PATRONI_FILE if kind == PATRONI else ENVIRONMENT_FILE


def endpoints_in(text: str) -> str:
    """Returns the comma-separated etcd URLs in a client's Patroni file or environment file; empty if it has none."""
    patroni_settings = re.search(r'(?m)^  hosts: \[(.*)\]\n  protocol: "(\w+)"', text)
    if patroni_settings:
        quoted_hosts, scheme = patroni_settings.groups()
        return ",".join(f"{scheme}://{host}" for host in re.findall(r'"([^"]+)"', quoted_hosts))
    values: list[str] = re.findall(r'(?m)^ETCDCTL_ENDPOINTS="(.*)"', text)
    return values[-1] if values else ""


def with_version(versions: Versions, value: str, written: float) -> Versions:
    """Returns a file's history with its current value appended, unless the value is empty or already the latest."""
    if not value or (versions and versions[-1][1] == value):
        return versions
    return [*versions, (written, value)]


def _value_at_start(process: Process, versions: Versions) -> str:
    """Returns the value that a file had when the process started; empty if the process predates the file's history."""
    for written, value in reversed(versions):
        if written <= process.started + _TICK_SECONDS:
            return value
    return ""


def _client_type_of(process: Process, client: DeliveredConfig) -> str:
    """Returns the client's type, such as Patroni, if the process runs that program; otherwise GENERIC."""
    if _TYPE_BY_PROGRAM.get(process.program) == client.kind:
        return client.kind
    return GENERIC


def _has_member_endpoint(process: Process, client: DeliveredConfig) -> bool:
    """Returns whether the process's arguments or environment name a current or former member as an endpoint."""
    return any(address_of(url) in client.addresses for url in process.own_endpoints)


def _is_client_process(process: Process, client: DeliveredConfig) -> bool:
    """Returns whether a process belongs to the client, judging by its connections, its command line and its unit."""
    if is_server(process.command):
        return False
    if process.has_connected:
        return True
    is_known_program = _client_type_of(process, client) != GENERIC
    # A login shell or an editor is no client.
    if process.is_interactive and not is_known_program:
        return False
    if _has_member_endpoint(process, client):
        return True
    file_pattern = r"\S*" if is_known_program else rf"({ENVIRONMENT_FILE}|{CA_FILE})?"
    client_path_pattern = rf"(?<![\w./-]){re.escape(client.directory)}(/{file_pattern})?(?![\w./-])"
    if re.search(client_path_pattern, " ".join(process.command)):
        return True
    if not process.unit:
        return False
    reload_words = " ".join(client.reload_command).split()
    unit_without_suffix = process.unit.rpartition(".")[0]
    return process.unit in reload_words or unit_without_suffix in reload_words


def _endpoints_in_use(process: Process, client: DeliveredConfig) -> list[str]:
    """Returns the endpoints that a process started with; empty if they are unknown, or did not come from the role."""
    if _has_member_endpoint(process, client):
        return process.own_endpoints
    if process.own_endpoints:
        return []
    # Patroni merges the files of a directory, but reads nothing beside a single file.
    if _client_type_of(process, client) == PATRONI and process.command[-1].endswith((".yml", ".yaml")):
        return []
    return [url for url in _value_at_start(process, client.endpoints).split(",") if url]


def client_processes(processes: t.Iterable[Process], client: DeliveredConfig) -> list[dict[str, t.Any]]:
    """Returns a description of each of the client's processes, with its endpoints and whether its CA is outdated."""
    candidates = [process for process in processes if _is_client_process(process, client)]
    # If the program of the client's type runs, no other process is the client.
    of_client_type = [process for process in candidates if _client_type_of(process, client) != GENERIC]
    return [
        {
            "pid": process.pid,
            "program": process.program,
            "unit": process.unit,
            "type": _client_type_of(process, client),
            "endpoints": _endpoints_in_use(process, client),
            "has_own_endpoints": bool(process.own_endpoints),
            "connected": sorted(process.connected),
            "has_old_ca": bool(client.bundles) and _value_at_start(process, client.bundles) != client.bundles[-1][1],
        }
        for process in of_client_type or candidates
    ]
