# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Finds the processes that are connected to the members, in every network namespace of the host."""

from __future__ import annotations

import contextlib
import ipaddress
import os
import socket
import struct
import time
import typing as t

from ..host.proc import all_pids, link_target, open_files

# The columns of /proc/net/tcp and tcp6.
_REMOTE_ADDRESS = 2
_STATE = 3
_UID = 7
_INODE = 9

_ESTABLISHED = "01"
_POLL_SECONDS = 0.002


class Socket(t.NamedTuple):
    """A TCP socket that is or was connected to a member. `address` is the member's HOST:PORT, as in its URL."""

    address: str
    inode: str
    uid: int
    is_open: bool


def watch_connections(
    addresses: t.Iterable[str], seconds: float, on_connection: t.Callable[[int], None]
) -> dict[int, set[str]]:
    """Watches the host's connections to the members' `addresses`, and calls `on_connection` at once with each PID.

    Returns the addresses of the connections that lasted throughout, by PID. Watches for `seconds`, unless the host has
    neither an open nor a recently closed connection to a member.
    """
    peers = _resolve(addresses)
    net_dirs = _net_directories()
    deadline = time.monotonic() + seconds
    owners: dict[Socket, list[int]] = {}
    initial_sockets = _read_sockets(net_dirs, peers)
    current_sockets = initial_sockets
    while True:
        new_sockets = {sock for sock in current_sockets if sock.is_open and sock not in owners}
        for sock, owner_pids in _find_owners(new_sockets).items():
            owners[sock] = owner_pids
            for pid in owner_pids:
                on_connection(pid)
        if not initial_sockets or time.monotonic() >= deadline:
            break
        time.sleep(_POLL_SECONDS)
        current_sockets = _read_sockets(net_dirs, peers)
    lasting: dict[int, set[str]] = {}
    for sock in initial_sockets & current_sockets:
        for pid in owners.get(sock, ()):
            lasting.setdefault(pid, set()).add(sock.address)
    return lasting


def _resolve(addresses: t.Iterable[str]) -> dict[str, str]:
    """Resolves HOST:PORT addresses, and returns them keyed by each of their notations in /proc/net/tcp and tcp6."""
    peers = {}
    for address in sorted(addresses):
        host, _colon, port = address.rpartition(":")
        # A name that does not resolve has no connections.
        with contextlib.suppress(OSError, ValueError):
            for *_kind, peer in socket.getaddrinfo(host.strip("[]"), port, type=socket.SOCK_STREAM):
                packed = ipaddress.ip_address(str(peer[0]).partition("%")[0]).packed
                # An IPv4 address becomes ::ffff:A.B.C.D, and an IPv6 address stays the same.
                as_ipv6 = (b"\xff\xff" + packed).rjust(16, b"\0")[-16:]
                for form in (packed, as_ipv6):
                    words = "".join(f"{word:08X}" for (word,) in struct.iter_unpack("=I", form))
                    peers[f"{words}:{int(port):04X}"] = address
    return peers


def _net_directories() -> list[str]:
    """Returns one /proc/PID/net directory for each network namespace of the host."""
    by_namespace = {os.readlink("/proc/self/ns/net"): "/proc/self/net"}
    for pid in all_pids():
        with contextlib.suppress(OSError):
            by_namespace.setdefault(link_target(pid, "ns/net"), f"/proc/{pid}/net")
    return list(by_namespace.values())


def _read_sockets(net_dirs: t.Iterable[str], peers: t.Mapping[str, str]) -> set[Socket]:
    """Returns the TCP sockets in these /proc/PID/net directories whose remote address is a key of `peers`."""
    sockets: set[Socket] = set()
    for directory in net_dirs:
        for path in (f"{directory}/tcp", f"{directory}/tcp6"):
            with contextlib.suppress(FileNotFoundError, ProcessLookupError), open(path, encoding="ascii") as file:
                for row in map(str.split, file):
                    if row[_REMOTE_ADDRESS] in peers:
                        is_open = row[_STATE] == _ESTABLISHED
                        sockets.add(Socket(peers[row[_REMOTE_ADDRESS]], row[_INODE], int(row[_UID]), is_open))
    return sockets


def _find_owners(sockets: t.AbstractSet[Socket]) -> dict[Socket, list[int]]:
    """Returns the PIDs of the processes that have each socket open."""
    if not sockets:
        return {}
    files_by_pid: dict[int, set[str]] = {}
    uid_by_unreadable_pid: dict[int, int] = {}
    for pid in all_pids():
        with contextlib.suppress(FileNotFoundError):
            try:
                files_by_pid[pid] = open_files(pid)
            except PermissionError:
                uid_by_unreadable_pid[pid] = os.stat(f"/proc/{pid}").st_uid
    owners = {}
    for sock in sockets:
        owners[sock] = [pid for pid, links in files_by_pid.items() if f"socket:[{sock.inode}]" in links]
        if not owners[sock]:
            # A socket that no readable process has is attributed to the unreadable processes of its user.
            owners[sock] = [pid for pid, uid in uid_by_unreadable_pid.items() if uid == sock.uid]
    return owners
