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
    """Returns the cluster ID and the Raft counters of a status, to compare the processes that use one member ID."""
    counters = (status.raft_term, status.raft_index, status.raft_applied_index, status.revision)
    return Reading(status.member_id, status.cluster_id, counters)


def membership_reading(member_list: MemberList) -> Reading:
    """Returns a member's local member list, with names and client URLs, to compare the processes that use its ID."""
    return Reading(member_list.answered_by, frozenset(member_list.members))


def are_two_processes(member_id: int, readings: t.Sequence[Reading]) -> bool:
    """Returns whether the responses from two URLs prove that separate processes use this member ID.

    `readings` are in the order in which they were taken. The first and the last are from the same URL.
    """
    if any(reading.member_id != member_id for reading in readings):
        # A load balancer chose another member.
        return False
    if not _precedes(readings[0], readings[-1]):
        # The state changed meanwhile, as in a restart.
        return False
    return not all(_precedes(earlier, later) for earlier, later in zip(readings, readings[1:]))


def _precedes(earlier: Reading, later: Reading) -> bool:
    """Returns whether one process can have given both responses: the state is equal, and no counter has decreased."""
    return earlier.state == later.state and all(old <= new for old, new in zip(earlier.counters, later.counters))
