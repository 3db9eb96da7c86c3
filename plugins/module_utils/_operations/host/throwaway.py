# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Runs a throwaway etcd process, which never outlives its caller."""

from __future__ import annotations

import contextlib
import ctypes
import os
import signal
import subprocess
import time
import typing as t

from ..._core.config.architecture import architecture_environment
from .programs import search_path

# Nothing listens here. As the proxy, it keeps etcd from contacting the members that its data directory lists.
UNREACHABLE_URL = "http://127.0.0.1:1"
_PR_SET_PDEATHSIG = 1
_POLL_SECONDS = 0.02
_LOG_BYTES = 1024 * 1024


class Account(t.NamedTuple):
    uid: int
    gid: int
    groups: tuple[int, ...]


class NotStarted(Exception):
    """The binary cannot be executed."""


class NotReady(Exception):
    """The temporary etcd exited, or did not reach the awaited state before the deadline."""


class Throwaway:
    """A temporary etcd process, and the file that receives its output."""

    def __init__(self, process: subprocess.Popen[bytes], log: t.BinaryIO) -> None:
        self.process = process
        self._log = log

    def wait_until(self, pending: t.Callable[[], str], deadline: float) -> None:
        """Polls `pending` until it returns an empty string instead of a description of what is unfinished.

        Raises NotReady if the process exits first, or if the time.monotonic() deadline passes.
        """
        while self.process.poll() is None:
            state = pending()
            if not state:
                return
            if time.monotonic() > deadline:
                raise NotReady(f"{state} in time")
            time.sleep(_POLL_SECONDS)
        raise NotReady(f"it exited with code {self.process.returncode}")

    def output(self) -> str:
        """Returns the end of the process's stdout and stderr, without a line that it is still writing."""
        is_running = self.process.poll() is None
        size = os.fstat(self._log.fileno()).st_size
        # The process shares the file offset, and moves it with every write.
        content = os.pread(self._log.fileno(), _LOG_BYTES, max(0, size - _LOG_BYTES))
        if is_running:
            content = content.rpartition(b"\n")[0]
        return content.decode("utf-8", "replace").strip()


def log_path(directory: str) -> str:
    """Returns the file that receives the output of a temporary etcd that runs in this directory."""
    return os.path.join(directory, "log")


@contextlib.contextmanager
def run_throwaway(
    command: t.Sequence[str], directory: str, environment: t.Mapping[str, str], account: Account | None = None
) -> t.Iterator[Throwaway]:
    """Starts a temporary etcd in `directory`, yields it, and kills it when the block ends. Raises NotStarted.

    The directory must be new and prepared by the caller. It is handed over to `account` with its direct contents.
    """
    with open(log_path(directory), "a+b") as log:
        try:
            if account:
                for name in (*os.listdir(directory), "."):
                    os.lchown(os.path.join(directory, name), account.uid, account.gid)
            process = subprocess.Popen(
                command,
                cwd=directory,
                env={
                    "PATH": search_path(),
                    **architecture_environment(os.uname().machine),
                    **environment,
                    "HTTP_PROXY": UNREACHABLE_URL,
                    "HTTPS_PROXY": UNREACHABLE_URL,
                },
                stdin=subprocess.DEVNULL,
                stdout=log,
                stderr=log,
                preexec_fn=_child_setup(account),  # noqa: PLW1509
            )
        except (OSError, ValueError, subprocess.SubprocessError) as error:
            raise NotStarted(f"{command[0]} cannot be started: {getattr(error, 'strerror', error)}") from error
        try:
            # If memory runs out, the kernel kills this process instead of the member on the same host.
            with contextlib.suppress(OSError), open(f"/proc/{process.pid}/oom_score_adj", "wb") as score:
                score.write(b"1000")
            yield Throwaway(process, log)
        finally:
            process.kill()
            process.wait()


def _child_setup(account: Account | None) -> t.Callable[[], None]:
    """Returns a `preexec_fn` that switches the child to `account`, and has it killed when this process exits."""
    prctl = ctypes.CDLL(None).prctl
    parent_pid = os.getpid()

    def setup() -> None:
        if account:
            os.setgroups(account.groups)
            os.setgid(account.gid)
            os.setuid(account.uid)
        # Last, because a change of user clears it.
        prctl(_PR_SET_PDEATHSIG, signal.SIGKILL)
        if os.getppid() != parent_pid:
            os.kill(os.getpid(), signal.SIGKILL)

    return setup
