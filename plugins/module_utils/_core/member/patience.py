# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# Note that this module util is **PRIVATE** to the collection. It can have breaking changes at any time.
# Do not use this from other collections or standalone plugins/modules!
"""Decides whether waiting for another member's join can help."""

from __future__ import annotations

from ..refusals.refusal import Stall
from ..state.model import Cluster, Member
from ..state.projection import project
from ..state.steps import PROMOTE, REMOVE, Step
from .assumptions import assume_caught_up, assume_ready
from .leadership import is_catching_up

# A promotion takes up to 11 s to test the connections to the learner (link_evidence.PROBE_SECONDS).
STALLED_JOIN_SECONDS = 15.0


def join_stall(cluster: Cluster, step: Step, joiner: Member) -> Stall | None:
    """Limits the wait for a join that makes no progress, if its member has stopped or it delays a repair.

    Other changes wait for `wait_timeout`, because an abandoned join looks like one whose play is between two tasks.
    """
    is_running = cluster.is_running(joiner.member_id)
    transfer = cluster.transfer_to(joiner.member_id)
    # A learner that loads its database serves no clients. Only the leader's metrics tell it from a stopped one.
    is_loading = not is_running and transfer is not None and transfer.is_connected
    if is_loading or is_catching_up(cluster, joiner):
        return None
    has_stopped = joiner.is_started and not is_running and transfer is not None
    is_repair = step.action == REMOVE and not cluster.is_running(step.member_id)
    if not has_stopped and not is_repair:
        return None
    return Stall(STALLED_JOIN_SECONDS, (joiner.member_id, is_running))


def after_waiting(cluster: Cluster, excluded: Member | None) -> Cluster:
    """Returns the best state that waiting can reach: every member except `excluded` has joined and caught up."""
    for member in cluster.members:
        if member == excluded:
            continue
        if member.is_learner or not member.is_started:
            cluster = project(assume_ready(cluster, member), Step(PROMOTE, member.member_id))
        else:
            cluster = assume_caught_up(cluster, member)
    return cluster
