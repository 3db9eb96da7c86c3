# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The steps of `uninstall`. Each finishes on all hosts before the next begins."""

from __future__ import annotations

from ...module_utils._core.config.distributions import family_of
from ...module_utils._core.discovery.units import ROLE_HEADER
from ...module_utils._core.records.desired import FileData
from ...module_utils._core.role.data import disposal, uninstall
from ...module_utils._core.role.existing.neighbors import PACKAGED_BINARY, must_keep
from ...module_utils._core.role.identity.host_history import final_record
from ...module_utils._core.role.install import jobs
from ...module_utils._core.role.run.pending import needs_resuming
from ...module_utils._core.service.jobs import STATE_DIR
from ...module_utils._functions import etcd_data_dir_info, host_cleanup, host_files, member_change, member_service
from .._call import Call
from .._scope import EACH_HOST, QUERY_HOST, reads, writes
from .._step import Result, Step
from . import change, discard, identity, members, packages, protections, reports
from .jobs import removal_call, retention_calls


@reads(QUERY_HOST)
def query(step: Step) -> Result:
    """Refuses an uninstallation that is not confirmed. Returns the cluster's status if a member is running."""
    run = step.run
    step.require(uninstall.check_request(run))
    step.when(any(host["running"] for host in run.hosts), "a member is running")
    return reports.query(step)


@reads(EACH_HOST)
def read_data(step: Step) -> Result:
    """Reads the member list from this host's data directory, if the cluster has no quorum to report it."""
    run = step.run
    step.when(not run.status.get("has_quorum") and uninstall.has_unsaved_data(run), "only the data has the member list")
    return step.call(Call(etcd_data_dir_info.describe_data_dir, **change.data_paths(run)))


@reads(QUERY_HOST)
def check(step: Step) -> Result:
    """Checks that the group has all members. Shows and returns what happens to the data and the protections."""
    step.require(uninstall.check_cluster(step.run))
    planned = discard.assess(step, disposal.affected_hosts(step.run), step.run.status.get("has_quorum", False))
    reviewed = protections.review(step, planned["takes_backup"], leaving=step.run.reachable)
    return {**planned, **reviewed, **step.show(disposal.plan_text(planned))}


def _marker_call(path: str, text: str) -> Call[Result]:
    """Returns the call that writes a marker file with this text in the role's state directory."""
    file: FileData = {"path": path, "content": f"{ROLE_HEADER}. quorum.etcd.deploy deletes it.\n{text}\n"}
    return Call(host_files.ensure, directories=[{"path": STATE_DIR}], files=[file])


@writes(EACH_HOST)
def begin(step: Step) -> Result:
    """Records on the host that the uninstallation has begun.

    A repeated run needs this record, because it cannot back up members that have already stopped.
    """
    run = step.run
    step.when(uninstall.is_installed(run), "the role has installed a member on this host")
    if needs_resuming(run):
        step.call(Call(member_change.resolve, change=change.change_of(step)))
    step.calls(*identity.history_calls(run, final_record(run, identity.parse_chain)))
    # The timers may be the only evidence that the data which stays was backed up with encryption.
    if not run.options["wipe_stale_data"] and not run.options["requests_plaintext"]:
        step.calls(*protections.marker_calls(run, protections.due_marker_state(run)))
    return step.call(_marker_call(run.desired["uninstalled_file"], "quorum.etcd.uninstall has run on this host."))


@writes(EACH_HOST)
def stop(step: Step) -> Result:
    """Removes the role's timers, and stops and disables the member."""
    run = step.run
    step.when(run.options["is_deployed"], "this host has the role's unit")
    own_jobs = [job for job in run.desired["jobs"].values() if jobs.timer_of(run, job) or not job["conflicts"]]
    step.calls(
        # A full or failed backup disk must not prevent the removal.
        *(call.optional() for call in retention_calls(run, own_jobs)),
        *(removal_call(run, job) for job in own_jobs),
        Call(member_service.stop, **members.unit_of(run), disable=True),
    )
    return {}


@writes(EACH_HOST)
def set_aside(step: Step) -> Result:
    """Keeps this host's data under another name if no backup has it."""
    step.when(disposal.kept_paths(disposal.decided_disposal(step.run), step.host), "no backup has this host's data")
    discard.keep(step)
    return {}


@writes(EACH_HOST)
def delete(step: Step) -> Result:
    """Deletes the member's binaries and files, and its data if requested. Returns what is gone and what remains."""
    run = step.run
    step.when(uninstall.applies_to_host(run), "the role has installed a member on this host")
    data: Result = {"deleted": [], "remaining": []}
    if run.options["wipe_stale_data"]:
        marker = _marker_call(run.desired["wiped_file"], "quorum.etcd.uninstall has deleted the data.")
        data = step.calls(marker, Call(host_cleanup.clean_up, **uninstall.data_removal(run)))[-1]
    removed, kept = _remove_binaries(step)
    removal = uninstall.file_removal(run)
    removal["kept"] += kept
    files = step.call(Call(host_cleanup.clean_up, **removal))
    return {
        "packages": removed,
        "wiped": data["deleted"],
        "remaining": sorted({*data["remaining"], *files["remaining"]}),
    }


def _remove_binaries(step: Step) -> tuple[list[str], list[str]]:
    """Removes the binaries that the role has installed. Returns the removed packages, and binaries that may remain."""
    run = step.run
    options = run.options
    binary = run.desired["binary"]
    if not uninstall.owns_binaries(run):
        return [], [options["unit_binary"] or binary]
    # The hold is also released after a switch from packages to archives.
    if options["hold_packages"] and not must_keep(run, PACKAGED_BINARY):
        packages.release(step)
    # etcd_cluster_version may have been set for a member that still runs a package's binary.
    is_packaged = step.query(*family_of(options["system"]).tool.owner, binary, required=False)["rc"] == 0
    if options["install_from"] == "archive" and not is_packaged:
        step.remove(*uninstall.binaries_to_delete(run))
        return [], [PACKAGED_BINARY]
    if not is_packaged and run.observed["version"]:
        return [], [binary]
    removed = packages.remove(step)
    if removed and run.check_mode:
        return removed, []
    return removed, [binary]
