# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The options and return values that the maintenance modules share."""

from __future__ import annotations

import contextlib
import typing as t

from .._core.health.space import Room, Space
from .._core.member.plan import Verdict
from .._core.output.report import cluster_data, step_data
from .._core.state.model import Cluster
from .._core.state.steps import Step
from .._operations.admin.maintenance import Outcome
from .._operations.data.key_usage import usage_reader
from .._operations.lease.lease_file import DIRECTORY
from .._operations.lease.lease_renewal import LeaseRenewal
from .results import Result, freed_data, waits_data

Planner = t.Callable[[Cluster, t.Sequence[Step]], Verdict]

LEASE: dict[str, dict[str, t.Any]] = {
    "lease": {
        "type": "dict",
        "options": {
            "name": {"type": "str", "required": True},
            "run_id": {"type": "str", "required": True},
            "directory": {"type": "path", "default": DIRECTORY},
        },
    }
}
DISKS: dict[str, dict[str, t.Any]] = {
    "disks": {
        "type": "list",
        "elements": "dict",
        "options": {
            "name": {"type": "str", "required": True},
            "path": {"type": "str", "required": True},
            "free": {"type": "int", "required": True},
        },
    }
}


def with_space_check(params: t.Mapping[str, t.Any], plan: Planner) -> Planner:
    """Returns a planner that also checks whether the members have enough space for the planned steps."""
    disks = None if params.get("disks") is None else [Room(**disk) for disk in params["disks"]]
    space = Space(disks, usage_reader(params.get("data_dir")), params["accept"])
    return lambda cluster, done: space.check_plan(plan(cluster, done), cluster, done)


@contextlib.contextmanager
def under_lease(params: t.Mapping[str, t.Any], check_mode: bool, plan: Planner) -> t.Iterator[Planner]:
    """Keeps renewing the run lease in the option `lease`, and yields a planner that raises Refused once it is lost."""
    if check_mode or not params["lease"]:
        yield plan
        return
    with LeaseRenewal(**params["lease"]) as renewal:

        def plan_while_held(cluster: Cluster, done: t.Sequence[Step]) -> Verdict:
            renewal.require()
            return plan(cluster, done)

        yield plan_while_held


def maintenance_data(outcome: Outcome, check_mode: bool) -> Result:
    """Returns the result fields that etcd_alarm and etcd_defrag share."""
    changes = outcome.plan.steps if check_mode else outcome.done
    return {
        "changed": bool(changes),
        **cluster_data(outcome.after),
        "plan": [step_data(step) for step in outcome.plan.steps],
        "done": [step_data(step) for step in outcome.done],
        "defragmented": freed_data(outcome.freed),
        "waits": waits_data(outcome.waits),
        "warnings": list(outcome.warnings),
    }


def check_mode_diff(outcome: Outcome, check_mode: bool) -> str:
    """Returns a diff line for each step that check mode skips; empty outside check mode."""
    if not check_mode:
        return ""
    # The space that the steps would free is unknown until they run.
    return "".join(f"would {step}\n" for step in outcome.plan.steps)
