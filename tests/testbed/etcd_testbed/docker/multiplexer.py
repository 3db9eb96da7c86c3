# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Carries TCP connections over one byte stream. Both ends of a :mod:`.relay` use it.

This file also runs in the containers, so it imports only the standard library. There, it connects each channel to a
port on 127.0.0.1, and exits when its input ends.
"""

from __future__ import annotations

import asyncio
import contextlib
import itertools
import struct
import sys
from collections.abc import Callable

READY = b"ready\n"
"""The first output in a container."""
HEADER = struct.Struct("!IHI")
"""A frame's channel, port and length. A port opens the channel, and a frame without a port or data closes it."""
CHUNK = 65536


class Multiplexer:
    """One end of the stream. It buffers without a limit, so that a stalled connection delays no other."""

    def __init__(self, stream: asyncio.StreamReader, write: Callable[[bytes], object]) -> None:
        self._stream = stream
        self._write = write
        self._channels: dict[int, asyncio.StreamWriter] = {}
        self._senders: set[asyncio.Task[None]] = set()
        self._numbers = itertools.count()
        self._has_ended = False

    async def carry(self, port: int, reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
        """Joins a local connection to a port of the other end, until either closes."""
        if self._has_ended:
            writer.close()
            return
        channel = next(self._numbers)
        self._channels[channel] = writer
        self._write(HEADER.pack(channel, port, 0))
        await self._send_all(channel, reader)

    async def run(self) -> None:
        """Delivers the frames of the other end until the stream ends, and then closes all connections."""
        with contextlib.suppress(asyncio.IncompleteReadError, OSError):
            while True:
                channel, port, length = HEADER.unpack(await self._stream.readexactly(HEADER.size))
                if port:
                    await self._open(channel, port)
                else:
                    self._deliver(channel, await self._stream.readexactly(length))
        self._has_ended = True
        while self._channels:
            self._channels.popitem()[1].close()

    async def _open(self, channel: int, port: int) -> None:
        try:
            reader, self._channels[channel] = await asyncio.open_connection("127.0.0.1", port)
        except OSError:
            self._write(HEADER.pack(channel, 0, 0))
            return
        # The event loop keeps only a weak reference to a task.
        sender = asyncio.create_task(self._send_all(channel, reader))
        self._senders.add(sender)
        sender.add_done_callback(self._senders.discard)

    def _deliver(self, channel: int, data: bytes) -> None:
        if channel not in self._channels:
            return
        if data:
            self._channels[channel].write(data)
        else:
            self._channels.pop(channel).close()

    async def _send_all(self, channel: int, reader: asyncio.StreamReader) -> None:
        with contextlib.suppress(OSError):
            while data := await reader.read(CHUNK):
                self._write(HEADER.pack(channel, 0, len(data)) + data)
        if writer := self._channels.pop(channel, None):
            writer.close()
            self._write(HEADER.pack(channel, 0, 0))


async def serve_standard_streams() -> None:
    def write(data: bytes) -> None:
        sys.stdout.buffer.write(data)
        sys.stdout.buffer.flush()

    stream = asyncio.StreamReader()
    await asyncio.get_running_loop().connect_read_pipe(lambda: asyncio.StreamReaderProtocol(stream), sys.stdin)
    write(READY)
    await Multiplexer(stream, write).run()


if __name__ == "__main__":
    asyncio.run(serve_standard_streams())
