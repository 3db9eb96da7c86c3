# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Offers the engine's socket on 127.0.0.1: on port 2375, and with TLS on 2376. The argument has the certificates.

`ci_job.py` runs this in a container, so it imports only the standard library.
"""

from __future__ import annotations

import select
import socket
import ssl
import sys
import threading
from contextlib import suppress

CHUNK = 65536
"""Larger than a TLS record, so that no decrypted data remains where `select` cannot see it."""


def forward(client: socket.socket, context: ssl.SSLContext | None) -> None:
    """Copies data both ways until the engine closes. A client may end its input earlier, as `docker exec` does."""
    with suppress(OSError), socket.socket(socket.AF_UNIX) as engine:
        client.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        with context.wrap_socket(client, server_side=True) if context else client as connection:
            engine.connect("/var/run/docker.sock")
            targets = {connection: engine, engine: connection}
            while engine in targets:
                for source in select.select(list(targets), [], [])[0]:
                    if data := source.recv(CHUNK):
                        targets[source].sendall(data)
                    elif targets.pop(source) is engine:
                        engine.shutdown(socket.SHUT_WR)


def serve(listener: socket.socket, context: ssl.SSLContext | None) -> None:
    while True:
        threading.Thread(target=forward, args=(listener.accept()[0], context)).start()


def main(folder: str) -> None:
    context = ssl.create_default_context(ssl.Purpose.CLIENT_AUTH, cafile=f"{folder}/ca.pem")
    context.load_cert_chain(f"{folder}/server.pem", f"{folder}/server-key.pem")
    context.verify_mode = ssl.CERT_REQUIRED
    threading.Thread(target=serve, args=(socket.create_server(("127.0.0.1", 2375)), None)).start()
    serve(socket.create_server(("127.0.0.1", 2376)), context)


if __name__ == "__main__":
    main(sys.argv[1])
