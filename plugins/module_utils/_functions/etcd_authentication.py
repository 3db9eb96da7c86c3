# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""etcd_authentication: enables authentication."""

from __future__ import annotations

import typing as t
from dataclasses import replace

from .._core.deploy.authentication import ROOT, diff_text
from .._core.output.report import step_data
from .._core.records.cluster import Enabled, MoveData
from .._core.state.steps import Step
from .._operations.admin.authentication import enable_authentication
from .._operations.cluster.endpoint_pool import EndpointPool
from .connection import connection_of

if t.TYPE_CHECKING:
    from .._core.records.connection import ConnectionOptions
    from .._core.refusals.advice import Text


class AuthenticationResult(Enabled):
    """The result of etcd_authentication."""

    enabled: bool
    users: list[str]
    plan: list[MoveData]
    done: list[MoveData]
    diff: dict[str, str]
    warnings: list[Text]


def enable(
    *,
    connection: ConnectionOptions,
    root_password: str,
    state: str = "enabled",
    accept: t.Sequence[str] = (),
    wait_timeout: float = 120.0,
    stall_timeout: float = 60.0,
    check_mode: bool = False,
) -> AuthenticationResult:
    """Enables authentication. Raises ApplyFailed, Refused, EtcdError, InvalidEndpoint."""
    # The module has these options, but there is only one state, and no wait for a learner.
    del state, stall_timeout
    with EndpointPool(replace(connection_of(connection), username=ROOT, password=root_password)) as pool:
        outcome = enable_authentication(pool, frozenset(accept), wait_timeout, check_mode)
    steps = [step_data(Step(step)) for step in outcome.plan.steps]
    return {
        "changed": bool(steps),
        "enabled": outcome.before.is_enabled or not check_mode,
        "password_changed": outcome.before.has_other_password,
        "users": list(outcome.after.users),
        "plan": steps,
        "done": [] if check_mode else steps,
        "diff": {"before": diff_text(outcome.before), "after": diff_text(outcome.after)},
        "warnings": list(outcome.plan.warnings),
    }
