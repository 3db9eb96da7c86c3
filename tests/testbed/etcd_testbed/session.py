# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A thread-safe client of the supervisor, which starts on first use and exits with this process."""

from __future__ import annotations

import atexit
import functools
import json
import os
import socket
import subprocess
import sys
import tempfile
import threading
from collections.abc import Mapping, Sequence
from pathlib import Path
from typing import Any

from . import supervisor


class SupervisorGone(Exception):
    """The supervisor was killed during the run, and with it all of the run's etcd processes."""


def root() -> Path:
    """Returns the parent directory of this user's runs. It exists while any run does."""
    return Path(tempfile.gettempdir()) / f"quorum-etcd-testbed-{os.getuid()}"


class Session:
    """The run's connection to its supervisor."""

    def __init__(self) -> None:
        ours, theirs = socket.socketpair()
        self._connection = ours
        self._lines = ours.makefile("rb")
        self._lock = threading.Lock()
        with theirs:
            # Use a new session, so that Ctrl-C does not reach the supervisor or etcd.
            self._process = subprocess.Popen(
                [sys.executable, "-I", "-S", supervisor.__file__, str(theirs.fileno()), str(root())],
                pass_fds=[theirs.fileno()],
                stdin=subprocess.DEVNULL,
                start_new_session=True,
            )
        greeting = self._receive()
        if "problem" in greeting:
            raise PermissionError(greeting["problem"])
        self.directory = Path(greeting["directory"])
        self._count = 0

    @property
    def supervisor_pid(self) -> int:
        return self._process.pid

    def new_directory(self) -> Path:
        """Creates a directory for a cluster. It is removed at the latest when the run ends."""
        with self._lock:
            self._count += 1
            number = self._count
        folder = self.directory / f"cluster-{number}"
        folder.mkdir()
        return folder

    def spawn(self, command: Sequence[str], environment: Mapping[str, str], log: Path) -> int:
        """Starts a program whose output is appended to ``log``; returns its process id."""
        return self._request(do="spawn", command=list(command), environment=dict(environment), log=str(log))

    def signal(self, pid: int, number: int) -> None:
        """Sends a signal to a process that this session started, unless it has exited."""
        self._request(do="signal", pid=pid, number=int(number))

    def exit_code(self, pid: int) -> int | None:
        """Returns the exit code, the negated signal number, or ``None`` while the process runs."""
        return self._request(do="exit_code", pid=pid)

    def end(self, pids: Sequence[int]) -> None:
        """Kills the processes and waits for them to exit."""
        self._request(do="end", pids=list(pids))

    def at_end(self, name: str, command: Sequence[str] | None) -> None:
        """Registers a cleanup command that runs however this process exits. ``None`` unregisters it.

        Use it for resources other than child processes, such as containers: ``("docker", "rm", "--force", ...)``.
        """
        self._request(do="at_end", name=name, command=None if command is None else list(command))

    def close(self) -> None:
        """Stops the supervisor and waits for its cleanup."""
        self._connection.shutdown(socket.SHUT_WR)
        self._process.wait(timeout=30)
        self._lines.close()
        self._connection.close()

    def _request(self, **request: Any) -> Any:
        with self._lock:
            try:
                self._connection.sendall(json.dumps(request).encode() + b"\n")
                reply = self._receive()
            except OSError as problem:
                raise SupervisorGone(
                    f"the test bed's supervisor, process {self._process.pid}, has exited: {problem}"
                ) from problem
        if "problem" in reply:
            raise OSError(reply["problem"])
        return reply["answer"]

    def _receive(self) -> dict[str, Any]:
        line = self._lines.readline()
        if not line:
            raise SupervisorGone(f"the test bed's supervisor, process {self._process.pid}, has exited")
        return json.loads(line)


@functools.cache
def _session_of(pid: int) -> Session:
    session = Session()
    atexit.register(_close, session, pid)
    return session


def _close(session: Session, pid: int) -> None:
    # A forked child inherits the atexit handler, but does not own the supervisor.
    if os.getpid() == pid:
        session.close()


def current() -> Session:
    """Returns the session of this process. A forked child gets its own."""
    return _session_of(os.getpid())
