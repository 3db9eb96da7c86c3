# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Plans the moves from the observed membership to the desired one, in a safe order.

Pending joins are completed or reverted first. Unhealthy members are removed before healthy ones, and the leader last.
An addition precedes a removal if the cluster would otherwise shrink below the desired size.

`decision.plan` checks each move against the projected cluster, so this plan always agrees with etcd_member. The only
assumption is that a started member runs, can be reached and catches up.
"""

from __future__ import annotations

import typing as t
from dataclasses import dataclass, replace

from ..member.best_case import assume_caught_up, assume_started
from ..member.decision import plan
from ..member.identity import Identity
from ..member.plan import ABSENT, PRESENT, PROMOTED, Goal
from ..member.planner import joiner_checks
from ..refusals import refusal as codes
from ..refusals import terms
from ..refusals.advice import advise, in_order
from ..refusals.preconditions import check_changeable
from ..refusals.refusal import Refusal, run_checks
from ..state.model import Cluster, Member, Probe
from ..state.peer_urls import addresses, comparable_urls
from ..state.projection import project
from ..state.quorum import is_healthy, quorum_of
from ..state.steps import ADD_LEARNER, PROMOTE, REMOVE, UPDATE_PEER_URLS, Step
from .move import START, Move

_FIRST_PLACEHOLDER_ID = 1 << 64


@dataclass(frozen=True)
class DesiredMember:
    """A voting member that the cluster should have, with normalized peer URLs.

    has_data: whether its host holds member data; None if unknown. A member that is down and has no data is removed,
        and rejoins as a new member.
    release: the etcd version with which it would join.
    is_log_clean: whether the next minor version can read the existing members' raft files; None if unknown.
    accept: the refusal codes that the user overrides for its join.
    misplaced_id: the ID of a learner of this host at another address, which is removed and rejoins; otherwise 0.
    """

    name: str
    peer_urls: tuple[str, ...]
    has_data: bool | None = None
    release: str = ""
    is_log_clean: bool | None = None
    accept: frozenset[str] = frozenset()
    misplaced_id: int = 0


def plan_moves(cluster: Cluster, desired: t.Sequence[DesiredMember], remove_unlisted: bool = True) -> tuple[Move, ...]:
    """Returns the moves that make every desired member a started voting member.

    Other members are removed only with `remove_unlisted`. If the plan is blocked, its last move carries the refusal.
    """
    conflict = _check_unique_identities(desired)
    if conflict:
        return (Move(ADD_LEARNER, refusal=conflict),)
    planner = _Planner(cluster)
    while planner.advance(_next_attempts(planner.cluster, desired, remove_unlisted)):
        pass
    return tuple(planner.moves)


@dataclass(frozen=True)
class _Attempt:
    """A candidate move for an existing or a new member."""

    action: str
    member: Member | None = None
    desired: DesiredMember | None = None

    @property
    def step(self) -> Step:
        """The candidate move as a `Step`. A new member has the ID 0."""
        name = ""
        peer_urls: tuple[str, ...] = ()
        if self.desired:
            name = self.desired.name
            peer_urls = self.desired.peer_urls
        if self.member is None:
            return Step(self.action, 0, name, peer_urls)
        if not self.desired or self.action != UPDATE_PEER_URLS:
            peer_urls = self.member.peer_urls
        return Step(self.action, self.member.member_id, self.member.name or name, peer_urls)


class _Planner:
    """A membership plan in progress: the moves so far, and the cluster as it would be after them."""

    def __init__(self, cluster: Cluster) -> None:
        self.cluster = cluster
        self.moves: list[Move] = []
        self._observed_ids = frozenset(member.member_id for member in cluster.members)

    def advance(self, attempts: t.Sequence[_Attempt]) -> bool:
        """Adds the first candidate move that is not refused to the plan. Returns whether planning should continue.

        If all candidates are refused, the plan ends with the first refusal.
        """
        first_refused: Move | None = None
        for attempt in attempts:
            verdict = self._decide(attempt)
            if not isinstance(verdict, Refusal):
                self.cluster = _assume_ready(self.cluster, attempt)
                for step in verdict:
                    self._apply(step)
                return True
            first_refused = first_refused or self._move_for(attempt.step, verdict)
        if first_refused:
            self.moves.append(first_refused)
        return False

    def _decide(self, attempt: _Attempt) -> tuple[Step, ...] | Refusal:
        """Returns the steps that carry out a candidate move, or the refusal that blocks it."""
        if attempt.action == START:
            refusal = check_changeable(self.cluster)
            # Starting members is how quorum is restored.
            if refusal and refusal.code != codes.NO_QUORUM:
                return refusal
            return _check_first_start(self.cluster, attempt) or (attempt.step,)
        if attempt.action == UPDATE_PEER_URLS and attempt.desired and attempt.desired.has_data is False:
            return _refuse_name_in_use(self.cluster, attempt.member, attempt.desired)
        verdict = plan(_assume_ready(self.cluster, attempt), _goal_of(attempt))
        if isinstance(verdict, Refusal):
            return verdict
        if attempt.action == REMOVE and attempt.desired:
            # A learner that has never started has no name of its own. The attempt's step has the desired name.
            return (attempt.step,)
        return verdict.steps

    def _apply(self, step: Step) -> None:
        """Appends a step to the plan, and updates the projected cluster with its effect."""
        self.moves.append(self._move_for(step))
        if step.action == START:
            self.cluster = assume_started(self.cluster, step.member_id, step.name)
        else:
            self.cluster = project(self.cluster, step._replace(member_id=step.member_id or self._next_id()))

    def _move_for(self, step: Step, refusal: Refusal | None = None) -> Move:
        """Converts a step to a move. The placeholder ID of a member that does not exist yet becomes 0."""
        member_id = step.member_id if step.member_id in self._observed_ids else 0
        return Move(step.action, member_id, step.name, step.peer_urls, refusal)

    def _next_id(self) -> int:
        """Returns an unused placeholder ID for a new member, outside etcd's 64-bit range."""
        highest_id = max((member.member_id for member in self.cluster.members), default=0)
        return max(_FIRST_PLACEHOLDER_ID, highest_id + 1)


