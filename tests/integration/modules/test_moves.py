# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Each move from each state of four hosts (moves.py): its steps or its refusal, as in the safety model."""

from __future__ import annotations

from collections.abc import Callable
from typing import Any

import pytest

from etcd_testbed import Cluster, Member

from .driver import Run, ensure
from .moves import MOVES, NOTHING_TO_DO, STATES

SPARE = "spare"
STEPS = ("add_learner", "promote", "remove", "move_leader, remove", "update_peer_urls")


def cases():
    """Each change needs a new cluster. The refusals of a state share that of its first change."""
    for state, (options, outcomes) in STATES.items():
        cells = [cell for cell in zip(MOVES, outcomes, strict=True) if cell[1] != NOTHING_TO_DO]
        changes = [cell for cell in cells if cell[1] in STEPS]
        yield pytest.param(options, [cell for cell in cells if cell not in changes] + changes[:1], id=state)
        for change in changes[1:]:
            yield pytest.param(options, [change], id=f"{state}-{change[0]}")


def follower(cluster: Cluster) -> Member:
    """One that runs; without a quorum nobody leads."""
    return cluster.live[0] if len(cluster.live) == 1 else cluster.followers[0]


def dead_or_newcomer(cluster: Cluster) -> Member:
    """The member that is down or has not started, or else the learner."""
    members = [member for member in cluster.members if member.name != SPARE]
    return next((member for member in members if member not in cluster.live), members[-1])


def ensure_at_once(*arguments: Any, **options: Any) -> Run:
    """Nothing passes by itself here but an election."""
    return ensure(*arguments, **options, wait_timeout=2, request_timeout=3)


TAKE: dict[str, Callable[[Cluster], Run]] = {
    "add a member": lambda cluster: ensure_at_once(cluster, cluster.spare(SPARE)),
    "promote the newcomer": lambda cluster: ensure_at_once(cluster, dead_or_newcomer(cluster), state="promoted"),
    "remove a follower": lambda cluster: ensure_at_once(cluster, follower(cluster), state="absent"),
    "remove the leader": lambda cluster: ensure_at_once(cluster, cluster.leader, state="absent"),
    "remove the dead one, or the newcomer": lambda cluster: ensure_at_once(
        cluster, dead_or_newcomer(cluster), state="absent"
    ),
    "change a peer URL": lambda cluster: ensure_at_once(
        cluster, name=follower(cluster).name, peer_urls=[follower(cluster).peer_url.replace("127.0.0.1", "localhost")]
    ),
}


@pytest.mark.parametrize(("options", "cells"), list(cases()))
def test_a_move(options, cells):
    with Cluster(strict=False, timing="default", **options) as cluster:
        for move, outcome in cells:
            run = TAKE[move](cluster)
            assert (run.refusal or ", ".join(run.done), run["changed"]) == (outcome, outcome in STEPS), (move, run)
