# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A TCP proxy that injects partitions, latency and loss between local processes, without privileges.

Members advertise the proxy's ports, and it forwards the bytes unparsed to their listen ports, so TLS works too. The
sender is identified from the source port, through the socket inode and its process. Each link is a (from, to) pair with
its own faults. Data on a blocked link is buffered and delivered when the link heals, as with TCP retransmission.
A blocked peer port is a different fault: it resets connections by who opened them, whichever way their data flows.
"""

from __future__ import annotations

import asyncio
import threading
from collections import deque
from collections.abc import Callable, Coroutine, Iterable, Mapping
from dataclasses import dataclass
from functools import partial
from random import Random
from typing import Any, TypeVar

from .backend import Address, Conditions, Link
from .connection_owner import holder, inode_of

T = TypeVar("T")

SECONDS = 10.0
WINDOW = 4 << 20
"""Maximum bytes in flight per direction before the sender blocks, similar to the Linux limit."""
RETRANSMISSION_SECONDS = 0.2
"""The minimum retransmission timeout (TCP_RTO_MIN on Linux). It doubles with each retry."""


@dataclass(frozen=True)
class Port:
    """Maps a member's advertised address to its listen address."""

    advertised: Address
    listening: Address
    caller: str = ""
    """The source name of all connections. By default, the member whose process connects."""


class Network:
    """Proxies the traffic of one cluster in a background thread."""

    def __init__(self) -> None:
        self.pids: dict[str, int] = {}
        """PIDs by member name. Faults do not apply to peer traffic from other processes."""
        self.is_perfect = True
        """Whether no link has a fault."""
        self._links: dict[Link, _FaultyLink] = {}
        self._rejected: frozenset[Link] = frozenset()
        self._ends: set[_End] = set()
        self._servers: dict[str, list[asyncio.Server]] = {}
        self.loop = asyncio.new_event_loop()
        self._thread = threading.Thread(target=self.loop.run_forever, name="network", daemon=True)
        self._thread.start()

    def connect(self, name: str, pid: int, ports: Iterable[Port]) -> None:
        """Starts accepting connections for a member that was just started."""

        async def listen() -> None:
            self.pids[name] = pid
            self._servers[name] = [await self._listen(name, port) for port in ports]

        self._run(listen())

    def disconnect(self, name: str) -> None:
        """Closes the ports of a member that has exited. Idempotent."""

        async def refuse() -> None:
            self.pids.pop(name, None)
            await self._close(self._servers.pop(name, []))

        self._run(refuse())

    def disturb(self, links: Mapping[Link, Conditions]) -> None:
        """Applies the conditions to these links, and heals all others."""

        async def change() -> None:
            previous = self._links
            # An unchanged link continues its random sequence.
            self._links = {
                link: previous[link]
                if link in previous and previous[link].conditions == wanted
                else _FaultyLink(link, wanted)
                for link, wanted in links.items()
            }
            self.is_perfect = not self._links
            for end in list(self._ends):
                end.deliver()

        self._run(change())

    def reject(self, links: Iterable[Link]) -> None:
        """Resets the present and future connections of these (caller, called) pairs, and accepts all others."""

        async def change() -> None:
            self._rejected = frozenset(links)
            for end in list(self._ends):
                if self.rejects(end):
                    end.abort()

        self._run(change())

    def rejects(self, end: _End) -> bool:
        """Returns whether the connection goes to a peer port that is blocked for its caller."""
        return bool(self._rejected) and end.opened_as in self._rejected

    def close(self) -> None:
        """Closes all connections and stops the thread. Idempotent."""
        if self.loop.is_closed():
            return
        self._run(self._hang_up())
        self.loop.call_soon_threadsafe(self.loop.stop)
        self._thread.join(SECONDS)
        self.loop.close()

    def is_cut(self, link: Link) -> bool:
        return link in self._links and self._links[link].conditions.is_cut

    def travel_seconds(self, link: Link) -> float:
        """Returns the delay of the link's next chunk. Raises :class:`ConnectionResetError` for a reset."""
        return self._links[link].travel_seconds() if link in self._links else 0.0

    def opened(self, end: _End) -> None:
        self._ends.add(end)

    def closed(self, end: _End) -> None:
        self._ends.discard(end)

    def _run(self, work: Coroutine[Any, Any, T]) -> T:
        return asyncio.run_coroutine_threadsafe(work, self.loop).result(SECONDS)

    async def _listen(self, name: str, port: Port) -> asyncio.Server:
        return await self.loop.create_server(
            lambda: _End(self, _Caller(port.caller), name, port.listening), port.advertised.host, port.advertised.port
        )

    async def _close(self, servers: list[asyncio.Server]) -> None:
        """Stops accepting connections, and then closes the servers."""
        # asyncio leaks a connection that it has accepted but not yet attached when its server closes.
        for server in servers:
            for listener in server.sockets:
                self.loop.remove_reader(listener.fileno())
        await asyncio.sleep(0)
        for server in servers:
            server.close()

    async def _hang_up(self) -> None:
        """Closes all servers, aborts all connections, and waits for the remaining tasks."""
        await self._close([server for servers in self._servers.values() for server in servers])
        self._links = {}
        for end in list(self._ends):
            end.abort()
        remaining_tasks = asyncio.all_tasks() - {asyncio.current_task()}
        await asyncio.gather(*remaining_tasks, return_exceptions=True)


