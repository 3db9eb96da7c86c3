# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which processes on a host are a client's, and which settings they started with.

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
_TICK = 0.01
_PROGRAMS = {"kube-apiserver": KUBE_APISERVER, "patroni": PATRONI, "patroni.py": PATRONI}


@dataclass(frozen=True)
class Process:
    """`started` is in seconds since boot, and `variable` is its ETCDCTL_ENDPOINTS.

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
        words = [word.rpartition("/")[2] for word in self.command if not word.startswith("-")] or [""]
        name = words[1] if words[0].startswith("python") and words[1:] else words[0]
        # A process title or an inline script may contain secrets.
        return re.split(r"[^\w.+-]", name)[0]

    @property
    def own_endpoints(self) -> list[str]:
        """The endpoints in its arguments or its environment. Patroni reads neither."""
        flags = re.findall(r"(?:^| )--etcd-servers[= ](\S+)", " ".join(self.command))
        text = "" if _PROGRAMS.get(self.program) == PATRONI else (flags or [self.variable])[-1]
        return [url for url in text.split(",") if url]


class Delivered(t.NamedTuple):
    """What a client has been given. `addresses` are those of the present and the former members."""

    kind: str
    directory: str
    reload_command: t.Sequence[str]
    addresses: t.AbstractSet[str]
    endpoints: Versions
    bundles: Versions


def address_of(url: str) -> str:
    return url.rpartition("://")[2]


def endpoints_file(kind: str) -> str:
    return PATRONI_FILE if kind == PATRONI else ENVIRONMENT_FILE


def endpoints_in(text: str) -> str:
    """The URLs in a file that `ClientConfig` has rendered, separated by commas."""
    hosts = re.search(r'(?m)^  hosts: \[(.*)\]\n  protocol: "(\w+)"', text)
    if hosts:
        return ",".join(f"{hosts[2]}://{host}" for host in re.findall(r'"([^"]+)"', hosts[1]))
    return "".join(re.findall(r'(?m)^ETCDCTL_ENDPOINTS="(.*)"', text)[-1:])


def with_version(versions: Versions, value: str, written: float) -> Versions:
    """Adds the value that a file has now, unless it is the last one."""
    is_known = not value or (versions and versions[-1][1] == value)
    return versions if is_known else [*versions, (written, value)]


def _at_start(process: Process, versions: Versions) -> str:
    """Empty for a process that is older than every known version."""
    return next((value for written, value in reversed(versions) if written <= process.started + _TICK), "")


def _kind(process: Process, client: Delivered) -> str:
    return client.kind if _PROGRAMS.get(process.program) == client.kind else GENERIC


def _names_members(process: Process, client: Delivered) -> bool:
    return any(address_of(url) in client.addresses for url in process.own_endpoints)


def _belongs(process: Process, client: Delivered) -> bool:
    if is_server(process.command):
        return False
    if process.has_connected:
        return True
    is_typed = _kind(process, client) != GENERIC
    # A login shell or an editor is no client.
    if process.is_interactive and not is_typed:
        return False
    files = r"\S*" if is_typed else rf"({ENVIRONMENT_FILE}|{CA_FILE})?"
    words = " ".join(client.reload_command).split()
    return bool(
        _names_members(process, client)
        or re.search(rf"(?<![\w./-]){re.escape(client.directory)}(/{files})?(?![\w./-])", " ".join(process.command))
        or (process.unit and (process.unit in words or process.unit.rpartition(".")[0] in words))
    )


def _endpoints(process: Process, client: Delivered) -> list[str]:
    """Empty if they are unknown, or were not delivered."""
    if process.own_endpoints:
        return process.own_endpoints if _names_members(process, client) else []
    # Patroni merges the files of a directory, but reads nothing beside a single file.
    if _kind(process, client) == PATRONI and process.command[-1].endswith((".yml", ".yaml")):
        return []
    return [url for url in _at_start(process, client.endpoints).split(",") if url]


def client_processes(processes: t.Iterable[Process], client: Delivered) -> list[dict[str, t.Any]]:
    """If the program of the client's type runs, no other process is the client."""
    found = [process for process in processes if _belongs(process, client)]
    return [
        {
            "pid": process.pid,
            "program": process.program,
            "unit": process.unit,
            "type": _kind(process, client),
            "endpoints": _endpoints(process, client),
            "has_own_endpoints": bool(process.own_endpoints),
            "connected": sorted(process.connected),
            "has_old_ca": bool(client.bundles) and _at_start(process, client.bundles) != client.bundles[-1][1],
        }
        for process in [one for one in found if _kind(one, client) != GENERIC] or found
    ]
