# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Finds out whether URLs that respond with the same member ID lead to separate processes.

It only reads, because a write can crash a member that runs as several processes.
"""

from __future__ import annotations

import itertools
import time
import typing as t

from ..._client.errors import EtcdError
from ..._core.state.model import Duplicate, Reading
from ..._core.state.processes import are_two_processes, membership_reading, raft_reading
from .endpoint_pool import EndpointPool

# A difference must be seen this many times in a row.
_CONFIRMATIONS = 2

_Reader = t.Callable[[EndpointPool, str, float], Reading]


def find_duplicates(pool: EndpointPool, urls_by_member: t.Mapping[int, t.Sequence[str]]) -> tuple[Duplicate, ...]:
    """Returns the members whose URLs lead to more than one process.

    Takes at most one request timeout for each pair of URLs and kind of reading.
    """
    duplicates = []
    for member_id, urls in sorted(urls_by_member.items()):
        conflicting_urls: set[str] = set()
        for pair in itertools.combinations(sorted(urls), 2):
            if any(_shows_two_processes(pool, member_id, pair, read) for read in _READERS):
                conflicting_urls.update(pair)
        if conflicting_urls:
            duplicates.append(Duplicate(member_id, tuple(sorted(conflicting_urls))))
    return tuple(duplicates)


def _shows_two_processes(pool: EndpointPool, member_id: int, pair: tuple[str, str], read: _Reader) -> bool:
    """Returns whether the values that `read` fetches from a pair of URLs repeatedly come from separate processes."""
    deadline = time.monotonic() + pool.connection.request_timeout
    urls = (*pair, *reversed(pair))
    try:
        for _attempt in range(_CONFIRMATIONS):
            readings = [read(pool, url, max(deadline - time.monotonic(), 0.001)) for url in urls]
            if not are_two_processes(member_id, readings):
                return False
    except EtcdError:
        # A learner has no member list, and a gRPC port no metrics. The other kinds of reading decide.
        return False
    return True


def _read_raft(pool: EndpointPool, url: str, timeout: float) -> Reading:
    """Reads the cluster ID and the Raft counters of the etcd process at a URL."""
    return raft_reading(pool.at(url).status(timeout=timeout))


def _read_membership(pool: EndpointPool, url: str, timeout: float) -> Reading:
    """Reads the local member list of the etcd process at a URL."""
    return membership_reading(pool.at(url).member_list(linearizable=False, timeout=timeout))


def _read_process(pool: EndpointPool, url: str, timeout: float) -> Reading:
    """Reads the start time and the allocation count of the etcd process at a URL.

    Members that were started with the same defaults and never used differ in nothing else.
    """
    # Imported lazily: most clusters respond at one URL for each member.
    from ..._client.gateway.http_endpoints import fetch_process_metrics  # pylint: disable=import-outside-toplevel

    return fetch_process_metrics(url, pool.connection, timeout)


_READERS: tuple[_Reader, ...] = (_read_raft, _read_membership, _read_process)
