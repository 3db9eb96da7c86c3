# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Compares the members' revisions. This needs only their status, so it does not delay clients."""

from __future__ import annotations

import time
import typing as t

from ..._client.queries import query_each
from ..._core.health import consistency
from ..._core.health.concerns import name_of
from ..._core.state.finding import Finding
from ..._core.state.model import Cluster, Status
from .endpoint_pool import EndpointPool

if t.TYPE_CHECKING:
    from ..._client.endpoint import Endpoint

# A round reads so many responses from each member, or at least two if it runs out of time.
_RESPONSES = 10
_ROUND_SECONDS = 0.2
# Under load, a difference can be proven only between two responses that fewer writes separate.
_CONFIRMATION_ROUNDS = 20


def compare_revisions(pool: EndpointPool, cluster: Cluster) -> list[Finding]:
    """Returns findings for the members whose revision conflicts with that of the others, or cannot be read.

    The first round of status requests only raises a suspicion. Further rounds, for up to one request timeout, prove or
    dismiss it.
    """
    latest, errors = _sample_statuses(pool, consistency.members_to_read(cluster))
    unproven = consistency.revision_suspects(latest) | consistency.revision_conflicts(latest)
    readings: dict[int, list[Status]] = {}
    deadline = time.monotonic() + pool.connection.request_timeout
    for _round in range(_CONFIRMATION_ROUNDS):
        if not unproven or time.monotonic() > deadline:
            break
        latest, new_errors = _sample_statuses(pool, list(latest))
        errors.update(new_errors)
        readings = {member_id: [*readings.get(member_id, ()), *statuses] for member_id, statuses in latest.items()}
        suspects = consistency.revision_suspects(latest)
        conflicts = consistency.revision_conflicts(readings)
        # Raft entries that write no key raise suspicions too, but not the same in each round.
        unproven = suspects - conflicts if conflicts else suspects & unproven
    findings = list(consistency.revision_differences(cluster, readings))
    if unproven and not findings:
        findings.extend(consistency.unsettled_revisions(cluster, unproven))
    for member_id, error in errors.items():
        findings.append(consistency.revision_unread(name_of(cluster, member_id), error))
    return findings


def _sample_statuses(pool: EndpointPool, member_ids: t.Sequence[int]) -> tuple[consistency.Readings, dict[int, str]]:
    """Reads each member's status several times. Returns the statuses and the error messages, both by member ID."""
    deadline = time.monotonic() + _ROUND_SECONDS

    def read(endpoint: Endpoint) -> list[Status]:
        statuses = [endpoint.status(), endpoint.status()]
        while len(statuses) < _RESPONSES and time.monotonic() < deadline:
            statuses.append(endpoint.status())
        return statuses

    endpoints = [pool.at(pool.url_of[member_id]) for member_id in member_ids]
    results = query_each(endpoints, read, _ROUND_SECONDS + pool.connection.request_timeout)
    readings = {}
    errors = {}
    for member_id, result in zip(member_ids, results):
        pool.record_result(pool.url_of[member_id], result.error)
        # Behind a load balancer, other members respond too.
        own_statuses = [status for status in result.value or () if status.member_id == member_id]
        if len(own_statuses) > 1:
            readings[member_id] = own_statuses
        elif result.error:
            errors[member_id] = result.error.message
        else:
            errors[member_id] = "a different member now responds at its URL"
    return readings, errors
