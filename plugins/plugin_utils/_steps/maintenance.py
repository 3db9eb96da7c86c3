# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The steps of `maintain`."""

from __future__ import annotations

from ...module_utils._core.diagnosis.diagnose import diagnose
from ...module_utils._core.diagnosis.observation import Observation
from ...module_utils._core.health.space import rooms_of
from ...module_utils._core.output.status_text import status_text
from ...module_utils._core.records.hosts import Disk
from ...module_utils._core.role.report.resolution import unresolved_findings
from .. import _leases
from .._action import Result
from .._scope import EACH_HOST, LEASED_HOST, QUERY_HOST, reads, writes
from .._step import Call, Step
from . import change, lease, members


@reads(QUERY_HOST)
def show_sizes(step: Step) -> Result:
    """Shows the members with their database sizes, and the findings that this run will not resolve."""
    status = step.call(step.etcd("etcd_cluster_info", expires_within_days=0))
    observed = Observation(status)
    return step.show(status_text(observed, unresolved_findings(step.run, status, diagnose(observed).findings)))


def _remove_leftovers_call(step: Step) -> Call:
    return Call("member_data", {**change.data_paths(step.run.of(step.host)), "remove_leftovers": True})


@writes(EACH_HOST)
def remove_leftovers(step: Step) -> Result:
    """Deletes the database copies of failed defragmentations. Returns the host's inspection with the new free space."""
    observed = step.run.maybe_observed
    disks: list[Disk] = observed["disks"] if observed else []
    step.when(
        any(disk["leftovers"] for disk in disks), "a defragmentation has left a copy of the database", keep=observed
    )
    result = step.call(_remove_leftovers_call(step))
    if result["changed"] and step.may_write:
        step.show(f"Deleted the copy of a failed defragmentation on {step.host}.")
    return {**step.run.observed, "disks": result["disks"]}


@writes(LEASED_HOST, renews_lease=False)
def clean_up(step: Step) -> Result:
    """Deletes the database copy that a defragmentation may have left, after the run has failed."""
    result = step.call(_remove_leftovers_call(step)._replace(required=False))
    if result.get("failed"):
        # A second failure would replace the cause of the first.
        step.warn(f"{step.host}: {result['msg']}")
    return {}


def _run_maintenance(step: Step, module: str, **args: object) -> Result:
    """Runs etcd_alarm or etcd_defrag, and passes it the run's lease and the free disk space of all members."""
    held = _leases.find(step.host)
    holder = None
    if held:
        # These modules renew the lease on their own host while they work.
        holder = {"name": held.service, "directory": held.directory, "run_id": lease.run_id(step)}
    disks = []
    for host in step.run.everywhere:
        rooms = rooms_of(host.member_name, host.observed["disks"])
        disks += [{"name": room.name, "path": room.path, "free": room.free} for room in rooms]
    return step.call(members.waiting_call(step, module, lease=holder, disks=disks, **args))


@writes(QUERY_HOST)
def disarm_alarms(step: Step) -> Result:
    """Disarms the cluster's alarms once their causes are resolved. For NOSPACE, first frees database space."""
    data_dir = change.data_paths(step.run.of(step.host))["data_dir"]
    return _run_maintenance(step, "etcd_alarm", state="absent", compact=step.run.options["compact"], data_dir=data_dir)


@writes(QUERY_HOST)
def defragment(step: Step) -> Result:
    """Defragments the members whose databases exceed the configured threshold."""
    run = step.run
    options = run.options
    is_unknown = run.check_mode and run.alarms and run.alarms["changed"]
    step.when(not is_unknown, "the sizes are known; check mode cannot know how much space a compaction would free")
    return _run_maintenance(
        step, "etcd_defrag", threshold=options["defrag_threshold"], min_size=options["defrag_min_size"]
    )
