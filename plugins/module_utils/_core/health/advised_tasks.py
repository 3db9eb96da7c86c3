# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Keeps the advice of a module from offering a task that the advised module would refuse.

The playbooks have their own check, with the evidence of the hosts: see `diagnosis/offers.py`.
"""

from __future__ import annotations

import typing as t
from dataclasses import replace

from ..member.best_case import assume_caught_up
from ..member.decision import plan
from ..member.identity import Identity
from ..member.plan import ABSENT, PRESENT, PROMOTED, Goal, Verdict
from ..refusals import refusal as codes
from ..refusals import remedy as actions
from ..refusals.advice import MODULE, Advice, Text, advise, remedies_of
from ..refusals.preconditions import check_changeable
from ..refusals.refusal import Refusal
from ..refusals.remedy import Command, Remedies, Remedy, drop_remedies, sentences_of
from ..state.finding import Finding
from ..state.model import BROKEN, Cluster
from .alarms import DisarmOptions, Hash, plan_disarming
from .defragmentation import Threshold, plan_defragmentation

_NEW_MEMBER = Identity("a member", ("https://new-member.invalid:2380",))
# A maintenance task asks for this consent itself, and then proceeds.
_CONSENT = frozenset((codes.CORRUPTION_PASSED, codes.QUOTA_UNKNOWN, codes.WOULD_STOP_WRITES))
# Their advice only corrects the selection of the task's own member.
_OF_SELECTION = (codes.AMBIGUOUS_IDENTITY, codes.MEMBER_MAY_REMAIN)


def with_possible_advice(
    cluster: Cluster, refusal: Refusal, accept: t.Iterable[str] = (), own_action: str = ""
) -> Refusal:
    """Returns the refusal with a next step whose tasks are possible.

    `own_action` is that of the refused task, if its refusal rests on more evidence than `cluster`.
    """
    if refusal.code in _OF_SELECTION:
        return refusal
    return refusal._replace(next_step=_possible_step(cluster, refusal.next_step, accept, own_action))


def with_possible_steps(cluster: Cluster, findings: t.Iterable[Finding]) -> list[Finding]:
    """Returns the findings with next steps whose tasks are possible."""
    return [finding._replace(next_step=_possible_step(cluster, finding.next_step)) for finding in findings]


def _possible_step(cluster: Cluster, step: Text, accept: t.Iterable[str] = (), own_action: str = "") -> Text:
    """Returns a next step in which each task that its module would refuse gives way to what resolves that refusal."""
    remedies = remedies_of(step, MODULE)
    if not any(map(_first_task, remedies)):
        return step
    possible = _Review(_after_waiting(cluster), frozenset(accept), own_action).possible_remedies(remedies)
    # A circle without a way out is a bug. Its steps then say more than an empty text.
    return step if possible in (remedies, ()) else Advice(possible, step, step)


class _Review:
    """The review of one next step. It considers each task once, so refusals that advise each other cannot repeat."""

    def __init__(self, cluster: Cluster, accept: frozenset[str], own_action: str) -> None:
        self._cluster = cluster
        self._accept = accept
        self._own_action = own_action
        self._seen: set[Command] = set()

    def possible_remedies(self, remedies: Remedies) -> Remedies:
        """Returns the remedies that are not refused. A refused first choice is replaced by its resolution."""
        possible: Remedies = ()
        for sentence in sentences_of(remedies):
            repeated = [remedy for remedy in sentence if self._is_repeated(remedy)]
            obstacles = {remedy: self._obstacle(remedy) for remedy in sentence if remedy not in repeated}
            dropped = {*repeated, *(remedy for remedy, obstacle in obstacles.items() if obstacle)}
            possible += drop_remedies(sentence, dropped.__contains__)
            possible += self._resolution(obstacles.get(sentence[0]))
        return possible

    def _is_repeated(self, remedy: Remedy) -> bool:
        """Returns whether a remedy begins with the refused task, or with one that has been considered."""
        task = _first_task(remedy)
        return task is not None and (task in self._seen or task.action == self._own_action)

    def _resolution(self, obstacle: Refusal | None) -> Remedies:
        """Returns an obstacle with its own possible remedies, or nothing if all of them have been considered."""
        if obstacle is None:
            return ()
        remedies = self.possible_remedies(remedies_of(obstacle.next_step, MODULE))
        if not remedies:
            return ()
        return (*remedies_of(advise("Resolve this before a further change: {}.", obstacle.message), MODULE), *remedies)

    def _obstacle(self, remedy: Remedy) -> Refusal | None:
        """Returns the refusal of the task with which a remedy begins, if any, and records that task as seen."""
        task = _first_task(remedy)
        if task is None:
            return None
        self._seen.add(task)
        accepted = {value for name, value in task.variables if name == "accept"}
        verdict = _PLANNERS[task.action](self._cluster, task, self._accept | accepted)
        return verdict if isinstance(verdict, Refusal) else None


def _first_task(remedy: Remedy) -> Command | None:
    """Returns a remedy's first command, if that is a module's task. A later command acts on another state."""
    return next((command for command in remedy.commands[:1] if command.action in _PLANNERS), None)


def _after_waiting(cluster: Cluster) -> Cluster:
    """Returns the cluster that a task would find after its waits and probes, unless they reveal a further fault."""
    broken_links = tuple(link for link in cluster.links if link.state == BROKEN)
    for member in cluster.members:
        cluster = assume_caught_up(cluster, member)
    return replace(cluster, links=broken_links)


def _plan_membership(cluster: Cluster, task: Command, accept: frozenset[str]) -> Verdict:
    identity = Identity(member_ids=(int(task.targets[0], 16),))
    return plan(cluster, Goal(PROMOTED if task.action == actions.PROMOTE else ABSENT, identity, accept=accept))


def _plan_addition(cluster: Cluster, _task: Command, accept: frozenset[str]) -> Verdict:
    # The operator chooses an address that the members can reach.
    return plan(cluster, Goal(PRESENT, _NEW_MEMBER, accept=accept | {codes.PEER_URL_UNREACHABLE}))


def _plan_rebuild(cluster: Cluster, task: Command, accept: frozenset[str]) -> Verdict | None:
    """Plans the removal with which a rebuild begins. Returns None if the operator has to select the member."""
    named = [member.member_id for member in cluster.members if member.name in task.targets]
    if len(named) != 1:
        return None
    return plan(cluster, Goal(ABSENT, Identity(member_ids=tuple(named)), accept=accept))


def _plan_disarming(cluster: Cluster, _task: Command, accept: frozenset[str]) -> Verdict:
    # Only the task itself compares the data, and naming a member that differs is one of its purposes.
    hashes = [Hash(voter.member_id, 0, 0) for voter in cluster.voters if cluster.status_of(voter.member_id)]
    return plan_disarming(cluster, DisarmOptions(compact=True, accept=accept | _CONSENT), hashes)


_PLANNERS: t.Mapping[str, t.Callable[[Cluster, Command, frozenset[str]], Verdict | None]] = {
    actions.ADD: _plan_addition,
    actions.PROMOTE: _plan_membership,
    actions.REMOVE: _plan_membership,
    actions.REBUILD: _plan_rebuild,
    actions.DISARM: _plan_disarming,
    actions.DEFRAGMENT: lambda cluster, _task, accept: plan_defragmentation(
        cluster, (), Threshold(), accept | _CONSENT
    ),
    actions.CANCEL_DOWNGRADE: lambda cluster, _task, _accept: check_changeable(cluster),
}
