# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Finds the restore that keeps the writes which a refused restore or recovery would lack."""

from __future__ import annotations

import typing as t

from ...refusals.refusal import LATER_WRITES_EXIST
from ..names import ENCRYPTED_EXTENSION
from ..point_in_time import END
from .containment import contains
from .history import (
    has_other_puts,
    has_same_puts,
    is_abandoned,
    is_superseded,
    seems_superseded,
    without_earlier_histories,
)
from .rule import later_states
from .state import WAL, KnownState, with_known_identity


class Latest(t.NamedTuple):
    """The latest `state` that any file leads to, and the values of the variables with which `restore` reaches it.

    is_other_history: whether anything suggests that the refused result has another history than that state.
    needs_identity: whether its backup is encrypted, and no identity is known to be set.
    """

    state: KnownState
    until: str
    accept: t.Sequence[str] = ()
    forget: str = ""
    again: str = ""
    is_other_history: bool = False
    needs_identity: bool = False

    @property
    def variables(self) -> dict[str, str]:
        values = {
            "restore_again": self.again,
            "accept": ",".join(dict.fromkeys(self.accept)),
            "forget": self.forget,
            "restore_from": self.state.restore_from,
            "restore_until": self.until,
        }
        return {name: value for name, value in values.items() if value}


def find_latest(result: KnownState, later: t.Sequence[KnownState], known: t.Sequence[KnownState]) -> Latest | None:
    """Returns how to restore the latest of the `later` states that any file leads to, or None.

    If damaged files show still later writes, the target is a Raft index.
    """
    result = with_known_identity(result, known)
    known = without_earlier_histories(result, known)
    known.sort(key=lambda state: (state.rank[:2], not state.host), reverse=True)
    for latest in later:
        reached = _reach(latest, known, later)
        if reached is None:
            continue
        is_other_history = _is_other_history(reached, result, known)
        if not (is_other_history or contains(reached, result)):
            continue
        left = later_states(reached, later)
        # An index would not say which side of a fork is meant.
        is_complete = all(is_abandoned(state, reached) for state in left)
        return Latest(
            reached,
            until=END if is_complete else str(reached.raft_index),
            accept=[LATER_WRITES_EXIST] if left and is_complete else [],
            is_other_history=is_other_history,
            needs_identity=reached.backup.endswith(ENCRYPTED_EXTENSION),
        )
    return None


def _has_ended(state: KnownState, known: t.Sequence[KnownState]) -> bool:
    """Returns whether the cluster has left the history of a state."""
    is_left = any(is_abandoned(state, continued) for continued in without_earlier_histories(state, known))
    return is_left or any(is_superseded(state, newer, known) for newer in known if not newer.is_stale)


def _is_other_history(reached: KnownState, result: KnownState, known: t.Iterable[KnownState]) -> bool:
    if not reached.is_same_cluster(result) or has_other_puts(reached, result):
        return True
    is_fork = is_abandoned(result, reached) or is_abandoned(reached, result)
    return is_fork or (not has_same_puts(reached, result) and any(seems_superseded(reached, newer) for newer in known))


def _reach(latest: KnownState, known: t.Sequence[KnownState], later: t.Iterable[KnownState]) -> KnownState | None:
    """Returns the furthest state in the history of `latest` that a source and any WALs lead to, if it is later.

    `known` is sorted, the preferred source first.
    """

    def has_same_history(state: KnownState) -> bool:
        return state.is_same_cluster(latest) and not has_other_puts(state, latest)

    sources = (state for state in known if state.restore_from and has_same_history(state))
    best = next((state for state in sources if not _has_ended(state, known)), None)
    if best is None:
        return None
    logs = [state for state in later if state.kind == WAL and state.raft_index and has_same_history(state)]
    if not logs:
        return best if contains(best, latest) else None
    return best._replace(
        raft_index=max(state.raft_index or 0 for state in (best, *logs)),
        term=max(state.term or 0 for state in (best, *logs)) or None,
        revision=None,
        auth_revision=None,
        has_authentication=None,
    )
