# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The checks of `uninstall`, and what it deletes and keeps on a host."""

from __future__ import annotations

import typing as t

from ...discovery.launch import normal_path
from ...records.hosts import HostData
from ...records.requests import Removal
from ...records.snapshots import LoggedMember
from ...refusals import refusal as codes
from ...refusals import terms
from ...refusals.advice import advise
from ...refusals.refusal import Refusal
from ...service.jobs import STATE_DIR
from ...state.cluster_name import is_same_name
from ..existing.neighbors import must_keep
from ..identity.host_history import history_file
from ..install.etcdctl import script_path
from ..install.files import needrestart_file, recovery_marker, uninstall_markers
from ..protection.marker import marker_path
from ..run.state import Run
from .earlier_restores import records_dir
from .revision import host_file

# etcd is first, because a deployment that finds it installs nothing.
_BINARIES = ("etcd", "etcdctl", "etcdutl")


def is_installed(run: Run) -> bool:
    """Returns whether the role has deployed etcd on the host, or has begun to do so without writing the unit yet."""
    return run.options["is_deployed"] or run.observed["host"]["past"]["unfinished"]


def has_begun(run: Run) -> bool:
    """Returns whether an earlier `uninstall` has left its marker file on the host."""
    return run.observed["files"][run.desired["uninstalled_file"]] is not None


def applies_to_host(run: Run) -> bool:
    """Returns whether `uninstall` may change the host, because the role has installed or begun to uninstall etcd there.

    On any other host, the paths of the inventory may belong to something else.
    """
    return is_installed(run) or has_begun(run)


def has_unsaved_data(run: Run) -> bool:
    """Returns whether the host has etcd data that no earlier `uninstall` has checked and backed up."""
    return (
        is_installed(run)
        and not has_begun(run)
        and run.observed["host"]["data_dir"]["state"] not in ("absent", "empty")
    )


def check_request(run: Run) -> t.Iterator[Refusal]:
    """Refuses to uninstall unless the user has named the cluster, and the inventory has the deployed data paths."""
    name = run.options["name"]
    confirmed_name = run.options["forget"]
    if not is_same_name(confirmed_name, name):
        correction = f", not {confirmed_name}" if confirmed_name else ""
        yield Refusal(
            codes.UNINSTALL_UNCONFIRMED,
            f"this would stop the cluster {name} and remove it from {', '.join(run.reachable)}",
            advise("To confirm that, use {}{}.", terms.setting("forget", name), correction),
        )
    for host_run in filter(applies_to_host, run.everywhere):
        past = host_run.observed["host"]["past"]
        configured = [normal_path(path) for path in (past["data_dir"], past["wal_dir"]) if path]
        expected = [normal_path(path) for path in (host_run.options["data_dir"], host_run.desired["wal_dir"])]
        if configured != expected[: len(configured)]:
            yield Refusal(
                codes.DATA_DIR_CHANGED,
                f"{host_run.desired['settings_file']} on {host_run.host} is for the data in {' and '.join(configured)}",
                "Set etcd_cluster_config_dir, etcd_cluster_data_dir and etcd_cluster_wal_dir as for the deployment.",
            )


def _known_members(run: Run) -> t.Sequence[LoggedMember] | None:
    """Returns the members that the cluster lists if it has quorum, or else those in the newest data directory.

    The list is empty if no host has unsaved data. None means that there is such data, but it cannot be read.
    """
    if run.status.get("has_quorum"):
        return run.status["members"]
    directories = [host.data_dir["directory"] for host in run.everywhere if has_unsaved_data(host)]
    if not directories:
        return []
    readable = [directory for directory in directories if directory["members"]]
    if not readable:
        return None
    readable.sort(key=lambda directory: directory["last_index"] or 0)
    return readable[-1]["members"]


def _is_on_host(member: LoggedMember, host: HostData) -> bool:
    return member["id"] == host["data_dir"]["member_id"] or member["peer_urls"] == host["peer_urls"]


