# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Measures the setup and teardown time of each cluster state."""

from __future__ import annotations

import statistics
import time
from collections.abc import Iterator
from typing import Any

from . import session
from .cluster import Cluster

STATES: dict[str, dict[str, Any]] = {
    "1 voter": {"size": 1},
    "3 voters": {},
    "5 voters": {"size": 5},
    "3, one dead": {"dead": 1},
    "3, leader dead": {"leader_dead": True},
    "3, quorum lost": {"dead": 2},
    "3, a voter not started": {"unstarted": 1},
    "3, a learner": {"learners": 1},
    "3, TLS": {"tls": True},
    "3, RBAC": {"auth": True},
    "3, leader cut off": {"partitioned": ["leader"]},
}


def measure(rounds: int, version: str | None) -> Iterator[str]:
    """Yields the lines of the result table, in milliseconds."""
    session.current()
    yield f"{'STATE':24}{'MEDIAN':>8}{'MIN':>8}{'MAX':>8}{'REMOVED IN':>14}   (ms, {rounds} rounds)"
    for name, state in STATES.items():
        setup_times, teardown_times = zip(*(_time_cluster(version, state) for _ in range(rounds)), strict=True)
        median_setup, median_teardown = statistics.median(setup_times), statistics.median(teardown_times)
        yield f"{name:24}{median_setup:8.0f}{min(setup_times):8.0f}{max(setup_times):8.0f}{median_teardown:14.0f}"


def _time_cluster(version: str | None, state: dict[str, Any]) -> tuple[float, float]:
    """Builds and removes one cluster, and returns the setup and teardown times in milliseconds."""
    began = time.monotonic()
    with Cluster(version=version, **state):
        ready = time.monotonic()
    return (ready - began) * 1000, (time.monotonic() - ready) * 1000
