# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Detects quadratic algorithms by comparing their CPU time with that of a reference loop on the same machine."""

from __future__ import annotations

import contextlib
import gc
import time
from collections.abc import Iterator

REFERENCE_STEPS = 1_000_000


@contextlib.contextmanager
def cpu_budget(steps: int) -> Iterator[None]:
    """The block may use as much CPU time in this thread as `steps` iterations of a simple Python loop."""
    # The cost of a collection depends on what other tests have allocated.
    gc.disable()
    try:
        start = time.thread_time()
        sum(number % 7 for number in range(REFERENCE_STEPS))
        calibrated = time.thread_time()
        yield
        used = (time.thread_time() - calibrated) / (calibrated - start) * REFERENCE_STEPS
    finally:
        gc.enable()
    assert used < steps, f"used the CPU time of {used:.0f} steps; the budget is {steps}"
