# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""etcd_downgrade: manages the downgrade state of a cluster."""

from __future__ import annotations

import typing as t

from .._core.output.report import cluster_data, member_status_data, sorted_members, step_data
from .._core.records.cluster import Membership
from .._core.rollout import downgrade as rules
from .._core.state.versions import Minor
from .._operations.admin import downgrade
from .._operations.admin.downgrade import Outcome
from .._operations.cluster.endpoint_pool import EndpointPool
from .._operations.cluster.exceptions import Refused
from .advice import possible_advice
from .connection import connection_of
from .waits import waits_data

if t.TYPE_CHECKING:
    from .._core.records.cluster import MoveData
    from .._core.records.connection import ConnectionOptions
    from .results import Result


class DowngradeResult(Membership):
    """The result of etcd_downgrade. Its `members` include their status."""

    # The version to which a downgrade is enabled, if any.
    target: str | None
    plan: list[MoveData]
    done: list[MoveData]
    waits: list[Result]
    text: str
    diff: dict[str, str]


def ensure_downgrade(
    *,
    connection: ConnectionOptions,
    state: str = "enabled",
    release: str = "",
    wait_timeout: float = 120.0,
    check_mode: bool = False,
) -> DowngradeResult:
    """Validates, enables, cancels or waits for a downgrade. Raises ApplyFailed, Refused, EtcdError, InvalidEndpoint."""
    minor = rules.parse_target(release)
    if minor is None and state != "cancelled":
        raise Refused(rules.invalid_target(release))
    with possible_advice(), EndpointPool(connection_of(connection)) as pool:
        # Only a cancellation can lack a target version, and it ignores the placeholder.
        outcome = _OPERATIONS[state](pool, minor or (0, 0), wait_timeout, check_mode)
    return _downgrade_result(outcome, only_validates=state == "validated")


_OPERATIONS: t.Mapping[str, t.Callable[[EndpointPool, Minor, float, bool], Outcome]] = {
    "validated": lambda pool, minor, seconds, _check_mode: downgrade.enable(pool, minor, seconds, check_mode=True),
    "enabled": downgrade.enable,
    "cancelled": lambda pool, _minor, seconds, check_mode: downgrade.cancel(pool, seconds, check_mode),
    "finished": lambda pool, minor, seconds, _check_mode: downgrade.wait_for_end(pool, minor, seconds),
}


def _downgrade_result(outcome: Outcome, only_validates: bool) -> DowngradeResult:
    """Returns the result for an outcome. A validation reports the unchanged cluster, and no planned steps."""
    cluster = outcome.after
    steps = outcome.steps
    if only_validates:
        cluster = outcome.before
        steps = ()
    return {
        "changed": bool(steps),
        "target": cluster.downgrade_target or None,
        **cluster_data(cluster),
        "members": [member_status_data(cluster, member) for member in sorted_members(cluster)],
        "plan": [step_data(step) for step in steps],
        "done": [step_data(step) for step in outcome.done],
        "waits": waits_data(outcome.waits),
        "text": rules.outcome_text(cluster),
        "diff": {"before": rules.diff_text(outcome.before), "after": rules.diff_text(cluster)},
    }
