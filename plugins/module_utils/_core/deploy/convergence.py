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
from ..state.peer_urls import addresses, comparable
from ..state.projection import project
from ..state.quorum import is_healthy, quorum_of
from ..state.steps import ADD_LEARNER, PROMOTE, REMOVE, UPDATE_PEER_URLS, Step
from .move import START, Move


@dataclass(frozen=True)
class DesiredMember:
    """A desired voting member, with normalised peer URLs.

    `has_data` is whether its host holds member data, or None if unknown. A member that is down and has no data is
    removed and rejoins as a new member. So is `misplaced_id`, a learner of this host at another address. `release`,
    `is_log_clean` and `accept` apply if it has to join.
    """

    name: str
    peer_urls: tuple[str, ...]
    has_data: bool | None = None
    release: str = ""
    is_log_clean: bool | None = None
    accept: frozenset[str] = frozenset()
    misplaced_id: int = 0


def moves(cluster: Cluster, desired: t.Sequence[DesiredMember], remove_unlisted: bool = True) -> tuple[Move, ...]:
    """The moves that make every desired member a started voting member.

    Other members are removed only with `remove_unlisted`. If the plan is blocked, its last move carries the refusal.
    """
    conflict = _check_unique_identities(desired)
    if conflict:
        return (Move(ADD_LEARNER, refusal=conflict),)
    planner = _Planner(cluster, remove_unlisted)
    while planner.advance(_attempts(planner.cluster, desired, remove_unlisted)):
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
        name = self.desired.name if self.desired else ""
        if self.member is None:
            return Step(self.action, 0, name, self.desired.peer_urls if self.desired else ())
        urls = self.desired.peer_urls if self.desired and self.action == UPDATE_PEER_URLS else self.member.peer_urls
        return Step(self.action, self.member.member_id, self.member.name or name, urls)


class _Planner:
    """The moves planned so far, and the projected cluster."""

    def __init__(self, cluster: Cluster, remove_unlisted: bool) -> None:
        self.cluster = cluster
        self.moves: list[Move] = []
        self._observed = frozenset(member.member_id for member in cluster.members)
        self._remove_unlisted = remove_unlisted

    def advance(self, attempts: t.Sequence[_Attempt]) -> bool:
        """Applies the first permitted move. Returns whether planning should continue."""
        refused: Move | None = None
        for attempt in attempts:
            verdict = self._decide(attempt)
            if not isinstance(verdict, Refusal):
                self.cluster = _assume_ready(self.cluster, attempt)
                for step in verdict:
                    self._apply(step)
                return True
            refused = refused or self._move(attempt.step, verdict)
        if refused:
            self.moves.append(refused)
        return False

    def _decide(self, attempt: _Attempt) -> tuple[Step, ...] | Refusal:
        if attempt.action == START:
            refusal = check_changeable(self.cluster)
            # Starting members is how quorum is restored.
            blocking = refusal if refusal and refusal.code != codes.NO_QUORUM else None
            return blocking or _check_first_start(self.cluster, attempt) or (attempt.step,)
        if attempt.action == UPDATE_PEER_URLS and attempt.desired and attempt.desired.has_data is False:
            return _name_in_use(self.cluster, attempt.member, attempt.desired)
        verdict = plan(_assume_ready(self.cluster, attempt), _goal(attempt))
        if isinstance(verdict, Refusal):
            return verdict
        # A learner that has never started has no name of its own.
        return (attempt.step,) if attempt.action == REMOVE and attempt.desired else verdict.steps

    def _apply(self, step: Step) -> None:
        self.moves.append(self._move(step))
        if step.action == START:
            self.cluster = assume_started(self.cluster, step.member_id, step.name)
        else:
            self.cluster = project(self.cluster, step._replace(member_id=step.member_id or self._next_id()))

    def _move(self, step: Step, refusal: Refusal | None = None) -> Move:
        return Move(
            step.action, step.member_id if step.member_id in self._observed else 0, step.name, step.peer_urls, refusal
        )

    def _next_id(self) -> int:
        """A placeholder ID for a new member, outside etcd's 64-bit range."""
        return max(1 << 64, 1 + max((member.member_id for member in self.cluster.members), default=0))


# Candidate moves


