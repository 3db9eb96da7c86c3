# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Lets a playbook start etcd on a simulated host, which is only a local directory and a few ports.

Instead of starting a service, the host runs :meth:`Starter.command`, which sends its ``ETCD_*`` variables to this
process. This process starts etcd, and stops it on exit.
"""

from __future__ import annotations

import shlex
import sys
import threading
from collections.abc import Callable, Mapping
from multiprocessing.connection import Connection, Listener
from pathlib import Path
from types import TracebackType

START_ETCD = Path(__file__).with_name("start_etcd.py")


class Starter:
    """Calls ``start(host, variables)`` on request inside the ``with`` block. An exception fails the host's task."""

    def __init__(self, start: Callable[[str, Mapping[str, str]], None], directory: Path) -> None:
        self._start = start
        self._socket = str(directory / "start-etcd")

    def command(self, host: str) -> str:
        """The command that starts etcd on this host."""
        return shlex.join([sys.executable, str(START_ETCD), self._socket, host])

    def __enter__(self) -> Starter:
        self._listener = Listener(self._socket)
        threading.Thread(target=self._serve, name="start-etcd", daemon=True).start()
        return self

    def __exit__(
        self, kind: type[BaseException] | None, problem: BaseException | None, trace: TracebackType | None
    ) -> None:
        self._listener.close()

    def _serve(self) -> None:
        while True:
            try:
                connection = self._listener.accept()
            except OSError:  # the listener was closed
                return
            with connection:
                self._handle(connection)

    def _handle(self, connection: Connection) -> None:
        try:
            self._start(*connection.recv())
        except Exception as problem:  # noqa: BLE001  # any error must fail the requesting task
            connection.send(f"{type(problem).__name__}: {problem}")
        else:
            connection.send(None)
