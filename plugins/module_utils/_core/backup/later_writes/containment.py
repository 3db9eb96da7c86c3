# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Decides whether one state of a cluster has every write of another. An unknown value never proves that."""

from __future__ import annotations

from .history import has_other_puts, is_abandoned
from .state import INCREMENT, UNLISTED, WAL, KnownState, is_at_most, is_below


def contains(cover: KnownState, state: KnownState) -> bool:
    """Returns whether `cover` is known to have every write of `state`."""
    if state == cover:
        return True
    if not state.is_identified:
        # Only the time in the file's name is known. The file may be the cover's own, in an archive.
        return state.kind != UNLISTED and (state.path == cover.path or is_below(state.time, cover.time))
    if not cover.is_same_cluster(state) or has_other_puts(cover, state) or is_below(cover.revision, state.revision):
        return False
    if cover.kind == WAL:
        return _log_contains(cover, state)
    if is_abandoned(cover, state):
        return False
    if state.kind == WAL:
        return _contains_log(cover, state)
    if state.kind == INCREMENT:
        # The last entry of an increment is always a write.
        return is_at_most(state.raft_index, cover.raft_index)
    return _contains_database(cover, state)


def _log_contains(log: KnownState, state: KnownState) -> bool:
    """Compares a WAL with a state. Its end may be uncommitted, and a later leader may have other entries there."""
    if state.kind == WAL and is_below(state.term, log.term):
        return True
    return is_at_most(state.term, log.term) and is_at_most(state.raft_index, log.raft_index)


def _contains_log(cover: KnownState, log: KnownState) -> bool:
    """Compares a committed state with a WAL. An entry of a later term follows all committed entries of that WAL."""
    return is_at_most(log.raft_index, cover.raft_index) or is_below(log.term, cover.term)


def _contains_database(cover: KnownState, database: KnownState) -> bool:
    """Compares a committed state with a backup or a member's database. Elections and logins raise its index too."""
    if is_at_most(database.raft_index, cover.raft_index):
        return True
    has_same_keys = database.revision is not None and database.revision == cover.revision
    if database.raft_index is None:
        # The record of a plain backup has only its revision and its time.
        return is_below(database.revision, cover.revision) or (has_same_keys and is_at_most(database.time, cover.time))
    # etcd enables authentication without a new authentication revision.
    enables_authentication = database.has_authentication and cover.has_authentication is False
    return has_same_keys and is_at_most(database.auth_revision, cover.auth_revision) and not enables_authentication