def _attempts(cluster: Cluster, desired: t.Sequence[DesiredMember], remove_unlisted: bool) -> tuple[_Attempt, ...]:
    """The candidates for the next move. There are several only if a later one may unblock the first."""
    records = [(one, _find_member(cluster, one)) for one in desired]
    defunct = {
        member.member_id for one, member in records if member and _is_defunct(cluster, member, one, remove_unlisted)
    }
    kept = {member.member_id: one for one, member in records if member and member.member_id not in defunct}
    missing = [one for one, member in records if member is None or member.member_id in defunct]
    leaving = [
        member
        for member in cluster.members
        if member.member_id not in kept and (remove_unlisted or member.member_id in defunct)
    ]
    starts = _starts(cluster, kept)
    return (
        # Joins need quorum, and starting a stopped member may restore it.
        (() if cluster.has_quorum else starts)
        or _pending_joins(cluster, kept, leaving, {one.misplaced_id: one for one in desired})
        or starts
        or _removals(cluster, [member for member in leaving if not is_healthy(cluster, member)])
        or _peer_url_updates(cluster, kept)
        or _add_or_remove(cluster, missing, leaving, len(desired))
    )


def _pending_joins(
    cluster: Cluster,
    kept: t.Mapping[int, DesiredMember],
    leaving: t.Sequence[Member],
    misplaced: t.Mapping[int, DesiredMember],
) -> tuple[_Attempt, ...]:
    """Completes or reverts a pending join."""
    for member in cluster.members:
        if member.is_started and member.is_voter:
            continue
        if member in leaving:
            return (_Attempt(REMOVE, member, misplaced.get(member.member_id)),)
        one = kept.get(member.member_id)
        if one:
            is_running = cluster.status_of(member.member_id) is not None
            is_catching_up = member.is_started and cluster.is_receiving_snapshot(member.member_id)
            return (_Attempt(PROMOTE if is_running or is_catching_up else START, member, one),)
    return ()


def _starts(cluster: Cluster, kept: t.Mapping[int, DesiredMember]) -> tuple[_Attempt, ...]:
    down = [
        member for member in cluster.voters if member.member_id in kept and cluster.status_of(member.member_id) is None
    ]
    startable = [
        member for member in down if _has_same_urls(member, kept[member.member_id]) or kept[member.member_id].has_data
    ]
    return tuple(_Attempt(START, member, kept[member.member_id]) for member in startable[:1])


def _peer_url_updates(cluster: Cluster, kept: t.Mapping[int, DesiredMember]) -> tuple[_Attempt, ...]:
    """All peer URL updates, because one may need an address that another frees."""
    moved = [
        member
        for member in cluster.voters
        if member.member_id in kept and not _has_same_urls(member, kept[member.member_id])
    ]
    return tuple(_Attempt(UPDATE_PEER_URLS, member, kept[member.member_id]) for member in _leader_last(cluster, moved))


def _add_or_remove(
    cluster: Cluster, missing: t.Sequence[DesiredMember], leaving: t.Sequence[Member], size: int
) -> tuple[_Attempt, ...]:
    """Alternates additions and removals to keep the voting members at the desired number or one above it."""
    free = [one for one in missing if not any(_conflicts_with(member, one) for member in cluster.members)]
    blocking = [member for member in leaving if any(_conflicts_with(member, one) for one in missing)]
    if leaving and (not missing or len(cluster.voters) > size):
        return _removals(cluster, blocking or leaving)
    if missing and (free or not blocking):
        return (_Attempt(ADD_LEARNER, desired=(free or missing)[0]),)
    return _removals(cluster, blocking)


def _conflicts_with(member: Member, one: DesiredMember) -> bool:
    """Whether the member has the name or an address of the desired member, and must be removed first."""
    return member.name == one.name or bool(addresses(member.peer_urls) & addresses(one.peer_urls))


def _removals(cluster: Cluster, leaving: t.Sequence[Member]) -> tuple[_Attempt, ...]:
    return tuple(_Attempt(REMOVE, member) for member in _leader_last(cluster, leaving)[:1])


def _leader_last(cluster: Cluster, members: t.Sequence[Member]) -> list[Member]:
    return sorted(members, key=lambda member: (member.member_id == cluster.leader_id, member.member_id))


# Member matching