# Candidate moves


def _next_attempts(cluster: Cluster, desired: t.Sequence[DesiredMember], remove_unlisted: bool) -> tuple[_Attempt, ...]:
    """Returns the candidates for the next move; empty if the membership is as desired.

    There are several only if a later candidate may unblock the first.
    """
    kept, missing, leaving = _compare_membership(cluster, desired, remove_unlisted)
    start = _next_start(cluster, kept)
    # Joins need quorum, and starting a stopped member may restore it.
    if not cluster.has_quorum and start:
        return start
    misplaced = {wanted.misplaced_id: wanted for wanted in desired}
    return (
        _pending_joins(cluster, kept, leaving, misplaced)
        or start
        or _next_removal(cluster, [member for member in leaving if not is_healthy(cluster, member)])
        or _peer_url_updates(cluster, kept)
        or _add_or_remove(cluster, missing, leaving, len(desired))
    )


def _compare_membership(
    cluster: Cluster, desired: t.Sequence[DesiredMember], remove_unlisted: bool
) -> tuple[dict[int, DesiredMember], list[DesiredMember], list[Member]]:
    """Returns the desired members that exist (by member ID), those that must join, and the members to remove."""
    matches = [(wanted, _find_member(cluster, wanted)) for wanted in desired]
    defunct_ids = set()
    for wanted, member in matches:
        if member and _is_defunct(cluster, member, wanted, remove_unlisted):
            defunct_ids.add(member.member_id)

    kept = {}
    missing = []
    for wanted, member in matches:
        if member is None or member.member_id in defunct_ids:
            missing.append(wanted)
        else:
            kept[member.member_id] = wanted

    not_kept = [member for member in cluster.members if member.member_id not in kept]
    leaving = [member for member in not_kept if remove_unlisted or member.member_id in defunct_ids]
    return kept, missing, leaving


def _pending_joins(
    cluster: Cluster,
    kept: t.Mapping[int, DesiredMember],
    leaving: t.Sequence[Member],
    misplaced: t.Mapping[int, DesiredMember],
) -> tuple[_Attempt, ...]:
    """Returns the move that continues or reverts the first unfinished join; empty if there is none.

    `kept` and `misplaced` map member IDs to desired members: those that stay, and learners at a wrong address.
    """
    for member in cluster.members:
        if member.is_started and member.is_voter:
            continue
        if member in leaving:
            return (_Attempt(REMOVE, member, misplaced.get(member.member_id)),)
        desired = kept.get(member.member_id)
        if desired:
            is_running = cluster.status_of(member.member_id) is not None
            is_catching_up = member.is_started and cluster.is_receiving_snapshot(member.member_id)
            if is_running or is_catching_up:
                return (_Attempt(PROMOTE, member, desired),)
            return (_Attempt(START, member, desired),)
    return ()


