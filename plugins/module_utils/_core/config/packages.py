# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Interprets the entries of etcd_cluster_packages, and the package managers' lists of packages and holds."""

from __future__ import annotations

import re
import typing as t

DPKG_FORMAT = "${binary:Package} ${db:Status-Want} ${db:Status-Status} ${Provides}\\n"
RPM_FORMAT = "%{NAME} %{EPOCHNUM}:%{VERSION}-%{RELEASE}\\n"
_DPKG_LINE = re.compile(r"(?m)^(\S+) (\S+) (?!not-installed|config-files)\S+ ?(.*)$")
_RPM_LINE = re.compile(r"(?m)^(\S+) (\d+:\S+)$")
_RPM_FILE = re.compile(r"(.+)-\d[^-]*-[^-]+\.\w+\.rpm")
_RPM_VERSION = re.compile(r"-\d[^-]*$")


class Package(t.NamedTuple):
    """An installed package. `version` is rpm's EPOCH:VERSION-RELEASE. Only dpkg fills the later fields."""

    name: str
    version: str = ""
    is_held: bool = False
    provides: tuple[str, ...] = ()


def parse_dpkg(output: str) -> list[Package]:
    """Returns the installed packages in a listing with DPKG_FORMAT."""
    return [
        Package(name, is_held=selection == "hold", provides=tuple(re.findall(r"(?:^|, )([^\s,]+)", provides)))
        for name, selection, provides in _DPKG_LINE.findall(output)
    ]


def apt_name(entry: str) -> str:
    """Returns the name or pattern in an entry, without any version, suite or architecture."""
    return re.sub(r"[=<>/:].*", "", entry)


def parse_dpkg_owners(output: str) -> set[str]:
    """Returns the packages in the output of `dpkg-query --search`, which may also describe diversions."""
    owners = re.findall(r"(?m)^(\S+(?:, \S+)*): /", output)
    return {name for names in owners for name in names.split(", ")}


def parse_rpm(output: str) -> list[Package]:
    """Returns the packages in the output of a query with RPM_FORMAT, which may also report missing ones."""
    return [Package(name, version) for name, version in _RPM_LINE.findall(output)]


def is_rpm_file(entry: str) -> bool:
    """Returns whether an entry is the path or the URL of a package."""
    return "://" in entry or entry.endswith(".rpm")


def name_in_rpm_file(entry: str) -> str | None:
    """Returns the name in a path or URL that ends with NAME-VERSION-RELEASE.ARCH.rpm, or else None."""
    match = _RPM_FILE.fullmatch(entry.partition("?")[0].rpartition("/")[2])
    return match.group(1) if match else None


def rpm_queries(entry: str) -> list[tuple[str, ...]]:
    """Returns the arguments of `rpm --query` for each meaning of an entry that is no package file, the best first.

    Before an upgrade, the installed package has another version than the entry.
    """
    name = re.sub(r"[=<>].*", "", entry)
    without_release = _RPM_VERSION.sub("", name)
    without_version = _RPM_VERSION.sub("", without_release)
    # Only --all matches a pattern. Without it, a name may have a version and an architecture.
    named = ("--all", name) if re.search(r"[*?[]", name) else (name,)
    return list(dict.fromkeys([named, ("--whatprovides", name), (without_release,), (without_version,)]))


def is_locked(package: Package, listing: str) -> bool:
    """Returns whether the output of `dnf versionlock list` or `zypper locks` allows no other version of a package."""
    if re.search(rf"(?m)^ *\d+ *\| {re.escape(package.name)} +\|", listing):
        return True
    # dnf 5 lists the conditions of each lock below its name, and omits the epoch 0.
    blocks = re.findall(rf"(?m)^Package name: {re.escape(package.name)}\n((?:.+\n?)*)", listing)
    if blocks:
        conditions = {f"evr = {version}" for version in (package.version, re.sub("^0:", "", package.version))}
        return all(conditions.intersection(block.splitlines()) for block in blocks)
    # Each further lock allows further versions.
    return set(dnf4_locks(package, listing)) == {f"{package.name}-{package.version}.*"}


def dnf4_locks(package: Package, listing: str) -> list[str]:
    """Returns a package's locks in dnf 4's list. dnf deletes one with a pattern only if it is given in full."""
    return re.findall(rf"(?m)^{re.escape(package.name)}-[\d*][^-\s]*(?:-[\d*][^-\s]*)?$", listing)
