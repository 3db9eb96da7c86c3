# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What the test bed asks of whatever runs its hosts: processes of this machine, or containers.

A backend knows hosts and says nothing of clusters: states, readiness, faults, fixtures and the terminal command are
written once, in :mod:`.cluster`, on this interface.
"""

from __future__ import annotations

from abc import ABC, abstractmethod
from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from pathlib import Path
from signal import Signals
from typing import ClassVar, Protocol


class BackendUnavailable(Exception):
    """Such hosts cannot be run, and one line of text says why and what to do.

    Raised itself where something is there and does not work: an engine that hangs, a full disk, a wrong DOCKER_HOST.
    That is a failure wherever it happens; :class:`BackendAbsent` is one on CI only.
    """


class BackendAbsent(BackendUnavailable):
    """This machine lacks a piece, which can be got as the text says: an engine, the right to use it, an image, a
    program.
    """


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
"""Everybody who talks to a member at its client URL."""


@dataclass(frozen=True)
class Conditions:
    """What a bad link does to what it carries, as TCP shows it to programs: late, never wrong, or broken off.

    Its random numbers come from ``seed``: the n-th piece that a link carries meets the same fate each time.
    """

    delay: float = 0.0
    """Seconds that everything takes."""
    jitter: float = 0.0
    """Up to so many seconds more; what is behind waits, since TCP keeps the order."""
    loss: float = 0.0
    """The share of pieces that are lost, and arrive when TCP sends them again: after 0.2 s, 0.6 s, 1.4 s, ..."""
    resets: float = 0.0
    """The share of pieces at which the connection breaks."""
    seed: int = 0

    def __post_init__(self) -> None:
        if min(self.delay, self.jitter) < 0:
            raise ValueError(f"delay={self.delay:g}, jitter={self.jitter:g}: both must be 0 or more seconds")
        if not (0 <= self.loss <= 1 and 0 <= self.resets <= 1):
            raise ValueError(f"loss={self.loss:g}, resets={self.resets:g}: both must be fractions from 0 to 1")

    @property
    def is_cut(self) -> bool:
        """Whether nothing arrives until the link is better."""
        return self.loss == 1


CUT = Conditions(loss=1)


class Host(ABC):
    """One machine of a cluster: it has addresses and a disk from the start, and may run one etcd."""

    name: str
    peer: Address
    """Where the other members reach it; what goes into its peer URL."""
    client: Address
    """Where clients on this machine reach it."""
    peer_listen: Address
    """What etcd binds for its peers; differs from ``peer`` behind a proxy, or in a container (0.0.0.0)."""
    client_listen: Address
    data_dir: str
    """etcd's data directory as the host sees it."""
    log: Path
    """What etcd printed, as a file of this machine; appended to at each start, readable while etcd runs."""

    @property
    def peer_from_here(self) -> Address:
        """Where this machine reaches what its peers reach at ``peer``."""
        return self.peer

    @property
    def advertised_client(self) -> Address:
        """What goes into its client URL."""
        return self.client

    def thread_states(self) -> set[str]:
        """The kernel's letters for what etcd's threads do."""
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
        """The process id on this machine of the etcd that runs (also a paused one), else ``None``."""

    @property
    def is_running(self) -> bool:
        """Whether etcd's process exists; a paused one does."""
        return self.pid is not None

    @property
    @abstractmethod
    def exit_code(self) -> int | None:
        """How the last etcd ended: its exit code, minus the number of the signal that ended it, ``None`` if it runs."""

    @abstractmethod
    def signal(self, number: Signals) -> None:
        """Sends etcd a signal and returns at once; SIGKILL, SIGTERM, SIGSTOP and SIGCONT are used.

        SIGKILL also ends a paused etcd. Does nothing where no etcd runs.
        """

    @abstractmethod
    def wipe(self) -> None:
        """Empties the disk: etcd's data directory is gone. etcd does not run when this is called."""

    def install(self, version: str) -> None:
        """From the next start its etcd is of that version; raises :class:`VersionFixed` where the backend cannot do
        so.
        """
        raise VersionFixed(f"the etcd version of {self.name} cannot be changed{NEEDS_PROCESSES}")

    # Faults that only some backends can do; the others raise NotOnThisBackend.

    def copy_data(self, copy: Path) -> None:
        """Copies etcd's data directory to a path that does not exist; nothing writes to it meanwhile."""
        raise NotOnThisBackend(f"the data of {self.name} cannot be copied{NEEDS_PROCESSES}")

    def put_back(self, copy: Path) -> None:
        """Such a copy takes the place of the data directory. etcd does not run."""
        raise NotOnThisBackend(f"the data of {self.name} cannot be replaced{NEEDS_PROCESSES}")

    def fill_disk(self, is_full: bool) -> None:
        """Whether every write of etcd fails, also after a restart."""
        raise NotOnThisBackend(f"the disk of {self.name} cannot be filled{NEEDS_PROCESSES}")

    def exchange_addresses(self, other: Host) -> None:
        """Each gets the addresses of the other. Neither runs etcd."""
        raise NotOnThisBackend(f"the address of {self.name} cannot be changed{NEEDS_PROCESSES}")

    def set_clock(self, ahead: int) -> bool:
        """Sets etcd's clock, see :func:`.clock.set_clock`; it runs and stands still."""
        raise NotOnThisBackend(f"the clock of {self.name} cannot be set{NEEDS_PROCESSES}")

    @abstractmethod
    def sees(self, path: Path) -> str:
        """The name, on this host, of a file that lies in the backend's ``directory``."""