def _next_start(cluster: Cluster, kept: t.Mapping[int, DesiredMember]) -> tuple[_Attempt, ...]:
    """Returns the move that starts the first voting member in `kept` that is down; empty if none can start."""
    for member in cluster.voters:
        desired = kept.get(member.member_id)
        is_down = cluster.status_of(member.member_id) is None
        if desired and is_down and (_has_same_urls(member, desired) or desired.has_data):
            return (_Attempt(START, member, desired),)
    return ()


def _peer_url_updates(cluster: Cluster, kept: t.Mapping[int, DesiredMember]) -> tuple[_Attempt, ...]:
    """Returns an update for each voting member whose peer URLs are not the desired ones, the leader last."""
    moved = [
        member
        for member in cluster.voters
        if member.member_id in kept and not _has_same_urls(member, kept[member.member_id])
    ]
    # All are candidates, because one member may need an address that another frees.
    return tuple(_Attempt(UPDATE_PEER_URLS, member, kept[member.member_id]) for member in _leader_last(cluster, moved))


def _add_or_remove(
    cluster: Cluster, missing: t.Sequence[DesiredMember], leaving: t.Sequence[Member], desired_size: int
) -> tuple[_Attempt, ...]:
    """Returns the next addition of a `missing` member or removal of a `leaving` one; empty if there are neither.

    The two alternate, to keep the number of voting members at `desired_size` or one above it.
    """
    addable = [
        desired for desired in missing if not any(_conflicts_with(member, desired) for member in cluster.members)
    ]
    blocking = [member for member in leaving if any(_conflicts_with(member, desired) for desired in missing)]
    if leaving and (not missing or len(cluster.voters) > desired_size):
        return _next_removal(cluster, blocking or leaving)
    if missing and (addable or not blocking):
        return (_Attempt(ADD_LEARNER, desired=(addable or missing)[0]),)
    return _next_removal(cluster, blocking)


def _conflicts_with(member: Member, desired: DesiredMember) -> bool:
    """Returns whether the member has the name or an address of the desired member, and must be removed first."""
    return member.name == desired.name or bool(addresses(member.peer_urls) & addresses(desired.peer_urls))


def _next_removal(cluster: Cluster, leaving: t.Sequence[Member]) -> tuple[_Attempt, ...]:
    """Returns the removal of one of the `leaving` members, preferably not the leader; empty if there are none."""
    if not leaving:
        return ()
    return (_Attempt(REMOVE, _leader_last(cluster, leaving)[0]),)


def _leader_last(cluster: Cluster, members: t.Sequence[Member]) -> list[Member]:
    return sorted(members, key=lambda member: (member.member_id == cluster.leader_id, member.member_id))


# Member matching


def _check_unique_identities(desired: t.Sequence[DesiredMember]) -> Refusal | None:
    """Refuses two desired members with the same name or peer address."""
    for position, later in enumerate(desired):
        for earlier in desired[:position]:
            if later.name == earlier.name or addresses(later.peer_urls) & addresses(earlier.peer_urls):
                return Refusal(
                    codes.AMBIGUOUS_IDENTITY,
                    f"two of the desired members share a name or an address: "
                    f"{_name_and_urls(earlier)} and {_name_and_urls(later)}",
                    advise(
                        "Give every desired member a unique {} and unique {}.",
                        terms.option("name"),
                        terms.option("peer_urls"),
                    ),
                )
    return None


def _name_and_urls(desired: DesiredMember) -> str:
    return "{} ({})".format(desired.name, ", ".join(desired.peer_urls))


