# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Rules for a cluster that has no quorum until a new voting member starts.

The tasks of that member's join must still run, because they end the outage. None of them sends a change.
"""

from __future__ import annotations

from ..refusals import terms
from ..refusals.advice import Advice
from ..refusals.quorum import awaited_voters
from ..refusals.refusal import Refusal
from ..state.model import Cluster, Member
from .identity import find
from .plan import PRESENT, PROMOTED, RUNNING, STARTED, Goal, has_peer_urls


def waits_for_first_start(cluster: Cluster, goal: Goal) -> bool:
    """Returns whether the goal is to wait for the member whose start restores quorum.

    The first start takes longer than an election: it waits 7 s for a response that needs quorum (etcd
    server/etcdserver/cluster_util.go getDowngradeEnabled).
    """
    awaited = awaited_voters(cluster)
    if not awaited:
        return False
    target = find(cluster, goal.identity, updates_urls=False)
    if goal.state in (RUNNING, STARTED):
        # An unstarted member has no name by which a gate could find it.
        return target is None
    return goal.state == PROMOTED and target in awaited


def first_start_refusal(cluster: Cluster, no_quorum: Refusal) -> Refusal:
    """Returns the temporary refusal for a task that waits for the member whose start restores quorum."""
    joiner = awaited_voters(cluster)[0]
    next_step = f"The first start of the {joiner.label} ends the outage. " + terms.CHECK_FIRST_START
    return no_quorum._replace(next_step=Advice(next_step, no_quorum.next_step), passing=True)


def already_added_voter(cluster: Cluster, goal: Goal) -> Member | None:
    """Returns the member whose start restores quorum, if the goal only repeats its addition."""
    if goal.state != PRESENT:
        return None
    target = find(cluster, goal.identity, updates_urls=True)
    if isinstance(target, Member) and target in awaited_voters(cluster) and has_peer_urls(target, goal):
        return target
    return None


def no_quorum_warning(target: Member) -> str:
    """Returns the warning that the outage lasts until the member starts."""
    return (
        f"The cluster has no quorum, and accepts no writes until the {target.label} starts. Start etcd on its host "
        "with the returned environment. To avoid this outage, add members as learners."
    )
