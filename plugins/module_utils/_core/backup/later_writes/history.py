# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Tells apart the histories that have the same cluster ID.

A cluster that is created again at the same addresses has the IDs of the old one, and counts its entries from the start.
One that returns to a VM snapshot forks, and writes other entries at the same indexes. Clocks only order two histories.
They never prove that there are two.
"""

from __future__ import annotations

import typing as t

from .state import BACKUP, INCREMENT, WAL, KnownState, is_at_most, is_below

# One different put may be damage to a file, and the short digests of two different puts may be equal.
_COMPARED_PUTS = 3
_DIFFERENT_PUTS = 2
# A directory may have thousands of backups. Each is compared only with this many of the newest.
_WITNESSES = 20


def _matching_puts(state: KnownState, compared: KnownState) -> list[bool]:
    """Returns whether two states have the same put, for each revision that both have sampled, the lowest first."""
    digests = dict(t.cast("t.Sequence[tuple[int, int]]", compared.put_digests))
    return [digests[revision] == digest for revision, digest in state.put_digests if revision in digests]


def has_other_puts(state: KnownState, compared: KnownState) -> bool:
    """Returns whether two states are known to have different puts at the last revisions that can be compared."""
    return _matching_puts(state, compared)[-_COMPARED_PUTS:].count(False) >= _DIFFERENT_PUTS


def has_same_puts(state: KnownState, compared: KnownState) -> bool:
    """Returns whether two states have puts that can be compared, and agree on all of them."""
    matches = _matching_puts(state, compared)
    return bool(matches) and all(matches)


def is_abandoned(state: KnownState, continued: KnownState) -> bool:
    """Returns whether the cluster went back before a state, as to a VM snapshot, and then on to the other.

    In one history, a later term is never behind. The term 1 is that of a restore, which 3.4 never updates.
    """
    is_behind = is_at_most(continued.raft_index, state.raft_index) or is_below(continued.revision, state.revision)
    has_later_term = is_below(1, state.term) and is_below(state.term, continued.term)
    return is_behind and has_later_term and state.is_same_cluster(continued)


def is_superseded(state: KnownState, newer: KnownState, known: t.Sequence[KnownState]) -> bool:
    """Returns whether the cluster was created again after a state, and then reached the newer one."""
    if not (state.is_same_cluster(newer) and is_below(state.time, newer.time)) or has_same_puts(state, newer):
        return False
    if has_other_puts(state, newer):
        is_fork = _matching_puts(state, newer)[0] and (is_abandoned(state, newer) or is_below(newer.term, state.term))
        return not is_fork
    # The puts cannot be compared, as in an encrypted file. The member that has sent it must be behind it too.
    logs = (log for log in known if log.kind == WAL and state.member_id and log.member_id == state.member_id)
    return seems_superseded(state, newer) and any(_is_behind(log, state) for log in logs)


def seems_superseded(saved: KnownState, newer: KnownState) -> bool:
    """Returns whether a newer file is behind a saved state. The cluster has started again, or a clock is wrong."""
    are_files = {saved.kind, newer.kind} <= {BACKUP, INCREMENT} and not newer.is_stale
    is_newer = saved.is_same_cluster(newer) and is_below(saved.time, newer.time)
    return are_files and is_newer and _is_behind(newer, saved) and not has_same_puts(saved, newer)


def _is_behind(state: KnownState, compared: KnownState) -> bool:
    return is_below(state.raft_index, compared.raft_index) or is_below(state.term, compared.term)


def without_earlier_histories(result: KnownState, known: t.Sequence[KnownState]) -> list[KnownState]:
    """Returns the known states, except those of a cluster that had the result's ID before the result's was created."""
    # The time of a stale file, or of a copy, does not show when its cluster had that state.
    confirmed = sorted((state for state in known if not state.is_stale), key=lambda state: -(state.time or 0))
    current = [result]
    current += [
        state for state in confirmed if not (has_other_puts(state, result) or is_superseded(result, state, known))
    ]
    return [
        state
        for state in known
        if has_same_puts(state, result) or not any(is_superseded(state, newer, known) for newer in current[:_WITNESSES])
    ]