def _find_member(cluster: Cluster, desired: DesiredMember) -> Member | None:
    """Returns the existing member that corresponds to a desired member, or None.

    A learner of the same host at a wrong address comes first. Then members match by peer URLs, unless they have another
    name, and finally by unique name.
    """
    for member in cluster.members:
        if member.member_id == desired.misplaced_id:
            return member
    for member in cluster.members:
        if _has_same_urls(member, desired) and member.name in ("", desired.name):
            return member
    same_name = [member for member in cluster.members if member.name == desired.name]
    if len(same_name) == 1:
        return same_name[0]
    return None


def _is_defunct(cluster: Cluster, member: Member, desired: DesiredMember, remove_unlisted: bool) -> bool:
    """Returns whether a member must be removed, so that the desired member can join in its place.

    This applies to a learner at a wrong address, and to a member that is down and cannot return: its data is gone, or
    its name was assigned to another address.
    """
    if member.member_id == desired.misplaced_id:
        return True
    if not member.is_started or cluster.status_of(member.member_id):
        return False
    if desired.has_data is None:
        return remove_unlisted and not _has_same_urls(member, desired) and not _is_reachable(cluster, desired)
    return not desired.has_data


def _has_same_urls(member: Member, desired: DesiredMember) -> bool:
    return comparable_urls(member.peer_urls) == comparable_urls(desired.peer_urls)


def _is_reachable(cluster: Cluster, desired: DesiredMember) -> bool:
    """Returns whether a probe has reached every peer URL of the desired member."""
    reachable_urls = {probe.url for probe in cluster.probes if probe.reachable}
    return reachable_urls.issuperset(desired.peer_urls)


def _refuse_name_in_use(cluster: Cluster, member: Member | None, desired: DesiredMember) -> Refusal:
    """Refuses a host without data that has the name of a member running at another address."""
    member_urls = ", ".join(member.peer_urls) if member else ""
    return Refusal(
        codes.AMBIGUOUS_IDENTITY,
        f"the host of {_name_and_urls(desired)} holds no data, and {desired.name} runs at {member_urls}",
        in_order(
            advise(
                "Replace the member with this host ({}).", terms.unless_managed_elsewhere(terms.rebuild(desired.name))
            ),
            advise("To add the host as another member, give it a different {}.", terms.option("name")),
        ),
        before=quorum_of(cluster),
    )


def _check_first_start(cluster: Cluster, attempt: _Attempt) -> Refusal | None:
    """Refuses the first start of a registered member that fails the checks for joining the cluster."""
    member = attempt.member
    desired = attempt.desired
    if member is None or desired is None or member.is_started:
        return None
    checks = joiner_checks(cluster, attempt.step, _join_goal(desired, attempt.step))
    verdict = run_checks(checks, desired.accept)
    if isinstance(verdict, Refusal):
        return verdict
    return None


# Goals and projections


def _join_goal(desired: DesiredMember, step: Step) -> Goal:
    """Returns the request to etcd_member's planner that adds the desired member."""
    return Goal(
        PRESENT,
        Identity(name=step.name, peer_urls=step.peer_urls),
        accept=desired.accept,
        release=desired.release,
        is_log_clean=desired.is_log_clean,
    )


def _goal_of(attempt: _Attempt) -> Goal:
    """Returns the request to etcd_member's planner that is equivalent to a candidate move."""
    step = attempt.step
    if step.action == ADD_LEARNER and attempt.desired:
        return _join_goal(attempt.desired, step)
    urls = step.peer_urls if step.action == UPDATE_PEER_URLS else ()
    return Goal(_GOAL_STATES[step.action], Identity(peer_urls=urls, member_ids=(step.member_id,)))


_GOAL_STATES: t.Mapping[str, str] = {UPDATE_PEER_URLS: PRESENT, PROMOTE: PROMOTED, REMOVE: ABSENT}


def _assume_ready(cluster: Cluster, attempt: _Attempt) -> Cluster:
    """Returns the cluster as if a learner to promote had caught up, or a moving member listened on its new address."""
    if attempt.action == PROMOTE and attempt.member:
        return assume_caught_up(cluster, attempt.member)
    if attempt.action == UPDATE_PEER_URLS and attempt.member and cluster.status_of(attempt.member.member_id):
        probed_urls = {probe.url for probe in cluster.probes}
        assumed_probes = [Probe(url, reachable=True) for url in attempt.step.peer_urls if url not in probed_urls]
        return replace(cluster, probes=(*cluster.probes, *assumed_probes))
    return cluster
