# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A thread pool that stops at the first exception."""

from __future__ import annotations

import concurrent.futures
from collections.abc import Callable, Sequence
from typing import TypeVar

Job = TypeVar("Job")

POLL_INTERVAL = 0.5


def run_in_parallel(jobs: Sequence[Job], workers: int, run: Callable[[Job], None]) -> None:
    """Starts the jobs in order, with limited concurrency.

    After an exception, no further job starts. It is raised once the running jobs have finished.
    """
    with concurrent.futures.ThreadPoolExecutor(workers) as pool:
        running = [pool.submit(run, job) for job in jobs]
        # Use a timeout: Python handles a signal that arrives just before a wait only after the wait returns.
        pending = True
        while pending:
            done, left = concurrent.futures.wait(running, POLL_INTERVAL, concurrent.futures.FIRST_EXCEPTION)
            pending = bool(left) and not any(future.exception() for future in done)
        for future in running:
            future.cancel()
    for future in done:
        future.result()
