# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Looks for the cause of a final refusal. This follows the wait, because it never changes the decision."""

from __future__ import annotations

import typing as t

from ..._core.health import disks
from ..._core.health.advised_tasks import with_possible_advice
from ..._core.member.decision import peer_urls_to_explain, plan, target_of
from ..._core.member.plan import ABSENT, STOPPABLE, Goal
from ..._core.member.preview import with_check_mode_advice
from ..._core.refusals.refusal import Refusal
from ..._core.state.model import Cluster
from ..cluster.disks import with_slow_disks
from ..cluster.endpoint_pool import EndpointPool
from ..cluster.liveness import with_probes


class Explanation(t.NamedTuple):
    """A refusal with its most likely cause, and the cluster with any slow disks that were found."""

    refusal: Refusal
    cluster: Cluster


def explain(pool: EndpointPool, cluster: Cluster, goal: Goal, refusal: Refusal, *, check_mode: bool) -> Explanation:
    """Measures the disks and probes the member's peer URLs, if they may explain the refusal."""
    if disks.slow_disk_may_explain(cluster, refusal):
        cluster = with_slow_disks(pool, cluster)
        disk_refusal = _explained_by_disk(cluster, goal, refusal)
        if disk_refusal:
            return Explanation(with_possible_advice(cluster, disk_refusal, goal.accept), cluster)
    refusal = _explained_by_probes(pool, cluster, goal, refusal)
    if check_mode:
        refusal = with_check_mode_advice(cluster, goal, refusal)
    return Explanation(with_possible_advice(cluster, refusal, goal.accept), cluster)


def _explained_by_disk(cluster: Cluster, goal: Goal, refusal: Refusal) -> Refusal | None:
    """Returns the refusal with a slow disk as its cause, or None if no disk explains it."""
    verdict = plan(cluster, goal)
    if isinstance(verdict, Refusal) and verdict.code == refusal.code:
        refusal = verdict
    target_leaves = goal.state in (ABSENT, STOPPABLE)
    return disks.with_disk_as_cause(cluster, refusal, target_of(cluster, goal), target_leaves)


def _explained_by_probes(pool: EndpointPool, cluster: Cluster, goal: Goal, refusal: Refusal) -> Refusal:
    """Returns the refusal with a next step that fits what responds at the member's peer URLs.

    A failed probe alone refuses nothing, because this host may be barred from a peer port that works.
    """
    peer_urls = peer_urls_to_explain(cluster, goal, refusal)
    target = target_of(cluster, goal)
    if not peer_urls or target is None:
        return refusal
    verdict = plan(with_probes(pool, cluster, peer_urls, target.member_id), goal)
    if isinstance(verdict, Refusal):
        return refusal._replace(next_step=verdict.next_step)
    return refusal
