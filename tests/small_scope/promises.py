# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What has to hold for every plan, at each of its steps and after any one more fault."""

from __future__ import annotations

import contextlib
import typing as t

from ansible_collections.quorum.etcd.plugins.module_utils._core.member.decision import plan
from ansible_collections.quorum.etcd.plugins.module_utils._core.member.plan import ABSENT, PRESENT, PROMOTED, Plan
from ansible_collections.quorum.etcd.plugins.module_utils._core.refusals import refusal
from ansible_collections.quorum.etcd.plugins.module_utils._core.refusals.refusal import Refusal
from ansible_collections.quorum.etcd.plugins.module_utils._core.state import steps
from ansible_collections.quorum.etcd.plugins.module_utils._core.state.steps import Step

from . import etcd
from .etcd import Cluster, State, TurnedDown
from .situations import NEW_ID, Situation, observed

_REQUESTS: t.Mapping[str, t.Callable[[Cluster, Step, Situation], Cluster]] = {
    steps.ADD_LEARNER: lambda cluster, step, situation: etcd.add(cluster, True, NEW_ID),
    steps.ADD_VOTER: lambda cluster, step, situation: etcd.add(cluster, False, NEW_ID),
    steps.PROMOTE: lambda cluster, step, situation: etcd.promote(cluster, step.member_id),
    steps.REMOVE: lambda cluster, step, situation: etcd.remove(cluster, step.member_id),
    steps.MOVE_LEADER: lambda cluster, step, situation: etcd.move_leader(cluster, step.member_id),
    steps.UPDATE_PEER_URLS: lambda cluster, step, situation: etcd.update(
        cluster, step.member_id, situation.is_reachable
    ),
}
# What is refused so that writes go on, and for no other reason.
FOR_THE_QUORUM = frozenset((refusal.WOULD_LOSE_QUORUM, refusal.NO_QUORUM, refusal.REMOVE_UNHEALTHY_FIRST))


class Broken(t.NamedTuple):
    """A promise that a plan does not keep."""

    promise: str
    situation: Situation
    step: Step | None = None

    def __str__(self) -> str:
        cluster, goal = self.situation.cluster, self.situation.goal
        members = ", ".join(
            f"{member.member_id} {'voter' if member.is_voter else 'learner'} {member.state.value}"
            f"{' leads' if member.member_id == cluster.leader_id else ''}"
            for member in cluster.members
        )
        wanted = f"{goal.state} {self.situation.target_id or 'newcomer'}"
        release = f"etcd {cluster.release.version}{'' if cluster.is_strict else ', not strict'}"
        return f"{self.promise}: {wanted} in [{members}] of {release}: {self.step or 'no step'}"


class Result(t.NamedTuple):
    """What came of one situation: the refusal's code or the steps, how many clusters came of its steps and of the
    faults right before them, and what was broken.
    """

    verdict: str
    transitions: int = 0
    broken: tuple[Broken, ...] = ()


def judge(situation: Situation) -> Result:
    """Follows the plan as a run does: it plans again before each step."""
    verdict = plan(observed(situation), situation.goal)
    if isinstance(verdict, Refusal):
        return Result(verdict.code, broken=tuple(_of_refusal(situation, verdict.code)))
    if not verdict.steps:
        is_reached = _is_reached(situation)
        return Result("reached", broken=() if is_reached else (Broken("reached_means_reached", situation),))
    return _follow(situation, verdict)