def _check_unique_identities(desired: t.Sequence[DesiredMember]) -> Refusal | None:
    for position, one in enumerate(desired):
        for other in desired[:position]:
            if one.name == other.name or addresses(one.peer_urls) & addresses(other.peer_urls):
                return Refusal(
                    codes.AMBIGUOUS_IDENTITY,
                    f"two of the desired members share a name or an address: {_describe(other)} and {_describe(one)}",
                    advise(
                        "Give every desired member a unique {} and unique {}.",
                        terms.option("name"),
                        terms.option("peer_urls"),
                    ),
                )
    return None


def _describe(one: DesiredMember) -> str:
    return "{} ({})".format(one.name, ", ".join(one.peer_urls))


def _find_member(cluster: Cluster, one: DesiredMember) -> Member | None:
    """Matches by peer URLs, unless they belong to a member with another name, and then by unique name."""
    misplaced = [member for member in cluster.members if member.member_id == one.misplaced_id]
    by_urls = misplaced or [
        member for member in cluster.members if _has_same_urls(member, one) and member.name in ("", one.name)
    ]
    named = [member for member in cluster.members if member.name == one.name]
    return next(iter(by_urls or (named if len(named) == 1 else [])), None)


def _is_defunct(cluster: Cluster, member: Member, one: DesiredMember, remove_unlisted: bool) -> bool:
    """Whether a member that is down cannot return: its data is gone, or its name was assigned to another address."""
    if member.member_id == one.misplaced_id:
        return True
    if not member.is_started or cluster.status_of(member.member_id):
        return False
    if one.has_data is None:
        return remove_unlisted and not _has_same_urls(member, one) and not _is_reachable(cluster, one)
    return not one.has_data


def _has_same_urls(member: Member, one: DesiredMember) -> bool:
    return comparable(member.peer_urls) == comparable(one.peer_urls)


def _is_reachable(cluster: Cluster, one: DesiredMember) -> bool:
    return all(any(probe.reachable and probe.url == url for probe in cluster.probes) for url in one.peer_urls)


def _name_in_use(cluster: Cluster, member: Member | None, one: DesiredMember) -> Refusal:
    """Refuses a host without data that has the name of a member running at another address."""
    where = ", ".join(member.peer_urls) if member else ""
    return Refusal(
        codes.AMBIGUOUS_IDENTITY,
        f"the host of {_describe(one)} holds no data, and {one.name} runs at {where}",
        in_order(
            advise("Replace the member with this host ({}).", terms.managed(terms.rebuild(one.name))),
            advise("To add the host as another member, give it a different {}.", terms.option("name")),
        ),
        before=quorum_of(cluster),
    )


def _check_first_start(cluster: Cluster, attempt: _Attempt) -> Refusal | None:
    """A registered member joins on its first start, so it must pass the join checks."""
    member, desired = attempt.member, attempt.desired
    if member is None or desired is None or member.is_started:
        return None
    found = run_checks(joiner_checks(cluster, attempt.step, _join_goal(desired, attempt.step)), desired.accept)
    return found if isinstance(found, Refusal) else None


# Goals and projections


def _join_goal(desired: DesiredMember, step: Step) -> Goal:
    return Goal(
        PRESENT,
        Identity(name=step.name, peer_urls=step.peer_urls),
        accept=desired.accept,
        release=desired.release,
        is_log_clean=desired.is_log_clean,
    )


def _goal(attempt: _Attempt) -> Goal:
    step = attempt.step
    if step.action == ADD_LEARNER and attempt.desired:
        return _join_goal(attempt.desired, step)
    urls = step.peer_urls if step.action == UPDATE_PEER_URLS else ()
    return Goal(_STATES[step.action], Identity(peer_urls=urls, member_ids=(step.member_id,)))


_STATES: t.Mapping[str, str] = {UPDATE_PEER_URLS: PRESENT, PROMOTE: PROMOTED, REMOVE: ABSENT}


def _assume_ready(cluster: Cluster, attempt: _Attempt) -> Cluster:
    """Assumes that the learner has caught up, or that the member listens on its new address."""
    if attempt.action == PROMOTE and attempt.member:
        return assume_caught_up(cluster, attempt.member)
    if attempt.action == UPDATE_PEER_URLS and attempt.member and cluster.status_of(attempt.member.member_id):
        tried = {probe.url for probe in cluster.probes}
        return replace(
            cluster, probes=(*cluster.probes, *(Probe(url, True) for url in attempt.step.peer_urls if url not in tried))
        )
    return cluster
