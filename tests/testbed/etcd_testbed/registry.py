# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The on-disk registry of clusters started from the CLI.

Each cluster is managed by the ``up`` process that created it, which holds a lock on its record. An unlocked record is
stale and is removed.
"""

from __future__ import annotations

import errno
import fcntl
import hashlib
import itertools
import json
import os
import shlex
import signal
import socket
import time
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from dataclasses import asdict, dataclass
from pathlib import Path
from typing import IO, Any

from . import releases, session, waiting
from .cluster import Cluster
from .processes import start_time
from .programs import COMMAND

DOWN_SECONDS = 20.0
V3_DEFAULT_SINCE = (3, 4)
"""The first etcdctl that defaults to the v3 API instead of v2. Since 3.6, etcdctl warns if ETCDCTL_API is set."""
CERTIFICATES = {"ca_cert": "ETCDCTL_CACERT", "client_cert": "ETCDCTL_CERT", "client_key": "ETCDCTL_KEY"}


class NoSuchCluster(Exception):
    """No cluster with that name is running."""


class NameTaken(Exception):
    """A cluster with that name is already running."""


@dataclass(frozen=True)
class MemberRecord:
    name: str
    client_url: str
    peer_url: str
    condition: str
    """``not started``, ``dead``, ``paused`` or ``running``, as of the last update."""
    links: str
    """The network fault: ``cut off``, ``degraded``, ``no clients``, or empty."""
    pid: int | None
    log: str
    data_dir: str

    @property
    def was_started(self) -> bool:
        return self.condition != "not started"


@dataclass(frozen=True)
class Record:
    """The stored details of a registered cluster."""

    name: str
    pid: int
    """The process that manages the cluster."""
    version: str
    backend: str
    since: float
    members: tuple[MemberRecord, ...]
    connection: dict[str, Any]

    @property
    def environment_file(self) -> Path:
        return _folder() / f"{self.name}.env"

    def is_held(self) -> bool:
        """Returns whether the cluster is still running."""
        return any((record.name, record.pid) == (self.name, self.pid) for record in all_records())

    @property
    def socket(self) -> Path:
        """The control socket. See :mod:`.control`."""
        return socket_of(self.name)

    @property
    def environment(self) -> dict[str, str]:
        """The etcdctl variables for this cluster."""
        options = self.connection
        variables = {"ETCDCTL_ENDPOINTS": ",".join(options["endpoints"])}
        if releases.numbers(self.version) < V3_DEFAULT_SINCE:
            variables["ETCDCTL_API"] = "3"
        variables |= {variable: options[option] for option, variable in CERTIFICATES.items() if option in options}
        if "username" in options:
            variables["ETCDCTL_USER"] = f"{options['username']}:{options['password']}"
        return variables


def _folder() -> Path:
    return session.root() / "clusters"


def _record_path(name: str) -> Path:
    return _folder() / f"{name}.json"


def socket_of(name: str) -> Path:
    """Returns the path of the cluster's control socket, and creates its directory."""
    _folder().mkdir(mode=0o700, exist_ok=True)
    return _folder() / f"{name}.socket"


@contextmanager
def claimed(name: str | None) -> Iterator[str]:
    """Reserves the given name, or a free one, until the context exits. Raises :class:`NameTaken`."""
    candidates = [name] if name else (f"cluster-{number}" for number in itertools.count(1))
    for candidate in candidates:
        with socket.socket(socket.AF_UNIX) as claim:
            try:
                # An abstract socket leaves no file behind if the process is killed.
                claim.bind("\0" + hashlib.sha256(bytes(_record_path(candidate))).hexdigest())
            except OSError as problem:
                if problem.errno != errno.EADDRINUSE:
                    raise
                continue
            yield candidate
            return
    raise NameTaken(f"a cluster named {name} is already running; use another --name, or run `{COMMAND} down {name}`")


