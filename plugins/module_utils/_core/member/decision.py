# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# Note that this module util is **PRIVATE** to the collection. It can have breaking changes at any time.
# Do not use this from other collections or standalone plugins/modules!
"""Entry point of the member planner: maps an observed cluster and a goal to safe steps or a refusal.

It performs no I/O. Check mode, the diff and real runs all use `plan`; a real run plans again before each step.
"""

from __future__ import annotations

from dataclasses import replace

from ..refusals import refusal as codes
from ..refusals.preconditions import check_changeable
from ..refusals.refusal import Refusal
from ..state.model import Cluster, Member
from ..state.quorum import READY_LAG, has_lost_vote, lag_of
from .identity import find
from .masking import check_join_settings_unmasked
from .plan import PRESENT, PROMOTED, Goal, Plan, Verdict, has_peer_urls, needs_release_check

_ABOUT_PEER_URLS = (
    codes.LEARNER_NOT_STARTED,
    codes.LEARNER_NOT_LIVE,
    codes.MEMBER_UNSTARTED,
    codes.PEER_URL_UNREACHABLE,
)


def plan(cluster: Cluster, goal: Goal) -> Verdict:
    """Returns a Plan, which has no steps if the goal is already reached, or a Refusal."""
    # The member order is arbitrary and must not affect the result or its messages.
    cluster = replace(cluster, members=tuple(sorted(cluster.members, key=lambda member: member.member_id)))
    verdict = _plan_observed(cluster, goal)
    if goal.assumes_join and isinstance(verdict, Refusal):
        return _predict_promotion(cluster, goal, verdict)
    return verdict


def _plan_observed(cluster: Cluster, goal: Goal) -> Verdict:
    """Checks the preconditions, finds the goal's member, and plans for it."""
    refusal = check_changeable(cluster)
    if refusal and refusal.code == codes.NO_QUORUM:
        return _plan_without_quorum(cluster, goal, refusal)
    if refusal:
        return refusal
    target = find(cluster, goal.identity, updates_urls=goal.state == PRESENT)
    if isinstance(target, Refusal):
        return target
    return _plan_for_member(cluster, goal, target)


def _plan_without_quorum(cluster: Cluster, goal: Goal, no_quorum: Refusal) -> Verdict:
    """Refuses every goal except the repeated addition of a member whose start restores quorum."""
    from . import outage  # pylint: disable=import-outside-toplevel

    if outage.waits_for_first_start(cluster, goal):
        return no_quorum._replace(passing=True)
    target = outage.already_added_voter(cluster, goal)
    if target is None:
        return no_quorum
    verdict = _plan_for_member(cluster, goal, target)
    if isinstance(verdict, Refusal):
        return verdict
    return verdict._replace(warnings=(*verdict.warnings, outage.no_quorum_warning(target)))


def _predict_promotion(cluster: Cluster, goal: Goal, refusal: Refusal) -> Verdict:
    """Plans a refused promotion again, as if the earlier tasks of the join had not run in check mode."""
    from .preview import assume_join  # pylint: disable=import-outside-toplevel

    assumed = assume_join(cluster, goal, refusal)
    if isinstance(assumed, Refusal):
        return assumed
    verdict = plan(assumed.cluster, replace(goal, assumes_join=False))
    if isinstance(verdict, Refusal):
        return verdict
    return verdict._replace(warnings=(assumed.warning, *verdict.warnings), assumed=assumed.cluster)


def _plan_for_member(cluster: Cluster, goal: Goal, target: Member | None) -> Verdict:
    """Plans for the member that the goal selects, without the preconditions."""
    masked = _check_masking(cluster, goal, target)
    if masked:
        return masked
    if target is not None and _is_reached(cluster, goal, target):
        return Plan(target=target, warnings=_warnings(cluster, target))
    # Imported lazily: most tasks change nothing, and each import slows down every task.
    from .planner import plan_change  # pylint: disable=import-outside-toplevel

    return plan_change(cluster, goal, target)


