# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# Note that this module util is **PRIVATE** to the collection. It can have breaking changes at any time.
# Do not use this from other collections or standalone plugins/modules!
"""Proving what a member list cannot show: that a new peer URL can be reached, and that a learner truly follows."""

from __future__ import annotations

import socket
import time
from dataclasses import replace

from ..._client.addresses import InvalidEndpoint, parse_endpoint
from ..._client.errors import EtcdError
from ..._core.state.model import Cluster, Member, Probe, Status
from .endpoint_pool import EndpointPool
from .parallel import in_parallel

# A live learner applies an entry within a heartbeat or two; one that is cut off never does.
SECONDS_TO_FOLLOW = 1.5
_POLL_SECONDS = 0.02


def with_probes(
    pool: EndpointPool, cluster: Cluster, peer_urls: tuple[str, ...], member_id: int, to_compare: str = ""
) -> Cluster:
    """The cluster with one probe for each of these peer URLs, which this member is to have, and for one of another
    member `to_compare`; tried in parallel within one request time-out.
    """
    if not peer_urls:
        return cluster
    # only an update of a started member pays for it
    from ..._client.peer_probe import probe_peer_url  # pylint: disable=import-outside-toplevel

    limit = pool.connection.request_timeout

    def probe(url: str) -> Probe:
        found = probe_peer_url(url, pool.connection, expected_cluster_id=cluster.cluster_id, timeout=limit)
        owner = _other_at(url, cluster, member_id) if found.reachable and url != to_compare else None
        return Probe(url, False, f"{owner.label} is there, under another name of its host") if owner else found

    urls = (*peer_urls, to_compare) if to_compare else peer_urls
    probes = in_parallel(urls, probe, limit)
    return replace(
        cluster,
        probes=tuple(probes.get(url, Probe(url, False, f"did not answer within {limit:g} s")) for url in urls),
    )


def _other_at(url: str, cluster: Cluster, member_id: int) -> Member | None:
    """Another member that has the address of a peer URL: a peer tells its cluster, and not who it is."""
    wanted = _resolved(url)
    others = (member for member in cluster.members if member.member_id != member_id)
    return next((member for member in others if any(wanted & _resolved(one) for one in member.peer_urls)), None)


def _resolved(url: str) -> frozenset[tuple[str, int]]:
    """Every address and port of a URL; none where its host is not known here. What a cluster has stored may be
    anything.
    """
    try:
        address = parse_endpoint(url)
        found = socket.getaddrinfo(address.host, address.port, type=socket.SOCK_STREAM)
    except (InvalidEndpoint, OSError, UnicodeError):
        return frozenset()
    return frozenset((str(one[4][0]), address.port) for one in found)


def with_live_learner(pool: EndpointPool, cluster: Cluster, learner: Member) -> Cluster:
    """The cluster with the learner counted as live, if it follows a raft entry made now.

    On an idle cluster a learner that is cut off looks just like one in sync. Reading the alarms passes an entry through
    raft without touching the keyspace (etcd server/etcdserver/v3_server.go Alarm), and a live learner reaches its
    index.
    """
    leader = pool.voter_of(cluster)
    endpoint = pool.member(learner.member_id)
    if leader is None or endpoint is None:
        return cluster
    try:
        alarms = leader.alarms()
        newest = leader.status()
        status = endpoint.status()
        deadline = time.monotonic() + SECONDS_TO_FOLLOW
        while status.raft_index < newest.raft_index and time.monotonic() < deadline:
            time.sleep(_POLL_SECONDS)
            status = endpoint.status()
    except EtcdError:
        return cluster
    # Behind a load balancer somebody else may have answered.
    is_itself = (status.cluster_id, status.member_id) == (cluster.cluster_id, learner.member_id)
    followed = is_itself and status.raft_index >= newest.raft_index
    live = (*cluster.live_learner_ids, learner.member_id) if followed else cluster.live_learner_ids
    return replace(
        cluster, alarms=alarms, live_learner_ids=live, statuses=_with(_with(cluster.statuses, newest), status)
    )


def _with(statuses: tuple[Status, ...], newer: Status) -> tuple[Status, ...]:
    return tuple(newer if status.member_id == newer.member_id else status for status in statuses)
