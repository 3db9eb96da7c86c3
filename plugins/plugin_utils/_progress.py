# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Progress messages for a long task. Ansible itself prints nothing until a task has ended."""

from __future__ import annotations

import contextlib
import functools
import threading
import time
import typing as t

from ansible.utils.display import Display

INTERVAL_SECONDS = 10.0
# The description of each open `progress` block, the innermost last.
_NESTED: list[t.Callable[[], str]] = []


@functools.lru_cache
def task_start() -> float:
    """Returns the monotonic time at which the current task began."""
    # The first call is cached for this task only, because Ansible forks a process for each task and host.
    return time.monotonic()


def _elapsed() -> float:
    return time.monotonic() - task_start()


def report(text: str) -> None:
    """Prints a line of progress with the task's elapsed time."""
    # No callback uses standard error for machine-readable output.
    Display().display(f"{text} ({_elapsed():.0f} s)", stderr=True)


@contextlib.contextmanager
def progress(describe: t.Callable[[], str]) -> t.Iterator[None]:
    """Prints `describe()` while the block runs, each time that the task has lasted another INTERVAL_SECONDS.

    Of nested blocks, only the innermost prints.
    """
    done = threading.Event()

    def repeat() -> None:
        while not done.wait(INTERVAL_SECONDS - _elapsed() % INTERVAL_SECONDS):
            with contextlib.suppress(OSError):
                if _NESTED[-1] is describe:
                    report(describe())

    thread = threading.Thread(target=repeat, daemon=True)
    _NESTED.append(describe)
    thread.start()
    try:
        yield
    finally:
        done.set()
        thread.join()
        _NESTED.pop()
