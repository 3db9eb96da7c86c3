# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Decides which members have the wrong data, if their copies differ.

Faults on two members do not produce the same wrong value, but a member that receives a snapshot inherits the faults of
the leader. Only copies that were made independently confirm each other.
"""

from __future__ import annotations

import hashlib
import itertools
import typing as t

from ..state.quorum import Quorum

T = t.TypeVar("T")

# etcd is not tested with more than seven voting members.
_MAX_SEARCHED = 9


def group_into_sides(copies: t.Iterable[T], agree: t.Callable[[T, T], bool]) -> list[list[T]]:
    """Groups copies of a database into sides whose copies all `agree` with each other.

    The copies must come newest first. A copy that is too old to tell two sides apart belongs to neither.
    """
    sides: list[list[T]] = []
    for copy in copies:
        fitting = [side for side in sides if all(agree(copy, peer) for peer in side)]
        if not fitting:
            sides.append([copy])
        elif len(fitting) == 1:
            fitting[0].append(copy)
    return sides


def wrong_copies(sides: t.Sequence[t.Sequence[T]], voters: t.Collection[T], independent: t.Container[T]) -> list[T]:
    """Returns the members outside the side whose data is shown to be right. Empty if no side is.

    A side is a group of members with equal data. The right side is a majority, and has more `independent` copies (those
    not received from a leader) than another side could have together with the voters on no side.
    """
    assigned = list(itertools.chain.from_iterable(sides))
    unassigned_count = sum(voter not in assigned for voter in voters)
    witness_counts = [max(1, sum(copy in independent for copy in side)) for side in sides]
    for side, witnesses in zip(sides, witness_counts):
        is_majority = Quorum(len(voters), sum(copy in voters for copy in side)).holds
        # This includes the side itself.
        contenders = sum(count + unassigned_count >= witnesses for count in witness_counts)
        if is_majority and contenders == 1:
            return [copy for copy in assigned if copy not in side]
    return []


def founding_member_ids(cluster_id: int, member_ids: t.Iterable[int]) -> frozenset[int]:
    """Returns the IDs of the members that have bootstrapped the cluster. Empty once one of them has been removed."""
    candidates = sorted(member_ids)[:_MAX_SEARCHED]
    for size in range(len(candidates), 0, -1):
        for subset in itertools.combinations(candidates, size):
            # The cluster ID is a hash of the founders' IDs (etcd server/etcdserver/api/membership/cluster.go genID).
            packed_ids = b"".join(member_id.to_bytes(8, "big") for member_id in subset)
            digest = hashlib.sha1(packed_ids).digest()  # noqa: S324
            if int.from_bytes(digest[:8], "big") == cluster_id:
                return frozenset(subset)
    return frozenset()
