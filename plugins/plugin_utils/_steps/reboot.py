# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The steps around the reboot of one host."""

from __future__ import annotations

from ...module_utils._core.refusals.failure import RESTART_FAILED, Failure
from ...module_utils._core.role.existing.neighbors import running_units
from ...module_utils._core.role.existing.startable import check_disks_of
from ...module_utils._core.role.run.pending import has_dependents
from ...module_utils._functions import member_service
from .._call import Call
from .._scope import MOVE_HOST, writes
from .._step import Result, Step
from . import lease
from .hosts import brief_inspection, inspection_call
from .members import gate_call, unit_of


def _await_stoppable(step: Step) -> Result:
    """Waits until the cluster can spare the member, and refuses if it may then be unable to start again."""
    run = step.run
    gate = gate_call(step, "stoppable", run.member_name, accept=run.options["accept"])
    # The plan may be several reboots old, and the disks and data can also change during the wait.
    result, observed = step.calls(gate, inspection_call(brief_inspection(run)))
    step.require(check_disks_of(run.updated(observed=observed), [run.member_name]))
    return result


@writes(MOVE_HOST)
def before_hook(step: Step) -> Result:
    """Waits until the cluster can spare the member, if the user's own tasks precede the reboot.

    Those tasks may stop etcd, for example by updating a package.
    """
    step.when(step.run.options["before_reboot_tasks"], "etcd_cluster_before_reboot_tasks is set")
    return _await_stoppable(step)


@writes(MOVE_HOST)
def before(step: Step) -> Result:
    """Waits until the cluster can spare the member, and records the dependent units to start after the reboot."""
    result = _await_stoppable(step)
    if has_dependents(step.run):
        step.call(Call(member_service.record_dependents, service=step.run.options["service"]))
    return result


@writes(MOVE_HOST)
def after(step: Step) -> Result:
    """Waits until the member, its dependent units and any other etcd on the host run again after the reboot."""
    run = step.run
    # The reboot has cleared the lease.
    lease.renew(step, force=True)
    calls: list[Call[Result]] = []
    if run.desired["unit"] and not run.observed["service"]["enabled"]:
        calls.append(Call(member_service.start, **unit_of(run)))
    calls.append(gate_call(step, "running", run.member_name).with_args(stall_timeout=run.options["stall_timeout"]))
    if has_dependents(run):
        calls.append(
            Call(
                member_service.start_dependents,
                service=run.options["service"],
                wait_timeout=run.options["wait_timeout"],
            )
        )
    step.calls(*calls)
    for unit in running_units(run):
        # This joins the start at boot, and waits until the unit is ready.
        command = ("timeout", str(max(run.options["wait_timeout"], 1)), "systemctl", "start", unit)
        if step.command(*command, required=False)["rc"]:
            message = (
                f"{unit} ran on {run.host} before the reboot, and has not returned. Another reboot could cost its "
                "cluster the quorum"
            )
            next_step = f"Check journalctl --unit {unit}, and run the playbook for the remaining members."
            step.fail(Failure(RESTART_FAILED, message, next_step))
    return {}
