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
from ...module_utils._functions import etcd_alarm, etcd_defrag, maintenance, member_data
from .. import _leases
from .._call import Call
from .._scope import EACH_HOST, LEASED_HOST, QUERY_HOST, reads, writes
from .._step import Result, Step
from . import change, lease
from .cluster import status_call, waiting


@reads(QUERY_HOST)
def show_sizes(step: Step) -> Result:
    """Shows the members with their database sizes, and the findings that this run will not resolve."""
    status = step.call(status_call(step.connection))
    observed = Observation(status)
    return step.show(status_text(observed, unresolved_findings(step.run, status, diagnose(observed).findings)))


def _remove_leftovers_call(step: Step) -> Call[Result]:
    return Call(member_data.remove_leftovers, **change.data_paths(step.run.of(step.host)))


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
    result = step.call(_remove_leftovers_call(step).optional())
    if result.get("failed"):
        # A second failure would replace the cause of the first.
        step.warn(f"{step.host}: {result['msg']}")
    return {}


def _held_lease(step: Step) -> maintenance.LeaseOption | None:
    """Returns the run's lease on the step's host, which a long maintenance renews while it works."""
    held = _leases.find(step.host)
    if not held:
        return None
    return {"name": held.service, "directory": held.directory, "run_id": lease.run_id(step)}


def _disks(step: Step) -> list[maintenance.DiskOption]:
    """Returns the free disk space of all members."""
    disks: list[maintenance.DiskOption] = []
    for host in step.run.everywhere:
        rooms = rooms_of(host.member_name, host.observed["disks"])
        disks += [{"name": room.name, "path": room.path, "free": room.free} for room in rooms]
    return disks


@writes(QUERY_HOST)
def disarm_alarms(step: Step) -> Result:
    """Disarms the cluster's alarms once their causes are resolved. For NOSPACE, first frees database space."""
    call = Call(
        etcd_alarm.disarm_alarms,
        **waiting(step),
        lease=_held_lease(step),
        disks=_disks(step),
        compact=step.run.options["compact"],
        data_dir=step.run.of(step.host).options["data_dir"],
    )
    return step.call(call)


@writes(QUERY_HOST)
def defragment(step: Step) -> Result:
    """Defragments the members whose databases exceed the configured threshold."""
    run = step.run
    options = run.options
    is_unknown = run.check_mode and run.alarms and run.alarms["changed"]
    step.when(not is_unknown, "the sizes are known; check mode cannot know how much space a compaction would free")
    call = Call(
        etcd_defrag.defragment,
        **waiting(step),
        lease=_held_lease(step),
        disks=_disks(step),
        threshold=options["defrag_threshold"],
        min_size=options["defrag_min_size"],
    )
    return step.call(call)
