# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Offers a container's ports on 127.0.0.1, for a client that has no route to the container.

All connections share one `docker exec`, so they work wherever the engine's API does, and no port is published.
"""

from __future__ import annotations

import asyncio
import concurrent.futures
import contextlib
import functools
import threading
from collections.abc import Iterable, Sequence
from pathlib import Path
from subprocess import PIPE

from . import multiplexer
from .engine import CALL_SECONDS, EngineFailed, one_line


class Relay:
    """`ports` maps each port of the container to its local one, which closes each connection while nothing listens."""

    def __init__(self, python: Sequence[str], ports: Iterable[int]) -> None:
        """Starts the other end with `python`, a command that runs Python in the container. Raises EngineFailed."""
        self._closed: concurrent.futures.Future[None] = concurrent.futures.Future()
        self._started: concurrent.futures.Future[dict[int, int]] = concurrent.futures.Future()
        self._thread = threading.Thread(target=asyncio.run, args=(self._run(python, ports),), daemon=True)
        self._thread.start()
        self.ports = self._started.result(2 * CALL_SECONDS)

    def close(self) -> None:
        """Ends all connections and the other end, and releases the local ports."""
        self._closed.set_result(None)
        self._thread.join(CALL_SECONDS)

    async def _run(self, python: Sequence[str], ports: Iterable[int]) -> None:
        program = Path(multiplexer.__file__).read_text()
        try:
            process = await asyncio.create_subprocess_exec(
                *python, "-ISc", program, stdin=PIPE, stdout=PIPE, stderr=PIPE
            )
            channels = await _multiplexer_of(process)
        except (EngineFailed, OSError) as problem:
            self._started.set_exception(problem)
            return
        delivery = asyncio.create_task(channels.run())
        servers = {
            port: await asyncio.start_server(functools.partial(channels.carry, port), "127.0.0.1", 0) for port in ports
        }
        self._started.set_result({port: server.sockets[0].getsockname()[1] for port, server in servers.items()})
        # The ports stay reserved after the container has stopped, so that no other program answers for it.
        await asyncio.wrap_future(self._closed)
        for server in servers.values():
            server.close()
        await _end(process)
        await delivery


async def _multiplexer_of(process: asyncio.subprocess.Process) -> multiplexer.Multiplexer:
    """Waits until the other end is ready. Raises EngineFailed."""
    assert process.stdin and process.stdout and process.stderr  # noqa: PT018 - all three are pipes
    with contextlib.suppress(TimeoutError):
        if await asyncio.wait_for(process.stdout.readline(), CALL_SECONDS) == multiplexer.READY:
            return multiplexer.Multiplexer(process.stdout, process.stdin.write)
    await _end(process)
    cause = one_line((await process.stderr.read()).decode(errors="replace")) or "it does not answer"
    raise EngineFailed(f"cannot run Python in a container: {cause}; check that `docker exec` works")


async def _end(process: asyncio.subprocess.Process) -> None:
    with contextlib.suppress(ProcessLookupError):
        process.kill()
    await process.wait()
