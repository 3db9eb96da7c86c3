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
    """An existing CA directory or backup directory on the controller.

    For CAs, `contents` has one list with their keys. For backups, it has a list of members for each backup, and
    `newest` is the time of the last backup.
    """

    path: str
    contents: list[list[str]]
    newest: str


class Candidates(t.TypedDict):
    """The possible paths of a cluster's CA directory, or of its backup directory.

    `default` is the variable's default, `own` includes the inventory's name, and `new` is what a new cluster gets.
    `places` has the directories that exist.
    """

    default: str
    own: str
    new: str
    places: list[Place]


class Survey(t.TypedDict):
    """The evidence from one host and the controller on which CA and backup directories belong to the cluster.

    `variables` names the directories to select. `rivals` are other clusters that have the same default directories.
    `trusted` has the keys of the CAs that the host trusts.
    """

    variables: list[str]
    ca: Candidates
    backups: Candidates
    rivals: list[str]
    trusted: list[str]


def member_labels(name: str, peer_urls: t.Iterable[str]) -> list[str]:
    """Returns NAME=ADDRESS for each peer URL. Unlike a member's ID, these survive a restore and a migration to TLS."""
    return [f"{name}={address}" for address in sorted(addresses(list(peer_urls)))]


def _uses_deployed_name(options: Options) -> bool:
    """Returns whether the run takes the cluster name from the hosts, as etcd_cluster_name is unset and optional."""
    return "name" not in options["explicit"] and Guard.DEFAULT_NAME in operation_of(options).exempt


def depends_on_other_hosts(options: Options) -> bool:
    """Returns whether this host alone cannot tell the cluster's CA and backup directories.

    That is so if it is unreachable, or lacks the systemd unit from which this run takes the cluster name.
    """
    return not options["system"] or (_uses_deployed_name(options) and not options["unit_name"])


def directory_name(options: Options) -> str:
    """Returns the cluster name that goes into the paths of the default CA and backup directories.

    If etcd_cluster_name is unset and the playbook does not require it, the name in the host's unit is preferred.
    """
    if not _uses_deployed_name(options):
        return options["name"]
    # The name becomes a part of a path on the controller.
    problem = checks.cluster_name(options["unit_name"])
    if problem:
        return options["name"]
    return options["unit_name"]


