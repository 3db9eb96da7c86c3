# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""One planner per goal state. Imported only when a goal is not yet reached, because most tasks change nothing."""

from __future__ import annotations

import typing as t

from ..deploy.move import START
from ..refusals.quorum import check_vote_not_lost
from ..refusals.refusal import FINAL, WAIT, Check, Refusal, run_checks
from ..state.model import Cluster, Member
from ..state.projection import without_nospace
from ..state.quorum import most_caught_up, progress_of, quorum_of
from ..state.steps import ADD_LEARNER, ADD_VOTER, MOVE_LEADER, PROMOTE, REMOVE, UPDATE_PEER_URLS, Step
from . import (
    addition,
    copies,
    join_version,
    pending_changes,
    plan_warnings,
    promotion,
    reachability,
    removal,
    unmatched,
    update,
    url_conflicts,
)
from .best_case import after_waiting, assume_ready
from .identity import Identity
from .plan import (
    ABSENT,
    FOLLOWER,
    LEADER,
    PRESENT,
    PROMOTED,
    RUNNING,
    STARTED,
    STOPPABLE,
    Goal,
    Plan,
    Verdict,
    has_peer_urls,
    needs_release_check,
)
from .rolling import gate
from .rolling.leadership import plan_follower, plan_leader


def plan_change(cluster: Cluster, goal: Goal, target: Member | None) -> Verdict:
    """Plans a goal that is not reached. Prefers a refusal that waiting cannot clear to one that would be waited for."""
    planner = _PLANNERS[goal.state]
    verdict = planner(cluster, goal, target)
    changes_membership = goal.state in (PRESENT, PROMOTED, ABSENT)
    if not changes_membership or not isinstance(verdict, Refusal) or verdict.retry_policy != WAIT:
        return verdict
    best_case = after_waiting(cluster, excluded=target)
    if goal.state == PROMOTED and target is not None:
        best_case = assume_ready(best_case, target, goal.identity.name)
    best_case_target = best_case.member(target.member_id) if target else None
    best_case_verdict = planner(best_case, goal, best_case_target)
    if not isinstance(best_case_verdict, Refusal) or best_case_verdict.retry_policy != FINAL:
        return verdict
    return best_case_verdict._replace(
        message=f"{best_case_verdict.message}; this assumes that every new or lagging member has caught up",
        before=quorum_of(cluster),
        progress=verdict.progress,
    )


def _plan_present(cluster: Cluster, goal: Goal, target: Member | None) -> Verdict:
    """Plans the addition of a missing member, or the update of an existing member's peer URLs."""
    urls = goal.identity.peer_urls
    if target is None:
        return _plan_add(cluster, goal)
    if has_peer_urls(target, goal):
        return _checked_plan(goal, Plan(target=target), _registered_joiner_checks(cluster, goal, target))
    step = Step(UPDATE_PEER_URLS, target.member_id, target.name or goal.identity.name, urls)
    return _checked_plan(
        goal,
        Plan((step,), target, plan_warnings.update_warnings(cluster, target)),
        (
            *_registered_joiner_checks(cluster, goal, target),
            lambda: url_conflicts.peer_url_free(cluster, step),
            lambda: copies.one_process_at_peer_urls(cluster, target),
            lambda: copies.old_host_not_expected(cluster, goal.identity, target),
            lambda: url_conflicts.peer_urls_routable(cluster, step),
            lambda: update.update_keeps_learner(cluster, target),
            *pending_changes.pending_join_checks(cluster, step, target),
            lambda: update.new_peer_urls_reachable(cluster, step, target),
            lambda: update.update_keeps_quorum(cluster, step, target),
        ),
    )


def _plan_add(cluster: Cluster, goal: Goal) -> Verdict:
    """Plans the addition of a learner or a voting member."""
    if not goal.identity.peer_urls or goal.identity.member_ids:
        return addition.add_target_not_found(cluster, goal.identity)
    step = Step(ADD_LEARNER if goal.learner else ADD_VOTER, 0, goal.identity.name, goal.identity.peer_urls)
    return _checked_plan(
        goal,
        Plan((step,), warnings=plan_warnings.joining_warnings(cluster, goal.release)),
        (
            *joiner_checks(cluster, step, goal),
            lambda: url_conflicts.peer_url_free(cluster, step),
            lambda: copies.no_process_at_new_urls(cluster, step),
            lambda: url_conflicts.peer_urls_routable(cluster, step),
            lambda: addition.learners_supported(cluster, step),
            *pending_changes.pending_join_checks(cluster, step),
            lambda: addition.add_keeps_quorum(cluster, step),
            lambda: addition.no_corrupt_alarm(cluster, step),
            lambda: addition.version_allows_add(cluster, step),
        ),
    )


def joiner_checks(cluster: Cluster, step: Step, goal: Goal) -> tuple[Check, ...]:
    """Returns the checks that a new member can start.

    etcd itself detects these problems only after the member has been added.
    """
    return (
        lambda: pending_changes.no_downgrade(cluster, step),
        lambda: join_version.version_compatible(cluster, step, goal.release),
        lambda: join_version.no_critical_bug(cluster, step, goal.release),
        lambda: join_version.log_compatible(cluster, step, goal.release, goal.is_log_clean),
    )


def _registered_joiner_checks(cluster: Cluster, goal: Goal, target: Member) -> tuple[Check, ...]:
    """Returns the checks of `release` for a member that has been added, until its join is complete.

    A learner that has started has already read the log.
    """
    if not needs_release_check(goal, target):
        return ()
    step = Step(START, target.member_id, target.name or goal.identity.name, target.peer_urls)
    if not target.is_started:
        return joiner_checks(cluster, step, goal)
    return (
        lambda: join_version.version_compatible(cluster, step, goal.release),
        lambda: join_version.no_critical_bug(cluster, step, goal.release),
    )


