# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The next steps for an active alarm."""

from __future__ import annotations

from ..state.model import CORRUPT, NOSPACE, Cluster
from ..state.quorum import alarms_of
from . import terms
from .advice import Advice, advise
from .refusal import CORRUPTION_PASSED

FREE_SPACE = terms.disarming(compact=True)
_DISARM_CORRUPT = terms.disarming(accept=CORRUPTION_PASSED)


def disarm_step(kind: str) -> Advice:
    """Returns how to disarm a NOSPACE or CORRUPT alarm that is still active after a member's removal."""
    # Both commands first verify that the cause is gone.
    if kind == NOSPACE:
        return advise("Free space and disarm it ({}).", FREE_SPACE)
    return advise("Compare the remaining members, and disarm it if their data is equal ({}).", _DISARM_CORRUPT)


def are_corrupt_members_removed(cluster: Cluster) -> bool:
    """Returns whether all CORRUPT alarms belong to members that have been removed."""
    member_ids = [alarm.member_id for alarm in alarms_of(cluster) if alarm.kind == CORRUPT]
    # The ID 0 stands for any member.
    return all(member_id and cluster.member(member_id) is None for member_id in member_ids)