def check_cluster(run: Run) -> t.Iterator[Refusal]:
    """Refuses to uninstall if a member may remain outside the inventory group, or the required backup is impossible."""
    members = _known_members(run)
    if members is None:
        yield Refusal(
            codes.DATA_DAMAGED,
            "the cluster has no quorum and no data directory can be read, so it is unknown whether the group has all "
            "members",
            "Move the data directories away, and run this again.",
        )
    hosts = [host_run.observed["host"] for host_run in run.everywhere if applies_to_host(host_run)]
    missing = []
    for member in members or ():
        if not any(_is_on_host(member, host) for host in hosts):
            missing.append(member["name"] or member["id"])
    if missing:
        yield Refusal(
            codes.NEEDS_ALL_HOSTS,
            f"the group {run.options['group']} has no host for {', '.join(sorted(missing))}, which would remain",
            "Add the hosts of all members to the group. To take out one member, run quorum.etcd.remove.",
        )
    if takes_backup(run) and not run.status.get("members"):
        cause = run.status.get("msg", "No member is running.")
        yield Refusal(
            codes.NO_QUORUM,
            f"etcd_cluster_backup_before_change is true, but the cluster cannot be backed up. {cause}".rstrip("."),
            "Start it with quorum.etcd.deploy, or continue without a backup: "
            "-e etcd_cluster_backup_before_change=false.",
        )


def takes_backup(run: Run) -> bool:
    """Returns whether `uninstall` must first take a snapshot from a running member."""
    # A cluster with quorum may have accepted writes since the backup of an interrupted run.
    is_due = run.status.get("has_quorum") or any(map(has_unsaved_data, run.everywhere))
    return bool(run.options["backup_before_change"] and is_due)


def owns_binaries(run: Run) -> bool:
    """Returns whether `uninstall` may remove the binaries: the role installed them, and no other etcd needs them."""
    options = run.options
    binary = run.desired["binary"]
    is_provided = options["install_from"] != "present" and options["unit_binary"] in ("", binary)
    return is_installed(run) and is_provided and not must_keep(run, binary)


def binaries_to_delete(run: Run) -> list[str]:
    """Returns the paths of the etcd binaries and of their staging directory, in the order of their deletion."""
    return [*(f"{run.options['program_dir']}/{name}" for name in _BINARIES), run.desired["staging_dir"]]


def data_removal(run: Run) -> Removal:
    """Returns the arguments with which a cleanup deletes the member's data. Data set aside is kept, like a backup."""
    return {
        "paths": [
            *run.desired["data_paths"],
            run.desired["snapshot_copy"],
            records_dir(run),
            marker_path(run),
            history_file(run),
        ],
        "if_empty": run.desired["disks"],
    }


def file_removal(run: Run) -> Removal:
    """Returns the arguments with which a cleanup removes the member's unit, settings, certificates and state files."""
    options = run.options
    desired = run.desired
    # Only known names are deleted: the CAs or a client's files may be beside them.
    paths = [
        *filter(None, [script_path(run)]),
        needrestart_file(run),
        host_file(run),
        recovery_marker(run),
        *desired["leaf_files"],
        *desired["bundle_files"],
        f"{STATE_DIR}/{options['service']}.dependents.json",
        desired["change_record"],
        desired["first_start_file"],
        desired["settings_file"],
        desired["unfinished_file"],
    ]
    units = []
    if options["is_deployed"]:
        units.append(f"{options['service']}.service")
        # Last, because the unit file shows that work remains.
        paths.append(desired["unit_file"])
    kept = [
        options["backup_host_dir"],
        f"{desired['unit_file']}.d",
        f"{desired['unit_file']}.replaced",
        *uninstall_markers(run),
        *run.observed["set_aside"],
    ]
    if not options["wipe_stale_data"]:
        kept += [*desired["disks"], marker_path(run), history_file(run)]
    return {
        "units": units,
        "paths": paths if is_installed(run) else [],
        "if_empty": [desired["pki"], options["config_dir"]],
        "kept": kept,
    }
