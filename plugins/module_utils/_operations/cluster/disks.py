# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# Note that this module util is **PRIVATE** to the collection. It can have breaking changes at any time.
# Do not use this from other collections or standalone plugins/modules!
"""Watches the disks that have been slow, to find out whether they still are."""

from __future__ import annotations

import contextlib
import typing as t
from dataclasses import replace

from ..._client.errors import EtcdError
from ..._client.parallel import in_parallel
from ..._core.health.disks import DiskWatch, has_been_slow
from ..._core.state.model import Cluster, EndpointMetrics
from .endpoint_pool import SHORT_TIMEOUT_SECONDS, EndpointPool

_POLL_SECONDS = 0.25
_MAX_ENTRIES = 8


def with_slow_disks(pool: EndpointPool, cluster: Cluster) -> Cluster:
    """Adds the disks that are slow now, within about MAX_WATCH_SECONDS.

    Sends no request if the cluster has the metrics of all members, and they show no slow syncs.
    """
    if cluster.is_split:
        # A raft entry can crash a member that has a copy.
        return cluster
    watches = _start_watches(pool, cluster)
    began = pool.clock.monotonic()
    pending = list(watches)
    entries = 0
    while pending:
        pool.clock.sleep(_POLL_SECONDS)
        for url, reading in _read(pool, pending).items():
            watches[url] = watches[url].updated(reading)
        seconds = pool.clock.monotonic() - began
        pending = [url for url in pending if watches[url].needs_reading(cluster, seconds)]
        if pending and entries < _MAX_ENTRIES:
            _cause_sync(pool, cluster)
            entries += 1
    found = {watch.first.member_id: watch.slow_disk() for watch in watches.values()}
    return replace(cluster, slow_disks=tuple(filter(None, found.values())))


def _start_watches(pool: EndpointPool, cluster: Cluster) -> dict[str, DiskWatch]:
    """By URL. A member whose status waits for its disk still serves its metrics."""
    urls = pool.url_of
    readings = {urls[member_id]: metrics for member_id, metrics in cluster.metrics}
    candidates = list(urls.values())
    if cluster.status_errors:
        candidates += pool.timed_out
    readings.update(_read(pool, [url for url in candidates if url not in readings]))
    return {
        url: DiskWatch(reading, reading)
        for url, reading in sorted(readings.items())
        if cluster.member(reading.member_id) and has_been_slow(reading)
    }


def _read(pool: EndpointPool, urls: t.Sequence[str]) -> dict[str, EndpointMetrics]:
    limit = min(pool.connection.request_timeout, SHORT_TIMEOUT_SECONDS)
    return in_parallel(urls, lambda url: pool.metrics(url, limit), limit)


def _cause_sync(pool: EndpointPool, cluster: Cluster) -> None:
    """Lists the alarms, which creates a raft entry and changes nothing. Only the entry matters, not the response."""
    endpoint = pool.voter_of(cluster)
    if endpoint is not None:
        with contextlib.suppress(EtcdError):
            endpoint.alarms(timeout=_POLL_SECONDS)
