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
    """Tests connections to a member's new peer URLs, and returns the cluster with the results in `probes`.

    `to_compare` is another member's peer URL to test too. The probes run in parallel within one request timeout.
    """
    if not peer_urls:
        return cluster
    limit = pool.connection.request_timeout

    def probe_url(url: str) -> Probe:
        probe = pool.probe_peer_url(url, cluster.cluster_id, limit)
        if not probe.reachable or url == to_compare:
            return probe
        # A probe reveals only the cluster ID, not the member ID.
        owner = _other_member_at(url, cluster, member_id)
        if owner is None:
            return probe
        reason = f"{owner.label} uses this address under another host name"
        return Probe(url, reachable=False, reason=reason, listener=OTHER_MEMBER)

    urls = (*peer_urls, to_compare) if to_compare else peer_urls
    results = in_parallel(urls, probe_url, limit)
    timeout_reason = f"did not respond within {limit:g} s"
    probes = tuple(results.get(url, Probe(url, reachable=False, reason=timeout_reason)) for url in urls)
    return replace(cluster, probes=probes)


def with_broken_links_probed(pool: EndpointPool, cluster: Cluster) -> Cluster:
    """Returns the cluster with probes of the peer URLs that some member cannot reach, within one request timeout."""
    ids = {link.target_id for link in cluster.links if link.state == BROKEN}
    return with_members_probed(pool, cluster, [member for member in cluster.members if member.member_id in ids])


def with_members_probed(pool: EndpointPool, cluster: Cluster, members: t.Sequence[Member]) -> Cluster:
    """Returns the cluster with probes of these members' peer URLs. Takes at most one request timeout."""

    def probe_member(member: Member) -> tuple[Probe, ...]:
        return with_probes(pool, cluster, member.peer_urls, member.member_id).probes

    limit = pool.connection.request_timeout + SHORT_TIMEOUT_SECONDS
    probes: list[Probe] = []
    for member_probes in in_parallel(members, probe_member, limit).values():
        probes.extend(member_probes)
    return replace(cluster, probes=tuple(probes))


def with_peer_views(pool: EndpointPool, cluster: Cluster, peer_urls: tuple[str, ...]) -> Cluster:
    """Returns the cluster with `peer_views` set to the member lists that are served at these peer URLs."""
    # The timeout is short, because most of the URLs have no process yet.
    limit = min(pool.connection.request_timeout, SHORT_TIMEOUT_SECONDS)
    members_by_url = in_parallel(peer_urls, lambda url: pool.members_at_peer_url(url, cluster.cluster_id, limit), limit)
    views = tuple(PeerView(url, members) for url, members in sorted(members_by_url.items()) if members)
    return replace(cluster, peer_views=views)


def _other_member_at(url: str, cluster: Cluster, member_id: int) -> Member | None:
    """Returns a member other than `member_id` whose peer URL resolves to the same address as `url`, or None."""
    addresses = _resolve(url)
    for member in cluster.members:
        if member.member_id != member_id and any(addresses & _resolve(peer_url) for peer_url in member.peer_urls):
            return member
    return None


def _resolve(url: str) -> frozenset[tuple[str, int]]:
    """Returns the (IP address, port) pairs of a URL; empty if it is unresolvable or invalid, as a stored URL may be."""
    try:
        address = parse_endpoint(url)
        address_infos = socket.getaddrinfo(address.host, address.port, type=socket.SOCK_STREAM)
    except (InvalidEndpoint, OSError, UnicodeError):
        return frozenset()
    return frozenset((str(socket_address[0]), address.port) for *_fields, socket_address in address_infos)


def advance_log(voter: Endpoint | None) -> None:
    """Creates a Raft entry that changes no key, even during an alarm. Ignores errors, which a later wait reports.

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
    leader = pool.voter_endpoint(cluster)
    endpoint = pool.member(learner.member_id)
    if leader is None or endpoint is None:
        return cluster
    try:
        alarms = cluster.alarms if check_mode else leader.alarms()
        leader_status = leader.status()
        status = endpoint.status()
        wanted_index = leader_status.raft_index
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
    live_ids = cluster.live_learner_ids
    if is_same_member and status.raft_index >= wanted_index:
        live_ids = (*live_ids, learner.member_id)
    return replace(
        cluster,
        alarms=alarms,
        live_learner_ids=live_ids,
        statuses=_replace_status(_replace_status(cluster.statuses, leader_status), status),
    )


def _replace_status(statuses: tuple[Status, ...], newer: Status) -> tuple[Status, ...]:
    """Returns the statuses with `newer` in place of the same member's earlier status."""
    return tuple(newer if status.member_id == newer.member_id else status for status in statuses)
