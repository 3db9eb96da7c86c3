# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Hypothesis strategies for clusters and goals."""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import replace

from ansible_collections.quorum.etcd.plugins.module_utils._core.deploy.convergence import DesiredMember
from ansible_collections.quorum.etcd.plugins.module_utils._core.member.identity import Identity
from ansible_collections.quorum.etcd.plugins.module_utils._core.member.plan import ABSENT, PRESENT, PROMOTED, Goal
from ansible_collections.quorum.etcd.plugins.module_utils._core.state.model import Cluster, Member
from hypothesis import strategies as st

from tests.unit.plugins.module_utils._core.clusters import (
    Host,
    alarmed,
    cluster,
    dead,
    dead_learner,
    healthy,
    lagging,
    leaderless,
    learner,
    reached,
    unreached,
    unstarted,
    unstarted_learner,
    url,
)

RELEASES = ("3.3.25", "3.4.45", "3.5.16", "3.5.19", "3.5.29", "3.5.30", "3.5.33", "3.6.10", "3.6.14", "3.7.1")
# One letter per member, so that a cluster is a short string that is quick to draw and shrinks well.
MAKERS: dict[str, Callable[[str], Host]] = {
    "h": healthy,
    "d": dead,
    "a": alarmed,
    "l": lagging,
    "o": leaderless,
    "u": unstarted,
    "L": learner,
    "B": lambda name: learner(name, lag=9000, live=False),
    "C": lambda name: learner(name, live=False),
    "D": dead_learner,
    "U": unstarted_learner,
}
UNHEALTHY = "daloud"
LEARNERS = ("", "", "", "", "", "L", "L", "B", "C", "D", "U", "LU")
PROBES = ((), reached(url(77)), unreached(url(77)))


@st.composite
def member_letters(draw: st.DrawFn) -> str:
    """A string of member letters. Most have quorum, because the planner refuses everything without it."""
    size, unhealthy, kinds, learners = draw(
        st.tuples(
            st.integers(1, 8),
            st.integers(0, 7),
            st.tuples(*[st.sampled_from(UNHEALTHY)] * 4),
            st.sampled_from(LEARNERS),
        )
    )
    spare = (size - 1) // 2
    faults = spare + 1 if unhealthy == 7 else min(unhealthy, spare) if unhealthy < 4 else 0
    return "h" * (size - faults) + "".join(kinds[:faults]) + learners


@st.composite
def clusters(draw: st.DrawFn) -> Cluster:
    """1 to 8 voting members and 0 to 2 learners, with any state, version and leader. Two may share a name."""
    hosts = [MAKERS[letter](f"m{n}") for n, letter in enumerate(draw(member_letters()), 1)]
    variant, leader, release, probes = draw(
        st.tuples(st.integers(0, 9), st.integers(0, 7), st.sampled_from(RELEASES), st.sampled_from(PROBES))
    )
    if variant == 9:
        hosts[-1] = with_name(hosts[-1], hosts[0].record.name)
    if variant % 4 == 1:
        hosts[0] = with_second_url(hosts[0])
    observed = cluster(*hosts, version=release, authenticated=variant % 2 == 0, probes=probes)
    followers = [
        voter for voter in observed.voters if (status := observed.status_of(voter.member_id)) and status.leader_id
    ]
    return led_by(observed, followers[leader % len(followers)].member_id) if observed.leader_id else observed


def with_name(host: Host, name: str) -> Host:
    return replace(host, record=replace(host.record, name=name)) if host.record.name else host


def with_second_url(host: Host) -> Host:
    return replace(host, record=replace(host.record, peer_urls=(*host.record.peer_urls, url(101))))


def led_by(observed: Cluster, leader_id: int) -> Cluster:
    """Makes a member the leader and catches it up, because a leader has every committed entry."""
    newest = max(status.raft_index for status in observed.statuses)
    statuses = [replace(status, leader_id=leader_id) if status.leader_id else status for status in observed.statuses]
    caught_up = (
        replace(status, raft_index=newest, raft_applied_index=newest) if status.member_id == leader_id else status
        for status in statuses
    )
    return replace(observed, leader_id=leader_id, statuses=tuple(caught_up))


