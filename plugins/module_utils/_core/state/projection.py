# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Predicts the effect of a step on a cluster, and detects whether it has already been applied."""

from __future__ import annotations

import typing as t
from dataclasses import replace

from .model import NOSPACE, Cluster, Member
from .peer_urls import comparable_urls
from .quorum import alarms_of
from .steps import ADD_LEARNER, ADD_VOTER, MOVE_LEADER, PROMOTE, REMOVE, UPDATE_PEER_URLS, Step


def is_done(cluster: Cluster, step: Step) -> bool:
    """Returns whether the cluster already reflects the step, regardless of which run applied it."""
    target = cluster.member(step.member_id)
    wanted_urls = comparable_urls(step.peer_urls)
    is_added = any(comparable_urls(member.peer_urls) == wanted_urls for member in cluster.members)
    is_done_by_action = {
        ADD_LEARNER: is_added,
        ADD_VOTER: is_added,
        UPDATE_PEER_URLS: target is not None and comparable_urls(target.peer_urls) == wanted_urls,
        PROMOTE: target is not None and target.is_voter,
        MOVE_LEADER: cluster.leader_id == step.member_id,
        REMOVE: target is None,
    }
    return is_done_by_action[step.action]


def project(cluster: Cluster, step: Step) -> Cluster:
    """Returns the cluster as it would be immediately after the step. An added member has not started yet."""
    return _EFFECTS[step.action](cluster, step)


def project_all(cluster: Cluster, steps: tuple[Step, ...]) -> Cluster:
    """Returns the cluster as it would be after all steps."""
    for step in steps:
        cluster = project(cluster, step)
    return cluster


def _after_addition(cluster: Cluster, step: Step) -> Cluster:
    added = Member(member_id=step.member_id, peer_urls=step.peer_urls, is_learner=step.action == ADD_LEARNER)
    return replace(cluster, members=(*cluster.members, added))


def _after_update(cluster: Cluster, step: Step) -> Cluster:
    """Returns the cluster with a member's new peer URLs, assuming that the other members can reach them."""
    return replace(
        _with_changed_member(cluster, step.member_id, lambda member: replace(member, peer_urls=step.peer_urls)),
        links=tuple(link for link in cluster.links if link.target_id != step.member_id),
        disconnected_pairs=_disconnected_pairs_without(cluster, step.member_id),
    )


def _after_promotion(cluster: Cluster, step: Step) -> Cluster:
    return _with_changed_member(cluster, step.member_id, lambda member: replace(member, is_learner=False))


def _after_leader_move(cluster: Cluster, step: Step) -> Cluster:
    statuses = tuple(
        replace(status, leader_id=step.member_id) if status.leader_id == cluster.leader_id else status
        for status in cluster.statuses
    )
    return replace(cluster, leader_id=step.member_id, statuses=statuses)


def _after_removal(cluster: Cluster, step: Step) -> Cluster:
    return replace(
        cluster,
        members=tuple(member for member in cluster.members if member.member_id != step.member_id),
        statuses=tuple(status for status in cluster.statuses if status.member_id != step.member_id),
        status_errors=tuple(error for error in cluster.status_errors if error.member_id != step.member_id),
        links=tuple(link for link in cluster.links if step.member_id not in (link.source_id, link.target_id)),
        disconnected_pairs=_disconnected_pairs_without(cluster, step.member_id),
    )


def _disconnected_pairs_without(cluster: Cluster, member_id: int) -> tuple[tuple[int, int], ...]:
    return tuple(pair for pair in cluster.disconnected_pairs if member_id not in pair)


def _with_changed_member(cluster: Cluster, member_id: int, change: t.Callable[[Member], Member]) -> Cluster:
    return replace(
        cluster,
        members=tuple(change(member) if member.member_id == member_id else member for member in cluster.members),
    )


_EFFECTS: t.Mapping[str, t.Callable[[Cluster, Step], Cluster]] = {
    ADD_LEARNER: _after_addition,
    ADD_VOTER: _after_addition,
    UPDATE_PEER_URLS: _after_update,
    PROMOTE: _after_promotion,
    MOVE_LEADER: _after_leader_move,
    REMOVE: _after_removal,
}


def without_nospace(cluster: Cluster) -> Cluster:
    """Returns the cluster without its NOSPACE alarms.

    A member with this alarm counts as unhealthy, but it can still lead and be defragmented.
    """
    return without_alarms(cluster, NOSPACE)


def without_alarms(cluster: Cluster, kind: str) -> Cluster:
    """Returns the cluster as it would be once its alarms of one kind are disarmed."""
    alarms = tuple(alarm for alarm in alarms_of(cluster) if alarm.kind != kind)
    statuses = []
    for status in cluster.statuses:
        errors = tuple(error for error in status.errors if kind not in error)
        statuses.append(replace(status, errors=errors))
    return replace(cluster, alarms=alarms, statuses=tuple(statuses))
