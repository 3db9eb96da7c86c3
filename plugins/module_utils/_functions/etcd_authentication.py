# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""etcd_authentication: enables authentication."""

from __future__ import annotations

import typing as t
from dataclasses import replace

from .._core.deploy.authentication import ROOT, diff_text
from .._core.output.report import step_data
from .._core.state.steps import Step
from .._operations.admin.authentication import enable_authentication
from .._operations.cluster.endpoint_pool import EndpointPool
from .arguments import ACCEPT, CONNECTION, CONNECTION_TOGETHER, WAIT, connection_of
from .etcd_module import EtcdModule
from .results import Result, run_module


def main() -> None:
    module = EtcdModule(
        argument_spec={
            "state": {"type": "str", "choices": ["enabled"], "default": "enabled"},
            "root_password": {"type": "str", "required": True, "no_log": True},
            **ACCEPT,
            **CONNECTION,
            **WAIT,
        },
        required_together=CONNECTION_TOGETHER,
        supports_check_mode=True,
    )
    run_module(module, lambda: enable(module.params, module.check_mode))


def enable(params: t.Mapping[str, t.Any], check_mode: bool) -> Result:
    """Enables authentication. Raises ApplyFailed, Refused, EtcdError, InvalidEndpoint."""
    connection = replace(connection_of(params), username=ROOT, password=params["root_password"])
    with EndpointPool(connection) as pool:
        outcome = enable_authentication(pool, frozenset(params["accept"]), params["wait_timeout"], check_mode)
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
