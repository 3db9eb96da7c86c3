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
from .arguments import ACCEPT, CONNECTION, CONNECTION_TOGETHER, WAIT, connection_of
from .etcd_module import EtcdModule
from .outcome import outcome_data
from .results import Result, run_module


def main() -> None:
    module = EtcdModule(
        argument_spec={
            "state": {"type": "str", "choices": ["stoppable", "running", "started"], "required": True},
            "name": {"type": "str"},
            **ACCEPT,
            **CONNECTION,
            **WAIT,
        },
        required_if=[["state", "stoppable", ["name"]]],
        required_together=CONNECTION_TOGETHER,
        supports_check_mode=True,
    )
    run_module(module, lambda: pass_gate(module.params, module.check_mode))


def pass_gate(params: t.Mapping[str, t.Any], check_mode: bool) -> Result:
    """Waits for `state`, such as until a member can stop safely. Raises ApplyFailed, EtcdError, InvalidEndpoint."""
    goal = Goal(params["state"], Identity(name=params["name"] or ""), accept=frozenset(params["accept"]))
    with EndpointPool(connection_of(params)) as pool:
        if params["state"] != STOPPABLE:
            wait_for_response(pool, params["wait_timeout"])
        outcome = apply(
            pool,
            goal,
            wait_timeout=params["wait_timeout"],
            stall_timeout=params["stall_timeout"],
            check_mode=check_mode,
        )
    status = outcome.after.status_of(outcome.target.member_id) if outcome.target else None
    version = status.version if status else None
    return {**outcome_data(outcome, check_mode), "version": version}
