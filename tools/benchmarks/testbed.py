# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Measures the startup and teardown time of test bed clusters."""

from __future__ import annotations

import statistics
import time

from etcd_testbed import Cluster
from etcd_testbed.session import current

from .figures import Target, milliseconds, print_targets

SIZES = (1, 3, 5)
THREE_MEMBER_TARGET = 0.3


def measure(rounds: int) -> list[Target]:
    """Measures the cluster sizes interleaved, and prints a table."""
    current()
    taken: dict[int, list[tuple[float, float]]] = {size: [] for size in SIZES}
    for _ in range(rounds):
        for size in SIZES:
            taken[size].append(_once(size))
    print(f"\nTest bed clusters, {rounds} of each size, ms\n")
    print(f"{'':14}{'start':>7}{'min':>7}{'max':>7}   {'removal':>7}{'min':>7}{'max':>7}")
    for size, pairs in taken.items():
        up, down = zip(*pairs, strict=True)
        print(f"{size} member{'s' if size > 1 else ' '}     {milliseconds(up)}   {milliseconds(down)}")
    targets = [Target("three members, start", THREE_MEMBER_TARGET, statistics.median(up for up, _ in taken[3]), "s")]
    print_targets(targets)
    return targets


def _once(size: int) -> tuple[float, float]:
    began = time.monotonic()
    with Cluster(size=size):
        ready = time.monotonic()
    return ready - began, time.monotonic() - ready
