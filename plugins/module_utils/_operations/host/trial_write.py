# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Tests whether a file system completes a write. Its mount options do not show that: after an error, ext4 stays rw."""

from __future__ import annotations

import errno
import os
import tempfile
import time
import typing as t
import warnings

from ..._core.state.write_errors import TIME_LIMIT_SECONDS

_BYTES = 4096
_POLL_SECONDS = 0.001
# The exit code of a child process that has failed for another reason than the write.
_NOT_TRIED = errno.ECANCELED


def write_error(directory: str, seconds: float = TIME_LIMIT_SECONDS) -> str | None:
    """Writes and flushes a file without a name in the directory. Returns the name of the error, or None if none occurs.

    The error is ETIMEDOUT after `seconds`. A child process writes, because nothing interrupts a write to a hung disk.
    """
    try:
        with warnings.catch_warnings():
            # Python warns of the locks of other threads, which the child does not use.
            warnings.simplefilter("ignore", DeprecationWarning)
            pid = os.fork()
    except OSError:
        return errno.errorcode[_NOT_TRIED]
    if not pid:
        _write_and_exit(directory)
    number = _exit_code(pid, time.monotonic() + seconds)
    if not number:
        return None
    return errno.errorcode.get(number, f"error {number}")


def _write_and_exit(directory: str) -> t.NoReturn:
    """Runs in the child process, whose exit code is the number of the error."""
    number = _NOT_TRIED
    try:
        # Ansible's connection stays open for as long as a process has the module's output.
        os.closerange(0, 3)
        # Without O_TMPFILE, the file has a name for a moment. etcd ignores this suffix in a WAL directory.
        with tempfile.TemporaryFile(dir=directory, suffix=".tmp") as file:
            # A file system may skip or compress zeros.
            file.write(os.urandom(_BYTES))
            file.flush()
            os.fsync(file.fileno())
        number = 0
    except OSError as error:
        number = error.errno or _NOT_TRIED
    finally:
        os._exit(number)


def _exit_code(pid: int, deadline: float) -> int:
    """Waits for the child process. At the deadline, returns ETIMEDOUT and leaves it to end when the disk responds."""
    while True:
        ended, status = os.waitpid(pid, os.WNOHANG)
        if ended:
            return os.WEXITSTATUS(status) if os.WIFEXITED(status) else _NOT_TRIED
        if time.monotonic() >= deadline:
            # A kill could come between the creation of a named file and its deletion.
            return errno.ETIMEDOUT
        time.sleep(_POLL_SECONDS)
