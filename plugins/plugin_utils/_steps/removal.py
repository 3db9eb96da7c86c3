# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The steps of `remove`, which works with unreachable hosts."""

from __future__ import annotations

from ...module_utils._core.role.data import disposal
from ...module_utils._core.role.data.former_hosts import leaving_host
from ...module_utils._core.role.data.removal import leaving_member
from ...module_utils._core.role.existing.startable import check_remaining_disks
from ...module_utils._core.role.run.cluster_checks import check_member_removed
from ...module_utils._core.role.run.names import check_names
from ...module_utils._core.role.run.state import Run
from ...module_utils._functions import etcd_member, host_files
from .._call import Call
from .._scope import EACH_HOST, QUERY_HOST, reads, writes
from .._step import Result, Step
from . import change, discard, members, protections
from .cluster import waiting


def is_leaving(run: Run) -> bool:
    """Returns whether the host is reachable and has the member to remove."""
    return run.maybe_observed is not None and run.member_name == run.options["member"]


@reads(QUERY_HOST)
def check(step: Step) -> Result:
    """Checks the name, shows the side effects of the removal, and checks that a healthy member can be removed."""
    run = step.run
    name = run.options["member"]
    listed = run.status.get("members", ())
    step.require(check_member_removed(run, [member for member in listed if member["name"] != name]))
    step.require(check_names(run, [name], listed))
    for member in filter(is_leaving, run.everywhere):
        units = ", ".join(member.observed["service"]["dependents"])
        if units:
            step.show(
                f"These units on {member.host} depend on etcd, and stay stopped once the member is removed: {units}"
            )
    names = [member["name"] for member in listed if name == member["name"] or name.lower() == f"0x{member['id']}"]
    step.require(check_remaining_disks(run, listed, names))
    reviewed = protections.review(step, leaving=[leaving_host(run)])
    # A member that is down is removed at once, so that nothing delays the repair.
    is_drained = leaving_member(run)["is_healthy"] and not run.check_mode
    step.when(is_drained, "the member serves requests, and this is not check mode", keep=reviewed)
    result = step.call(Call(etcd_member.ensure_member, **waiting(step), state="absent", name=name))
    step.changed = False
    return {**result, **reviewed}


@reads(QUERY_HOST)
def plan_wipe(step: Step) -> Result:
    """Decides and shows what happens to the removed member's data, if a wipe is requested."""
    hosts = disposal.affected_hosts(step.run)
    step.when(hosts, "the member's data is to be wiped")
    planned = discard.assess(step, hosts, responds=True)
    return {**planned, **step.show(disposal.plan_text(planned))}


@writes(EACH_HOST)
def stop_first(step: Step) -> Result:
    """Stops the member before its removal, unless that would lower the fault tolerance more than the removal does."""
    run = step.run
    step.when(is_leaving(run) and not run.check_mode, "this host's member is being removed")
    step.when(leaving_member(run)["stops_first"], "the stop costs no more fault tolerance than the removal")
    return members.stop(step)


@writes(QUERY_HOST)
def remove(step: Step) -> Result:
    """Removes the requested member. Refuses to continue if its host turns out to belong to a remaining member."""
    member = leaving_member(step.run)
    call = Call(
        etcd_member.ensure_member, **waiting(step), state="absent", name=member["name"], member_id=member["id"] or None
    )
    result = step.call(call)
    step.require(check_member_removed(step.run, result["members"]))
    return result


@writes(EACH_HOST)
def decommission(step: Step) -> Result:
    """Stops and disables the removed member's service, and wipes its data if requested."""
    run = step.run
    step.when(is_leaving(run), "this host's member was removed")
    if run.options["wipe_stale_data"] and not run.check_mode:
        return members.wipe(step)
    step.calls(*members.stop_calls(run))
    return {}


@writes(EACH_HOST)
def update_script(step: Step) -> Result:
    """Updates the endpoints in the etcdctl script of each remaining host."""
    run = step.run
    files = change.script_files(run) if run.maybe_observed and not is_leaving(run) else []
    step.when(files, "this host's etcdctl script has outdated endpoints")
    return step.call(Call(host_files.ensure, files=files))