NON_MEMBER = Member(0xDEAD, "m77", (url(77),))
# The parts of an identity: the target's name, URLs and ID (n, u, i), another member's (N, U, I), or an unused address
# (w).
PARTS = ("n", "u", "i", "nu", "ni", "ui", "nui", "nw", "iw", "w", "niw", "nU", "nI", "N", "NI", "uI")
# (state, target, identity parts): common goals first, then arbitrary ones.
GOAL_SHAPES = (
    (PRESENT, "non_member", ("nu", "u")),
    (PROMOTED, "learner", ("n", "nu", "u", "i")),
    (ABSENT, "any", ("n", "nu", "u", "i")),
    (ABSENT, "leader", ("n", "nu", "u", "i")),
    (PRESENT, "any", ("nw", "iw")),
    (PRESENT, "any", PARTS),
    (PROMOTED, "any", PARTS),
    (ABSENT, "any", PARTS),
)


@st.composite
def goals(draw: st.DrawFn, observed: Cluster) -> Goal:
    """A goal for a member or non-member, selected by any part of its identity. It accepts no refusal codes."""
    topic, who, other, part, option = draw(
        st.tuples(
            st.sampled_from(GOAL_SHAPES),
            st.integers(0, 9),
            st.integers(0, 9),
            st.integers(0, len(PARTS) - 1),
            st.integers(0, 11),
        )
    )
    state, kind, choice = topic
    candidates = (*observed.members, NON_MEMBER)
    target = {
        "non_member": NON_MEMBER,
        "learner": next(iter(observed.learners), NON_MEMBER),
        "leader": observed.leader,
    }.get(kind) or candidates[who % len(candidates)]
    another, parts = candidates[other % len(candidates)], choice[part % len(choice)]
    name = target.name if "n" in parts else another.name if "N" in parts else ""
    urls = (
        target.peer_urls if "u" in parts else another.peer_urls if "U" in parts else (url(77),) if "w" in parts else ()
    )
    ids = (target.member_id,) if "i" in parts else (another.member_id,) if "I" in parts else ()
    return Goal(
        state,
        Identity(name or ("" if urls or ids else "m77"), tuple(sorted(urls)), ids),
        learner=option % 2 == 0,
        move_leader=option % 3 > 0,
        min_fault_tolerance=(0, 0, 1, 2)[option % 4],
    )


@st.composite
def situations(draw: st.DrawFn) -> tuple[Cluster, Goal]:
    """A cluster and a goal for it."""
    observed = draw(clusters())
    return observed, draw(goals(observed))


@st.composite
def healthy_clusters(draw: st.DrawFn) -> Cluster:
    """1 to 7 healthy voting members and an optional learner, on any version that supports learners."""
    size, leader, pending, release = draw(
        st.tuples(st.integers(1, 7), st.integers(0, 6), st.sampled_from("--LBDU"), st.sampled_from(RELEASES[1:]))
    )
    hosts = [healthy(f"m{n}") for n in range(1, size + 1)]
    joining = [MAKERS[pending]("m9")] if pending != "-" else []
    return cluster(*hosts, *joining, leader=hosts[leader % size].record.name, version=release)


KEPT = [(f"m{n}", n) for n in range(1, 10)]
MOVED = [(f"m{n}", n + 100) for n in range(1, 8)]
NEW = [(f"m{n}", n) for n in range(20, 26)]


@st.composite
def clean_desired_sets(draw: st.DrawFn) -> tuple[DesiredMember, ...]:
    """1 to 7 desired members, each unchanged, moved to a new address, or new."""
    pairs = draw(
        st.lists(st.sampled_from(KEPT + KEPT + MOVED + NEW), min_size=1, max_size=7, unique_by=lambda pair: pair[0])
    )
    return tuple(DesiredMember(name, (url(place),)) for name, place in pairs)


@st.composite
def any_desired_sets(draw: st.DrawFn) -> tuple[DesiredMember, ...]:
    """1 to 6 members of any name at any address, whose hosts may have lost their data."""
    rows = draw(
        st.lists(
            st.tuples(st.integers(1, 12), st.integers(1, 12), st.sampled_from((None, None, True, False))),
            min_size=1,
            max_size=6,
            unique_by=(lambda row: row[0], lambda row: row[1]),
        )
    )
    return tuple(DesiredMember(f"m{name}", (url(place),), has_data) for name, place, has_data in rows)
