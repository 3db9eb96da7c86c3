# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Provides the account, the directories and the binaries of a member."""

from __future__ import annotations

import os
import posixpath
from pathlib import Path

from ...module_utils._core.records.requests import Release
from ...module_utils._core.role.install import installation
from ...module_utils._core.role.run import pending
from ...module_utils._core.role.run.group import lacks_binaries
from ...module_utils._core.role.run.host_prerequisites import (
    check_packaged_binary,
    download_failure,
    host_preflight,
    missing_binary,
    settings_warnings,
)
from ...module_utils._core.state.sizes import size_text
from ...module_utils._functions import host_files, release_archive
from .. import _leases
from .._call import Call
from .._scope import CONTROLLER, EACH_HOST, writes
from .._step import End, Result, Step
from . import binaries, change, hosts, lease, packages


@writes(CONTROLLER)
def download(step: Step) -> Result:
    """Downloads and verifies the release archives that the hosts need, on the controller.

    This step comes first, so that a wrong version or mirror changes nothing.
    """
    run = step.run
    is_needed = any(map(pending.needs_download, run.everywhere)) if run.desired["version"] else lacks_binaries(run)
    releases = []
    if is_needed and not run.check_mode:
        releases = installation.release_downloads(run)
    step.when(releases, "a host needs an official release")
    return {"archives": [{**_download_release(step, release), "release": release} for release in releases]}


def _download_release(step: Step, release: Release) -> Result:
    """Downloads one archive to the controller, and shows the progress."""
    algorithm, _colon, source = release["checksum"].partition(":")
    dest = _absolute_location(release["dest"])
    call = Call(
        release_archive.download,
        version=release["version"],
        architecture=release["architecture"],
        mirror=_absolute_location(release["mirror"]),
        checksum=f"{algorithm}:{_absolute_location(source)}" if "/" in source else release["checksum"],
        dest=dest,
    )
    # The play's proxy variables are those of the hosts.
    step.task.environment = []

    def describe() -> str:
        size = sum(file.stat().st_size for file in Path(dest).glob(f".*{release_archive.PARTIAL_SUFFIX}"))
        return f"Downloading etcd {release['version']}: {size_text(size)}"

    # On macOS, a network call can crash Ansible's forked worker.
    return step.collect(step.start_separately(call, describe))


def _absolute_location(location: str) -> str:
    """Returns a path as an absolute path, and a URL unchanged."""
    if "://" in location:
        return location
    # A new process runs in the playbook's directory, not in the user's.
    return os.path.abspath(os.path.expanduser(location))


def _resume_installation(step: Step) -> None:
    """Finishes an interrupted installation."""
    run = step.run
    unheld = run.observed["system"]["not_held"]
    if unheld and not run.check_mode:
        packages.hold(step)
    elif unheld and run.options["hold_packages"]:
        step.changed = True
        step.show(f"Would hold {', '.join(unheld)} on {run.host}.")
    step.remove(run.desired["staging_dir"])


def _account_and_directories(step: Step, work: pending.Installation) -> host_files.Requested | None:
    """Returns the request for the system account and any due directories, or None if neither is needed."""
    if not (work.create_account or work.create_directories):
        return None
    options = step.run.options
    desired = step.run.desired
    home = posixpath.dirname(options["data_dir"])
    requested: host_files.Requested = {
        "account": {"user": options["system_user"], "group": options["system_group"], "home": home}
    }
    if work.create_directories:
        requested["directories"] = desired["directories"]
        requested["files"] = [desired["unfinished_marker"]]
    return requested


@writes(EACH_HOST)
def host(step: Step, with_directories: bool = True) -> Result:
    """Installs the account, the directories and the binaries that the host lacks. Returns the updated inspection."""
    run = step.run
    work = pending.installation(run)
    source = run.options.get("install_from")
    if not with_directories:
        work = work._replace(create_directories=False)
    is_due = work.resume or work.create_account or work.create_directories or work.binaries
    step.when(is_due, "this host lacks its account, directories or binaries", keep=run.observed)
    if work.resume:
        _resume_installation(step)
    requested = _account_and_directories(step, work)
    account_calls = [Call(host_files.ensure, **requested)] if requested else []
    if run.check_mode or not work.binaries:
        step.calls(*account_calls)
        return dict(run.observed)
    if source == "present":
        step.refuse(missing_binary(run))
    if source == "package":
        step.calls(*account_calls)
        packages.install(step)
    else:
        binaries.unpack_archive(step, run.options["program_dir"], requested)
    observed = hosts.with_own_trust(run, step.call(hosts.inspection_call(hosts.full_inspection(run))))
    # The version is known only now. A refusal still comes before any membership change.
    installed = run.updated(observed=observed)
    if source == "package":
        step.require(check_packaged_binary(installed))
    step.require(host_preflight(installed))
    step.warn(*settings_warnings(installed))
    return observed


@writes(EACH_HOST)
def stage_version(step: Step) -> Result:
    """Stages and tests another etcd version, so that all that can fail is done before the first restart."""
    run = step.run
    source = run.options["install_from"]
    if pending.installation(run).resume:
        _resume_installation(step)
    if pending.changes_version(run) and source == "present":
        packages.check_binary(step, run.desired["binary"])
    unpacked: list[str] = []
    if pending.needs_download(run):
        _leases.update(step.host, staging_dir=run.desired["staging_dir"])
        unpacked = binaries.unpack_archive(step) if source == "archive" else _download_packages(step)
    # A run may have been interrupted between the start of a staged binary and the installation of its package.
    if source == "package" and pending.has_target_version(run) and not run.check_mode:
        packages.install(step)
    result: Result = {}
    if pending.needs_staging(run):
        result = change.stage_files(step, unpacked)
    lease.renew(step)
    return result


def _download_packages(step: Step) -> list[str]:
    """Returns the binaries of the downloaded packages. After a failure, deletes the files and refuses the run."""
    try:
        return packages.download(step)
    except End as end:
        failed = end.result
    step.remove(step.run.desired["staging_dir"])
    if "refusal" in failed:
        raise End(failed)
    cause = str(failed.get("stderr") or failed.get("msg")).strip()
    try:
        free = step.free_bytes(step.run.options["program_dir"])
    except End:
        free = None
    return step.refuse(download_failure(step.run, cause, free))
