# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The rule of every restore and recovery: its result has all writes that any reachable source shows of the cluster."""

from __future__ import annotations

import typing as t

from .containment import contains
from .history import without_earlier_histories
from .state import KnownState, with_known_identity

# A restore raises the revision by at least this much.
RESTORE_MARGIN = 500_000_000


def later_states(
    result: KnownState, known: t.Sequence[KnownState], settled: t.Iterable[KnownState] = (), name: str = ""
) -> list[KnownState]:
    """Returns the known states with a write that the result of a restore or recovery would lack, the latest first.

    `settled` are further states whose writes are kept, or whose loss the user has confirmed. `name` is the cluster's
    name, if known; a cluster that was restored under another name is a copy.
    """
    identified = with_known_identity(result, known)
    covering = [result, identified, *settled]
    later = [
        state
        for state in without_earlier_histories(identified, known)
        if _is_relevant(state, identified, known, name) and not any(contains(cover, state) for cover in covering)
    ]
    return sorted(later, key=lambda state: state.rank, reverse=True)


def _is_relevant(state: KnownState, result: KnownState, known: t.Iterable[KnownState], name: str) -> bool:
    """Returns whether a state is or may be of the result's cluster, or of the last one that has replaced it."""
    if state.is_same_cluster(result) or not state.is_identified:
        return True
    origin = state.origin
    if origin.cluster_id:
        is_successor = result.is_replaced_by(state) and name in ("", origin.name)
    else:
        # Without a record, as after another tool's restore, any restored cluster may be the successor.
        is_successor = _highest_number(state) > _highest_number(result) + RESTORE_MARGIN
    return is_successor and not any(state.is_replaced_by(newer) and not newer.is_same_cluster(state) for newer in known)


def _highest_number(state: KnownState) -> int:
    return max(state.revision or 0, state.raft_index or 0)
