# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Properties of the plan from any cluster to any membership.

The moves are replayed on a simple independent model of which members vote and run. This exposes errors in the planner's
projections.
"""

from __future__ import annotations

from dataclasses import dataclass, replace

from ansible_collections.quorum.etcd.plugins.module_utils._core.deploy.convergence import DesiredMember, plan_moves
from ansible_collections.quorum.etcd.plugins.module_utils._core.deploy.move import START, Move
from ansible_collections.quorum.etcd.plugins.module_utils._core.state.model import Cluster, Member
from ansible_collections.quorum.etcd.plugins.module_utils._core.state.quorum import NOT_FOLLOWING, diagnosis
from ansible_collections.quorum.etcd.plugins.module_utils._core.state.steps import (
    ADD_LEARNER,
    MOVE_LEADER,
    PROMOTE,
    REMOVE,
    UPDATE_PEER_URLS,
)
from hypothesis import event, given
from hypothesis import strategies as st

from tests.unit.plugins.module_utils._core.anything import (
    any_desired_sets,
    clean_desired_sets,
    clusters,
    healthy_clusters,
)
from tests.unit.plugins.module_utils._core.clusters import cluster as build
from tests.unit.plugins.module_utils._core.clusters import healthy


@dataclass
class ModelMember:
    """One member while the moves are replayed."""

    member_id: int
    name: str
    peer_urls: tuple[str, ...]
    votes: bool
    runs: bool


def runs(cluster: Cluster, member: Member) -> bool:
    """A member that only lacks a leader counts as running: it gets one once enough members start."""
    found = diagnosis(cluster, member)
    return found is None or (found.kind == NOT_FOLLOWING and not cluster.leader_id)


class Replay:
    """The model cluster. Every move must be possible and preserve quorum."""

    def __init__(self, cluster: Cluster) -> None:
        self.seats = [
            ModelMember(one.member_id, one.name, one.peer_urls, one.is_voter, runs(cluster, one))
            for one in cluster.members
        ]
        self.leader_id = cluster.leader_id
        self.had_quorum = self.has_quorum

    @property
    def voters(self) -> list[ModelMember]:
        return [seat for seat in self.seats if seat.votes]

    @property
    def has_quorum(self) -> bool:
        return sum(seat.runs for seat in self.voters) > len(self.voters) // 2

    def make(self, move: Move) -> None:
        {
            ADD_LEARNER: self.add,
            START: self.start,
            PROMOTE: self.promote,
            UPDATE_PEER_URLS: self.update,
            MOVE_LEADER: self.move_leader,
            REMOVE: self.remove,
        }[move.action](move)
        assert self.voters
        assert self.has_quorum or not self.had_quorum or move.action == START
        self.had_quorum = self.has_quorum

    def seat(self, move: Move) -> ModelMember:
        found = [
            one
            for one in self.seats
            if (one.member_id == move.member_id if move.member_id else one.name == move.name and not one.member_id)
        ]
        assert len(found) == 1, "the move is about one member that is there"
        return found[0]

    def add(self, move: Move) -> None:
        assert all(seat.votes and seat.name for seat in self.seats), "nobody else is on the way in"
        assert not {url for seat in self.seats for url in seat.peer_urls} & set(move.peer_urls)
        self.seats.append(ModelMember(0, move.name, move.peer_urls, False, False))

    def start(self, move: Move) -> None:
        seat = self.seat(move)
        assert not seat.runs
        seat.runs, seat.name = True, seat.name or move.name

    def promote(self, move: Move) -> None:
        seat = self.seat(move)
        assert not seat.votes
        # The run waits for it to catch up, whatever its lag.
        seat.votes = seat.runs = True

    def update(self, move: Move) -> None:
        seat = self.seat(move)
        assert not {url for other in self.seats if other is not seat for url in other.peer_urls} & set(move.peer_urls)
        seat.peer_urls = move.peer_urls

    def move_leader(self, move: Move) -> None:
        seat = self.seat(move)
        assert seat.votes
        assert seat.runs
        self.leader_id = move.member_id

    def remove(self, move: Move) -> None:
        assert move.member_id != self.leader_id or not move.member_id, "the leader has handed over"
        self.seats.remove(self.seat(move))


def has_converged(replay: Replay, desired: tuple[DesiredMember, ...]) -> bool:
    """Whether exactly the desired members exist, all running and voting."""
    there = sorted((seat.name, seat.peer_urls, seat.votes and seat.runs) for seat in replay.seats)
    return there == sorted((one.name, one.peer_urls, True) for one in desired)


def as_observed(replay: Replay, cluster: Cluster) -> Cluster:
    """The model's final state as an observed cluster."""
    seats = [replace(seat, member_id=seat.member_id or 0xB00 + n) for n, seat in enumerate(replay.seats)]
    return build(
        *(healthy(seat.name, list(seat.peer_urls), seat.member_id) for seat in seats),
        version=cluster.statuses[0].version,
    )


def replayed(cluster: Cluster, way: tuple[Move, ...]) -> Replay:
    assert all(move.refusal is None for move in way[:-1]), "only the last move can be a refused one"
    replay = Replay(cluster)
    for move in way:
        if move.refusal is None:
            replay.make(move)
    return replay


@given(healthy_clusters(), clean_desired_sets())
def test_any_healthy_cluster_converges(cluster, desired):
    way = plan_moves(cluster, desired)
    event(f"{len(way) // 5 * 5} moves or more")
    assert [move.refusal for move in way if move.refusal] == []
    replay = replayed(cluster, way)
    assert has_converged(replay, desired)
    assert plan_moves(as_observed(replay, cluster), desired) == ()


@given(healthy_clusters(), clean_desired_sets())
def test_voter_count_stays_within_bounds(cluster, desired):
    """At most one above the larger, for an addition before a removal; never below the smaller."""
    replay, sizes = Replay(cluster), [len(cluster.voters)]
    for move in plan_moves(cluster, desired):
        replay.make(move)
        sizes.append(len(replay.voters))
    assert min(sizes) >= min(len(desired), len(cluster.voters))
    assert max(sizes) <= max(len(desired) + 1, len(cluster.voters) + 1)


@given(healthy_clusters())
def test_converged_cluster_needs_no_moves(cluster):
    desired = tuple(DesiredMember(one.name, one.peer_urls) for one in cluster.voters)
    assert [move for move in plan_moves(cluster, desired) if move.action != REMOVE] == []
    assert plan_moves(cluster, desired, remove_unlisted=False) == ()


@given(clusters(), any_desired_sets(), st.booleans())
def test_any_cluster_converges_or_is_refused(cluster, desired, remove_unlisted):
    """Planning terminates and preserves quorum, despite failures and duplicate names or addresses."""
    way = plan_moves(cluster, desired, remove_unlisted)
    replay = replayed(cluster, way)
    blocked = way[-1].refusal if way else None
    event(blocked.code if blocked else "arrived")
    if blocked is None and remove_unlisted:
        names_and_urls = sorted((seat.name, seat.peer_urls) for seat in replay.seats)
        assert names_and_urls == sorted((one.name, one.peer_urls) for one in desired)
        assert all(seat.votes for seat in replay.seats)
    if blocked is None and not remove_unlisted:
        wanted = {one.name for one in desired}
        assert wanted <= {seat.name for seat in replay.seats}
    if not remove_unlisted:
        lost = {one.name for one in desired if one.has_data is False}
        assert all(move.name in lost for move in way if move.action == REMOVE and move.refusal is None)
