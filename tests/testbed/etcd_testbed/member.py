# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A member or spare host of a test cluster: lifecycle, status and fault injection."""

from __future__ import annotations

import json
import signal
import time
from collections.abc import Iterator, Mapping
from contextlib import contextmanager
from pathlib import Path
from typing import TYPE_CHECKING, Any

from . import joining, startup, waiting
from .gateway import Gateway, GatewayError

if TYPE_CHECKING:
    from .backend import Conditions, Host
    from .cluster import Cluster, Way

READY_SECONDS = waiting.DEADLINE_SECONDS
STOP_SECONDS = waiting.DEADLINE_SECONDS
STOPPED = {"T", "t"}
"""The /proc state codes of a stopped thread."""
REQUEST_SECONDS = 2.0
HEALTH_SECONDS = 0.3
"""Timeout of a health check. Short, because a linearizable read sent to a dead leader hangs and must be retried."""
PEER_SECONDS = 0.5
ALONE_SECONDS = 0.1
"""How long a quorum must be missing. A member that is replaying its WAL finds more voters within milliseconds."""


class MemberExited(Exception):
    """etcd exited during a wait. The message includes the exit code and the last log lines."""


class WrongFault(Exception):
    """The fault does not apply to the member's current state."""


class Member:
    """A host of the cluster with its etcd: running, dead, a learner, or not started yet."""

    def __init__(self, cluster: Cluster, host: Host) -> None:
        self._cluster = cluster
        self._host = host
        self._environment: dict[str, str] = {}
        self._member_id: int | None = None
        self._paused = False
        self.ready_at: float | None = None
        """When (``time.monotonic``) the member was first seen ready after its last start or fault."""
        self.name = host.name
        self.data_dir = Path(host.data_dir)
        self.log = host.log
        self._copies: list[Path] = []
        self._update_addresses()

    def _update_addresses(self) -> None:
        self.peer_url = self._host.peer.url(self._cluster.scheme)
        self.client_url = self._host.client.url(self._cluster.scheme)
        self.gateway: Gateway = self._cluster.gateway_of(self.client_url)
        self._peer = self._cluster.gateway_of(self._host.peer_from_here.url(self._cluster.scheme))

    def __repr__(self) -> str:
        return f"<{self.name} {self.client_url} {self.condition}>"

    @property
    def pid(self) -> int | None:
        return self._host.pid

    @property
    def is_running(self) -> bool:
        """Whether the etcd process exists, even if it is paused."""
        return self._host.is_running

    @property
    def is_paused(self) -> bool:
        return self._paused and self.is_running

    @property
    def was_started(self) -> bool:
        return bool(self._environment)

    @property
    def environment(self) -> dict[str, str]:
        """The environment of the last start. Empty if the member was never started."""
        return self._environment

    @property
    def exit_code(self) -> int | None:
        return self._host.exit_code

    @property
    def condition(self) -> str:
        """``not started``, ``dead``, ``paused`` or ``running``."""
        if not self.was_started:
            return "not started"
        if not self.is_running:
            return "dead"
        return "paused" if self._paused else "running"

    @property
    def member_id(self) -> int | None:
        """The member ID from its status, or else from the member list, or else the last known ID."""
        if self.is_running and not self._paused:
            try:
                self._member_id = self.gateway.status(timeout=REQUEST_SECONDS)["member_id"] or self._member_id
                return self._member_id
            except (OSError, GatewayError):
                pass
        registered = self._cluster.registered(self)
        if registered is not None:
            self._member_id = registered["ID"]
        return self._member_id

    def is_listed_as(self, record: Mapping[str, Any]) -> bool:
        """Returns whether a record of the member list has this member's peer URL or client URL.

        A member with a wrong peer URL still replicates and votes, over the connections that it opens itself.
        """
        return self.peer_url in record["peerURLs"] or self.client_url in record.get("clientURLs", ())

    def status(self) -> dict[str, Any]:
        """Returns the member's status (see :meth:`Gateway.status`). Raises ``OSError`` if it does not respond."""
        return self.gateway.status(timeout=REQUEST_SECONDS)

    def follows_a_leader(self) -> bool:
        """Returns whether the member responds and reports a leader, which may be itself."""
        try:
            return bool(self.gateway.status(timeout=HEALTH_SECONDS)["leader"])
        except (OSError, GatewayError):
            return False

    @property
    def is_learner(self) -> bool:
        return bool(self.status()["is_learner"])

    def log_tail(self, lines: int = 40) -> str:
        return self._host.log_tail(lines)

    # -- starting ------------------------------------------------------------------------------------------------------

    def spawn(self, environment: Mapping[str, str]) -> None:
        """Starts etcd with exactly these variables and does not wait."""
        if self.is_running:
            raise WrongFault(f"{self.name} is already running; kill or stop it first")
        self._environment = dict(environment)
        self._paused = False
        self.ready_at = None
        self._host.spawn(environment)

    def start(
        self,
        environment: Mapping[str, str] | None = None,
        wait: bool = True,
        timeout: float = READY_SECONDS,
        **flags: object,
    ) -> None:
        """Starts etcd for a registered member.

        ``environment`` holds the ``ETCD_*`` variables that identify the member and its cluster, as ``etcd_member``
        returns them. By default they are derived from the member list. The test bed sets the listen addresses, data
        directory, timing and TLS. ``flags`` are additional settings, such as ``snapshot_count=10``.
        """
        identity = startup.identity_of(self._cluster, self) if environment is None else environment
        self.spawn({**self._cluster.environment_of(self._host), **startup.variables(flags), **identity})
        if wait:
            self.wait_ready(timeout)

    def restart(self, wait: bool = True, timeout: float = READY_SECONDS, **flags: object) -> None:
        """Restarts etcd with its existing data and settings, plus ``flags``. Kills it first if it is running.

        Waits until the member is ready or, without a quorum, until it responds to its peers.
        """
        if not self.was_started:
            raise WrongFault(f"{self.name} was never started; start it")
        self.kill()
        addresses = startup.addresses_of(self._host, self._cluster.scheme)
        self.spawn({**self._environment, **addresses, **startup.variables(flags)})
        if wait:
            self.wait_ready(timeout)

    def join(self, learner: bool = False) -> None:
        """Adds this host as a member, starts it, and waits until it is ready.

        First waits out the five seconds that etcd requires after the previous cluster change.
        """
        self._cluster.wait_settled()
        self._cluster.leader.gateway.member_add([self.peer_url], learner=learner)
        self.start()

    def install(self, version: str) -> None:
        """Selects the version for the next start: ``member.stop(); member.install("3.5"); member.restart()``."""
        self._host.install(version)

    def wait_peer(self, timeout: float = READY_SECONDS) -> None:
        """Waits until the peer port responds. Does not require a quorum."""

        def check() -> str | None:
            self.check_alive()
            return None if self.own_list() else "no list of members"

        waiting.until(f"{self.name} to respond to its peers", check, timeout)

    def own_list(self) -> list[dict[str, Any]]:
        """Returns the member list from the peer port, or an empty list if it does not respond.

        Does not require a quorum. The list may be incomplete while a starting member replays its WAL.
        """
        try:
            status, text = self._peer.get("/members", PEER_SECONDS)
        except OSError:
            return []
        return list(json.loads(text) or []) if status == 200 else []

    def wait_ready(self, timeout: float = READY_SECONDS) -> None:
        """Waits until the member serves clients or, without a quorum, until it responds to its peers."""
        alone_since: float | None = None

        def check() -> str | None:
            nonlocal alone_since
            self.check_alive()
            if self._cluster.has_quorum_around(self) is not False:
                alone_since = None
                return self.not_ready_because()
            alone_since = alone_since or time.monotonic()
            return None if time.monotonic() - alone_since > ALONE_SECONDS else "too few voters for a quorum"

        waiting.until(f"{self.name} to be ready", check, timeout)
        self.ready_at = self.ready_at or time.monotonic()

    def not_ready_because(self) -> str | None:
        """Returns why the member is not ready, or ``None``. A voter must serve clients; a learner needs a leader."""
        self.check_alive()
        try:
            status = self.gateway.status(timeout=HEALTH_SECONDS)
            if not status["leader"]:
                return "it has no leader"
            if not status["is_learner"]:
                code, text = self.gateway.get("/health", HEALTH_SECONDS)
                if code != 200:
                    return f"/health: HTTP {code} {text[:80]}"
                # Until the first leader sets the cluster version, a joining member exits with "incompatible with
                # current running cluster".
                _code, text = self.gateway.get("/version", HEALTH_SECONDS)
                if "not_decided" in text:
                    return f"/version: {text[:80]}"
        except (OSError, GatewayError) as problem:
            return f"{type(problem).__name__}: {problem}"
        self.ready_at = self.ready_at or time.monotonic()
        return None

    def check_alive(self) -> None:
        """Raises MemberExited if etcd is not running."""
        if not self.is_running:
            raise MemberExited(
                f"{self.name} (etcd {self._cluster.version}) exited with code {self.exit_code}; last log "
                f"lines:\n{self.log_tail(15)}"
            )

    # -- faults --------------------------------------------------------------------------------------------------------

    def kill(self) -> None:
        """Sends SIGKILL and waits for the process to exit. Does nothing if it is not running."""
        self._terminate(signal.SIGKILL)

    def stop(self, timeout: float = STOP_SECONDS) -> None:
        """Sends SIGTERM and waits for the process to exit. A leader transfers leadership first.

        Raises ``NotInTime`` on timeout: a leader can block on a version request to a hung follower.
        """
        self.resume()
        self._terminate(signal.SIGTERM, timeout)

    def pause(self) -> None:
        """Sends SIGSTOP. Connections stay open, but the member does not respond."""
        if not self.is_running:
            raise WrongFault(f"{self.name} is not running and cannot be paused")
        self._host.signal(signal.SIGSTOP)
        # Threads stop asynchronously, and may respond to requests until then.
        waiting.until(f"{self.name} to pause", self._why_not_paused, STOP_SECONDS)
        self._paused = True

    def _why_not_paused(self) -> str | None:
        """Returns ``None`` if all of etcd's threads are stopped, or else a description of their states."""
        states = self._host.thread_states()
        return None if states and states <= STOPPED else f"threads in the states {' '.join(sorted(states))}"

    def resume(self) -> None:
        """Sends SIGCONT. Does nothing if the member is not paused."""
        if self._paused:
            self._host.signal(signal.SIGCONT)
            self._paused = False
            self.ready_at = None

    def crash_while_joining(self, recorded: bool = False, timeout: float = READY_SECONDS) -> None:
        """Starts a registered member that needs a snapshot, and crashes it before it applies the snapshot.

        By default, SIGKILL follows the complete transfer. With ``recorded``, a disk error follows once the snapshot is
        recorded in the WAL. There must be no concurrent writes. Undo with :meth:`restart`.
        """
        leader = self._cluster.leader.status()
        joining.crash(self, leader["term"], leader["applied"], recorded, timeout)

    def wipe(self) -> None:
        """Deletes the data, as if the disk had been replaced. etcd must be stopped."""
        self._require_stopped("its disk is wiped")
        self._host.wipe()

    def copy_data(self) -> Path:
        """Takes a crash-consistent copy of the data for :meth:`roll_back`. etcd may be running."""
        copy = self.data_dir.with_name(f"copy-{len(self._copies) + 1}")
        with self._temporarily_paused():
            self._host.copy_data(copy)
        self._copies.append(copy)
        return copy

    def roll_back(self, copy: Path | None = None) -> None:
        """Restores a copy of the data, as if the machine had been restored from a backup.

        Defaults to the latest copy. etcd must be stopped. Undo by restoring a copy taken before the rollback.
        """
        self._require_stopped("its data is rolled back")
        if not (copy or self._copies):
            raise WrongFault(f"no copy was made of the data of {self.name}")
        self._host.put_back(copy or self._copies[-1])

    def fill_disk(self) -> None:
        """Makes all disk writes fail until :meth:`free_disk`. etcd exits, even after a restart."""
        self._host.fill_disk(True)

    def free_disk(self) -> None:
        """Frees the disk space. Does not restart etcd."""
        self._host.fill_disk(False)

    def set_clock(self, ahead: int) -> None:
        """Shifts the member's wall clock by ``ahead`` seconds, which may be negative, until its next start."""
        if not self.is_running:
            raise WrongFault(f"{self.name} is not running, so its clock cannot be set")

        def check() -> str | None:
            with self._temporarily_paused():
                return None if self._host.set_clock(ahead) else "it was reading the clock"

        waiting.until(f"the clock of {self.name} to be set", check, STOP_SECONDS)

    @contextmanager
    def _temporarily_paused(self) -> Iterator[None]:
        needs_pause = self.is_running and not self._paused
        if needs_pause:
            self.pause()
        try:
            yield
        finally:
            if needs_pause:
                self.resume()

    def exchange_addresses(self, other: Member) -> None:
        """Swaps the addresses of two stopped members without updating the member list. Repeat to undo."""
        for member in (self, other):
            member._require_stopped("its address is reassigned")
        self._host.exchange_addresses(other._host)
        for member in (self, other):
            member._update_addresses()

    def _require_stopped(self, action: str) -> None:
        if self.is_running:
            raise WrongFault(f"{self.name} is running; kill or stop it before {action}")

    def cut_off(self, way: Way = "both") -> None:
        """Blocks peer traffic in one or both directions. Connections stay open, and clients are unaffected."""
        self._cluster.cut_off(self, way)

    def cut_off_clients(self) -> None:
        """Blocks client traffic. Peer traffic is unaffected."""
        self._cluster.cut_off_clients(self)

    def block_peer_port(self, caller: Member | None = None) -> None:
        """Blocks incoming peer connections of one member or of all. See :meth:`Cluster.block_peer_port`."""
        self._cluster.block_peer_port(self, caller)

    def unblock_peer_port(self) -> None:
        """Undoes :meth:`block_peer_port` for all callers."""
        self._cluster.unblock_peer_port(self)

    def degrade_links(self, conditions: Conditions) -> None:
        """Adds latency or loss to the member's peer links. See :meth:`Cluster.degrade_links`."""
        self._cluster.degrade_links(conditions, self)

    def heal(self) -> None:
        """Removes the member's network faults."""
        self._cluster.heal(self)

    def _terminate(self, number: signal.Signals, timeout: float = STOP_SECONDS) -> None:
        self._host.signal(number)
        self.wait_end(timeout)
        self._paused = False

    def wait_end(self, timeout: float = STOP_SECONDS) -> None:
        """Waits until the process exits, for any reason."""
        waiting.until(f"{self.name} to exit", lambda: f"process {self.pid}" if self.is_running else None, timeout)
