# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which members have the wrong data, if their copies differ.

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


def sides_of(copies: t.Iterable[T], agree: t.Callable[[T, T], bool]) -> list[list[T]]:
    """Groups the copies, which come newest first. One that is too old to tell two sides apart belongs to neither."""
    sides: list[list[T]] = []
    for copy in copies:
        fitting = [side for side in sides if all(agree(copy, other) for other in side)]
        if not fitting:
            sides.append([copy])
        elif len(fitting) == 1:
            fitting[0].append(copy)
    return sides


def wrong_copies(sides: t.Sequence[t.Sequence[T]], voters: t.Collection[T], independent: t.Container[T]) -> list[T]:
    """Those outside the side that is shown to be right. Empty if none is.

    That side is a majority, and has more independent copies than another could have with the voters on no side.
    """
    unseen = sum(all(one not in side for side in sides) for one in voters)
    witnesses = [max(1, sum(one in independent for one in side)) for side in sides]
    for right, count in zip(sides, witnesses):
        is_majority = Quorum(len(voters), sum(copy in voters for copy in right)).holds
        if is_majority and sum(other + unseen >= count for other in witnesses) == 1:
            return [one for side in sides if side is not right for one in side]
    return []


def founders(cluster_id: int, member_ids: t.Iterable[int]) -> frozenset[int]:
    """The members that have bootstrapped the cluster. Empty once one of them has been removed.

    The cluster ID is a hash of their IDs (etcd server/etcdserver/api/membership/cluster.go genID).
    """
    ids = sorted(member_ids)[:_MAX_SEARCHED]
    for some in (some for size in range(len(ids), 0, -1) for some in itertools.combinations(ids, size)):
        digest = hashlib.sha1(b"".join(one.to_bytes(8, "big") for one in some)).digest()  # noqa: S324
        if int.from_bytes(digest[:8], "big") == cluster_id:
            return frozenset(some)
    return frozenset()
