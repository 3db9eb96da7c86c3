# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Compares the URLs that respond with the same member ID. It only reads: a write can crash a member that has a copy."""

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
    """Takes at most one request timeout for each pair of URLs and kind of reading."""
    found = []
    for member_id, urls in sorted(urls_by_member.items()):
        pairs = [
            pair
            for pair in itertools.combinations(sorted(urls), 2)
            if any(_differ(pool, member_id, pair, read) for read in _READERS)
        ]
        if pairs:
            found.append(Duplicate(member_id, tuple(sorted({url for pair in pairs for url in pair}))))
    return tuple(found)


def _differ(pool: EndpointPool, member_id: int, pair: tuple[str, str], read: _Reader) -> bool:
    deadline = time.monotonic() + pool.connection.request_timeout
    order = (*pair, *reversed(pair))
    try:
        return all(
            are_two_processes(member_id, [read(pool, url, max(deadline - time.monotonic(), 0.001)) for url in order])
            for _attempt in range(_CONFIRMATIONS)
        )
    except EtcdError:
        return False  # a learner has no member list, and a gRPC port no metrics; the other readings decide


def _read_raft(pool: EndpointPool, url: str, timeout: float) -> Reading:
    return raft_reading(pool.at(url).status(timeout=timeout))


def _read_membership(pool: EndpointPool, url: str, timeout: float) -> Reading:
    return membership_reading(pool.at(url).member_list(linearizable=False, timeout=timeout))


def _read_process(pool: EndpointPool, url: str, timeout: float) -> Reading:
    """Members that were started with the same defaults and never used differ in nothing else."""
    # Imported lazily: most clusters respond at one URL for each member.
    from ..._client.gateway.http_endpoints import fetch_process_metrics  # pylint: disable=import-outside-toplevel

    return fetch_process_metrics(url, pool.connection, timeout)


_READERS: tuple[_Reader, ...] = (_read_raft, _read_membership, _read_process)
