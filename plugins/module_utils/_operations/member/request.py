# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Sends one step to a suitable endpoint and waits for it to propagate."""

from __future__ import annotations

import typing as t

from ..._client import errors
from ..._client.errors import EtcdError
from ..._client.queries import query_each
from ..._core.state import steps
from ..._core.state.model import Cluster, Member, MemberList
from ..._core.state.peer_urls import comparable_urls
from ..._core.state.quorum import is_healthy
from ..._core.state.steps import Step
from ..cluster.endpoint_pool import EndpointPool
from ..cluster.waiting import Clock

if t.TYPE_CHECKING:
    from ..._client.endpoint import Endpoint

PROPAGATION_TIMEOUT_SECONDS = 5.0
_POLL_SECONDS = 0.02


def endpoint_for(pool: EndpointPool, cluster: Cluster, step: Step, attempt: int = 0) -> Endpoint | None:
    """Chooses the endpoint for a step: preferably the leader, and never the member being removed.

    Retries rotate through the other voting members, because each judges cluster health by its own connections.
    Unhealthy members are used only if none is healthy: a cluster-wide alarm does not prevent membership changes.
    """
    voters = [voter for voter in _remaining_members(pool, cluster, step) if voter.is_voter]
    if not voters:
        return None
    voters.sort(key=lambda voter: (voter.member_id != cluster.leader_id, voter.member_id))
    if step.action in (steps.MOVE_LEADER, steps.PROMOTE):
        # Some etcd versions accept these only on the leader, and an alarm does not block them.
        return pool.member(voters[0].member_id)
    healthy_voters = [voter for voter in voters if is_healthy(cluster, voter)]
    eligible = healthy_voters or voters
    return pool.member(eligible[attempt % len(eligible)].member_id)


def _remaining_members(pool: EndpointPool, cluster: Cluster, step: Step) -> list[Member]:
    """Returns the members that have an endpoint, except the member that the step removes."""
    members = [member for member in cluster.members if pool.member(member.member_id)]
    if step.action == steps.REMOVE:
        return [member for member in members if member.member_id != step.member_id]
    return members


def request(endpoint: Endpoint, step: Step) -> None:
    """Sends the one mutating call of a step. Raises EtcdError."""
    _REQUESTS[step.action](endpoint, step)


_REQUESTS: t.Mapping[str, t.Callable[[Endpoint, Step], t.Any]] = {
    steps.ADD_LEARNER: lambda endpoint, step: endpoint.member_add(step.peer_urls, is_learner=True),
    steps.ADD_VOTER: lambda endpoint, step: endpoint.member_add(step.peer_urls, is_learner=False),
    steps.UPDATE_PEER_URLS: lambda endpoint, step: endpoint.member_update(step.member_id, step.peer_urls),
    steps.PROMOTE: lambda endpoint, step: endpoint.member_promote(step.member_id),
    steps.MOVE_LEADER: lambda endpoint, step: endpoint.move_leader(step.member_id),
    steps.REMOVE: lambda endpoint, step: endpoint.member_remove(step.member_id),
}


def wait_for_propagation(pool: EndpointPool, cluster: Cluster, step: Step, clock: Clock) -> str:
    """Waits until every responding member has applied the step. Returns a warning on timeout, otherwise "".

    A joining member exits with "member count is unequal" if it queries a member that has not applied its addition (etcd
    issue 14174). A promoted member responds "not supported for learner" until it has applied its promotion.
    """
    watched = _remaining_members(pool, cluster, step)
    deadline = clock.monotonic() + min(PROPAGATION_TIMEOUT_SECONDS, pool.connection.request_timeout)
    while True:
        behind = _lagging_members(pool, watched, step)
        if not behind:
            return ""
        if clock.monotonic() >= deadline:
            return f"The request to {step} succeeded, but has not propagated to {', '.join(behind)} yet."
        clock.sleep(_POLL_SECONDS)


def _lagging_members(pool: EndpointPool, watched: list[Member], step: Step) -> list[str]:
    """Returns the labels of the members that have not applied the step yet."""
    endpoints = [pool.at(pool.url_of[member.member_id]) for member in watched]
    responses = query_each(
        endpoints, lambda endpoint: _HAS_APPLIED[step.action](endpoint, step), pool.connection.request_timeout
    )
    lagging = []
    for member, response in zip(watched, responses):
        pool.record_result(pool.url_of[member.member_id], response.error)
        if not response.value and not _is_unreachable(response.error):
            lagging.append(member.label)
    return lagging


def _is_unreachable(error: EtcdError | None) -> bool:
    """Returns whether the error means that the member cannot be queried.

    Unreachable members are not awaited: their health is checked before and after the step.
    """
    return error is not None and error.code != errors.NOT_FOR_LEARNER


def _local_member_list(endpoint: Endpoint) -> MemberList:
    return endpoint.member_list(linearizable=False)


def _has_peer_urls(endpoint: Endpoint, step: Step) -> bool:
    if endpoint.status().is_learner:
        return True  # a learner does not serve the member list
    return any(
        comparable_urls(member.peer_urls) == comparable_urls(step.peer_urls)
        for member in _local_member_list(endpoint).members
    )


def _has_promotion(endpoint: Endpoint, step: Step) -> bool:
    status = endpoint.status()
    if status.is_learner:
        return status.member_id != step.member_id
    return any(
        member.member_id == step.member_id and member.is_voter for member in _local_member_list(endpoint).members
    )


def _has_removal(endpoint: Endpoint, step: Step) -> bool:
    if endpoint.status().is_learner:
        return True
    return all(member.member_id != step.member_id for member in _local_member_list(endpoint).members)


def _has_new_leader(endpoint: Endpoint, step: Step) -> bool:
    return endpoint.status().leader_id == step.member_id


_HAS_APPLIED: t.Mapping[str, t.Callable[[Endpoint, Step], bool]] = {
    steps.ADD_LEARNER: _has_peer_urls,
    steps.ADD_VOTER: _has_peer_urls,
    steps.UPDATE_PEER_URLS: _has_peer_urls,
    steps.PROMOTE: _has_promotion,
    steps.MOVE_LEADER: _has_new_leader,
    steps.REMOVE: _has_removal,
}
