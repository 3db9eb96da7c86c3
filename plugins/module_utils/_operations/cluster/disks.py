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
_MAX_CAUSED_SYNCS = 8


def with_slow_disks(pool: EndpointPool, cluster: Cluster) -> Cluster:
    """Returns the cluster with `slow_disks` set to the disks that are slow now. Takes up to about MAX_WATCH_SECONDS.

    Sends no request if the cluster has the metrics of all members, and they show no slow syncs.
    """
    if cluster.is_split:
        # A raft entry can crash a member that runs as several processes.
        return cluster
    urls = pool.url_of
    readings = {urls[member_id]: metrics for member_id, metrics in cluster.metrics}
    candidates = list(urls.values())
    if cluster.status_errors:
        # A member whose status waits for its disk still serves its metrics.
        candidates += pool.timed_out
    readings.update(_read_metrics(pool, [url for url in candidates if url not in readings]))
    member_readings = {url: reading for url, reading in readings.items() if cluster.member(reading.member_id)}
    slow_disks = _find_slow_disks(pool, member_readings, pool.voter_endpoint(cluster), disks.has_symptom(cluster))
    by_member = {disk.member_id: disk for disk in slow_disks.values()}
    return replace(cluster, slow_disks=tuple(by_member.values()))


def explain_login_refusal(pool: EndpointPool, refused: Refused) -> Refused:
    """Returns the refusal of a login, with a slow disk as its cause if that is why no member has issued a token."""
    readings = _read_metrics(pool, [health.url for health in refused.healths])
    running = {url: reading for url, reading in readings.items() if reading.member_id}
    quorum = refused.refusal.before
    if quorum is None or len(running) < quorum.size:
        return refused
    slow_disks = _find_slow_disks(pool, running, pool.at(min(running)), has_symptom=True)
    refusal = disks.with_stalling_disks(refused.refusal, slow_disks) or refused.refusal
    stalling = tuple(disk for disk in slow_disks.values() if disk.is_stalling)
    return Refused(refusal, refused.healths, stalling_disks=stalling)


def _find_slow_disks(
    pool: EndpointPool, readings: t.Mapping[str, EndpointMetrics], voter: Endpoint | None, has_symptom: bool
) -> dict[str, SlowDisk]:
    """Polls the members whose metrics in `readings` show slow syncs, and returns the disks that are still slow by URL.

    Requests to `voter` cause syncs to measure. `has_symptom` means that the cluster has a fault that a disk can cause.
    """
    watches = {url: disks.DiskWatch(first, first) for url, first in readings.items() if disks.has_been_slow(first)}
    began = pool.clock.monotonic()
    pending = list(watches)
    caused_syncs = 0
    while pending:
        pool.clock.sleep(_POLL_SECONDS)
        for url, reading in _read_metrics(pool, pending).items():
            watches[url] = watches[url].with_reading(reading)
        seconds = pool.clock.monotonic() - began
        pending = [url for url in pending if watches[url].needs_reading(seconds, has_symptom)]
        if pending and voter is not None and caused_syncs < _MAX_CAUSED_SYNCS:
            _cause_sync(voter)
            caused_syncs += 1
    verdicts = {url: watches[url].slow_disk() for url in sorted(watches)}
    return {url: disk for url, disk in verdicts.items() if disk}


def _read_metrics(pool: EndpointPool, urls: t.Sequence[str]) -> dict[str, EndpointMetrics]:
    """Reads the endpoints' metrics in parallel, with a short timeout, and returns them by URL."""
    limit = min(pool.connection.request_timeout, SHORT_TIMEOUT_SECONDS)
    return in_parallel(urls, lambda url: pool.metrics(url, limit, with_version=False), limit)


def _cause_sync(voter: Endpoint) -> None:
    """Makes the members sync their WAL, without changing any data."""
    # Listing the alarms creates a Raft entry. Only the entry matters, not the response.
    with contextlib.suppress(EtcdError):
        voter.alarms(timeout=_POLL_SECONDS)
