# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The input of the pre-upgrade checks: the cluster, its hosts and the target version."""

from __future__ import annotations

import typing as t
from dataclasses import dataclass

from ..refusals.advice import Text
from ..refusals.refusal import Refusal
from ..state import versions
from ..state.hosts import Host, RaftFiles
from ..state.model import Cluster, Member
from ..state.versions import Minor, UpgradeRequirements, Version


@dataclass(frozen=True)
class UpgradeRequest:
    """A request to upgrade a cluster to the etcd version `release`, which `target` holds in parsed form.

    With `takes_snapshots`, members first take raft snapshots that cover the WAL entries that the target cannot replay.
    """

    cluster: Cluster
    hosts: t.Sequence[Host]
    release: str
    target: Version
    takes_snapshots: bool = False

    @property
    def minor(self) -> Minor:
        """The major and minor numbers of the target version."""
        return self.target[:2]

    @property
    def previous_minor(self) -> Minor:
        """The minor version before the target."""
        return self.target[0], self.target[1] - 1

    @property
    def requirements(self) -> UpgradeRequirements:
        """The requirements for an upgrade to the target minor version from the previous one."""
        return versions.upgrade_requirements(self.minor)

    def version_text(self, member: Member) -> str:
        """Returns the version string that the member reported; empty if it did not respond."""
        status = self.cluster.status_of(member.member_id)
        return status.version if status else ""

    def version_of(self, member: Member) -> Version | None:
        return versions.parse(self.version_text(member))

    def runs_target(self, member: Member) -> bool:
        return versions.is_same_release(self.version_text(member), self.release)

    def members_changing_minor(self, members: t.Iterable[Member]) -> tuple[Member, ...]:
        """Returns the members that are known to run another minor version than the target."""
        changing = []
        for member in members:
            version = self.version_of(member)
            if version and version[:2] != self.minor:
                changing.append(member)
        return tuple(changing)

    def host_of(self, member: Member) -> Host | None:
        return next((host for host in self.hosts if host.data_dir.member_id == member.member_id), None)

    def raft_files_of(self, member: Member) -> RaftFiles:
        """Returns the summary of the member's raft snapshots and WAL. Its `reason` is set if they were not read."""
        host = self.host_of(member)
        if host and host.raft_files:
            return host.raft_files
        return RaftFiles(reason="they were not read")

    def describe_members(self, members: t.Iterable[Member]) -> str:
        """Returns the members and their versions as text, such as `a (3.5.9), b (3.6.0)`."""
        return ", ".join(sorted(self._label_with_version(member) for member in members))

    def _label_with_version(self, member: Member) -> str:
        version = self.version_text(member)
        if version:
            return f"{member.label} ({version})"
        return member.label

    def refuse(self, code: str, why: str, next_step: Text, passing: bool = False) -> Refusal:
        """Returns a refusal of this upgrade. `passing` means that the cause is temporary."""
        return Refusal(code, f"cannot upgrade to {self.release}: {why}", next_step, passing=passing)
