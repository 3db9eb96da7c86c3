# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# Note that this module util is **PRIVATE** to the collection. It can have breaking changes at any time.
# Do not use this from other collections or standalone plugins/modules!
"""Plans for a cluster that has no quorum until a new voting member starts."""

from __future__ import annotations

from ..refusals.quorum import awaited_voters
from ..refusals.refusal import Refusal
from ..state.model import Cluster, Member
from .decision import has_peer_urls, plan_for_member
from .identity import find
from .plan import PRESENT, PROMOTED, RUNNING, STARTED, Goal, Verdict


def plan_without_quorum(cluster: Cluster, goal: Goal, refusal: Refusal) -> Verdict:
    """Lets the tasks of that member's join end the outage. None of them sends a change. Others get the refusal."""
    awaited = awaited_voters(cluster)
    target = find(cluster, goal.identity, updates_urls=goal.state == PRESENT)
    # An unstarted member has no name by which a gate could find it.
    is_gate = goal.state in (RUNNING, STARTED) and target is None
    if awaited and (is_gate or (goal.state == PROMOTED and target in awaited)):
        # The first start takes longer than an election: it waits 7 s for a response that needs quorum (etcd
        # server/etcdserver/cluster_util.go getDowngradeEnabled).
        return refusal._replace(passing=True)
    if goal.state != PRESENT or not isinstance(target, Member) or target not in awaited:
        return refusal
    if not has_peer_urls(target, goal):
        return refusal
    verdict = plan_for_member(cluster, goal, target)
    if isinstance(verdict, Refusal):
        return verdict
    warning = (
        f"The cluster has no quorum, and accepts no writes until the {target.label} starts. Start etcd on its host "
        "with the returned environment. To avoid this outage, add members as learners."
    )
    return verdict._replace(warnings=(*verdict.warnings, warning))
