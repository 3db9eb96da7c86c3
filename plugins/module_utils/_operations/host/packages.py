# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Finds the installed packages that etcd_cluster_packages stands for, and reads their holds."""

from __future__ import annotations

import fnmatch
import os
import typing as t

from ..._core.config import packages as rules
from ..._core.config.distributions import DPKG, Family, family_of
from ..._core.config.packages import Package
from . import programs
from .system_facts import describe_system

if t.TYPE_CHECKING:
    from ..._core.records.discovery import System


class InstalledPackages(t.TypedDict):
    """The names of a host's etcd packages.

    requested: the installed packages that the entries stand for.
    names: those, and the package that has the etcd binary, which may be only a dependency.
    not_held: those of `names` that are not known to be held. Empty if the distribution has no known way to hold them.
    locks: by name, the entries in dnf's list that must be deleted to release a package.
    """

    requested: list[str]
    names: list[str]
    not_held: list[str]
    locks: dict[str, list[str]]


def installed_packages(entries: t.Sequence[str], program: str, may_download: bool = False) -> InstalledPackages:
    """Describes the packages for these names, patterns, provided names, files and URLs, and for the binary `program`.

    With `may_download`, rpm reads a URL that does not show its package's name. Each command has a timeout.
    """
    if not entries:
        return {"requested": [], "names": [], "not_held": [], "locks": {}}
    family = family_of(t.cast("System", describe_system()))
    paths = sorted({program, os.path.realpath(program)}) if os.path.isabs(program) else []
    if family.tool == DPKG:
        return _from_dpkg(entries, paths)
    return _from_rpm(entries, paths, family, may_download)


def _from_dpkg(entries: t.Sequence[str], paths: t.Sequence[str]) -> InstalledPackages:
    installed = rules.parse_dpkg(_output("dpkg-query", "--show", f"--showformat={rules.DPKG_FORMAT}"))
    requested = [package for entry in entries for package in _match_apt(entry, installed)]
    owners = rules.parse_dpkg_owners(_output("dpkg-query", "--search", *paths)) if paths else set()
    found = [package for package in installed if package in requested or package.name in owners]
    not_held = [package for package in found if not package.is_held]
    return {"requested": _names(requested), "names": _names(found), "not_held": _names(not_held), "locks": {}}


def _match_apt(entry: str, installed: t.Sequence[Package]) -> list[Package]:
    """Returns the installed packages that an entry names, or else those that provide it."""
    pattern = rules.apt_name(entry)
    named = [package for package in installed if fnmatch.fnmatchcase(rules.apt_name(package.name), pattern)]
    return named or [package for package in installed if pattern in package.provides]


def _from_rpm(
    entries: t.Sequence[str], paths: t.Sequence[str], family: Family, may_download: bool
) -> InstalledPackages:
    requested = [package for entry in entries for package in _match_rpm(entry, may_download)]
    owners = _query_rpm("--file", *paths) if paths else []
    found = [*requested, *owners]
    holdable = found if family.hold_query else []
    listing = _output(*family.hold_query) if holdable else ""
    return {
        "requested": _names(requested),
        "names": _names(found),
        "not_held": _names(package for package in holdable if not rules.is_locked(package, listing)),
        "locks": {package.name: rules.dnf4_locks(package, listing) for package in holdable},
    }


def _match_rpm(entry: str, may_download: bool) -> list[Package]:
    """Returns the installed packages that an entry stands for, in any version."""
    if not rules.is_rpm_file(entry):
        return next(filter(None, (_query_rpm(*arguments) for arguments in rules.rpm_queries(entry))), [])
    # The file may be gone since the installation, and its name need not be that of its package.
    name = rules.name_in_rpm_file(entry)
    in_header = _query_rpm("--package", entry) if os.path.isfile(entry) else []
    named = _query_rpm(name) if name and not in_header else []
    if may_download and not named and "://" in entry:
        in_header = _query_rpm("--package", entry)
    return _query_rpm(in_header[0].name) if in_header else named


def _query_rpm(*arguments: str) -> list[Package]:
    return rules.parse_rpm(_output("rpm", "--query", "--queryformat", rules.RPM_FORMAT, *arguments))


def _output(*command: str) -> str:
    """Returns what a query prints. It fails if one of its arguments matches nothing, but still lists the others."""
    return programs.run_program(["env", "LC_ALL=C", *command])[1]


def _names(packages: t.Iterable[Package]) -> list[str]:
    return sorted({package.name for package in packages})
