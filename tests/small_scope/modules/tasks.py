# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The tasks of the modules: the verdicts of their real planners, and what their steps do to a site."""

from __future__ import annotations

import typing as t

from ansible_collections.quorum.etcd.plugins.module_utils._core.health import alarms, defragmentation
from ansible_collections.quorum.etcd.plugins.module_utils._core.member import plan as goals
from ansible_collections.quorum.etcd.plugins.module_utils._core.member.decision import plan
from ansible_collections.quorum.etcd.plugins.module_utils._core.member.identity import Identity
from ansible_collections.quorum.etcd.plugins.module_utils._core.member.plan import Goal, Plan, Verdict
from ansible_collections.quorum.etcd.plugins.module_utils._core.refusals import remedy as actions
from ansible_collections.quorum.etcd.plugins.module_utils._core.refusals.preconditions import check_changeable
from ansible_collections.quorum.etcd.plugins.module_utils._core.refusals.refusal import FINAL, Refusal
from ansible_collections.quorum.etcd.plugins.module_utils._core.rollout import downgrade
from ansible_collections.quorum.etcd.plugins.module_utils._core.state import steps
from ansible_collections.quorum.etcd.plugins.module_utils._core.state.model import Alarm

from .. import etcd
from ..etcd import State
from ..situations import NEW_URL
from .states import Site, observed

INFO = "info"
DOWNGRADE = "downgrade"
_GOALS = {
    actions.PROMOTE: goals.PROMOTED,
    actions.REMOVE: goals.ABSENT,
    **{state: state for state in (goals.STOPPABLE, goals.RUNNING, goals.LEADER, goals.FOLLOWER)},
}


class Task(t.NamedTuple):
    """A module's task. `action` is that of an advised command, the goal of a rolling module, INFO or DOWNGRADE."""

    action: str
    member_id: int = 0
    accept: frozenset[str] = frozenset()
    compact: bool = False

    def __str__(self) -> str:
        member = f" m{self.member_id}" * bool(self.member_id)
        return f"{self.action}{member}{' compact' * self.compact}" + "".join(f" accept {code}" for code in self.accept)

    def with_options(self, options: t.Mapping[str, str]) -> Task:
        accept = self.accept | {value for name, value in options.items() if name == "accept"}
        return self._replace(accept=accept, compact=self.compact or "compact" in options)


def tasks(site: Site) -> t.Iterator[Task]:
    """Yields each task that a user may run on the site."""
    yield from map(Task, (INFO, DOWNGRADE, actions.ADD, actions.DISARM, actions.DEFRAGMENT, actions.CANCEL_DOWNGRADE))
    yield Task(actions.DISARM, compact=True)
    for member in site.cluster.members:
        yield from (Task(action, member.member_id) for action in _GOALS)


def verdict_of(site: Site, task: Task) -> Verdict:
    """Returns the plan or the refusal of the task's module, before the review of its advice."""
    cluster = observed(site)
    if task.action == actions.DISARM:
        responding = [voter.member_id for voter in cluster.voters if cluster.status_of(voter.member_id)]
        hashes = [alarms.Hash(member_id, int(member_id in site.wrong_ids), 0) for member_id in responding]
        return alarms.plan_disarming(cluster, alarms.DisarmOptions(task.compact, task.accept), hashes)
    if task.action == actions.DEFRAGMENT:
        return defragmentation.plan_defragmentation(cluster, (), defragmentation.Threshold(), task.accept)
    if task.action == actions.CANCEL_DOWNGRADE:
        return check_changeable(cluster) or Plan((steps.Step(steps.CANCEL_DOWNGRADE),))
    if task.action == DOWNGRADE:
        return downgrade.check_preconditions(cluster, (3, 5)) or Plan()
    if task.action == actions.ADD:
        return plan(cluster, Goal(goals.PRESENT, Identity("new", (NEW_URL,)), accept=task.accept))
    return plan(cluster, Goal(_GOALS[task.action], Identity(member_ids=(task.member_id,)), accept=task.accept))


def run(site: Site, task: Task) -> Site | Refusal:
    """Returns the site after the task, or its refusal. Lagging members catch up if the task waits."""
    verdict = verdict_of(site, task)
    if isinstance(verdict, Refusal) and verdict.retry_policy != FINAL:
        site = site.with_running(State.BEHIND)
        verdict = verdict_of(site, task)
    if isinstance(verdict, Refusal):
        return verdict
    for step in verdict.steps:
        site = _after(site, step)
    if task.action != actions.ADD:
        return site
    # The advice is a whole join.
    joiner = site.cluster.members[-1]._replace(state=State.RUNNING)
    return run(site._replace(cluster=site.cluster.with_member(joiner)), Task(actions.PROMOTE, joiner.member_id))


def _after(site: Site, step: steps.Step) -> Site:
    """Returns the site after one request. As in etcd, an alarm outlives its member."""
    cluster = site.cluster
    if step.action == steps.ADD_LEARNER:
        used_ids = (*(member.member_id for member in cluster.members), *site.full_ids, *site.wrong_ids, 10)
        return site._replace(cluster=etcd.add(cluster, True, max(used_ids) + 1))
    if step.action in alarms.KIND_OF:
        return site._replace(alarms=site.alarms - {Alarm(step.member_id, alarms.KIND_OF[step.action])})
    if step.action == steps.DEFRAGMENT:
        return site._replace(full_ids=site.full_ids - {step.member_id})
    if step.action == steps.CANCEL_DOWNGRADE:
        return site._replace(is_downgrading=False)
    if step.action == steps.COMPACT:
        return site
    request = {steps.PROMOTE: etcd.promote, steps.REMOVE: etcd.remove, steps.MOVE_LEADER: etcd.move_leader}[step.action]
    return site._replace(cluster=request(cluster, step.member_id))
