# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The arguments and return values that etcd_alarm and etcd_defrag share."""

from __future__ import annotations

import contextlib
import typing as t

from .._core.health.space import Room, Space
from .._core.member.plan import Verdict
from .._core.output.report import cluster_data, step_data
from .._core.records.cluster import ClusterData, Defragmented, Maintained
from .._core.state.model import Cluster
from .._core.state.steps import Step
from .._operations.admin.maintenance import Outcome
from .._operations.data.key_usage import usage_reader
from .._operations.lease.lease_renewal import LeaseRenewal
from .waits import freed_data, waits_data

if t.TYPE_CHECKING:
    from .._core.refusals.advice import Text
    from .results import Result

Planner = t.Callable[[Cluster, t.Sequence[Step]], Verdict]


class LeaseOption(t.TypedDict):
    """The lease that a playbook run holds on this host."""

    name: str
    run_id: str
    directory: str


class DiskOption(t.TypedDict):
    """The free bytes on a file system of the member `name`."""

    name: str
    path: str
    free: int


class MaintenanceOutcome(Maintained, ClusterData):
    """The cluster after its maintenance, and the steps planned and done."""

    waits: list[Result]
    warnings: list[Text]


def with_space_check(
    plan: Planner, disks: t.Sequence[DiskOption] | None, accept: t.Sequence[str], data_dir: str = ""
) -> Planner:
    """Returns a planner that also checks whether the members have enough space for the planned steps."""
    rooms = None if disks is None else [Room(**disk) for disk in disks]
    space = Space(rooms, usage_reader(data_dir), accept)
    return lambda cluster, done: space.check_plan(plan(cluster, done), cluster, done)


@contextlib.contextmanager
def under_lease(lease: LeaseOption | None, check_mode: bool, plan: Planner) -> t.Iterator[Planner]:
    """Keeps renewing the run's lease, if any, and yields a planner that raises Refused once it is lost."""
    if check_mode or not lease:
        yield plan
        return
    with LeaseRenewal(**lease) as renewal:

        def plan_while_held(cluster: Cluster, done: t.Sequence[Step]) -> Verdict:
            renewal.require()
            return plan(cluster, done)

        yield plan_while_held


def maintenance_data(outcome: Outcome, check_mode: bool) -> MaintenanceOutcome:
    """Returns the result fields that etcd_alarm and etcd_defrag share."""
    changes = outcome.plan.steps if check_mode else outcome.done
    return {
        "changed": bool(changes),
        **cluster_data(outcome.after),
        "plan": [step_data(step) for step in outcome.plan.steps],
        "done": [step_data(step) for step in outcome.done],
        "defragmented": t.cast(t.List[Defragmented], freed_data(outcome.freed)),
        "waits": waits_data(outcome.waits),
        "warnings": list(outcome.warnings),
    }


def check_mode_diff(outcome: Outcome, check_mode: bool) -> str:
    """Returns a diff line for each step that check mode skips; empty outside check mode."""
    if not check_mode:
        return ""
    # The space that the steps would free is unknown until they run.
    return "".join(f"would {step}\n" for step in outcome.plan.steps)
