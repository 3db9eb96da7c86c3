# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Provides the account, the directories and the binaries of a member."""

from __future__ import annotations

import posixpath

from ...module_utils._core.role.install import installation
from ...module_utils._core.role.run import pending
from ...module_utils._core.role.run.group import lacks_binaries
from ...module_utils._core.role.run.host_prerequisites import (
    broken_package,
    download_failure,
    host_preflight,
    missing_binary,
)
from .. import _leases
from .._action import Result
from .._scope import CONTROLLER, EACH_HOST, writes
from .._step import Call, End, Step
from . import change, hosts, lease, packages


@writes(CONTROLLER)
def download(step: Step) -> Result:
    """On the controller. It comes first, so that a wrong version or mirror changes nothing."""
    run = step.run
    is_needed = any(map(pending.needs_download, run.everywhere)) if run.desired["version"] else lacks_binaries(run)
    releases = installation.releases(run) if is_needed and not run.check_mode else []
    step.when(releases, "a host needs an official release")
    return {"archives": [{**step.call(Call("release_archive", one)), "release": one} for one in releases]}


def _unpack(step: Step, **more: object) -> list[str]:
    desired, archive = step.run.desired, installation.archive(step.run)
    args = {"archive": archive["path"], "checksum": archive["checksum"], "staging_dir": desired["staging_dir"]}
    result = step.call(Call("member_binaries", {**args, "version": desired["archive_version"] or None, **more}))
    return list(result["binaries"])


def _resume(step: Step) -> None:
    """Finishes an interrupted installation."""
    run, unheld = step.run, step.run.observed["system"]["not_held"]
    if unheld and not run.check_mode:
        packages.hold(step)
    elif unheld and run.options["hold_packages"]:
        step.changed = True
        step.show(f"Would hold {', '.join(unheld)} on {run.host}.")
    step.remove(run.desired["staging_dir"])


def _account(step: Step, work: pending.Installation) -> list[Call]:
    options, desired = step.run.options, step.run.desired
    home = posixpath.dirname(options["data_dir"])
    args: Result = {"account": {"user": options["system_user"], "group": options["system_group"], "home": home}}
    if work.create_directories:
        args.update(directories=desired["directories"], files=[desired["unfinished_marker"]])
    return [Call("etcd_host_files", args)] if work.create_account or work.create_directories else []


@writes(EACH_HOST)
def host(step: Step, with_directories: bool = True) -> Result:
    """Installs etcd, and returns the updated inspection."""
    run, work, source = step.run, pending.installation(step.run), step.run.options.get("install_from")
    if not with_directories:
        work = work._replace(create_directories=False)
    is_due = work.resume or work.create_account or work.create_directories or work.binaries
    step.when(is_due, "this host lacks its account, directories or binaries", keep=run.observed)
    if work.resume:
        _resume(step)
    account = _account(step, work)
    if run.check_mode or not work.binaries:
        step.calls(*account)
        return dict(run.observed)
    if source == "present":
        step.refuse(missing_binary(run))
    if source == "package":
        step.calls(*account)
        packages.install(step)
    else:
        _unpack(step, dest=run.options["program_dir"], host_files=account[0].args if account else None)
    observed = hosts.with_own_trust(run, step.call(hosts.inspection(run)))
    # The version is known only now. A refusal still comes before any membership change.
    installed = run.updated(observed=observed)
    if source == "package":
        step.require(broken_package(installed))
    step.require(host_preflight(installed, lambda: hosts.settings_problems(installed)))
    return observed


@writes(EACH_HOST)
def stage_version(step: Step) -> Result:
    """Does everything that can fail before the first member is restarted."""
    run, source = step.run, step.run.options["install_from"]
    if pending.installation(run).resume:
        _resume(step)
    if pending.changes_version(run) and source == "present":
        packages.check_binary(step, run.desired["binary"])
    unpacked: list[str] = []
    if pending.needs_download(run):
        _leases.update(step.host, staging_dir=run.desired["staging_dir"])
        unpacked = _unpack(step) if source == "archive" else _download_packages(step)
    # A run may have been interrupted between the start of a staged binary and the installation of its package.
    if source == "package" and pending.has_target_version(run) and not run.check_mode:
        packages.install(step)
    result = change.stage_files(step, unpacked) if pending.needs_staging(run) else {}
    lease.renew(step)
    return result


def _download_packages(step: Step) -> list[str]:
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
