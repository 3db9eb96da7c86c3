# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reasons to stop a run that concern one host."""

from __future__ import annotations

import re
import typing as t

from ...config import settings
from ...config.architecture import UNSUPPORTED_ARCH
from ...config.environment import environment_of
from ...discovery.renewal import renewal_advice, required_expired_files
from ...records.options import Options
from ...records.snapshots import DirectoryData, Restored
from ...refusals import refusal as codes
from ...refusals import terms
from ...refusals.advice import advise
from ...refusals.failure import VERIFICATION_FAILED, Failure
from ...refusals.refusal import Refusal, invalid_variables
from ...state.finding import Finding
from ...state.sizes import size_text
from ...state.versions import is_same_release
from ..existing.adoption import check_trusted_cas, foreign_instances
from ..existing.next_start import check_unit_file
from ..install.addresses import check_own_address
from ..install.installation import check_source
from .group import unusable_files
from .state import Run

# etcd preallocates the current and the next WAL file.
_WAL_BYTES = 2 * 64_000_000
# A module that cannot move a file into place does not always report the cause.
_DISK_FULL = re.compile("No space left|Errno 28|enough free space|(Failed to|Could not) replace")
# The role's file for the first start overrides these, and a member with data ignores them.
_NEVER_IN_EFFECT = ("ETCD_INITIAL_CLUSTER", "ETCD_INITIAL_CLUSTER_TOKEN")
_NAME_CLIENT_CERTIFICATE = "If the hosts have one, set etcd_cluster_host_client_cert and etcd_cluster_host_client_key."
_VERSION_REMEDIES = {
    "package": "Set etcd_cluster_packages to the packages of that version.",
    "present": "Install that version there, or set etcd_cluster_install_from so that the role installs it.",
}


def check_client_certificate(host: str, options: Options) -> t.Iterator[Refusal]:
    """Refuses a host that has no valid client certificate, if etcd requires one."""
    if options["desired"]["lacks_client_certificate"]:
        instance = options["instance"]
        step = renewal_advice([instance]) if required_expired_files(instance) else _NAME_CLIENT_CERTIFICATE
        message = f"etcd requires a client certificate, and no valid one was found on {host}"
        yield Refusal(codes.UNUSABLE_CERTIFICATE, message, step)


def host_preflight(run: Run) -> t.Iterator[Refusal]:
    """Yields the reasons why this host's unit, settings, address, binaries or certificates prevent the run."""
    observed = run.observed
    # Any other run writes the unit's file.
    if not run.desired["manages_certificates"]:
        yield from check_unit_file(run)
    if run.desired["is_foreign"]:
        yield from check_foreign_files(run, restores=run.operation.restores)
        return
    yield from check_trusted_cas(run)
    # A restore is not held up by a setting, and verifies those that it starts the members with.
    if run.desired["manages_authentication"]:
        yield from check_overridden_settings(run)
    if run.desired["manages_host"]:
        yield from check_own_address(run)
    if run.operation.installs:
        yield from check_source(run)
    # etcd silently ignores unknown settings.
    if _keeps_installed_version(run):
        yield from invalid_variables(settings.problems(run.options["settings"], observed["version"] or ""))
    if run.desired["manages_certificates"] or not observed["host"]["running"]:
        return
    # Open connections outlive their certificates.
    for path in unusable_files(run):
        if not path.endswith("/client.crt"):
            yield Refusal(
                codes.UNUSABLE_CERTIFICATE,
                f"{path} on {run.host} has expired or does not match its key, so the member could not rejoin "
                "after a restart",
                "Run quorum.etcd.deploy to replace it. With etcd_cluster_certificates=given, provide a new "
                "certificate first.",
            )


def settings_warnings(run: Run) -> tuple[str, ...]:
    """Returns warnings about settings that the installed version of etcd has deprecated."""
    if not _keeps_installed_version(run):
        return ()
    return settings.deprecations(run.options["settings"], run.observed["version"] or "")


def _keeps_installed_version(run: Run) -> bool:
    """Returns whether the role's settings are for the installed etcd. A version change checks them for its target."""
    return bool(run.observed["version"]) and not (run.desired["version"] or run.desired["is_foreign"])


def check_overridden_settings(run: Run) -> t.Iterator[Refusal]:
    """Refuses a host on which other files, such as systemd drop-ins, override the inventory's settings of etcd."""
    options = run.options
    desired = run.desired
    wanted = environment_of(desired["settings"], run.observed["version"] or options.get("version", ""))
    overrides = []
    for path, name, value in (options["instance"] or options["own"]).get("overrides", ()):
        if name == UNSUPPORTED_ARCH:
            continue
        # None marks a variable from a drop-in, which applies only if the role's environment files do not set it.
        is_added = value is None and name not in wanted and name not in _NEVER_IN_EFFECT
        is_replaced = value is not None and value != wanted.get(name)
        if is_added or is_replaced:
            overrides.append(f"{path} sets {name}")
    if overrides:
        yield Refusal(
            codes.SETTINGS_OVERRIDDEN,
            f"etcd on {run.host} would not run with the settings of the inventory: {'; '.join(overrides)}",
            "Remove these lines and run systemctl daemon-reload. Put the settings that you need into "
            "etcd_cluster_settings or, before an adoption, into the unit file.",
        )


def check_foreign_files(run: Run, restores: bool) -> t.Iterator[Refusal]:
    """Refuses another tool's member without valid certificates or, if the run `restores`, without a binary.

    The role installs nothing for such a member, so everything that a start needs must be there.
    """
    yield from check_client_certificate(run.host, run.options)
    for certificate in run.observed["expiring"]:
        if certificate["days"] < 0 and not certificate["ca"]:
            yield Refusal(
                codes.UNUSABLE_CERTIFICATE,
                f"{certificate['path']} on {run.host} has expired, so the member could not rejoin after a restart",
                renewal_advice(list(foreign_instances(run).values())),
            )
    if restores and not (run.observed["version"] or run.desired["image"]):
        yield missing_binary(run)


