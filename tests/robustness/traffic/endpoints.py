# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The client endpoints of a cluster whose membership changes."""

from __future__ import annotations

import threading
import time
from collections.abc import Callable, Sequence
from dataclasses import dataclass

from etcd_testbed import Cluster

CACHE_SECONDS = 0.1


@dataclass(frozen=True)
class Endpoint:
    """A client URL, and the name of its member in reports."""

    name: str
    url: str


def live_members(cluster: Cluster) -> Callable[[], Sequence[Endpoint]]:
    """Returns a thread-safe function that lists the running members, refreshed at most ten times a second."""
    lock = threading.Lock()
    cached: list[Endpoint] = []
    refreshed_at = 0.0

    def endpoints() -> Sequence[Endpoint]:
        nonlocal cached, refreshed_at
        with lock:
            if time.monotonic() > refreshed_at + CACHE_SECONDS:
                cached = [Endpoint(member.name, member.client_url) for member in cluster.live]
                refreshed_at = time.monotonic()
            return cached

    return endpoints
