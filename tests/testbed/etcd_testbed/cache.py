# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The per-user cache directory, shared by all clones.

It is ``QUORUM_ETCD_CACHE``, or ``quorum-etcd`` in ``XDG_CACHE_HOME`` (``~/.cache``).
"""

from __future__ import annotations

import contextlib
import fcntl
import os
import time
from collections.abc import Iterator
from pathlib import Path

OVERRIDE = "QUORUM_ETCD_CACHE"
POLL_INTERVAL = 0.1


class CacheUnusable(Exception):
    """The cache is not writable. The one-line message gives the cause and the fix."""


def folder() -> Path:
    """Returns the cache directory, which may not exist yet."""
    override = os.environ.get(OVERRIDE)
    if override:
        return Path(override).expanduser().absolute()
    return Path(os.environ.get("XDG_CACHE_HOME") or "~/.cache").expanduser().absolute() / "quorum-etcd"


@contextlib.contextmanager
def locked(name: str, seconds: float) -> Iterator[None]:
    """Holds a named lock across threads, processes and clones. Raises CacheUnusable on timeout."""
    path = folder() / "locks" / name
    try:
        path.parent.mkdir(parents=True, exist_ok=True)
        lock = path.open("w")
    except OSError as problem:
        raise CacheUnusable(
            f"cannot write to {folder()}: {problem.strerror}; set {OVERRIDE} to another directory"
        ) from problem
    with lock:
        _acquire_lock(lock.fileno(), path, time.monotonic() + seconds)
        yield


def _acquire_lock(lock: int, path: Path, deadline: float) -> None:
    while True:
        try:
            fcntl.flock(lock, fcntl.LOCK_EX | fcntl.LOCK_NB)
            return
        except BlockingIOError:
            if time.monotonic() > deadline:
                raise CacheUnusable(f"another process has held {path} for too long; see `fuser {path}`") from None
            time.sleep(POLL_INTERVAL)
