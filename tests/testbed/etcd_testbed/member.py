# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""One member of a test cluster, or a host that may become one: what can be done to it, and what it says of itself."""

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
"""The kernel's letters for a thread that stands still."""
REQUEST_SECONDS = 2.0
HEALTH_SECONDS = 0.3
"""A linearizable read that was sent to a leader that died is never answered: better asked anew."""
PEER_SECONDS = 0.5
ALONE_SECONDS = 0.1
"""So long a member must see too few voters; one that is reading its log learns of more every millisecond."""


class MemberExited(Exception):
    """etcd ended where it was waited for; the text has its exit code and its last words."""


class WrongFault(Exception):
    """The asked fault makes no sense on this member as it is now."""


class Member:
    """A host of the cluster with its etcd: running, dead, a learner, or not started yet."""

    def __init__(self, cluster: Cluster, host: Host) -> None:
        self._cluster = cluster
        self._host = host
        self._environment: dict[str, str] = {}
        self._member_id: int | None = None
        self._paused = False
        self.ready_at: float | None = None
        """When (``time.monotonic``) it was first found ready after its last disturbance."""
        self.name = host.name
        self.data_dir = Path(host.data_dir)
        self.log = host.log
        self._copies: list[Path] = []
        self._note_addresses()

    def _note_addresses(self) -> None:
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
        """Its process exists; a paused one does."""
        return self._host.is_running

    @property
    def is_paused(self) -> bool:
        return self._paused and self.is_running

    @property
    def was_started(self) -> bool:
        return bool(self._environment)

    @property
    def environment(self) -> dict[str, str]:
        """The variables that it was last started with; none where it never was."""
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
        """What etcd calls it: its own word if it answers, else the cluster's, else what was last known of it."""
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

    def status(self) -> dict[str, Any]:
        """Its own view, see :meth:`Gateway.status`; raises ``OSError`` where it does not answer."""
        return self.gateway.status(timeout=REQUEST_SECONDS)

    def follows_a_leader(self) -> bool:
        """Whether it answers, and names a leader (or leads)."""
        try:
            return bool(self.gateway.status(timeout=HEALTH_SECONDS)["leader"])
        except (OSError, GatewayError):
            return False

    @property
    def is_learner(self) -> bool:
        return bool(self.status()["is_learner"])

    def log_tail(self, lines: int = 40) -> str:
        text = self.log.read_text(errors="replace") if self.log.exists() else ""
        return "\n".join(text.splitlines()[-lines:])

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
        """Starts etcd on a host whose member is registered.

        ``environment`` holds the ``ETCD_*`` variables that say which member of which cluster it is, as ``etcd_member``
        returns them; without it they are made from the live member list. Where it listens, where its data lies,
        timings and TLS are the test bed's own. ``flags`` are further settings: ``snapshot_count=10``.
        """
        identity = startup.identity_of(self._cluster, self) if environment is None else environment
        self.spawn({**self._cluster.environment_of(self._host), **startup.variables(flags), **identity})
        if wait:
            self.wait_ready(timeout)

    def restart(self, wait: bool = True, timeout: float = READY_SECONDS, **flags: object) -> None:
        """Starts it again on the data it has, as it was started before and with ``flags``; one that runs is killed
        first.

        Waits until it is ready, or, where too few voters run for a quorum, until it talks to its peers.
        """
        if not self.was_started:
            raise WrongFault(f"{self.name} was never started; start it")
        self.kill()
        addresses = startup.addresses_of(self._host, self._cluster.scheme)
        self.spawn({**self._environment, **addresses, **startup.variables(flags)})
        if wait:
            self.wait_ready(timeout)

    def join(self, learner: bool = False) -> None:
        """Registers this host and starts it; returns when it is ready.

        A cluster that was changed less than five seconds ago is given the time that etcd asks for.
        """
        self._cluster.wait_settled()
        self._cluster.leader.gateway.member_add([self.peer_url], learner=learner)
        self.start()

    def install(self, version: str) -> None:
        """From its next start it runs etcd of that version: ``member.stop(); member.install("3.5");
        member.restart()``.
        """
        self._host.install(version)

    def wait_peer(self, timeout: float = READY_SECONDS) -> None:
        """Waits until it answers its peers; that needs no quorum."""

        def look() -> str | None:
            self._check_alive()
            return None if self.own_list() else "no list of members"

        waiting.until(f"{self.name} to respond to its peers", look, timeout)

    def own_list(self) -> list[dict[str, Any]]:
        """The members as its peer port tells them to other members, without quorum too; empty if it does not answer.

        A member that has just started may not have read all of its log yet, and tell too few.
        """
        try:
            status, text = self._peer.get("/members", PEER_SECONDS)
        except OSError:
            return []
        return list(json.loads(text) or []) if status == 200 else []

    def wait_ready(self, timeout: float = READY_SECONDS) -> None:
        """Waits until it serves clients, if as many voters run as that needs; else until it answers its peers."""
        alone_since: float | None = None

        def look() -> str | None:
            nonlocal alone_since
            self._check_alive()
            if self._cluster.has_quorum_around(self) is not False:
                alone_since = None
                return self.not_ready_because()
            alone_since = alone_since or time.monotonic()
            return None if time.monotonic() - alone_since > ALONE_SECONDS else "too few voters for a quorum"

        waiting.until(f"{self.name} to be ready", look, timeout)
        self.ready_at = self.ready_at or time.monotonic()

    def not_ready_because(self) -> str | None:
        """``None`` if it serves clients as a voter or follows a leader as a learner; else what it says instead."""
        self._check_alive()
        try:
            status = self.gateway.status(timeout=HEALTH_SECONDS)
            if not status["leader"]:
                return "it has no leader"
            if not status["is_learner"]:
                code, text = self.gateway.get("/health", HEALTH_SECONDS)
                if code != 200:
                    return f"/health: HTTP {code} {text[:80]}"
                # Until the first leader has decided it, a member that joins ends with "incompatible with current
                # running cluster".
                _code, text = self.gateway.get("/version", HEALTH_SECONDS)
                if "not_decided" in text:
                    return f"/version: {text[:80]}"
        except (OSError, GatewayError) as problem:
            return f"{type(problem).__name__}: {problem}"
        self.ready_at = self.ready_at or time.monotonic()
        return None

    def _check_alive(self) -> None:
        if not self.is_running:
            raise MemberExited(
                f"{self.name} (etcd {self._cluster.version}) exited with code {self.exit_code}; last log "
                f"lines:\n{self.log_tail(15)}"
            )

    # -- faults --------------------------------------------------------------------------------------------------------

    def kill(self) -> None:
        """SIGKILL; returns when the process is gone. Does nothing where none runs."""
        self._end_with(signal.SIGKILL)

    def stop(self, timeout: float = STOP_SECONDS) -> None:
        """SIGTERM, as an operator stops it: a leader hands over first. Returns when the process is gone.

        Raises ``NotInTime`` where it is not: a leader may ask a follower that hangs for its version, and wait for that.
        """
        self.resume()
        self._end_with(signal.SIGTERM, timeout)

    def pause(self) -> None:
        """SIGSTOP: its connections stay open and nothing answers."""
        if not self.is_running:
            raise WrongFault(f"{self.name} is not running and cannot be paused")
        self._host.signal(signal.SIGSTOP)
        # Each thread stops when its processor has a moment for the signal; until then it may go on answering.
        waiting.until(f"{self.name} to pause", self._moving_threads, STOP_SECONDS)
        self._paused = True

    def _moving_threads(self) -> str | None:
        states = self._host.thread_states()
        return None if states and states <= STOPPED else f"threads in the states {' '.join(sorted(states))}"

    def resume(self) -> None:
        """SIGCONT; does nothing where it is not paused."""
        if self._paused:
            self._host.signal(signal.SIGCONT)
            self._paused = False
            self.ready_at = None

    def crash_while_joining(self, recorded: bool = False, timeout: float = READY_SECONDS) -> None:
        """Starts a registered host that is so far behind that it gets a snapshot, and ends it before it uses that.

        Once it has received all of it, by SIGKILL; or, ``recorded``, once its log says so too, by an error of its disk.
        Nobody may write meanwhile. Undone by :meth:`restart`.
        """
        leader = self._cluster.leader.status()
        joining.crash(self, leader["term"], leader["applied"], recorded, timeout)

    def wipe(self) -> None:
        """The disk is empty from now on, as after its replacement. Only while etcd does not run."""
        self._check_ended("its disk is wiped")
        self._host.wipe()

    def copy_data(self) -> Path:
        """A copy of its data as a snapshot of its disk would have it, for :meth:`roll_back`; etcd may run."""
        copy = self.data_dir.with_name(f"copy-{len(self._copies) + 1}")
        with self._standing_still():
            self._host.copy_data(copy)
        self._copies.append(copy)
        return copy

    def roll_back(self, copy: Path | None = None) -> None:
        """Its data are again what they were when the copy was made, as after the restore of a machine.

        Without ``copy`` it is the last one. Only while etcd does not run; undone by rolling back to an earlier copy.
        """
        self._check_ended("its data is rolled back")
        if not (copy or self._copies):
            raise WrongFault(f"no copy was made of the data of {self.name}")
        self._host.put_back(copy or self._copies[-1])

    def fill_disk(self) -> None:
        """Every write fails from now on, which ends etcd, and any that is started, until :meth:`free_disk`."""
        self._host.fill_disk(True)

    def free_disk(self) -> None:
        """There is room again; etcd does not start by itself."""
        self._host.fill_disk(False)

    def set_clock(self, ahead: int) -> None:
        """Its time of day is so many seconds later than it is, or earlier (less than 0), until it starts again."""
        if not self.is_running:
            raise WrongFault(f"{self.name} is not running, so its clock cannot be set")

        def look() -> str | None:
            with self._standing_still():
                return None if self._host.set_clock(ahead) else "it was reading the clock"

        waiting.until(f"the clock of {self.name} to be set", look, STOP_SECONDS)

    @contextmanager
    def _standing_still(self) -> Iterator[None]:
        moves = self.is_running and not self._paused
        if moves:
            self.pause()
        yield
        if moves:
            self.resume()

    def exchange_addresses(self, other: Member) -> None:
        """Each gets the addresses of the other, of which nobody tells etcd. Only while neither runs; undone by doing it
        again.
        """
        for member in (self, other):
            member._check_ended("its address is reassigned")
        self._host.exchange_addresses(other._host)
        for member in (self, other):
            member._note_addresses()

    def _check_ended(self, deed: str) -> None:
        if self.is_running:
            raise WrongFault(f"{self.name} is running; kill or stop it before {deed}")

    def cut_off(self, way: Way = "both") -> None:
        """No peer traffic to and from it any more, or in one direction only; connections stay, clients still reach
        it.
        """
        self._cluster.cut_off(self, way)

    def cut_off_clients(self) -> None:
        """Clients get no answer of it any more; its peers do."""
        self._cluster.cut_off_clients(self)

    def degrade_links(self, conditions: Conditions) -> None:
        """Its peer traffic is slow or gets lost, see :meth:`Cluster.degrade_links`."""
        self._cluster.degrade_links(conditions, self)

    def heal(self) -> None:
        """Undoes all faults of its links."""
        self._cluster.heal(self)

    def _end_with(self, number: signal.Signals, timeout: float = STOP_SECONDS) -> None:
        self._host.signal(number)
        self.wait_end(timeout)
        self._paused = False

    def wait_end(self, timeout: float = STOP_SECONDS) -> None:
        """Waits until its process is gone, whatever ends it."""
        waiting.until(f"{self.name} to end", lambda: f"process {self.pid}" if self.is_running else None, timeout)
