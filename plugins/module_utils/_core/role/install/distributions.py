# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# Note that this module util is **PRIVATE** to the collection. It can have breaking changes at any time.
# Do not use this from other collections or standalone plugins/modules!
"""The etcd packages of each family of distributions, and the commands that hold them."""

from __future__ import annotations

import re
import typing as t

from ...records.discovery import System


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
