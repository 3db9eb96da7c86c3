# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Adds the evidence that an addition, an update or a promotion needs to an observation."""

from __future__ import annotations

from ..._core.member.decision import baseline_peer_url, learner_to_verify, peer_urls_to_probe, peer_urls_to_view
from ..._core.member.plan import Goal
from ..._core.member.reachability import members_to_probe
from ..._core.state.model import Cluster, Member
from ..cluster.endpoint_pool import EndpointPool
from ..cluster.liveness import with_live_learner, with_members_probed, with_peer_views, with_probes


def with_verification(
    pool: EndpointPool, cluster: Cluster, goal: Goal, target: Member | None, check_mode: bool
) -> Cluster:
    """Probes the peer URLs and verifies the learner on which the goal depends. `target` is the goal's member."""
    cluster = with_peer_views(pool, cluster, peer_urls_to_view(cluster, goal))
    peer_urls = peer_urls_to_probe(cluster, goal)
    if peer_urls and target is not None:
        baseline_url = baseline_peer_url(cluster, target.member_id, peer_urls)
        cluster = with_probes(pool, cluster, peer_urls, target.member_id, baseline_url)
    learner = learner_to_verify(cluster, goal)
    if learner is None:
        return cluster
    cluster = with_members_probed(pool, cluster, members_to_probe(cluster, learner))
    return with_live_learner(pool, cluster, learner, check_mode)
