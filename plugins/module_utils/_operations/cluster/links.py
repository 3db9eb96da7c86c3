# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reads the members' own view of their connections to each other."""

from __future__ import annotations

from dataclasses import replace

from ..._core.state import link_evidence
from ..._core.state.model import SUSPECT, UNTESTED, Cluster
from ..._core.state.transfers import transfers_of
from ..._core.state.votes import lost_votes
from .endpoint_pool import EndpointPool

POLL_SECONDS = 0.2
# Only a link that keeps changing is undecided for longer.
TIMEOUT_SECONDS = link_evidence.PROBE_SECONDS + link_evidence.STREAM_SECONDS


def is_undecided(cluster: Cluster, all_links: bool) -> bool:
    """Returns whether more metrics readings are needed to tell if two followers are disconnected.

    With `all_links`, a link that may be broken in only one direction needs more readings too.
    """
    is_suspect = all_links and any(link.state == SUSPECT for link in cluster.links)
    return is_suspect or link_evidence.may_hide_disconnected_pair(cluster)


def with_probed_links(pool: EndpointPool, cluster: Cluster, member_ids: tuple[int, ...]) -> Cluster:
    """Returns the cluster after etcd's first probe of each new link, which looks intact until then.

    Reads only the metrics again, so that an unresponsive endpoint adds no delay.
    """
    deadline = pool.clock.monotonic() + TIMEOUT_SECONDS
    while _has_unprobed_link(cluster) and pool.clock.monotonic() < deadline:
        pool.clock.sleep(POLL_SECONDS)
        cluster = with_links(pool, cluster, member_ids)
    return cluster


def _has_unprobed_link(cluster: Cluster) -> bool:
    undecided = (link for link in cluster.links if link.state in (SUSPECT, UNTESTED))
    return any(link.is_active and not link.has_connected for link in undecided)


def with_links(pool: EndpointPool, cluster: Cluster, member_ids: tuple[int, ...]) -> Cluster:
    """Reads these members' metrics, and returns the cluster with their peer links, snapshot transfers and lost votes.

    Takes at most one request timeout. It can take several readings to decide a link, so the pool keeps them.
    """
    queried_ids = [member_id for member_id in member_ids if member_id in cluster.connected_ids]
    began = pool.clock.monotonic()
    metrics_by_member = pool.read_raft_metrics(queried_ids)
    reading = link_evidence.Reading(
        began=began,
        ended=pool.clock.monotonic(),
        counters={member_id: metrics.peers for member_id, metrics in metrics_by_member.items() if metrics.peers},
        running=frozenset(cluster.connected_ids),
        peer_urls=frozenset(url for member in cluster.members for url in member.peer_urls),
        late=frozenset(queried_ids).difference(metrics_by_member),
    )
    pool.readings = link_evidence.with_reading(pool.readings, reading)
    links = link_evidence.links_between(cluster, pool.readings, member_ids)
    cluster = replace(cluster, links=links)
    return replace(
        cluster,
        disconnected_pairs=link_evidence.disconnected_pairs(cluster, links),
        transfers=transfers_of(cluster, pool.readings),
        lost_vote_ids=lost_votes(cluster, metrics_by_member, pool.connection.lost_vote_ids),
    )
