# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The backend that runs members as local processes on 127.0.0.1."""

from __future__ import annotations

import os
import resource
import shutil
import signal
import subprocess
import threading
from collections.abc import Iterable, Mapping, Sequence
from pathlib import Path

from . import releases, session
from .backend import CLIENTS, Address, Backend, Conditions, EtcdctlFailed, Host, Link, NotPartitionable
from .clock import set_clock
from .network import Network, Port
from .ports import PORTS

LOOPBACK = "127.0.0.1"
GO_RUNTIME_SETTINGS = {"GOMAXPROCS": "1", "GOGC": "400"}
"""Go runtime settings that cut the CPU use of many mostly idle etcd processes by a third."""
ETCDCTL_SECONDS = 60
FULL = "full: etcd cannot write data or log messages"


class ProcessHost(Host):
    """A directory, two ports, and at most one etcd process."""

    def __init__(
        self,
        name: str,
        release: releases.Release,
        directory: Path,
        run: session.Session,
        network: Network | None,
        ports: list[int],
    ) -> None:
        self.name = name
        self._ports = ports
        self.peer = self.peer_listen = Address(LOOPBACK, self._ports[0])
        self.client = self.client_listen = Address(LOOPBACK, self._ports[1])
        if network is not None:
            self.peer_listen = Address(LOOPBACK, self._ports[2])
            self.client_listen = Address(LOOPBACK, self._ports[3])
        self.data_dir = str(directory / "data")
        self.log = directory / "etcd.log"
        self._release = release
        self._run = run
        self._network = network
        self._pid: int | None = None
        # Cached, because the PID may be reused by another host's process.
        self._exit_code: int | None = None
        # Writer threads also check whether etcd is running. Without the lock, the exit of the previous process could be
        # attributed to the next.
        self._lock = threading.RLock()
        self._is_full = False
        directory.mkdir(exist_ok=True)
        self.log.touch()

    def spawn(self, environment: Mapping[str, str]) -> None:
        with self._lock:
            self._pid = self._run.spawn([str(self._release.etcd)], {**GO_RUNTIME_SETTINGS, **environment}, self.log)
            self._exit_code = None
            if self._network is not None:
                ports = Port(self.peer, self.peer_listen), Port(self.client, self.client_listen, CLIENTS)
                self._network.connect(self.name, self._pid, ports)
            if self._is_full:
                self.fill_disk(True)

    @property
    def pid(self) -> int | None:
        with self._lock:
            return self._pid if self.exit_code is None else None

    @property
    def exit_code(self) -> int | None:
        with self._lock:
            if self._pid is not None and self._exit_code is None:
                self._exit_code = self._run.exit_code(self._pid)
                if self._exit_code is not None and self._network is not None:
                    self._network.disconnect(self.name)
            return self._exit_code

    def signal(self, number: signal.Signals) -> None:
        pid = self.pid
        if pid is not None:
            self._run.signal(pid, number)

    def wipe(self) -> None:
        shutil.rmtree(self.data_dir, ignore_errors=True)

    def install(self, version: str) -> None:
        self._release = releases.find(version)

    def copy_data(self, copy: Path) -> None:
        _copy_sparse(self.data_dir, copy)

    def put_back(self, copy: Path) -> None:
        self.wipe()
        _copy_sparse(copy, self.data_dir)

    def fill_disk(self, is_full: bool) -> None:
        self._is_full = is_full
        self._limit_files()
        with self.log.open("a") as log:
            print(f"(test bed) the disk is {FULL if is_full else 'no longer full'}", file=log)

    def _limit_files(self) -> None:
        """Simulates a full disk with a file size limit. etcd handles EFBIG like ENOSPC."""
        pid = self.pid
        if pid is not None:
            limit = 0 if self._is_full else resource.RLIM_INFINITY
            resource.prlimit(pid, resource.RLIMIT_FSIZE, (limit, resource.RLIM_INFINITY))

    def exchange_addresses(self, other_host: Host) -> None:
        for name in ("peer", "peer_listen", "client", "client_listen"):
            ours, theirs = getattr(self, name), getattr(other_host, name)
            setattr(self, name, theirs)
            setattr(other_host, name, ours)

    def set_clock(self, ahead: int) -> bool:
        pid = self.pid
        return pid is None or set_clock(pid, ahead)

    def sees(self, path: Path) -> str:
        return str(path)

    @property
    def ports(self) -> list[int]:
        return self._ports


def start_time(pid: int) -> str:
    """Returns the start time in clock ticks since boot, or an empty string for a missing or zombie process."""
    # Read /proc, because some builds of Python lack `os.pidfd_open`.
    try:
        fields = Path(f"/proc/{pid}/stat").read_bytes().rpartition(b")")[2].decode().split()
    except OSError:
        return ""
    return "" if fields[0] in ("Z", "X") else fields[19]


def _copy_sparse(source: Path | str, target: Path | str) -> None:
    """Makes a sparse copy, because etcd preallocates its files."""
    subprocess.run(["cp", "-a", "--sparse=always", source, target], check=True)


class ProcessBackend(Backend):
    """The backend that runs each member as a local process. It requires only an etcd binary."""

    name = "processes"
    keeps_data = False
    """Whether ``close`` keeps the directory."""

    def __init__(self, version: str | None, *, partitionable: bool) -> None:
        self._release = releases.find(version)
        self._run = session.current()
        self._hosts: list[ProcessHost] = []
        self._network = Network() if partitionable else None
        self._closed = False
        self.version = self._release.version
        self.directory = self._run.new_directory()

    def host(self, name: str) -> ProcessHost:
        ports = self.ports_of(name)
        host = ProcessHost(name, self._release, self.directory / name, self._run, self._network, ports)
        self._hosts.append(host)
        return host

    def ports_of(self, name: str) -> list[int]:
        """Allocates the peer and client ports, and two listen ports behind the proxy if there is one."""
        return [PORTS.take() for _ in range(4 if self._network else 2)]

    def disturb(self, links: Mapping[Link, Conditions]) -> None:
        self._proxy().disturb(links)

    def reject(self, links: Iterable[Link]) -> None:
        self._proxy().reject(links)

    def _proxy(self) -> Network:
        if self._network is None:
            raise NotPartitionable("build the cluster with partitionable=True; its members are reached directly")
        return self._network

    def etcdctl(self, arguments: Sequence[str], environment: Mapping[str, str]) -> str:
        result = subprocess.run(
            [self._release.etcdctl, *arguments],
            env={"PATH": os.defpath, **environment},
            capture_output=True,
            text=True,
            timeout=ETCDCTL_SECONDS,
            check=False,
        )
        if result.returncode != 0:
            raise EtcdctlFailed(result.stderr.strip() or result.stdout.strip())
        return result.stdout

    def close(self) -> None:
        if self._closed:
            return
        self._closed = True
        self._run.end([host.pid for host in self._hosts if host.pid is not None])
        if self._network is not None:
            self._network.close()
        if not self.keeps_data:
            shutil.rmtree(self.directory, ignore_errors=True)
        PORTS.give_back([port for host in self._hosts for port in host.ports])
