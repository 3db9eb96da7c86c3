# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Checks that a member can bind its listen addresses once its current process has stopped."""

from __future__ import annotations

import errno
import ipaddress
import os
import socket
import struct
import time
import typing as t

from ..._core.service.listen_addresses import ListenAddress, bind_ip, listen_addresses
from ..._core.service.preflight import PreflightFailed, correction_step
from ..host.etcd_process import main_and_etcd_pids
from ..host.proc import open_files

# The columns of /proc/net/tcp and tcp6.
_LOCAL_ADDRESS = 1
_STATE = 3
_UID = 7
_INODE = 9

_TCP_LISTEN = "0A"
# A service in a restart loop may open or close a socket between the bind and the inspection of its process.
_ATTEMPTS = 5
_RETRY_SECONDS = 0.05


def check_ports(settings: t.Mapping[str, str], service_pid: t.Callable[[], int]) -> None:
    """Raises PreflightFailed unless each listen address in the settings is free, or used only by the service itself.

    `service_pid` returns the current main process of the service, or 0.
    """
    for address in listen_addresses(settings):
        for _attempt in range(_ATTEMPTS):
            problem = _bind_problem(address, service_pid)
            if not problem:
                break
            time.sleep(_RETRY_SECONDS)
        else:
            raise PreflightFailed(f"cannot listen on {address.url}: {problem}", correction_step([address.setting]))


def _bind_problem(address: ListenAddress, service_pid: t.Callable[[], int]) -> str:
    """Returns why an address cannot be bound; empty if it can, or if only the etcd service itself listens there."""
    is_ipv6 = socket.has_dualstack_ipv6() if address.is_wildcard else ":" in address.ip
    family = socket.AF_INET6 if is_ipv6 else socket.AF_INET
    host = "" if address.is_wildcard else address.ip
    try:
        with socket.socket(family) as sock:
            # With SO_REUSEADDR and without listen(), the bind accepts no client and does not block a starting member.
            sock.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
            if is_ipv6:
                sock.setsockopt(socket.IPPROTO_IPV6, socket.IPV6_V6ONLY, 0)
            sock.bind((host, address.port))
    except OverflowError:
        return "invalid port"
    except OSError as error:
        if error.errno == errno.EADDRINUSE and _held_only_by(service_pid, address):
            return ""
        return str(error.strerror)
    return ""


def _held_only_by(service_pid: t.Callable[[], int], address: ListenAddress) -> bool:
    """Returns whether the address has listening sockets, and all of them belong to the service's processes."""
    uid_by_socket = dict(listeners(address))
    other_sockets = set(uid_by_socket)
    for pid in main_and_etcd_pids(service_pid()):
        other_sockets -= _sockets_of(pid, uid_by_socket)
    if not uid_by_socket:
        return False
    # Ignore sockets that have closed during the inspection: the service may restart faster than systemd responds.
    return other_sockets.isdisjoint(dict(listeners(address)))


def _sockets_of(pid: int, uid_by_socket: t.Mapping[str, int]) -> set[str]:
    """Returns a process's open sockets and files or, if they are hidden, the given sockets that its user owns."""
    try:
        try:
            return open_files(pid)
        except PermissionError:
            # In a container, the descriptors of a process with capabilities are hidden from every user.
            user = os.stat(f"/proc/{pid}").st_uid
            return {name for name, owner in uid_by_socket.items() if owner == user}
    except (FileNotFoundError, ProcessLookupError):
        return set()


def listeners(address: ListenAddress) -> t.Iterator[tuple[str, int]]:
    """Yields the name, as in /proc/PID/fd, and the UID of each listening socket that overlaps the address."""
    for table in filter(os.path.exists, ("/proc/net/tcp", "/proc/net/tcp6")):
        with open(table, encoding="ascii") as file:
            rows = [row for row in map(str.split, file) if row[_STATE] == _TCP_LISTEN]
        for row in rows:
            if address.overlaps(_parse_proc_address(row[_LOCAL_ADDRESS])):
                yield f"socket:[{row[_INODE]}]", int(row[_UID])


def _parse_proc_address(text: str) -> ListenAddress:
    """Parses an address in /proc/net/tcp or tcp6: hexadecimal 32-bit words in host byte order, and a port."""
    host, port = text.split(":")
    words = [int(host[start : start + 8], 16) for start in range(0, len(host), 8)]
    packed = b"".join(struct.pack("=I", word) for word in words)
    return ListenAddress(bind_ip(str(ipaddress.ip_address(packed))), int(port, 16))