def _follow(situation: Situation, found: Plan) -> Result:
    taken, transitions, broken = [], 0, []
    while found.steps:
        step = found.steps[0]
        taken.append(step.action)
        before = situation.cluster
        try:
            after = _REQUESTS[step.action](before, step, situation)
        except TurnedDown as words:
            broken.append(Broken(f"etcd_accepts_what_is_planned ({words})", situation, step))
            break
        broken += [Broken(promise, situation, step) for promise in _broken_promises(before, after, step)]
        failed = list(_with_a_fault_before(situation, step))
        if not all(cluster.leader_id for cluster in failed):
            broken.append(Broken("survives_a_fault_right_before_the_request", situation, step))
        transitions += 1 + len(failed)
        situation = situation._replace(cluster=after)
        if step.action == steps.UPDATE_PEER_URLS:
            break  # the clusters here know no addresses
        again = plan(observed(situation), situation.goal)
        if isinstance(again, Refusal):
            broken.append(Broken(f"a_plan_comes_to_its_end ({again.code})", situation, step))
            break
        found = again
    return Result(", ".join(taken), transitions, tuple(broken))


def keeps_the_quorum(before: Cluster, after: Cluster, step: Step) -> bool:
    return after.spare >= min(before.spare, 0)


def survives_one_more_fault(before: Cluster, after: Cluster, step: Step) -> bool:
    """As it did before, unless the user asked for the removal of a voter that runs, or for one that has not started."""
    leaves = step.action == steps.REMOVE and etcd.find(before, step.member_id).state is not State.DOWN
    return leaves or step.action == steps.ADD_VOTER or after.spare >= min(before.spare, 1)


def keeps_a_voter(before: Cluster, after: Cluster, step: Step) -> bool:
    return bool(after.voters)


def strands_no_learner(before: Cluster, after: Cluster, step: Step) -> bool:
    return not any(member.is_split for member in after.members)


PROMISES = (keeps_the_quorum, survives_one_more_fault, keeps_a_voter, strands_no_learner)


def _broken_promises(before: Cluster, after: Cluster, step: Step) -> list[str]:
    return [promise.__name__ for promise in PROMISES if not promise(before, after, step)]


def _with_a_fault_before(situation: Situation, step: Step) -> t.Iterator[Cluster]:
    """What comes of a step where a member fails after it was looked at, right before the request. Only where one more
    fault is no harm, and where etcd checks for itself.
    """
    before = situation.cluster
    if not before.is_strict or before.spare < 1:
        return
    for failed in etcd.with_a_fault(before):
        with contextlib.suppress(TurnedDown):
            yield _REQUESTS[step.action](failed, step, situation)


def _is_reached(situation: Situation) -> bool:
    present = {member.member_id: member for member in situation.cluster.members}
    target = present.get(situation.target_id)
    return {
        ABSENT: target is None,
        PROMOTED: target is not None and target.is_voter and target.state is not State.UNSTARTED,
        PRESENT: False,
    }[situation.goal.state]


def _of_refusal(situation: Situation, code: str) -> t.Iterator[Broken]:
    """Whoever never got a vote, or never started, can always be taken out again while there is a quorum; and nothing is
    refused for the quorum's sake that etcd takes and that does no harm.
    """
    cluster, goal = situation.cluster, situation.goal
    if any(member.state is State.UNSEEN for member in cluster.members):
        return  # nobody can tell it from one that is down
    if goal.state == ABSENT and cluster.spare >= 0:
        target = etcd.find(cluster, situation.target_id)
        if not target.is_voter or target.state is State.UNSTARTED:
            yield Broken("a_newcomer_can_be_taken_out", situation)
    if code in FOR_THE_QUORUM and is_harmless(situation):
        yield Broken(f"nothing_harmless_is_refused ({code})", situation)


def is_harmless(situation: Situation) -> bool:
    """Whether etcd would do at once what was asked for, and every promise would hold, with a newcomer counted as the
    voter that it is to become. Nobody can see from outside that etcd does not check.
    """
    cluster = situation.cluster._replace(is_strict=True)
    action = {
        PROMOTED: steps.PROMOTE,
        ABSENT: steps.REMOVE,
        PRESENT: steps.UPDATE_PEER_URLS if situation.target_id else steps.ADD_VOTER,
    }[situation.goal.state]
    step = Step(action, situation.target_id)
    try:
        after = _REQUESTS[action](cluster, step, situation)
    except TurnedDown:
        return False
    return after.spare >= 0 and not _broken_promises(cluster, after, step)
