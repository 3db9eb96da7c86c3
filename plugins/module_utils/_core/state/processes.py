# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Tells two URLs of one process from two processes that use the same member ID.

The counters of one process never decrease, whichever URL or proxy they are read through. Readings that alternate
between two URLs are therefore in order, even during writes, unless they come from two processes.
"""

from __future__ import annotations

import typing as t

from .model import MemberList, Reading, Status


def raft_reading(status: Status) -> Reading:
    counters = (status.raft_term, status.raft_index, status.raft_applied_index, status.revision)
    return Reading(status.member_id, status.cluster_id, counters)


def membership_reading(listed: MemberList) -> Reading:
    """The member's own list, which includes the names and client URLs."""
    return Reading(listed.answered_by, frozenset(listed.members))


def are_two_processes(member_id: int, readings: t.Sequence[Reading]) -> bool:
    """`readings` are in the order in which they were taken; the first and the last are from the same URL.

    They prove nothing if a load balancer chose another member, or if the state changed meanwhile, as in a restart.
    """
    if any(reading.member_id != member_id for reading in readings) or not _precedes(readings[0], readings[-1]):
        return False
    return not all(map(_precedes, readings, readings[1:]))


def _precedes(earlier: Reading, later: Reading) -> bool:
    return earlier.state == later.state and all(old <= new for old, new in zip(earlier.counters, later.counters))
