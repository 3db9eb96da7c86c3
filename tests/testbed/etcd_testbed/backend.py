# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The interface of the backends, which run hosts as local processes or containers.

A backend manages only hosts. States, readiness, faults, fixtures and the CLI are implemented once on top of this
interface; see :mod:`.cluster`.
"""

from __future__ import annotations

from abc import ABC, abstractmethod
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass
from pathlib import Path
from signal import Signals
from typing import ClassVar, Protocol


class BackendUnavailable(Exception):
    """The backend cannot run hosts. The one-line message gives the cause and the fix.

    Raised directly for a broken setup, such as a hung engine, a full disk or a wrong DOCKER_HOST. This always fails a
    test, whereas :class:`BackendAbsent` fails it only in CI.
    """


class BackendAbsent(BackendUnavailable):
    """An engine, a permission, an image or a program is missing. The message says how to get it."""


@dataclass(frozen=True)
class Address:
    """A host (name or IP address) and a TCP port."""

    host: str
    port: int

    def url(self, scheme: str) -> str:
        host = f"[{self.host}]" if ":" in self.host else self.host
        return f"{scheme}://{host}:{self.port}"


Link = tuple[str, str]
"""One direction between two hosts, as (from, to) names; one of them may be :data:`CLIENTS`."""
CLIENTS = "clients"
"""The link endpoint that represents all clients."""


@dataclass(frozen=True)
class Conditions:
    """Link faults as a TCP application sees them: delays and resets, but no corruption.

    With the same ``seed``, the n-th chunk of data on a link always gets the same fault.
    """

    delay: float = 0.0
    """Added latency in seconds."""
    jitter: float = 0.0
    """Maximum additional random latency in seconds. Later data waits, because TCP preserves order."""
    loss: float = 0.0
    """Fraction of chunks that are lost and retransmitted after 0.2 s, 0.6 s, 1.4 s, ..."""
    resets: float = 0.0
    """Fraction of chunks that reset the connection."""
    seed: int = 0

    def __post_init__(self) -> None:
        if min(self.delay, self.jitter) < 0:
            raise ValueError(f"delay={self.delay:g}, jitter={self.jitter:g}: both must be 0 or more seconds")
        if not (0 <= self.loss <= 1 and 0 <= self.resets <= 1):
            raise ValueError(f"loss={self.loss:g}, resets={self.resets:g}: both must be fractions from 0 to 1")

    @property
    def is_cut(self) -> bool:
        """Whether the link blocks all traffic."""
        return self.loss == 1


CUT = Conditions(loss=1)


class Host(ABC):
    """A machine with addresses and a disk, which runs at most one etcd process."""

    name: str
    peer: Address
    """The advertised peer address."""
    client: Address
    """The client address as seen from the local machine."""
    peer_listen: Address
    """The peer listen address. Differs from ``peer`` behind a proxy or in a container (0.0.0.0)."""
    client_listen: Address
    data_dir: str
    """etcd's data directory as the host sees it."""
    log: Path
    """Local file with etcd's output. Each start appends to it, and it is readable while etcd runs."""

    @property
    def peer_from_here(self) -> Address:
        """The peer address as seen from the local machine."""
        return self.peer

    @property
    def advertised_client(self) -> Address:
        """The advertised client address."""
        return self.client

    def log_tail(self, lines: int) -> str:
        """Returns the last lines of etcd's output."""
        text = self.log.read_text(errors="replace") if self.log.exists() else ""
        return "\n".join(text.splitlines()[-lines:])

    def thread_states(self) -> set[str]:
        """Returns the state codes of etcd's threads, from /proc."""
        stats = Path(f"/proc/{self.pid}/task").glob("*/stat")
        return {stat.read_text().rpartition(")")[2].split()[0] for stat in stats}

    @abstractmethod
    def spawn(self, environment: Mapping[str, str]) -> None:
        """Starts etcd with exactly these ``ETCD_*`` variables and no flags, and returns without waiting for it.

        etcd must not outlive the test run, however that ends.
        """

    @property
    @abstractmethod
    def pid(self) -> int | None:
        """The local PID of the running or paused etcd, or ``None``."""

    @property
    def is_running(self) -> bool:
        """Whether the etcd process exists, even if it is paused."""
        return self.pid is not None

    @property
    @abstractmethod
    def exit_code(self) -> int | None:
        """The last exit code, the negated signal number if etcd was killed, or ``None`` while it runs."""

    @abstractmethod
    def signal(self, number: Signals) -> None:
        """Sends SIGKILL, SIGTERM, SIGSTOP or SIGCONT to etcd without waiting.

        SIGKILL also terminates a paused etcd. Does nothing if etcd is not running.
        """

    @abstractmethod
    def wipe(self) -> None:
        """Deletes the data directory. etcd must be stopped."""

    def install(self, version: str) -> None:
        """Selects the etcd version for the next start. Raises :class:`VersionFixed` if unsupported."""
        raise VersionFixed(f"the etcd version of {self.name} cannot be changed{NEEDS_PROCESSES}")

    # Optional faults. Backends that do not support them raise NotOnThisBackend.

    def copy_data(self, copy: Path) -> None:
        """Copies the data directory to a new path. etcd must be paused or stopped."""
        raise NotOnThisBackend(f"the data of {self.name} cannot be copied{NEEDS_PROCESSES}")

    def put_back(self, copy: Path) -> None:
        """Replaces the data directory with a copy. etcd must be stopped."""
        raise NotOnThisBackend(f"the data of {self.name} cannot be replaced{NEEDS_PROCESSES}")

    def fill_disk(self, is_full: bool) -> None:
        """Sets whether all of etcd's disk writes fail. Persists across restarts."""
        raise NotOnThisBackend(f"the disk of {self.name} cannot be filled{NEEDS_PROCESSES}")

    def exchange_addresses(self, other_host: Host) -> None:
        """Swaps the addresses of two hosts. etcd must be stopped on both."""
        raise NotOnThisBackend(f"the address of {self.name} cannot be changed{NEEDS_PROCESSES}")

    def set_clock(self, ahead: int) -> bool:
        """Shifts the clock of the paused etcd process. See :func:`.clock.set_clock`."""
        raise NotOnThisBackend(f"the clock of {self.name} cannot be set{NEEDS_PROCESSES}")

    @abstractmethod
    def sees(self, path: Path) -> str:
        """Translates a path in the backend's ``directory`` to the path on this host."""


