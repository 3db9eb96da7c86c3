# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# Note that this module util is **PRIVATE** to the collection. It can have breaking changes at any time.
# Do not use this from other collections or standalone plugins/modules!
"""Reasons to stop a run that concern one host. Each check yields its error messages."""

from __future__ import annotations

import re
import typing as t

from ..config.architecture import UNSUPPORTED_ARCH
from ..config.environment import environment_of
from ..refusals import refusal as codes
from ..refusals.refusal import Refusal
from ..state.sizes import size_text
from ..state.versions import same_release
from .addresses import check_own_address
from .adoption import check_trusted_cas
from .context import Context, Data
from .installation import check_source

# etcd preallocates the current and the next WAL file.
_WAL_BYTES = 2 * 64_000_000
# A module that cannot move a file into place does not always report the cause.
_DISK_FULL = re.compile("No space left|Errno 28|enough free space|(Failed to|Could not) replace")
# The role's file for the first start overrides these, and a member with data ignores them.
_NEVER_IN_EFFECT = ("ETCD_INITIAL_CLUSTER", "ETCD_INITIAL_CLUSTER_TOKEN")
_VERSION_REMEDIES = {
    "package": "Set etcd_cluster_packages to the packages of that version.",
    "present": "Install that version there, or set etcd_cluster_install_from so that the role installs it.",
}


def client_certificate(host: str, options: Data) -> t.Iterator[str]:
    if options["desired"]["lacks_client_certificate"]:
        yield (
            f"etcd requires a client certificate, and no valid one was found on {host}. Renew it if it has expired, or "
            "set etcd_cluster_host_client_cert and etcd_cluster_host_client_key to files on the hosts."
        )


def host_preflight(context: Context) -> t.Iterator[str | Refusal]:
    observed = context.observed
    if context.desired["is_foreign"]:
        yield from client_certificate(context.host, context.options)
        yield from _foreign_files(context)
        return
    yield from check_trusted_cas(context)
    yield from _overridden_settings(context)
    yield from check_own_address(context) if context.desired["deploys"] or context.entry_point == "plan" else ()
    yield from check_source(context) if context.desired["installs"] else ()
    # etcd silently ignores unknown settings. A version change has checked them against its target.
    if context.options["settings"] and observed["version"] and not context.desired["version"]:
        yield from context["settings_problems"]
    if context.desired["manages_certificates"] or not observed["host"]["running"]:
        return
    # Open connections outlive their certificates. A missing file is not in use.
    for certificate in observed["certificates"]:
        path = certificate["path"]
        if not certificate["usable"] and observed["files"][path] and not path.endswith("/client.crt"):
            yield (
                f"{path} on {context.host} has expired or does not match its key, so the member could not rejoin "
                "after a restart. Run quorum.etcd.deploy to replace it. With etcd_cluster_certificates=given, provide "
                "a new certificate first."
            )


def _overridden_settings(context: Context) -> t.Iterator[Refusal]:
    """A restore is not held up by a setting, and verifies those that it starts the members with."""
    options, desired = context.options, context.desired
    if not desired["manages_authentication"]:
        return
    wanted = environment_of(desired["settings"], context.observed["version"] or options.get("version", ""))
    found = [
        f"{path} sets {name}"
        for path, name, value in (options["instance"] or options["own"]).get("overrides", ())
        if (name not in (*wanted, *_NEVER_IN_EFFECT) if value is None else value != wanted.get(name))
        if name != UNSUPPORTED_ARCH
    ]
    if found:
        yield Refusal(
            codes.SETTINGS_OVERRIDDEN,
            f"etcd on {context.host} would not run with the settings of the inventory: {'; '.join(found)}",
            "Remove these lines and run systemctl daemon-reload. Put the settings that you need into "
            "etcd_cluster_settings or, before an adoption, into the unit file.",
        )


def _foreign_files(context: Context) -> t.Iterator[str]:
    """The role installs nothing for another tool's member, so everything that a start needs must be there."""
    for one in context.observed["expiring"]:
        if one["days"] < 0 and not one["ca"]:
            yield (
                f"{one['path']} on {context.host} has expired, so the member could not rejoin after a restart. Renew "
                "it with the tool that issued it."
            )
    if context.desired["restores"] and not (context.observed["version"] or context.desired["image"]):
        yield f"There is no etcd at {context.desired['binary']} on {context.host}. Set etcd_cluster_program_dir."


