# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Watches the disks that have been slow, to find out whether they still are."""

from __future__ import annotations

import contextlib
import typing as t
from dataclasses import replace

from ..._client.endpoint import Endpoint
from ..._client.errors import EtcdError
from ..._client.parallel import in_parallel
from ..._core.health import disks
from ..._core.state.model import Cluster, EndpointMetrics, SlowDisk
from .endpoint_pool import SHORT_TIMEOUT_SECONDS, EndpointPool
from .exceptions import Refused

_POLL_SECONDS = 0.25
_MAX_ENTRIES = 8


def with_slow_disks(pool: EndpointPool, cluster: Cluster) -> Cluster:
    """Adds the disks that are slow now, within about MAX_WATCH_SECONDS.

    Sends no request if the cluster has the metrics of all members, and they show no slow syncs.
    """
    if cluster.is_split:
        # A raft entry can crash a member that has a copy.
        return cluster
    urls = pool.url_of
    readings = {urls[member_id]: metrics for member_id, metrics in cluster.metrics}
    candidates = list(urls.values())
    if cluster.status_errors:
        # A member whose status waits for its disk still serves its metrics.
        candidates += pool.timed_out
    readings.update(_read(pool, [url for url in candidates if url not in readings]))
    of_members = {url: reading for url, reading in readings.items() if cluster.member(reading.member_id)}
    slow = _watch(pool, of_members, pool.voter_of(cluster), disks.has_symptom(cluster))
    by_member = {disk.member_id: disk for disk in slow.values()}
    return replace(cluster, slow_disks=tuple(by_member.values()))


def explained_login(pool: EndpointPool, refused: Refused) -> Refused:
    """Returns the refusal, with a slow disk as its cause if that is why no member has issued a token."""
    readings = _read(pool, [health.url for health in refused.healths])
    running = {url: reading for url, reading in readings.items() if reading.member_id}
    quorum = refused.refusal.before
    if quorum is None or len(running) < quorum.size:
        return refused
    slow = _watch(pool, running, pool.at(min(running)), has_symptom=True)
    refusal = disks.blaming(refused.refusal, slow) or refused.refusal
    stalling = tuple(disk for disk in slow.values() if disk.is_stalling)
    return Refused(refusal, refused.healths, stalling_disks=stalling)


def _watch(
    pool: EndpointPool, readings: t.Mapping[str, EndpointMetrics], voter: Endpoint | None, has_symptom: bool
) -> dict[str, SlowDisk]:
    """Returns the slow disks by URL, given the first readings."""
    watches = {url: disks.DiskWatch(first, first) for url, first in readings.items() if disks.has_been_slow(first)}
    began = pool.clock.monotonic()
    pending = list(watches)
    entries = 0
    while pending:
        pool.clock.sleep(_POLL_SECONDS)
        for url, reading in _read(pool, pending).items():
            watches[url] = watches[url].updated(reading)
        seconds = pool.clock.monotonic() - began
        pending = [url for url in pending if watches[url].needs_reading(seconds, has_symptom)]
        if pending and voter is not None and entries < _MAX_ENTRIES:
            _cause_sync(voter)
            entries += 1
    found = {url: watches[url].slow_disk() for url in sorted(watches)}
    return {url: disk for url, disk in found.items() if disk}


def _read(pool: EndpointPool, urls: t.Sequence[str]) -> dict[str, EndpointMetrics]:
    limit = min(pool.connection.request_timeout, SHORT_TIMEOUT_SECONDS)
    return in_parallel(urls, lambda url: pool.metrics(url, limit, with_version=False), limit)


def _cause_sync(voter: Endpoint) -> None:
    """Lists the alarms, which creates a raft entry and changes nothing. Only the entry matters, not the response."""
    with contextlib.suppress(EtcdError):
        voter.alarms(timeout=_POLL_SECONDS)
