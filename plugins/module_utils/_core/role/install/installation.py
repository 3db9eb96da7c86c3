# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The source of a host's etcd binaries, either packages or an archive, and the checks of that source."""

from __future__ import annotations

import re
import typing as t

from ...discovery.launch import normal_path
from ...records.desired import InstallationData
from ...records.discovery import Data, System
from ...records.options import HostFacts, Options, Variables
from ...records.requests import Release
from ...records.steps import Download
from ...refusals.refusal import BINARY_UNAVAILABLE, Refusal
from ...state.versions import EXAMPLE_VERSION, is_same_release
from ..run.operations import OPERATIONS
from ..run.state import Run

# The names in etcd's archives, by the output of `uname -m`.
_ARCHITECTURES = {"x86_64": "amd64", "aarch64": "arm64", "arm64": "arm64", "ppc64le": "ppc64le", "s390x": "s390x"}


class PackageTool(t.NamedTuple):
    """The rpm or dpkg commands that find and remove a package.

    Unlike apt and dnf, they never remove another package. They do not purge, because dpkg would delete the data.
    """

    owner: tuple[str, ...] = ("rpm", "--query", "--file")
    test_removal: tuple[str, ...] = ("rpm", "--erase", "--test")
    remove: tuple[str, ...] = ("rpm", "--erase")
    # The command that releases a held package, if it is not the family's `release`.
    unhold: tuple[str, ...] = ()


class Family(t.NamedTuple):
    """A family of Linux distributions: its etcd packages, and the commands that hold and release their version.

    `packages` is empty if the family has no etcd that the role supports. Package names are appended to the commands.
    """

    packages: tuple[str, ...] = ()
    hold: tuple[str, ...] = ()
    release: tuple[str, ...] = ()
    # A query that fails if the package manager lacks its plugin for holds.
    hold_query: tuple[str, ...] = ()
    tool: PackageTool = PackageTool()


_DPKG = PackageTool(
    ("dpkg", "--search"), ("dpkg", "--dry-run", "--remove"), ("dpkg", "--remove"), ("apt-mark", "unhold")
)
_VERSIONLOCK = ("dnf", "versionlock")
_DNF = Family(hold=(*_VERSIONLOCK, "add"), release=(*_VERSIONLOCK, "delete"), hold_query=(*_VERSIONLOCK, "list"))
# By ID in /etc/os-release. apt needs no release, because the role lets it change held packages.
_FAMILIES = {
    "debian": Family(("etcd-server", "etcd-client"), ("apt-mark", "hold"), tool=_DPKG),
    "fedora": _DNF._replace(packages=("etcd",)),
    "rhel": _DNF,
    "centos": _DNF,
    "ol": _DNF,
    "amzn": _DNF,
    "suse": Family(("etcd", "etcdctl"), ("zypper", "addlock"), ("zypper", "removelock")),
}
# Earlier releases have etcd 3.3 or older.
_FIRST_RELEASES = {"debian": 12, "ubuntu": 23}
_VERSION_OR_SUITE = re.compile(r"[=/<>].*|-[0-9].*")


def family_of(system: System) -> Family:
    """Returns the distribution family of a host, without packages if its release has no supported etcd."""
    ids = system.get("ids") or [""]
    family = next((_FAMILIES[name] for name in ids if name in _FAMILIES), Family())
    major = system.get("version", "").partition(".")[0]
    is_too_old = major.isdecimal() and int(major) < _FIRST_RELEASES.get(ids[0], 0)
    if is_too_old:
        return family._replace(packages=())
    return family


def with_packages(command: t.Sequence[str], packages: t.Iterable[str]) -> list[str]:
    """Returns the command followed by the package names without versions, or an empty list if there is no command."""
    if not command:
        return []
    return [*command, *(_VERSION_OR_SUITE.sub("", package) for package in packages)]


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
        "release_command": with_packages(family.release, packages) if holds_packages else [],
        "archive_version": target or options["version"],
        "uses_mirror": source == "archive" and not options["archive"],
        # The binary that the unit starts, if the new version is installed in another directory.
        "former_binary": options["unit_binary"] if moves_binary else "",
    }


def hold_command(run: Run) -> list[str]:
    """Returns the command that holds the etcd packages at their version, or an empty list if they are not held."""
    return with_packages(run.desired["hold_command"], run.desired["packages"])


def check_hold(run: Run, result: t.Mapping[str, t.Any]) -> t.Iterator[Refusal]:
    """Refuses if a command for package holds has failed."""
    if result["rc"]:
        yield Refusal(
            BINARY_UNAVAILABLE,
            f"cannot hold the etcd packages on {run.host}: {result['stderr'] or result['msg']}".rstrip("."),
            "With dnf, install its versionlock plugin. With apt, wait until no other process holds its lock. "
            "If unattended upgrades exclude etcd in another way, set "
            "etcd_cluster_hold_packages to false.",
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
