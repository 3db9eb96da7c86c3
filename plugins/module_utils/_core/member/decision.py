# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Entry point of the member planner: maps an observed cluster and a goal to safe steps or a refusal.

It performs no I/O. Check mode, the diff and real runs all use `plan`; a real run plans again before each step.
"""

from __future__ import annotations

from dataclasses import replace

from ..refusals import refusal as codes
from ..refusals.preconditions import check_changeable
from ..refusals.refusal import Refusal
from ..state.model import Cluster, Member
from ..state.quorum import READY_LAG, is_healthy, lag_of
from ..state.registrations import is_joining
from .identity import find, registered_name_matches
from .plan import ABSENT, FOLLOWER, LEADER, PRESENT, PROMOTED, Goal, Plan, Verdict, has_peer_urls, needs_release_check
from .suggestions import advertised_hosts, name_has_one_meaning

_CODES_EXPLAINED_BY_PROBES = (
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
    if goal.assumes_join and isinstance(verdict, Refusal) and not verdict.final:
        return _predict_promotion(cluster, goal, verdict)
    return verdict


def _plan_observed(cluster: Cluster, goal: Goal) -> Verdict:
    """Checks the preconditions, finds the goal's member, and plans for it."""
    refusal = check_changeable(cluster)
    if refusal and refusal.code == codes.NO_QUORUM:
        return _plan_without_quorum(cluster, goal, refusal)
    if refusal:
        return refusal
    target = select(cluster, goal)
    if isinstance(target, Refusal):
        return target
    return _plan_for_member(cluster, goal, target)


def select(cluster: Cluster, goal: Goal) -> Member | Refusal | None:
    """Returns the member that the goal selects, or None. Refuses if it could mean several."""
    match = find(cluster, goal.identity, updates_urls=goal.state == PRESENT)
    if not isinstance(match, Member):
        return match
    if goal.state == ABSENT and (contradiction := registered_name_matches(cluster, goal.identity, match)):
        return contradiction
    if codes.AMBIGUOUS_NAME in goal.accept:
        return match
    if goal.identity.member_ids or (goal.identity.peer_urls and has_peer_urls(match, goal)):
        return match
    refusal = name_has_one_meaning(advertised_hosts(cluster.members), match)
    if refusal and goal.state in (LEADER, FOLLOWER):
        # etcd_leader takes IDs, and has no `accept`.
        return refusal._replace(next_step="Select the member by its ID, with the prefix 0x.")
    return refusal or match


def _plan_without_quorum(cluster: Cluster, goal: Goal, no_quorum: Refusal) -> Verdict:
    """Refuses every goal except the repeated addition of a member whose start restores quorum."""
    from . import outage  # pylint: disable=import-outside-toplevel

    if outage.waits_for_first_start(cluster, goal):
        return outage.first_start_refusal(cluster, no_quorum)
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
    verdict = plan(assumed.cluster, replace(goal, assumes_join=False, host=None))
    if isinstance(verdict, Refusal):
        return verdict
    return verdict._replace(warnings=(assumed.warning, *verdict.warnings), assumed=assumed.cluster)


def _plan_for_member(cluster: Cluster, goal: Goal, target: Member | None) -> Verdict:
    """Plans for the member that the goal selects, without the preconditions."""
    if goal.host is not None:
        from .local_data import check_local_data  # pylint: disable=import-outside-toplevel

        refusal = check_local_data(cluster, goal.host, target)
        if refusal:
            return refusal
    if goal.check_result is not None:
        refusal = goal.check_result(cluster, target)
        if refusal:
            return refusal
    if target is not None and _is_reached(cluster, goal, target):
        return Plan(target=target, warnings=_unchanged_member_warnings(cluster, target))
    # Imported lazily: most tasks change nothing, and each import slows down every task.
    from .planner import plan_change  # pylint: disable=import-outside-toplevel

    return plan_change(cluster, goal, target)


def _unchanged_member_warnings(cluster: Cluster, target: Member) -> tuple[str, ...]:
    if cluster.status_of(target.member_id):
        return ()
    from .plan_warnings import unresponsive_warnings  # pylint: disable=import-outside-toplevel

    return unresponsive_warnings(cluster, target)