class Registration:
    """Registers a cluster under a name until the context exits."""

    def __init__(self, cluster: Cluster, name: str, backend: str) -> None:
        self._cluster = cluster
        self._name = name
        self._backend = backend
        self._since = time.time()
        self._locked: list[IO[str]] = []

    def __enter__(self) -> Registration:
        _folder().mkdir(mode=0o700, exist_ok=True)
        self.renew()
        return self

    def __exit__(self, *_: object) -> None:
        _remove_record_files(self._name)
        for file in self._locked:
            file.close()

    @property
    def record(self) -> Record:
        """The current state of the cluster."""
        return Record(
            self._name,
            os.getpid(),
            self._cluster.version,
            self._backend,
            self._since,
            _member_records(self._cluster),
            self._cluster.connection,
        )

    def renew(self) -> None:
        """Rewrites the record."""
        unfinished = _record_path(self._name).with_suffix(".new")
        # Keep earlier files locked, or a concurrent reader would consider the record stale.
        file = open(unfinished, "w", encoding="utf-8", opener=_open_private)  # noqa: SIM115 - until the end
        self._locked.append(file)
        fcntl.flock(file, fcntl.LOCK_EX)
        json.dump(asdict(self.record), file)
        file.flush()
        _write_environment(self.record)
        unfinished.rename(_record_path(self._name))


def all_records() -> list[Record]:
    """Returns the records of running clusters, and removes stale ones."""
    records = []
    for path in sorted(_folder().glob("*.json")):
        with open(path, encoding="utf-8") as file:
            try:
                fcntl.flock(file, fcntl.LOCK_SH | fcntl.LOCK_NB)
            except BlockingIOError:
                content = json.load(file)
                members = tuple(MemberRecord(**member) for member in content.pop("members"))
                records.append(Record(members=members, **content))
            else:
                _remove_record_files(path.stem)
    return records


def find(name: str | None) -> Record:
    """Returns the running cluster with that name, or the only one for ``None``. Raises NoSuchCluster."""
    records = all_records()
    matching = [record for record in records if name in (None, record.name)]
    if len(matching) == 1:
        return matching[0]
    if not records:
        raise NoSuchCluster(f"no cluster named {name} is running, nor any other" if name else "no cluster is running")
    names = ", ".join(record.name for record in records)
    raise NoSuchCluster(
        f"no cluster named {name} is running; use one of: {names}"
        if name
        else f"several clusters are running; specify one of: {names}"
    )


def take_down(record: Record) -> None:
    """Terminates the managing process, and waits until it has removed its cluster and exited."""
    started = start_time(record.pid)
    # The lock shows that the PID has not been reused.
    if not started or not record.is_held():
        return
    with suppress(ProcessLookupError):
        os.kill(record.pid, signal.SIGTERM)
    waiting.until(
        f"{record.name} to stop",
        lambda: f"process {record.pid} is still running" if start_time(record.pid) == started else None,
        DOWN_SECONDS,
    )


def _member_records(cluster: Cluster) -> tuple[MemberRecord, ...]:
    return tuple(
        MemberRecord(
            member.name,
            member.client_url,
            member.peer_url,
            member.condition,
            cluster.fault_of_links(member),
            member.pid,
            str(member.log),
            str(member.data_dir),
        )
        for member in cluster.members
    )


def _remove_record_files(name: str) -> None:
    for path in (_record_path(name), _folder() / f"{name}.env", _folder() / f"{name}.socket"):
        path.unlink(missing_ok=True)
    with suppress(OSError):
        # Succeeds only if no other records remain.
        _folder().rmdir()


def _open_private(path: str, flags: int) -> int:
    return os.open(path, flags, 0o600)


def _write_environment(record: Record) -> None:
    """Writes a shell file with the connection variables for etcdctl and the collection's modules."""
    lines = [f"export {name}={shlex.quote(value)}" for name, value in record.environment.items()]
    release = releases.available().get(record.version)
    if release is not None:
        lines.append(f"export PATH={shlex.quote(str(release.etcdctl.parent))}:$PATH")
    with open(record.environment_file, "w", encoding="utf-8", opener=_open_private) as file:
        file.write("\n".join(lines) + "\n")