def _check_masking(cluster: Cluster, goal: Goal, target: Member | None) -> Refusal | None:
    if goal.state != PRESENT:
        return None
    name, urls, passwords = goal.identity.name, goal.identity.peer_urls, (goal.password, goal.previous_password)
    found = (check_join_settings_unmasked(cluster, target, name, urls, one) for one in passwords if one)
    return next(filter(None, found), None)


def _warnings(cluster: Cluster, target: Member) -> tuple[str, ...]:
    if cluster.status_of(target.member_id):
        return ()
    from .plan_warnings import unresponsive_warnings  # pylint: disable=import-outside-toplevel

    return unresponsive_warnings(cluster, target)


def _is_reached(cluster: Cluster, goal: Goal, target: Member) -> bool:
    if goal.state == PRESENT:
        return has_peer_urls(target, goal) and not needs_release_check(goal, target)
    return goal.state == PROMOTED and target.is_voter and target.is_started and not has_lost_vote(cluster, target)


def needs_verification(cluster: Cluster, goal: Goal) -> bool:
    """Whether the plan depends on probes of peer URLs, or on the liveness of a learner."""
    if cluster.is_split:
        return False
    return bool(peer_urls_to_view(cluster, goal) or learner_to_verify(cluster, goal))


def peer_urls_to_probe(cluster: Cluster, goal: Goal) -> tuple[str, ...]:
    """The peer URLs to probe before planning an update of a started member.

    This includes unchanged URLs: if one is dead, the member may be reachable only through those being replaced.
    """
    target = find(cluster, goal.identity, updates_urls=True) if goal.state == PRESENT else None
    if not isinstance(target, Member) or not target.is_started:
        return ()
    return () if has_peer_urls(target, goal) else goal.identity.peer_urls


def peer_urls_to_explain(cluster: Cluster, goal: Goal, refusal: Refusal) -> tuple[str, ...]:
    """The peer URLs to probe once a promotion has failed, because the next step depends on what responds there."""
    target = find(cluster, goal.identity, updates_urls=False) if goal.state == PROMOTED else None
    return target.peer_urls if isinstance(target, Member) and refusal.code in _ABOUT_PEER_URLS else ()


def peer_urls_to_view(cluster: Cluster, goal: Goal) -> tuple[str, ...]:
    """The peer URLs at which a second process of a member may run: those of a new member, or both old and new."""
    if goal.state != PRESENT and not goal.assumes_join:
        return ()
    target = find(cluster, goal.identity, updates_urls=goal.state == PRESENT)
    if target is None:
        return goal.identity.peer_urls
    new = peer_urls_to_probe(cluster, goal)
    return (*target.peer_urls, *new) if new and isinstance(target, Member) else ()


def baseline_peer_url(cluster: Cluster, member_id: int, peer_urls: tuple[str, ...]) -> str:
    """A peer URL with the same scheme on another responding voting member; empty if there is none.

    It is the baseline for probing new URLs. If members present trusted certificates, a server that presents an
    untrusted one is not a member.
    """
    scheme = peer_urls[0].partition("://")[0] if peer_urls else ""
    others = (voter for voter in cluster.voters if voter.member_id != member_id and cluster.status_of(voter.member_id))
    urls = (url for voter in others for url in voter.peer_urls if url.startswith(f"{scheme}://"))
    return next((url for url in urls if url not in peer_urls), "")


def learner_to_verify(cluster: Cluster, goal: Goal) -> Member | None:
    """The learner whose liveness must be verified before planning its promotion; None until it has caught up."""
    target = find(cluster, goal.identity, updates_urls=False) if goal.state == PROMOTED else None
    if not isinstance(target, Member) or target.is_voter or not cluster.has_quorum:
        return None
    status = cluster.status_of(target.member_id)
    return target if status and lag_of(cluster, status) <= READY_LAG else None
