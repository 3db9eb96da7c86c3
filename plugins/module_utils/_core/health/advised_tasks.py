# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Keeps the advice of a module from offering a membership change that `etcd_member` would refuse.

The playbooks have their own check, with the evidence of the hosts: see `diagnosis/offers.py`.
"""

from __future__ import annotations

import typing as t

from ..refusals import refusal as codes
from ..refusals import remedy as actions
from ..refusals.advice import MODULE, Advice, Text, advise, in_order, remedies_of
from ..refusals.refusal import Refusal
from ..refusals.remedy import Remedy, drop_remedies
from ..state.model import Cluster
from ..member.decision import plan
from ..member.identity import Identity
from ..member.plan import ABSENT, PRESENT, PROMOTED, Goal

_STATES = {actions.ADD: PRESENT, actions.PROMOTE: PROMOTED, actions.REMOVE: ABSENT}
_NEW_MEMBER = Identity("a member", ("https://new-member.invalid:2380",))
# The refusals that follow from the state of the cluster alone, without a probe or the options of the advised task.
_BLOCKING = (
    *(codes.NO_QUORUM, codes.WOULD_LOSE_QUORUM, codes.LAST_MEMBER),
    *(codes.ANOTHER_LEARNER, codes.MEMBER_UNSTARTED, codes.REMOVE_UNHEALTHY_FIRST),
)
# Their advice only corrects the selection of the task's own member.
_OF_SELECTION = (codes.AMBIGUOUS_IDENTITY, codes.MEMBER_MAY_REMAIN)


def with_possible_advice(cluster: Cluster, refusal: Refusal, accept: t.Iterable[str] = ()) -> Refusal:
    """Returns the refusal with the `possible_step` as its next step."""
    if refusal.code in _OF_SELECTION:
        return refusal
    return refusal._replace(next_step=possible_step(cluster, refusal.next_step, accept))


def possible_step(cluster: Cluster, step: Text, accept: t.Iterable[str] = ()) -> Text:
    """Returns a next step without the changes that a module would refuse.

    If one of those was not a mere alternative, the step ends with the obstacle and how to resolve that.
    """
    accepted = frozenset(accept)
    remedies = remedies_of(step, MODULE)
    obstacles = {remedy: _obstacle(cluster, remedy, accepted) for remedy in remedies}
    if not any(obstacles.values()):
        return step
    kept = Advice(drop_remedies(remedies, lambda remedy: bool(obstacles[remedy])))
    for remedy, obstacle in obstacles.items():
        if obstacle and not remedy.is_alternative:
            resolution = drop_remedies(
                remedies_of(obstacle.next_step, MODULE), lambda offer: bool(_obstacle(cluster, offer, accepted))
            )
            kept = in_order(kept, advise("Resolve this before a further change: {}.", obstacle.message), resolution)
            break
    return Advice(kept, step, step)


def _obstacle(cluster: Cluster, remedy: Remedy, accept: frozenset[str]) -> Refusal | None:
    """Returns the refusal of a remedy's first membership change. A later one acts on another state."""
    command = next((command for command in remedy.commands if command.action in _STATES), None)
    if command is None:
        return None
    identity = Identity(member_ids=(int(command.targets[0], 16),)) if command.targets else _NEW_MEMBER
    verdict = plan(cluster, Goal(_STATES[command.action], identity, accept=accept))
    return verdict if isinstance(verdict, Refusal) and verdict.code in _BLOCKING else None
