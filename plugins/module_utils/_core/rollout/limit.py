# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Restricts a plan for the whole cluster to some of its members."""

from __future__ import annotations

import typing as t
from dataclasses import replace

from ..deploy.deployment import BOOTSTRAP, TAKE_SNAPSHOT, Deployment, Verdict
from ..deploy.move import DOWNGRADE, RESTART, RESTORE, START, Move
from ..refusals.refusal import NEEDS_ALL_HOSTS, Refusal
from ..state.steps import ENABLE_DOWNGRADE, UPDATE_PEER_URLS
from .upgrade import UPGRADE

_REASONS = {
    **dict.fromkeys((BOOTSTRAP, RESTORE), "the members of a new cluster start together"),
    **dict.fromkeys((ENABLE_DOWNGRADE, DOWNGRADE), "a downgrade changes the state of every member"),
    UPDATE_PEER_URLS: "every member must reach the new peer URLs of {}",
    TAKE_SNAPSHOT: "{} must restart to take a Raft snapshot before the first member is upgraded",
}


def needs_all_hosts(reason: str) -> Refusal:
    """Returns the refusal for a change that cannot be made with --limit."""
    next_step = "Run the playbook without --limit."
    return Refusal(NEEDS_ALL_HOSTS, f"this change needs hosts outside the limit: {reason}", next_step, final=True)


def limit_plan(verdict: Verdict, names: t.Container[str]) -> Verdict:
    """Returns a plan with only the named members' actions, or a refusal if it needs the other hosts.

    The restarts and upgrades of the other members are deferred. The plan's safety checks have included them.
    """
    if isinstance(verdict, Refusal):
        return verdict
    for move in verdict.moves:
        reason = _why_needs_all_hosts(verdict, move, names)
        if reason:
            return needs_all_hosts(reason)
    deferred = tuple(sorted(move.name for move in verdict.moves if move.name not in names))
    return replace(verdict, moves=tuple(move for move in verdict.moves if move.name in names), deferred=deferred)


def _why_needs_all_hosts(deployment: Deployment, move: Move, names: t.Container[str]) -> str:
    """Returns why a planned action rules out a run on only the named members; empty if it does not."""
    if move.action in (RESTART, UPGRADE) or (move.action == TAKE_SNAPSHOT and move.name in names):
        return ""
    if move.action == START and move.name in deployment.starts:
        if move.name in names:
            return ""
        return f"{move.name} is down and must be started first"
    return _REASONS.get(move.action, "the membership changes, which affects every member").format(move.name)