class Backend(ABC):
    """Runs the hosts of one cluster."""

    name: ClassVar[str]
    version: str
    """The exact etcd version of its hosts, such as ``3.5.16``."""
    directory: Path
    """A folder of this machine, private to the cluster and removed by ``close``; certificates are put there."""
    server_names: tuple[str, ...] = ("127.0.0.1", "::1", "localhost")
    """Names and addresses that its hosts have, or may get later; what a certificate of all of them says."""

    @abstractmethod
    def __init__(self, version: str | None, *, partitionable: bool) -> None:
        """Prepares to run etcd of that version (exact, a minor, or ``None`` for the default).

        Raises :class:`BackendUnavailable`, or ``releases.ReleaseMissing`` for a version that cannot be had.
        """

    @abstractmethod
    def host(self, name: str) -> Host:
        """A new host: addresses that nobody else gets while this cluster lives, an empty disk, nothing started."""

    @abstractmethod
    def disturb(self, links: Mapping[Link, Conditions]) -> None:
        """From now on exactly these links are as bad as this, and all others are perfect.

        Raises :class:`NotPartitionable` on a backend that was not made ``partitionable``, or that cannot do this to
        its links.
        """

    @abstractmethod
    def etcdctl(self, arguments: Sequence[str], environment: Mapping[str, str]) -> str:
        """Runs the etcdctl of this version and returns what it prints; on failure raises ``EtcdctlFailed``.

        ``environment`` holds ``ETCDCTL_*`` variables; paths in it are those of this machine.
        """

    @abstractmethod
    def close(self) -> None:
        """Ends every etcd at once (SIGKILL, in parallel), removes all that this backend made. May be called twice."""


NEEDS_PROCESSES = "; build the cluster with backend='processes'"


class NotOnThisBackend(Exception):
    """The hosts of this backend cannot suffer this fault."""


class VersionFixed(Exception):
    """The hosts of this backend cannot change their etcd version."""


class NotPartitionable(Exception):
    """The cluster was built without a network that can be cut."""


class BackendMaker(Protocol):
    """Makes the backend of one cluster; every backend's class does."""

    def __call__(self, version: str | None, *, partitionable: bool) -> Backend: ...


class EtcdctlFailed(Exception):
    """etcdctl ended with a failure; the text is what it wrote to its error output."""
