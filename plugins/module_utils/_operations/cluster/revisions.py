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
_RESPONSES, _ROUND_SECONDS = 10, 0.2
# Under load, a difference can be proven only between two responses that fewer writes separate.
_CONFIRMATION_ROUNDS = 20


def compare_revisions(pool: EndpointPool, cluster: Cluster) -> list[Finding]:
    """The first round only raises a suspicion. Further ones, for up to one request timeout, prove or dismiss it."""
    latest, errors = _read_each(pool, consistency.members_to_read(cluster))
    unproven = consistency.revision_suspects(latest) | consistency.revision_conflicts(latest)
    readings: dict[int, list[Status]] = {}
    deadline = time.monotonic() + pool.connection.request_timeout
    for _round in range(_CONFIRMATION_ROUNDS):
        if not unproven or time.monotonic() > deadline:
            break
        latest, failed = _read_each(pool, list(latest))
        errors.update(failed)
        readings = {number: [*readings.get(number, ()), *some] for number, some in latest.items()}
        suspects, conflicts = consistency.revision_suspects(latest), consistency.revision_conflicts(readings)
        # Entries that are no writes raise suspicions too, but not the same in each round.
        unproven = suspects - conflicts if conflicts else suspects & unproven
    found = list(consistency.revision_differences(cluster, readings))
    if unproven and not found:
        found.append(consistency.REVISIONS_UNSETTLED)
    return [*found, *(consistency.revision_unread(name_of(cluster, number), error) for number, error in errors.items())]


def _read_each(pool: EndpointPool, members: t.Sequence[int]) -> tuple[consistency.Readings, dict[int, str]]:
    deadline = time.monotonic() + _ROUND_SECONDS

    def read(endpoint: Endpoint) -> list[Status]:
        found = [endpoint.status(), endpoint.status()]
        while len(found) < _RESPONSES and time.monotonic() < deadline:
            found.append(endpoint.status())
        return found

    endpoints = [pool.at(pool.url_of[number]) for number in members]
    readings, errors = {}, {}
    for number, result in zip(members, query_each(endpoints, read, _ROUND_SECONDS + pool.connection.request_timeout)):
        pool.record_result(pool.url_of[number], result.error)
        # Behind a load balancer, other members respond too.
        own = [status for status in result.value or () if status.member_id == number]
        if len(own) > 1:
            readings[number] = own
        else:
            errors[number] = result.error.message if result.error else "a different member now responds at its URL"
    return readings, errors
