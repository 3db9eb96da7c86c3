# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Selects the cluster's CA and backup directories on the controller, unless variables name them.

Their defaults depend on how the inventory is given, and another cluster may have the same. So a CA directory is
recognized by the CAs that the members trust, and a backup directory by the members in its records.
"""

from __future__ import annotations

import typing as t

from ...options import checks
from ...records.discovery import Data
from ...records.options import Options
from ...refusals import refusal as codes
from ...refusals.refusal import Refusal
from ...state.peer_urls import addresses
from ..run.operations import Guard, operation_of


class Place(t.TypedDict):
    """An existing directory.

    `contents` has one list with the keys of its CAs, or the members of each backup. `newest` dates the last backup.
    """

    path: str
    contents: list[list[str]]
    newest: str


class Candidates(t.TypedDict):
    """`default` is the variable's default, `own` has the inventory's name, and a new cluster gets `new`."""

    default: str
    own: str
    new: str
    places: list[Place]


class Survey(t.TypedDict):
    """What one host and the controller show. `rivals` are other clusters that have the same default directories."""

    variables: list[str]
    ca: Candidates
    backups: Candidates
    rivals: list[str]
    trusted: list[str]


def member_labels(name: str, peer_urls: t.Iterable[str]) -> list[str]:
    """Unlike the IDs, these survive a restore and a migration to TLS."""
    return [f"{name}={address}" for address in sorted(addresses(list(peer_urls)))]


def _uses_deployed_name(options: Options) -> bool:
    return "name" not in options["explicit"] and Guard.DEFAULT_NAME in operation_of(options).exempt


def depends_on_other_hosts(options: Options) -> bool:
    """Returns whether the host is unreachable, or lacks the unit from which this run takes the cluster name."""
    return not options["system"] or (_uses_deployed_name(options) and not options["unit_name"])


def directory_name(options: Options) -> str:
    """Returns the cluster name for the default directories. A run that needs no name and has none uses the host's."""
    if not _uses_deployed_name(options):
        return options["name"]
    # The name becomes a part of a path on the controller.
    problem = checks.cluster_name(options["unit_name"])
    return options["name"] if problem else options["unit_name"]


class Directories:
    """Every host of the group gets the same result."""

    def __init__(self, options: Options, group: t.Iterable[Options]) -> None:
        hosts = [*group, options]
        # An unreachable host has no system facts, and a new one may lack the other cluster.
        surveyed = [host for host in hosts if host.get("survey")]
        reachable = [host for host in surveyed if host["system"]]
        informed = [host for host in reachable if not depends_on_other_hosts(host)]
        surveys = [t.cast(Survey, host["survey"]) for host in informed or reachable or surveyed]
        self._survey = next((one for one in surveys if one["rivals"]), surveys[0])
        self._options, self._operation = options, operation_of(options)
        self._trusted = {key for one in surveys for key in one["trusted"]}
        self._members = {
            label for one in hosts for label in member_labels(one.get("member_name", ""), one.get("peer_urls", ()))
        }

    def cas(self) -> list[str]:
        """Several if the evidence does not decide."""
        found = self._survey["ca"]
        paths = [one["path"] for one in found["places"]]
        trusted = self._trusted_cas()
        if found["own"] in (trusted or paths):
            return [found["own"]]
        if self._trusted:
            # Without a match, the certificate plan refuses the run.
            return trusted or [found["default"]]
        if found["default"] in paths and not self._survey["rivals"]:
            return [found["default"]]
        # The clients of a cluster whose hosts were reinstalled still trust its CAs.
        known = [path for path in paths if self._operation.adds_members and self._is_beside_backups(path)]
        is_open = self._operation.restores and found["default"] in paths
        return known or ([found["default"], found["new"]] if is_open else [found["new"]])

    def _trusted_cas(self) -> list[str]:
        """The directories with most of the trusted CAs. Of identical copies, the first counts."""
        copies = {frozenset(one["contents"][0]): one["path"] for one in reversed(self._survey["ca"]["places"])}
        most = max((len(keys & self._trusted) for keys in copies), default=0)
        return sorted(path for keys, path in copies.items() if len(keys & self._trusted) == most > 0)

    def _is_beside_backups(self, ca_dir: str) -> bool:
        backups = "/etcd-backups/".join(ca_dir.rsplit("/etcd-ca/", 1))
        return any(one["path"] == backups for one in self._with_backups())

    def _with_backups(self) -> list[Place]:
        return [
            one for one in self._survey["backups"]["places"] if any(map(self._members.intersection, one["contents"]))
        ]

    def _is_shared(self, place: Place) -> bool:
        """Without a rival, other members are former ones."""
        return bool(self._survey["rivals"]) and any(map(self._members.isdisjoint, place["contents"]))

    def backups(self) -> str:
        """A shared directory is left, because it has only one status file and one newest backup."""
        found = self._survey["backups"]
        paths = [one["path"] for one in found["places"]]
        ours = [one for one in self._with_backups() if not self._is_shared(one)]
        if found["own"] in paths:
            return found["own"]
        if ours:
            return max(ours, key=lambda one: one["newest"])["path"]
        return found["default"] if found["default"] in paths and not self._survey["rivals"] else found["new"]

    def ca_warnings(self) -> t.Iterator[str]:
        found = self._survey["ca"]
        paths = [one["path"] for one in found["places"]]
        unused = [path for path in paths if path == found["default"] or self._operation.restores]
        if unused and not self._trusted and self.cas()[0] not in paths:
            yield (
                f"This cluster gets its own CA directory {found['new']}, because {' and '.join(unused)} may belong to "
                f"{', '.join(self._survey['rivals']) or 'another one'}. To use those CAs, set etcd_cluster_ca_dir."
            )

    def backup_warnings(self) -> t.Iterator[str]:
        for path in (one["path"] for one in self._with_backups() if one["path"] != self.backups()):
            yield (
                f"New backups of this cluster go to {self.backups()}. Its earlier ones in {path} are no longer pruned; "
                "move or delete them."
            )


def _selects(options: Options, name: str) -> bool:
    return name in options.get("survey", {}).get("variables", ())


def with_directories(options: Options, group: t.Iterable[Options]) -> Options:
    found = Directories(options, group)
    paths: Data = {"ca_dir": found.cas()[0], "backup_dir": found.backups()}
    return t.cast(Options, {**options, **{name: path for name, path in paths.items() if _selects(options, name)}})


def check_ca_directory(options: Options, group: t.Iterable[Options]) -> Refusal | list[str]:
    """A refusal, or else the warnings."""
    if not _selects(options, "ca_dir"):
        return []
    found = Directories(options, group)
    if len(found.cas()) > 1:
        return Refusal(
            codes.AMBIGUOUS_IDENTITY,
            f"the hosts do not show which CA directory belongs to this cluster: {' or '.join(found.cas())}",
            "Set etcd_cluster_ca_dir to the right one. The role creates new CAs in one that does not exist.",
        )
    return list(found.ca_warnings())


def backup_warnings(options: Options) -> list[str]:
    return list(Directories(options, ()).backup_warnings()) if _selects(options, "backup_dir") else []
