# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""TCP relays on loopback that slow down or stall the data that they forward to their target."""

from __future__ import annotations

import contextlib
import socket
import threading
import time
from urllib.parse import urlsplit

CHUNK_BYTES = 8192


class SlowLink:
    """A relay that listens at `url`, limits the rate of each connection, and closes it after `reset_after` bytes.

    The target sees connections from `source_address`, if it is set.
    """

    def __init__(
        self, target_url: str, bytes_per_second: float, reset_after: float = float("inf"), source_address: str = ""
    ) -> None:
        self._source = (source_address, 0)
        target = urlsplit(target_url)
        self._target = (target.hostname, target.port)
        self.bytes_per_second = bytes_per_second
        self._reset_after = reset_after
        self._server = socket.create_server(("127.0.0.1", 0))
        self._connections: list[socket.socket] = []
        self.url = f"{target.scheme}://127.0.0.1:{self._server.getsockname()[1]}"

    def __enter__(self) -> SlowLink:
        threading.Thread(target=self._accept, daemon=True).start()
        return self

    def __exit__(self, *_reason: object) -> None:
        _close(self._server, *self._connections)

    def _accept(self) -> None:
        while True:
            try:
                caller, _address = self._server.accept()
            except OSError:
                return
            self._relay(caller)

    def _relay(self, caller: socket.socket) -> None:
        try:
            target = socket.create_connection(self._target, source_address=self._source)
        except OSError:
            caller.close()
            return
        self._connections += [caller, target]
        threading.Thread(target=self._forward, args=(caller, target, True), daemon=True).start()
        threading.Thread(target=self._forward, args=(target, caller, False), daemon=True).start()

    def _forward(self, source: socket.socket, destination: socket.socket, is_limited: bool) -> None:
        forwarded = 0
        with contextlib.suppress(OSError):
            while forwarded < self._reset_after and (chunk := source.recv(CHUNK_BYTES)):
                destination.sendall(chunk)
                if is_limited:
                    forwarded += len(chunk)
                    time.sleep(len(chunk) / self.bytes_per_second)
        _close(source, destination)


class StallingLink(SlowLink):
    """A relay for a peer port that can leave a message that a member posts unanswered, and fail it much later.

    It never answers a connection whose first request contains one of the strings in `ignored`.
    """

    def __init__(self, target_url: str) -> None:
        super().__init__(target_url, float("inf"))
        self.ignored: tuple[bytes, ...] = ()
        self.is_stalling = False
        self.stalled: list[socket.socket] = []

    def stall(self) -> None:
        """Closes all connections. Until `is_stalling` is reset, keeps the first that posts, and closes the others."""
        self.is_stalling = True
        _close(*self._connections)

    def fail_stalled(self) -> None:
        _close(*self.stalled)

    def _relay(self, caller: socket.socket) -> None:
        request = caller.recv(CHUNK_BYTES, socket.MSG_PEEK)
        if any(text in request for text in self.ignored):
            self._connections.append(caller)
        elif not self.is_stalling:
            super()._relay(caller)
        elif request.startswith(b"POST") and not self.stalled:
            self.stalled.append(caller)
        else:
            caller.close()


def _close(*sockets: socket.socket) -> None:
    for connection in sockets:
        with contextlib.suppress(OSError):
            connection.shutdown(socket.SHUT_RDWR)
        connection.close()
