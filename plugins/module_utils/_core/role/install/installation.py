# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Where a host gets its etcd binaries, and what prevents their installation."""

from __future__ import annotations

import re
import typing as t

from ...discovery.launch import normal_path
from ...records.desired import InstallationData
from ...records.discovery import Data, System
from ...records.options import HostFacts, Options, Variables
from ...records.steps import Download
from ...refusals.refusal import BINARY_UNAVAILABLE, Refusal
from ...state.versions import EXAMPLE_VERSION, same_release
from ..run.operations import OPERATIONS
from ..run.state import Run

# The names in etcd's archives, by the output of `uname -m`.
_ARCHITECTURES = {"x86_64": "amd64", "aarch64": "arm64", "arm64": "arm64", "ppc64le": "ppc64le", "s390x": "s390x"}


class PackageTool(t.NamedTuple):
    """Unlike apt and dnf, these commands never remove another package. dpkg's purge would delete the data."""

    owner: tuple[str, ...] = ("rpm", "--query", "--file")
    test_removal: tuple[str, ...] = ("rpm", "--erase", "--test")
    remove: tuple[str, ...] = ("rpm", "--erase")
    # If it is not the family's `release`.
    unhold: tuple[str, ...] = ()


class Family(t.NamedTuple):
    """Without `packages`, the family has no etcd that the role supports. Package names follow `hold` and `release`."""

    packages: tuple[str, ...] = ()
    hold: tuple[str, ...] = ()
    release: tuple[str, ...] = ()
    tool: PackageTool = PackageTool()


_DPKG = PackageTool(
    ("dpkg", "--search"), ("dpkg", "--dry-run", "--remove"), ("dpkg", "--remove"), ("apt-mark", "unhold")
)
_DNF = Family(hold=("dnf", "versionlock", "add"), release=("dnf", "versionlock", "delete"))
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
    ids = system.get("ids") or [""]
    family = next((_FAMILIES[name] for name in ids if name in _FAMILIES), Family())
    major = system.get("version", "").partition(".")[0]
    is_too_old = major.isdecimal() and int(major) < _FIRST_RELEASES.get(ids[0], 0)
    return family._replace(packages=()) if is_too_old else family


def with_packages(command: t.Sequence[str], packages: t.Iterable[str]) -> list[str]:
    """The command followed by the bare package names. Empty if there is no command."""
    return [*command, *(_VERSION_OR_SUITE.sub("", package) for package in packages)] if command else []


def host_defaults(options: Variables, host: HostFacts, entry_point: str) -> Data:
    """The defaults that differ on this host, by their names without the prefix."""
    defaults: Data = {"packages": list(family_of(host["system"]).packages)}
    # Setting a version changes the default directory. A binary there would upgrade the member without any check.
    if options.get("version") and not OPERATIONS[entry_point].changes_version:
        defaults["program_dir"] = host["unit_binary"].rpartition("/")[0]
    return {name: value for name, value in defaults.items() if value and value != options.get(name)}


def installation_state(options: Options, target: str, binary: str) -> InstallationData:
    """A part of the desired state. `target` is the version of an upgrade or downgrade."""
    family, source = family_of(options["system"] or {}), options["install_from"]
    packages = options["packages"] if source == "package" else []
    holds = packages and options["hold_packages"]
    moves = target and normal_path(options["unit_binary"] or binary) != normal_path(binary)
    return {
        "packages": packages,
        "hold_command": list(family.hold) if holds else [],
        "release_command": with_packages(family.release, packages) if holds else [],
        "archive_version": target or options["version"],
        "uses_mirror": source == "archive" and not options["archive"],
        # The binary that the unit starts, if the new version is installed in another directory.
        "former_binary": options["unit_binary"] if moves else "",
    }


def hold_command(run: Run) -> list[str]:
    return with_packages(run.desired["hold_command"], run.desired["packages"])


def _release(options: Options) -> Data:
    return {
        "version": options["desired"]["archive_version"],
        "architecture": _ARCHITECTURES.get(options["system"]["architecture"], ""),
        "mirror": options["mirror"],
        "checksum": options["archive_checksum"],
        "dest": options["download_dir"],
    }


def releases(run: Run) -> list[Data]:
    """The options of release_archive for each distinct archive that the hosts of the group use."""
    wanted = [_release(one.options) for one in run.everywhere if one.desired["uses_mirror"]]
    return [one for index, one in enumerate(wanted) if one["architecture"] and one not in wanted[:index]]


def archive(run: Run) -> Download:
    """The path or URL of this host's archive, and its checksum."""
    if not run.desired["uses_mirror"]:
        return {"path": run.options["archive"], "checksum": run.options["archive_checksum"], "release": {}}
    return next(one for one in run.downloads["archives"] if one["release"] == _release(run.options))


def check_source(run: Run) -> t.Iterator[Refusal]:
    """A host that lacks etcd, or that changes its version, needs a source that has one."""
    options, system = run.options, run.options["system"]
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
    """Only `upgrade` and `downgrade` replace a binary."""
    wanted = run.options.get("version")
    others = [
        f"{host['name']} has {host['release']}"
        for host in run.hosts
        if wanted and host["release"] and not same_release(host["release"], wanted)
    ]
    if others:
        yield (
            f"etcd_cluster_version is {wanted}, but {', '.join(others)}. Run quorum.etcd.upgrade or "
            "quorum.etcd.downgrade to change that."
        )
