# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Allocates TCP ports that are unique across the runs, workers and clusters on this machine.

A process claims a block of ports by binding an abstract socket. Its name is exclusive, is released however the process
exits, and is scoped to the network namespace, like the ports. All ports are below the ephemeral range.
"""

from __future__ import annotations

import random
import socket
import threading
from collections import deque
from pathlib import Path

BLOCK = 24
LOWEST = 20000
EPHEMERAL = Path("/proc/sys/net/ipv4/ip_local_port_range")


class NoPortLeft(Exception):
    """Every block of ports is taken by other runs."""


class Ports:
    """This process's port pool. Released ports are reused in FIFO order."""

    def __init__(self) -> None:
        self._free: deque[int] = deque()
        self._claimed: set[int] = set()
        self._claims: list[socket.socket] = []
        self._lock = threading.Lock()

    def take(self) -> int:
        """Returns a free port on 127.0.0.1."""
        with self._lock:
            while True:
                for _ in range(len(self._free)):
                    port = self._free.popleft()
                    if is_free(port):
                        return port
                    self._free.append(port)
                self._claim_another_block()

    def give_back(self, ports: list[int]) -> None:
        """Releases ports. Ignores user-specified ports that are not from this pool."""
        with self._lock:
            self._free.extend(port for port in ports if port in self._claimed)

    def _claim_another_block(self) -> None:
        starts = list(range(LOWEST, _port_limit() - BLOCK + 1, BLOCK))
        random.shuffle(starts)
        for start in starts:
            claim = socket.socket(socket.AF_UNIX)
            try:
                claim.bind(f"\0quorum-etcd-testbed-ports-{start}")
            except OSError:
                claim.close()
                continue
            self._claims.append(claim)
            self._free.extend(range(start, start + BLOCK))
            self._claimed.update(range(start, start + BLOCK))
            return
        raise NoPortLeft(f"all ports from {LOWEST} to {_port_limit()} are taken by other runs of the test bed")


def _port_limit() -> int:
    """Returns the exclusive upper limit of the pool: the first ephemeral port, or 32768 if that is too low."""
    first_ephemeral = int(EPHEMERAL.read_text().split()[0])
    return first_ephemeral if first_ephemeral > LOWEST + BLOCK else 32768


def is_free(port: int) -> bool:
    """Returns whether the port is free on 127.0.0.1."""
    with socket.socket() as probe:
        # As Go does, so that connections in TIME_WAIT do not count.
        probe.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
        try:
            probe.bind(("127.0.0.1", port))
        except OSError:
            return False
        return True


PORTS = Ports()
