# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Checks that member lists and membership changes are linearizable.

The member list has no revision that reveals the order. The checker therefore follows all orders that the timing allows,
as the set of the lists that they produce (just-in-time linearization). The set stays small, because few changes overlap
and each returned list rules out most possibilities.
"""

from __future__ import annotations

import math
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from typing import Any, Literal

from .judgement import Violation

MEMBER_LIST = "P3"
Kind = Literal["add", "update", "promote", "remove", "list"]


@dataclass(frozen=True, slots=True)
class Listed:
    """An entry of the member list. The name is omitted, because members publish it on their own."""

    member_id: int
    peer_urls: tuple[str, ...]
    is_learner: bool

    def __str__(self) -> str:
        return f"{'learner' if self.is_learner else 'voter'} {self.member_id:x} at {' '.join(self.peer_urls)}"


MemberList = frozenset[Listed]


@dataclass(frozen=True, slots=True)
class Request:
    """A membership change that was not refused, or a successful list request. Times are ``time.monotonic`` values."""

    kind: Kind
    asked: str = ""
    """The name of the member that the request was sent to."""
    called: float = 0.0
    answered: float = math.inf
    """The time of the response. Infinite without one, since the change may then be applied at any time or never."""
    member_id: int = 0
    """The ID of the affected member, or 0 if an addition returned none."""
    peer_urls: tuple[str, ...] = ()
    is_learner: bool = False
    """Whether the member is added as a learner."""
    found: MemberList = frozenset()
    """The members that a list request returned."""


def member_list_of(records: Iterable[Mapping[str, Any]]) -> MemberList:
    """Converts member entries with etcd's field names to a MemberList."""
    return frozenset(Listed(record["ID"], tuple(record["peerURLs"]), record["isLearner"]) for record in records)


def check_member_lists(before: MemberList, requests: Sequence[Request]) -> list[Violation]:
    """Returns a violation for the first response that no order explains, if any. ``before`` is the initial list."""
    identified = list(_with_ids(before, requests))
    began = min((request.called for request in identified), default=0.0)
    # A request that ends exactly when another starts counts as concurrent with it.
    moments = sorted(
        [(request.called, False, number) for number, request in enumerate(identified)]
        + [(request.answered, True, number) for number, request in enumerate(identified) if request.answered < math.inf]
    )
    possible: set[_Possibility] = {(before, frozenset())}
    running: set[int] = set()
    for _moment, is_answer, number in moments:
        if not is_answer:
            running.add(number)
            continue
        explained = _possibilities_after(number, possible, running, identified)
        if not explained:
            return [Violation(MEMBER_LIST, _describe(identified[number], began, {members for members, _ in possible}))]
        possible = explained
        running.remove(number)
    return []


_Possibility = tuple[MemberList, frozenset[int]]
"""A possible member list, and the indexes of the pending requests that were applied to reach it."""


def _possibilities_after(
    number: int, possible: Iterable[_Possibility], running: Iterable[int], requests: Sequence[Request]
) -> set[_Possibility]:
    """Returns the possible states after request `number`, which any of the other running requests may precede."""
    results = set()
    visited = set(possible)
    stack = list(visited)
    while stack:
        members, done = stack.pop()
        if number in done:
            results.add((members, done - {number}))
            continue
        for pending in set(running) - done:
            outcome = _RULES[requests[pending].kind](members, requests[pending])
            if outcome is not None and (successor := (outcome, done | {pending})) not in visited:
                visited.add(successor)
                stack.append(successor)
    return results


def _with_ids(before: MemberList, requests: Sequence[Request]) -> Iterator[Request]:
    """Yields the requests. An unacknowledged addition gets its ID from a list with its URLs, or is dropped."""
    known = {member.member_id for member in before} | {
        request.member_id for request in requests if request.kind == "add"
    }
    ids_by_urls = {
        member.peer_urls: member.member_id
        for request in requests
        for member in request.found
        if member.member_id not in known
    }
    for request in requests:
        if request.kind != "add" or request.member_id:
            yield request
        elif request.peer_urls in ids_by_urls:
            yield replace(request, member_id=ids_by_urls[request.peer_urls])


def _add(members: MemberList, request: Request) -> MemberList | None:
    return members | {Listed(request.member_id, request.peer_urls, request.is_learner)}


def _list(members: MemberList, request: Request) -> MemberList | None:
    return members if members == request.found else None


def _member_rule(change: Callable[[Listed, Request], MemberList]) -> Callable[[MemberList, Request], MemberList | None]:
    """Returns a rule that applies `change` to the request's member. The rule returns None if it is not listed."""

    def rule(members: MemberList, request: Request) -> MemberList | None:
        for member in members:
            if member.member_id == request.member_id:
                return members - {member} | change(member, request)
        return None

    return rule


_RULES: Mapping[Kind, Callable[[MemberList, Request], MemberList | None]] = {
    "add": _add,
    "list": _list,
    "remove": _member_rule(lambda _member, _request: frozenset()),
    "promote": _member_rule(lambda member, _request: frozenset({replace(member, is_learner=False)})),
    "update": _member_rule(lambda member, request: frozenset({replace(member, peer_urls=request.peer_urls)})),
}


def _describe(request: Request, began: float, possible: Iterable[MemberList]) -> str:
    when = f"{request.called - began:.3f} to {request.answered - began:.3f} s"
    result = _names(request.found) if request.kind == "list" else f"done for member {request.member_id:x}"
    return f"{request.kind} by {request.asked}, {when}: {result}; possible was {' or '.join(map(_names, possible))}"


def _names(members: MemberList) -> str:
    return "(" + ", ".join(sorted(map(str, members))) + ")"
