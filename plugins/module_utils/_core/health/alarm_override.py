# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Decides whether the advised removal of a member with wrong data may override the quorum check.

A leader with wrong data raises the alarm for the others. They count as unhealthy, but they still vote.
"""

from __future__ import annotations

import itertools
import typing as t

from ..state.model import CORRUPT, Cluster, hex_id
from ..state.projection import project_all, without_alarms, without_nospace
from ..state.quorum import quorum_of
from ..state.steps import REMOVE, Step


def do_only_alarms_block_removal(cluster: Cluster, member_ids: t.Iterable[int]) -> bool:
    """Returns whether the members that remain without these are a quorum only if their alarms are ignored."""
    remaining = project_all(cluster, tuple(Step(REMOVE, member_id) for member_id in member_ids))
    return not quorum_of(remaining).holds and quorum_of(without_alarms(without_nospace(remaining), CORRUPT)).holds


def removals_blocked_by_alarms(cluster: Cluster) -> list[list[str]]:
    """Returns the sorted IDs of each minority of the voting members whose removal only the alarms would block.

    The diagnosis learns later which members are wrong, and has no Cluster then.
    """
    voter_ids = [voter.member_id for voter in cluster.voters]
    minorities: list[tuple[int, ...]] = []
    for size in range((len(voter_ids) + 1) // 2):
        minorities += itertools.combinations(voter_ids, size)
    return [sorted(map(hex_id, minority)) for minority in minorities if do_only_alarms_block_removal(cluster, minority)]
