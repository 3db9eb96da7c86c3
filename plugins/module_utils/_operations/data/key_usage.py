# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Measures the keys in a member's database file. A range request would make etcd load every value."""

from __future__ import annotations

import contextlib
import functools
import os
import time
import typing as t

from ..._core.health.key_usage import KeyUsage
from ..._formats.bbolt.database import InvalidDatabase
from ..._formats.bbolt.key_sizes import key_sizes

_SECONDS = 30.0


def usage_reader(data_dir: str | None) -> t.Callable[[], KeyUsage] | None:
    """Returns a function that measures a member's keys at its first call only; None without a data directory."""
    if not data_dir:
        return None
    return functools.lru_cache(functools.partial(read_key_usage, data_dir))


def read_key_usage(data_dir: str, seconds: float = _SECONDS) -> KeyUsage:
    """Measures the space that the keys occupy in a member's database, without locking it.

    The result is incomplete if time runs out or the file cannot be read to its end.
    """
    usage = KeyUsage()
    deadline = time.monotonic() + seconds
    path = os.path.join(data_dir, "member", "snap", "db")
    with contextlib.suppress(OSError, ValueError, InvalidDatabase), open(path, "rb") as file:

        def read_at(offset: int, size: int) -> bytes:
            if time.monotonic() >= deadline:
                raise TimeoutError
            return os.pread(file.fileno(), size, offset)

        for key, size in key_sizes(read_at):
            usage.add(key, size)
        usage.is_complete = True
    return usage