class Backend(ABC):
    """Runs the hosts of one cluster."""

    name: ClassVar[str]
    version: str
    """The exact etcd version of its hosts, such as ``3.5.16``."""
    directory: Path
    """The cluster's private local directory, which holds the certificates. ``close`` removes it."""
    server_names: tuple[str, ...] = ("127.0.0.1", "::1", "localhost")
    """Subject alternative names that cover all current and future hosts."""

    @abstractmethod
    def __init__(self, version: str | None, *, partitionable: bool) -> None:
        """Prepares to run an etcd version: exact, minor, or ``None`` for the default.

        Raises :class:`BackendUnavailable`, or ``releases.ReleaseMissing`` if the version is not installed.
        """

    @abstractmethod
    def host(self, name: str) -> Host:
        """Creates an idle host with an empty disk. Its addresses are reserved for the cluster's lifetime."""

    @abstractmethod
    def disturb(self, links: Mapping[Link, Conditions]) -> None:
        """Applies the conditions to these links, and heals all others.

        Raises :class:`NotPartitionable` if the backend is not ``partitionable`` or does not support the conditions.
        """

    def reject(self, links: Iterable[Link]) -> None:
        """Resets the connections that the first host of a link opens to the peer port of the second. Allows all others.

        Raises :class:`NotPartitionable` if the backend is not ``partitionable``.
        """
        raise NotOnThisBackend(f"peer ports cannot be blocked{NEEDS_PROCESSES}")

    @abstractmethod
    def etcdctl(self, arguments: Sequence[str], environment: Mapping[str, str]) -> str:
        """Runs the matching etcdctl and returns its output. Raises ``EtcdctlFailed``.

        ``environment`` holds ``ETCDCTL_*`` variables, with local paths.
        """

    @abstractmethod
    def close(self) -> None:
        """Kills all etcd processes in parallel and removes the backend's resources. Idempotent."""


NEEDS_PROCESSES = "; build the cluster with backend='processes'"


class NotOnThisBackend(Exception):
    """The backend does not support this fault."""


class VersionFixed(Exception):
    """The hosts of this backend cannot change their etcd version."""


class NotPartitionable(Exception):
    """The cluster was built without support for this network fault."""


class BackendMaker(Protocol):
    """A backend factory, such as a backend class."""

    def __call__(self, version: str | None, *, partitionable: bool) -> Backend: ...


class EtcdctlFailed(Exception):
    """etcdctl failed. The message is its stderr."""
