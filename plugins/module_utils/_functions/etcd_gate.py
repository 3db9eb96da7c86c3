# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""etcd_gate: waits until a rolling change can take its next step."""

from __future__ import annotations

import typing as t

from .._core.member.identity import Identity
from .._core.member.plan import STOPPABLE, Goal
from .._operations.cluster.endpoint_pool import EndpointPool
from .._operations.cluster.startup import wait_for_response
from .._operations.member.apply import apply
from .connection import connection_of
from .outcome import MemberOutcome, outcome_data

if t.TYPE_CHECKING:
    from .._core.records.connection import ConnectionOptions


class GateResult(MemberOutcome):
    """The result of etcd_gate."""

    # The etcd version that the member runs; None if it does not respond.
    version: str | None


def pass_gate(
    *,
    connection: ConnectionOptions,
    state: str,
    name: str = "",
    accept: t.Sequence[str] = (),
    wait_timeout: float = 120.0,
    stall_timeout: float = 60.0,
    check_mode: bool = False,
) -> GateResult:
    """Waits for `state`, such as until a member can stop safely. Raises ApplyFailed, EtcdError, InvalidEndpoint."""
    goal = Goal(state, Identity(name=name), accept=frozenset(accept))
    with EndpointPool(connection_of(connection)) as pool:
        if state != STOPPABLE:
            wait_for_response(pool, wait_timeout)
        outcome = apply(pool, goal, wait_timeout=wait_timeout, stall_timeout=stall_timeout, check_mode=check_mode)
    status = outcome.after.status_of(outcome.target.member_id) if outcome.target else None
    version = status.version if status else None
    return {**outcome_data(outcome, check_mode), "version": version}
