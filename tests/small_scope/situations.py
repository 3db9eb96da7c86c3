# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Every cluster of a few members, up to the order of its members, and every goal that can be had there."""

from __future__ import annotations

import typing as t
from itertools import combinations_with_replacement, product

from ansible_collections.quorum.etcd.plugins.module_utils._core.member.identity import Identity
from ansible_collections.quorum.etcd.plugins.module_utils._core.member.plan import ABSENT, PRESENT, PROMOTED, Goal
from ansible_collections.quorum.etcd.plugins.module_utils._core.state import model

from .etcd import CONNECTED, IN_STEP, RELEASES, Cluster, Member, State, majority

NEW_ID = 99
NEW_URL = "http://10.0.0.99:2380"
_CLUSTER_ID = 0xC1
_NEWEST_INDEX = 1_000_000
_LAG = 10_000
ANSWERING = frozenset((State.RUNNING, State.BEHIND))
_KINDS = tuple(product((True, False), State))


class Situation(t.NamedTuple):
    """A cluster and a goal about its member `target_id`, 0 where a new one is to join. Where the goal is to give it new
    peer URLs, `is_reachable` says whether it listens there.
    """

    cluster: Cluster
    goal: Goal
    target_id: int = 0
    is_reachable: bool = True


def clusters(sizes: t.Iterable[int]) -> t.Iterator[Cluster]:
    """All of so many members that can be, and have a voter who answers; without one there is nothing to decide from."""
    for size in sizes:
        for kinds in combinations_with_replacement(_KINDS, size):
            members = tuple(Member(number, state, is_voter) for number, (is_voter, state) in enumerate(kinds, 1))
            if can_be(members) and any(member.is_voter and member.state in ANSWERING for member in members):
                yield from _led_and_released(members)


def can_be(members: tuple[Member, ...]) -> bool:
    """What is committed, a majority of the voters has."""
    voters = [member for member in members if member.is_voter]
    return sum(1 for voter in voters if voter.state is not State.BEHIND) >= majority(len(voters))


def _led_and_released(members: tuple[Member, ...]) -> t.Iterator[Cluster]:
    for release, is_strict in product(RELEASES, (True, False)):
        if not release.knows_learners and not all(member.is_voter for member in members):
            continue
        for leader_id in _leaders(members):
            yield Cluster(members, leader_id, release, is_strict)


def _leaders(members: tuple[Member, ...]) -> tuple[int, ...]:
    """One of each kind that can lead; 0, nobody, where there is no quorum."""
    voters = [member for member in members if member.is_voter]
    if sum(1 for voter in voters if voter.state in CONNECTED) < majority(len(voters)):
        return (0,)
    able = {voter.state: voter.member_id for voter in voters if voter.state in IN_STEP}
    return tuple(able.values()) or (0,)


def situations(cluster: Cluster) -> t.Iterator[Situation]:
    """Every goal: a newcomer as a learner or a voter; each kind of member promoted, removed, given new peer URLs."""
    for is_learner in (True, False):
        yield Situation(cluster, Goal(PRESENT, Identity("new", (NEW_URL,)), learner=is_learner))
    for member in _one_of_each_kind(cluster):
        itself = Identity(member_ids=(member.member_id,))
        yield Situation(cluster, Goal(PROMOTED, itself), member.member_id)
        for moves_leader, tolerance in product((True, False), (0, 1)):
            goal = Goal(ABSENT, itself, move_leader=moves_leader, min_fault_tolerance=tolerance)
            yield Situation(cluster, goal, member.member_id)
        for is_reachable in (True, False):
            goal = Goal(PRESENT, itself._replace(peer_urls=(NEW_URL,)))
            yield Situation(cluster, goal, member.member_id, is_reachable)


def _one_of_each_kind(cluster: Cluster) -> t.Iterable[Member]:
    kinds = {(member[1:], member.member_id == cluster.leader_id): member for member in cluster.members}
    return kinds.values()


def observed(situation: Situation) -> model.Cluster:
    """The cluster as our own client would see it, with what it proves for this goal."""
    cluster = situation.cluster
    answering = [member for member in cluster.members if member.state in ANSWERING]
    silent = [member for member in cluster.members if member not in answering]
    return model.Cluster(
        _CLUSTER_ID,
        tuple(_record(member) for member in cluster.members),
        tuple(_status(cluster, member) for member in answering),
        tuple(model.StatusError(member.member_id, "connection_refused", "refuses connections") for member in silent),
        cluster.leader_id,
        has_quorum=bool(cluster.leader_id),
        probes=(model.Probe(NEW_URL, situation.is_reachable),),
        live_learner_ids=tuple(
            member.member_id for member in cluster.members if member.state is State.RUNNING and not member.is_voter
        ),
    )


def _record(member: Member) -> model.Member:
    return model.Member(
        member.member_id,
        "" if member.state is State.UNSTARTED else f"m{member.member_id}",
        (f"http://10.0.0.{member.member_id}:2380",),
        is_learner=not member.is_voter,
    )


def _status(cluster: Cluster, member: Member) -> model.Status:
    index = _NEWEST_INDEX - (_LAG if member.state is State.BEHIND else 0)
    return model.Status(
        _CLUSTER_ID,
        member.member_id,
        cluster.release.version,
        cluster.leader_id,
        raft_index=index,
        raft_applied_index=index,
        is_learner=not member.is_voter,
    )
