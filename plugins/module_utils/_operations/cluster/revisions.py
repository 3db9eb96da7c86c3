# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# Note that this module util is **PRIVATE** to the collection. It can have breaking changes at any time.
# Do not use this from other collections or standalone plugins/modules!
"""Compares the members' revisions. This needs only their status, so it does not delay clients."""

from __future__ import annotations

import time
import typing as t

from ..._client.queries import query_each
from ..._core.diagnosis.finding import Finding
from ..._core.health import consistency
from ..._core.health.concerns import name_of
from ..._core.state.model import Cluster, Status
from .endpoint_pool import EndpointPool

if t.TYPE_CHECKING:
    from ..._client.endpoint import Endpoint


class _Round(t.NamedTuple):
    """The most responses to read from each member, and the time after which two are enough."""

    responses: int
    seconds: float


# Under load, a small difference shows only between two responses that few writes separate.
_SEARCH, _CONFIRMATION = _Round(20, 0.2), _Round(100, 1.0)


def compare_revisions(pool: EndpointPool, cluster: Cluster) -> list[Finding]:
    """Reports a difference only if a second round shows it too."""
    readings, errors = _read_each(pool, consistency.members_to_read(cluster), _SEARCH)
    if consistency.revision_conflicts(readings):
        readings, later_errors = _read_each(pool, list(readings), _CONFIRMATION)
        errors.update(later_errors)
    return [
        *consistency.revision_differences(cluster, readings),
        *(consistency.revision_unread(name_of(cluster, number), error) for number, error in errors.items()),
    ]


def _read_each(
    pool: EndpointPool, members: t.Sequence[int], limits: _Round
) -> tuple[consistency.Readings, dict[int, str]]:
    deadline = time.monotonic() + limits.seconds

    def read(endpoint: Endpoint) -> list[Status]:
        found = [endpoint.status(), endpoint.status()]
        while len(found) < limits.responses and time.monotonic() < deadline:
            found.append(endpoint.status())
        return found

    endpoints = [pool.at(pool.url_of[number]) for number in members]
    readings, errors = {}, {}
    for number, result in zip(members, query_each(endpoints, read, limits.seconds + pool.connection.request_timeout)):
        pool.record_result(pool.url_of[number], result.error)
        # Behind a load balancer, other members respond too.
        own = [status for status in result.value or () if status.member_id == number]
        if len(own) > 1:
            readings[number] = own
        else:
            errors[number] = result.error.message if result.error else "a different member now responds at its URL"
    return readings, errors
