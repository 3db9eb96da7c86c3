# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Checks that go beyond the member list: whether a peer URL is reachable, and whether a learner replicates."""

from __future__ import annotations

import contextlib
import socket
import time
import typing as t
from dataclasses import replace

from ..._client.endpoint import Endpoint
from ..._client.errors import EtcdError
from ..._client.net.addresses import InvalidEndpoint, parse_endpoint
from ..._client.parallel import in_parallel
from ..._core.state.model import BROKEN, OTHER_MEMBER, Cluster, Member, PeerView, Probe, Status
from ..._core.state.quorum import READY_LAG
from .endpoint_pool import SHORT_TIMEOUT_SECONDS, EndpointPool

# A live learner applies an entry within one or two heartbeats; a partitioned one never does.
REPLICATION_TIMEOUT_SECONDS = 1.5
_POLL_SECONDS = 0.02


def with_probes(
    pool: EndpointPool, cluster: Cluster, peer_urls: tuple[str, ...], member_id: int, to_compare: str = ""
) -> Cluster:
    """Adds probes of the member's new peer URLs and of `to_compare`, another member's peer URL.

    The probes run in parallel within one request timeout.
    """
    if not peer_urls:
        return cluster
    limit = pool.connection.request_timeout

    def probe(url: str) -> Probe:
        found = pool.probe_peer_url(url, cluster.cluster_id, limit)
        owner = _other_member_at(url, cluster, member_id) if found.reachable and url != to_compare else None
        if owner is None:
            return found
        return Probe(url, False, f"{owner.label} uses this address under another host name", OTHER_MEMBER)

    urls = (*peer_urls, to_compare) if to_compare else peer_urls
    probes = in_parallel(urls, probe, limit)
    return replace(
        cluster,
        probes=tuple(probes.get(url, Probe(url, False, f"did not respond within {limit:g} s")) for url in urls),
    )


def with_broken_links_probed(pool: EndpointPool, cluster: Cluster) -> Cluster:
    """Adds probes of the peer URLs to which a member cannot connect. Takes at most one request timeout."""
    ids = {link.target_id for link in cluster.links if link.state == BROKEN}
    return with_members_probed(pool, cluster, [member for member in cluster.members if member.member_id in ids])


def with_members_probed(pool: EndpointPool, cluster: Cluster, members: t.Sequence[Member]) -> Cluster:
    """Adds probes of these members' peer URLs. Takes at most one request timeout."""
    limit = pool.connection.request_timeout + SHORT_TIMEOUT_SECONDS
    found = in_parallel(members, lambda one: with_probes(pool, cluster, one.peer_urls, one.member_id).probes, limit)
    return replace(cluster, probes=tuple(probe for probes in found.values() for probe in probes))


def with_peer_views(pool: EndpointPool, cluster: Cluster, peer_urls: tuple[str, ...]) -> Cluster:
    """Adds the member lists served at these peer URLs. The timeout is short, because most have no process yet."""
    limit = min(pool.connection.request_timeout, SHORT_TIMEOUT_SECONDS)
    lists = in_parallel(peer_urls, lambda url: pool.members_at_peer_url(url, cluster.cluster_id, limit), limit)
    return replace(cluster, peer_views=tuple(PeerView(url, found) for url, found in sorted(lists.items()) if found))


def _other_member_at(url: str, cluster: Cluster, member_id: int) -> Member | None:
    """Finds another member with the same resolved address. A probe reveals only the cluster ID, not the member ID."""
    wanted = _resolve(url)
    others = (member for member in cluster.members if member.member_id != member_id)
    return next((member for member in others if any(wanted & _resolve(one) for one in member.peer_urls)), None)


def _resolve(url: str) -> frozenset[tuple[str, int]]:
    """The URL's addresses and port. Empty if it cannot be resolved or is invalid, as a stored URL may be."""
    try:
        address = parse_endpoint(url)
        found = socket.getaddrinfo(address.host, address.port, type=socket.SOCK_STREAM)
    except (InvalidEndpoint, OSError, UnicodeError):
        return frozenset()
    return frozenset((str(one[4][0]), address.port) for one in found)


def advance_log(voter: Endpoint | None) -> None:
    """Creates a raft entry that changes no key, also under an alarm. The caller's wait reports any failure.

    A snapshot does not set a member's applied index (etcd 3.6.16 server/etcdserver/server.go setAppliedIndex). Until
    the next entry, a starting member rejects its own announcement with "too many requests", and serves no clients.
    """
    if voter is not None:
        with contextlib.suppress(EtcdError):
            voter.alarms()


def with_live_learner(pool: EndpointPool, cluster: Cluster, learner: Member, check_mode: bool) -> Cluster:
    """Marks the learner as live if it replicates a new raft entry or, in check mode, has the latest one.

    On an idle cluster, a partitioned learner appears to be in sync. Listing the alarms creates a raft entry without
    changing the keyspace (etcd server/etcdserver/v3_server.go Alarm), and a live learner reaches its index.
    """
    leader = pool.voter_of(cluster)
    endpoint = pool.member(learner.member_id)
    if leader is None or endpoint is None:
        return cluster
    try:
        alarms = cluster.alarms if check_mode else leader.alarms()
        newest = leader.status()
        status = endpoint.status()
        wanted_index = newest.raft_index
        if wanted_index - status.raft_index > READY_LAG:
            # A learner that is far behind cannot reach the new entry in time, so any progress counts.
            wanted_index = status.raft_index + 1
        deadline = time.monotonic() + REPLICATION_TIMEOUT_SECONDS
        while status.raft_index < wanted_index and time.monotonic() < deadline:
            time.sleep(_POLL_SECONDS)
            status = endpoint.status()
    except EtcdError:
        return cluster
    # Behind a load balancer, another member may have responded.
    is_same_member = (status.cluster_id, status.member_id) == (cluster.cluster_id, learner.member_id)
    replicated = is_same_member and status.raft_index >= wanted_index
    live = (*cluster.live_learner_ids, learner.member_id) if replicated else cluster.live_learner_ids
    return replace(
        cluster,
        alarms=alarms,
        live_learner_ids=live,
        statuses=_with_status(_with_status(cluster.statuses, newest), status),
    )


def _with_status(statuses: tuple[Status, ...], newer: Status) -> tuple[Status, ...]:
    return tuple(newer if status.member_id == newer.member_id else status for status in statuses)