class Directories:
    """The selection of a cluster's CA and backup directories on the controller. Every host gets the same result."""

    def __init__(self, options: Options, group: t.Iterable[Options]) -> None:
        """Combines what the hosts know about the directories, preferring reachable hosts that know the cluster name.

        `options` has the role's options for this host, and `group` has them for every host.
        """
        hosts = [*group, options]
        # An unreachable host has no system facts, and a new one may lack the other cluster.
        surveyed = [host for host in hosts if host.get("survey")]
        reachable = [host for host in surveyed if host["system"]]
        informed = [host for host in reachable if not depends_on_other_hosts(host)]
        surveys = [t.cast(Survey, host["survey"]) for host in informed or reachable or surveyed]
        with_rivals = [survey for survey in surveys if survey["rivals"]]
        self._survey = (with_rivals or surveys)[0]
        self._operation = operation_of(options)
        self._trusted: set[str] = set()
        for survey in surveys:
            self._trusted.update(survey["trusted"])
        self._members: set[str] = set()
        for host in hosts:
            self._members.update(member_labels(host.get("member_name", ""), host.get("peer_urls", ())))

    def ca_directories(self) -> list[str]:
        """Returns a list with the cluster's CA directory, or with several if the evidence does not decide."""
        candidates = self._survey["ca"]
        existing = [place["path"] for place in candidates["places"]]
        trusted = self._trusted_cas()
        if candidates["own"] in (trusted or existing):
            return [candidates["own"]]
        if self._trusted:
            # Without a match, the certificate plan refuses the run.
            return trusted or [candidates["default"]]
        if candidates["default"] in existing and not self._survey["rivals"]:
            return [candidates["default"]]
        # The clients of a cluster whose hosts were reinstalled still trust its CAs.
        beside_backups = [path for path in existing if self._operation.adds_members and self._is_beside_backups(path)]
        if beside_backups:
            return beside_backups
        if self._operation.restores and candidates["default"] in existing:
            return [candidates["default"], candidates["new"]]
        return [candidates["new"]]

    def _trusted_cas(self) -> list[str]:
        """Returns the directories that have the most of the CAs that the hosts trust. Empty if none has any."""
        path_by_keys: dict[frozenset[str], str] = {}
        for place in self._survey["ca"]["places"]:
            # Of identical copies, the first counts.
            path_by_keys.setdefault(frozenset(place["contents"][0]), place["path"])
        most = max((len(keys & self._trusted) for keys in path_by_keys), default=0)
        if most == 0:
            return []
        return sorted(path for keys, path in path_by_keys.items() if len(keys & self._trusted) == most)

    def _is_beside_backups(self, ca_dir: str) -> bool:
        """Returns whether the backup directory that corresponds to this CA directory has backups of the cluster."""
        backup_dir = "/etcd-backups/".join(ca_dir.rsplit("/etcd-ca/", 1))
        return any(place["path"] == backup_dir for place in self._with_backups())

    def _with_backups(self) -> list[Place]:
        """Returns the directories that have a backup with at least one member of this cluster."""
        places = self._survey["backups"]["places"]
        return [place for place in places if any(self._members.intersection(members) for members in place["contents"])]

    def _is_shared(self, place: Place) -> bool:
        """Returns whether a backup directory has backups of another cluster."""
        if not self._survey["rivals"]:
            # Without another cluster, any other members in a backup are former members of this one.
            return False
        return any(self._members.isdisjoint(members) for members in place["contents"])

    def backup_directory(self) -> str:
        """Returns the directory for the cluster's new backups."""
        candidates = self._survey["backups"]
        existing = [place["path"] for place in candidates["places"]]
        # A directory has only one status file and one newest backup, so the cluster leaves one that is shared.
        unshared = [place for place in self._with_backups() if not self._is_shared(place)]
        if candidates["own"] in existing:
            return candidates["own"]
        if unshared:
            return max(unshared, key=lambda place: place["newest"])["path"]
        if candidates["default"] in existing and not self._survey["rivals"]:
            return candidates["default"]
        return candidates["new"]

    def ca_warnings(self) -> t.Iterator[str]:
        """Yields a warning if the cluster gets a new CA directory, although there is one that the user may expect."""
        candidates = self._survey["ca"]
        existing = [place["path"] for place in candidates["places"]]
        unused = [path for path in existing if path == candidates["default"] or self._operation.restores]
        if unused and not self._trusted and self.ca_directories()[0] not in existing:
            owners = ", ".join(self._survey["rivals"]) or "another one"
            yield (
                f"This cluster gets its own CA directory {candidates['new']}, because {' and '.join(unused)} may "
                f"belong to {owners}. To use those CAs, set etcd_cluster_ca_dir."
            )

    def backup_warnings(self) -> t.Iterator[str]:
        """Yields a warning for each directory that has backups of the cluster, but gets no new ones."""
        for place in self._with_backups():
            path = place["path"]
            if path == self.backup_directory():
                continue
            yield (
                f"New backups of this cluster go to {self.backup_directory()}. Its earlier ones in {path} are no "
                "longer pruned; move or delete them."
            )


def _is_auto_selected(options: Options, name: str) -> bool:
    """Returns whether the role, and not a variable, selects the directory `ca_dir` or `backup_dir`."""
    return name in options.get("survey", {}).get("variables", ())


def with_directories(options: Options, group: t.Iterable[Options]) -> Options:
    """Returns a host's options with the CA and backup directories that fit the evidence of all hosts in `group`."""
    directories = Directories(options, group)
    paths: Data = {"ca_dir": directories.ca_directories()[0], "backup_dir": directories.backup_directory()}
    selected = {name: path for name, path in paths.items() if _is_auto_selected(options, name)}
    return t.cast(Options, {**options, **selected})


def check_ca_directory(options: Options, group: t.Iterable[Options]) -> Refusal | list[str]:
    """Returns a refusal if several CA directories may belong to the cluster, or else the warnings about the choice."""
    if not _is_auto_selected(options, "ca_dir"):
        return []
    directories = Directories(options, group)
    if len(directories.ca_directories()) > 1:
        choices = " or ".join(directories.ca_directories())
        return Refusal(
            codes.AMBIGUOUS_IDENTITY,
            f"the hosts do not show which CA directory belongs to this cluster: {choices}",
            "Set etcd_cluster_ca_dir to the right one. The role creates new CAs in one that does not exist.",
        )
    return list(directories.ca_warnings())


def backup_warnings(options: Options) -> list[str]:
    """Returns a warning for each directory that has backups of the cluster, but that the role no longer selects."""
    if not _is_auto_selected(options, "backup_dir"):
        return []
    return list(Directories(options, ()).backup_warnings())
