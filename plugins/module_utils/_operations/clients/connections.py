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

from ..host.proc import open_files, read_proc

_ESTABLISHED = "01"
_POLL_SECONDS = 0.002


class Socket(t.NamedTuple):
    """`address` is the member's, as in its URL."""

    address: str
    inode: str
    uid: int
    is_open: bool


def pids() -> list[int]:
    return sorted(map(int, filter(str.isdecimal, os.listdir("/proc"))))


def watch(addresses: t.Iterable[str], seconds: float, on_connection: t.Callable[[int], None]) -> dict[int, set[str]]:
    """Reports the PID of each connection at once. Returns the addresses of those that lasted, by PID.

    Watches for `seconds`, unless the host has neither an open nor a recently closed connection to a member.
    """
    peers, tables = _resolve(addresses), _tables()
    deadline = time.monotonic() + seconds
    owners: dict[Socket, list[int]] = {}
    first = last = _sockets(tables, peers)
    while True:
        for one, found in _owners({one for one in last if one.is_open and one not in owners}).items():
            owners[one] = found
            for pid in found:
                on_connection(pid)
        if not first or time.monotonic() >= deadline:
            break
        time.sleep(_POLL_SECONDS)
        last = _sockets(tables, peers)
    lasting: dict[int, set[str]] = {}
    for one in first & last:
        for pid in owners.get(one, ()):
            lasting.setdefault(pid, set()).add(one.address)
    return lasting


def _resolve(addresses: t.Iterable[str]) -> dict[str, str]:
    """The addresses by their notation in /proc/net/tcp and tcp6. A name that does not resolve has no connections."""
    peers = {}
    for address in sorted(addresses):
        host, _colon, port = address.rpartition(":")
        with contextlib.suppress(OSError, ValueError):
            for *_kind, peer in socket.getaddrinfo(host.strip("[]"), port, type=socket.SOCK_STREAM):
                packed = ipaddress.ip_address(str(peer[0]).partition("%")[0]).packed
                for form in (packed, (b"\xff\xff" + packed).rjust(16, b"\0")[-16:]):
                    words = "".join(f"{word:08X}" for (word,) in struct.iter_unpack("=I", form))
                    peers[f"{words}:{int(port):04X}"] = address
    return peers


def _tables() -> list[str]:
    """One directory for each network namespace."""
    found = {os.readlink("/proc/self/ns/net"): "/proc/self/net"}
    for pid in pids():
        with contextlib.suppress(OSError):
            found.setdefault(_namespace(pid), f"/proc/{pid}/net")
    return list(found.values())


def _namespace(pid: int) -> str:
    return read_proc(pid, lambda: os.readlink(f"/proc/{pid}/ns/net"))


def _sockets(tables: t.Iterable[str], peers: t.Mapping[str, str]) -> set[Socket]:
    found: set[Socket] = set()
    for path in (f"{table}/{name}" for table in tables for name in ("tcp", "tcp6")):
        with contextlib.suppress(FileNotFoundError, ProcessLookupError), open(path, encoding="ascii") as file:
            rows = (row for row in map(str.split, file) if row[2] in peers)
            found.update(Socket(peers[row[2]], row[9], int(row[7]), row[3] == _ESTABLISHED) for row in rows)
    return found


def _owners(sockets: t.AbstractSet[Socket]) -> dict[Socket, list[int]]:
    """A socket that no readable process has is attributed to the unreadable processes of its user."""
    if not sockets:
        return {}
    readable: dict[int, set[str]] = {}
    unreadable: dict[int, int] = {}
    for pid in pids():
        with contextlib.suppress(FileNotFoundError):
            try:
                readable[pid] = open_files(pid)
            except PermissionError:
                unreadable[pid] = os.stat(f"/proc/{pid}").st_uid
    return {
        one: [pid for pid, links in readable.items() if f"socket:[{one.inode}]" in links]
        or [pid for pid, uid in unreadable.items() if uid == one.uid]
        for one in sockets
    }
