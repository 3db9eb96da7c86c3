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
from ...module_utils._core.role.report.resolution import unresolved
from .. import _leases
from .._action import Result
from .._scope import EACH_HOST, LEASED_HOST, QUERY_HOST, reads, writes
from .._step import Call, Step
from . import change, lease, members


@reads(QUERY_HOST)
def show_sizes(step: Step) -> Result:
    status = step.call(step.etcd("etcd_cluster_info", expires_within_days=0))
    seen = Observation(status)
    return step.show(status_text(seen, unresolved(step.run, status, diagnose(seen).findings)))


def _removal(step: Step) -> Call:
    return Call("member_data", {**change.data_paths(step.run.of(step.host)), "remove_leftovers": True})


@writes(EACH_HOST)
def remove_leftovers(step: Step) -> Result:
    """Returns the inspection of the host, with its new free space."""
    found = step.run.maybe_observed
    disks: list[Disk] = found["disks"] if found else []
    step.when(any(disk["leftovers"] for disk in disks), "a defragmentation has left a copy of the database", keep=found)
    result = step.call(_removal(step))
    if result["changed"] and step.may_write:
        step.show(f"Deleted the copy of a failed defragmentation on {step.host}.")
    return {**step.run.observed, "disks": result["disks"]}


@writes(LEASED_HOST, renews_lease=False)
def clean_up(step: Step) -> Result:
    """A second failure would replace the cause of the first."""
    result = step.call(_removal(step)._replace(required=False))
    if result.get("failed"):
        step.warn(f"{step.host}: {result['msg']}")
    return {}


def _maintain(step: Step, module: str, **args: object) -> Result:
    """These modules renew the lease on their own host while they work."""
    held = _leases.find(step.host)
    holder = {"name": held.service, "directory": held.directory, "run_id": lease.run_id(step)} if held else None
    rooms = (room for one in step.run.everywhere for room in rooms_of(one.member_name, one.observed["disks"]))
    disks = [{"name": room.name, "path": room.path, "free": room.free} for room in rooms]
    return step.call(members.waiting_call(step, module, lease=holder, disks=disks, **args))


@writes(QUERY_HOST)
def disarm_alarms(step: Step) -> Result:
    data_dir = change.data_paths(step.run.of(step.host))["data_dir"]
    return _maintain(step, "etcd_alarm", state="absent", compact=step.run.options["compact"], data_dir=data_dir)


@writes(QUERY_HOST)
def defragment(step: Step) -> Result:
    run, options = step.run, step.run.options
    is_unknown = run.check_mode and run.alarms and run.alarms["changed"]
    step.when(not is_unknown, "the sizes are known; check mode cannot know how much space a compaction would free")
    return _maintain(step, "etcd_defrag", threshold=options["defrag_threshold"], min_size=options["defrag_min_size"])