def _is_reached(cluster: Cluster, goal: Goal, target: Member) -> bool:
    """Returns whether the member is in the goal's state, with nothing left to check."""
    if goal.state == PRESENT:
        return has_peer_urls(target, goal) and not needs_release_check(goal, target)
    return goal.state == PROMOTED and target.is_voter and is_healthy(cluster, target)


def target_of(cluster: Cluster, goal: Goal) -> Member | None:
    """Returns the member that the goal selects; None if there is none, or if its identity is ambiguous."""
    match = select(cluster, goal)
    return match if isinstance(match, Member) else None


def members_with_possible_records(cluster: Cluster, goal: Goal) -> list[Member]:
    """Returns the members whose registration the goal depends on, or whose record it makes obsolete."""
    if goal.state not in (PRESENT, PROMOTED, ABSENT):
        return []
    target = None if goal.state == PRESENT else target_of(cluster, goal)
    return [member for member in cluster.members if is_joining(member) or member == target]


def needs_verification(cluster: Cluster, goal: Goal) -> bool:
    """Returns whether the plan depends on probes of peer URLs, or on the liveness of a learner."""
    if cluster.is_split:
        return False
    return bool(peer_urls_to_view(cluster, goal) or learner_to_verify(cluster, goal))


def peer_urls_to_probe(cluster: Cluster, goal: Goal) -> tuple[str, ...]:
    """Returns the peer URLs to probe before planning an update of a started member.

    This includes unchanged URLs: if one is dead, the member may be reachable only through those being replaced.
    """
    if goal.state != PRESENT:
        return ()
    target = find(cluster, goal.identity, updates_urls=True)
    if isinstance(target, Member) and target.is_started and not has_peer_urls(target, goal):
        return goal.identity.peer_urls
    return ()


def peer_urls_to_explain(cluster: Cluster, goal: Goal, refusal: Refusal) -> tuple[str, ...]:
    """Returns the peer URLs to probe after a refused promotion. The next step depends on what responds there."""
    if goal.state != PROMOTED or refusal.code not in _CODES_EXPLAINED_BY_PROBES:
        return ()
    target = find(cluster, goal.identity, updates_urls=False)
    return target.peer_urls if isinstance(target, Member) else ()


def peer_urls_to_view(cluster: Cluster, goal: Goal) -> tuple[str, ...]:
    """Returns the peer URLs at which a second process of a member may run.

    For an addition, these are the new member's URLs. For an update, they are both the old and the new ones.
    """
    if goal.state != PRESENT and not goal.assumes_join:
        return ()
    target = find(cluster, goal.identity, updates_urls=goal.state == PRESENT)
    if target is None:
        return goal.identity.peer_urls
    new_urls = peer_urls_to_probe(cluster, goal)
    if new_urls and isinstance(target, Member):
        return (*target.peer_urls, *new_urls)
    return ()


def baseline_peer_url(cluster: Cluster, member_id: int, peer_urls: tuple[str, ...]) -> str:
    """Returns a peer URL with the same scheme on another responding voting member; empty if there is none.

    It is the baseline for probing new URLs. If members present trusted certificates, a server that presents an
    untrusted one is not a member.
    """
    if not peer_urls:
        return ""
    scheme = peer_urls[0].partition("://")[0]
    for voter in cluster.voters:
        if voter.member_id == member_id or cluster.status_of(voter.member_id) is None:
            continue
        for url in voter.peer_urls:
            if url.startswith(f"{scheme}://") and url not in peer_urls:
                return url
    return ""


def learner_to_verify(cluster: Cluster, goal: Goal) -> Member | None:
    """Returns the learner whose liveness must be verified before its promotion.

    Returns None until it has caught up, unless its lag is accepted.
    """
    if goal.state != PROMOTED:
        return None
    target = find(cluster, goal.identity, updates_urls=False)
    if not isinstance(target, Member) or target.is_voter or not cluster.has_quorum:
        return None
    status = cluster.status_of(target.member_id)
    if status is None:
        return None
    if lag_of(cluster, status) > READY_LAG and codes.LEARNER_NOT_READY not in goal.accept:
        return None
    return target
