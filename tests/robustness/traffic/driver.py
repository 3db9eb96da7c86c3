# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""One client of the cluster: it puts random keys through one member, and validates them through another."""

from __future__ import annotations

import random
import threading
import time
from collections.abc import Callable, Sequence
from contextlib import suppress

from etcd_testbed.gateway import Gateway

from .endpoints import Endpoint
from .history import Kind, Operation
from .requests import WRITES, carry_out

KEYS = 16
"""The number of keys, kept small so that drivers contend for them."""
LEASED_KEYS = 4
"""The number of keys that may be attached to leases, and can therefore disappear without a request."""
LEASE_SECONDS = 2
PAUSE_WITHOUT_MEMBERS = 0.05
SECONDS_TO_AVOID = 2.0
"""The time for which a member gets no quorum requests after a timeout, because a waiting driver generates no load."""


class _Stopped(Exception):
    """The traffic was stopped before the driver's next request."""


class Driver:
    """A client that sends random requests and passes each operation to ``note``.

    A write is also passed before it is sent, so that the history of a killed driver is complete.
    """

    def __init__(
        self,
        name: str,
        prefix: str,
        endpoints: Callable[[], Sequence[Endpoint]],
        connect: Callable[[str], Gateway],
        rng: random.Random,
        note: Callable[[Operation], None],
    ) -> None:
        self._name = name
        self._prefix = prefix
        self._endpoints = endpoints
        self._connect = connect
        self._rng = rng
        self._note = note
        self._last_members: Sequence[Endpoint] = ()
        self._gateways: dict[str, Gateway] = {}
        self._avoided: dict[str, float] = {}
        self._count = 0
        self._lease = 0
        self._pause = 0.0
        self._due = 0.0
        self._stopping = threading.Event()

    def work(self, rate: float, stopping: threading.Event) -> None:
        """Sends up to ``rate`` sequential operations per second until ``stopping`` is set."""
        self._pause, self._due, self._stopping = 1 / rate, time.monotonic(), stopping
        actions = list(_WEIGHTS)
        weights = list(_WEIGHTS.values())
        with suppress(_Stopped):
            while not stopping.is_set():
                if self._members():
                    self._rng.choices(actions, weights)[0](self)
                else:
                    stopping.wait(PAUSE_WITHOUT_MEMBERS)
        for gateway in self._gateways.values():
            gateway.close()

    # -- operations ----------------------------------------------------------------------------------------------------

    def _put(self) -> None:
        key = self._random_key()
        self._validate(self._send("put", key, wrote=self._unique_value()))

    def _compare_and_swap(self) -> None:
        read = self._send("read", self._random_key())
        # Occasionally expect an outdated revision.
        expected = read.found_at if self._rng.random() < 0.8 else max(0, read.found_at - 1)
        self._validate(self._send("cas", read.key, wrote=self._unique_value(), expected=expected))

    def _delete(self) -> None:
        self._validate(self._send("delete", self._random_key()))

    def _read_locally(self) -> None:
        self._send("serializable read", self._random_key())

    def _use_lease(self) -> None:
        """Grants a lease and attaches keys to it. If the driver has a lease, revokes, renews or abandons that one."""
        if self._lease:
            kind: Kind = self._rng.choice(("revoke", "keep alive"))
            self._send(kind, lease=self._lease)
            if kind == "revoke" or self._rng.random() < 0.5:
                self._lease = 0
            return
        self._lease = self._rng.getrandbits(48) + 1
        self._send("grant", lease=self._lease, ttl=LEASE_SECONDS)
        for key in self._rng.sample(range(LEASED_KEYS), 2):
            self._send("put", f"{self._prefix}{key}", wrote=self._unique_value(), lease=self._lease)

    def _validate(self, write: Operation) -> None:
        """Reads the key through another member, if there is one."""
        self._send("read", write.key, not_at=write.member)

    # -- sending requests ----------------------------------------------------------------------------------------------

    def _random_key(self) -> str:
        return f"{self._prefix}{self._rng.randrange(KEYS)}"

    def _unique_value(self) -> str:
        return f"{self._name}.{self._count}"

    def _send(
        self,
        kind: Kind,
        key: str = "",
        *,
        not_at: str = "",
        wrote: str = "",
        expected: int = 0,
        lease: int = 0,
        ttl: int = 0,
    ) -> Operation:
        """Sends and records an operation, avoiding the member `not_at` if possible. Returns it with its outcome."""
        self._keep_pace()
        endpoint = self._choose_endpoint(kind, not_at)
        intent = Operation(
            kind, self._name, self._count, endpoint.name, key, time.monotonic(),
            wrote=wrote, expected=expected, lease=lease, ttl=ttl,
        )  # fmt: skip
        self._count += 1
        if kind in WRITES:
            self._note(intent)
        done = carry_out(intent, self._gateway(endpoint.url))
        self._note(done)
        if done.problem == TimeoutError.__name__:
            self._avoided[endpoint.name] = time.monotonic() + SECONDS_TO_AVOID
        return done

    def _keep_pace(self) -> None:
        """Waits until the next request is due, without making up for time lost to slow responses."""
        now = time.monotonic()
        self._due = max(self._due + self._pause, now)
        if self._stopping.wait(self._due - now):
            raise _Stopped

    def _choose_endpoint(self, kind: Kind, not_at: str) -> Endpoint:
        members = self._members()
        if kind != "serializable read":
            now = time.monotonic()
            members = [member for member in members if self._avoided.get(member.name, 0.0) < now] or members
        return self._rng.choice([member for member in members if member.name != not_at] or members)

    def _members(self) -> Sequence[Endpoint]:
        """Returns the running members or, if there are none, the last known ones, which a real client would try."""
        self._last_members = self._endpoints() or self._last_members
        return self._last_members

    def _gateway(self, url: str) -> Gateway:
        if url not in self._gateways:
            self._gateways[url] = self._connect(url)
        return self._gateways[url]


_WEIGHTS: dict[Callable[[Driver], None], float] = {
    Driver._put: 4,
    Driver._compare_and_swap: 2,
    Driver._delete: 1,
    Driver._read_locally: 1,
    Driver._use_lease: 1,
}
