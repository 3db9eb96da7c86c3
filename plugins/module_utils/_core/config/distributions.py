# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The families of Linux distributions, with their etcd packages and the commands that manage them."""

from __future__ import annotations

import typing as t

if t.TYPE_CHECKING:
    from ..records.discovery import System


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
    # The query that lists the holds, unless the packages' status has them. It fails if dnf lacks its plugin for them.
    hold_query: tuple[str, ...] = ()
    tool: PackageTool = PackageTool()


DPKG = PackageTool(
    ("dpkg", "--search"), ("dpkg", "--dry-run", "--remove"), ("dpkg", "--remove"), ("apt-mark", "unhold")
)
_VERSIONLOCK = ("dnf", "versionlock")
# With a repository, even the list may download metadata.
_DNF = Family(
    hold=(*_VERSIONLOCK, "add"),
    release=(*_VERSIONLOCK, "delete"),
    hold_query=(*_VERSIONLOCK, "list", "--disablerepo=*"),
)
# By ID in /etc/os-release. apt needs no release, because the role lets it change held packages.
_FAMILIES = {
    "debian": Family(("etcd-server", "etcd-client"), ("apt-mark", "hold"), tool=DPKG),
    "fedora": _DNF._replace(packages=("etcd",)),
    "rhel": _DNF,
    "centos": _DNF,
    "ol": _DNF,
    "amzn": _DNF,
    "suse": Family(("etcd", "etcdctl"), ("zypper", "addlock"), ("zypper", "removelock"), ("zypper", "locks")),
}
# Earlier releases have etcd 3.3 or older.
_FIRST_RELEASES = {"debian": 12, "ubuntu": 23}


def family_of(system: System) -> Family:
    """Returns the distribution family of a host, without packages if its release has no supported etcd."""
    ids = system.get("ids") or [""]
    family = next((_FAMILIES[name] for name in ids if name in _FAMILIES), Family())
    major = system.get("version", "").partition(".")[0]
    is_too_old = major.isdecimal() and int(major) < _FIRST_RELEASES.get(ids[0], 0)
    if is_too_old:
        return family._replace(packages=())
    return family