def missing_binary(run: Run) -> Refusal:
    """Returns the refusal for a host without a working etcd binary."""
    install_step = (
        "Install it there, correct etcd_cluster_program_dir, or set etcd_cluster_install_from so that the role "
        "installs it."
    )
    step = "Set etcd_cluster_program_dir." if run.desired["is_foreign"] else install_step
    return Refusal(codes.BINARY_UNAVAILABLE, f"there is no working etcd at {run.desired['binary']} on {run.host}", step)


def check_packaged_binary(run: Run) -> t.Iterator[Refusal]:
    """Refuses a host that has no working etcd after its packages were installed.

    A package manager does not check the files of a package that is installed already.
    """
    if not run.observed["version"]:
        yield Refusal(
            codes.BINARY_UNAVAILABLE,
            f"the packages are installed on {run.host}, but there is no working etcd at {run.desired['binary']}",
            "If the file is damaged, reinstall its package without changing the version (apt-get install --reinstall "
            "PACKAGE=VERSION, or dnf reinstall). Otherwise, correct etcd_cluster_packages or etcd_cluster_program_dir.",
        )


def credential_findings(run: Run) -> list[Finding]:
    """Returns a finding if no host has the client certificate that etcd requires. One host is enough for queries."""
    if not all(host.desired["lacks_client_certificate"] for host in run.everywhere):
        return []
    message = "etcd requires a client certificate, and no valid one was found on the hosts."
    return [Finding("client_certificate_missing", message, _NAME_CLIENT_CERTIFICATE)]


def dependent_findings(run: Run) -> list[Finding]:
    """Returns a finding for each host where an unfinished run may have left units stopped that depend on etcd."""
    return [
        Finding(
            "dependents_stopped",
            f"A run has stopped etcd on {host}, and has not verified that "
            f"{', '.join(observed['service']['dependents'])} started again.",
            advise("Unless it is still in progress, run {}, which starts them.", terms.playbook("maintain")),
            observed["host"]["name"],
        )
        for host, observed in run.reachable.items()
        if observed["service"]["dependents_recorded"]
    ]


def check_binary_version(run: Run, binary: str, version: str | None) -> t.Iterator[Refusal]:
    """Refuses a binary whose version is not the requested one. `version` is None if the file is not etcd."""
    wanted = run.desired["version"]
    if not is_same_release(version or "", wanted):
        actual = f"etcd {version}" if version else "not an etcd binary"
        message = f"{binary} is {actual}, but etcd {wanted} was requested"
        yield Refusal(codes.BINARY_UNAVAILABLE, message, _VERSION_REMEDIES[run.options["install_from"]])


def check_disk_space(run: Run, path: str, needed: int, free: int) -> t.Iterator[Refusal]:
    """Refuses the run if fewer bytes are free than needed."""
    if free < needed:
        yield Refusal(
            codes.TOO_LITTLE_ROOM,
            f"not enough disk space in {path} on {run.host}: {size_text(needed)} needed, {size_text(free)} free",
            "Free some space without deleting etcd's data, and run the playbook again.",
        )


def restore_bytes(run: Run, copy_size: int | None = None) -> int:
    """Returns the free disk space that a restore requires on a host.

    `copy_size` is the size of the snapshot's copy that an interrupted run has left there, if any.
    """
    size = run.snapshot["snapshot"]["size"]
    if copy_size == size:
        return 0
    if copy_size is None:
        # The copy of the snapshot and the restored data exist together.
        return 2 * size + _WAL_BYTES
    return size + _WAL_BYTES


def download_failure(run: Run, cause: str, free: int | None) -> Refusal:
    """Returns the refusal for packages that cannot be staged. `free` is the free disk space in bytes, if known."""
    if _DISK_FULL.search(cause) and free is not None:
        cause += f" ({run.options['program_dir']} has {size_text(free)} free.)"
    elif "no available installation candidate" in cause:
        cause += " (An apt pin probably forbids this version. Check apt-cache policy and /etc/apt/preferences.d.)"
    return Refusal(
        codes.BINARY_UNAVAILABLE,
        f"cannot stage the etcd binaries on {run.host}. No member was restarted. {cause}".rstrip("."),
        "Check the host's free space, and that its repositories have etcd_cluster_packages in this version. Then run "
        "the playbook again.",
    )


def verify_restored_data(run: Run, directory: DirectoryData, restored: Restored) -> Failure | None:
    """Returns a failure unless the data directory has the restored cluster's ID, members and revision."""
    ids = sorted(member["id"] for member in directory["stored_members"])
    expected = sorted(member["id"] for member in restored["members"])
    is_same = (directory["cluster_id"], ids) == (restored["cluster_id"], expected)
    # Members of the old cluster that remain in the data directory would reappear in a later upgrade.
    if is_same and not directory["stored_removed"] and directory["revision"] >= restored["revision"]:
        return None
    return Failure(
        VERIFICATION_FAILED,
        f"The data of {run.member_name} does not match the restore. Expected cluster {restored['cluster_id']} "
        f"with members {', '.join(expected)} at revision {restored['revision']} or later. Found cluster "
        f"{directory['cluster_id']} with members {', '.join(ids)} (removed: "
        f"{', '.join(directory['stored_removed']) or 'none'}) at revision {directory['revision']}. "
        f"{' '.join(directory['damaged'])}".rstrip(". "),
        f"Check the disk, and that etcd starts on {run.options['data_dir']}. Then run quorum.etcd.status.",
    )