def dependent_findings(context: Context) -> list[str]:
    """The findings of `check` about units that an interrupted or failed run may have left stopped."""
    return [
        f"A run has stopped etcd on {host}, and has not verified that {', '.join(found['service']['dependents'])} "
        "started again. Unless it is still in progress, run quorum.etcd.maintain, which starts them."
        for host, found in context.reachable.items()
        if found["service"]["dependents_recorded"]
    ]


def binary_version(context: Context) -> t.Iterator[str]:
    version, wanted = context["binary_info"]["version"], context.desired["version"]
    if not same_release(version or "", wanted):
        found = f"etcd {version}" if version else "not an etcd binary"
        yield (
            f"{context['binary']} is {found}, but etcd {wanted} was requested. "
            f"{_VERSION_REMEDIES[context.options['install_from']]}"
        )


def _free_bytes(context: Context) -> int:
    return int(context["df"]["stdout_lines"][-1])


def _disk_space(context: Context, path: str, needed: int) -> t.Iterator[str]:
    if _free_bytes(context) < needed:
        yield (
            f"Not enough disk space in {path} on {context.host}: {size_text(needed)} needed, "
            f"{size_text(_free_bytes(context))} free. Free some space without deleting etcd's data, and run the "
            "playbook again."
        )


def unpacking_space(context: Context) -> t.Iterator[str]:
    """A running member may write to the same disk, and would fail if it filled up."""
    # dpkg-deb reports KiB.
    needed = sum(1024 * int(line) for line in context["listing"]["stdout_lines"] if line)
    return _disk_space(context, context.options["program_dir"], needed)


def _restore_bytes(context: Context, copies: int) -> int:
    return int(copies * context["snapshot"]["snapshot"]["size"] + _WAL_BYTES)


def restore_space(context: Context) -> t.Iterator[str]:
    """The copy of the snapshot and the restored data exist together. An interrupted run may have left the copy."""
    copy = context["stat"]["stat"]
    if copy.get("size") != context["snapshot"]["snapshot"]["size"]:
        needed = _restore_bytes(context, copies=1 if copy["exists"] else 2)
        yield from _disk_space(context, context.options["data_dir"], needed)


def recovery_space(context: Context) -> t.Iterator[str]:
    """A recovery reaches `restore_space` only after it has stopped the members."""
    if any(host["running"] for host in context.hosts):
        yield from _disk_space(context, context.options["data_dir"], _restore_bytes(context, copies=2))


def download_failure(context: Context) -> t.Iterator[str]:
    """Always fails. With any_errors_fatal, hosts that have not failed enter the rescue section too."""
    failed = context.variables.get("ansible_failed_result") or {}
    cause = (failed.get("stderr") or failed.get("msg") or "Another host failed. See the output above.").strip()
    if _DISK_FULL.search(cause) and context["df"]["rc"] == 0:
        cause += f" ({context.options['program_dir']} has {size_text(_free_bytes(context))} free.)"
    elif "no available installation candidate" in cause:
        cause += " (An apt pin probably forbids this version. Check apt-cache policy and /etc/apt/preferences.d.)"
    yield f"Cannot stage the etcd binaries on {context.host}. No member was restarted. {cause}"


def restored_data(context: Context) -> t.Iterator[str]:
    """Members of the old cluster that remain in the data directory would reappear in a later upgrade."""
    found, restored = context["data_dir"]["directory"], context["restored"]
    ids = sorted(member["id"] for member in found["stored_members"])
    expected = sorted(member["id"] for member in restored["members"])
    if (
        (found["cluster_id"], ids) != (restored["cluster_id"], expected)
        or found["stored_removed"]
        or found["revision"] < restored["revision"]
    ):
        yield (
            f"The data of {context.member_name} does not match the restore. Expected cluster {restored['cluster_id']} "
            f"with members {', '.join(expected)} at revision {restored['revision']} or later. Found cluster "
            f"{found['cluster_id']} with members {', '.join(ids)} (removed: "
            f"{', '.join(found['stored_removed']) or 'none'}) at revision {found['revision']}. "
            f"{' '.join(found['damaged'])}"
        )
