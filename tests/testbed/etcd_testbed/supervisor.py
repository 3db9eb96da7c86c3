# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The process that starts every etcd of a test run, and cleans up however the run ends.

It runs alongside pytest or the CLI, and receives JSON lines over a socket pair. It is single-threaded, because
PR_SET_PDEATHSIG is tied to the parent *thread*; etcd therefore dies even if the supervisor is killed. When the run
exits, even by SIGKILL, the supervisor kills etcd, runs the cleanup commands and removes the run's directory. The next
supervisor removes abandoned directories.

Run as ``python -I -S supervisor.py <socket> <root>``. It uses only the standard library, and starts in 20 ms.
"""

from __future__ import annotations

import contextlib
import ctypes
import fcntl
import json
import os
import select
import shutil
import signal
import socket
import subprocess
import sys
import tempfile
from typing import TYPE_CHECKING

if TYPE_CHECKING:
    from collections.abc import Callable

PR_SET_PDEATHSIG = 1
POLL_INTERVAL = 0.25
LOCK = "supervisor.lock"


class Supervisor:
    """Owns the child processes and the directory of one run."""

    def __init__(self, connection: socket.socket, root: str) -> None:
        self._connection = connection
        self._parent = os.getppid()
        self._running: set[int] = set()
        self._exit_codes: dict[int, int] = {}
        self._at_end: dict[str, list[str]] = {}
        self._libc = ctypes.CDLL(None)
        self._root = root
        self._directory = _new_directory(root)
        self._lock = self._take_lock()
        self._actions: dict[str, Callable[..., object]] = {
            "spawn": self._spawn,
            "signal": self._signal,
            "exit_code": self._exit_code,
            "end": self._end,
            "at_end": self._do_at_end,
        }

    def serve(self) -> None:
        """Serves requests until the run exits. A failed request does not raise."""
        self._send({"directory": self._directory})
        remove_abandoned(self._root, except_for=self._directory)
        pending = b""
        while os.getppid() == self._parent:
            readable, _, _ = select.select([self._connection], [], [], POLL_INTERVAL)
            if not readable:
                continue
            received = self._connection.recv(1 << 16)
            if not received:
                return
            *requests, pending = (pending + received).split(b"\n")
            for request in requests:
                self._send(self._answer(json.loads(request)))

    def clean_up(self) -> None:
        """Kills the children, runs the cleanup commands and removes the run's directory."""
        self._end(list(self._running))
        for command in self._at_end.values():
            subprocess.run(
                command,
                stdin=subprocess.DEVNULL,
                stdout=subprocess.DEVNULL,
                stderr=subprocess.DEVNULL,
                timeout=60,
                check=False,
            )
        shutil.rmtree(self._directory, ignore_errors=True)
        with contextlib.suppress(OSError):
            # Succeeds only if no other runs remain.
            os.rmdir(self._root)

    def _answer(self, request: dict) -> dict:
        """Runs a request, and returns the reply: its result, or the message of an OSError."""
        action = self._actions[request.pop("do")]
        try:
            return {"answer": action(**request)}
        except OSError as problem:
            return {"problem": str(problem)}

    def _send(self, message: dict) -> None:
        self._connection.sendall(json.dumps(message).encode() + b"\n")

    def _take_lock(self) -> int:
        # Lock before renaming, so that an unlocked file always means a dead supervisor.
        temporary_path = os.path.join(self._directory, LOCK + ".new")
        lock = os.open(temporary_path, os.O_CREAT | os.O_RDWR | os.O_CLOEXEC, 0o600)
        fcntl.flock(lock, fcntl.LOCK_EX)
        os.rename(temporary_path, os.path.join(self._directory, LOCK))
        return lock

    def _spawn(self, command: list[str], environment: dict[str, str], log: str) -> int:
        """Starts a child that dies with the supervisor and appends its output to ``log``. Returns its PID."""
        supervisor = os.getpid()
        output = os.open(log, os.O_CREAT | os.O_WRONLY | os.O_APPEND | os.O_CLOEXEC, 0o600)
        pid = os.fork()
        if pid == 0:
            try:
                self._libc.prctl(PR_SET_PDEATHSIG, signal.SIGKILL)
                if os.getppid() == supervisor:
                    os.dup2(os.open(os.devnull, os.O_RDONLY), 0)
                    os.dup2(output, 1)
                    os.dup2(output, 2)
                    for number in (signal.SIGTERM, signal.SIGINT, signal.SIGHUP):
                        signal.signal(number, signal.SIG_DFL)
                    os.execve(command[0], command, environment)
            finally:
                os._exit(127)
        os.close(output)
        # Discard the exit code of an earlier process with the same PID.
        self._exit_codes.pop(pid, None)
        self._running.add(pid)
        return pid

    def _signal(self, pid: int, number: int) -> None:
        # Signal only unreaped children, whose PIDs cannot have been reused.
        if self._exit_code(pid) is None and pid in self._running:
            os.kill(pid, number)

    def _exit_code(self, pid: int) -> int | None:
        if pid in self._running:
            ended, status = os.waitpid(pid, os.WNOHANG)
            if ended:
                self._record_exit(pid, status)
        return self._exit_codes.get(pid)

    def _record_exit(self, pid: int, status: int) -> None:
        self._running.discard(pid)
        self._exit_codes[pid] = os.waitstatus_to_exitcode(status)

    def _end(self, pids: list[int]) -> None:
        """Kills the children and reaps them."""
        for pid in pids:
            self._signal(pid, signal.SIGKILL)
        for pid in pids:
            if pid in self._running:
                self._record_exit(pid, os.waitpid(pid, 0)[1])

    def _do_at_end(self, name: str, command: list[str] | None) -> None:
        """Registers a cleanup command under a name. ``None`` unregisters it."""
        if command is None:
            self._at_end.pop(name, None)
        else:
            self._at_end[name] = command


def _new_directory(root: str) -> str:
    """Creates the run's directory. It is private, because it holds data and private keys."""
    while True:
        with contextlib.suppress(FileExistsError):
            os.mkdir(root, 0o700)
        try:
            if os.stat(root).st_uid != os.getuid():
                raise PermissionError(f"{root} belongs to another user; remove it, or set TMPDIR")
            return tempfile.mkdtemp(prefix="run-", dir=root)
        except FileNotFoundError:
            # Another run just removed the empty root.
            continue


def remove_abandoned(root: str, except_for: str = "") -> list[str]:
    """Removes the directories of runs whose supervisor is dead, and returns them."""
    removed = []
    for entry in os.scandir(root):
        lock = os.path.join(entry.path, LOCK)
        if entry.path == except_for or not entry.name.startswith("run-") or not os.path.exists(lock):
            continue
        try:
            with open(lock, "rb") as lock_file:
                fcntl.flock(lock_file, fcntl.LOCK_EX | fcntl.LOCK_NB)
                shutil.rmtree(entry.path, ignore_errors=True)
                removed.append(entry.path)
        except OSError:
            continue
    return removed


def main() -> None:
    descriptor, root = sys.argv[1:]
    # The run handles Ctrl-C and hangups. The supervisor reacts to its exit.
    signal.signal(signal.SIGINT, signal.SIG_IGN)
    signal.signal(signal.SIGHUP, signal.SIG_IGN)
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(0))
    connection = socket.socket(fileno=int(descriptor))
    try:
        supervisor = Supervisor(connection, root)
    except OSError as problem:
        connection.sendall(json.dumps({"problem": str(problem)}).encode() + b"\n")
        return
    try:
        supervisor.serve()
    except ConnectionError:
        pass
    finally:
        supervisor.clean_up()


if __name__ == "__main__":
    main()
