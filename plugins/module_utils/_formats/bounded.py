# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reads files within the limits of docs/reference/limits.md. No other code reads a file whole."""

from __future__ import annotations

import io
import os
import stat
import typing as t

from .._core.refusals.refusal import LIMIT_EXCEEDED, Refusal
from .._core.refusals.refused import Refused

MAX_FILE_BYTES = 16 << 20
# For etcd's own data and releases.
MAX_DATA_BYTES = 128 << 20
# The part of a file that is searched if it may be unrelated to etcd, and so of any size.
SEARCHED_BYTES = 1 << 20
# Parsing YAML takes hundreds of times its size in memory.
MAX_YAML_BYTES = SEARCHED_BYTES
MAX_DEPTH = 64
_CHUNK_BYTES = 1 << 20

Path = t.Union[str, "os.PathLike[str]"]
_CORRECT_FILE = "Correct the path, or replace the file with the right one."


class LimitExceeded(Refused):
    """The refusal of an input that is beyond a limit. It is no OSError, so that the input cannot pass for missing."""

    def __init__(self, name: Path, reason: str, next_step: str = _CORRECT_FILE) -> None:
        super().__init__(Refusal(LIMIT_EXCEEDED, f"{name} cannot be read: {reason}", next_step))
        self.reason = reason


def require_size(name: Path, size: int, limit: float = MAX_FILE_BYTES) -> None:
    if size > limit:
        raise LimitExceeded(name, f"it is larger than the limit of {int(limit) >> 20} MiB")


def require_depth(name: Path, depth: int, next_step: str = _CORRECT_FILE) -> None:
    if depth > MAX_DEPTH:
        raise LimitExceeded(name, f"it is nested beyond the limit of {MAX_DEPTH} levels", next_step)


def open_file(path: Path, limit: float = float("inf"), dir_fd: int | None = None) -> io.BufferedReader:
    """Opens a regular file of at most `limit` bytes for reading. Raises OSError and LimitExceeded.

    With `dir_fd`, the file is opened in that descriptor of its directory, and must not be a link.
    """
    # Opening a FIFO would otherwise wait for a writer.
    extra_flags = os.O_NONBLOCK | os.O_NOCTTY | (0 if dir_fd is None else os.O_NOFOLLOW)
    name = path if dir_fd is None else os.path.basename(path)
    # pylint: disable-next=consider-using-with
    file = open(name, "rb", opener=lambda name, flags: os.open(name, flags | extra_flags, dir_fd=dir_fd))  # noqa: SIM115
    try:
        status = os.fstat(file.fileno())
        # A masked systemd unit is a link to /dev/null.
        if not (stat.S_ISREG(status.st_mode) or os.path.samestat(status, os.stat(os.devnull))):
            raise LimitExceeded(path, "it is not a regular file")
        require_size(path, status.st_size, limit)
    except BaseException:
        file.close()
        raise
    return file


def read_chunks(stream: t.IO[bytes], name: Path, limit: float = float("inf")) -> t.Iterator[bytes]:
    """Yields the rest of a stream in parts. Raises LimitExceeded after `limit` bytes."""
    size = 0
    for chunk in iter(lambda: stream.read(_CHUNK_BYTES), b""):
        size += len(chunk)
        require_size(name, size, limit)
        yield chunk


def read_stream(stream: t.IO[bytes], name: Path, limit: int = MAX_FILE_BYTES) -> bytes:
    """Returns the rest of a stream. Raises LimitExceeded."""
    return b"".join(read_chunks(stream, name, limit))


def read_bytes(path: Path, limit: int = MAX_FILE_BYTES, dir_fd: int | None = None) -> bytes:
    """Returns the content of a file. Raises OSError and LimitExceeded."""
    with open_file(path, limit, dir_fd) as file:
        return read_stream(file, path, limit)


def read_start(path: Path, size: int = SEARCHED_BYTES) -> bytes:
    """Returns the start of a file, to find out what it is; empty unless it is a readable regular file."""
    try:
        if not os.path.isfile(path):
            return b""
        with open_file(path) as file:
            return file.read(size)
    except OSError:
        return b""


def require_small(path: Path) -> None:
    """Raises LimitExceeded for a file that `read_bytes` would refuse, before Ansible reads it. That reports errors."""
    try:
        open_file(path, MAX_FILE_BYTES).close()
    except OSError:
        return
