# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The source of a host's etcd binaries, either packages or an archive, and the checks of that source."""

from __future__ import annotations

import typing as t

from ...config.distributions import family_of
from ...discovery.launch import normal_path
from ...records.desired import InstallationData
from ...records.discovery import Data
from ...records.options import HostFacts, Options, Variables
from ...records.requests import Release
from ...records.steps import Download
from ...refusals.refusal import BINARY_UNAVAILABLE, Refusal
from ...state.versions import EXAMPLE_VERSION, is_same_release
from ..run.operations import OPERATIONS
from ..run.state import Run

# The names in etcd's archives, by the output of `uname -m`.
_ARCHITECTURES = {"x86_64": "amd64", "aarch64": "arm64", "arm64": "arm64", "ppc64le": "ppc64le", "s390x": "s390x"}


def host_defaults(options: Variables, host: HostFacts, entry_point: str) -> Data:
    """Returns the defaults of role variables that differ on this host, named without the prefix etcd_cluster_."""
    defaults: Data = {"packages": list(family_of(host["system"]).packages)}
    # Setting a version changes the default directory. A binary there would upgrade the member without any check.
    if options.get("version") and not OPERATIONS[entry_point].changes_version:
        defaults["program_dir"] = host["unit_binary"].rpartition("/")[0]
    return {name: value for name, value in defaults.items() if value and value != options.get(name)}


def installation_state(options: Options, target: str, binary: str) -> InstallationData:
    """Returns the part of the desired state that says how etcd is installed at the path `binary`.

    `target` is the version of an upgrade or downgrade, and is otherwise empty.
    """
    family = family_of(options["system"] or {})
    source = options["install_from"]
    packages = options["packages"] if source == "package" else []
    holds_packages = packages and options["hold_packages"]
    moves_binary = target and normal_path(options["unit_binary"] or binary) != normal_path(binary)
    return {
        "packages": packages,
        "hold_command": list(family.hold) if holds_packages else [],
        "release_command": list(family.release) if holds_packages else [],
        "archive_version": target or options["version"],
        "uses_mirror": source == "archive" and not options["archive"],
        # The binary that the unit starts, if the new version is installed in another directory.
        "former_binary": options["unit_binary"] if moves_binary else "",
    }


def check_hold(run: Run, result: t.Mapping[str, t.Any]) -> t.Iterator[Refusal]:
    """Refuses if a command for package holds has failed."""
    if result["rc"]:
        yield _cannot_hold(run, result["stderr"] or result["msg"])


def check_held(run: Run, names: t.Sequence[str], not_held: t.Sequence[str]) -> t.Iterator[Refusal]:
    """Refuses unless the host has etcd packages, and the package manager lists a hold for each."""
    if not names:
        yield _cannot_hold(run, f"no installed package matches etcd_cluster_packages or has {run.desired['binary']}")
    elif not_held:
        yield _cannot_hold(run, f"the package manager lists no hold on the installed version of {', '.join(not_held)}")


def _cannot_hold(run: Run, cause: str) -> Refusal:
    return Refusal(
        BINARY_UNAVAILABLE,
        f"cannot hold the etcd packages on {run.host}: {cause}".rstrip("."),
        "With dnf, install its versionlock plugin. With apt, wait until no other process holds its lock. "
        "If unattended upgrades exclude etcd in another way, set etcd_cluster_hold_packages to false.",
    )


def _release_options(options: Options) -> Release:
    """Returns the arguments with which release_archive downloads the etcd archive for a host."""
    return {
        "version": options["desired"]["archive_version"],
        "architecture": _ARCHITECTURES.get(options["system"]["architecture"], ""),
        "mirror": options["mirror"],
        "checksum": options["archive_checksum"],
        "dest": options["download_dir"],
    }


def release_downloads(run: Run) -> list[Release]:
    """Returns the arguments of the download for each distinct archive that the hosts of the group use."""
    wanted = [_release_options(host.options) for host in run.everywhere if host.desired["uses_mirror"]]
    distinct = []
    for release in wanted:
        if release["architecture"] and release not in distinct:
            distinct.append(release)
    return distinct


def host_archive(run: Run) -> Download:
    """Returns the path or URL of the etcd release archive for this host, and its checksum."""
    if not run.desired["uses_mirror"]:
        return {"path": run.options["archive"], "checksum": run.options["archive_checksum"], "release": {}}
    return next(
        download for download in run.downloads["archives"] if download["release"] == _release_options(run.options)
    )


def check_source(run: Run) -> t.Iterator[Refusal]:
    """Refuses to install etcd or change its version if no archive or package exists for the host."""
    options = run.options
    system = run.options["system"]
    if run.observed["version"] and not run.desired["version"]:
        return
    if run.desired["uses_mirror"] and system["architecture"] not in _ARCHITECTURES:
        yield Refusal(
            BINARY_UNAVAILABLE,
            f"etcd publishes no archive for {system['architecture']}, the architecture of {run.host}",
            "Set etcd_cluster_archive to your own build.",
        )
    elif run.desired["packages"] and "packages" not in options["explicit"] and not family_of(system).packages:
        yield Refusal(
            BINARY_UNAVAILABLE,
            f"{system['name']} on {run.host} has no package of etcd 3.4 or newer",
            f"Set etcd_cluster_version, for example to {EXAMPLE_VERSION}, and leave etcd_cluster_install_from unset. "
            "If you have your own repository, set etcd_cluster_packages.",
        )


def version_difference(run: Run) -> t.Iterator[str]:
    """Yields a note if members run another etcd version than etcd_cluster_version.

    Only `upgrade` and `downgrade` replace an installed binary.
    """
    wanted = run.options.get("version")
    mismatches = [
        f"{host['name']} has {host['release']}"
        for host in run.hosts
        if wanted and host["release"] and not is_same_release(host["release"], wanted)
    ]
    if mismatches:
        yield (
            f"etcd_cluster_version is {wanted}, but {', '.join(mismatches)}. Run quorum.etcd.upgrade or "
            "quorum.etcd.downgrade to change that."
        )