def _plan_promoted(cluster: Cluster, goal: Goal, target: Member | None) -> Verdict:
    """Plans the promotion of a learner. For a voting member, checks that it is healthy."""
    if target is None:
        return promotion.promote_target_not_found(cluster, goal.identity)
    if target.is_voter:
        return _checked_plan(
            goal,
            Plan(target=target),
            (
                lambda: promotion.voter_started(cluster, target),
                lambda: check_vote_not_lost(cluster, target),
                lambda: promotion.voter_healthy(cluster, target, goal.accept),
            ),
        )
    step = Step(PROMOTE, target.member_id, target.name or goal.identity.name, target.peer_urls)
    warnings = (*plan_warnings.promotion_warnings(cluster.versions), *reachability.unverified_warnings(cluster, target))
    verdict = _checked_plan(
        goal,
        Plan((step,), target, warnings),
        (
            lambda: promotion.snapshot_received(cluster, target),
            lambda: reachability.snapshot_can_arrive(cluster, target),
            lambda: promotion.learner_started(cluster, target),
            lambda: promotion.learner_live(cluster, target, goal.accept),
            lambda: promotion.learner_ready(cluster, target),
            lambda: pending_changes.no_unstarted_voter(cluster, step),
            lambda: reachability.voters_can_connect(cluster, target),
            lambda: promotion.leader_reachable_for_promotion(cluster, target),
            lambda: promotion.promotion_keeps_quorum(cluster, step, target),
        ),
    )
    if isinstance(verdict, Refusal):
        return verdict._replace(progress=progress_of(cluster, target))
    return verdict


def _plan_absent(cluster: Cluster, goal: Goal, target: Member | None) -> Verdict:
    """Plans the removal of a member, after a leadership transfer if it is the leader."""
    if target is None:
        checks = (
            lambda: unmatched.id_not_rounded(cluster, goal.identity),
            lambda: unmatched.no_member_meant(cluster, goal.identity),
        )
        return _checked_plan(goal, Plan(warnings=plan_warnings.alarm_warnings(cluster)), checks)
    remove = Step(REMOVE, target.member_id, target.name, target.peer_urls)
    warnings = plan_warnings.alarm_warnings(cluster)
    if not goal.is_interim:
        warnings = (*plan_warnings.removal_warnings(cluster, remove, target), *warnings)
    if goal.move_leader:
        warnings += plan_warnings.leadership_warnings(cluster, target)
    return _checked_plan(
        goal,
        Plan((*_transfer_steps(cluster, goal, target), remove), target, warnings),
        (
            lambda: removal.not_last_voter(cluster, target),
            *pending_changes.pending_join_checks(cluster, remove, target),
            lambda: removal.removal_keeps_quorum(cluster, remove, target),
            lambda: removal.removal_keeps_tolerance(cluster, remove, target, goal.min_fault_tolerance),
        ),
    )


def _plan_stoppable(cluster: Cluster, goal: Goal, target: Member | None) -> Verdict:
    """Checks that a member can be stopped, and plans a leadership transfer if it is the leader."""
    if target is None:
        return gate.no_such_member(cluster, goal.identity)
    # Ignore NOSPACE: the member still votes, and raising its quota requires a restart.
    cluster = without_nospace(cluster)
    return _checked_plan(
        goal,
        Plan(_transfer_steps(cluster, goal, target), target),
        (lambda: gate.runs_on_host(cluster, target, goal.local_member_id), lambda: gate.may_stop(cluster, target)),
    )


def _plan_running(cluster: Cluster, goal: Goal, target: Member | None) -> Verdict:
    """Checks that the member is healthy, or that all members are if the goal names none."""
    if target is None and goal.identity != Identity():
        return gate.no_such_member(cluster, goal.identity)
    members = (target,) if target else cluster.members
    cluster = without_nospace(cluster)
    return _checked_plan(
        goal, Plan(target=target), (lambda: gate.all_healthy(cluster, members, as_voters=goal.state == RUNNING),)
    )


def _transfer_steps(cluster: Cluster, goal: Goal, target: Member) -> tuple[Step, ...]:
    """Returns the step that moves leadership away from the target, if that is requested, needed and possible."""
    if not goal.move_leader or cluster.leader_id != target.member_id or cluster.status_of(target.member_id) is None:
        return ()
    successor = most_caught_up(cluster, tuple(voter for voter in cluster.voters if voter is not target))
    if successor is None:
        return ()
    return (Step(MOVE_LEADER, successor.member_id, successor.name, successor.peer_urls),)


def _checked_plan(goal: Goal, plan: Plan, checks: tuple[Check, ...]) -> Verdict:
    """Returns the plan if every check passes or is accepted; otherwise the first refusal."""
    refusal_or_warnings = run_checks(checks, goal.accept)
    if isinstance(refusal_or_warnings, Refusal):
        return refusal_or_warnings
    return plan._replace(warnings=(*plan.warnings, *refusal_or_warnings))


_PLANNERS: t.Mapping[str, t.Callable[[Cluster, Goal, Member | None], Verdict]] = {
    PRESENT: _plan_present,
    PROMOTED: _plan_promoted,
    ABSENT: _plan_absent,
    STOPPABLE: _plan_stoppable,
    RUNNING: _plan_running,
    STARTED: _plan_running,
    LEADER: plan_leader,
    FOLLOWER: plan_follower,
}