class _FaultyLink:
    """Generates a link's faults, in a sequence that the seed determines."""

    def __init__(self, link: Link, conditions: Conditions) -> None:
        self.conditions = conditions
        self._random = Random(f"{conditions.seed} {link[0]} {link[1]}")

    def travel_seconds(self) -> float:
        conditions, draw = self.conditions, self._random.random
        if conditions.is_cut:
            return 0.0
        if draw() < conditions.resets:
            raise ConnectionResetError
        seconds = conditions.delay + conditions.jitter * draw()
        pause = RETRANSMISSION_SECONDS
        while draw() < conditions.loss:
            seconds += pause
            pause *= 2
        return seconds


class _Caller:
    """The source of a connection: a name, or a socket inode until the name is resolved."""

    def __init__(self, name: str) -> None:
        self.name = name
        self.inode = 0


class _End(asyncio.Protocol):
    """One end of a proxied connection. Forwards received data to the other end in order."""

    transport: asyncio.Transport

    def __init__(self, network: Network, caller: _Caller, called: str, listening: Address | None = None) -> None:
        self._network = network
        self._caller = caller
        self._called = called
        self._listening = listening
        """The listen address of the called member. Set only on the caller's end."""
        self._other: _End | None = None
        self._in_flight: deque[tuple[float, int, Callable[[], None]]] = deque()
        """Tuples of delivery time, size and callback."""
        self._bytes = 0
        self._timer: asyncio.TimerHandle | None = None
        self._calling: asyncio.Task[None] | None = None
        self._other_is_full = False
        self._is_lost = False

    @property
    def opened_as(self) -> Link:
        """The caller, and the member that it called."""
        caller = self._caller
        # Resolve the caller lazily, because a new member may connect before its PID is registered.
        caller.name = caller.name or holder(caller.inode, self._network.pids)
        return caller.name, self._called

    @property
    def _link(self) -> Link:
        """The (from, to) link of the data that this end receives."""
        caller, called = self.opened_as
        return (caller, called) if self._listening else (called, caller)

    # -- asyncio callbacks ---------------------------------------------------------------------------------------------

    def connection_made(self, transport: asyncio.BaseTransport) -> None:
        self.transport = transport  # type: ignore[assignment]
        self._network.opened(self)
        if self._listening:
            if not self._caller.name:
                near, far = (Address(*transport.get_extra_info(end)[:2]) for end in ("sockname", "peername"))
                self._caller.inode = inode_of(near, far)
            self._send(0, self._call)

    def data_received(self, data: bytes) -> None:
        self._send(len(data), partial(self._write, data))

    def connection_lost(self, exc: Exception | None) -> None:
        self._is_lost = True
        if self._other is None and self._calling is None:
            # The caller closed before the upstream connection was opened.
            self._in_flight.clear()
        else:
            self._send(0, self._hang_up)
        self._forget_if_done()

    def pause_writing(self) -> None:
        if self._other is not None:
            self._other.wait_for_other(True)

    def resume_writing(self) -> None:
        if self._other is not None:
            self._other.wait_for_other(False)

    # -- forwarding ----------------------------------------------------------------------------------------------------

    def wait_for_other(self, is_full: bool) -> None:
        """Applies or releases backpressure from the other end."""
        self._other_is_full = is_full
        self._read_or_wait()

    def abort(self) -> None:
        """Aborts both ends and discards the data in flight."""
        self._in_flight.clear()
        self._bytes = 0
        self.transport.abort()
        if self._other is not None and not self._other.transport.is_closing():
            self._other.abort()

    def deliver(self) -> None:
        """Delivers the data that is due, unless the link is blocked."""
        if self._timer is not None:
            self._timer.cancel()
            self._timer = None
        while self._in_flight and not self._calling and not self._network.is_cut(self._link):
            due, size, arrive = self._in_flight[0]
            if due > self._network.loop.time():
                self._timer = self._network.loop.call_at(due, self.deliver)
                break
            self._in_flight.popleft()
            self._bytes -= size
            arrive()
        self._read_or_wait()
        self._forget_if_done()

    def _send(self, size: int, arrive: Callable[[], None]) -> None:
        """Calls ``arrive`` once ``size`` bytes have crossed the link, or aborts if the connection is reset."""
        if self._network.rejects(self):
            self.abort()
            return
        if self._network.is_perfect and not self._in_flight and not self._calling:
            arrive()
            return
        try:
            due = self._network.loop.time() + self._network.travel_seconds(self._link)
        except ConnectionResetError:
            self.abort()
            return
        self._in_flight.append((due, size, arrive))
        self._bytes += size
        if len(self._in_flight) == 1:
            self.deliver()
        else:
            self._read_or_wait()

    def _write(self, data: bytes) -> None:
        if self._other is not None and not self._other.transport.is_closing():
            self._other.transport.write(data)

    def _hang_up(self) -> None:
        if self._other is not None:
            self._other.transport.close()

    def _forget_if_done(self) -> None:
        if self._is_lost and not self._in_flight:
            self._network.closed(self)

    def _read_or_wait(self) -> None:
        """Pauses reading while the other end or the window is full, and resumes it otherwise."""
        if self._other is None or self.transport.is_closing():
            return
        if self._other_is_full or self._bytes > WINDOW:
            self.transport.pause_reading()
        else:
            self.transport.resume_reading()

    def _call(self) -> None:
        """Starts connecting to the called member in the background."""
        self._calling = self._network.loop.create_task(self._connect())

    async def _connect(self) -> None:
        assert self._listening is not None
        upstream = _End(self._network, self._caller, self._called)
        upstream._other = self
        try:
            await self._network.loop.create_connection(lambda: upstream, self._listening.host, self._listening.port)
            self._other = upstream
        except OSError:
            # The member is not listening.
            self.abort()
        self._calling = None
        self.deliver()
